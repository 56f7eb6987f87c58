/** Finds a small amount m from m·B by baby-step giant-step (HO4). */

import { toHex } from "../../../../types/bytes.ts";
import { bases } from "./bases.ts";
import { decodePoint, encodePoint, plus, sumOf } from "./points.ts";

/** Returns undefined if the bytes are m·B for no m from `min` to `max`. The search starts at zero and goes both ways, since most amounts
 *  are small. It takes one step for every 4,096 amounts, and the first call 4,096 more. */
export function findAmount(bytes: Uint8Array, { min, max }: { readonly min: bigint; readonly max: bigint }): bigint | undefined {
  const point = decodePoint(bytes);
  if (point === undefined) return undefined;
  const table = babySteps();
  const searches = [STRIDE, -STRIDE].map((stride) => ({ stride, step: sumOf([[bases().amount, -stride]]), rest: point }));
  for (let steps = 0n; steps * STRIDE <= max || (1n - steps) * STRIDE > min; steps++) {
    for (const search of searches) {
      const found = table.get(toHex(encodePoint(search.rest)));
      const amount = found === undefined ? undefined : steps * search.stride + found;
      if (amount !== undefined) return amount >= min && amount <= max ? amount : undefined;
      search.rest = plus(search.rest, search.step);
    }
  }
  return undefined;
}

const STRIDE = 4096n;
const amounts = new Map<string, bigint>();

function babySteps(): ReadonlyMap<string, bigint> {
  for (let point = sumOf([]); amounts.size < STRIDE; point = plus(point, bases().amount)) {
    amounts.set(toHex(encodePoint(point)), BigInt(amounts.size));
  }
  return amounts;
}
