/** V4: which saves outlast a power cut by themselves. One that holds nothing but finality, and operations without openings, is only written; the
 *  next other save syncs it, too. Written anew from the rule, since the simulated disk and the checkers go by it. */

import type { Durable } from "../../engine/replica/interface.ts";

export function outlastsPowerCut({ records, blocks, evidence, shares, operations, stop }: Durable): boolean {
  const isMore = [records, blocks, evidence, shares].some(({ length }) => length > 0) || stop !== undefined;
  return isMore || operations.some(({ openings }) => openings.length > 0);
}
