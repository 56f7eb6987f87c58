/** What a supervisor and a load balancer ask. `/health`: does the process answer? `/ready`: does it know the newest final blocks, and is it not alone? */

import type { Hono } from "hono";
import type { NodeCore } from "./core.ts";
import { whyValidatorNotLinked } from "./why_not_linked.ts";

/** Final blocks that a node may lack and still be asked: peers tell their heights now and then. */
const BEHIND_MAX = 32;

export function addHealthRoutes(app: Hono, core: NodeCore): void {
  app.get("/health", (context) => context.json({ status: "alive" }));
  app.get("/ready", (context) => {
    const reason = whyNotReady(core) ?? whyValidatorNotLinked(core);
    if (reason === undefined) return context.json({ status: "ready", height: core.replica.executedHeight });
    return context.json({ status: "notReady", reason }, 503, { "retry-after": "1" });
  });
}

export function whyNotReady({ replica, peers, genesis }: Pick<NodeCore, "replica" | "peers" | "genesis">): string | undefined {
  const { executedHeight, isCatchingUp, hasDiverged } = replica;
  if (hasDiverged) return "this node's state differs from a certified one";
  if (peers.length === 0 && genesis.validators.length > 1) return "no other node is connected";
  const newest = Math.max(0, ...peers.map(({ status }) => status?.finalHeight ?? 0));
  const behind = newest - executedHeight;
  if (isCatchingUp || behind > BEHIND_MAX) return `catching up: at height ${executedHeight}, ${Math.max(0, behind)} behind`;
  return undefined;
}
