/** A subaccount's rows of the tables `tallies` and `trips` in memory. A market's step reads them at its first fill, and writes them once, at
 *  its end. */

import { readInteger, writeInteger } from "../../../../ledger/bank/amounts.ts";
import { equityOf } from "../../margin/state/service.ts";
import { guards } from "../api.ts";
import { DAY_MS } from "../wire/limits.ts";
import { type GuardsContext, ROWS_MAX, type Step } from "./context.ts";
import { Counts } from "./counts.ts";
import { cycleLossOf, recentCostOf } from "./cycles.ts";
import { bounded, drained, leftMsOf, wordsAt } from "./numbers.ts";
import { TRIPS_WORDS } from "./round_trips.ts";

const { value: LAYOUT } = guards.tables.tallies;
const AT = wordsAt(LAYOUT.offsets);
const KEY = new Uint32Array(2);
const WORDS = new Uint32Array(LAYOUT.words);
const TRIPS = new Uint32Array(TRIPS_WORDS);

export class Tally {
  slot = 0;
  asset = 0;
  /** Its place in the table; 0 if it has none yet. */
  entry = 0;
  counts = new Counts();
  peer = 0;
  lead = 0;
  /** What it has bought from its peer, less what it has sold. */
  bought = 0;
  washPeer = 0;
  washTillMs = 0;
  frontRuns = 0;

  /** The rest holds for one step. -1: not looked up yet. */
  limit = -1;
  #hasOwnLimit = false;
  #leastUnits = 0;
  /** X548: its money in the quote asset at the beginning of a spot market's step. -1: not looked up. */
  #money = -1;
  isPaused = false;
  /** The count that starts a pause at the end of the step; 0: none. */
  pausingLoss = 0;
  trial = 0;
  trialCounts = new Counts();
  /** The spot market whose round trips `counts` has, and their place in the table; 0: none. */
  #market = 0;
  #tripsEntry = 0;
  /** X546: as of the beginning of the step; 0 in a contract. */
  cycleLoss = 0;
  /** X56: the lots that it has taken in one direction, negative if sold, their first price, and the number of that fill. */
  taken = 0;
  takenPrice = 0;
  takenAt = 0;
  reversalGain = 0;

  /** As of the block's time. */
  load({ tables, block: { timeMs }, markets, parameters }: GuardsContext, slot: number, asset: number): this {
    KEY[0] = this.slot = slot;
    KEY[1] = this.asset = asset;
    this.entry = tables.tallies.find(KEY, 0);
    if (this.entry === 0) WORDS.fill(0);
    else tables.tallies.readValue(this.entry, WORDS, 0);
    const leftMs = leftMsOf(readInteger(WORDS, AT.countMs), timeMs);
    this.counts.net = countAt(AT.lost, leftMs) - countAt(AT.gained, leftMs);
    this.counts.gross = countAt(AT.gross, leftMs);
    this.counts.trips = countAt(AT.trips, leftMs);
    this.counts.own = countAt(AT.own, leftMs);
    if (WORDS[AT.day] !== Math.floor(timeMs / DAY_MS)) {
      WORDS.fill(0, AT.peer, AT.washTillMs);
      WORDS[AT.frontRuns] = 0;
    }
    this.peer = WORDS[AT.peer] as number;
    this.lead = readInteger(WORDS, AT.lead);
    this.bought = readInteger(WORDS, AT.bought) - readInteger(WORDS, AT.sold);
    this.washPeer = WORDS[AT.washPeer] as number;
    this.washTillMs = readInteger(WORDS, AT.washTillMs);
    this.frontRuns = WORDS[AT.frontRuns] as number;
    const limits = tables.limits.count === 0 ? 0 : tables.limits.find(KEY, 0);
    const ownUnits = limits === 0 ? 0 : tables.limits.word(limits, 0);
    this.#hasOwnLimit = ownUnits > 0;
    this.#leastUnits = ownUnits || parameters.lossUnitsMin;
    this.limit = this.#money = -1;
    this.isPaused = markets.pausedTillMsOf(slot) > markets.deadlineTimeMs();
    this.counts.lots = this.pausingLoss = this.trial = this.taken = this.reversalGain = this.#market = this.cycleLoss = 0;
    return this;
  }

  /** Call after `load` in the step of a spot market. */
  loadTrips(context: GuardsContext, market: number): void {
    const { trips } = context.tables;
    const { bought, sold } = this.counts;
    bought.lots = bought.value = sold.lots = sold.value = 0;
    this.cycleLoss = cycleLossOf(context, this.slot, this.asset);
    if (context.changes.spotLimitsAtCost && !this.#hasOwnLimit) this.#money = context.markets.guarding.holdingOf(this.slot, this.asset);
    KEY[0] = this.slot;
    KEY[1] = this.#market = market;
    this.#tripsEntry = trips.find(KEY, 0);
    if (this.#tripsEntry === 0) TRIPS.fill(0);
    else trips.readValue(this.#tripsEntry, TRIPS, 0);
    this.counts.market.read(TRIPS, context.block.timeMs);
  }

  /** In a full table a new row lasts for one step. */
  store({ tables: { tallies, trips }, block: { timeMs } }: GuardsContext): void {
    const { counts } = this;
    KEY[0] = this.slot;
    if (this.#market !== 0 && (this.#tripsEntry !== 0 || trips.count < ROWS_MAX.tallies)) {
      KEY[1] = this.#market;
      counts.market.write(TRIPS, timeMs);
      trips.writeValue(this.#tripsEntry || trips.insert(KEY, 0), TRIPS, 0);
    }
    if (this.entry === 0 && tallies.count >= ROWS_MAX.tallies) return;
    writeInteger(WORDS, AT.lost, Math.max(0, counts.net));
    writeInteger(WORDS, AT.gained, Math.max(0, -counts.net));
    writeInteger(WORDS, AT.gross, counts.gross);
    writeInteger(WORDS, AT.trips, counts.trips);
    writeInteger(WORDS, AT.own, counts.own);
    writeInteger(WORDS, AT.countMs, timeMs);
    WORDS[AT.day] = Math.floor(timeMs / DAY_MS);
    WORDS[AT.peer] = this.peer;
    writeInteger(WORDS, AT.lead, this.lead);
    writeInteger(WORDS, AT.bought, Math.max(0, this.bought));
    writeInteger(WORDS, AT.sold, Math.max(0, -this.bought));
    writeInteger(WORDS, AT.washTillMs, this.washTillMs);
    WORDS[AT.washPeer] = this.washPeer;
    WORDS[AT.frontRuns] = this.frontRuns;
    KEY[1] = this.asset;
    tallies.writeValue(this.entry || tallies.insert(KEY, 0), WORDS, 0);
  }

  /** X68: whether a count of `loss` is above its limit. `unit` is that of its asset. */
  isAboveLimit(step: Step, loss: number, unit: number): boolean {
    // The worth takes a loop to find, and most counts stay below the least limit.
    if (loss <= this.#leastUnits * unit) return false;
    return loss > (this.limit < 0 ? this.#findLimit(step, unit) : this.limit);
  }

  /** X548: the limit that the `proceeds` of this step's sales allow, so that any holding can be sold. It is 0 where they do not count. */
  saleLimitOf(proceeds: number): number {
    return this.#money < 0 ? 0 : Math.floor((this.#money + proceeds) / 10);
  }

  /** X256: with half of its limit used in a contract, its orders may soon be refused. */
  isNearLimit(step: Step, unit: number): boolean {
    return step.context.changes.exposedFunding && this.isAboveLimit(step, 2 * this.counts.loss, unit);
  }

  #findLimit({ context, framed }: Step, unit: number): number {
    return framed(() => this.limitOf(context, unit));
  }

  limitOf(context: GuardsContext, unit: number): number {
    if (this.limit >= 0) return this.limit;
    const { margin } = context;
    if (this.#hasOwnLimit) {
      this.limit = bounded(this.#leastUnits * unit);
      return this.limit;
    }
    margin.store.sync();
    const account = margin.store.accounts[this.slot];
    const { net, loss } = this.counts;
    // Without gains against the mark, or a thief would lend it money to raise the limit.
    const worth = account?.pool.asset === this.asset ? equityOf(account) + Math.min(net, loss) : this.#spotWorthOf(context);
    const share = Math.floor(worth / 10);
    this.limit = bounded(Math.max(this.#leastUnits * unit, share));
    return this.limit;
  }

  /** X548: others set every spot price, so only money and what the subaccount has paid count. */
  #spotWorthOf(context: GuardsContext): number {
    const { guarding } = context.markets;
    if (!context.changes.spotLimitsAtCost) return guarding.spotWorthOf(this.slot, this.asset) + this.counts.loss;
    const money = this.#money < 0 ? guarding.holdingOf(this.slot, this.asset) : this.#money;
    return money + recentCostOf(context, this.slot, this.asset);
  }
}

const countAt = (word: number, leftMs: number): number => drained(readInteger(WORDS, word), leftMs);

/** The quote assets in which a subaccount has a row of `tallies`, or the markets in which it has one of `trips`. */
export function keysOf(table: GuardsContext["tables"]["tallies" | "trips"], slot: number, onRow?: () => void): readonly number[] {
  const key = Uint32Array.of(slot, 0);
  const found: number[] = [];
  for (let entry = table.seek(key, 0); entry !== 0; entry = table.next(entry)) {
    table.readKey(entry, key, 0);
    if (key[0] !== slot) break;
    onRow?.();
    found.push(key[1] as number);
  }
  return found;
}
