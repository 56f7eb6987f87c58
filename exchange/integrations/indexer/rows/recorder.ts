/** Turns the blocks that a ledger executes into rows. The rows of a block depend only on the chain, and not on where the recorder began. */

import type { MovementLog } from "../../../../ledger/bank/movement_log.ts";
import type { LedgerReader } from "../../../../node/modules/service.ts";
import type { ExecutionResult } from "../../../../types/application.ts";
import { assert } from "../../../../types/assert.ts";
import { symbols } from "../../../../types/assets/symbols.ts";
import type { SubaccountId } from "../../../../types/markets/terms.ts";
import { custody } from "../../../modules/custody/api.ts";
import { margin } from "../../../modules/margin/api.ts";
import type { BookingJournal } from "../../../modules/margin/wire/journal.ts";
import { decodeMarketEvents } from "../../../types/markets/market_event.ts";
import type { Batch } from "../database/batch.ts";
import { Balances } from "./balances.ts";
import type { RowContext } from "./context.ts";
import { noteAdjustments, noteCollection, noteContractStats, noteFundWithdrawal, noteMarginTransfer } from "./contracts.ts";
import { allHoldingsOf, Holdings } from "./holdings.ts";
import { noteLiquidations } from "./liquidations.ts";
import { activeOf, eventsOf, marketsOf } from "./modules.ts";
import { remember, Terms } from "./terms.ts";
import { noteFill, noteTrading } from "./trading.ts";
import { noteCustody, noteMovements } from "./transfers.ts";

const MINUTE_MS = 60_000;

export class Recorder {
  readonly #kept: Omit<RowContext, "batch" | "holderAt">;
  readonly #holdings: Holdings;
  readonly #movements: Pick<MovementLog, "take">;
  #minute: number;

  /** Reads the whole state, and writes it into `opening` as the rows of genesis. */
  constructor(ledger: LedgerReader, opening: Batch) {
    const observer = ledger.query("observer");
    const terms = new Terms(ledger);
    const balances = new Balances();
    this.#kept = { ledger, terms, balances, uncollected: new Map() };
    this.#holdings = new Holdings(observer);
    this.#movements = observer.follow(() => journalOf(ledger)?.begin());
    this.#minute = minuteOf(ledger);
    const context = this.#beginBlock(opening);
    noteCeilings(context);
    for (const { account, asset, creditsPosted, debitsPosted } of observer.accounts())
      balances.change("wallet", { owner: account, number: 0 }, terms.asset(asset)).balance = creditsPosted - debitsPosted;
    for (const [holder, { asset }] of allHoldingsOf(marketsOf(ledger))) balances.change("spot", holder, terms.traded(asset));
    this.#holdings.readSpot(context);
    for (const position of this.#holdings.readMargin(context)) {
      const { market, lots, cost } = position;
      const price = Math.round(cost / Math.abs(lots) / terms.market(market).tickValue);
      noteFill(context, position, { market, kind: "opening", lots, price, fee: 0, profit: 0 });
    }
    for (const change of balances.changes) change.transferred = change.balance;
    noteAdjustments(context);
    balances.flush(opening);
  }

  /** Call it after each block, before the next one runs. */
  record({ events, moduleEvents = [] }: ExecutionResult, batch: Batch): void {
    const context = this.#beginBlock(batch);
    const { ledger, terms, balances } = context;
    terms.readListings();
    if (ledger.modules.upgrades.last?.plan.height === ledger.height || moduleEvents.some(({ module }) => module === symbols.id))
      noteSymbols(context);
    noteCeilings(context);
    const movements = this.#movements.take();
    const bookings = journalOf(ledger)?.take() ?? [];
    const marketEvents = events === undefined ? [] : decodeMarketEvents(events.bytes);
    assert(marketEvents !== undefined, "the ledger's own events decode");
    const marginEvents = eventsOf(ledger, margin, moduleEvents);
    noteMovements(context, movements);
    for (const event of eventsOf(ledger, custody, moduleEvents)) noteCustody(context, event);
    noteTrading(context, marketEvents, bookings);
    for (const event of marginEvents) {
      if (event.name === "feesCollected") noteCollection(context, event, movements);
      else noteMarginTransfer(context, event);
    }
    noteLiquidations(context, marginEvents, bookings);
    noteAdjustments(context);
    if (minuteOf(ledger) !== this.#minute) noteContractStats(context);
    this.#minute = minuteOf(ledger);
    this.#holdings.readSpot(context);
    this.#holdings.readMargin(context);
    for (const event of marginEvents) if (event.name === "fundWithdrawn") noteFundWithdrawal(context, event);
    balances.flush(batch);
  }

  #beginBlock(batch: Batch): RowContext {
    const { ledger } = this.#kept;
    batch.beginBlock(ledger.query("timeMs"));
    const markets = marketsOf(ledger);
    const holders = new Map<number, SubaccountId>();
    const holderAt = (slot: number) => holders.get(slot) ?? remember(holders, slot, markets?.subaccountAt(slot) as SubaccountId);
    return { ...this.#kept, batch, holderAt };
  }
}

const minuteOf = (ledger: LedgerReader): number => Math.floor(ledger.query("timeMs") / MINUTE_MS);
const journalOf = (ledger: LedgerReader) => activeOf(ledger, margin) && (ledger.service(margin.name) as BookingJournal);

function noteCeilings({ terms, batch }: RowContext): void {
  for (const { market, ceiling } of terms.takeCovered()) {
    const { symbol, price, quote } = terms.market(market);
    batch.append("ceilings", { market: symbol, market_id: market, ceiling: price(ceiling), asset: quote.symbol });
  }
}

/** Balances and positions get an asset's new symbol. The history keeps the one of its time. */
function noteSymbols({ terms, batch }: RowContext): void {
  for (const { id, before, symbol } of terms.readSymbols()) {
    batch.updates.push(
      { sql: "UPDATE balances SET asset = $1 WHERE asset_id = $2", values: [symbol, id] },
      { sql: "UPDATE positions SET asset = $1 WHERE asset = $2", values: [symbol, before] },
    );
  }
}
