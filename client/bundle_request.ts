/** The request that submits a bundle. It stands apart from bundles.ts, so that the RPC client loads no code that signs. */

import { toHex } from "../types/bytes.ts";
import type { PreparedBundle } from "./bundles.ts";

/** Encodes the request body that submits a bundle. */
export function encodeBundleRequest({ transactions, from, to, tip }: PreparedBundle): Uint8Array {
  const request = { transactions: transactions.map(({ bytes }) => toHex(bytes)), fromHeight: from, toHeight: to, tip: tip.toString() };
  return new TextEncoder().encode(JSON.stringify(request));
}
