/** CL43: a node that is cut off from its chain still responds, with old books, positions and heights. The client leaves such a node. */

import { linkOffers } from "../links/offer.ts";
import { type Failure, unanswered } from "./failures.ts";
import type { Endpoint, Node, Nodes } from "./nodes.ts";

type Signal = AbortSignal | undefined;
type CheckProgress = (signal: Signal) => Promise<void>;

interface ProgressCheck extends CheckProgress {
  /** The next check leaves this node if another one responds and is not late. It waits for that at most `waitMs`. */
  suspect(endpoint: Endpoint | undefined, waitMs: number): void;
}

/** A node whose responses have no height is asked for it this often. */
const POLL_INTERVAL_MS = 5_000;
/** While the preferred node is late, the others are asked this often. */
const PROBE_INTERVAL_MS = 1_000;
/** For this long after a failed probe, nobody waits for that node. */
const DOWN_MS = 10_000;
const REPEATS_MAX = 3;

/** Asks a current node if there is one, and otherwise the furthest. `discard` gets a result that is asked for again. */
export async function askCurrent<Success extends { readonly ok: true }>(
  { nodes, checkProgress }: { readonly nodes: Nodes; readonly checkProgress: CheckProgress },
  question: (node: Node) => Promise<Success | Failure>,
  { signal, discard }: { readonly signal: Signal; readonly discard?: (result: Success) => void },
): Promise<Success | Failure> {
  await checkProgress(signal);
  for (let repeats = 0; ; repeats++) {
    const asked: Node[] = [];
    const result = await nodes.ask((node) => {
      asked[0] = node;
      return question(node);
    }, signal);
    const [node] = asked;
    if (!result.ok || node?.progress.isLate !== true || repeats === REPEATS_MAX) return result;
    await checkProgress(signal);
    if (nodes.inOrder()[0]?.baseUrl === node.connection.baseUrl && !node.progress.hasGoneBack) return result;
    discard?.(result);
  }
}

/** Asks a node for its status, so that `node.progress` is of now. */
export async function renewProgress({ rpc, progress, hasHeaders }: Node, signal?: Signal): Promise<Failure | undefined> {
  const askedMs = performance.now();
  const status = await rpc.status({ signal });
  if (!status.ok) return unanswered(status.failure);
  if (!hasHeaders()) progress.note({ height: status.value.executedHeight, isLate: status.value.isCatchingUp || undefined }, askedMs);
  return undefined;
}

/** Returns the check that prefers another node if the preferred one is late. It makes no request while that one says that it is not. */
export function createProgressCheck({ inOrder, prefer }: Nodes): ProgressCheck {
  const probe = createProbe();
  let suspected: { readonly endpoint: Endpoint | undefined; readonly waitMs: number } | undefined;

  async function check(endpoint: Endpoint, others: readonly [Endpoint, ...Endpoint[]]): Promise<void> {
    const moveTo = (other: Endpoint): void => void (inOrder()[0] === endpoint && prefer(other));
    const node = await endpoint.connect();
    // The question would wait for the same node a second time.
    if (!node.ok) return moveTo(others[0]);
    const own = node.progress;
    const pushed = linkOffers.get(node.rpc.submit)?.link?.prices;
    if (pushed !== undefined) own.note({ height: pushed.height }, pushed.atMs);
    if (!node.hasHeaders() && own.silentMs >= POLL_INTERVAL_MS && (await probe(endpoint)) === undefined) return moveTo(others[0]);
    const waitMs = suspected?.endpoint === endpoint ? suspected.waitMs : undefined;
    const isSuspected = waitMs !== undefined;
    suspected = undefined;
    // Heights are unverified, so no other node's claim counts while this one works.
    if (!own.isLate && !isSuspected) return;
    const found = Promise.withResolvers<void>();
    const timer = own.isLate ? undefined : setTimeout(() => found.resolve(), waitMs);
    const probes = others.map(async (other) => {
      const theirs = (await probe(other))?.progress;
      if (theirs === undefined) return;
      if (theirs.isCurrent || theirs.height > own.height || (isSuspected && !theirs.isLate)) found.resolve(moveTo(other));
    });
    await Promise.race([found.promise, Promise.all(probes)]);
    clearTimeout(timer);
  }

  const checkProgress: CheckProgress = async (signal) => {
    const [endpoint, next, ...more] = inOrder();
    if (endpoint === undefined || next === undefined || signal?.aborted === true) return;
    const aborted = Promise.withResolvers<void>();
    const abort = (): void => aborted.resolve();
    signal?.addEventListener("abort", abort, { once: true });
    await Promise.race([check(endpoint, [next, ...more]), aborted.promise]);
    signal?.removeEventListener("abort", abort);
  };
  const suspect: ProgressCheck["suspect"] = (endpoint, waitMs) => {
    if (inOrder()[0] === endpoint) suspected = { endpoint, waitMs };
  };
  return Object.assign(checkProgress, { suspect });
}

/** The probe gives a node with recent progress, or undefined if it does not respond. Calls share their requests. Nobody waits for a node
 *  that has just failed to respond, or it would delay every read while the chain is halted. */
function createProbe(): (endpoint: Endpoint) => Promise<Node | undefined> | undefined {
  const probes = new Map<Endpoint, { untilMs: number; isDown: boolean; node?: Promise<Node | undefined> }>();
  return (endpoint) => {
    const probe = probes.get(endpoint) ?? { untilMs: 0, isDown: false };
    probes.set(endpoint, probe);
    async function ask(): Promise<Node | undefined> {
      probe.untilMs = Number.POSITIVE_INFINITY;
      const node = await endpoint.connect();
      const renewed = node.ok && (await renewProgress(node)) === undefined ? node : undefined;
      probe.isDown = renewed === undefined;
      probe.untilMs = performance.now() + PROBE_INTERVAL_MS;
      return renewed;
    }
    if (performance.now() >= probe.untilMs + DOWN_MS) probe.isDown = false;
    if (performance.now() >= probe.untilMs) probe.node = ask();
    return probe.isDown ? undefined : probe.node;
  };
}
