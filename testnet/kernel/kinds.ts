/** KN4: the faults that the kernel makes, for the column `kernel` of `../faults/table.ts`. A full disk needs none: the validator fills its
 *  own. KN8 Each counts what the kernel has done, and no command that was sent. */

import type { FaultAction } from "../../chaos/faults/index.ts";
import type { FaultActs, FaultPlan } from "../faults/kinds/kind.ts";
import { planLink } from "../faults/kinds/links.ts";
import type { KernelAction, KernelCommand } from "./hosts.ts";
import { isPacketLoss } from "./packet_loss.ts";

export type LossAction = FaultAction<"partition" | "cut" | "link">;

export const dropOf = (slot: string, action: LossAction): KernelCommand =>
  begin(slot, { type: "drop", links: action, chance: action.type === "link" ? action.loss : 1 });

const begin = (slot: string, action: KernelAction): KernelCommand => ({ type: "kernel", slot, action });
const end = (slot: string): KernelCommand => ({ type: "kernel", slot });

const counting = (slot: string, { unit, reason }: Readonly<Record<"unit" | "reason", string>>): Pick<FaultActs, "count" | "unit"> => ({
  unit,
  count: ({ inKernel }) => ({ count: inKernel(slot), reason }),
});

/** A fault that does more than lose packets stays at the message port. */
export const planPacketLoss: FaultPlan<"partition" | "cut" | "link"> = (action, fault) => {
  // The checks learn of the fault from the testnet, and only while it is in force.
  const atPort = planLink(action, fault);
  if (!isPacketLoss(action)) return atPort;
  return {
    begin: [dropOf(fault.slot, action), ...atPort.begin],
    end: [...atPort.end, end(fault.slot)],
    ...counting(fault.slot, { unit: "packets dropped", reason: "no packet matched it" }),
  };
};

export const planDestroyedSockets: FaultPlan<"reset" | "halfOpen"> = (action, { slot }) => ({
  begin: [begin(slot, { type: action.type, links: action })],
  end: [],
  ...counting(slot, {
    unit: "connections destroyed",
    reason: "there was no such connection, or the kernel lacks CONFIG_INET_DIAG_DESTROY",
  }),
});

export const planDeadName: FaultPlan<"deadName"> = ({ validator }, { slot }) => ({
  begin: [begin(slot, { type: "deadName", node: validator })],
  end: [end(slot)],
  ...counting(slot, { unit: "queries ignored", reason: "nobody asked for the name: a peer does that only when it connects" }),
});

/** KN6: the link goes first, so that the peers get no reset from the killed process. */
export const planPowerCut: FaultPlan<"powerCut"> = ({ validator }, { slot }) => ({
  begin: [
    begin(`${slot} link`, { type: "isolate", node: validator }),
    { type: "process", act: "kill", validator },
    begin(slot, { type: "loseWrites", node: validator }),
  ],
  end: [end(`${slot} link`), { type: "process", act: "restart", validator }],
  ...counting(slot, { unit: "files that lost writes", reason: "every write had reached the disk" }),
});
