/** Implements `NodeCore`, the RPC's view of the node: what the engine's half gives (engine_core.ts), and the reads of the ledger. */

import { lateAfterMs } from "../../types/rpc/progress.ts";
import type { BuilderCore } from "../builder/interface.ts";
import type { NodeConfig } from "../config/config.ts";
import type { Proofs } from "../driver/unproven_blocks.ts";
import type { NodeHistory } from "../history/setup.ts";
import type { NodeApplication } from "../machine/application.ts";
import type { MeterReadings } from "../machine/meters.ts";
import type { ModuleHost } from "../modules/host.ts";
import { ORDER_LINK_LIMITS } from "../orders/limits.ts";
import { OrderLinks } from "../orders/order_links.ts";
import { ask, whenReady } from "../threads/ask.ts";
import { extend } from "../threads/stubs.ts";
import type { NodeCore, UsageCore } from "./core.ts";
import type { EngineCore } from "./engine_core.ts";
import { accountResponseOf } from "./readers/account_response.ts";
import { readDiskUsage, watchDiskUsage } from "./readers/disk_usage.ts";

interface LedgerParts {
  readonly config: Pick<NodeConfig, "dataDirectory" | "rpc">;
  readonly application: NodeApplication;
  readonly modules: Pick<ModuleHost, "hosted" | "isNeeded">;
  readonly history: NodeHistory;
  readonly feed?: NodeCore["feed"];
  readonly builder: BuilderCore | undefined;
  readonly meters: Pick<MeterReadings, "executions" | "results">;
  readonly checkEachWhile: Proofs["checkEachWhile"];
}

export function createNodeCore(engine: EngineCore, parts: LedgerParts): NodeCore & { readonly orderLinks: OrderLinks | undefined } {
  const { application, ledger, certified, revision, isFailedContent, blockTimeMs } = parts.application;
  const ageMsMax = lateAfterMs(engine.genesis.parameters.heartbeatMs);
  const core = extend(engine, {
    revision,
    progress: blockTimeMs && (() => ({ height: application.height, isLate: Date.now() - blockTimeMs() > ageMsMax })),
    get fastFromHeight() {
      return application.query("fastFromHeight");
    },
    // The pool is read first, so a nonce that leaves it meanwhile is in the ledger.
    account: (query, choice) =>
      ledger &&
      whenReady(ask(engine, "waitingNoncesOf", query.account), (waitingNonces) =>
        accountResponseOf(query, { ledger, certified: certified(choice), waitingNonces }),
      ),
    assets: (page) => ledger?.query("assets", page),
    get epochs() {
      const { activation, all: members, convictions } = application.query("candidates");
      const epochs = activation && engine.epochState;
      return epochs && { ...epochs, members, convictions, boundary: engine.boundary };
    },
    proofs: { whenStored: engine.whenStored, checkEachWhile: parts.checkEachWhile },
    contents: parts.history.contents,
    history: parts.history.indexer?.ask,
    builder: parts.builder,
    feed: parts.feed,
    declared: ledger?.modules,
    describeCode: (code) => application.describeCode(code),
    isFailedContent,
    archives: parts.config.rpc.archives,
    isNeededByModule: parts.modules.isNeeded,
    usage: usageOf(engine, parts),
  } satisfies Partial<NodeCore>);
  return extend(core, { orderLinks: ledger && new OrderLinks(core, ORDER_LINK_LIMITS) });
}

function usageOf(engine: EngineCore, { config, modules, meters, application: { ledger } }: LedgerParts): UsageCore {
  const fileKinds = () => modules.hosted.flatMap(({ node }) => node.fileKinds ?? []);
  const look = () => readDiskUsage(config.dataDirectory, fileKinds());
  return {
    meters: { ...engine.diskMeters, executions: meters.executions, results: meters.results },
    disk: watchDiskUsage(look, () => performance.now()),
    snapshotHeights: engine.snapshotHeights,
    tableSizes: ledger && (() => ledger.query("tableSizes")),
  };
}
