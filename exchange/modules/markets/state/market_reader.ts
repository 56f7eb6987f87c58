/** Answers queries about the markets (exchange/types/markets/markets.ts, X61) from the records and the book. It changes nothing. */

import { idText, idWords } from "../../../../ledger/tables/record_layout.ts";
import { recordOffset } from "../../../../ledger/tables/record_table.ts";
import { AGENT_RIGHTS, ORDER_OPTIONS } from "../../../../types/markets/market_operation.ts";
import {
  type AgentRights,
  type Book,
  type BookLevel,
  type Holding,
  MARKET_STATES,
  type Market,
  type MarketAsset,
  type MarketState,
  type Subaccount,
  type SubaccountId,
} from "../../../../types/markets/terms.ts";
import { reportsConditions } from "../../../../types/markets/versions.ts";
import type { Agent, MarketConditions, MarketsReader, OpenOrder, OrderFlags } from "../../../types/markets/markets.ts";
import { deadlineOf, heightIn, timeIn } from "./dead_mans_switch.ts";
import { AGENT, HOLDING, MARKET, MARKET_ASSET, ORDER, SUBACCOUNT } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";
import type { OrderBook } from "./order_book.ts";
import { presentParametersOf } from "./present_terms.ts";
import { Band } from "./reference.ts";
import { ORDER_FLAGS } from "./service.ts";

export function createMarketsReader(state: MarketsState, book: OrderBook): MarketsReader {
  const { assets, markets, subaccounts, holdings, orders, agents } = state;

  function findSubaccount({ owner, number }: SubaccountId): number {
    const key = new Uint32Array(SUBACCOUNT.keyWords);
    key.set(idWords(owner));
    key[SUBACCOUNT.number] = number;
    return subaccounts.find(key);
  }

  function describeMarket(market: number): Market {
    return {
      market,
      base: markets.get(market, MARKET.base),
      quote: markets.get(market, MARKET.quote),
      lot: markets.getInteger(market, MARKET.lot),
      tickValue: markets.getInteger(market, MARKET.tickValue),
      state: nameOf<MarketState>(MARKET_STATES, markets.get(market, MARKET.state)),
      ...(state.isContract(market) ? { clearing: markets.get(market, MARKET.clearing) } : {}),
    };
  }

  function describeHolding(slot: number): Holding {
    const { records } = holdings;
    return {
      asset: records.get(slot, HOLDING.asset),
      free: holdings.free(slot),
      reserved: holdings.reserved(slot),
      volume: records.getInteger(slot, HOLDING.volume),
      volumeBefore: records.getInteger(slot, HOLDING.volumeBefore),
    };
  }

  function describeOrder(slot: number): OpenOrder & OrderFlags {
    const { records } = orders;
    const flags = records.get(slot, ORDER.flags);
    return {
      market: records.get(slot, ORDER.market),
      id: records.getInteger(slot, ORDER.id),
      side: (records.get(slot, ORDER.flags) & ORDER_OPTIONS.sell) !== 0 ? "sell" : "buy",
      price: records.get(slot, ORDER.price),
      size: records.get(slot, ORDER.size),
      tillMs: records.getInteger(slot, ORDER.tillMs),
      place: records.getInteger(slot, ORDER.sequenceNumber),
      ...((flags & (ORDER_FLAGS.postOnly | ORDER_FLAGS.quote)) === ORDER_FLAGS.postOnly ? { isPostOnly: true } : {}),
      ...((flags & ORDER_FLAGS.reduceOnly) === 0 ? {} : { isReduceOnly: true }),
    };
  }

  function levelsOf(market: number, isSell: boolean, depth: number): readonly BookLevel[] {
    const levels: BookLevel[] = [];
    for (let price = book.best(market, isSell); price !== 0 && levels.length < depth; price = book.worse(market, isSell, price)) {
      levels.push({ price, ...book.totalAt(market, isSell, price) });
    }
    return levels;
  }

  function subaccountAt(slot: number): SubaccountId | undefined {
    if (slot === 0 || slot >= subaccounts.table.count) return undefined;
    const owner = idText<SubaccountId["owner"]>(subaccounts.table.words(slot), recordOffset(slot) + SUBACCOUNT.owner);
    return { owner, number: subaccounts.get(slot, SUBACCOUNT.number) };
  }

  function describeSubaccount(slot: number): Subaccount {
    const orderUnitsMax = subaccounts.getInteger(slot, SUBACCOUNT.orderUnitsMax);
    const fromHeight = subaccounts.getInteger(slot, SUBACCOUNT.fromHeight);
    const deadline = deadlineOf(subaccounts, slot);
    const held: Holding[] = [];
    for (let holding = holdings.firstOf(slot); holding !== 0; holding = holdings.next(holding)) held.push(describeHolding(holding));
    return {
      ...(subaccountAt(slot) as SubaccountId),
      slot,
      holdings: held.sort((left, right) => left.asset - right.asset),
      openOrders: orders.lists.countOf(slot),
      cancelAfter: heightIn(deadline),
      ...(timeIn(deadline) === 0 ? {} : { cancelAfterMs: timeIn(deadline) }),
      quoteNumber: state.quoteNumbers.highest(slot),
      ...(orderUnitsMax === 0 ? {} : { orderUnitsMax }),
      ...(fromHeight === 0 ? {} : { fromHeight }),
    };
  }

  const slotsOf = (count: number): readonly number[] => Array.from({ length: count }, (_, index) => index + 1);
  const isMarket = (market: number): boolean => market > 0 && market <= markets.count;

  return {
    get version() {
      return state.version;
    },
    get parameters() {
      return presentParametersOf(state);
    },
    assets: () =>
      slotsOf(assets.count).map(
        (slot): MarketAsset => ({
          asset: assets.get(slot, MARKET_ASSET.asset),
          grainDigits: assets.get(slot, MARKET_ASSET.grainDigits),
          unit: assets.getInteger(slot, MARKET_ASSET.unit),
          held: assets.getInteger(slot, MARKET_ASSET.held),
        }),
      ),
    markets: () => slotsOf(markets.count).map(describeMarket),
    market: (market) => (isMarket(market) ? describeMarket(market) : undefined),
    conditions: ({ market, timeMs }) =>
      isMarket(market) && reportsConditions(state.version) ? conditionsOf(state, market, timeMs) : undefined,
    halts: () => [...state.halts],
    book: ({ market, depth }): Book | undefined =>
      isMarket(market) ? { market, bids: levelsOf(market, false, depth), asks: levelsOf(market, true, depth) } : undefined,
    forEachChangedLevel: (visit) =>
      book.forEachChange((market, isSell, price) => visit(market, isSell, { price, ...book.totalAt(market, isSell, price) })),
    subaccount(id) {
      const slot = findSubaccount(id);
      return slot === 0 ? undefined : describeSubaccount(slot);
    },
    subaccountAt,
    holding({ asset, ...id }) {
      const subaccount = findSubaccount(id);
      const slot = subaccount === 0 ? 0 : holdings.find(subaccount, asset);
      return slot === 0 ? undefined : describeHolding(slot);
    },
    openOrders({ market, ...id }) {
      const found: OpenOrder[] = [];
      const subaccount = findSubaccount(id);
      for (let slot = orders.lists.firstOf(subaccount); slot !== 0; slot = orders.lists.next(slot)) found.push(describeOrder(slot));
      return found.filter((order) => market === undefined || order.market === market).sort((left, right) => left.id - right.id);
    },
    agent(key): Agent | undefined {
      const slot = agents.find(idWords(key));
      return slot === 0 ? undefined : describeAgent(state, slot);
    },
    agentsOf: (owner) =>
      state.agentIndex
        .slotsOf(owner)
        .map((slot) => describeAgent(state, slot))
        .sort((left, right) => left.serves.number - right.serves.number || (left.key < right.key ? -1 : 1)),
  };
}

function describeAgent({ agents, agentGrants }: MarketsState, slot: number): Agent {
  const words = agents.table.words(slot);
  return {
    key: idText(words, recordOffset(slot) + AGENT.key),
    serves: { owner: idText(words, recordOffset(slot) + AGENT.owner), number: agents.get(slot, AGENT.number) },
    rights: nameOf<AgentRights>(AGENT_RIGHTS, agentGrants.rightsOf(slot)),
    market: agents.get(slot, AGENT.market),
    tillMs: agents.getInteger(slot, AGENT.tillMs),
  };
}

function conditionsOf(state: MarketsState, market: number, timeMs: number): MarketConditions {
  const { markets } = state;
  const band = new Band();
  band.load(state, market, timeMs);
  const { reference, low, high } = band;
  const atMs = markets.getInteger(market, MARKET.auctionAtMs);
  const auction = atMs === 0 ? {} : { auction: { batchMs: markets.get(market, MARKET.batchMs), atMs } };
  return { reference, low, high, ...auction, isHalted: markets.get(market, MARKET.isHalted) !== 0 };
}

function nameOf<Name extends string>(names: Readonly<Record<Name, number>>, value: number): Name {
  return (Object.keys(names) as Name[]).find((name) => names[name] === value) as Name;
}
