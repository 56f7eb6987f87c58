/** BR70: the floor, the lowest header under which a relay may bring anything. The peer's true header of any height from there on is recent
 *  and counts in a fork, so a forgery with an effect can be proven. */

import type { BlockHeader } from "../../../../types/blocks/block_header.ts";
import { ZERO_HASH } from "../../../../types/ids.ts";
import { FIRST_HEADER_AGE_MS_MAX, FLOOR_LAG_MS_MAX } from "../wire/terms.ts";
import type { End } from "./context.ts";

export interface Floor {
  readonly height: number;
  readonly headerMs: number;
}

/** Both ends must have one declaration, so the record can get no field. While the floor is below the highest header, it stands in
 *  `replaced` under this epoch, which `advance` never closes. A thaw removes it with the other rows. */
const keyOf = ({ bridge }: End) => ({ bridge, epoch: Number.MAX_SAFE_INTEGER });

export function floorOf(end: End): Floor {
  const { height, headerMs } = end.context.tables.replaced.get(keyOf(end)) ?? end.record;
  return { height, headerMs };
}

/** An end without a header has no floor, so time stands in for it. */
export const isTooOldToBeFirst = ({ context, record }: End, header: BlockHeader): boolean =>
  record.height === 0 && context.block.timeMs - header.timeMs > FIRST_HEADER_AGE_MS_MAX;

/** After a relay under `header`, which is not below the floor `before`. `isComplete`: the end now has all that the header shows. */
export function moveFloor(
  end: End,
  before: Floor,
  { header, isComplete }: { readonly header: BlockHeader; readonly isComplete: boolean },
): void {
  const { replaced } = end.context.tables;
  const isMoved = isComplete || before.height === 0 || header.timeMs - before.headerMs >= FLOOR_LAG_MS_MAX;
  const floor = isMoved ? { height: header.height, headerMs: header.timeMs } : before;
  if (floor.height === end.record.height) replaced.delete(keyOf(end));
  else replaced.put(keyOf(end), { ...floor, setHash: ZERO_HASH, headerHash: ZERO_HASH, untilMs: 0 });
}
