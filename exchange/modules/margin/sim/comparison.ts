/** Runs the same random blocks through the module and its model, with sealed lanes, linked operations, bundles that are taken back, dry runs
 *  in between, and restores of the module's ledger from a snapshot. */

import { rowsOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { revisionOfTurn } from "../../../../chaos/scenario/revision_turns.ts";
import { createStream, type Stream } from "../../../../chaos/trace/streams.ts";
import { operation } from "../../../../chaos/workload/sending.ts";
import type { ModuleState } from "../../../../ledger/modules/interface.ts";
import type { ExecutableBlock } from "../../../../types/application.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { MARKET_LIMITS } from "../../markets/limits.ts";
import { oracles } from "../../oracles/api.ts";
import type { FeedPrice } from "../../oracles/wire/feeds.ts";
import { margin } from "../api.ts";
import { MARGIN_LIMITS, type MarginLimits } from "../limits.ts";
import { type BlockPlan, Chain, type ChainSetting, type Sending, VENUE } from "./chain.ts";
import { Outcomes } from "./outcomes/index.ts";
import { randomAmendments } from "./random_amendments.ts";
import { randomDelisting } from "./random_delistings.ts";
import { AGENT, randomSending, SUBACCOUNTS, TRADERS } from "./random_operations.ts";
import { RandomPrices } from "./random_prices.ts";
import { randomProductChange } from "./random_products.ts";
import { type LaterModel, MarginTestOracle } from "./test_oracle.ts";

export interface Comparison {
  readonly blocks: number;
  /** Without the oracles' reports. */
  readonly operations: number;
  /** How often the model took each of its branches, and gave each result of an operation. */
  readonly reached: ReadonlyMap<string, number>;
  /** Describes the first difference or violated invariant. */
  readonly difference: string | undefined;
}

/** A module that needs margin, for a comparison of both with their models. */
export interface LaterRun {
  readonly state: ModuleState;
  readonly parameters: Values;
  readonly model: LaterModel;
  /** In place of what the seed gives. */
  readonly setting?: Pick<ChainSetting, "margin" | "version">;
  /** A transaction in place of a random one of margin's, or undefined. */
  draw(view: View): ReturnType<typeof randomSending> | undefined;
  /** What its reporters send beside these prices, dated `timeMs`. */
  reports(prices: readonly FeedPrice[], timeMs: number): readonly Sending[];
}

export type View = Parameters<typeof randomSending>[0];

/** A long-lived chain reaches no new states, so each seed runs at most this many operations. */
export const OPERATIONS_OF_SEED = 20_000;

/** So low that random traders reach all of them. */
const NARROW_LIMITS: MarginLimits = {
  ...MARGIN_LIMITS,
  contractsMax: 5,
  accountsMax: 22,
  positionsMax: 28,
  triggersMax: 14,
  offersMax: 3,
  accountPositionsMax: 2,
  accountTriggersMax: 3,
  reducersMax: 1,
  firedMax: 1,
  largeFiredMax: 1,
  largeForcedMax: 1,
  forcedMax: 1,
  callsMax: 1,
  settledMax: 3,
  backstopsMax: 1,
  roundsMax: 1,
  impactLevelsMax: 2,
  impactOwnWork: 4,
  impactSharedWork: 10,
  settlingSeconds: 50,
  topUpsMax: 1,
  bankruptMax: 1,
  deleveragedMax: 2,
  migratedMax: 1,
};

/** Runs until so many operations have executed, or something differs. Every third seed has narrow limits. On even seeds most trading is in
 *  an asset whose amounts come near the bounds of X90. Seeds whose tens are odd have the latest revision, and the others 0. */
export function compareMargin(given: {
  readonly seed: number;
  readonly operations: number;
  readonly onProgress?: ((run: Comparison) => void) | undefined;
  readonly later?: LaterRun;
}): Comparison {
  const run = new ComparedRun(given.seed, given.later);
  while (run.operations < given.operations && run.difference === undefined) {
    run.step();
    given.onProgress?.(run);
  }
  return run;
}

/** Of five seeds, one keeps version 1 of margin, two raise it twice during the run, and two begin with the latest. */
const VERSIONS = ["first", "raised", "latest", "raised", "latest"] as const;

/** These seeds also change ticks and name settlement prices, and have a lot that is small enough to grow. */
const hasDelistings = (seed: number): boolean => seed % 10 === 4;

/** These seeds also amend triggers, one of them before and after its version allows it. */
const hasAmendments = (seed: number): boolean => seed % 10 === 7 || seed % 10 === 8;

/** These seeds of the latest revision have isolated contracts. The even ones begin with segregated margin, and the others switch to it. */
const hasProducts = (seed: number): boolean => Math.floor(seed / 10) % 16 === 9;
const versionsOf = (seed: number): (typeof VERSIONS)[number] | undefined => (hasProducts(seed) ? "latest" : VERSIONS[seed % 5]);

function settingOf(seed: number): Required<Omit<ChainSetting, "later">> {
  const [first, second] = seed % 2 === 0 ? [2, 1] : [1, 2];
  return {
    people: [...TRADERS, AGENT],
    assets: [
      { asset: 1, decimals: 6, grainDigits: 3, unit: 1_000 },
      { asset: 2, decimals: 8, grainDigits: 0, unit: 100_000_000 },
    ],
    feeds: "A/USD:2,B/USD:2,C/USD:2,D/USD:2:13%",
    contracts: [
      { feed: "A/USD", asset: first, lot: hasDelistings(seed) ? "0.001" : "0.1", tick: "0.01", initialPpm: 50_000, capUnits: 2_000_000 },
      { feed: "B/USD", asset: first, lot: "0.30", tick: "0.01", initialPpm: 100_000, capUnits: 2_000_000, isIsolated: hasProducts(seed) },
      { feed: "C/USD", asset: first, lot: "1", tick: "0.05", initialPpm: 70_001, capUnits: 40_000 },
      { feed: "A/USD", asset: second, lot: "0.1", tick: "0.02", initialPpm: 100_000, capUnits: 1_000_000 },
    ],
    fees: seed % 4 < 2 ? { takerPpm: 450, makerPpm: 100, rebatePpm: 0 } : { takerPpm: 700, makerPpm: 0, rebatePpm: 300 },
    version: versionsOf(seed) === "latest" ? margin.version : 1,
    margin: hasProducts(seed) && seed % 2 === 0 ? "segregated" : "portfolio",
    limits: seed % 3 === 0 ? NARROW_LIMITS : MARGIN_LIMITS,
    // X76: `cancelAll` then often only marks.
    marketLimits: seed % 3 === 0 ? { ...MARKET_LIMITS, blockScansMax: 1, endsMax: 2 } : MARKET_LIMITS,
    revision: revisionOfTurn(Math.floor(seed / 10)),
  };
}

function openingOf(): readonly Sending[] {
  const builder = TRADERS[0] as AccountId;
  const served = TRADERS.at(-1) as AccountId;
  const subaccounts = SUBACCOUNTS.map((subaccount) => encodeMarketOperation({ type: "subaccountOpen", subaccount }));
  const rights = encodeMarketOperation({ type: "agentSet", subaccount: 0, key: AGENT, rights: "trade", market: ALL_MARKETS, tillMs: 0 });
  return [
    ...TRADERS.map((sender) => ({ sender, operations: subaccounts })),
    { sender: builder, operations: [operation("builderRegister", { account: builder, amount: 1_000n })] },
    { sender: AGENT, operations: [encodeMarketOperation({ type: "agentServe", owner: served, subaccount: 0 })] },
    { sender: served, operations: [rights] },
    { sender: VENUE, operations: slotsOf(margin, "deposit", { subaccount: 0, asset: 1, grains: 1 }) },
  ];
}

class ComparedRun {
  readonly #chain: Chain;
  readonly #testOracle: MarginTestOracle;
  readonly #outcomes: Outcomes;
  readonly #stream: Stream;
  readonly #prices: RandomPrices;
  readonly #later: LaterRun | undefined;
  readonly #raisingBlocks: readonly number[];
  readonly #amendments: Stream | undefined;
  readonly #hasDelistings: boolean;
  readonly #hasProducts: boolean;
  #gapMs = 1_000;
  blocks = 0;
  operations = 0;
  difference: string | undefined;

  constructor(seed: number, later: LaterRun | undefined) {
    const setting = settingOf(seed);
    this.#chain = new Chain({ ...setting, ...later?.setting, later: later === undefined ? [] : [later] });
    this.#later = later;
    this.#hasDelistings = hasDelistings(seed);
    this.#hasProducts = hasProducts(seed);
    this.#raisingBlocks =
      versionsOf(seed) === "raised" && later?.setting?.version === undefined ? [50 + (seed % 23), 75 + (seed % 31)] : [];
    this.#amendments = hasAmendments(seed) ? createStream(seed, "margin amendments") : undefined;
    this.#testOracle = new MarginTestOracle((...models) => this.#chain.openTwin(...models), setting.limits, later?.model);
    const { reached } = this.#testOracle;
    const reach = (name: string): void => void reached.set(name, (reached.get(name) ?? 0) + 1);
    this.#outcomes = new Outcomes({ limits: setting.limits, marketLimits: setting.marketLimits, hasSpareWork: true, reach });
    this.#stream = createStream(seed, "margin");
    this.#prices = new RandomPrices(createStream(seed, "margin prices"));
  }

  get reached(): ReadonlyMap<string, number> {
    return this.#testOracle.reached;
  }

  step(): void {
    const chain = this.#chain;
    const stream = this.#stream;
    const afterMs = this.#gapMs;
    this.#gapMs = this.#prices.gapMs(this.#testOracle.store);
    this.#prices.endFarJumps(rowsOf(chain.ledger, oracles, "farJumps"));
    // The reports are dated so that they still count in the block after this one.
    const prices = this.#prices.next();
    const aheadMs = afterMs + Math.min(5_000, Math.max(0, this.#gapMs - 5_000));
    const reports = [...chain.reports(prices, aheadMs), ...(this.#later?.reports(prices, chain.timeMs + aheadMs) ?? [])];
    const plan = this.blocks === 0 ? { afterMs, open: openingOf() } : this.#randomPlan(afterMs);
    const raising = this.#raisingBlocks.includes(this.blocks) ? [chain.raising()] : [];
    const amendments = this.#amendments === undefined ? [] : randomAmendments(this.#amendments, this.#testOracle.store);
    const delistings =
      this.#hasDelistings && this.blocks > 0 && stream.chance(0.25) ? [randomDelisting(stream, this.#testOracle.store)] : [];
    const products =
      this.#hasProducts && this.blocks > 30 && stream.chance(0.2) ? [randomProductChange(stream, chain.timeMs + afterMs)] : [];
    const block = chain.blockOf({
      ...plan,
      open: [...(plan.open ?? []), ...amendments, ...delistings, ...products, ...reports, ...raising],
    });
    if (stream.chance(0.05)) this.#dryRun(block);
    const result = chain.execute(block);
    const difference =
      this.#outcomes.follow({ ledger: chain.ledger, block, result }) ?? this.#testOracle.follow(chain.ledger, block, result);
    const isLost = difference === undefined && stream.chance(0.01) && !chain.restore();
    this.blocks += 1;
    if (difference !== undefined || isLost) this.difference = `block ${block.height}: ${difference ?? "the snapshot does not restore"}`;
  }

  #randomPlan(afterMs: number): BlockPlan {
    const view = { stream: this.#stream, store: this.#testOracle.store, timeMs: this.#chain.timeMs + afterMs };
    const some = (least: number, most: number): Sending[] =>
      Array.from({ length: view.stream.between(least, most) }, () => {
        const sending = this.#later?.draw(view) ?? randomSending(view);
        this.operations += sending.count;
        return sending;
      });
    return { afterMs, sealed: some(0, 14), groups: view.stream.chance(0.2) ? [some(1, 3), some(1, 1)] : [], open: some(0, 24) };
  }

  /** L22: it must leave no trace, in the watch list (X41) either. */
  #dryRun({ height, timeMs, rules, transactions, opened }: ExecutableBlock): void {
    const groups = [{ transactions: transactions.slice(opened.length), isAllOrNone: false }];
    this.#chain.ledger.query("dryRun", { height, timeMs, rules, payee: VENUE, groups });
  }
}
