/** What the markets cost, with events, checks and root, and without signatures and parsing: per operation with a thousand and with a million resting orders, and what an order that rests
 *  takes in memory. Run: node exchange/scripts/bench/markets_bench.ts [orders] */

import process from "node:process";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { chainIdOf, sha256 } from "../../../crypto/hashes.ts";
import { withRevision } from "../../../crypto/planned_revision.ts";
import { createLedger, type Ledger } from "../../../ledger/ledger.ts";
import { OPERATIONS_AT, PAYLOAD_AT } from "../../../ledger/transactions/transaction_bytes.ts";
import { medianOf } from "../../../scripts/bench/harness.ts";
import { loadHasher, medianUs } from "../../../scripts/bench/ledger_bench.ts";
import { STATES } from "../../../scripts/bench/states.ts";
import type { ParsedTransaction } from "../../../types/application.ts";
import { toHex } from "../../../types/bytes.ts";
import { FIRST_RULES_PARAMETERS, type Genesis } from "../../../types/genesis.ts";
import { type AccountId, Epoch, Height, TimestampMs } from "../../../types/ids.ts";
import {
  encodeMarketOperation,
  MARKET_OPERATION_KINDS as KINDS,
  type MarketOperation,
  ORDER_OPTIONS,
} from "../../../types/markets/market_operation.ts";
import { DEFAULT_MARKET_FIGURES } from "../../../types/markets/parameters.ts";
import { MARKET_EVENT_BYTES } from "../../../types/markets/root_limits.ts";
import { FIRST_RULES } from "../../../types/protocol_rules.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { buildTransaction, OPERATION_BYTES, type Operation } from "../../../types/transactions/transaction.ts";
import { MARKET_LIMITS } from "../../modules/markets/limits.ts";
import { marketsWithLimits } from "../../modules/markets/state/index.ts";
import { MARKET_EVENT_TYPES } from "../../types/markets/market_event.ts";

/** Microseconds of CPU per operation, or per fill for the fill figures. */
export interface MarketsFigures {
  readonly placeUs: number;
  readonly cancelUs: number;
  readonly quoteUs: number;
  readonly fillUs: number;
  /** Nine in ten are quotes and cancels, the rest takes. */
  readonly operationsPerSecond: number;
}

export interface MarketsBenchReport {
  readonly withThousandOrders: MarketsFigures;
  readonly withMillionOrders: MarketsFigures;
  /** How many times as long the mixture takes with a million orders. */
  readonly millionOverThousand: number;
  /** Cancelling old orders that are scattered over a book of a million, and so share few tree nodes. */
  readonly scatteredCancelUs: number;
  readonly bytesForRestingOrder: number;
  /** SHA-256 of 64 bytes in the same run, in CPU time as well; and a million orders' times as multiples of it, which survive a move to another machine. */
  readonly hash64Us: number;
  readonly perHash64: Readonly<Record<"place" | "cancel" | "quote" | "fill", number>>;
}

const [FEE_ASSET, COIN, CASH] = [0, 1, 2] as const;
/** The number of price levels per side. A gap in the middle is left for the orders of each round. */
const LEVELS = 10_000;
export const MIDDLE = 1_000_000;
const SIZE = 100;
/** Makers that act in a round, and operations of one transaction. */
export const MAKERS = 128;
export const OPERATIONS = 64;
const LAYERS = 16;
const ORDERS_OF_MAKER = 2_000;
const ROUNDS = 9;

/** Numbers of one operation; how `types/markets/market_operation.ts` lays them out. */
export interface Fields {
  readonly kind: number;
  readonly options?: number;
  readonly price?: number;
  readonly size?: number;
  readonly ask?: number;
  readonly askSize?: number;
  /** Id, or number of a quote. */
  readonly last?: number;
}

export class MarketsFixture {
  readonly ledger: Ledger;
  readonly #accounts: readonly AccountId[];
  readonly #nonces: number[];
  readonly #template: Uint8Array;

  constructor(accounts: number, hasher: Awaited<ReturnType<typeof loadHasher>>, versionFirst = 1) {
    this.#accounts = Array.from({ length: accounts }, (_, index) => toHex<AccountId>(sha256(Uint8Array.of(7, index, index >> 8))));
    this.#nonces = this.#accounts.map(() => 0);
    const genesis = withRevision(genesisOf(this.#accounts), LATEST_REVISION);
    const chainId = chainIdOf(genesis);
    const markets = marketsWithLimits({ ...MARKET_LIMITS, versionFirst });
    this.ledger = createLedger({ genesis, chainId, modules: STATES.map((state) => (state.api === markets.api ? markets : state)), hasher });
    const payload = { chainId, sender: this.#accounts[0] as AccountId, nonce: 0, expiryHeight: Height.of(2 ** 40), feeMax: 10n ** 9n };
    const operations = Array.from(
      { length: OPERATIONS },
      (): Operation => encodeMarketOperation({ type: "subaccountOpen", subaccount: 0 }),
    );
    this.#template = buildTransaction({ payload: { ...payload, operations }, sign: () => new Uint8Array(64) });
    const venue: readonly MarketOperation[] = [
      { type: "assetAdmit", asset: COIN, grainDigits: 0, unit: 0 },
      { type: "assetAdmit", asset: CASH, grainDigits: 0, unit: 1 },
      { type: "marketOpen", market: 1, base: COIN, quote: CASH, lot: 1, tickValue: 1 },
    ];
    this.runEncoded(0, venue);
    const grains = Math.floor(2 ** 51 / accounts);
    for (let account = 0; account < accounts; account++) {
      if (account > 0) this.runEncoded(account, [{ type: "subaccountOpen", subaccount: 0 }]);
      this.runEncoded(
        account,
        [COIN, CASH].map((asset) => ({ type: "deposit", subaccount: 0, asset, grains }) as const),
      );
    }
  }

  /** One transaction of `OPERATIONS` operations, or fewer. */
  transaction(account: number, operations: readonly Fields[]): ParsedTransaction {
    const bytes = this.#template.slice(0, OPERATIONS_AT + operations.length * OPERATION_BYTES);
    const view = new DataView(bytes.buffer);
    bytes.set(Buffer.from(this.#accounts[account] as AccountId, "hex"), PAYLOAD_AT + 32);
    view.setBigUint64(PAYLOAD_AT + 64, BigInt(this.#nonces[account] as number), true);
    this.#nonces[account] = (this.#nonces[account] as number) + 1;
    for (const [index, fields] of operations.entries()) {
      const at = OPERATIONS_AT + index * OPERATION_BYTES;
      const { kind, options = 0, price = 0, size = 0, ask = 0, askSize = 0, last = 0 } = fields;
      view.setUint8(at, kind);
      view.setUint32(at + 4, 1, true);
      view.setUint8(at + 8, options);
      view.setUint32(at + 12, price, true);
      view.setUint32(at + 16, size, true);
      view.setUint32(at + 32, ask, true);
      view.setUint32(at + 36, askSize, true);
      view.setBigUint64(at + 56, BigInt(last), true);
    }
    return this.#parse(bytes);
  }

  /** CPU time of a block, and how many trades it had; every operation must succeed. */
  run(transactions: readonly ParsedTransaction[]): { readonly us: number; readonly fills: number } {
    const height = Height.next(this.ledger.height);
    const start = process.cpuUsage();
    const block = { height, rules: FIRST_RULES, timeMs: TimestampMs.of(1_000_000 + height), transactions, opened: [] };
    const { receipts, events } = this.ledger.execute(block);
    const { user, system } = process.cpuUsage(start);
    let fills = 0;
    for (let at = 0; at < (events?.bytes.length ?? 0); at += MARKET_EVENT_BYTES) if (events?.bytes[at] === MARKET_EVENT_TYPES.fill) fills++;
    const failed = receipts.flatMap(({ code, operationCodes }) => [code, ...operationCodes]).find((code) => code !== 0 && code !== 110);
    if (failed !== undefined) throw new Error(`a benchmark's operation failed: ${this.ledger.describeCode(failed)}`);
    return { us: user + system, fills };
  }

  runEncoded(account: number, operations: readonly MarketOperation[]): void {
    const { ledger } = this;
    const payload = {
      chainId: ledger.chainId,
      sender: this.#accounts[account] as AccountId,
      nonce: this.#nonces[account] as number,
      expiryHeight: Height.of(2 ** 40),
      feeMax: 10n ** 9n,
      operations: operations.map(encodeMarketOperation),
    };
    this.#nonces[account] = payload.nonce + 1;
    this.run([this.#parse(buildTransaction({ payload, sign: () => new Uint8Array(64) }))]);
  }

  #parse(bytes: Uint8Array): ParsedTransaction {
    const parsed = this.ledger.parse(bytes);
    if (!parsed.ok) throw new Error(`a benchmark built a transaction that does not parse: ${parsed.refusal.code}`);
    return parsed.transaction;
  }
}

export function genesisOf(accounts: readonly AccountId[]): Genesis {
  const issuer = "22".repeat(32) as AccountId;
  const nobody = { blsPublicKey: new Uint8Array(48), blsPossession: new Uint8Array(96), sealingPublicKey: new Uint8Array(32) };
  return {
    name: "markets bench",
    application: "ledger",
    timeMs: TimestampMs.of(1_000_000),
    epoch: Epoch.ZERO,
    parameters: {
      deltaMsMin: 1,
      deltaMsMax: 2,
      heartbeatMs: 1,
      feeAsset: FEE_ASSET,
      feePerTransaction: 0,
      feePerOperation: 0,
      sealingSuite: 0,
      keygenWindowMs: 2_000,
      builderBondMin: 0n,
      ...FIRST_RULES_PARAMETERS,
    },
    validators: [{ ...nobody, ed25519PublicKey: "11".repeat(32) as Genesis["validators"][number]["ed25519PublicKey"], weight: 1 }],
    assets: [FEE_ASSET, COIN, CASH].map((asset) => ({ asset, decimals: 2, issuer })),
    balances: accounts.flatMap((account) => [FEE_ASSET, COIN, CASH].map((asset) => ({ account, asset, amount: 10n ** 20n }))),
    markets: { venue: accounts[0] as AccountId, subaccountFee: 1n, ...DEFAULT_MARKET_FIGURES },
  };
}

/** Orders that stay in the book: half to buy, half to sell, at prices around the middle. */
export function fillBook(fixture: MarketsFixture, { orders, firstMaker }: { readonly orders: number; readonly firstMaker: number }): void {
  let placed = 0;
  for (let maker = firstMaker; placed < orders; maker++) {
    const ofMaker = Math.min(ORDERS_OF_MAKER, orders - placed);
    const operations = Array.from({ length: ofMaker }, (_, index): Fields => {
      const isSell = index % 2 === 1;
      const distance = 100 + ((placed + index) % LEVELS);
      const price = isSell ? MIDDLE + distance : MIDDLE - distance;
      return { kind: KINDS.place, options: ORDER_OPTIONS.postOnly | (isSell ? 1 : 0), price, size: SIZE, last: index };
    });
    const parts = Array.from({ length: Math.ceil(ofMaker / OPERATIONS) }, (_, part) =>
      operations.slice(part * OPERATIONS, (part + 1) * OPERATIONS),
    );
    fixture.run(parts.map((part) => fixture.transaction(maker, part)));
    placed += ofMaker;
  }
}

/** One transaction from each of the makers that act in a round. */
export const byMaker = (
  fixture: MarketsFixture,
  fieldsOf: (maker: number, index: number) => Fields,
  count = OPERATIONS,
): readonly ParsedTransaction[] =>
  Array.from({ length: MAKERS }, (_, index) => {
    const maker = index + 1;
    return fixture.transaction(
      maker,
      Array.from({ length: count }, (_, at) => fieldsOf(maker, at)),
    );
  });

const OF_ROUND = MAKERS * OPERATIONS;

export function measure(fixture: MarketsFixture): MarketsFigures {
  const rest = (maker: number, index: number): Fields => {
    const isSell = index % 2 === 1;
    const distance = 20 + ((maker * 7 + index) % 60);
    const price = isSell ? MIDDLE + distance : MIDDLE - distance;
    return { kind: KINDS.place, options: ORDER_OPTIONS.postOnly | (isSell ? 1 : 0), price, size: SIZE + maker, last: 10_000 + index };
  };
  const quote = (maker: number, index: number): Fields => {
    const distance = 10 + ((maker + index + fixture.ledger.height) % 70);
    const prices = { price: MIDDLE - distance, size: SIZE + maker, ask: MIDDLE + distance, askSize: SIZE };
    return { kind: KINDS.quote, options: index % LAYERS, ...prices, last: fixture.ledger.height };
  };
  const cancel = (_: number, index: number): Fields => ({ kind: KINDS.cancel, last: 10_000 + index });
  const take = (maker: number, index: number): Fields => {
    const isSell = maker % 2 === 1;
    return {
      kind: KINDS.place,
      options: ORDER_OPTIONS.immediateOrCancel | (isSell ? 1 : 0),
      last: 20_000 + index,
      price: isSell ? MIDDLE - 5_000 : MIDDLE + 5_000,
      size: SIZE,
    };
  };
  const times: Record<"place" | "cancel" | "quote" | "fill" | "mixed", number[]> = {
    place: [],
    cancel: [],
    quote: [],
    fill: [],
    mixed: [],
  };
  for (let round = 0; round < ROUNDS; round++) {
    times.place.push(fixture.run(byMaker(fixture, rest)).us / OF_ROUND);
    times.cancel.push(fixture.run(byMaker(fixture, cancel)).us / OF_ROUND);
    fixture.run(byMaker(fixture, quote, LAYERS));
    times.quote.push(fixture.run(byMaker(fixture, quote, LAYERS)).us / (MAKERS * LAYERS));
    fixture.run(byMaker(fixture, rest));
    const { us, fills } = fixture.run(byMaker(fixture, take, OPERATIONS / 2));
    times.fill.push(us / fills);
    fixture.run(byMaker(fixture, () => ({ kind: KINDS.cancelAll, options: 3 }), 1));
    fixture.run([...byMaker(fixture, rest, 29), ...byMaker(fixture, quote, LAYERS)]);
    const mixed = (maker: number, index: number): Fields =>
      index < 29 ? cancel(maker, index) : index < 45 ? quote(maker, index) : take(maker, index);
    times.mixed.push(fixture.run(byMaker(fixture, mixed, 50)).us / (MAKERS * 50));
    fixture.run(byMaker(fixture, () => ({ kind: KINDS.cancelAll, options: 3 }), 1));
  }
  return {
    placeUs: medianOf(times.place),
    cancelUs: medianOf(times.cancel),
    quoteUs: medianOf(times.quote),
    fillUs: medianOf(times.fill),
    operationsPerSecond: 1e6 / medianOf(times.mixed),
  };
}

function measureScattered(
  fixture: MarketsFixture,
  { firstMaker, makers }: { readonly firstMaker: number; readonly makers: number },
): number {
  const times = Array.from({ length: ROUNDS }, (_, round) => {
    const cancels = Array.from({ length: LAYERS }, (_, index) => ({
      kind: KINDS.cancel,
      last: round + (index * ORDERS_OF_MAKER) / LAYERS,
    }));
    return (
      fixture.run(Array.from({ length: makers }, (_, maker) => fixture.transaction(firstMaker + maker, cancels))).us / (makers * LAYERS)
    );
  });
  return medianOf(times);
}

function memoryBytes(): number {
  setFlagsFromString("--expose-gc");
  // Buffers are freed only after the collection that finds them, so it runs twice.
  runInNewContext("globalThis.gc?.(); globalThis.gc?.()");
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

export async function benchMarkets({ orders }: { readonly orders: number }): Promise<MarketsBenchReport> {
  const hasher = await loadHasher();
  const fixture = new MarketsFixture(3 + MAKERS + Math.ceil(orders / ORDERS_OF_MAKER), hasher);
  fillBook(fixture, { orders: 1_000, firstMaker: MAKERS + 1 });
  measure(fixture);
  const withThousandOrders = measure(fixture);
  const before = memoryBytes();
  fillBook(fixture, { orders: orders - 1_000, firstMaker: MAKERS + 2 });
  const bytesForRestingOrder = (memoryBytes() - before) / (orders - 1_000);
  const withMillionOrders = measure(fixture);
  const millionOverThousand = withThousandOrders.operationsPerSecond / withMillionOrders.operationsPerSecond;
  const scatteredCancelUs = measureScattered(fixture, { firstMaker: MAKERS + 2, makers: Math.floor((orders - 1_000) / ORDERS_OF_MAKER) });
  const hash64Us = medianUs(9, 20_000, () => sha256(new Uint8Array(64)));
  const { placeUs, cancelUs, quoteUs, fillUs } = withMillionOrders;
  const perHash64 = { place: placeUs / hash64Us, cancel: cancelUs / hash64Us, quote: quoteUs / hash64Us, fill: fillUs / hash64Us };
  return { withThousandOrders, withMillionOrders, millionOverThousand, scatteredCancelUs, bytesForRestingOrder, hash64Us, perHash64 };
}

if (import.meta.main) {
  const report = await benchMarkets({ orders: Number(process.argv[2] ?? 1_000_000) });
  process.stdout.write(`${JSON.stringify(report, (_, value) => (typeof value === "number" ? Number(value.toPrecision(4)) : value), 2)}\n`);
}
