/** FF3: what an honest validator saves, reports or serves as the proof of final blocks is a CC or an FC, and never a smaller QC or a KC. */

import type { Certificate } from "../../types/votes/vote.ts";
import { CERTIFICATE_NAMES } from "../trace/ballot_kinds.ts";
import type { Fact } from "../trace/facts.ts";
import type { CheckedCluster, Checker } from "./checker.ts";
import { createQuorum } from "./quorum.ts";
import { accuserOf } from "./violations.ts";

const accuse = accuserOf("agreement", "safety");

export function createFinalityProofsChecker({ honest, weights, membership, domain }: CheckedCluster): Checker {
  const quorum = createQuorum(weights, membership?.seats);
  return {
    invariant: "agreement",
    interests: ["saved", "finalized", "delivered response"],
    observe(fact) {
      const validator = "validator" in fact ? fact.validator : fact.type === "delivered" ? fact.from : -1;
      if (!honest.has(validator)) return undefined;
      const wrong = proofsIn(fact).find((proof) => proof.ballot.epoch === domain.epoch && !quorum.provesFinality(proof));
      if (wrong === undefined) return undefined;
      const { kind, view } = wrong.ballot;
      const weight = quorum.weightOf(quorum.signersOf(wrong.signers) ?? []);
      const detail = `Validator ${validator} takes a ${CERTIFICATE_NAMES[kind]} of view ${view}, with a weight of ${weight} of ${quorum.total}, for a proof of finality.`;
      return accuse(fact.atUs, [validator], detail);
    },
  };
}

function proofsIn(fact: Fact): readonly Certificate[] {
  if (fact.type === "saved") return fact.durable.finality.map(({ certificate }) => certificate);
  if (fact.type === "finalized") return fact.blocks.map(({ certificate }) => certificate);
  if (fact.type !== "delivered" || fact.message.type !== "response") return [];
  const { response } = fact.message;
  return (response.type === "headers" || response.type === "snapshot") && response.certificate !== undefined ? [response.certificate] : [];
}
