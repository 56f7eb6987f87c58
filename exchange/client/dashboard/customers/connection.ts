/** LG7: chooses the node through which the page reads, and says when none will do. A node counts as good only while it proves a recent
 *  block, so a node cannot attract the page by claiming a height. */

import { ask } from "../../../../client/dashboard/ask.ts";
import { after, whileSeen } from "../../../../client/dashboard/attention.ts";
import { prove } from "../../../../client/dashboard/proof/prove.ts";
import type { Checked } from "../../../../client/dashboard/proof/questions.ts";
import { createStore, type Store } from "../../../../client/dashboard/store.ts";
import { pageFeed } from "../../../../client/dashboard/watch.ts";
import { integerOf, objectOf } from "../../../../client/json.ts";
import { openFeed, type PushedHead } from "./pushed_head.ts";

export interface Connection {
  readonly node: string;
  /** For the customer; undefined while all is well. */
  readonly trouble: string | undefined;
  /** Whether this node has proven a recent block. */
  readonly isProven: boolean;
}

const EVERY_MS = 2_000;
/** While the node's height rises, its proof is checked in every so many rounds. */
const PROOF_ROUNDS = 10;
/** Healthy nodes differ by a few blocks. */
const AHEAD_MIN = 3;
/** A pushed head that has not risen for so long stands still. The nodes are then asked in every so many rounds. */
const STILL = { afterMs: 5_000, rounds: 3 } as const;
/** The first heads after a halt may have old certificates. */
const DOUBTS_MAX = 3;
const LOST = { ok: false, reason: "unanswered" } as const;
const NO_BLOCKS = "The venue shows no new blocks, or this device's clock is wrong.";
const TROUBLES: Readonly<Record<string, string>> = {
  unanswered: "The connection to the venue is lost. The page keeps trying.",
  stale: NO_BLOCKS,
  behind: NO_BLOCKS,
  notCertified: NO_BLOCKS,
  notFinal: NO_BLOCKS,
  checkpointNeeded: "This site's list of validators has expired, so nothing can be verified. Reload, or tell the venue.",
};
const INVALID = "The venue's node sends data that its validators have not signed. Do not rely on what you see.";

export function connect(nodes: readonly string[]): Store<Connection> {
  // Pages spread over the nodes.
  const first = nodes[Math.floor(Math.random() * nodes.length)] ?? "";
  const connection = createStore<Connection>({ node: first, trouble: undefined, isProven: false });
  const pushedHead = openFeed(connection);
  let lastHeight = 0;
  let round = 0;
  let doubts = 0;

  /** PF9: while the feed proves new blocks, the page asks nothing. */
  async function lookAtFeed(pushed: PushedHead): Promise<Connection> {
    const { node, isProven } = connection.value;
    const isRising = performance.now() - pushed.roseAtMs < STILL.afterMs;
    const isDue = ++round % (isRising ? PROOF_ROUNDS : STILL.rounds) === 0;
    if (!isDue && doubts === 0 && (isProven || !isRising)) return connection.value;
    if (isRising && (await prove(node, { type: "head", pushed })).ok) {
      doubts = 0;
      return { node, trouble: undefined, isProven: true };
    }
    const next = await askNodes({ isDoubted: true });
    // The node proves what its feed does not, so the feed or a gateway is at fault.
    const isFeedBad = next.isProven && next.node === node && (isRising || lastHeight >= pushed.height + AHEAD_MIN);
    doubts = isFeedBad ? doubts + 1 : 0;
    if (doubts >= DOUBTS_MAX) pageFeed.current?.suspend();
    return next;
  }

  async function askNodes({ isDoubted }: { readonly isDoubted: boolean }): Promise<Connection> {
    const { node, isProven } = connection.value;
    const height = integerOf(objectOf(await ask(`${node}/v1/status`))?.finalHeight);
    const isRising = !isDoubted && height !== undefined && height > lastHeight;
    lastHeight = height ?? 0;
    if (isRising && isProven && ++round % PROOF_ROUNDS !== 0) return connection.value;
    const own: Checked<"head"> = height === undefined ? LOST : await prove(node, { type: "head" });
    const others = own.ok && isRising ? [] : nodes.filter((each) => each !== node);
    const heads = others.map(async (other) => ({ node: other, head: await prove(other, { type: "head" }) }));
    const better = await firstAt(heads, own.ok ? own.value + AHEAD_MIN : 0);
    if (better !== undefined || own.ok) return { node: better ?? node, trouble: undefined, isProven: true };
    // A node that responds tells the cause, such as a chain that has stopped.
    for (const each of [{ node, head: own }, ...(await Promise.all(heads))])
      if (!each.head.ok && each.head.reason !== LOST.reason)
        return { node: each.node, trouble: TROUBLES[each.head.reason] ?? INVALID, isProven: false };
    return { node, trouble: TROUBLES[LOST.reason], isProven: false };
  }

  async function repeat(): Promise<void> {
    const pushed = pushedHead();
    const next = await (pushed === undefined ? askNodes({ isDoubted: false }) : lookAtFeed(pushed));
    const last = connection.value;
    if (next.node !== last.node || next.trouble !== last.trouble || next.isProven !== last.isProven) connection.set(next);
    after(whileSeen(EVERY_MS), () => void repeat());
  }

  void repeat();
  return connection;
}

/** The node, once the first round has ended. Until then the page may be on one that is down. */
export function chosenNode(connection: Store<Connection>): Promise<string> {
  return new Promise((resolve) => {
    const unfollow = connection.follow(check);
    function check(): void {
      const { node, isProven, trouble } = connection.value;
      if (!isProven && trouble === undefined) return;
      unfollow();
      resolve(node);
    }
    check();
  });
}

/** The first of the nodes that proves a recent block of at least this height. */
function firstAt(heads: readonly Promise<{ node: string; head: Checked<"head"> }>[], height: number): Promise<string | undefined> {
  const proofs = heads.map(async (each) => {
    const { node, head } = await each;
    if (!head.ok || head.value < height) throw new Error("the node is no better");
    return node;
  });
  return Promise.any(proofs).catch(() => undefined);
}
