/** X60: a view of the markets after one height, for proofs against that height's root while execution continues
 *  (exchange/types/markets/market_proof.ts). */

import { readInteger } from "../../../../ledger/bank/amounts.ts";
import type { KernelState } from "../../../../ledger/modules/kernel_state.ts";
import { recordsOf } from "../../../../ledger/proofs/frozen_modules.ts";
import { type HashPair, recordRoot, rootOfPartitions, siblingsIn } from "../../../../ledger/proofs/state_root.ts";
import { ZERO_ROOTS } from "../../../../ledger/tables/pair_hasher.ts";
import { idWords } from "../../../../ledger/tables/record_layout.ts";
import type { FrozenTable } from "../../../../ledger/tables/record_table.ts";
import { Height } from "../../../../types/ids.ts";
import { STATE_FIELDS } from "../../../../types/markets/root_limits.ts";
import type { SubaccountId } from "../../../../types/markets/terms.ts";
import type { WholeTable } from "../../../../types/modules/table_proof.ts";
import {
  HOLDINGS_DEPTH,
  MARKET_FIELDS,
  ORDERS_DEPTH,
  type OrderProof,
  type ProvenLeaf,
  SUBACCOUNTS_DEPTH,
  type SubaccountProof,
} from "../../../types/markets/market_proof.ts";
import { HOLDING, ORDER, STATUS, SUBACCOUNT } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";

export interface FrozenMarkets extends FrozenRecords {
  readonly height: Height;
  /** SH12: `shard` is the hub when left out. */
  proveSubaccount(id: SubaccountId, shard?: number): SubaccountProof | undefined;
  /** CL60: the ledger's assets, those that are admitted, and the markets. */
  proveTerms(): Readonly<Record<"assets" | "traded" | "markets", WholeTable>>;
}

/** The tables of one shard. */
export interface FrozenRecords {
  /** The number of records that are held for proofs. */
  readonly count: number;
  /** Proves a subaccount with all of its holdings. Undefined: it was not open at that height. */
  proveSubaccount(id: SubaccountId): SubaccountProof | undefined;
  /** Undefined: the order was not open at that height, or is no longer open. */
  proveOrder(name: SubaccountId & { readonly id: number }): OrderProof | undefined;
}

/** The hub's tables. Call between blocks, when the state's tree is up to date. `aboveShards` leads from the root over `shardRoots` to the
 *  state root. */
export function freezeMarkets(
  { fields, meta, hashPair, assets: registered }: KernelState,
  markets: MarketsState,
  shardRoots: readonly Uint8Array[],
): FrozenMarkets & { readonly aboveShards: readonly Uint8Array[] } {
  const { accounts, senders, pendings, assets, builders } = fields;
  const inState = [accounts, senders, pendings, assets, fields.meta, builders, fields.markets, fields.history];
  const above = siblingsIn(inState, STATE_FIELDS.markets, hashPair);
  const { ledUpFrom, ...records } = freezeRecords(markets, { above, shardsRoot: rootOfPartitions(shardRoots, hashPair), hashPair });
  const terms = { assets: registered.table.freeze(), traded: markets.assets.table.freeze(), markets: markets.markets.table.freeze() };
  const proveTerms: FrozenMarkets["proveTerms"] = () => ({
    assets: { records: recordsOf(terms.assets), siblings: siblingsIn(inState, STATE_FIELDS.assets, hashPair) },
    traded: { records: recordsOf(terms.traded), siblings: ledUpFrom(MARKET_FIELDS.assets) },
    markets: { records: recordsOf(terms.markets), siblings: ledUpFrom(MARKET_FIELDS.markets) },
  });
  return { ...records, proveTerms, height: Height.of(meta.height), aboveShards: ledUpFrom(MARKET_FIELDS.shards) };
}

/** `above` leads from the root of these markets to the state root. */
export function freezeRecords(
  markets: MarketsState,
  {
    above,
    shardsRoot,
    hashPair,
  }: { readonly above: readonly Uint8Array[]; readonly shardsRoot: Uint8Array | undefined; readonly hashPair: HashPair },
): FrozenRecords & { ledUpFrom(field: number): readonly Uint8Array[] } {
  const subaccounts = markets.subaccounts.table.freeze();
  const holdings = markets.holdings.records.table.freeze();
  const orders = markets.orders.records.table.freeze();
  const tables = [
    ...markets.tables.map((table) => table.root()),
    recordRoot(markets.meta.bytes, hashPair),
    shardsRoot ?? (ZERO_ROOTS[0] as Uint8Array),
  ];
  const ledUpFrom = (field: number): readonly Uint8Array[] => [...siblingsIn(tables, field, hashPair), ...above];

  /** Returns the subaccount's current slot if it had the same slot at the frozen height, and 0 otherwise. */
  function findSubaccount({ owner, number }: SubaccountId): number {
    const key = new Uint32Array(SUBACCOUNT.keyWords);
    key.set(idWords(owner));
    key[SUBACCOUNT.number] = number;
    const slot = markets.subaccounts.find(key);
    if (slot === 0 || slot >= subaccounts.count) return 0;
    const record = subaccounts.record(slot);
    const isSame = key.every((word, at) => record[at] === word);
    return isSame && record[SUBACCOUNT.status] === STATUS.open ? slot : 0;
  }

  return {
    ledUpFrom,
    count: subaccounts.count + holdings.count + orders.count,
    proveOrder(name) {
      const subaccount = findSubaccount(name);
      const slot = markets.orders.find(subaccount, name.id);
      if (slot === 0 || slot >= orders.count) return undefined;
      const record = orders.record(slot);
      if (record[ORDER.subaccount] !== subaccount || readInteger(record, ORDER.id) !== name.id) return undefined;
      return {
        subaccount: leafOf(subaccounts, subaccount, SUBACCOUNTS_DEPTH),
        subaccountCount: subaccounts.count,
        subaccountsSiblings: ledUpFrom(MARKET_FIELDS.subaccounts),
        order: leafOf(orders, slot, ORDERS_DEPTH),
        orderCount: orders.count,
        ordersSiblings: ledUpFrom(MARKET_FIELDS.orders),
      };
    },
    proveSubaccount(id) {
      const slot = findSubaccount(id);
      if (slot === 0) return undefined;
      const own: ProvenLeaf[] = [];
      let next = subaccounts.record(slot)[SUBACCOUNT.holding] as number;
      for (; next !== 0; next = holdings.record(next)[HOLDING.next] as number) own.push(leafOf(holdings, next, HOLDINGS_DEPTH));
      return {
        subaccount: leafOf(subaccounts, slot, SUBACCOUNTS_DEPTH),
        subaccountCount: subaccounts.count,
        holdings: own,
        holdingCount: holdings.count,
        subaccountsSiblings: ledUpFrom(MARKET_FIELDS.subaccounts),
        holdingsSiblings: ledUpFrom(MARKET_FIELDS.holdings),
      };
    },
  };
}

/** A record with its siblings up to the full depth of its list. */
function leafOf(table: FrozenTable, slot: number, depth: number): ProvenLeaf {
  const near = table.siblings(slot);
  const siblings = [...near, ...ZERO_ROOTS.slice(near.length, depth)];
  return { slot, record: new Uint8Array(table.record(slot).buffer), siblings };
}
