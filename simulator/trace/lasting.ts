/** V4: whether a save survives a power cut by itself. A save with only finality and execution results without decryption results is not
 *  synced until the next save of another kind. Reimplemented from the rule, since the simulated disk and the checkers rely on it. */

import type { Durable } from "../../engine/replica/interface.ts";

export function outlastsPowerCut({ records, blocks, evidence, shares, operations, stop, beaten = [] }: Durable): boolean {
  const isMore = [records, blocks, evidence, shares, beaten].some(({ length }) => length > 0) || stop !== undefined;
  return isMore || operations.some(({ openings }) => openings.length > 0);
}
