/** FF3: what an honest validator saves, reports or serves as the proof of final blocks is a CC or an FC, and never a smaller QC or a KC. */

import type { Certificate } from "../../types/votes/vote.ts";
import type { TraceEvent } from "../trace/events.ts";
import { CERTIFICATE_NAMES } from "../trace/vote_kinds.ts";
import type { CheckedCluster, Checker } from "./checker.ts";
import { createQuorum } from "./quorum.ts";
import { reporterOf } from "./violations.ts";

const reportViolation = reporterOf("agreement", "safety");

export function createFinalityProofsChecker({ honest, weights, membership, domain }: CheckedCluster): Checker {
  const quorum = createQuorum(weights, membership?.seats);
  return {
    invariant: "agreement",
    interests: ["saved", "finalized", "delivered response"],
    observe(event) {
      const validator = "validator" in event ? event.validator : event.type === "delivered" ? event.from : -1;
      if (!honest.has(validator)) return undefined;
      const wrong = proofsIn(event).find((proof) => proof.ballot.epoch === domain.epoch && !quorum.provesFinality(proof));
      if (wrong === undefined) return undefined;
      const { kind, view } = wrong.ballot;
      const weight = quorum.weightOf(quorum.signersOf(wrong.signers) ?? []);
      const detail = `Validator ${validator} takes a ${CERTIFICATE_NAMES[kind]} of view ${view}, with a weight of ${weight} of ${quorum.total}, for a proof of finality.`;
      return reportViolation(event.atUs, [validator], detail);
    },
  };
}

function proofsIn(event: TraceEvent): readonly Certificate[] {
  if (event.type === "saved") return event.durable.finality.map(({ certificate }) => certificate);
  if (event.type === "finalized") return event.blocks.map(({ certificate }) => certificate);
  if (event.type !== "delivered" || event.message.type !== "response") return [];
  const { response } = event.message;
  return (response.type === "headers" || response.type === "snapshot") && response.certificate !== undefined ? [response.certificate] : [];
}
