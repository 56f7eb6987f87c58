/** Connects the markets to the kernel's hooks. They are active from genesis, or from the height that a plan (UP9) or the configuration (X8) names. */

import type { Ledger } from "../../../../ledger/ledger.ts";
import type { DeclaredModules } from "../../../../ledger/modules/callbacks.ts";
import type { ModuleHooks, ModuleStore } from "../../../../ledger/modules/hooks.ts";
import type { ModuleState } from "../../../../ledger/modules/interface.ts";
import type { KernelState } from "../../../../ledger/modules/kernel_state.ts";
import type { Activation, LegacyContext, LegacyState } from "../../../../ledger/modules/legacy.ts";
import type { FrozenAccounts } from "../../../../ledger/proofs/frozen_accounts.ts";
import { withDeposit } from "../../../../ledger/tables/table_sizes.ts";
import { OPERATION, PAYLOAD } from "../../../../ledger/transactions/transaction_bytes.ts";
import { TransactionReader } from "../../../../ledger/transactions/transaction_reader.ts";
import { assert } from "../../../../types/assert.ts";
import { type Genesis, marketParametersCodec } from "../../../../types/genesis.ts";
import { MARKET_OPERATION_KINDS as KINDS } from "../../../../types/markets/market_operation.ts";
import { MARKETS_ACCOUNT, type MarketParameters } from "../../../../types/markets/parameters.ts";
import type { MarketsReader } from "../../../types/markets/markets.ts";
import { markets as api } from "../api.ts";
import { upgradeToVersion2 } from "../earlier/upgrade.ts";
import { MARKET_LIMITS, type MarketLimits } from "../limits.ts";
import type { FrozenMarkets } from "./frozen_markets.ts";
import { fundsOf } from "./funds.ts";
import { findListingsError, findMarketsError, hashMarketParameters, MARKETS_GENESIS_HINTS } from "./genesis_markets.ts";
import { isHalt, stopDeadlineTime } from "./grace.ts";
import { holdingListenerOf } from "./holders.ts";
import { LISTENER } from "./listener.ts";
import { MarketBlock } from "./market_block.ts";
import { MarketExecutor } from "./market_executor.ts";
import { FIELD } from "./market_layout.ts";
import { createMarketsReader } from "./market_reader.ts";
import { MarketsState } from "./markets_state.ts";
import { ModuleService } from "./module_service.ts";
import { presentParametersOf, storedTiersOf } from "./present_terms.ts";
import { marketTablesOf, subaccountDepositOf } from "./rows.ts";
import type { FillListener } from "./service.ts";
import { Hub } from "./shards/hub.ts";
import { createHubReader, createSharding, freezeWithShards } from "./shards/hub_reader.ts";
import { ShardSet } from "./shards/shard_set.ts";
import { createShardsService } from "./shards/shards_service.ts";
import { addAsset, addMarket } from "./venue_executor.ts";

/** X8: the height and parameters with which a chain that began without markets gets them. */
export type MarketsSwitch = Activation<MarketParameters>;

const VENUE_KINDS: readonly number[] = [KINDS.assetAdmit, KINDS.marketOpen, KINDS.marketSet];

export const state = marketsWithLimits(MARKET_LIMITS);

/** Other limits give other result codes, and so another chain. For tests that fill tables. */
export function marketsWithLimits(limits: MarketLimits): ModuleState {
  const legacy: LegacyState<MarketParameters> = {
    isResident: false,
    parametersIn: (genesis) => genesis.markets,
    withPlanned(genesis, parameters) {
      const decoded = marketParametersCodec.decode(parameters);
      return decoded.ok ? { ...genesis, markets: decoded.value } : undefined;
    },
    accountsIn: (genesis) => ({ reserved: genesis.markets && MARKETS_ACCOUNT }),
    findGenesisError(genesis, findReservedError) {
      const { markets } = genesis;
      return (markets && (findReservedError(markets.venue) ?? findMarketsError(markets))) ?? findListingsError(genesis);
    },
    tablesOf: (figures) => marketTablesOf(limits, figures),
    genesisHint: MARKETS_GENESIS_HINTS,
    open: (context) => open(context, limits),
  };
  return { api, legacy };
}

/** The markets after the last executed block. Undefined: the chain has none, or not yet. */
export function marketsOf(ledger: Pick<Ledger, "service">): MarketsReader | undefined {
  return ledger.service(api.name) as MarketsReader | undefined;
}

/** Undefined: the chain had no markets when the accounts were frozen. */
export function frozenMarketsOf(frozen: Pick<FrozenAccounts, "service">): FrozenMarkets | undefined {
  return frozen.service(api.name) as FrozenMarkets | undefined;
}

function open(context: LegacyContext<MarketParameters>, limits: MarketLimits): ModuleStore {
  const { state: ledger, genesis } = context;
  // The genesis of a successor chain must repeat the parameters of the state that it inherits.
  const activation = genesis.markets === undefined ? (context.planned() ?? context.configured) : context.configured;
  assert(activation !== undefined, "X8: markets are opened at their activation");
  const { batch, undo, seed } = ledger;
  const markets = new MarketsState({ parameters: activation.parameters, limits, batch, undo, seed, chain: ledger });
  markets.version = context.planned()?.version ?? markets.version;
  const set = new ShardSet(markets, { hasher: ledger.hasher, indexSeed: seed, threads: context.shardThreads });
  let hooks: ModuleHooks | undefined;
  let views = 0;
  return {
    tables: markets.tables,
    meta: markets.meta,
    partitions: set,
    tableSizes: () =>
      markets.tableSizes().map((size) => withDeposit(size, size.table === "subaccounts" ? subaccountDepositOf(ledger, markets) : 0n)),
    activate() {
      markets.openVenue(activation.fromHeight);
      // The genesis admits its assets and opens its markets in the order of its lists, without events (X63).
      for (const admission of genesis.listings?.assets ?? []) addAsset(ledger, markets, admission);
      for (const listing of genesis.listings?.markets ?? []) addMarket(markets, listing);
    },
    rebuild: () => markets.rebuild(),
    inherit(_, lastHeight) {
      markets.rebaseHeights(lastHeight);
      for (const link of set.links) link.post("rebaseHeights", { lastHeight });
    },
    freeze: () => freezeWithShards(ledger, { state: markets, set, view: views++ }),
    findUpgradeError: ({ markets: planned }) =>
      planned !== undefined && hashMarketParameters(planned) === hashMarketParameters(markets.parameters)
        ? undefined
        : "a plan that upgrades markets must repeat their parameters",
    start(reader, declared) {
      const planned = context.planned()?.version ?? limits.versionFirst;
      // UP11: if the plan is dropped, the undo log restores the records, and this is called again.
      if (planned > markets.version) upgradeToVersion2(markets, declared.block);
      markets.version = planned;
      hooks ??= start(context, markets, { reader, declared, set });
      return hooks;
    },
  };
}

function start(
  { state: ledger, genesis }: LegacyContext<MarketParameters>,
  markets: MarketsState,
  { reader, declared, set }: { readonly reader: TransactionReader; readonly declared: DeclaredModules; readonly set: ShardSet },
): ModuleHooks {
  markets.clearings.declared = declared;
  const work = declared.workOf(api);
  markets.massCancels.work = work;
  markets.budget = work.block;
  const executor = new MarketExecutor({ ledger, state: markets, reader, parameters: genesis.parameters });
  const block = new MarketBlock(markets);
  const hub = new Hub({ state: markets, block, set, reader });
  markets.hub = hub;
  const own = createMarketsReader(markets, markets.book);
  const sharding = createSharding(own, { state: markets, hub });
  const shards = createShardsService({ state: markets, hub, sharding, declared, payForHoldings: executor.payForHoldings.bind(executor) });
  const executeAsVenue = createGovernorExecutor({ ledger, genesis, markets, declared });
  const hasShards = (): boolean => markets.shardCount > 1;
  // X141: in every other block, so that neither auctions nor margin's valuation passes can keep the other waiting.
  const isAheadOfHooks = (): boolean => block.context.height % 2 === 0;
  const reserveAuctions = (): void => {
    if (markets.changes.pricedWork) hub.work.reserveAuctions(ledger.meta.timeMs);
  };
  return {
    service: createHubReader(own, sharding, { state: markets, hub }),
    router: () => (hasShards() ? hub : undefined),
    serviceFor: (id) =>
      new ModuleService(id, { ledger, state: markets, reader: own, declared, shards, executeAsVenue, forget: () => executor.forget() }),
    reservedAccount: MARKETS_ACCOUNT,
    funds: fundsOf(markets),
    pinnedIds: () => [presentParametersOf(markets).venue],
    operations: executor,
    onKeyChange: (account) => markets.agentGrants.onKeyChange(account),
    beginBlock(context) {
      markets.holdings.listener = holdingListenerOf(markets, declared, context.timeMs);
      markets.isAfterHalt = isHalt({ gapMs: context.timeMs - ledger.meta.timeMs, heartbeatMs: genesis.parameters.heartbeatMs });
      // A new chain may start long after the time of its genesis, and has no deadline yet.
      const hasPast = context.height > 1 || genesis.origin !== undefined;
      markets.haltMs = markets.isAfterHalt && hasPast ? context.timeMs - ledger.meta.timeMs : 0;
      if (markets.haltMs > 0) stopDeadlineTime(markets, { lastMs: ledger.meta.timeMs, timeMs: context.timeMs });
      markets.fees.beginBlock(storedTiersOf(markets));
      block.begin(context);
      if (hasShards()) hub.beginBlock();
      if (isAheadOfHooks()) reserveAuctions();
    },
    reserveWork() {
      if (!isAheadOfHooks()) reserveAuctions();
      if (hasShards()) hub.work.reserveEnding();
    },
    setContext(context) {
      markets.listener = declared.calleeOf<FillListener>(LISTENER);
      markets.massCancels.beginBlock(context.timeMs);
      markets.freeOrderWork = markets.limits.freeOrderWorkMax;
      executor.setContext(context);
    },
    endBlock: () => (hasShards() ? hub.finishBlock() : block.finish()),
    takeEvents: () => (hasShards() ? hub : block).takeEvents(),
  };
}

/** X64: the governor has an executor of its own, because a transaction may be running. */
function createGovernorExecutor(parts: {
  readonly ledger: KernelState;
  readonly genesis: Genesis;
  readonly markets: MarketsState;
  readonly declared: DeclaredModules;
}): (slot: Uint32Array) => number {
  const { ledger, genesis, markets, declared } = parts;
  let forGovernor: { readonly words: Uint32Array; readonly executor: MarketExecutor } | undefined;
  return (slot) => {
    if (forGovernor === undefined) {
      const own = new TransactionReader();
      forGovernor = {
        words: own.words,
        executor: new MarketExecutor({ ledger, state: markets, reader: own, parameters: genesis.parameters }),
      };
    }
    const kind = (slot[0] as number) & 0xff;
    if (slot.length !== OPERATION.words || !VENUE_KINDS.includes(kind)) throw new TypeError("expected one of the venue's operations");
    forGovernor.words.set(slot, PAYLOAD.operations);
    // Whoever announces a market cannot know how many there will be when it opens.
    if (kind === KINDS.marketOpen && slot[FIELD.subject] === 0)
      forGovernor.words[PAYLOAD.operations + FIELD.subject] = markets.markets.count + 1;
    forGovernor.executor.setContext({ height: declared.block.height, timeMs: declared.block.timeMs });
    markets.isGovernorActing = true;
    try {
      return forGovernor.executor.execute(kind, PAYLOAD.operations);
    } finally {
      markets.isGovernorActing = false;
    }
  };
}
