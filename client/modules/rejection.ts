/** CL17: decides what has become of a transaction that a node has rejected. That node still has the bytes, so only a proof that another
 *  transaction has used the nonce makes it "never". */

import { type BoundedMap, createBoundedMap } from "../../types/collections/bounded_map.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { pause } from "../events.ts";
import { envelopeOf, type FollowResult } from "../follow.ts";
import type { FollowedOffers } from "../offers.ts";
import type { PreparedTransaction } from "../open.ts";
import type { SendAsIs } from "../rent/waking.ts";
import { findNonceUse, hasRun } from "../taken_nonce.ts";
import { emptyOperation } from "./barrier.ts";
import type { Node } from "./nodes.ts";
import type { Session } from "./session.ts";

/** What replaces the node's rejection. A `result` that is executed is a node's report, which the caller must prove. Empty: nothing is
 *  proven. */
export interface Settlement {
  readonly isNever?: true;
  readonly result?: FollowResult;
  readonly transaction?: PreparedTransaction;
}

const LOST_ADVICE = "It has expired, and nothing proves that it has not run. Read the state, or ask another node, to see whether it ran.";
const LOST: Settlement = { result: { type: "dropped", refusal: { code: "resultLost", canRetry: false, advice: LOST_ADVICE } } };

/** A caller repeats `retry()` until the expiry, and each call asks the signer. */
const OPEN_PAUSE_MS = 1_000;
const ATTEMPTS_MAX = 4_096;

interface Settling {
  readonly send: SendAsIs;
  readonly signal: AbortSignal | undefined;
}

interface Attempt {
  readonly settled: Promise<Settlement>;
  readonly stopping: AbortController;
  waitingCount: number;
}

/** By the hash of the rejected transaction: the attempts that are under way, and those that have proven "never". */
const attemptsOf = new WeakMap<Session, BoundedMap<TransactionHash, Attempt>>();

/** The calls of a joined transaction share one attempt, since only one empty transaction can take the nonce, and only its sender has
 *  the proof. A caller's signal ends its own wait, and the last one ends the attempt. */
export async function settleRejected(session: Session, followed: FollowedOffers, { send, signal }: Settling): Promise<Settlement> {
  if (signal?.aborted === true) return {};
  const attempts = attemptsOf.get(session) ?? createBoundedMap<TransactionHash, Attempt>(ATTEMPTS_MAX);
  attemptsOf.set(session, attempts);
  const { hash } = followed.transaction;
  const stopping = new AbortController();
  const attempt = attempts.get(hash) ?? {
    settled: settle(session, followed, { send, signal: stopping.signal }),
    stopping,
    waitingCount: 0,
  };
  attempts.set(hash, attempt);
  attempt.waitingCount += 1;
  const aborted = Promise.withResolvers<Settlement>();
  const abort = (): void => aborted.resolve({});
  signal?.addEventListener("abort", abort, { once: true });
  let settlement: Settlement = {};
  try {
    settlement = await Promise.race([attempt.settled, aborted.promise]);
    return settlement;
  } finally {
    signal?.removeEventListener("abort", abort);
    attempt.waitingCount -= 1;
    if (attempt.waitingCount === 0 && settlement.isNever !== true) {
      attempts.delete(hash);
      attempt.stopping.abort();
    }
  }
}

/** All versions share their sender, nonce and expiry (FE17). An empty transaction competes for the nonce, and at most one of them runs. */
async function settle(session: Session, { result, transaction, earlier }: FollowedOffers, { send, signal }: Settling): Promise<Settlement> {
  const versions = [transaction, ...earlier];
  const never = { isNever: true, result: { ...result, mayHappenUntil: "never" } } as const;
  const terms = envelopeOf(transaction.bytes);
  const connected = await Promise.all(session.nodes.inOrder().map((endpoint) => endpoint.connect()));
  const nodes = connected.filter((node) => node.ok).filter(({ chain }) => chain.chainId === terms?.chainId);
  if (terms === undefined || nodes.length === 0 || signal?.aborted === true) return {};
  const reported = await findExecuted(nodes, versions, signal);
  if (reported !== undefined) return reported;

  const { signer } = session;
  const { nonce, sender: key, expiryHeight } = terms;
  const isOwn = signer !== undefined && key === (signer.signingKey ?? signer.id);
  const empty = isOwn ? await send([emptyOperation()], { nonce, signal }) : undefined;
  if (empty?.type === "executed" && hasRun(empty.status.code)) return never;

  const query = { sender: isOwn ? signer.id : key, key, nonce, own: versions.map(({ hash }) => hash), signal };
  const uses = await Promise.all(nodes.map(({ rpc, light }) => findNonceUse({ ...query, rpc, light })));
  if (uses.some((height) => height !== undefined)) return never;

  const heads = await Promise.all(nodes.map(({ light }) => light.head()));
  const hasExpired = heads.some((head) => head.ok && head.value > expiryHeight);
  if (!hasExpired) await pause(OPEN_PAUSE_MS, signal);
  return (await findExecuted(nodes, versions, signal)) ?? (hasExpired ? LOST : {});
}

async function findExecuted(
  nodes: readonly Node[],
  versions: readonly PreparedTransaction[],
  signal: AbortSignal | undefined,
): Promise<Settlement | undefined> {
  for (const transaction of versions)
    for (const answer of await Promise.all(nodes.map(({ rpc }) => rpc.transaction(transaction.hash, { signal }))))
      if (answer.ok && answer.value.type === "executed") return { result: { type: "executed", status: answer.value }, transaction };
  return undefined;
}
