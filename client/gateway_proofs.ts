/** Verifies a node's response for the gateway. A response that contradicts its own proof is rejected as "otherAnswer". */

import "./codecs.ts";

import type { AccountId, ChainId, TransactionHash } from "../types/ids.ts";
import { accountStatusOf, type ExecutedStatus, nodeStatusOf, sealingOf, transactionStatusOf } from "./answers.ts";
import { genesisAnswerOf } from "./genesis.ts";
import type { JsonObject } from "./json.ts";
import { awaitHead, type LightClient, type NodeLightClient, type ProvenOutcome } from "./light_client.ts";

/** What is added as `proven`, or why the response is rejected. */
export type Verdict = JsonObject | string;

/** Only retired validators have certified the transaction. This is the one reason that an honest node cannot avoid. */
export const TOO_OLD = "tooOld";

export interface ProofContext {
  readonly light: NodeLightClient;
  readonly chainId: ChainId;
}

export async function proveAnswer(url: URL, json: JsonObject, context: ProofContext): Promise<Verdict> {
  const [, , kind, name = ""] = url.pathname.split("/");
  const { chainId } = context;
  if (kind === "genesis") return genesisAnswerOf(json)?.chainId === chainId ? { chainId } : "otherChain";
  if (kind === "status") return proveStatus(json, context);
  if (kind === "sealing") return proveSealing(json, context);
  if (kind === "transactions") return proveTransaction(name as TransactionHash, json, context);
  return proveAccount({ account: name as AccountId, asset: Number(url.searchParams.get("asset") ?? "0") }, json, context);
}

async function proveStatus(json: JsonObject, { light, chainId }: ProofContext): Promise<Verdict> {
  const reported = nodeStatusOf(json);
  if (reported?.chainId !== chainId) return reported === undefined ? "malformed" : "otherChain";
  const head = await light.head();
  if (!head.ok) return head.reason;
  return reported.finalHeight > head.value ? "otherAnswer" : { height: head.value, timeMs: head.header.timeMs };
}

async function proveAccount(query: { readonly account: AccountId; readonly asset: number }, json: JsonObject, context: ProofContext) {
  const reported = accountStatusOf(json);
  if (reported === undefined) return "malformed";
  if (reported.account !== query.account || reported.asset !== query.asset) return "otherAnswer";
  const verdict = await context.light.verifyBalance(reported);
  if (!verdict.ok) return verdict.reason;
  const { executedHeight: height, timeMs } = verdict.header;
  return { available: verdict.value?.toString() ?? null, height, timeMs };
}

async function proveSealing(json: JsonObject, { light }: ProofContext): Promise<Verdict> {
  const answer = sealingOf(json);
  if (answer?.type !== "live") return answer === undefined ? "malformed" : {};
  // CL1: done on every chain, since a chain may get members that its genesis does not announce. A node that hides a new key cannot show
  // a recent header.
  const head = await awaitHead(() => light.head());
  const verdict = head.ok ? await light.sealingKey(answer.proof) : head;
  return verdict.ok ? { keyId: verdict.value.keyId } : verdict.reason;
}

/** No header commits to a transaction that is not final or that ran in a bundle. Only some chains commit to results, a few blocks later. */
async function proveTransaction(hash: TransactionHash, json: JsonObject, { light }: ProofContext): Promise<Verdict> {
  const reported = transactionStatusOf(json);
  if (reported?.type !== "executed") return reported === undefined ? "malformed" : {};
  const place = reported.lane === "bundle" ? undefined : await light.place(hash);
  if (place?.ok === false) return place.reason === "retiredSet" ? proveOldTransaction(hash, reported, light) : place.reason;
  if (place !== undefined && (place.value.height !== reported.height || place.value.index !== json.index)) return "otherAnswer";
  const placed = place === undefined ? {} : { ...place.value, timeMs: place.header.timeMs };
  const receipt = await light.receipt(hash);
  if (!receipt.ok) return ["notCertified", "inBundle", "unanswered"].includes(receipt.reason) ? placed : receipt.reason;
  return withOutcome(placed, receipt.value, reported);
}

/** E25, X59: the validators that certified its block are no longer trusted. The root over results covers all heights, though, and the
 *  current validators certify it. */
async function proveOldTransaction(hash: TransactionHash, reported: ExecutedStatus, light: LightClient): Promise<Verdict> {
  const receipt = await light.receipt(hash);
  if (!receipt.ok) return receipt.reason === "retiredSet" ? TOO_OLD : receipt.reason;
  return receipt.value.codes === undefined ? "otherAnswer" : withOutcome({}, receipt.value, reported);
}

function withOutcome(placed: JsonObject, { height, codes }: ProvenOutcome, reported: ExecutedStatus): Verdict {
  if (codes === undefined) return placed;
  const isAsReported =
    height === reported.height && codes.code === reported.code && codes.operationCodes.join() === reported.operationCodes.join();
  return isAsReported ? { ...placed, height, ...codes } : "otherAnswer";
}
