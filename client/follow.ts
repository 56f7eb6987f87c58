/** From submission to the result: sends a transaction, or a bundle to its builder, until a node takes it, then asks for its status until
 *  that is final, with pauses that grow while nothing changes and are never shorter than a node asks for. Ends by a result, the deadline or the caller's signal; it never waits
 *  without a bound. */

import "./codecs.ts";

import type { Refusal } from "../types/application.ts";
import type { BundleId, Height, TransactionHash } from "../types/ids.ts";
import { sealedEnvelopeCodec } from "../types/sealing/envelope.ts";
import { signedTransactionCodec } from "../types/transactions/transaction.ts";
import type { ExecutedStatus, TransactionStatus } from "./answers.ts";
import type { BundleStatus, NotIncludedReason } from "./bundle_answers.ts";
import type { PreparedBundle } from "./bundles.ts";
import { type Answer, canRetry, type RpcFailure, retryAfterMsOf } from "./http.ts";
import type { PreparedTransaction } from "./open.ts";
import type { Rpc } from "./rpc.ts";

export interface FollowOptions<Status = TransactionStatus> {
  /** For the whole; a request under way at its end is waited for, up to the deadline of requests. */
  readonly deadlineMs: number;
  /** The pause after a change, and the longest one: each pause is twice the one before. A node that is busy may ask for a longer one. */
  readonly pauseMsMin: number;
  readonly pauseMsMax: number;
  readonly signal?: AbortSignal | undefined;
  /** Told about every change of the status, the last one included. */
  readonly onStatus?: ((status: Status) => void) | undefined;
  /** Left out: the runtime's clock and timers. */
  readonly timing?: FollowTiming | undefined;
}

export interface FollowTiming {
  nowMs(): number;
  /** Resolves after `ms`, or at once on abort. */
  pause(ms: number, signal: AbortSignal | undefined): Promise<void>;
}

/** Whoever stops following has to know whether it may still happen before doing the same again with another nonce. */
export interface Outlook {
  /** The last height at which it may still be ordered: once a node's `finalHeight` has reached that and it does not know the transaction, it will
   *  never happen. never: it will not happen, unless the same bytes were sent by other ways. Left out: nobody said. */
  readonly mayHappenUntil?: Height | "never" | undefined;
}

/** deadline: nothing is known yet beyond `last`; follow again. failed: not submitted, or a node that cannot be asked. */
export type Unfinished<Status> = Outlook &
  (
    | { readonly type: "deadline"; readonly last: Status | undefined; readonly failure: RpcFailure | undefined }
    | { readonly type: "aborted" }
    | { readonly type: "failed"; readonly failure: RpcFailure }
  );

/** executed: see its code; sealed ones that did not open have one too. dropped: a node let go of it before it was ordered; another node
 *  may still order it, see `mayHappenUntil`. */
export type FollowResult =
  | { readonly type: "executed"; readonly status: ExecutedStatus }
  | (Outlook & { readonly type: "dropped"; readonly refusal: Refusal })
  | Unfinished<TransactionStatus>;

export type IncludedBundle = Extract<BundleStatus, { readonly type: "included" }>;

/** included: all of it ran. notIncluded: none of it did, by this builder, and none will. unknown: the builder has forgotten the bundle, as
 *  it does when it restarts; ask for its transactions. */
export type FollowBundleResult =
  | { readonly type: "included"; readonly status: IncludedBundle }
  | { readonly type: "notIncluded"; readonly reason: NotIncludedReason }
  | (Outlook & { readonly type: "unknown" })
  | Unfinished<BundleStatus>;

/** Asks one node until the transaction is executed there. Failures that may pass are tried again. */
export function followTransaction(rpc: Pick<Rpc, "transaction">, hash: TransactionHash, options: FollowOptions): Promise<FollowResult> {
  return follow<TransactionStatus, FollowResult>(options, {
    ask: (signal) => rpc.transaction(hash, { signal }),
    keyOf: (status) => {
      if (status.type === "unknown") return `unknown ${status.dropped?.code ?? ""}`;
      return status.type === "ordered" ? `ordered ${status.height}` : status.type;
    },
    endOf: (status) => {
      if (status.type === "executed") return { type: "executed", status };
      if (status.type !== "unknown" || status.dropped === undefined) return undefined;
      const refusal = status.dropped;
      return { type: "dropped", refusal, ...(HOPELESS_CODES.has(refusal.code) ? NEVER : {}) };
    },
    endOfFailure: () => undefined,
    outlookOf: (status) => {
      if (status?.type === "ordered") return { mayHappenUntil: status.height };
      return status?.type === "pending" && status.expiryHeight !== undefined ? { mayHappenUntil: status.expiryHeight } : {};
    },
  });
}

const NEVER: Outlook = { mayHappenUntil: "never" };
/** Why a node lets go of what no node can order any more: the chain has passed its expiry height, or has used its nonce. */
const HOPELESS_CODES: ReadonlySet<string> = new Set(["expired", "nonceReplayed", "nonceTooOld"]);

/** Asks its builder until the bundle is included or cannot be any more. Failures that may pass are tried again. */
export function followBundle(rpc: Pick<Rpc, "bundle">, id: BundleId, options: FollowOptions<BundleStatus>): Promise<FollowBundleResult> {
  return follow<BundleStatus, FollowBundleResult>(options, {
    ask: (signal) => rpc.bundle(id, { signal }),
    keyOf: (status) => {
      if (status.type === "pending") return `pending ${status.last?.message ?? ""}`;
      return status.type === "offered" ? `offered ${status.height} ${status.sequence}` : status.type;
    },
    endOf: (status) => {
      if (status.type === "included") return { type: "included", status };
      return status.type === "notIncluded" ? { type: "notIncluded", reason: status.reason } : undefined;
    },
    endOfFailure: (failure) => (failure.type === "refused" && failure.code === "notFound" ? { type: "unknown" } : undefined),
    outlookOf: () => ({}),
  });
}

/** Submits and follows. The same bytes are sent again while it is unknown whether the node took them, which is safe: their nonce lets them
 *  run once. After such a doubt a refusal decides nothing, since it may be about our own first try: the transaction is followed. */
export async function submitAndFollow(
  rpc: Pick<Rpc, "submit" | "transaction">,
  transaction: PreparedTransaction,
  options: FollowOptions,
): Promise<FollowResult> {
  const sent = await send(options, {
    send: (signal) => rpc.submit(transaction.bytes, { signal }),
    knownCodes: [],
    lastHeight: expiryHeightOf(transaction.bytes),
  });
  if (sent.type !== "taken") return sent;
  const result = await followTransaction(rpc, transaction.hash, { ...options, deadlineMs: sent.leftMs });
  return result.type === "executed" ? result : { mayHappenUntil: expiryHeightOf(transaction.bytes), ...result };
}

/** Undefined: no transaction of this version. */
function expiryHeightOf(bytes: Uint8Array): Height | undefined {
  const open = signedTransactionCodec.decode(bytes);
  if (open.ok) return open.value.payload.expiryHeight;
  const sealed = sealedEnvelopeCodec.decode(bytes);
  return sealed.ok ? sealed.value.expiryHeight : undefined;
}

/** Submits to a builder and follows there, in the same manner. A bundle that the builder knows already is followed. */
export async function submitAndFollowBundle(
  rpc: Pick<Rpc, "submitBundle" | "bundle">,
  bundle: PreparedBundle,
  options: FollowOptions<BundleStatus>,
): Promise<FollowBundleResult> {
  const { lastHeight } = bundle;
  const knownCodes = ["duplicate", "finished"];
  const sent = await send(options, { send: (signal) => rpc.submitBundle(bundle, { signal }), knownCodes, lastHeight });
  if (sent.type !== "taken") return sent;
  const result = await followBundle(rpc, bundle.id, { ...options, deadlineMs: sent.leftMs });
  return result.type === "included" || result.type === "notIncluded" ? result : { ...result, mayHappenUntil: lastHeight };
}

interface Followed<Status, Result> {
  readonly ask: (signal: AbortSignal | undefined) => Promise<Answer<Status>>;
  /** Two statuses with the same key are no change. */
  readonly keyOf: (status: Status) => string;
  readonly endOf: (status: Status) => Result | undefined;
  /** Of failures that tell an end. */
  readonly endOfFailure: (failure: RpcFailure) => Result | undefined;
  /** What the last status says of whoever stops here. */
  readonly outlookOf: (last: Status | undefined) => Outlook;
}

async function follow<Status, Result>(
  options: FollowOptions<Status>,
  { ask, keyOf, endOf, endOfFailure, outlookOf }: Followed<Status, Result>,
): Promise<Result | Unfinished<Status>> {
  const pacer = createPacer(options);
  let last: Status | undefined;
  let failure: RpcFailure | undefined;
  for (;;) {
    const answer = await ask(options.signal);
    if (answer.ok) {
      failure = undefined;
      if (last === undefined || keyOf(last) !== keyOf(answer.value)) {
        last = answer.value;
        pacer.reset();
        options.onStatus?.(last);
      }
      const end = endOf(answer.value);
      if (end !== undefined) return end;
    } else {
      failure = answer.failure;
      const end = endOfFailure(failure);
      if (end !== undefined) return end;
      if (!canRetry(failure)) return { ...(failure.type === "aborted" ? ABORTED : { type: "failed", failure }), ...outlookOf(last) };
    }
    const ending = await pacer.pause(failure === undefined ? 0 : retryAfterMsOf(failure));
    if (ending !== undefined) return { ...(ending === "aborted" ? ABORTED : { type: "deadline", last, failure }), ...outlookOf(last) };
  }
}

const ABORTED = { type: "aborted" } as const;

/** Until it is taken. `knownCodes`: of refusals that say that it was taken before. `lastHeight`: at which it may be ordered, if it was taken. */
async function send(
  options: FollowOptions<never>,
  given: {
    readonly send: (signal: AbortSignal | undefined) => Promise<Answer<unknown>>;
    readonly knownCodes: readonly string[];
    readonly lastHeight: Height | undefined;
  },
): Promise<{ readonly type: "taken"; readonly leftMs: number } | Unfinished<never>> {
  const timing = options.timing ?? RUNTIME_TIMING;
  const startMs = timing.nowMs();
  const pacer = createPacer(options);
  let isInDoubt = false;
  const outlook = (): Outlook => (isInDoubt ? { mayHappenUntil: given.lastHeight } : NEVER);
  for (;;) {
    const answer = await given.send(options.signal);
    if (answer.ok) break;
    const { failure } = answer;
    // Whatever is no refusal came too late to say what the node did.
    isInDoubt ||= failure.type !== "refused";
    if (failure.type === "aborted") return { ...ABORTED, ...outlook() };
    if (failure.type === "refused" && !failure.canRetry && (isInDoubt || given.knownCodes.includes(failure.code))) break;
    if (!canRetry(failure)) return { type: "failed", failure, ...outlook() };
    const ending = await pacer.pause(retryAfterMsOf(failure));
    if (ending !== undefined) return { ...(ending === "aborted" ? ABORTED : { type: "deadline", last: undefined, failure }), ...outlook() };
  }
  return { type: "taken", leftMs: options.deadlineMs - (timing.nowMs() - startMs) };
}

interface Pacer {
  reset(): void;
  /** Waits, at least as long as the node asked for, and says what ended the whole, if anything did. */
  pause(askedMs: number): Promise<"aborted" | "deadline" | undefined>;
}

function createPacer({ deadlineMs, pauseMsMin, pauseMsMax, signal, timing = RUNTIME_TIMING }: FollowOptions<never>): Pacer {
  const endMs = timing.nowMs() + deadlineMs;
  let pauseMs = pauseMsMin;
  return {
    reset() {
      pauseMs = pauseMsMin;
    },
    async pause(askedMs) {
      if (isAborted(signal)) return "aborted";
      const leftMs = endMs - timing.nowMs();
      if (leftMs <= 0) return "deadline";
      await timing.pause(Math.min(Math.max(pauseMs, askedMs), leftMs), signal);
      pauseMs = Math.min(2 * pauseMs, pauseMsMax);
      return isAborted(signal) ? "aborted" : undefined;
    },
  };
}

const RUNTIME_TIMING: FollowTiming = {
  nowMs: () => performance.now(),
  pause: (ms, signal) =>
    new Promise((resolve) => {
      const finish = (): void => {
        clearTimeout(timer);
        signal?.removeEventListener("abort", finish);
        resolve();
      };
      const timer = setTimeout(finish, ms);
      signal?.addEventListener("abort", finish, { once: true });
      if (signal?.aborted === true) finish();
    }),
};

function isAborted(signal: AbortSignal | undefined): boolean {
  return signal?.aborted === true;
}
