/** Whether the validators of a chain can change: by its genesis, or from the height on that all configurations name (E38). */

import type { MembersSwitch } from "../../modules/members/state/members_switch.ts";
import type { Genesis } from "../../types/genesis.ts";
import { CommandFailure } from "../command/failure.ts";

/** The genesis as if the chain had always had its members: to look figures up in, never to hash or to build a state from. Throws CommandFailure "usage"
 *  where it has had them. */
export function withMembers(genesis: Genesis, membersSwitch: MembersSwitch | undefined): Genesis {
  if (membersSwitch === undefined) return genesis;
  if (genesis.members !== undefined) {
    throw new CommandFailure("usage", 'configuration: this chain has had members since its genesis; remove "members"');
  }
  return { ...genesis, members: membersSwitch.parameters };
}
