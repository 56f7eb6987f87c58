/** X8: from which height on a node has markets, and which. Nodes tell each other, so that people see a difference before it counts. */

import { fromHex, toHex } from "../bytes.ts";

export interface MarketsPlan {
  /** 0: from genesis. */
  readonly fromHeight: number;
  readonly parametersHash: string;
}

/** What a peer says. none: it has no markets, now or later. olderRelease: it cannot be asked. */
export type ReportedMarketsPlan = MarketsPlan | "none" | "olderRelease";

/** Height (8 bytes, little-endian), then the hash. All are zero for a node without markets. */
export const MARKETS_PLAN_BYTES = 40;
const HASH_AT = 8;

export function encodeMarketsPlan(plan: MarketsPlan | undefined): Uint8Array {
  const bytes = new Uint8Array(MARKETS_PLAN_BYTES);
  if (plan === undefined) return bytes;
  new DataView(bytes.buffer).setBigUint64(0, BigInt(plan.fromHeight), true);
  bytes.set(fromHex(plan.parametersHash), HASH_AT);
  return bytes;
}

/** Of MARKETS_PLAN_BYTES bytes. Undefined: no chain has such a height. */
export function decodeMarketsPlan(bytes: Uint8Array): MarketsPlan | "none" | undefined {
  if (bytes.every((byte) => byte === 0)) return "none";
  const fromHeight = Number(new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(0, true));
  return Number.isSafeInteger(fromHeight) ? { fromHeight, parametersHash: toHex(bytes.subarray(HASH_AT)) } : undefined;
}
