/** TH7: the ledger's half of a node. It is the same code on the main thread and on its own. */

import { QUIET_MS } from "../../engine/replica/blocks/awaited_header.ts";
import { LedgerServer } from "../../engine/replica/ledger/server.ts";
import { assert } from "../../types/assert.ts";
import { fees } from "../../types/fees/fees.ts";
import type { Height } from "../../types/ids.ts";
import type { BuilderAccess, BuilderEvents } from "../builder/interface.ts";
import { type BuilderParts, createBuilderParts } from "../builder/setup.ts";
import { startFeed } from "../feed/setup.ts";
import type { HistoryThread } from "../history/keeper.ts";
import { lastHeightsOf } from "../history/last_heights.ts";
import { replayStartsOf } from "../history/replay_starts.ts";
import { dropUncertified } from "../history/rewind.ts";
import { type NodeHistory, startNodeHistory } from "../history/setup.ts";
import type { ReadsEnd } from "../history/thread/reads.ts";
import { HISTORY_THREAD_LIMITS, type RunningHistoryThread, startHistoryThread } from "../history/thread/start.ts";
import { createStoreReads } from "../history/thread/store_reads.ts";
import type { OutcomeListener } from "../ingress/transaction_tracker.ts";
import { type ApplicationChain, chainOf, createApplication, type NodeApplication } from "../machine/application.ts";
import { createMeters } from "../machine/meters.ts";
import { createFailureLog, warnOfOlderRevision, watchApplicationCode } from "../machine/upgrade_watch.ts";
import { ownCodeOf } from "../modules/application_code.ts";
import { createModuleHost, type ModuleHost, type NodePart } from "../modules/host.ts";
import { exchangesOf, type NodeModule, type ShardWorkers, viewOf } from "../modules/interface.ts";
import { type LoadedParts, loadParts } from "../modules/loaded_parts.ts";
import { createModuleLoader } from "../modules/loader.ts";
import { createVerifiers } from "../modules/proofs/verifiers.ts";
import type { OrderLinks } from "../orders/order_links.ts";
import type { NodeCore } from "../rpc/core.ts";
import type { EngineCore } from "../rpc/engine_core.ts";
import { createNodeCore } from "../rpc/node_core.ts";
import type { HeaderListener } from "../rpc/readers/certified_accounts.ts";
import { startRpc } from "../rpc/setup.ts";
import { type Cleanup, runCleanups } from "../shutdown.ts";
import { FeePlans } from "./fee_plans.ts";
import type { ChainAccess, LedgerFacts, LedgerHost, LedgerOptions, ModuleProtocols } from "./interface.ts";

export interface HostOptions extends LedgerOptions {
  readonly onProofsVerified: () => void;
  /** CL32: somebody reads the certified state while the ledger is at this height. */
  readonly onHeaderWanted: HeaderListener;
  readonly beforeRequest?: () => void;
  /** HK4: where the history thread reads the store, if that is on another thread than this one. */
  readonly storeEnd?: ReadsEnd;
  /** Ends the node. */
  readonly fail: (error: unknown) => void;
}

interface Started {
  readonly parts: LoadedParts;
  readonly chain: ApplicationChain;
  readonly application: NodeApplication;
  readonly shardWorkers: ShardWorkers | undefined;
}

/** Resolves with the application at genesis. Whatever it starts, now or later, is added to `cleanups`. */
export async function startLedgerHost(options: HostOptions, cleanups: Cleanup[]): Promise<Host> {
  const { config, genesis, modules, log, fail } = options;
  const parts = await loadParts(modules);
  const loader = await createModuleLoader(modules, { onLoaded: parts.add });
  const workerCount = config.shardWorkers ?? 0;
  if (workerCount > 0) await loader.load([{ name: "shards" }]);
  const shardWorkers = await startShardWorkers(parts.all, workerCount, cleanups);
  void shardWorkers?.died.then(fail);
  const proofVerifiers = createVerifiers(parts.all);
  cleanups.push({ name: "proof verifiers", run: proofVerifiers.stop });
  void proofVerifiers.failed.then(fail);
  proofVerifiers.onResult(options.onProofsVerified);
  const chain = { ...chainOf(genesis, config, modules), shardThreads: shardWorkers, proofVerifiers };
  const application = await createApplication(chain, log, loader);
  const startDue = (): void => application.ledger && proofVerifiers.startDue(application.ledger.modules);
  startDue();
  application.listen({ onExecuted: startDue });
  requestHeaders(application, options.onHeaderWanted, cleanups);
  return new Host(options, { parts, chain, application, shardWorkers }, cleanups);
}

/** CL32: a read of a proof requests a header, which the replica makes only if a block lacks one.
 *
 *  The read is answered before that header. So a quiet chain gets a request too, or a program that starts after another one's unproven
 *  sealed transaction would read the state before it. After open transactions a read counts only on a quiet chain, since on a busy one
 *  the next transaction would wait behind the empty block. */
export function requestHeaders(application: NodeApplication, request: HostOptions["onHeaderWanted"], cleanups: Cleanup[]): void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isStopped = false;
  let block = { isRead: false, isQuiet: false };
  const requestAt = (height: Height): void => request(height, block.isRead && block.isQuiet ? { isAwaited: true } : undefined);
  application.onCertifiedRead?.((height, how) => {
    block.isRead = true;
    if (how === undefined) requestAt(height);
    else request(height, how);
  });
  application.listen({
    onExecuted({ height }) {
      function noteQuiet(): void {
        block.isQuiet = true;
        requestAt(height);
      }
      block = { isRead: false, isQuiet: false };
      clearTimeout(timer);
      if (!isStopped) timer = setTimeout(noteQuiet, QUIET_MS);
    },
  });
  function stop(): void {
    isStopped = true;
    clearTimeout(timer);
  }
  cleanups.push({ name: "idle header requests", run: stop });
}

/** SH3: they start before the ledger, which may need them for its genesis. */
async function startShardWorkers(parts: readonly NodePart[], count: number, cleanups: Cleanup[]): Promise<ShardWorkers | undefined> {
  const workers = count === 0 ? undefined : await parts.find(({ node }) => node.startShardWorkers)?.node.startShardWorkers?.(count);
  if (workers !== undefined) cleanups.push({ name: "shard workers", run: workers.stop });
  return workers;
}

export class Host implements LedgerHost, LedgerFacts {
  readonly started: Started;
  readonly server: LedgerServer;
  readonly builder: BuilderEvents | undefined;
  readonly facts: LedgerFacts = this;
  readonly outcomes: OutcomeListener = {
    onExecuted: (blocks) => this.#orderLinks?.onExecuted(blocks),
    onDropped: (hash, refusal) => this.#orderLinks?.onDropped(hash, refusal),
  };
  readonly #options: HostOptions;
  readonly #cleanups: Cleanup[];
  /** For each step of the start, the last cleanup before it. */
  readonly #cleanupBefore = new Map<string, string | undefined>();
  readonly #meters = createMeters(() => performance.now());
  readonly #feePlans = new FeePlans(
    () => this.started.application.ledger?.modules.upgrades.pending?.modules.some(({ id }) => id === fees.id) === true,
  );
  readonly #proofConditions: (() => boolean)[];
  #running: { readonly access: ChainAccess; readonly modules: ModuleHost } | undefined;
  #historyThread: HistoryThread | undefined;
  /** NM11: starts the background work of the parts that have not begun it. */
  #runModules: (() => void) | undefined;
  #history: NodeHistory | undefined;
  #builder: BuilderParts | undefined;
  #orderLinks: OrderLinks | undefined;
  #core: NodeCore | undefined;

  constructor(options: HostOptions, started: Started, cleanups: Cleanup[]) {
    this.#options = options;
    this.started = started;
    this.#cleanups = cleanups;
    this.#proofConditions = [started.application.isCertifiedStale];
    started.application.listen(this.#feePlans);
    this.server = new LedgerServer(started.application.application, options.suite);
    this.builder = options.config.builder && {
      onProposal: (proposal) => this.#builder?.agent.onProposal(proposal),
      onBuildable: (opportunity) => this.#builder?.agent.onBuildable(opportunity),
      onFinal: (blocks) => this.#builder?.agent.onFinal(blocks),
      onArrival: () => this.#builder?.agent.onArrival(),
    };
  }

  get wantsEachProof(): boolean {
    return this.#proofConditions.some((isWanted) => isWanted());
  }

  get canFeesChange(): boolean {
    return this.#feePlans.canFeesChange;
  }

  get expectedUrgentPerSecond(): number | undefined {
    return this.#running?.modules.expectedUrgentPerSecond();
  }

  get #modules(): ModuleHost {
    assert(this.#running !== undefined, "the modules start first");
    return this.#running.modules;
  }

  /** The modules listen from the first replayed block on. */
  async startModules(access: ChainAccess, trustedHeight: Height): Promise<readonly Height[]> {
    this.#cleanupBefore.set("startModules", this.#cleanups.at(-1)?.name);
    const { config, bls, log, fail } = this.#options;
    const { parts, chain, application } = this.started;
    const { ledger, certified, noteProofAwaited, loadModules, catalog } = application;
    const { genesis, chainId, switches } = chain;
    const { dataDirectory, forecastStepMs, blobsGb, shardWorkers } = config;
    const { store, own } = access;
    const newest = store.snapshots.heights.at(-1);
    const manifest = newest === undefined ? undefined : store.snapshots.at(newest)?.manifest;
    if (manifest !== undefined) await application.gate.loadDue(manifest);
    const nodes = parts.all.map(({ node }) => node);
    const rewinding = { dataDirectory, height: trustedHeight, replayStarts: replayStartsOf(store), log };
    dropUncertified(nodes, rewinding);
    const historyThread = await this.#startHistoryThread(access);
    this.#historyThread = historyThread;
    await historyThread?.load(parts.added);
    const shared = {
      historyThread,
      catalog,
      genesis,
      chainId,
      certified,
      store,
      log,
      fail,
      dataDirectory,
      forecastStepMs,
      shardWorkers,
      keepsHistory: config.rpc.history,
    };
    const contextOf =
      ledger && ((name: string) => ({ ...shared, noteProofAwaited, blobsGb, bls, own, ledger, loadModules, configured: switches[name] }));
    const modules = createModuleHost(parts.all, contextOf);
    let isStopped = false;
    parts.follow(async (part, standIn) => {
      if (!isStopped) await historyThread?.load([part.api.id]);
      if (isStopped) return;
      // HK9: a replay may reach a module that the newest snapshot lacks.
      if (standIn.node.recorded === undefined) dropUncertified([part.node], rewinding);
      modules.replace(part);
      this.#runModules?.();
    });
    application.listen(modules);
    this.#running = { access, modules };
    this.#cleanups.push({
      name: "modules",
      run: async () => {
        isStopped = true;
        modules.stop();
      },
    });
    if (!config.rpc.history || ledger === undefined) return [];
    return lastHeightsOf(nodes, { dataDirectory, known: ledger.modules.known, manifest });
  }

  async #startHistoryThread(access: ChainAccess): Promise<RunningHistoryThread | undefined> {
    const { config, threads, suite, storeEnd } = this.#options;
    const { ledger } = this.started.application;
    if (ledger === undefined || !config.rpc.history || !threads.hasOwn("history")) return undefined;
    const thread = await startHistoryThread({
      threads,
      dataDirectory: config.dataDirectory,
      chainId: ledger.chainId,
      hasSealing: suite !== undefined,
      store: storeEnd ?? createStoreReads(access.store, access.sealingPublicKey),
      ledger: { accountsOfKeys: (keys) => keys.map((key) => ledger.query("accountOfKey", key)) },
      limits: HISTORY_THREAD_LIMITS,
    });
    this.#cleanups.push({ name: "history thread", run: thread.stop });
    return thread;
  }

  async endReplay(): Promise<ModuleProtocols> {
    const { log, onProofsVerified, fail } = this.#options;
    const { application } = this.started;
    const { hosted } = this.#modules;
    this.#modules.startDue();
    // Metering starts only now, because replayed blocks would look like a burst.
    application.listen(this.#meters.execution);
    application.listen(createFailureLog(log));
    application.gate.follow({ onLoaded: onProofsVerified, onFailure: fail });
    warnOfOlderRevision(application, log);
    application.listen(watchApplicationCode(application.ledger, ownCodeOf(this.#options.modules), log));
    return {
      inquiries: hosted.flatMap(({ name, node, service }) => (node.inquiry ? { name, ...node.inquiry(service) } : [])),
      exchanges: hosted.flatMap(exchangesOf),
    };
  }

  async serve(engine: EngineCore, builderAccess: BuilderAccess | undefined): Promise<string> {
    assert(this.#running !== undefined, "the modules start first");
    const { access, modules } = this.#running;
    const { config, genesis, suite, log, fail } = this.#options;
    const { application } = this.started;
    const history = startNodeHistory({ config, application, access, suite, historyThread: this.#historyThread, log, fail });
    this.#history = history;
    this.#cleanups.push({ name: "history", run: async () => history.indexer?.call.stop() });
    this.#cleanupBefore.set("serve", this.#cleanups.at(-1)?.name);
    const builder =
      builderAccess && config.builder && createBuilderParts({ genesis, application, config: config.builder, access: builderAccess, log });
    this.#builder = builder;
    this.#cleanups.push({ name: "builder", run: () => builder?.stop() });
    const checkEachWhile = (isWanted: () => boolean): void => void this.#proofConditions.push(isWanted);
    const core = createNodeCore(engine, {
      config,
      application,
      modules,
      history,
      builder: builder?.core,
      feed: startFeed(application, modules.hosted, config),
      meters: this.#meters,
      checkEachWhile,
    });
    this.#orderLinks = core.orderLinks;
    this.#core = core;
    const server = await startRpc({ ...this.#options, core, modules: modules.hosted });
    this.#cleanups.push({ name: "rpc", run: () => server.stop() });
    const ending = new AbortController();
    const working = new Set<NodeModule>();
    this.#runModules = () => {
      for (const hosted of modules.hosted) {
        if (ending.signal.aborted || working.has(hosted.node)) continue;
        working.add(hosted.node);
        hosted.node.run?.(viewOf(hosted, core), ending.signal).catch(fail);
      }
    };
    this.#runModules();
    this.#cleanups.push({ name: "modules' work", run: async () => ending.abort() });
    return server.url;
  }

  async stopFrom(step: "startModules" | "serve"): Promise<void> {
    const before = this.#cleanupBefore.get(step);
    if (this.#cleanupBefore.delete(step)) await runCleanups(this.#cleanups, this.#options.log, before);
  }

  async readInquiry(name: string, response: Uint8Array): Promise<unknown> {
    const hosted = this.#modules.hosted.find((each) => each.name === name);
    return hosted?.node.inquiry?.(hosted.service).read(response);
  }

  respondToExchange(protocol: string, request: Uint8Array): Promise<Uint8Array> {
    const exchange = this.#modules.hosted.flatMap(exchangesOf).find((each) => each.protocol === protocol);
    assert(exchange !== undefined, "the network has only the protocols of our modules");
    return exchange.respond(request);
  }

  async respondToProgram(module: string, request: unknown, signal: AbortSignal): Promise<unknown> {
    const hosted = this.#modules.hosted.find(({ name }) => name === module);
    return this.#core && hosted?.node.respondToProgram?.(viewOf(hosted, this.#core), request, signal);
  }

  async fileBytes(): Promise<number> {
    return this.#modules.bytes + (this.#history?.indexer?.bytes ?? 0);
  }

  onFinal(blocks: Parameters<LedgerHost["onFinal"]>[0]): void {
    this.started.application.noteFinal(blocks, performance.now());
    this.#history?.noteFinal?.();
    this.#modules.onFinal();
  }
}
