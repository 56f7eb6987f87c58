/** OR24: what a sequencer signs for a call. */

import { concatBytes, fromHex } from "../../../../types/bytes.ts";
import { t } from "../../../../types/schema/index.ts";
import { TAGS } from "../../../../types/votes/signing.ts";
import type { RollupScope } from "./entries.ts";
import type { SequencerReceipt } from "./routes.ts";

/** Tag, chain, rollup (4), batch (8), index (2), 1 if the call has succeeded (1), the signed call, and its output. */
export function receiptSigningBytes(
  { chainId, rollup }: RollupScope,
  call: Uint8Array,
  { batch, index, outcome, output }: Pick<SequencerReceipt, "batch" | "index" | "outcome" | "output">,
): Uint8Array {
  const numbers = new Uint8Array(15);
  t.u32.encode(rollup, numbers, 0);
  t.u64.encode(batch, numbers, 4);
  t.u16.encode(index, numbers, 12);
  numbers[14] = Number(outcome === "ok");
  return concatBytes([TAGS.rollupReceipt, fromHex(chainId), numbers, call, output]);
}
