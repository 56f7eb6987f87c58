/** Runs the same random blocks through the ledger and its model, with sealed lanes, bundles that are rolled back, dry runs in between,
 *  and restores at any block. Codes, events and roots must be equal, and the invariants must hold. */

import type { SimulatedModule } from "../../../../chaos/module_sim.ts";
import { revisionOfTurn } from "../../../../chaos/scenario/revision_turns.ts";
import { createStream, type Stream } from "../../../../chaos/trace/streams.ts";
import { withRevision } from "../../../../crypto/planned_revision.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import {
  ASSETS,
  beginningOfTrade,
  type ChainLimits,
  comparedGenesis,
  FULL_LIMITS,
  ISSUER,
  NARROW_LIMITS,
  type Sending,
  TRADERS,
  upgradeAt,
  VENUE,
} from "./compared_chain.ts";
import type { BlockPlan } from "./local_chain.ts";
import { isInAuction } from "./model_prices.ts";
import { describeCode, ModelledChain } from "./modelled_chain.ts";
import { type RandomTraders, randomOperations, randomTaker } from "./random_operations.ts";

/** The version of the markets, or an upgrade from 1 to 2 after a quarter of the operations. */
export type Versions = 1 | 2 | "upgrade";

/** A fifth of the seeds runs version 1, and a fifth upgrades. */
export const versionsOfSeed = (seed: number): Versions => ([1, 2, 2, 2, "upgrade"] as const)[seed % 5] ?? 2;

export interface Comparison {
  readonly blocks: number;
  readonly operations: number;
  readonly fills: number;
  /** The trades in markets that were in auction before their block. */
  readonly auctionFills: number;
  /** Of the last block. */
  readonly version: number;
  /** The names of the result codes that occurred. */
  readonly codes: ReadonlySet<string>;
  /** The reasons for which orders ended. */
  readonly ends: ReadonlySet<string>;
  /** Describes the first difference, if there is one. */
  readonly difference: string | undefined;
}

export interface ComparisonOptions {
  readonly seed: number;
  readonly operations: number;
  readonly versions: Versions;
  /** Left out: the latest in seeds whose tens are odd, and otherwise 0. */
  readonly revision?: number;
  readonly modules: readonly SimulatedModule[];
  readonly onProgress?: ((run: Comparison) => void) | undefined;
}

/** Runs until this many operations have executed or something differs. Every third seed has narrow limits, and every second has
 *  deposits. */
export function compareMarkets(given: ComparisonOptions): Comparison {
  const run = new ComparedRun(given);
  while (run.operations < given.operations && run.difference === undefined) {
    run.step();
    given.onProgress?.(run);
  }
  return run;
}

const ROOT_CHANCE = 0.1;
const DRY_RUN_CHANCE = 0.1;
const RESTORE_CHANCE = 0.05;
const PLAN_HEIGHTS_AHEAD = 4;
const GAP_MS_MAX = 100_000;
const CROWD_CHANCE = 0.15;
const CROWD = 12;
const MONTH_MS = 30 * 86_400_000;

/** Quote numbers of version 2 lie among the holdings (X75), and nobody trades once those are full. So only some seeds get that far. */
function limitsOf(seed: number, versions: Versions): ChainLimits {
  if (seed % 3 !== 0) return FULL_LIMITS;
  if (versions === 1) return NARROW_LIMITS;
  return { ...NARROW_LIMITS, markets: { ...NARROW_LIMITS.markets, holdingsMax: seed % 12 === 0 ? 72 : 120 } };
}

class ComparedRun {
  readonly #both: ModelledChain;
  readonly #stream: Stream;
  readonly #traders: RandomTraders;
  readonly #beginning = [...beginningOfTrade()];
  /** The number of operations after which the plan is sent. */
  #upgradeAfter: number;
  blocks = 0;
  operations = 0;
  fills = 0;
  auctionFills = 0;
  readonly codes = new Set<string>();
  readonly ends = new Set<string>();
  difference: string | undefined;

  constructor({ seed, operations, versions, modules, revision = revisionOfTurn(Math.floor(seed / 10)) }: ComparisonOptions) {
    this.#upgradeAfter = versions === "upgrade" ? operations / 4 : Number.POSITIVE_INFINITY;
    const genesis = withRevision(comparedGenesis({ hasDeposits: seed % 2 === 1, version: versions === 2 ? 2 : 1 }), revision);
    this.#both = new ModelledChain({ genesis, limits: limitsOf(seed, versions), modules });
    this.#stream = createStream(seed, "markets");
    this.#traders = { model: this.#both.markets, stream: this.#stream, people: TRADERS, assets: ASSETS };
  }

  get version(): number {
    return this.#both.markets.version;
  }

  step(): void {
    const stream = this.#stream;
    const { chain, markets } = this.#both;
    const beginning = this.#beginning.shift() ?? this.#takeUpgrade();
    const plan = beginning === undefined ? this.#randomPlan() : { afterMs: 5, open: beginning };
    const checks = { hasDryRun: stream.chance(DRY_RUN_CHANCE), comparesRoot: stream.chance(ROOT_CHANCE) };
    const inAuction = markets.markets.all().filter(isInAuction);
    const { result, difference } = this.#both.run(plan, checks);
    const { sealed = [], groups = [], open = [] }: BlockPlan = plan;
    this.blocks += 1;
    for (const { operations } of [...sealed, ...groups.flat(), ...open]) this.operations += operations.length;
    for (const { operationCodes } of result.receipts) for (const code of operationCodes) this.codes.add(describeCode(code));
    for (const event of markets.events) {
      if (event.type === "fill") this.fills += 1;
      if (event.type === "fill" && inAuction.some(({ market }) => market === event.market)) this.auctionFills += 1;
      if (event.type === "gone") this.ends.add(event.why);
    }
    this.difference = difference;
    if (difference !== undefined || !stream.chance(RESTORE_CHANCE)) return;
    if (!chain.restore(stream.bytes(32))) this.difference = `block ${markets.height}: the snapshot does not restore`;
  }

  #takeUpgrade(): readonly Sending[] | undefined {
    if (this.operations < this.#upgradeAfter) return undefined;
    this.#upgradeAfter = Number.POSITIVE_INFINITY;
    const { ledger, chainId } = this.#both.chain;
    // X72: the upgrade has to lower this number.
    const empty = { type: "quote", subaccount: 0, market: 1, layer: 0, bid: 0, bidSize: 0, ask: 0, askSize: 0, tillMs: 0 } as const;
    const operations = [encodeMarketOperation({ ...empty, number: Number.MAX_SAFE_INTEGER })];
    return [upgradeAt(ledger.height + PLAN_HEIGHTS_AHEAD, chainId), { sender: ISSUER, operations }];
  }

  /** X27 and X54 need gaps of months and of minutes. */
  #randomGapMs(): number {
    const roll = this.#stream.real();
    if (roll < 0.002) return MONTH_MS;
    return roll < 0.03 ? this.#stream.between(1, GAP_MS_MAX) : this.#stream.between(1, 20);
  }

  #randomPlan(): BlockPlan {
    const stream = this.#stream;
    const many = <T>(max: number, make: () => T): T[] => Array.from({ length: stream.below(max + 1) }, make);
    const sending = (): Sending => this.#randomSending();
    return {
      afterMs: this.#randomGapMs(),
      sealed: stream.chance(CROWD_CHANCE) ? this.#randomTakers() : many(5, sending),
      groups: stream.chance(0.2) ? [[sending(), ...many(2, sending)], ...many(1, () => [sending()])] : [],
      open: many(8, sending),
    };
  }

  #randomTakers(): readonly Sending[] {
    const market = this.#stream.between(1, 2);
    return Array.from({ length: CROWD }, () => {
      const sender = this.#stream.pick(TRADERS);
      return { sender, operations: [randomTaker(this.#traders, { sender, market })] };
    });
  }

  #randomSending(): Sending {
    const isTrader = this.#stream.chance(0.94);
    const sender = isTrader ? this.#stream.pick(TRADERS) : this.#stream.pick([VENUE, VENUE, ISSUER]);
    return { sender, operations: randomOperations(this.#traders, sender) };
  }
}
