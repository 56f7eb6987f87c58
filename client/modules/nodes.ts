/** CL13: the nodes of a client. It stays with one node while that one answers, and moves to the next when it fails. */

import type { ChainId } from "../../types/ids.ts";
import type { Progress } from "../../types/rpc/progress.ts";
import { createChainKnowledge } from "../chain_knowledge.ts";
import type { GenesisAnswer } from "../genesis.ts";
import type { Fetch } from "../http.ts";
import { createNodeLightClient, type LightClientOptions, type NodeLightClient } from "../light_client.ts";
import { withoutCredentials } from "../node_address.ts";
import { NodeProgress } from "../node_progress.ts";
import { type CallRoute, createRouteCaller } from "../route_caller.ts";
import { createRpc, type Rpc, type RpcOptions } from "../rpc.ts";
import { type Failure, type FailureReason, fail, unanswered } from "./failures.ts";
import { createLimiter } from "./limiter.ts";

/** Gets the genesis that a node has shown. A failure counts as that node's, and the next request asks again. */
export type CheckpointSource = (
  genesis: GenesisAnswer["genesis"],
) => Promise<{ readonly ok: true; readonly checkpoint: LightClientOptions["checkpoint"] } | Failure>;

export interface NodesOptions extends Pick<LightClientOptions, "checkpoint" | "bls" | "nowMs" | "ageMsMax"> {
  /** CL41: chooses the checkpoint of a client that has a `chainId` and no `checkpoint`, for a program that starts before its node. */
  readonly firstCheckpoint?: CheckpointSource | undefined;
  /** At least one. */
  readonly urls: readonly string[];
  readonly onConnected?: (node: Node) => void;
  /** Undefined: the first node that answers chooses the chain (CL16). */
  readonly chainId: ChainId | undefined;
  readonly requestDeadlineMs: number;
  readonly deadlineMs: number;
  readonly fetch?: Fetch | undefined;
  readonly orderLinks?: boolean | undefined;
}

/** A node that has shown the genesis of our chain. */
export interface Node {
  readonly ok: true;
  readonly chain: GenesisAnswer;
  readonly connection: RpcOptions;
  readonly rpc: Rpc;
  readonly call: CallRoute;
  readonly light: NodeLightClient;
  readonly progress: NodeProgress;
  /** Whether its last response had a height. A proxy may drop that header. */
  readonly hasHeaders: () => boolean;
}

export interface Endpoint {
  readonly baseUrl: string;
  /** Checks the node's chain. After a success it makes no more requests. */
  readonly connect: () => Promise<Node | Failure>;
}

export interface Nodes {
  /** Asks one node after the other until one succeeds. While a node is only behind, it asks all again until the deadline. */
  ask<Success extends { readonly ok: true }>(
    question: (node: Node) => Promise<Success | Failure>,
    signal: AbortSignal | undefined,
  ): Promise<Success | Failure>;
  /** All endpoints, beginning with the preferred one. */
  inOrder(): readonly Endpoint[];
  prefer(endpoint: Endpoint): void;
}

const PAUSE_MS = { min: 20, max: 250 } as const;
/** Each request in flight takes a connection, and a node serves a limited number. */
const QUESTIONS_MAX = 32;
/** Failures that end by themselves as the chain goes on. */
const PASSING: readonly string[] = ["behind", "notCertified", "generating", "replacedKey"] satisfies FailureReason[];
/** CL35: these may last, or be those of one node that lags behind a load balancer. So they get a few more rounds. */
const LAGGING: readonly string[] = ["stale", "wrongEpoch", "replacedValidators", "unknownSender"] satisfies FailureReason[];
const LAGGING_ROUNDS_MAX = 3;

export function createNodes(options: NodesOptions): Nodes {
  const endpoints = createEndpoints(options);
  const inTurn = createLimiter(QUESTIONS_MAX);
  let current = 0;
  const inOrder = (): readonly Endpoint[] => [...endpoints.slice(current), ...endpoints.slice(0, current)];
  const prefer = (endpoint: Endpoint): void => {
    current = endpoints.indexOf(endpoint);
  };
  return {
    inOrder,
    prefer,
    async ask(question, signal) {
      const endMs = performance.now() + options.deadlineMs;
      let [hasReconnected, laggingRounds] = [false, 0];
      for (let pauseMs: number = PAUSE_MS.min; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS.max)) {
        const failures: Failure[] = [];
        const round = inOrder();
        for (const endpoint of round) {
          const node = await endpoint.connect();
          const result = node.ok ? await inTurn(() => question(node)) : node;
          if (signal?.aborted === true) return unanswered({ type: "aborted" });
          if (result.ok) {
            // A slow response must not bring the client back to a node that it has left meanwhile.
            if (failures.length > 0) prefer(endpoint);
            return result;
          }
          failures.push(result);
        }
        const passing = failures.find(({ reason }) => PASSING.includes(reason));
        // A server may close an idle connection just as it is reused, so a broken connection gets one more round.
        if (passing === undefined && !hasReconnected && failures.some(isBroken)) {
          hasReconnected = true;
          continue;
        }
        const mayLag = passing === undefined && failures.some(({ reason }) => LAGGING.includes(reason));
        if (mayLag && performance.now() < endMs && laggingRounds++ < LAGGING_ROUNDS_MAX) continue;
        if (passing === undefined) return mostInformative(failures, options.urls);
        if (performance.now() >= endMs) {
          // CL15: the height that nobody has reached may be a claim of the preferred node.
          leave({ inOrder, prefer }, round[0]);
          return passing;
        }
        // The next round begins with a node that answered.
        prefer(round[failures.indexOf(passing)] as Endpoint);
        await new Promise((resolve) => setTimeout(resolve, pauseMs));
      }
    },
  };
}

/** Prefers the next node, unless the client has left this one already. */
export function leave(nodes: Pick<Nodes, "inOrder" | "prefer">, endpoint: Endpoint | undefined): void {
  const [first, next] = nodes.inOrder();
  if (first === endpoint && next !== undefined) nodes.prefer(next);
}

const isBroken = (each: Failure): boolean => each.reason === "unanswered" && each.failure.type === "unreachable";

function createEndpoints(options: NodesOptions): readonly Endpoint[] {
  const knowledge = createChainKnowledge();
  // CL16: a caller who trusts a node for the genesis loses nothing by also trusting all later validator sets.
  const { checkpoint = options.chainId === undefined ? "genesis" : undefined } = options;
  let { chainId } = options;

  async function connect(baseUrl: string): Promise<Node | Failure> {
    let progress: NodeProgress | undefined;
    let last: Progress | undefined;
    const onProgress: RpcOptions["onProgress"] = (reported, askedMs) => {
      last = reported;
      if (reported !== undefined) progress?.note(reported, askedMs);
    };
    const connection = { baseUrl, deadlineMs: options.requestDeadlineMs, fetch: options.fetch, orderLinks: options.orderLinks, onProgress };
    const plain = createRpc(connection);
    const answer = await plain.genesis();
    if (!answer.ok) return unanswered(answer.failure);
    const chain = answer.value;
    chainId ??= chain.chainId;
    if (chain.chainId !== chainId) return fail("otherChain", `${withoutCredentials(baseUrl)} runs chain ${chain.chainId}, not ${chainId}.`);
    const chosen = checkpoint === undefined ? await options.firstCheckpoint?.(chain.genesis) : undefined;
    if (chosen?.ok === false) return chosen;
    const rpc = { ...plain, genesis: () => Promise.resolve(answer) };
    const light = createNodeLightClient({ ...options, rpc, chainId, checkpoint: checkpoint ?? chosen?.checkpoint }, knowledge);
    progress = new NodeProgress(chain.genesis.parameters.heartbeatMs);
    onProgress(last, performance.now());
    const call = createRouteCaller(connection);
    const node: Node = { ok: true, chain, connection, rpc, call, light, progress, hasHeaders: () => last !== undefined };
    options.onConnected?.(node);
    return node;
  }

  return options.urls.map((baseUrl) => {
    let connecting: Promise<Node | Failure> | undefined;
    return {
      baseUrl,
      async connect() {
        connecting ??= connect(baseUrl);
        const node = await connecting;
        if (!node.ok) connecting = undefined;
        return node;
      },
    };
  });
}

/** What a node of the right chain said is worth more than that another one is down. */
function mostInformative(failures: readonly Failure[], urls: readonly string[]): Failure {
  const rankOf = (each: Failure): number => {
    if (each.reason === "unanswered") return each.failure.type === "refused" ? 2 : 0;
    return each.reason === "otherChain" ? 1 : 3;
  };
  const best = failures.toSorted((left, right) => rankOf(right) - rankOf(left))[0] as Failure;
  if (best.reason !== "unanswered") return best;
  return { ...best, advice: `${best.advice} Tried ${urls.map(withoutCredentials).join(", ")}.` };
}
