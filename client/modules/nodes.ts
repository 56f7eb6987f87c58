/** CL13: the nodes of a client. It stays with one node while that one answers, and moves to the next when it fails. */

import type { ChainId } from "../../types/ids.ts";
import { createChainKnowledge } from "../chain_knowledge.ts";
import type { Answer, Fetch } from "../http.ts";
import { createNodeLightClient, type LightClientOptions, type NodeLightClient } from "../light_client.ts";
import { type CallRoute, createRouteCaller } from "../route_caller.ts";
import { createRpc, type Rpc } from "../rpc.ts";
import { SEND_DEADLINE_MS } from "../sender.ts";
import { type ClientError, type Failure, fail, unanswered } from "./failures.ts";

export interface NodesOptions extends Pick<LightClientOptions, "checkpoint" | "bls" | "nowMs" | "ageMsMax"> {
  /** Addresses of nodes or gateways, such as `http://127.0.0.1:8080`, in the order in which they are tried. */
  readonly urls: readonly string[];
  readonly chainId: ChainId;
  /** For each request; also how long a node may hold a transaction before the next node gets it too. Left out: 5 s. */
  readonly requestDeadlineMs?: number | undefined;
  /** How long a transaction is followed, and how long a read waits for a node to reach a height. Left out: 30 s. */
  readonly deadlineMs?: number | undefined;
  /** Left out: the runtime's `fetch`. */
  readonly fetch?: Fetch | undefined;
}

export interface Node {
  readonly rpc: Rpc;
  readonly call: CallRoute;
  readonly light: NodeLightClient;
}

export interface Nodes {
  /** Asks one node after the other until one succeeds. While a node is only behind, it asks all again until the deadline. */
  ask<Success extends { readonly ok: true }>(
    question: (node: Node) => Promise<Success | Failure>,
    signal: AbortSignal | undefined,
  ): Promise<Success | Failure>;
  /** Submits and follows one transaction, and gives the same bytes to the next node when one fails, loses them or holds them too long. */
  relay(): Pick<Rpc, "submit" | "transaction">;
}

const REQUEST_DEADLINE_MS = 5_000;
const PAUSE_MS = { min: 20, max: 250 } as const;
/** Failures that end by themselves as the chain goes on. */
const PASSING: readonly string[] = ["behind", "notCertified", "generating"] satisfies ClientError[];

export function createNodes(options: NodesOptions): Nodes {
  const { urls, fetch, requestDeadlineMs: deadlineMs = REQUEST_DEADLINE_MS } = options;
  const knowledge = createChainKnowledge();
  const nodes = urls.map((baseUrl): Node => {
    const rpc = createRpc({ baseUrl, deadlineMs, fetch });
    return { rpc, call: createRouteCaller({ baseUrl, deadlineMs, fetch }), light: createNodeLightClient({ ...options, rpc }, knowledge) };
  });
  let current = 0;
  const inOrder = (): readonly Node[] => [...nodes.slice(current), ...nodes.slice(0, current)];
  const prefer = (node: Node): void => {
    current = nodes.indexOf(node);
  };
  return {
    async ask(question, signal) {
      const endMs = performance.now() + (options.deadlineMs ?? SEND_DEADLINE_MS);
      for (let pauseMs: number = PAUSE_MS.min; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS.max)) {
        const failures: Failure[] = [];
        for (const node of inOrder()) {
          const result = await question(node);
          if (signal?.aborted === true) return unanswered({ type: "aborted" });
          if (result.ok) {
            prefer(node);
            return result;
          }
          failures.push(result);
        }
        const passing = failures.find(({ reason }) => PASSING.includes(reason));
        if (passing === undefined || performance.now() >= endMs) return passing ?? mostInformative(failures);
        // The next round begins with a node that answered.
        prefer(inOrder()[failures.indexOf(passing)] as Node);
        await new Promise((resolve) => setTimeout(resolve, pauseMs));
      }
    },
    relay: () => createRelay(inOrder(), { prefer, patienceMs: deadlineMs }),
  };
}

/** What a node of the right chain said is worth more than that another one is down. */
function mostInformative(failures: readonly Failure[]): Failure {
  const rankOf = (each: Failure): number => {
    if (each.reason === "unanswered") return each.failure.type === "refused" ? 2 : 0;
    return each.reason === "otherChain" ? 1 : 3;
  };
  return failures.toSorted((left, right) => rankOf(right) - rankOf(left))[0] ?? fail("badInput", "Give at least one address in `urls`.");
}

/** A failure is returned, not retried here: `submitAndFollow` retries, and has to know that a node may have taken the transaction. */
function createRelay(
  nodes: readonly Node[],
  { prefer, patienceMs }: { readonly prefer: (node: Node) => void; readonly patienceMs: number },
): ReturnType<Nodes["relay"]> {
  let turn = 0;
  let sinceMs = performance.now();
  let bytes: Uint8Array | undefined;
  const node = (): Node => nodes[turn % nodes.length] as Node;

  function moveOn(): void {
    turn += 1;
    sinceMs = performance.now();
  }

  /** An address that is no node must not end what the other nodes can finish. */
  function afterFailure(answer: Answer<never> & { readonly ok: false }): Answer<never> {
    const { failure } = answer;
    moveOn();
    const isNoNode = failure.type === "malformed" || (failure.type === "refused" && failure.httpStatus < 422 && failure.httpStatus !== 413);
    return isNoNode && nodes.length > 1 ? { ok: false, failure: { type: "unreachable", message: failure.message } } : answer;
  }

  return {
    async submit(given, options) {
      bytes = given;
      const answer = await node().rpc.submit(given, options);
      return answer.ok ? answer : afterFailure(answer);
    },
    async transaction(hash, options) {
      const answer = await node().rpc.transaction(hash, options);
      if (!answer.ok) return afterFailure(answer);
      const status = answer.value;
      if (status.type === "executed") prefer(node());
      else if (performance.now() - sinceMs > patienceMs) moveOn();
      else if (status.type === "unknown" && status.dropped === undefined && bytes !== undefined) await node().rpc.submit(bytes, options);
      return answer;
    },
  };
}
