/** `GET /v1/status`: where this node stands, what it costs, and why nothing is final if so. */

import process from "node:process";
import type { Hono } from "hono";
import { otherPlansOf } from "../../../modules/markets/node/other_plans.ts";
import type { NodeCore } from "../core.ts";
import { indexIn, whyNotFinalOf } from "../diagnostics/why_not_final.ts";
import { whyNotLinked } from "../diagnostics/why_not_linked.ts";
import { sealingStatusJson } from "./sealing.ts";

/** The part about builders; null on a chain that takes none. */
function buildersJson({ builtBlocks, peers }: NodeCore): Readonly<Record<string, unknown>> | null {
  if (builtBlocks === undefined) return null;
  const { byBuilders, bySelf, bidsReceived, paid, last, bidToProposal } = builtBlocks;
  return {
    links: peers.filter(({ builder, isLinked }) => builder !== undefined && isLinked).length,
    bidsReceived,
    bidToProposal,
    blocksByBuilders: byBuilders,
    blocksBySelf: bySelf,
    paid: paid.toString(),
    lastBlock: last === undefined ? null : { height: last.height, builder: last.builder ?? null, paid: last.paid.toString() },
  };
}

export function addStatusRoute(app: Hono, core: NodeCore): void {
  app.get("/v1/status", (context) => context.json(statusJson(core)));
}

export function statusJson(core: NodeCore): Readonly<Record<string, unknown>> {
  const { replica, peers, identity, genesis, members } = core;
  const cpu = process.cpuUsage();
  return {
    chainId: core.chainId,
    name: genesis.name,
    application: identity.applicationName,
    runtime: identity.runtime,
    validator: indexIn(core) ?? null,
    epoch: replica.epoch,
    validators: members?.machine.state.set.validators.length ?? genesis.validators.length,
    height: replica.finalHeight,
    view: replica.view,
    leader: replica.leader,
    finalHeight: replica.executedHeight,
    finalHash: replica.executedHash,
    executedHeight: replica.executedHeight,
    stateRoot: replica.stateRoot,
    oldestHeight: core.oldestHeight,
    joining: core.joining.progress.phase === "loading" ? core.joining.progress : null,
    peers,
    unreachable: core.unreachable,
    whyNotLinked: whyNotLinked(core) ?? null,
    pool: { transactions: replica.poolTransactions, bytes: replica.poolBytes },
    isCatchingUp: replica.isCatchingUp,
    hasDiverged: replica.hasDiverged,
    hasStoppedSigning: replica.hasStoppedSigning,
    waitingFor: replica.waitingFor,
    whyNotFinal: whyNotFinalOf(core),
    finality: core.finality,
    sealing: sealingStatusJson(core),
    builders: buildersJson(core),
    markets: core.marketsPlan ?? null,
    otherMarkets: otherPlansOf(core),
    memoryBytes: process.memoryUsage.rss(),
    cpuMs: Math.round((cpu.user + cpu.system) / 1_000),
    uptimeMs: Math.round(performance.now() - identity.startedAtMs),
    version: identity.version,
  };
}
