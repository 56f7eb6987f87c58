/** CL13: submits and follows one transaction, and gives the same bytes to the next node when one fails, loses them or holds them too long.
 *  A failure is returned, not retried here: `submitAndFollow` retries, and has to know that a node may have taken the transaction. */

import type { Answer } from "../http.ts";
import type { LinkOutcome, LinkSending } from "../links/outcome.ts";
import { sendOverLink } from "../links/send.ts";
import type { Rpc } from "../rpc.ts";
import { isLost, type Relayed, type Via, verdictAt, withoutLoss } from "../transaction_status.ts";
import { type Endpoint, leave, type Nodes } from "./nodes.ts";

export { EXPIRES_AFTER_MAX, type Relayed, statusAt } from "../transaction_status.ts";

export function createRelay(
  nodes: Nodes,
  { transaction, patienceMs }: { readonly transaction: Relayed; readonly patienceMs: number },
): Via {
  const endpoints = nodes.inOrder();
  let turn = 0;
  /** The node that was last given the transaction, or asked for it. */
  let holder: Endpoint | undefined;
  let sinceMs = performance.now();
  /** CL43: whether the node that responded last is late. */
  let isLate = false;
  /** How many nodes in a row have failed, or have lost the result. */
  let withoutResult = 0;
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
    givesVerdict: true,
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
      const answer = await ask((rpc) => verdictAt(rpc, transaction, asked));
      withoutResult = !answer.ok || isLost(answer) ? withoutResult + 1 : 0;
      if (answer.ok && answer.value.type === "executed") nodes.prefer(current());
      else if (answer.ok && (isLate || isLost(answer) || performance.now() - sinceMs > patienceMs)) moveOn();
      return withoutResult < endpoints.length ? withoutLoss(answer) : answer;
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
