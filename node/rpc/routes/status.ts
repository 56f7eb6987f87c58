/** `GET /v1/status`: this node's progress, its peers and its use of resources, and what finality waits for. */

import process from "node:process";
import { hashHeader } from "../../../crypto/hashes.ts";
import type { Equivocation } from "../../../types/rpc/equivocation.ts";
import type { ResponseOf } from "../../../types/rpc/route.ts";
import { type buildersStatus, statusRoute } from "../../../types/rpc/status.ts";
import type { Infer } from "../../../types/schema/index.ts";
import { type Evidence, offenceOf } from "../../../types/votes/evidence.ts";
import { withFields } from "../../modules/added_fields.ts";
import { type HostedModule, viewOf } from "../../modules/interface.ts";
import type { NodeCore } from "../core.ts";
import { signerStatusOf } from "../diagnostics/signer_message.ts";
import { votingOf } from "../diagnostics/voting.ts";
import { whyNoOwnNodes } from "../diagnostics/why_no_own_nodes.ts";
import { indexIn, whyNotFinalOf } from "../diagnostics/why_not_final.ts";
import { whyNotLinked } from "../diagnostics/why_not_linked.ts";
import type { ServedRoute } from "../http/serve.ts";
import { servePolled } from "../http/serve_polled.ts";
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

export function statusRoutes(core: NodeCore, modules: readonly HostedModule[]): ServedRoute[] {
  const route = withFields(
    statusRoute,
    modules.map(({ node }) => node.status?.fields),
  );
  const ofModules = () => Object.assign({}, ...modules.map((hosted) => hosted.node.status?.read(viewOf(hosted, core))));
  return [servePolled(core, route, () => statusOf(core, { ...ofModules(), historyGaps: historyGapsOf(core, modules) }))];
}

type Status = ResponseOf<typeof statusRoute>;

/** HK7: a gap is left out once its blocks are pruned. */
function historyGapsOf({ oldestHeight }: NodeCore, modules: readonly HostedModule[]): Status["historyGaps"] {
  const gaps = modules.flatMap(({ service }) => service?.gaps ?? []).filter(({ toHeight }) => toHeight >= oldestHeight);
  return gaps.length === 0 ? undefined : gaps;
}

function equivocationsOf({ replica }: NodeCore): Status["equivocations"] {
  const all = replica.leaders.flatMap(({ evidence }) =>
    evidence === undefined ? [] : { ...offenceOf(evidence), first: signedOf(evidence.first), second: signedOf(evidence.second) },
  );
  return all.length === 0 ? undefined : all;
}

function signedOf({ signature, ...signed }: Evidence["first"]): Equivocation["first"] {
  if ("header" in signed) return { kind: "proposal", height: signed.header.height, blockHash: hashHeader(signed.header), signature };
  const { kind, height, blockHash } = signed.ballot;
  return { kind, height, blockHash, signature };
}

function sharedChecksOf({ sharedChecks }: NodeCore): Status["sharedChecks"] {
  if (sharedChecks === undefined) return undefined;
  const { isTrusting, checked, attested, attestationCount } = sharedChecks;
  return { isTrusting, checked: Object.values(checked).reduce((sum, count) => sum + count, 0), attested, attestationCount };
}

function statusOf(core: NodeCore, ofModules: Pick<Status, "markets" | "otherMarkets" | "historyGaps">): Status {
  const { replica, peers, identity, genesis, epochs } = core;
  const closed = core.network?.closed;
  const cpu = process.cpuUsage();
  return {
    chainId: core.chainId,
    name: genesis.name,
    application: identity.applicationName,
    runtime: identity.runtime,
    validator: indexIn(core) ?? null,
    epoch: replica.epoch,
    validators: epochs?.machine.state.set.validators.length ?? genesis.validators.length,
    height: replica.finalHeight,
    view: replica.view,
    leader: replica.leader,
    finalHeight: replica.executedHeight,
    finalHash: replica.executedHash,
    executedHeight: replica.executedHeight,
    stateRoot: replica.stateRoot,
    oldestHeight: core.oldestHeight,
    joining: core.stateSync.progress.phase === "loading" ? core.stateSync.progress : null,
    peers,
    unreachable: core.unreachable,
    whyNotLinked: whyNotLinked(core) ?? null,
    closed: closed && { ownNodes: closed.ownNodes, refusedCount: closed.refusedCount },
    whyNoOwnNodes: whyNoOwnNodes(closed),
    pool: { transactions: replica.poolTransactions, bytes: replica.poolBytes },
    isCatchingUp: replica.isCatchingUp,
    hasDiverged: replica.hasDiverged,
    hasStoppedSigning: replica.hasStoppedSigning,
    voting: votingOf(core),
    signer: signerStatusOf(core),
    waitingFor: replica.waitingFor,
    whyNotFinal: whyNotFinalOf(core),
    revision: core.revision(),
    leaders: replica.leaders,
    equivocations: equivocationsOf(core),
    fastFromHeight: core.fastFromHeight,
    finality: core.finality,
    fastFinality: replica.fastFinality,
    sealing: sealingStatusOf(core),
    builders: buildersStatusOf(core),
    sharedChecks: sharedChecksOf(core),
    hasOrderLinks: core.orderLinks && true,
    ...ofModules,
    modules: core.declared?.active.map(({ api }) => api.name),
    applicationModule: core.declared?.active.find(({ api }) => api.isApplication)?.api.name,
    memoryBytes: process.memoryUsage.rss(),
    cpuMs: Math.round((cpu.user + cpu.system) / 1_000),
    uptimeMs: Math.round(performance.now() - identity.startedAtMs),
    version: identity.version,
  };
}
