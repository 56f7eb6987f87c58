/** X234: the hours of each perpetual, and the funding of each position by hour. Funding accrues every second and is settled only when a
 *  position is booked (X32). So nothing is written at the end of an hour: a booking divides what it settles among the hours since the last
 *  one, and a reader does the same for what is not yet settled. */

import type { DatabaseSync } from "node:sqlite";
import { fromHex } from "../../../../types/bytes.ts";
import type { SubaccountId } from "../../../../types/markets/terms.ts";
import { parseEventPosition } from "../../../../types/rpc/values.ts";
import { cursorOf, type HistoryFilter, SCANNED_MAX } from "../../markets/node/history_range.ts";
import { type ContractHour, type FundingPayment, HOUR_MS } from "../wire/history_routes.ts";
import type { ContractSample, MarginBlock } from "./block_notes.ts";

/** `funding_sum` is that at the end of the hour, as a decimal text. A position has a row of `funding` in the hour of its last booking. */
export const FUNDING_SCHEMA = `
  CREATE TABLE hours (market INTEGER NOT NULL, hour INTEGER NOT NULL, open INTEGER NOT NULL, high INTEGER NOT NULL, low INTEGER NOT NULL,
    close INTEGER NOT NULL, funding_sum TEXT NOT NULL, rate REAL NOT NULL, open_interest INTEGER NOT NULL, is_partial INTEGER NOT NULL,
    PRIMARY KEY (market, hour)) WITHOUT ROWID;
  CREATE TABLE funding (owner BLOB NOT NULL, subaccount INTEGER NOT NULL, hour INTEGER NOT NULL, market INTEGER NOT NULL,
    paid INTEGER NOT NULL, size INTEGER NOT NULL, PRIMARY KEY (owner, subaccount, hour, market)) WITHOUT ROWID;
  CREATE INDEX funding_by_hour ON funding (hour);`;

/** A position that has not changed since its contract's funding sum was `fundingSum`, and that owes `owed` scaled base units for this
 *  time. */
export interface Accrual {
  readonly market: number;
  readonly size: number;
  readonly fundingSum: bigint;
  readonly owed: number;
}

interface Part extends Pick<FundingPayment, "market" | "paid" | "size"> {
  readonly hour: number;
}

/** `hour` is the present one. Of those before `firstHour` the file lacks something. */
interface Hours {
  readonly firstHour: number;
  readonly hour: number;
}

type Account = { readonly bytes: Uint8Array; readonly number: number };

const ROWS_FORGOTTEN_AT_ONCE = 256;

const hourOf = (timeMs: number): number => Math.floor(timeMs / HOUR_MS);
/** The first hour that is known from its start. */
export const firstHourOf = (knownFromMs: number): number => (knownFromMs === 0 ? 0 : hourOf(knownFromMs) + 1);

export class FundingStore {
  readonly #statements: ReturnType<typeof prepareStatements>;

  constructor(database: DatabaseSync) {
    this.#statements = prepareStatements(database);
  }

  /** `isResumed`: the block follows a gap. */
  write(block: MarginBlock, { isResumed, firstHour }: { readonly isResumed: boolean; readonly firstHour: number }): void {
    const hour = hourOf(block.timeMs);
    for (const sample of block.samples) this.#addSample(sample, { hour, isResumed });
    for (const own of Map.groupBy(block.bookings, ({ slot, market }) => `${slot}/${market}`).values()) {
      const [first, ...later] = own;
      const account = first && block.accounts.get(first.slot);
      const last = own.at(-1);
      if (first === undefined || last === undefined || account === undefined) continue;
      const { market, startPosition: size, funding: owed } = first;
      const fundingSum = (BigInt(first.sumWhole) << 32n) + BigInt(first.sumFraction);
      for (const part of this.#partsOf(account, { market, size, fundingSum, owed }, { firstHour, hour })) {
        const isNow = part.hour === hour;
        const paid = isNow ? later.reduce((sum, { funding }) => sum + funding, part.paid) : part.paid;
        const held = isNow ? last.startPosition + last.lots || last.startPosition : size;
        this.#statements.addPaid.run(account.bytes, account.number, part.hour, market, paid, held);
      }
    }
  }

  /** The hour of this time was not seen to its end. */
  markPartial(timeMs: number): void {
    this.#statements.markPartial.run(hourOf(timeMs));
  }

  /** With `fromMs` the first hours from then on, otherwise the last. `timeMs` is that of the last written block. */
  hours(market: number, { fromMs, toMs, count }: HistoryFilter, timeMs: number): readonly ContractHour[] {
    const { findFirstHours, findLastHours } = this.#statements;
    const range = [market, Math.ceil((fromMs ?? 0) / HOUR_MS), hourOf(toMs ?? timeMs), count];
    const rows = fromMs === undefined ? findLastHours.all(...range).reverse() : findFirstHours.all(...range);
    return rows.map((row) => ({
      startMs: Number(row.hour) * HOUR_MS,
      open: Number(row.open),
      high: Number(row.high),
      low: Number(row.low),
      close: Number(row.close),
      ratePpb: ppbOf(row.rate),
      openInterest: Number(row.open_interest),
      isComplete: row.is_partial === 0 && Number(row.hour) < hourOf(timeMs),
    }));
  }

  /** `open` are the account's positions after the last written block, whose time is `timeMs`. The cursor is an hour and a market. */
  payments(
    { owner, number }: SubaccountId,
    filter: HistoryFilter,
    { open, timeMs, knownFromMs }: { readonly open: readonly Accrual[]; readonly timeMs: number; readonly knownFromMs: number },
  ): { readonly payments: readonly FundingPayment[]; readonly next: string | null } {
    const { findPaid, findRate } = this.#statements;
    const account = { bytes: fromHex(owner), number };
    const hours = { firstHour: firstHourOf(knownFromMs), hour: hourOf(timeMs) };
    const fromHour = Math.max(hours.firstHour, Math.ceil((filter.fromMs ?? 0) / HOUR_MS));
    const end = { hour: hourOf(filter.toMs ?? timeMs) + 1, market: 0 };
    const cursor = filter.before === undefined ? undefined : parseEventPosition(filter.before);
    const before = cursor === undefined || cursor.height >= end.hour ? end : { hour: cursor.height, market: cursor.index };
    const settled = findPaid.all(account.bytes, number, fromHour, before.hour, before.market, SCANNED_MAX) as unknown as Part[];
    const cut = settled.length === SCANNED_MAX ? settled.at(-1) : undefined;
    const accrued = open
      .flatMap((accrual) => this.#partsOf(account, accrual, hours))
      .filter((part) => part.hour >= fromHour && compare(part, before) < 0 && (cut === undefined || compare(part, cut) >= 0));
    const sums = [...Map.groupBy([...settled, ...accrued], ({ hour, market }) => `${hour}/${market}`).values()]
      .map((own) => own.reduce((sum, part) => ({ ...part, paid: sum.paid + part.paid })))
      .filter(({ paid, market }) => paid !== 0 && market === (filter.market ?? market))
      .sort((left, right) => compare(right, left));
    const page = sums.slice(0, filter.count);
    const last = sums.length > page.length ? page.at(-1) : cut;
    return {
      payments: page.map(({ hour, market, paid, size }) => ({
        startMs: hour * HOUR_MS,
        market,
        paid,
        size,
        ratePpb: ppbOf(findRate.get(market, hour)?.rate ?? 0),
      })),
      next: last === undefined ? null : cursorOf({ height: last.hour, index: last.market }),
    };
  }

  /** Returns false when no row before `firstHour` is left. */
  forgetSome(firstHour: number): boolean {
    return this.#statements.forget.run(firstHour, ROWS_FORGOTTEN_AT_ONCE).changes > 0;
  }

  #addSample(sample: ContractSample, { hour, isResumed }: { readonly hour: number; readonly isResumed: boolean }): void {
    const { market, mark, tickValue, fundingSum, openInterest } = sample;
    const { findLastSum, addSample } = this.#statements;
    const before = isResumed ? fundingSum : BigInt(String(findLastSum.get(market)?.funding_sum ?? 0));
    const rate = Number(fundingSum - before) / 2 ** 32 / (mark * tickValue);
    addSample.run(market, hour, mark, mark, mark, mark, String(fundingSum), rate, openInterest, Number(isResumed));
  }

  /** The parts add up to `owed`. What accrued before `firstHour` falls into the hour before that, which no reader lists. */
  #partsOf(account: Account, { market, size, fundingSum, owed }: Accrual, { firstHour, hour }: Hours): readonly Part[] {
    const { findBooked, findSums } = this.#statements;
    const booked = size === 0 ? hour : Number(findBooked.get(account.bytes, account.number, market)?.hour ?? 0);
    const parts: Part[] = [];
    let earlier = 0;
    for (const row of booked < hour ? findSums.all(market, Math.max(booked, firstHour - 1), hour) : []) {
      // X32: rounded against the holder.
      const total = Number(-((-BigInt(size) * (BigInt(String(row.funding_sum)) - fundingSum)) >> 32n));
      parts.push({ hour: Number(row.hour), market, size, paid: total - earlier });
      earlier = total;
    }
    return [...parts, { hour, market, size, paid: owed - earlier }];
  }
}

const compare = (left: Pick<Part, "hour" | "market">, right: Pick<Part, "hour" | "market">): number =>
  left.hour - right.hour || left.market - right.market;

/** Adding 0 turns -0 into 0. */
const ppbOf = (rate: unknown): number => Math.round(1e9 * Number(rate)) + 0;

function prepareStatements(database: DatabaseSync) {
  const prepare = (sql: string) => database.prepare(sql);
  const hoursOf = (order: string) =>
    prepare(`SELECT * FROM hours WHERE market = ? AND hour >= ? AND hour <= ? ORDER BY hour ${order} LIMIT ?`);
  return {
    addSample: prepare(`INSERT INTO hours VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET
      high = max(high, excluded.high), low = min(low, excluded.low), close = excluded.close, funding_sum = excluded.funding_sum,
      rate = rate + excluded.rate, open_interest = excluded.open_interest, is_partial = max(is_partial, excluded.is_partial)`),
    markPartial: prepare("UPDATE hours SET is_partial = 1 WHERE hour = ?"),
    findLastSum: prepare("SELECT funding_sum FROM hours WHERE market = ? ORDER BY hour DESC LIMIT 1"),
    findSums: prepare("SELECT hour, funding_sum FROM hours WHERE market = ? AND hour >= ? AND hour < ? ORDER BY hour"),
    findRate: prepare("SELECT rate FROM hours WHERE market = ? AND hour = ?"),
    findFirstHours: hoursOf("ASC"),
    findLastHours: hoursOf("DESC"),
    addPaid: prepare(
      "INSERT INTO funding VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET paid = paid + excluded.paid, size = excluded.size",
    ),
    // X90 books every position once a day, so this reads at most a day of the account's rows.
    findBooked: prepare("SELECT hour FROM funding WHERE owner = ? AND subaccount = ? AND market = ? ORDER BY hour DESC LIMIT 1"),
    findPaid: prepare(`SELECT hour, market, paid, size FROM funding
      WHERE owner = ? AND subaccount = ? AND hour >= ? AND (hour, market) < (?, ?) ORDER BY hour DESC, market DESC LIMIT ?`),
    forget: prepare(`DELETE FROM funding WHERE (owner, subaccount, hour, market) IN
      (SELECT owner, subaccount, hour, market FROM funding INDEXED BY funding_by_hour WHERE hour < ? LIMIT ?)`),
  };
}
