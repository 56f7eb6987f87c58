/** The command for a fault that the validators of a running testnet apply themselves, until it is replaced. */

import { faultNamed, type ReadFault } from "../../../chaos/faults/index.ts";
import { actionsOf } from "../../../chaos/scenario/fault_actions.ts";
import type { FaultCommand } from "../../control/commands.ts";

/** A harmless fault, such as a delay of 0, only ends the earlier one in its slot. */
export function lastingCommandOf(
  fault: ReadFault,
  { slot, label, validators }: { readonly slot: string; readonly label: string; readonly validators: number },
): FaultCommand {
  const { isHarmless } = faultNamed(fault.type);
  const actions = actionsOf(fault, validators).filter((action) => isHarmless?.(action, validators) !== true);
  return { type: "fault", slot, label, actions: actions as FaultCommand["actions"] };
}
