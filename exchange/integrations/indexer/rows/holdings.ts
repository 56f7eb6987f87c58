/** Reads spot balances, margin balances and positions from the records that a block has changed. */

import type { EntryStore } from "../../../../ledger/modules/entry_store.ts";
import type { LedgerObserver } from "../../../../ledger/observer.ts";
import { idText } from "../../../../ledger/tables/record_layout.ts";
import { recordOffset } from "../../../../ledger/tables/record_table.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { Holding, SubaccountId } from "../../../../types/markets/terms.ts";
import { margin } from "../../../modules/margin/api.ts";
import { wordsOf } from "../../../modules/margin/state/row.ts";
import { HOLDING } from "../../../modules/markets/state/market_layout.ts";
import type { MarketsReader } from "../../../types/markets/markets.ts";
import type { RowContext } from "./context.ts";
import { activeOf, marketsOf } from "./modules.ts";
import { TableWatch } from "./table_watch.ts";

interface Money extends SubaccountId {
  readonly asset: number;
  readonly grains: number;
}

export interface Position extends SubaccountId {
  readonly market: number;
  /** Negative for a short. */
  readonly lots: number;
  readonly cost: number;
}

/** Among the markets' tables. */
const HOLDINGS_AT = 3;
const KEY = wordsOf(margin.tables.positions.key);
const ACCOUNT = wordsOf(margin.tables.accounts.value);
const POSITION = wordsOf(margin.tables.positions.value);

export class Holdings {
  readonly #observer: LedgerObserver;
  readonly #spot = new TableWatch<Money>();
  readonly #cash = new TableWatch<Money>();
  readonly #positions = new TableWatch<Position>();

  constructor(observer: LedgerObserver) {
    this.#observer = observer;
  }

  /** Call it after the block's trades are noted, because only those show what has changed on other shards. */
  readSpot({ ledger, terms, balances, holderAt }: RowContext): void {
    const markets = marketsOf(ledger);
    const table = this.#observer.marketTables()[HOLDINGS_AT];
    if (markets === undefined || table === undefined) return;
    const { before, after } = this.#spot.take(table, (slot) => {
      const grains = table.integer(slot, HOLDING.free) + table.integer(slot, HOLDING.reserved);
      return grains === 0
        ? undefined
        : { ...holderAt(table.word(slot, HOLDING.subaccount)), asset: table.word(slot, HOLDING.asset), grains };
    });
    for (const money of [...before, ...after]) balances.change("spot", money, terms.traded(money.asset));
    for (const change of balances.changes) {
      if (change.book !== "spot") continue;
      const { holder, asset } = change;
      const held = markets.sharding?.holdingsOf(holder) ?? [
        markets.holding({ owner: holder.owner, number: holder.number, asset: asset.id }),
      ];
      const grains = held.reduce((sum, each) => (each?.asset === asset.id ? sum + each.free + each.reserved : sum), 0);
      change.balance = BigInt(grains) * terms.traded(asset.id).grain;
      // Deposits and withdrawals of spot funds have no event.
      change.transferred = change.balance - change.before - change.traded - change.fees;
    }
  }

  /** A margin balance is cash plus the signed cost of the positions, so it moves by realised profit. Returns the changed positions. */
  readMargin({ ledger, terms, balances, batch }: RowContext): readonly Position[] {
    const accounts = this.#observer.storeOf(margin.id, "accounts");
    const positions = this.#observer.storeOf(margin.id, "positions");
    if (accounts === undefined || positions === undefined || activeOf(ledger, margin) === undefined) return [];
    function add(holder: SubaccountId, id: number, grains: number): void {
      const asset = terms.traded(id);
      balances.change("margin", holder, asset).balance += BigInt(grains) * asset.grain;
    }
    function put(position: Position, sign: 1 | -1): void {
      const { owner: account, number: subaccount, lots, cost } = position;
      const { id, symbol, quote, size } = terms.market(position.market);
      add(position, quote.id, sign * Math.sign(lots) * cost);
      batch.positions.set(`${account} ${subaccount} ${id}`, {
        account,
        subaccount,
        market: symbol,
        market_id: id,
        size: sign < 0 ? "0" : size(lots),
        cost: sign < 0 ? "0" : quote.format(cost),
        asset: quote.symbol,
      });
    }
    const cash = this.#cash.take(accounts.table, (slot) => cashAt(accounts, slot), accounts.layout.recordsPerEntry);
    for (const money of cash.before) add(money, money.asset, -money.grains);
    for (const money of cash.after) add(money, money.asset, money.grains);
    const { before, after } = this.#positions.take(
      positions.table,
      (slot) => positionAt(positions, slot),
      positions.layout.recordsPerEntry,
    );
    for (const position of before) put(position, -1);
    for (const position of after) put(position, 1);
    return after;
  }
}

/** The holdings of all subaccounts, on all shards. */
export function* allHoldingsOf(markets: MarketsReader | undefined): Generator<readonly [SubaccountId, Holding]> {
  for (let slot = 1; markets !== undefined; slot++) {
    const holder = markets.subaccountAt(slot);
    if (holder === undefined) return;
    const subaccount = markets.subaccount(holder);
    if (subaccount?.slot !== slot) continue;
    for (const holding of markets.sharding?.holdingsOf(holder) ?? subaccount.holdings) yield [holder, holding];
  }
}

const wordAt = (store: EntryStore, slot: number, word: number): number => store.word(slot, store.layout.value + word);
const integerAt = (store: EntryStore, slot: number, word: number): number =>
  wordAt(store, slot, word) + 2 ** 32 * wordAt(store, slot, word + 1);
const ownerAt = ({ table }: EntryStore, slot: number): AccountId => idText(table.words(slot), recordOffset(slot));

function cashAt(store: EntryStore, slot: number): Money | undefined {
  if (!store.isUsed(slot)) return undefined;
  const grains = integerAt(store, slot, ACCOUNT.cash) - integerAt(store, slot, ACCOUNT.debt);
  return { owner: ownerAt(store, slot), number: store.word(slot, KEY.subaccount), asset: wordAt(store, slot, ACCOUNT.asset), grains };
}

function positionAt(store: EntryStore, slot: number): Position | undefined {
  const lots = store.isUsed(slot) ? wordAt(store, slot, POSITION.long) - wordAt(store, slot, POSITION.short) : 0;
  if (lots === 0) return undefined;
  const cost = integerAt(store, slot, POSITION.cost);
  return { owner: ownerAt(store, slot), number: store.word(slot, KEY.subaccount), market: store.word(slot, KEY.market), lots, cost };
}
