/** What tests of the markets share: a chain with one market, traders with money in subaccount 0, and blocks whose sealed and open transactions are chosen one by one. */

import { withLatestMarkets } from "../../../../crypto/planned_markets.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import { createLedgerWithLimits } from "../../../../ledger/ledger.ts";
import { LEDGER_LIMITS } from "../../../../ledger/limits.ts";
import { strictAudit } from "../../../../ledger/modules/ledger_audit.ts";
import {
  ALICE,
  account,
  BOB,
  CAROL,
  FEE_ASSET,
  GENESIS_TIME_MS,
  ISSUER,
  LedgerFixture,
  testGenesis,
} from "../../../../test/ledger/ledger_fixture.ts";
import { describeCode } from "../../../../test/support/codes.ts";
import { statesWith } from "../../../../test/support/modules.ts";
import type { ExecutableBlock, ExecutionResult, StateSnapshot } from "../../../../types/application.ts";
import type { Genesis } from "../../../../types/genesis.ts";
import { type AccountId, Height, TimestampMs } from "../../../../types/ids.ts";
import { encodeMarketOperation, type MarketOperation } from "../../../../types/markets/market_operation.ts";
import { DEFAULT_MARKET_FIGURES, type MarketParameters } from "../../../../types/markets/parameters.ts";
import type { Holding } from "../../../../types/markets/terms.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { decodeMarketEvents, type MarketEvent } from "../../../types/markets/market_event.ts";
import { ALL_MARKETS, type MarketsReader } from "../../../types/markets/markets.ts";
import type { MarketLimits } from "../limits.ts";
import { type MarketsSwitch, marketsOf } from "../state/index.ts";

export const VENUE = account("venue");
export const DAVE = account("dave");
/** What is traded, and what prices are in. One lot at one tick is worth 1 scaled base unit of CASH, and 10 scaled base units are a unit. */
export const COIN = 1;
export const CASH = 2;
export const MARKET = 1;
export const TRADERS = [ALICE, BOB, CAROL, DAVE, VENUE] as const;
/** Scaled base units of each asset that a trader begins with. */
export const GRAINS = 1_000_000_000;

export const PARAMETERS: MarketParameters = { venue: VENUE, subaccountFee: 50n, ...DEFAULT_MARKET_FIGURES };

/** A transaction: who sends it, and what is in it. */
export type Plan = readonly [sender: AccountId, ...operations: readonly (MarketOperation | Operation)[]];

export interface Outcome {
  /** Names of the operations' codes: of the sealed transactions, then of the open ones. */
  readonly codes: readonly (readonly string[])[];
  readonly events: readonly MarketEvent[];
  readonly result: ExecutionResult;
}

/** `markets` null: the chain begins without any. */
export function marketGenesis(markets: MarketParameters | null = PARAMETERS): Genesis {
  const plain = testGenesis({
    assets: [FEE_ASSET, COIN, CASH].map((asset) => ({ asset, decimals: 2, issuer: ISSUER })),
    balances: TRADERS.flatMap((trader) => [FEE_ASSET, COIN, CASH].map((asset) => ({ account: trader, asset, amount: 10n ** 12n }))),
  });
  return markets === null ? plain : { ...plain, markets };
}

export class MarketFixture {
  readonly ledger: Ledger;
  /** Of all blocks so far. */
  readonly results: ExecutionResult[] = [];
  readonly #fixture: LedgerFixture;
  readonly #limits: Partial<MarketLimits>;
  readonly #switch: MarketsSwitch | undefined;
  #timeMs = GENESIS_TIME_MS;

  /** The latest revision and the markets' latest version, unless `revision` or the genesis names others. Revision 0 has version 1. */
  constructor(
    options: {
      readonly genesis?: Genesis;
      readonly revision?: number;
      readonly limits?: Partial<MarketLimits>;
      readonly marketsSwitch?: MarketsSwitch;
    } = {},
  ) {
    const { genesis = marketGenesis(), revision } = options;
    this.#fixture = new LedgerFixture({ genesis: revision === 0 ? genesis : withLatestMarkets(genesis), revision, limits: LEDGER_LIMITS });
    this.#limits = options.limits ?? {};
    this.#switch = options.marketsSwitch;
    this.ledger = this.create();
  }

  /** Another ledger of this chain, at its beginning. */
  create(indexSeed?: Uint8Array): Ledger {
    const limits = { ...this.#fixture.limits, markets: { ...this.#fixture.limits.markets, ...this.#limits } };
    const { genesis, chainId } = this.#fixture;
    return createLedgerWithLimits(
      { audit: strictAudit, genesis, chainId, indexSeed, switches: { markets: this.#switch }, modules: statesWith(limits) },
      limits,
    );
  }

  twin(snapshot: StateSnapshot = this.ledger.snapshot()): Ledger {
    const twin = this.create(new Uint8Array(32).fill(7));
    if (!twin.restore(snapshot)) throw new Error("the twin does not take the snapshot");
    return twin;
  }

  get markets(): MarketsReader {
    const markets = marketsOf(this.ledger);
    if (markets === undefined) throw new Error("the chain has no markets yet");
    return markets;
  }

  get timeMs(): number {
    return this.#timeMs;
  }

  /** The venue admits both assets and opens the market; every trader has GRAINS of both in subaccount 0. */
  open(): this {
    this.mustRun({ open: [[VENUE, ...OPENING]] });
    const fund = (trader: AccountId): Plan => [
      trader,
      ...(trader === VENUE ? [] : [{ type: "subaccountOpen", subaccount: 0 } as const]),
      ...[COIN, CASH].map((asset) => ({ type: "deposit", subaccount: 0, asset, grains: GRAINS }) as const),
    ];
    this.mustRun({ open: TRADERS.map(fund) });
    return this;
  }

  block({ sealed = [], open = [], groups, afterMs = 10 }: BlockPlan): ExecutableBlock {
    this.#timeMs += afterMs;
    const lane = sealed.map(([sender, ...operations]) => this.#fixture.sealed({ sender, content: operations.map(encoded) }));
    const parse = ([sender, ...operations]: Plan) => this.#fixture.parse(this.#fixture.payload(sender, operations.map(encoded)));
    return {
      rules: 1,
      height: Height.next(this.ledger.height),
      timeMs: TimestampMs.of(this.#timeMs),
      transactions: [...lane.map(({ transaction }) => transaction), ...open.map(parse)],
      opened: lane.map(({ opened }) => opened),
      ...(groups === undefined ? {} : { bundle: groups.map((group) => group.map(parse)) }),
    };
  }

  run(plan: BlockPlan): Outcome {
    const result = this.ledger.execute(this.block(plan));
    this.results.push(result);
    return describe(result);
  }

  /** For what has to succeed before a test begins. */
  mustRun(plan: BlockPlan): Outcome {
    const outcome = this.run(plan);
    const failed = outcome.codes.flat().find((code) => code !== "ok");
    if (failed !== undefined) throw new Error(`the set-up of a test fails: ${failed}`);
    return outcome;
  }

  holding(owner: AccountId, asset: number): Holding {
    return this.markets.holding({ owner, number: 0, asset }) ?? { asset, free: 0, reserved: 0, volume: 0, volumeBefore: 0 };
  }
}

export interface BlockPlan {
  readonly sealed?: readonly Plan[];
  readonly open?: readonly Plan[];
  readonly groups?: readonly (readonly Plan[])[];
  readonly afterMs?: number;
}

export const OPENING: readonly MarketOperation[] = [
  { type: "assetAdmit", asset: COIN, grainDigits: 0, unit: 0 },
  { type: "assetAdmit", asset: CASH, grainDigits: 0, unit: 10 },
  { type: "marketOpen", market: MARKET, base: COIN, quote: CASH, lot: 1, tickValue: 1 },
];

export function describe(result: ExecutionResult): Outcome {
  return {
    codes: result.receipts.map(({ code, operationCodes }) =>
      operationCodes.length === 0 ? [describeCode(code)] : operationCodes.map(describeCode),
    ),
    events: decodeMarketEvents(result.events?.bytes ?? new Uint8Array()) ?? [],
    result,
  };
}

const encoded = (operation: MarketOperation | Operation): Operation => ("type" in operation ? encodeMarketOperation(operation) : operation);

type PlaceOperation = Extract<MarketOperation, { type: "place" }>;
type Quote = Extract<MarketOperation, { type: "quote" }>;

/** A limit order unless `fields` say otherwise. */
export function order(
  id: number,
  side: PlaceOperation["side"],
  price: number,
  size: number,
  fields: Partial<PlaceOperation> = {},
): PlaceOperation {
  return { type: "place", subaccount: 0, market: MARKET, side, mode: "limit", price, size, tillMs: 0, id, ...fields };
}

export const rests = (
  id: number,
  side: PlaceOperation["side"],
  price: number,
  size: number,
  fields: Partial<PlaceOperation> = {},
): PlaceOperation => order(id, side, price, size, { mode: "postOnly", ...fields });

export const takes = (
  id: number,
  side: PlaceOperation["side"],
  price: number,
  size: number,
  fields: Partial<PlaceOperation> = {},
): PlaceOperation => order(id, side, price, size, { mode: "immediateOrCancel", ...fields });

export const cancel = (id: number, openSize = 0): MarketOperation => ({ type: "cancel", subaccount: 0, market: MARKET, id, openSize });

export const cancelAll = (fields: Partial<Extract<MarketOperation, { type: "cancelAll" }>> = {}): MarketOperation => ({
  type: "cancelAll",
  subaccount: 0,
  market: ALL_MARKETS,
  sides: "both",
  ...fields,
});

export function quote(bid: number, bidSize: number, ask: number, askSize: number, fields: Partial<Quote> = {}): Quote {
  return { type: "quote", subaccount: 0, market: MARKET, layer: 0, bid, bidSize, ask, askSize, tillMs: 0, number: 0, ...fields };
}

/** The operation, joined with the next one. */
export const linked = (operation: MarketOperation): Operation => ({ ...encodeMarketOperation(operation), flags: 1 });

/** Fills in short: who took, at what price, how much. */
export const fillsOf = (events: readonly MarketEvent[]): readonly string[] =>
  events.flatMap((event) => (event.type === "fill" ? [`${event.taker} ${event.size} at ${event.price}`] : []));

/** Ends of orders in short: id and reason. */
export const endsOf = (events: readonly MarketEvent[]): readonly string[] =>
  events.flatMap((event) => (event.type === "gone" ? [`${event.id} ${event.why}`] : []));

/** All orders of a few things. */
export function everyOrder<T>(items: readonly T[]): readonly (readonly T[])[] {
  if (items.length < 2) return [items];
  return items.flatMap((first, index) => everyOrder(items.filter((_, at) => at !== index)).map((rest) => [first, ...rest]));
}
