/** The markets' part of the state root: records laid out from the documented layouts (exchange/modules/markets/state/market_layout.ts), hashed by @chainsafe/ssz. Shares no
 *  code with `ledger/`. */

import { ContainerType, ListCompositeType } from "@chainsafe/ssz";
import { type Field, layOut, leaf, record } from "../../../../chaos/workload/ledger_model_root.ts";
import { sha256 } from "../../../../crypto/hashes.ts";
import { toHex } from "../../../../types/bytes.ts";
import { marketParametersCodec } from "../../../../types/genesis.ts";
import { MARKET_STATES } from "../../../../types/markets/terms.ts";
import type { MarketsModel } from "./model.ts";
import type { ModelHolding, ModelMarket, ModelOrder, ModelQuoteNumber, ModelSubaccount } from "./model_records.ts";
import type { ModelSlots } from "./model_rows.ts";

const stateType = new ContainerType({
  assets: new ListCompositeType(leaf, 2 ** 16),
  markets: new ListCompositeType(leaf, 2 ** 16),
  subaccounts: new ListCompositeType(leaf, 2 ** 26),
  holdings: new ListCompositeType(leaf, 2 ** 28),
  orders: new ListCompositeType(leaf, 2 ** 22),
  agents: new ListCompositeType(leaf, 2 ** 28),
  meta: record,
});

const NEXT_FREE_AT = 120;
const OPEN: Field = [124, 4, 1];
const QUOTE_NUMBER_TAG = 2 ** 31;
const CLAMPED = 512;
const RIGHTS = { none: 0, cancel: 1, trade: 2 } as const;
const MODES = { limit: 0, immediateOrCancel: 2, fillOrKill: 4, postOnly: 8, quote: 256 } as const;

export function rootOfMarkets(model: MarketsModel): Uint8Array {
  const { meta, ...tables } = recordsOfMarkets(model);
  const leaves = Object.entries(tables).map(([name, records]) => [name, records.map((each) => record.hashTreeRoot(each))]);
  return stateType.hashTreeRoot({ ...(Object.fromEntries(leaves) as typeof tables), meta });
}

/** The records of each table by slot, and the markets' own record. */
export function recordsOfMarkets(model: MarketsModel) {
  const { assets, markets, subaccounts, holdings, quoteNumbers, agents, orders, closed, slots } = model;
  const slotOf = (name: string): number => subaccounts.get(name)?.slot ?? 0;
  const formerOwner = (slot: number): readonly Field[] => {
    const former = closed.get(String(slot));
    return former === undefined
      ? []
      : [
          [0, 32, former.owner],
          [32, 4, former.number],
        ];
  };
  const agentsOf = (subaccount: string): number =>
    agents.all().filter((each) => each.subaccount === subaccount && each.rights !== "none").length;
  const last = (table: keyof typeof slots): number => slots[table].free.at(-1) ?? 0;
  return {
    assets: listed(assets.all(), ({ slot, asset, digits, unit, held }) => [
      slot,
      [[0, 4, asset], [4, 4, digits], [8, 8, unit], [32, 8, held], OPEN],
    ]),
    markets: listed(markets.all(), (market) => [market.market, marketFields(market)]),
    subaccounts: pooled(slots.subaccounts, subaccounts.all(), formerOwner, (each) => subaccountFields(each, agentsOf(each.name))),
    holdings: pooled(slots.holdings, [...holdings.all(), ...quoteNumbers.all()], none, (each) =>
      "asset" in each ? holdingFields(each, slotOf(each.subaccount)) : quoteNumberFields(each, slotOf(each.subaccount)),
    ),
    orders: pooled(slots.orders, orders.all(), none, (order) => orderFields(model, order)),
    agents: pooled(slots.agents, agents.all(), none, ({ key, owner, number, rights, market, till }) => [
      ...([
        [0, 32, key],
        [32, 32, owner],
        [64, 4, number],
        [68, 4, RIGHTS[rights]],
        [72, 4, market],
        [80, 8, till],
      ] as const),
    ]),
    meta: layOut([
      [0, 32, toHex(sha256(marketParametersCodec.encode(model.parameters)))],
      [48, 8, model.halt.atMs],
      [56, 8, model.halt.untilMs],
      [64, 8, model.place],
      ...([
        [80, 4, last("subaccounts")],
        [84, 4, last("holdings")],
        [88, 4, last("orders")],
        [92, 4, last("agents")],
      ] as const),
    ]),
  };
}

function marketFields({ base, quote, lot, tickValue, state, batchMs, auctionAtMs, minutes }: ModelMarket): readonly Field[] {
  return [
    [0, 4, base],
    [4, 4, quote],
    [8, 8, lot],
    [16, 8, tickValue],
    [32, 4, MARKET_STATES[state]],
    [48, 4, batchMs],
    [56, 8, auctionAtMs],
    [64, 4, minutes.minute],
    [68, 4, minutes.mean],
    [72, 16, minutes.weights],
    [88, 16, minutes.weighted],
    [104, 4, minutes.minuteBefore],
    [108, 4, minutes.meanBefore],
    OPEN,
  ];
}

function subaccountFields(subaccount: ModelSubaccount, agents: number): readonly Field[] {
  return [
    [0, 32, subaccount.owner],
    [32, 4, subaccount.number],
    [36, 4, subaccount.holding],
    [40, 4, agents],
    [48, 8, subaccount.cancelAfterMs === 0 ? subaccount.cancelAfter : 2n ** 53n + 2n * BigInt(subaccount.cancelAfterMs)],
    [56, 8, subaccount.quoted],
    [64, 8, subaccount.fromHeight],
    [72, 8, subaccount.orderUnitsMax],
    [80, 4, subaccount.deferredCancel?.market ?? 0],
    [84, 4, subaccount.deferredCancel?.sides ?? 0],
    [88, 8, subaccount.penaltyTillMs],
    [96, 4, subaccount.quoteNumber],
  ];
}

function holdingFields({ asset, next, period, volume, volumeBefore, free, reserved }: ModelHolding, subaccount: number): readonly Field[] {
  return [
    [0, 4, subaccount],
    [4, 4, asset],
    [8, 4, next],
    [12, 4, period],
    [16, 8, volume],
    [24, 8, volumeBefore],
    [32, 8, free],
    [40, 8, reserved],
  ];
}

function quoteNumberFields({ market, next, number }: ModelQuoteNumber, subaccount: number): readonly Field[] {
  return [
    [0, 4, QUOTE_NUMBER_TAG + subaccount],
    [4, 4, market],
    [8, 4, next],
    [16, 8, number],
  ];
}

function orderFields(model: MarketsModel, order: ModelOrder): readonly Field[] {
  const { subaccount, subaccountSlot, id, market, side, mode, price, size, till, resting, isClamped } = order;
  const { base, quote } = model.marketOf(order);
  const holdingOf = (asset: number): number => model.holdings.get(`${subaccount}/${asset}`)?.slot ?? 0;
  return [
    ...([
      [0, 4, subaccountSlot],
      [4, 8, id],
      [12, 4, market],
      [16, 4, holdingOf(base)],
      [20, 4, holdingOf(quote)],
    ] as const),
    ...([
      [32, 4, MODES[mode] + (side === "sell" ? 1 : 0) + (isClamped ? CLAMPED : 0)],
      [36, 4, price],
      [40, 4, size],
      [48, 8, till],
      [56, 8, resting?.place ?? 0],
    ] as const),
  ];
}

const none = (): readonly Field[] => [];

/** Slot 0 is empty. */
function listed<Row>(rows: readonly Row[], laidOut: (row: Row) => readonly [slot: number, fields: readonly Field[]]): Uint8Array[] {
  const records = new Map(rows.map(laidOut));
  return Array.from({ length: rows.length + 1 }, (_, slot) => layOut(records.get(slot) ?? []));
}

/** A free record is zero, except for the link to the previously freed one and what its table leaves in it. */
function pooled<Row extends { readonly slot: number }>(
  { free, count }: ModelSlots,
  rows: readonly Row[],
  leftIn: (slot: number) => readonly Field[],
  fieldsOf: (row: Row) => readonly Field[],
): Uint8Array[] {
  const taken = new Map(rows.map((row) => [row.slot, row]));
  const before = new Map(free.map((slot, index) => [slot, free[index - 1] ?? 0]));
  return Array.from({ length: count + 1 }, (_, slot) => {
    const row = taken.get(slot);
    const fields: readonly Field[] =
      row === undefined ? [...leftIn(slot), [NEXT_FREE_AT, 4, before.get(slot) ?? 0]] : [...fieldsOf(row), OPEN];
    return layOut(slot === 0 ? [] : fields);
  });
}
