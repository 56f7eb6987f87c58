/** Plays a strategy on one ledger with small limits, beside the model. Each round is one block, in the order that the attacker wants. */

import type { SimulatedModule } from "../../../../../chaos/module_sim.ts";
import { assert } from "../../../../../types/assert.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { decodeMarketEvents, type MarketEvent } from "../../../../types/markets/market_event.ts";
import type { MarketsReader } from "../../../../types/markets/markets.ts";
import { comparedGenesis, FULL_LIMITS, marketFiguresOf, TRADERS, VENUE } from "../compared_chain.ts";
import { describeCode, ModelledChain } from "../modelled_chain.ts";
import {
  fundingOf,
  listingOf,
  type PlayedRound,
  type Round,
  type Setting,
  STRATEGY_LIMITS,
  type Strategy,
  send,
  UNIT,
} from "./strategy.ts";

export interface PlayOptions {
  readonly version: number;
  /** X61: whether clients follow the changed levels, or only the events. Nodes stream both in either version. */
  readonly hasDepthStream: boolean;
  readonly modules: readonly SimulatedModule[];
}

export interface Play {
  readonly harms: readonly string[];
  /** The first difference between the ledger and the model. */
  readonly difference: string | undefined;
}

const LIMITS = { ...FULL_LIMITS, markets: { ...FULL_LIMITS.markets, ...STRATEGY_LIMITS } };
const BLOCK_MS = 10;
const DEPTH = 100;

export function playOnLedger(strategy: Strategy, { version, hasDepthStream, modules }: PlayOptions): Play {
  const both = new ModelledChain({ genesis: comparedGenesis({ hasDeposits: false, version }), limits: LIMITS, modules });
  const [maker, attacker, buyer, seller] = TRADERS as [AccountId, AccountId, AccountId, AccountId];
  const terms = { parameters: marketFiguresOf(VENUE), base: 1, quote: 2, market: 1, otherMarket: 2 };
  const setting: Setting = { version, maker, attacker, buyer, seller, ...terms };
  const { market, base, quote } = setting;
  let difference: string | undefined;

  function play(round: Round): PlayedRound {
    const { result, difference: found } = both.run({ afterMs: BLOCK_MS, ...round }, { hasDryRun: false, comparesRoot: true });
    difference ??= found;
    const { markets, ledger } = both.chain;
    const book = markets.book({ market, depth: DEPTH });
    assert(book !== undefined, "the strategy's market is open");
    const events = decodeMarketEvents(result.events?.bytes ?? new Uint8Array(0)) ?? [];
    const codes = result.receipts.map(({ operationCodes }) => operationCodes.map(describeCode));
    const streamedPrices = new Set(hasDepthStream ? changedPrices(markets, market) : pricesIn(events, market));
    return { height: ledger.height, codes, events, book, streamedPrices };
  }

  const admitted = [
    { type: "assetAdmit", asset: base, grainDigits: 0, unit: 0 },
    { type: "assetAdmit", asset: quote, grainDigits: 0, unit: UNIT },
  ] as const;
  const prepared = [{ open: [send(VENUE, ...admitted, ...listingOf(setting))] }, fundingOf(setting)].map(play);
  for (const code of prepared.flatMap(({ codes }) => codes.flat())) assert(code === "ok", "the strategy's accounts are funded");
  const played = strategy.rounds(setting).map(play);
  return { harms: strategy.findHarms(played, setting, both.chain.markets), difference };
}

const pricesIn = (events: readonly MarketEvent[], market: number): readonly number[] =>
  events.flatMap((event) => (event.type !== "market" && event.market === market ? [event.price] : []));

function changedPrices(markets: MarketsReader, wanted: number): readonly number[] {
  const prices: number[] = [];
  markets.forEachChangedLevel((market, _isSell, { price }) => {
    if (market === wanted) prices.push(price);
  });
  return prices;
}
