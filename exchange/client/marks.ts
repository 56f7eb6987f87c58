/** CL61: the state has no proof of a best price. So a client that does not trust its node keeps a market order near a price that the state
 *  has. The request names no market (CL47). */

import { isUnavailable } from "../../client/http.ts";
import type { NodeLightClient } from "../../client/light_client.ts";
import { type Failure, fail, unanswered, withAdvice } from "../../client/modules/failures.ts";
import type { Rpc } from "../../client/rpc.ts";
import { marksProofRoute } from "../types/markets/terms_proof.ts";
import type { ProvenMarks } from "./terms_proof.ts";

export type MarksRead = { readonly ok: true; readonly value: ProvenMarks } | Failure;

const REUSED_MS = 1_000;
const NO_PROOF = "The node cannot prove the markets' prices. Give a price and a size, or use a node of a release after 0.7.0.";

/** From a state that is at most as old as that of any proven read. */
export async function readMarks(call: Rpc["call"], light: Pick<NodeLightClient, "verifyStateRoot">): Promise<MarksRead> {
  const [shown, { provenMarksOf }] = await Promise.all([call(marksProofRoute, { fast: 1 }), import("./terms_proof.ts")]);
  if (!shown.ok) return isUnavailable(shown) ? fail("unprovenTerms", NO_PROOF) : unanswered(shown.failure);
  const root = await light.verifyStateRoot(shown.value);
  if (!root.ok) return withAdvice(root);
  const value = provenMarksOf(shown.value, { root: root.value, nowMs: Date.now() });
  return value === undefined ? fail("wrongRoot") : { ok: true, value };
}

/** The orders of one second share a read. */
export function sharedRead<Value>(read: () => Promise<Value>): () => Promise<Value> {
  let last: { readonly atMs: number; readonly value: Promise<Value> } | undefined;
  return () => {
    const atMs = performance.now();
    if (last === undefined || atMs - last.atMs >= REUSED_MS) last = { atMs, value: read() };
    return last.value;
  };
}
