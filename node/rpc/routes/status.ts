/** `GET /v1/status`: this node's progress, its peers and its use of resources, and what finality waits for. */

import process from "node:process";
import { otherPlansOf } from "../../../modules/markets/node/other_plans.ts";
import type { ResponseOf } from "../../../types/rpc/route.ts";
import { type buildersStatus, statusRoute } from "../../../types/rpc/status.ts";
import type { Infer } from "../../../types/schema/index.ts";
import type { NodeCore } from "../core.ts";
import { indexIn, whyNotFinalOf } from "../diagnostics/why_not_final.ts";
import { whyNotLinked } from "../diagnostics/why_not_linked.ts";
import { type ServedRoute, serve } from "../http/serve.ts";
import { sealingStatusOf } from "./sealing.ts";

/** The part about builders; null on a chain that takes none. */
function buildersStatusOf({ builtBlocks, peers }: NodeCore): Infer<typeof buildersStatus> | null {
  if (builtBlocks === undefined) return null;
  const { byBuilders, bySelf, bidsReceived, paid, last, bidToProposal } = builtBlocks;
  return {
    links: peers.filter(({ builder, isLinked }) => builder !== undefined && isLinked).length,
    bidsReceived,
    bidToProposal,
    blocksByBuilders: byBuilders,
    blocksBySelf: bySelf,
    paid,
    lastBlock: last === undefined ? null : { height: last.height, builder: last.builder ?? null, paid: last.paid },
  };
}

export const statusRoutes = (core: NodeCore): ServedRoute[] => [serve(statusRoute, () => statusOf(core))];

function statusOf(core: NodeCore): ResponseOf<typeof statusRoute> {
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
    sealing: sealingStatusOf(core),
    builders: buildersStatusOf(core),
    markets: core.marketsPlan ?? null,
    otherMarkets: otherPlansOf(core),
    memoryBytes: process.memoryUsage.rss(),
    cpuMs: Math.round((cpu.user + cpu.system) / 1_000),
    uptimeMs: Math.round(performance.now() - identity.startedAtMs),
    version: identity.version,
  };
}
