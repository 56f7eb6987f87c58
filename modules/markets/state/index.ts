/** Connects the markets to the kernel's hooks. They are active from genesis, or from the height that a plan (UP9) or the configuration (X8) names. */

import type { Ledger } from "../../../ledger/ledger.ts";
import type { ModuleHooks, ModuleStore } from "../../../ledger/modules/hooks.ts";
import type { ModuleState } from "../../../ledger/modules/interface.ts";
import type { Activation, LegacyContext, LegacyState } from "../../../ledger/modules/legacy.ts";
import type { FrozenAccounts } from "../../../ledger/proofs/frozen_accounts.ts";
import type { TransactionReader } from "../../../ledger/transactions/transaction_reader.ts";
import { assert } from "../../../types/assert.ts";
import { marketParametersCodec } from "../../../types/genesis.ts";
import { MARKETS_ACCOUNT, type MarketParameters, type MarketsReader } from "../../../types/markets/markets.ts";
import { markets as api } from "../api.ts";
import { MARKET_LIMITS, type MarketLimits } from "../limits.ts";
import { type FrozenMarkets, freezeMarkets } from "./frozen_markets.ts";
import { findListingsError, findMarketsError, MARKETS_GENESIS_ADVICE } from "./genesis_markets.ts";
import { MarketBlock } from "./market_block.ts";
import { MarketExecutor } from "./market_executor.ts";
import { createMarketsReader } from "./market_reader.ts";
import { MarketsState } from "./markets_state.ts";
import { addAsset, addMarket } from "./venue_executor.ts";

/** X8: the height and parameters with which a chain that began without markets gets them. */
export type MarketsSwitch = Activation<MarketParameters>;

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
    genesisAdvice: MARKETS_GENESIS_ADVICE,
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
  const activation = context.planned() ?? context.configured;
  assert(activation !== undefined, "X8: markets are opened at their activation");
  const { batch, undo, seed } = ledger;
  const markets = new MarketsState({ parameters: activation.parameters, limits, batch, undo, seed });
  return {
    tables: markets.tables,
    meta: markets.meta,
    tableSizes: () => markets.tableSizes(),
    activate() {
      markets.openVenue();
      // X63
      for (const admission of genesis.listings?.assets ?? []) addAsset(ledger, markets, admission);
      for (const listing of genesis.listings?.markets ?? []) addMarket(markets, listing);
    },
    rebuild: () => markets.rebuild(),
    inherit: (_, lastHeight) => markets.rebaseHeights(lastHeight),
    freeze: () => freezeMarkets(ledger, markets),
    start: (reader) => start(context, markets, reader),
  };
}

function start({ state: ledger, genesis }: LegacyContext<MarketParameters>, markets: MarketsState, reader: TransactionReader): ModuleHooks {
  const executor = new MarketExecutor({ ledger, state: markets, reader, parameters: genesis.parameters });
  const block = new MarketBlock(markets);
  return {
    service: createMarketsReader(markets, markets.book),
    reservedAccount: MARKETS_ACCOUNT,
    operations: executor,
    beginBlock: (context) => block.begin(context),
    setContext: (context) => executor.setContext(context),
    endBlock: () => block.finish(),
    takeEvents: () => block.takeEvents(),
  };
}
