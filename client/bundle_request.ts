/** The request that submits a bundle. It stands apart from bundles.ts, so that the RPC client loads no code that signs. */

import { toHex } from "../types/bytes.ts";
import type { Height } from "../types/ids.ts";

interface BundleRequest {
  readonly transactions: readonly { readonly bytes: Uint8Array }[];
  readonly from: Height;
  readonly to: Height;
  readonly tip: bigint;
}

/** Encodes the request body that submits a bundle. */
export function encodeBundleRequest({ transactions, from, to, tip }: BundleRequest): Uint8Array {
  const request = { transactions: transactions.map(({ bytes }) => toHex(bytes)), fromHeight: from, toHeight: to, tip: tip.toString() };
  return new TextEncoder().encode(JSON.stringify(request));
}
