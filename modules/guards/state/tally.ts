/** A row of the table `tallies` in memory. A market's step reads it at the subaccount's first fill and writes it once, at its end. */

import { readInteger, writeInteger } from "../../../ledger/bank/amounts.ts";
import { DAY_MS } from "../../../types/guards/limits.ts";
import { equityOf, mulDivFloor } from "../../margin/state/service.ts";
import { guards } from "../api.ts";
import { type GuardsContext, ROWS_MAX, type Step } from "./context.ts";

/** X68 */
const DRAIN_MS = 600_000;
/** X121: counts and sums stop here, so they stay exact. */
export const COUNT_MAX = 2 ** 51;

const { value: LAYOUT } = guards.tables.tallies;
const AT = Object.fromEntries(Object.entries(LAYOUT.offsets).map(([name, bytes]) => [name, bytes / 4])) as typeof LAYOUT.offsets;
const KEY = new Uint32Array(2);
const WORDS = new Uint32Array(LAYOUT.words);

export const bounded = (count: number): number => (Math.abs(count) <= COUNT_MAX ? count : Math.sign(count) * COUNT_MAX);

export class Tally {
  slot = 0;
  asset = 0;
  /** Its place in the table; 0 if it has none yet. */
  entry = 0;
  net = 0;
  gross = 0;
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
  isPaused = false;
  /** The count that starts a pause at the end of the step; 0: none. */
  pausingLoss = 0;
  trial = 0;
  trialNet = 0;
  trialGross = 0;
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
    const leftMs = Math.max(0, DRAIN_MS - Math.max(0, timeMs - readInteger(WORDS, AT.countMs)));
    this.net = drained(AT.lost, leftMs) - drained(AT.gained, leftMs);
    this.gross = drained(AT.gross, leftMs);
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
    this.limit = -1;
    this.isPaused = markets.pausedTillMsOf(slot) > timeMs;
    this.pausingLoss = this.trial = this.taken = this.reversalGain = 0;
    return this;
  }

  /** In a full table a new tally lasts for one step. */
  store({ tables: { tallies }, block: { timeMs } }: GuardsContext): void {
    if (this.entry === 0 && tallies.count >= ROWS_MAX.tallies) return;
    writeInteger(WORDS, AT.lost, Math.max(0, this.net));
    writeInteger(WORDS, AT.gained, Math.max(0, -this.net));
    writeInteger(WORDS, AT.gross, this.gross);
    writeInteger(WORDS, AT.countMs, timeMs);
    WORDS[AT.day] = Math.floor(timeMs / DAY_MS);
    WORDS[AT.peer] = this.peer;
    writeInteger(WORDS, AT.lead, this.lead);
    writeInteger(WORDS, AT.bought, Math.max(0, this.bought));
    writeInteger(WORDS, AT.sold, Math.max(0, -this.bought));
    writeInteger(WORDS, AT.washTillMs, this.washTillMs);
    WORDS[AT.washPeer] = this.washPeer;
    WORDS[AT.frontRuns] = this.frontRuns;
    KEY[0] = this.slot;
    KEY[1] = this.asset;
    tallies.writeValue(this.entry || tallies.insert(KEY, 0), WORDS, 0);
  }

  /** X121 */
  get loss(): number {
    return Math.max(0, Math.min(this.net, this.gross));
  }

  /** X68: whether a count of `loss` is above its limit. `unit` is that of its asset. */
  isAboveLimit(step: Step, loss: number, unit: number): boolean {
    // The worth takes a loop to find, and most counts stay below the least limit.
    if (loss <= this.#leastUnits * unit) return false;
    return loss > (this.limit < 0 ? this.#findLimit(step, unit) : this.limit);
  }

  #findLimit({ context, framed }: Step, unit: number): number {
    return framed(() => this.limitOf(context, unit));
  }

  limitOf(context: GuardsContext, unit: number): number {
    if (this.limit >= 0) return this.limit;
    const { margin, markets } = context;
    margin.store.sync();
    const account = margin.store.accounts[this.slot];
    const worth = account?.pool.asset === this.asset ? equityOf(account) : markets.guarding.spotWorthOf(this.slot, this.asset);
    // Without its gains too, or a thief would lend it money to raise the limit.
    const share = Math.floor((worth + Math.min(this.net, this.gross)) / 10);
    this.limit = bounded(Math.max(this.#leastUnits * unit, this.#hasOwnLimit ? 0 : share));
    return this.limit;
  }
}

const drained = (word: number, leftMs: number): number => mulDivFloor(readInteger(WORDS, word), leftMs, DRAIN_MS);

/** The quote assets in which a subaccount has a tally. */
export function talliedAssetsOf({ tables: { tallies } }: GuardsContext, slot: number): readonly number[] {
  const key = Uint32Array.of(slot, 0);
  const assets: number[] = [];
  for (let entry = tallies.seek(key, 0); entry !== 0; entry = tallies.next(entry)) {
    tallies.readKey(entry, key, 0);
    if (key[0] !== slot) break;
    assets.push(key[1] as number);
  }
  return assets;
}
