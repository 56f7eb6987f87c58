/** Sends one transaction: drafts it with one node, signs it, follows it on any node, and proves its result. */

import { hashTransaction } from "../../crypto/hashes.ts";
import { isConsortium } from "../../crypto/planned_consortium.ts";
import { assert } from "../../types/assert.ts";
import { NOT_MEMBER } from "../../types/modules/consortium.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { SEALING_SUITES } from "../../types/sealing/sealing.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import { exposureOf, isSealed as isEnvelope } from "../exposure.ts";
import { envelopeOf } from "../follow.ts";
import type { Offers } from "../offers.ts";
import type { PreparedTransaction } from "../open.ts";
import { isUnsigned } from "../operations.ts";
import { createWake, type SendAsIs, UNSHOWN_ADVICE, type Wake, withRevivalAdvice } from "../rent/waking.ts";
import { createSendQueue, IN_FLIGHT_MAX } from "../send_queue.ts";
import { createSender, type Draft, EXPIRES_AFTER, type Followed, type Following, followSigned, type Sender } from "../sender.ts";
import { type Failure, fail, unanswered, withAdvice } from "./failures.ts";
import type { ModuleOperation, OperationResult, ResumeOptions, TransactionOptions, WaitOptions } from "./interface.ts";
import { createJoinedCalls } from "./joined.ts";
import { withProve } from "./later_proof.ts";
import { createLimiter } from "./limiter.ts";
import { sendWithGas } from "./more_gas.ts";
import type { Node } from "./nodes.ts";
import { askCurrent } from "./progress.ts";
import { createRelay, EXPIRES_AFTER_MAX, relayOverLink } from "./relay.ts";
import { createReplies, declaresReply } from "./replies.ts";
import { executedResult, type Naming, type Outcome, proveReported, whyUnfinished, withWarning } from "./results.ts";
import type { Session } from "./session.ts";
import type { SendingOptions } from "./shared_transaction.ts";
import { createShares } from "./shares.ts";
import { type EncodedOperations, encodeOperations } from "./transactions.ts";

export interface Transactions {
  send(operations: readonly (ModuleOperation | Operation)[], options?: TransactionOptions): Promise<OperationResult>;
  readonly sendAsIs: SendAsIs;
  /** CL17: submits bytes that may have been submitted before, and waits for their result. */
  resume(transaction: PreparedTransaction | Uint8Array, options?: ResumeOptions): Promise<OperationResult>;
  /** RE5: `resume` then also looks for this module's replies. */
  use(api: ModuleApi): void;
}

/** CL22: priority transactions have turns of their own, since a busy node may keep all others waiting. */
const PRIORITY_IN_FLIGHT_MAX = 32;
/** CL43: the share of a request's deadline for which the call after a failed transaction waits for another node. */
const SUSPECT_WAIT_SHARE = 0.05;

interface Sent extends Naming, WaitOptions, Pick<Offers, "earlier">, Pick<TransactionOptions, "order" | "onReported"> {
  /** CL17: it is proven that the transaction will never run. */
  readonly isFinal?: boolean | undefined;
  /** A node has rejected it. */
  readonly isRejected?: boolean | undefined;
}

const notSent = (failure: Failure) => ({ ...failure, type: "notSent" }) as const;

export function createTransactions(session: Session): Transactions {
  const single = createSingleSender(session);
  const shares = createShares(single);
  const replies = createReplies(session, shares.resume);
  const sendJoined = createJoinedCalls({ session, single, shares });

  /** GW12, GW18: each call decides by its own result whether it is sent again. */
  function sendCall({ slots, ...rest }: EncodedOperations, given: TransactionOptions): Promise<OperationResult> {
    let last: PreparedTransaction | undefined;
    const onFollowed = (transaction: PreparedTransaction): void => {
      last = transaction;
      given.onFollowed?.(transaction);
    };
    const options = { ...given, onFollowed };
    const send = (own: readonly Operation[]) => sendJoined({ ...rest, slots: own }, options);
    const how = { parts: rest.parts, codes: given.codes, signal: given.signal };
    const wasSealed = (): boolean => last === undefined || isEnvelope(last);
    const prove = () => shares.resultOf(last as PreparedTransaction, (whole) => awaitResult(session, whole, how));
    const usesDatabase = rest.parts.some(({ api }) => api?.database !== undefined);
    const sending = sendWithGas({ session, slots, options, usesDatabase, send, wasSealed, prove });
    if (!rest.parts.some(declaresReply)) return sending;
    return sending.then((result) => replies.add(result, { parts: rest.parts, transaction: last as PreparedTransaction, options }));
  }

  return {
    sendAsIs: single.sendAsIs,
    resume: replies.resume,
    use: replies.use,
    async send(operations, options = {}) {
      const { urgent = false, atomic = !urgent } = options;
      const encoded = findOptionsError(session, options) ?? encodeOperations(operations, { isAtomic: atomic });
      return encoded.ok ? sendCall(encoded, options) : notSent(encoded);
    },
  };
}

/** Sends what it is given as one transaction. */
function createSingleSender(session: Session) {
  const senders = new Map<Node, Sender>();
  /** So that a transaction that is resumed is explained and proven as it was asked for. */
  const sentWith = new WeakMap<object, Sent>();
  const inTurn = createSendQueue<OperationResult>({
    deadlineMs: session.options.deadlineMs,
    inFlightMax: IN_FLIGHT_MAX,
    tooOld: () => notSent(fail("waitedTooLong")),
  });
  const inPriorityTurn = createLimiter(PRIORITY_IN_FLIGHT_MAX);
  let chainHasParts = true;
  let chainCanSeal = true;

  const sendAsIs: SendAsIs = async (operations, options) => {
    const encoded = encodeOperations(operations, { isAtomic: false });
    return encoded.ok ? submit(await draftWith({ session, senders, encoded, options }), encoded, options) : notSent(encoded);
  };
  const wake = createWake(session, sendAsIs);

  async function submit(drafted: Drafted, encoded: EncodedOperations, options: SendingOptions): Promise<OperationResult> {
    const { prove, codes, signal } = options;
    if (!drafted.ok) return notSent(drafted);
    const { draft } = drafted;
    chainHasParts = draft.chainHasParts;
    chainCanSeal = drafted.canSeal;
    const signed = await sign(draft, options);
    if (!signed.ok) return notSent(signed);
    const how = { parts: encoded.parts, codes, prove };
    sentWith.set(signed.transaction, how);
    const versions = [signed.transaction];
    const [preferred] = session.nodes.inOrder();
    const followed = await followSigned(signed.transaction, {
      ...overNodes(session, options),
      draft,
      isStored: options.isStored ?? options.onSigned !== undefined,
      async sign() {
        const next = await sign(draft, options);
        if (!next.ok) return undefined;
        // CL69: a call that leaves resumes this version, and an earlier one may have run.
        sentWith.set(next.transaction, { ...how, earlier: [...versions] });
        versions.push(next.transaction);
        return next.transaction;
      },
      forgetKey() {
        for (const sender of senders.values()) sender.forgetKey();
      },
    });
    // CL69: a call that has left may hold this object, and must not take the result of a later version, which lacks its operations.
    const last = (options.withdrawn?.size ?? 0) > 0 ? { ...followed.transaction } : followed.transaction;
    sentWith.set(last, { ...how, earlier: followed.earlier, isRejected: isRejection(followed) });
    options.onFollowed?.(last);
    // CL26: the sender now reads its nonces, so this does not repeat.
    if (followed.mayRedraft) return submit(await draftWith({ session, senders, encoded, options }), encoded, options);
    const result = await resultOf(session, followed, { ...how, signal, order: options.order, onReported: options.onReported });
    if (result.type !== "unfinished") return withRevivalAdvice(result, draft);
    // CL43: this node may have given a false height or nonce for the draft. A caller's own time limit counts like the deadline.
    if (result.reason !== "aborted" || (signal?.reason as Error | undefined)?.name === "TimeoutError")
      session.checkProgress.suspect(preferred, session.options.requestDeadlineMs * SUSPECT_WAIT_SHARE);
    return followed.isAboveCap ? aboveCap(result) : result;
  }

  function send(encoded: EncodedOperations, options: SendingOptions): Promise<OperationResult> {
    const sendNow = async () => submit(await draftAwake({ session, senders, encoded, options }, wake), encoded, options);
    return options.urgent === true ? inPriorityTurn(sendNow) : inTurn(encoded.slots, sendNow);
  }

  const resume: Transactions["resume"] = async (given, options) => {
    const bytes = given instanceof Uint8Array ? given : given?.bytes;
    if (!(bytes instanceof Uint8Array) || envelopeOf(bytes) === undefined)
      return notSent(fail("badInput", "Give the `transaction` of an error, or the bytes that `onSigned` got."));
    const transaction = { hash: hashTransaction(bytes), bytes };
    const how = sentWith.get(given) ?? {};
    sentWith.set(transaction, how);
    return awaitResult(session, transaction, { ...how, ...options, send: sendAsIs });
  };

  const hasSent = (transaction: object): boolean => sentWith.get(transaction)?.parts !== undefined;
  return { send, sendAsIs, resume, hasSent, chainHasParts: () => chainHasParts, chainCanSeal: () => chainCanSeal };
}

function findOptionsError({ signer }: Session, options: TransactionOptions): Failure | undefined {
  const { expiresAfter = EXPIRES_AFTER, nonce, join = false, spareSlots = 0 } = options;
  if (signer === undefined) return fail("noAccount");
  for (const name of ["sealed", "prove", "atomic", "urgent", "padded"] as const)
    if (![true, false, undefined].includes(options[name])) return fail("badInput", `\`${name}\` must be true or false.`);
  if (!Number.isInteger(expiresAfter) || expiresAfter < 1 || expiresAfter > EXPIRES_AFTER_MAX)
    return fail("badInput", `\`expiresAfter\` must be a number of blocks from 1 to ${EXPIRES_AFTER_MAX}.`);
  if (nonce !== undefined && !(Number.isSafeInteger(nonce) && nonce >= 0))
    return fail("badInput", "`nonce` must be a whole number from 0 to 2^53 - 1.");
  if (join !== false && (typeof join !== "object" || join === null))
    return fail("badInput", "`join` of a call must be false, or an object such as {}.");
  return isUnsigned(spareSlots, 8) ? undefined : fail("badInput", "`spareSlots` must be a whole number from 0 to 255.");
}

interface Drafting {
  readonly session: Session;
  readonly senders: Map<Node, Sender>;
  readonly encoded: EncodedOperations;
  readonly options: Parameters<SendAsIs>[1] & SendingOptions;
}

type Drafted = { readonly ok: true; readonly draft: Draft; readonly canSeal: boolean } | Failure;

const draftWith = (drafting: Drafting): Promise<Drafted> =>
  askCurrent(drafting.session, (node) => draftAt(node, drafting), {
    signal: drafting.options.signal,
    discard: ({ draft }) => draft.release(),
  });

/** CS14: on a chain with rent, what the transaction pays from is revived first. */
async function draftAwake(drafting: Drafting, wake: Wake, { isAgain } = { isAgain: false }): Promise<Drafted> {
  const first = await draftWith(drafting);
  if (!first.ok && (first.reason !== "unknownSender" || isAgain)) return first;
  const draft = first.ok ? first.draft : undefined;
  const woken = await wake(drafting.encoded.slots, draft, drafting.options);
  if (typeof woken === "boolean") return woken && !first.ok ? draftAwake(drafting, wake, { isAgain: true }) : first;
  draft?.release();
  return woken;
}

/** CL13: another node is asked for a draft only while nothing is signed, so an operation never gets two nonces. */
async function draftAt(node: Node, { session, senders, encoded, options }: Drafting): Promise<Drafted> {
  const { signer: account } = session;
  if (account === undefined) return fail("noAccount");
  const { chainId, genesis } = node.chain;
  // The genesis decides, so that no node can talk the client out of sealing.
  const canSeal = genesis.parameters.sealingSuite !== SEALING_SUITES.none;
  const {
    sealed: isSealed = canSeal && options.urgent !== true,
    expiresAfter = defaultLifetime(isSealed),
    padded: isPadded,
    signal,
  } = options;
  if (isSealed && !canSeal) return fail("noSealing");
  const uses = encoded.parts.flatMap(({ api, name = "" }) => (api === undefined ? [] : [{ api, section: "operations" as const, name }]));
  const mismatch = await session.checkModules(node, uses, signal);
  if (mismatch !== undefined) return mismatch;
  const sender = senders.get(node) ?? createSender({ ...session.options, chainId, account, rpc: node.rpc }, node.light);
  senders.set(node, sender);
  const draft = await sender.draft(encoded.slots, {
    isSealed,
    expiresAfter,
    isPadded,
    isUrgent: options.urgent,
    declaredGas: options.urgent === true ? encoded.parts.reduce((sum, { gas = 0 }) => sum + gas, 0) : undefined,
    fee: options.fee,
    feeCap: options.feeCap,
    nextNonce: options.nextNonce,
    nonce: options.nonce,
    isRepeated: true,
    spareSlots: options.spareSlots,
    canPart: options.canPart,
    debits: options.debits,
    withdrawn: options.withdrawn,
  });
  if ("type" in draft) return withAdvice(draft);
  if ((draft.isSenderOpen || options.nextNonce !== undefined) && signal?.aborted !== true) return { ok: true, draft, canSeal };
  draft.release();
  if (isConsortium(genesis)) return fail("unknownSender", NOT_MEMBER.advice);
  const advice = `The account ${account.id} does not exist yet. Have somebody pay it first; on a testnet, use the faucet.`;
  return fail("unknownSender", draft.own.lease === undefined ? advice : `${advice} ${UNSHOWN_ADVICE}`);
}

/** CL20: a random expiry tells equal open transactions apart also where their signatures are deterministic. */
const defaultLifetime = (isSealed: boolean): number =>
  EXPIRES_AFTER + (isSealed ? 0 : (crypto.getRandomValues(new Uint8Array(1))[0] as number));

/** A signer may wait for a person, so only the caller's signal limits it. */
async function sign(
  draft: Draft,
  options: SendingOptions,
): Promise<{ readonly ok: true; readonly transaction: PreparedTransaction } | Failure> {
  const { onSigned, join, signal, withdrawn } = options;
  const withdrawnBefore = withdrawn?.size;
  const aborted = Promise.withResolvers<undefined>();
  const abort = (): void => aborted.resolve(undefined);
  signal?.addEventListener("abort", abort, { once: true });
  let transaction: Awaited<ReturnType<Draft["sign"]>> | undefined;
  try {
    transaction = await Promise.race([draft.sign(), aborted.promise]);
  } catch (cause) {
    const advice = `The signer failed: ${cause instanceof Error ? cause.message : String(cause)}`;
    return { ok: false, reason: "signerFailed", advice, cause };
  } finally {
    signal?.removeEventListener("abort", abort);
  }
  if (transaction === undefined) return unanswered({ type: "aborted" });
  if ("type" in transaction) return withAdvice(transaction);
  const checking: unknown = (join || undefined)?.check?.();
  if (checking) await checking;
  await onSigned?.(transaction);
  // CL69: this version holds a call that has left, so no node gets it.
  return withdrawn?.size === withdrawnBefore ? { ok: true, transaction } : sign(draft, options);
}

function termsOf({ bytes }: PreparedTransaction): NonNullable<ReturnType<typeof envelopeOf>> {
  const envelope = envelopeOf(bytes);
  assert(envelope !== undefined, "the transaction was built or decoded here");
  return envelope;
}

/** CL13: the way over all nodes of the client. */
const overNodes = ({ nodes, options }: Session, { urgent, signal }: Pick<TransactionOptions, "urgent" | "signal">): Following => ({
  viaOf: (version) =>
    createRelay(nodes, { transaction: { ...version, expiryHeight: termsOf(version).expiryHeight }, patienceMs: options.requestDeadlineMs }),
  overLink: (bytes, sending) => relayOverLink(nodes, bytes, { ...sending, isUrgent: urgent }),
  deadlineMs: options.deadlineMs,
  signal,
});

/** For bytes that may have been submitted before. */
async function awaitResult(
  session: Session,
  transaction: PreparedTransaction,
  how: Sent & { readonly send?: SendAsIs },
): Promise<OperationResult> {
  const { send, signal, earlier } = how;
  const settles = send !== undefined && !takesRejection(session, how);
  // A second rejection ends the following at once, since it is settled below.
  const wasSent = !(settles && how.isRejected);
  const followed = await followSigned(transaction, { ...overNodes(session, how), earlier, wasSent });
  if (!settles || followed.result.type === "executed" || (wasSent && !isRejection(followed))) return resultOf(session, followed, how);
  const loaded = await import("./rejection.ts").catch(() => undefined);
  const settled = await loaded?.settleRejected(session, followed, { send, signal });
  return resultOf(session, { ...followed, ...settled }, { ...how, isFinal: settled?.isNever });
}

/** FE16: the caller's cap is why the offer stays too low. Callers repeat after `feeAboveCap`, so only a call that cannot run gets it. */
function aboveCap(result: Extract<OperationResult, { readonly type: "unfinished" }>): OperationResult {
  const { reason, advice } = fail("feeAboveCap");
  const isOver = result.reason === "feeTooLow" && result.mayHappenUntil === "never";
  return { ...result, reason: isOver ? reason : result.reason, advice: `${advice} ${result.advice}` };
}

const isRejection = ({ result }: Followed): boolean => result.type !== "executed" && result.mayHappenUntil === "never";

/** CL17: a caller that takes a node's word for a result takes it for a rejection too. */
const takesRejection = ({ provesTerms }: Session, { prove, isFinal }: Sent): boolean => !provesTerms || prove === false || isFinal === true;

/** CL18: proves what a node has reported, and explains it. */
async function resultOf(session: Session, { result: followed, transaction, earlier }: Followed, how: Sent): Promise<OperationResult> {
  const { prove = true, signal, order } = how;
  const { nonce, expiryHeight } = termsOf(transaction);
  const relayed = { ...transaction, expiryHeight };
  // The expiry comes from the signed bytes, since a node could report an earlier one.
  const unfinished = { ok: false, type: "unfinished", transaction, mayHappenUntil: expiryHeight, ...exposureOf(transaction) } as const;
  if (followed.type !== "executed") {
    const isRejected = followed.mayHappenUntil === "never";
    const { reason, advice } = whyUnfinished(followed);
    const mayHappenUntil = takesRejection(session, how) ? "never" : expiryHeight;
    if (isRejected) return { ...unfinished, reason, advice: withWarning(advice, transaction), mayHappenUntil, isRejected };
    if (earlier.length === 0) return { ...unfinished, reason, advice };
    const others = `It was signed again with a higher fee, and may also run as ${earlier.map(({ hash }) => hash).join(" or ")}.`;
    return { ...unfinished, reason, advice: `${advice} ${others}` };
  }
  const naming = { ...(how.parts && { parts: how.parts }), codes: how.codes };
  const resume = (same: PreparedTransaction, given?: WaitOptions) => awaitResult(session, same, { ...naming, ...given });
  const explain = (outcome: Outcome) => withProve(executedResult({ ...transaction, nonce }, outcome, how), { transaction, resume });
  const reported = { ok: true, status: followed.status, proven: "none" } as const;
  if (prove && order === undefined) how.onReported?.(explain(reported));
  const outcome = prove ? await proveReported(session, { transaction: relayed, status: followed.status, signal, order }) : reported;
  if (!outcome.ok) {
    const advice = `A node reports it in block ${followed.status.height}, but gave no proof (${outcome.reason}). ${outcome.advice}`;
    return { ...unfinished, reason: signal?.aborted === true ? "aborted" : "unproven", advice };
  }
  session.seen.noteWritten({ height: outcome.status.height, isProven: outcome.proven !== "none" });
  return explain(outcome);
}
