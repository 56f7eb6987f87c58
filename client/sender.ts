/** Sends operations for one account: chooses nonce, fee and expiry, signs or seals, submits, and follows the transaction to its result. */

import "./codecs.ts";

import { type ChainId, Height } from "../types/ids.ts";
import { HEIGHT_MAX } from "../types/rpc/values.ts";
import type { SealingKey } from "../types/sealing/sealing.ts";
import type { Operation } from "../types/transactions/transaction.ts";
import type { ChainTrust } from "./certified_header.ts";
import { type FollowResult, submitAndFollow } from "./follow.ts";
import type { GenesisAnswer } from "./genesis.ts";
import type { RpcFailure } from "./http.ts";
import type { KeyProofFlaw } from "./key_proof.ts";
import type { Account } from "./keys.ts";
import { createLightClient, type LightClient, type LightClientOptions, type LightFlaw } from "./light_client.ts";
import { type PreparedTransaction, signOpen } from "./open.ts";
import type { OperationFlaw } from "./operations.ts";
import type { Rpc } from "./rpc.ts";
import { feeFor, type Sealer, type SealFlaw, sealTransaction } from "./seal.ts";
import { RENEWAL_MS } from "./validator_sets.ts";

/** otherChain: the node runs another chain. generating: the validators' distributed key generation is still running. Any other reason
 *  means that the key is not the validators', or that the operations cannot be signed. */
export type SendError = "generating" | "replacedKey" | LightFlaw | KeyProofFlaw | SealFlaw | OperationFlaw;

export type SendResult<Reason = SendError> =
  | Executed
  /** Use `transaction` to keep following it or to resend it. Its nonce lets it execute only once (X15). */
  | (Exclude<FollowResult, Executed> & { readonly transaction: PreparedTransaction })
  | { readonly type: "notSent"; readonly reason: Reason }
  | { readonly type: "notSent"; readonly reason: "unanswered"; readonly failure: RpcFailure };

type Executed = Extract<FollowResult, { readonly type: "executed" }>;
type Unsent<Reason = SendError> = Extract<SendResult<Reason>, { readonly type: "notSent" }>;

export interface SenderOptions {
  readonly rpc: Rpc;
  readonly chainId: ChainId;
  readonly account: Account;
  /** How long a transaction is followed, 30 s by default. It may still be executed later. */
  readonly deadlineMs?: number | undefined;
  /** Defaults to the suite that runs everywhere. */
  readonly suite?: Sealer | undefined;
  readonly bls?: ChainTrust["bls"];
  /** As for the light client, which verifies the sealing key. */
  readonly checkpoint?: LightClientOptions["checkpoint"];
  /** Defaults to the runtime's clock. */
  readonly nowMs?: (() => number) | undefined;
}

export interface Sender {
  /** Signs or seals all operations as one transaction. Calls may overlap, and their transactions are then executed in any order. */
  prepare(operations: readonly Operation[], how: { readonly isSealed: boolean }): Promise<PreparedTransaction | Unsent>;
  /** Submits the transaction through `via`, and follows it there. */
  follow(
    transaction: PreparedTransaction,
    how: { readonly via: Pick<Rpc, "submit" | "transaction">; readonly signal?: AbortSignal | undefined },
  ): Promise<Exclude<SendResult, Unsent>>;
}

export const SEND_DEADLINE_MS = 30_000;
const PAUSES = { pauseMsMin: 20, pauseMsMax: 500 } as const;
const EXPIRES_AFTER = 300;
/** X28: all sealed transactions with up to this many operations look alike. */
const COMMON_GAS_LIMIT = 3;
const COMMON_SIZE_CLASS = 0;
/** Lifetime of a cached sealing key. Validators may change their key, and refuse an old one. */
const KEY_MS = 60_000;

export const unsent = <Reason>(reason: Reason): { readonly type: "notSent"; readonly reason: Reason } => ({ type: "notSent", reason });
export const unanswered = (failure: RpcFailure): Unsent => ({ type: "notSent", reason: "unanswered", failure });

/** Pass a `light` client that the caller uses too, so that both share what is proven. */
export function createSender(options: SenderOptions, light: LightClient = createLightClient(options)): Sender {
  const { rpc, chainId, account, deadlineMs = SEND_DEADLINE_MS, nowMs = () => Date.now() } = options;
  const keys = createKeyCache(rpc, light);
  let renewedMs: number | undefined;
  let chain: GenesisAnswer | undefined;

  async function learnChain(): Promise<GenesisAnswer | Unsent> {
    if (chain !== undefined) return chain;
    const answer = await rpc.genesis();
    if (!answer.ok) return unanswered(answer.failure);
    if (answer.value.chainId !== chainId) return unsent("otherChain");
    chain = answer.value;
    return chain;
  }

  async function prepare(
    operations: readonly Operation[],
    { isSealed }: { readonly isSealed: boolean },
  ): Promise<PreparedTransaction | Unsent> {
    const known = await learnChain();
    if ("type" in known) return known;
    const { parameters } = known.genesis;
    const [status, own] = await Promise.all([rpc.status(), rpc.account({ account: account.id, asset: parameters.feeAsset })]);
    if (!status.ok) return unanswered(status.failure);
    if (!own.ok) return unanswered(own.failure);
    renewedMs ??= nowMs();
    if (nowMs() - renewedMs > RENEWAL_MS) {
      renewedMs = nowMs();
      // CL9: a sender that seals nothing for ten days follows the validator sets all the same. An open transaction does not need the result.
      await light.trustOf(own.value.certified);
    }
    const { finalHeight } = status.value;
    if (finalHeight > HEIGHT_MAX)
      return unanswered({ type: "malformed", message: `the node reports the impossible height ${finalHeight}` });
    const { base, used } = own.value.nonces ?? { base: 0, used: [] };
    const expiryHeight = Height.plus(finalHeight, EXPIRES_AFTER);
    const common = { account, chainId, finalHeight, nonce: (used.at(-1) ?? base - 1) + 1, expiryHeight, operations };
    const made = isSealed
      ? await seal(known, common)
      : signOpen({ ...common, feeMax: BigInt(feeFor(parameters, { gasLimit: operations.length })) });
    if ("type" in made) return made;
    return made.ok ? made.transaction : unsent(made.reason);
  }

  async function seal(known: GenesisAnswer, common: Omit<Parameters<typeof sealTransaction>[0], "key" | "gasLimit" | "fee">) {
    const key = await keys.get();
    if ("type" in key) return key;
    const isCommon = common.operations.length <= COMMON_GAS_LIMIT;
    const gasLimit = isCommon ? COMMON_GAS_LIMIT : common.operations.length;
    const sizeClass = isCommon ? COMMON_SIZE_CLASS : undefined;
    const fee = feeFor(known.genesis.parameters, { gasLimit });
    return sealTransaction({ ...common, key, gasLimit, fee, sizeClass, suite: options.suite });
  }

  return {
    prepare,
    async follow(transaction, { via, signal }) {
      const result = await submitAndFollow(via, transaction, { deadlineMs, signal, ...PAUSES });
      if (result.type === "executed") return result;
      // A replaced sealing key may be the reason.
      keys.forget();
      return { ...result, transaction };
    },
  };
}

/** CL1: the sealing key, as the light client verified it. */
function createKeyCache(rpc: Pick<Rpc, "sealing">, light: Pick<LightClient, "sealingKey">) {
  let key: { readonly value: SealingKey; readonly untilMs: number } | undefined;
  return {
    async get(): Promise<SealingKey | Unsent> {
      if (key !== undefined && performance.now() < key.untilMs) return key.value;
      const answer = await rpc.sealing();
      if (!answer.ok) return unanswered(answer.failure);
      if (answer.value.type === "generating") return unsent("generating");
      const proven = await light.sealingKey(answer.value.proof);
      if (!proven.ok) return proven.reason === "unanswered" ? unanswered(proven.failure) : unsent(proven.reason);
      key = { value: proven.value, untilMs: performance.now() + KEY_MS };
      return key.value;
    },
    forget(): void {
      key = undefined;
    },
  };
}
