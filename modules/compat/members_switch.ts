/** E38: the mark that `members.fromHeight` leaves in the state. It covers the configured height and parameters, so a node that is
 *  configured differently diverges at that height, and not only when a parameter first matters. It detects mistakes and is no defence
 *  against an attacker. */

import { chainIdOf, sha256 } from "../../crypto/hashes.ts";
import { asciiBytes } from "../../types/bytes.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { MembersParameters } from "../../types/members/members.ts";

export interface MembersSwitch {
  /** The first height with members. */
  readonly fromHeight: number;
  readonly parameters: MembersParameters;
}

/** The mark is one word, and never 0. */
export function markOfSwitch(genesis: Genesis, { fromHeight, parameters }: MembersSwitch): number {
  const hash = sha256(asciiBytes(`${chainIdOf({ ...genesis, members: parameters })}/${fromHeight}`));
  return new DataView(hash.buffer, hash.byteOffset).getUint32(0) || 1;
}

/** Returns the mark that the state holds after each height. It is 0 before the switch, and on a chain that has members from genesis or
 *  never. */
export function createSwitchMarks(genesis: Genesis, configured: MembersSwitch | undefined): (height: number) => number {
  if (configured === undefined || configured.fromHeight === 0) return () => 0;
  const mark = markOfSwitch(genesis, configured);
  return (height) => (height < configured.fromHeight ? 0 : mark);
}
