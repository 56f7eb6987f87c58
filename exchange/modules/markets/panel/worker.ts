/** What the panel runs in the dashboard's worker: proofs of holdings and trades. */

import type { CertifiedAccount } from "../../../../client/answers.ts";
import type { ChainTrust } from "../../../../client/certified_header.ts";
import type { Verdict } from "../../../../client/dashboard/proof/questions.ts";
import type { Node, Tasks } from "../../../../client/dashboard/proof/worker.ts";
import { type Answer, nodeLacks } from "../../../../client/http.ts";
import type { Rpc } from "../../../../client/rpc.ts";
import type { SubaccountId } from "../../../../types/markets/terms.ts";
import { type ProvenEvent, type ProvenMarket, verifyHoldings, verifyMarketEvent, verifySlot } from "../../../client/market_proof.ts";
import { withMarkets } from "../../../client/market_rpc.ts";
import type { FillQuestion, HoldingsQuestion } from "./tasks.ts";

export const tasks: Tasks = {
  async holdings({ owner }: HoldingsQuestion, node) {
    const id = { owner, number: 0 };
    return verified(node, await subaccountProof(node.rpc, id), (certified, trust) => verifyHoldings({ ...id, certified }, trust));
  },
  fill: checkFill,
};

async function checkFill(question: FillQuestion, node: Node): Promise<Verdict<ProvenEvent>> {
  const proven = await verified(node, await withMarkets(node.rpc).marketEvent(question), verifyMarketEvent);
  if (!proven.ok) return proven;
  const { height, index, event } = proven.value;
  if (height !== question.height || index !== question.index || event.type !== "fill") return { ok: false, reason: "otherEvent" };
  const own = await verified(node, await subaccountProof(node.rpc, question), (certified, trust) =>
    verifySlot({ ...question, height, certified }, trust),
  );
  if (!own.ok) return own.reason === "wrongSubaccount" ? { ok: false, reason: "otherOwner" } : own;
  return own.value.slot === event[question.party].subaccount ? proven : { ok: false, reason: "otherOwner" };
}

async function subaccountProof(rpc: Rpc, id: SubaccountId): Promise<Answer<CertifiedAccount | undefined>> {
  const shown = await withMarkets(rpc).subaccount(id);
  return shown.ok ? { ok: true, value: shown.value.certified } : shown;
}

/** Verifies a proof against the validators of its own epoch. */
async function verified<Value>(
  { light }: Node,
  shown: Answer<CertifiedAccount | undefined>,
  verify: (shown: CertifiedAccount, trust: ChainTrust) => ProvenMarket<Value>,
): Promise<Verdict<Value>> {
  if (!shown.ok) {
    const { failure } = shown;
    return { ok: false, reason: failure.type !== "refused" ? "unanswered" : nodeLacks(shown) ? "noProof" : "notCertified" };
  }
  if (shown.value === undefined) return { ok: false, reason: "notCertified" };
  const known = await light.trustOf(shown.value);
  return known.ok ? verify(shown.value, known.trust) : known;
}
