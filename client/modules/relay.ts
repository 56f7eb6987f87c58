/** CL13: submits and follows one transaction, and gives the same bytes to the next node when one fails, loses them or holds them too long.
 *  A failure is returned, not retried here: `submitAndFollow` retries, and has to know that a node may have taken the transaction. */

import { SEALED_EXPIRY_HEIGHTS_MAX } from "../../types/limits.ts";
import { refusalOf } from "../../types/transactions/result_codes.ts";
import type { TransactionStatus } from "../answers.ts";
import type { Answer } from "../http.ts";
import type { LinkOutcome, LinkSending } from "../links/outcome.ts";
import { sendOverLink } from "../links/send.ts";
import type { PreparedTransaction } from "../open.ts";
import type { CallOptions, Rpc } from "../rpc.ts";
import { type Endpoint, leave, type Nodes } from "./nodes.ts";

export interface Relayed extends PreparedTransaction {
  readonly expiryHeight: number;
}

/** The longest lifetime that the client gives a transaction, in blocks. */
export const EXPIRES_AFTER_MAX: number = SEALED_EXPIRY_HEIGHTS_MAX;

export function createRelay(
  nodes: Nodes,
  { transaction, patienceMs }: { readonly transaction: Relayed; readonly patienceMs: number },
): Pick<Rpc, "submit" | "transaction"> {
  const endpoints = nodes.inOrder();
  let turn = 0;
  /** The node that was last given the transaction, or asked for it. */
  let holder: Endpoint | undefined;
  let sinceMs = performance.now();
  /** CL43: whether the node that responded last is late. */
  let isLate = false;
  const current = (): Endpoint => endpoints[turn % endpoints.length] as Endpoint;

  function moveOn(): void {
    turn += 1;
    holder = undefined;
    sinceMs = performance.now();
  }

  async function ask<Value>(request: (rpc: Rpc) => Promise<Answer<Value>>): Promise<Answer<Value>> {
    const node = await current().connect();
    const answer: Answer<Value> = node.ok ? await request(node.rpc) : unreachable(node.advice);
    isLate = node.ok && node.progress.isLate && endpoints.length > 1;
    if (answer.ok) return answer;
    moveOn();
    // An address that is no node must not end what the other nodes can finish.
    const { failure } = answer;
    const isNoNode = failure.type === "malformed" || (failure.type === "refused" && failure.httpStatus < 422 && failure.httpStatus !== 413);
    return isNoNode && endpoints.length > 1 ? unreachable(failure.message) : answer;
  }

  return {
    async submit(bytes, options) {
      const answer = await ask((rpc) => rpc.submit(bytes, options));
      holder = answer.ok ? current() : undefined;
      return answer;
    },
    async transaction(_, options) {
      // CL24: a node that may not have the bytes gets them without a wait.
      const waitMs = holder === current() ? Math.min(options?.waitMs ?? 0, patienceMs) : 0;
      holder = current();
      const asked = { signal: options?.signal, waitMs };
      const answer = await ask((rpc) => statusAt(rpc, transaction, asked));
      if (answer.ok && answer.value.type === "executed") nodes.prefer(current());
      else if (answer.ok && (isLate || performance.now() - sinceMs > patienceMs)) moveOn();
      return answer;
    },
  };
}

/** OL9: uses the link of the preferred node. One that has held the transaction for too long is no longer preferred. */
export async function relayOverLink(nodes: Nodes, bytes: Uint8Array, how: LinkSending): Promise<LinkOutcome | undefined> {
  const [endpoint] = nodes.inOrder();
  const node = await endpoint?.connect();
  const outcome = node?.ok === true ? await sendOverLink(node.rpc, bytes, how) : undefined;
  if (outcome?.type === "late") leave(nodes, endpoint);
  return outcome;
}

const unreachable = (message: string): Answer<never> => ({ ok: false, failure: { type: "unreachable", message } });

/** Submits the transaction again if the node does not know it. CL17: it counts as dropped only if the node has every block that could
 *  contain it. After a state sync, a mempool also drops transactions that were executed in the skipped blocks. */
export async function statusAt(rpc: Rpc, transaction: Relayed, options: CallOptions | undefined): Promise<Answer<TransactionStatus>> {
  const answer = await resubmitIfUnknown(rpc, transaction, options);
  if (!answer.ok || answer.value.type !== "unknown") return answer;
  const { oldestHeight = 1 } = answer.value;
  const hasAllBlocks = oldestHeight <= Math.max(1, transaction.expiryHeight - EXPIRES_AFTER_MAX);
  return hasAllBlocks || answer.value.dropped?.code === "feeTooLow" ? answer : { ok: true, value: { ...answer.value, dropped: undefined } };
}

/** It counts as expired only if the node still does not know it after refusing it as expired. */
async function resubmitIfUnknown(rpc: Rpc, transaction: Relayed, options: CallOptions | undefined): Promise<Answer<TransactionStatus>> {
  const answer = await rpc.transaction(transaction.hash, options);
  if (!answer.ok || answer.value.type !== "unknown" || answer.value.dropped?.code === "expired") return answer;
  const sent = await rpc.submit(transaction.bytes, options);
  if (sent.ok) return { ok: true, value: { type: "pending" } };
  const code = sent.failure.type === "refused" ? sent.failure.code : undefined;
  if (code === "feeTooLow") return { ok: true, value: { ...answer.value, dropped: answer.value.dropped ?? refusalOf(code) } };
  if (code !== "expired") return answer;
  const after = await rpc.transaction(transaction.hash, { signal: options?.signal });
  return after.ok && after.value.type === "unknown" ? { ok: true, value: { ...after.value, dropped: refusalOf("expired") } } : after;
}
