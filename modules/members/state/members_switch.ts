/** E38: members for a chain that began without. From the switch on the state holds a mark of what was configured, so a node with another height or other
 *  figures has another root at once, and not only on the day when a figure first counts. It tells mistakes apart, and guards against no attack. */

import { chainIdOf, sha256 } from "../../../crypto/hashes.ts";
import { asciiBytes } from "../../../types/bytes.ts";
import type { Genesis } from "../../../types/genesis.ts";
import type { MembersParameters } from "../../../types/members/members.ts";

export interface MembersSwitch {
  /** The first height with members. */
  readonly fromHeight: number;
  readonly parameters: MembersParameters;
}

/** One word, never 0. */
export function markOfSwitch(genesis: Genesis, { fromHeight, parameters }: MembersSwitch): number {
  const hash = sha256(asciiBytes(`${chainIdOf({ ...genesis, members: parameters })}/${fromHeight}`));
  return new DataView(hash.buffer, hash.byteOffset).getUint32(0) || 1;
}

/** What the state holds after each height; 0 without a switch, and before it. */
export function createSwitchMarks(genesis: Genesis, configured: MembersSwitch | undefined): (height: number) => number {
  if (configured === undefined || configured.fromHeight === 0) return () => 0;
  const mark = markOfSwitch(genesis, configured);
  return (height) => (height < configured.fromHeight ? 0 : mark);
}
