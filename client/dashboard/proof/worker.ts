/** A thread of its own for all that takes the page too long: it checks what nodes say by the light client of the SDK (a certificate takes some 25 ms), and
 *  signs and seals orders. The chain is the one of the first genesis that it hears; who knows the chain's id compares it with what the page shows. */

import type { ChainId } from "../../../types/ids.ts";
import type { SubaccountId } from "../../../types/markets/markets.ts";
import { operationJson } from "../../../types/transactions/operation_json.ts";
import type { CertifiedAccount } from "../../answers.ts";
import { type ChainTrust, hashHeader } from "../../certified_header.ts";
import { createChainKnowledge } from "../../chain_knowledge.ts";
import type { Answer } from "../../http.ts";
import { createNodeLightClient, type LightClient } from "../../light_client.ts";
import { type ProvenMarket, verifyHoldings, verifyMarketEvent, verifySlot } from "../../market_proof.ts";
import { createRpc, type Rpc } from "../../rpc.ts";
import type { Asked, Checked, Done, Question, Told } from "./questions.ts";
import { perform } from "./trading.ts";

/** What a worker has; the types of pages know it not. */
const own = globalThis as unknown as {
  onmessage: (event: MessageEvent<Asked>) => void;
  postMessage(reported: unknown): void;
};

interface Node {
  readonly rpc: Rpc;
  readonly chainId: ChainId;
  readonly light: LightClient;
}

const NO_PROOF = { ok: false, reason: "noProof" } as const;
const DEADLINE_MS = 10_000;
const nodes = new Map<string, Promise<Node | undefined>>();
let chainId: ChainId | undefined;
/** CL10: the page of a testnet asks several nodes. */
const knowledge = createChainKnowledge();

async function open(path: string): Promise<Node | undefined> {
  const rpc = createRpc({ baseUrl: path, deadlineMs: DEADLINE_MS });
  const genesis = await rpc.genesis();
  if (!genesis.ok) return undefined;
  chainId ??= genesis.value.chainId;
  const known: Rpc = { ...rpc, genesis: async () => genesis };
  // A node of another chain shares nothing, so that it is told apart by its genesis.
  const shared = genesis.value.chainId === chainId ? knowledge : createChainKnowledge();
  return { rpc: known, chainId, light: createNodeLightClient({ rpc: known, chainId, checkpoint: "genesis" }, shared) };
}

async function answer({ path, message }: Asked): Promise<Checked<Question["type"]> | Done> {
  const opening = nodes.get(path) ?? open(path);
  nodes.set(path, opening);
  const node = await opening;
  if (node === undefined) nodes.delete(path);
  if ("seed" in message) return node === undefined ? { isDone: false, text: "the node does not answer" } : perform(message, node);
  return node === undefined ? { ok: false, reason: "unanswered" } : check(message, node);
}

async function check(question: Question, node: Node): Promise<Checked<Question["type"]>> {
  const { rpc, light } = node;
  switch (question.type) {
    case "head":
      return light.head();
    case "block": {
      const proven = await light.block(question.height);
      return proven.ok ? { ...proven, value: { hash: hashHeader(proven.header), transactions: proven.value } } : proven;
    }
    case "place":
      return light.place(question.hash);
    case "balance":
      return light.balance(question);
    case "receipt": {
      const proven = await light.receipt(question.hash);
      if (!proven.ok) return proven;
      const { height, codes } = proven.value;
      return codes === undefined ? NO_PROOF : { ...proven, value: { height, ...codes } };
    }
    case "content": {
      const proven = await light.content(question.hash);
      if (!proven.ok) return proven;
      const { value } = proven;
      return value === undefined ? NO_PROOF : { ...proven, value: { ...value, operations: value.operations.map(operationJson) } };
    }
    case "holdings": {
      const id = { owner: question.owner, number: 0 };
      return verified(node, await subaccountProof(rpc, id), (certified, trust) => verifyHoldings({ ...id, certified }, trust));
    }
    case "fill":
      return checkFill(question, node);
    default:
      return question satisfies never;
  }
}

async function checkFill(question: Extract<Question, { readonly type: "fill" }>, node: Node): Promise<Checked<"fill">> {
  const proven = await verified(node, await node.rpc.marketEvent(question), verifyMarketEvent);
  if (!proven.ok) return proven;
  const { height, index, event } = proven.value;
  if (height !== question.height || index !== question.index || event.type !== "fill") return { ok: false, reason: "otherEvent" };
  const own = await verified(node, await subaccountProof(node.rpc, question), (certified, trust) =>
    verifySlot({ ...question, certified }, trust),
  );
  if (!own.ok) return own;
  return own.value.slot === event[question.party].subaccount ? proven : { ok: false, reason: "otherOwner" };
}

async function subaccountProof(rpc: Rpc, id: SubaccountId): Promise<Answer<CertifiedAccount | undefined>> {
  const shown = await rpc.subaccount(id);
  return shown.ok ? { ok: true, value: shown.value.certified } : shown;
}

/** Against the validators of the proof's own epoch. */
async function verified<Value>(
  { light }: Node,
  shown: Answer<CertifiedAccount | undefined>,
  verify: (shown: CertifiedAccount, trust: ChainTrust) => ProvenMarket<Value>,
): Promise<ProvenMarket<Value> | Extract<Checked<"fill">, { readonly ok: false }>> {
  if (!shown.ok) {
    const { failure } = shown;
    return { ok: false, reason: failure.type !== "refused" ? "unanswered" : failure.code === "notFound" ? "noProof" : "notCertified" };
  }
  if (shown.value === undefined) return { ok: false, reason: "notCertified" };
  const known = await light.trustOf(shown.value);
  return known.ok ? verify(shown.value, known.trust) : known;
}

own.onmessage = ({ data }) => {
  const reported = (answered: Told["answer"]): void => own.postMessage({ id: data.id, answer: answered } satisfies Told);
  // Whoever waits on the page hears of a fault of ours, too.
  const failed = (error: unknown): void => reported({ ok: false, reason: "unanswered", isDone: false, text: String(error) });
  answer(data).then(reported, failed);
};
