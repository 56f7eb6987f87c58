/** From which height a node has markets, and with which parameters (X8). Nodes exchange this, so that operators see a mismatch before it
 *  takes effect. */

import { fromHex, toHex } from "../bytes.ts";

export interface MarketsPlan {
  /** 0: from genesis. */
  readonly fromHeight: number;
  readonly parametersHash: string;
}

/** A peer's reported plan. none: it has no markets, now or later. */
export type ReportedMarketsPlan = MarketsPlan | "none";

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

/** Decodes MARKETS_PLAN_BYTES bytes. Undefined if the height is out of range. */
export function decodeMarketsPlan(bytes: Uint8Array): MarketsPlan | "none" | undefined {
  if (bytes.every((byte) => byte === 0)) return "none";
  const fromHeight = Number(new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(0, true));
  return Number.isSafeInteger(fromHeight) ? { fromHeight, parametersHash: toHex(bytes.subarray(HASH_AT)) } : undefined;
}
