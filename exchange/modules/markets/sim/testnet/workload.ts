/** Automatic traders on the markets of a testnet. Makers quote around a random walk, and takers send sealed orders. Everything is signed
 *  and sent as a user's program would do it. */

import type { Account } from "../../../../../client/keys.ts";
import { type PreparedTransaction, signOpen } from "../../../../../client/open.ts";
import { transfer } from "../../../../../client/operations.ts";
import { type Sealer, sealTransaction } from "../../../../../client/seal.ts";
import { CommandFailure } from "../../../../../command/failure.ts";
import { createEd25519Signer } from "../../../../../crypto/ed25519_sodium.ts";
import { chainIdOf } from "../../../../../crypto/hashes.ts";
import type { LoadTarget } from "../../../../../testnet/load/load.ts";
import { offerOf } from "../../../../../testnet/load/offers.ts";
import type { FundedAccount } from "../../../../../testnet/load/transactions.ts";
import { lightPauseMs } from "../../../../../testnet/modules/light_pace.ts";
import { type NetworkFiles, operatorOf } from "../../../../../testnet/network/network_files.ts";
import { FEE_ASSET } from "../../../../../testnet/network/parameters.ts";
import { retryAfterStandstill, runningMs } from "../../../../../testnet/processes/running_time.ts";
import { assert } from "../../../../../types/assert.ts";
import { Height } from "../../../../../types/ids.ts";
import { encodeMarketOperation } from "../../../../../types/markets/market_operation.ts";
import type { SealingKey } from "../../../../../types/sealing/sealing.ts";
import type { Operation } from "../../../../../types/transactions/transaction.ts";
import { followEvents } from "../../../../client/events.ts";
import {
  admitAsset,
  cancelAfter,
  deposit,
  openMarket,
  openSubaccount,
  placeOrder,
  quoteLayer,
} from "../../../../client/market_operations.ts";
import { createRpc, type ExchangeRpc } from "../../../../client/market_rpc.ts";
import { createTrader, type TradeResult } from "../../../../client/trader.ts";
import { baseAssetOf, DEPOSIT, FIRST_PRICE, LOT, TICK_VALUE, UNIT } from "../../../../testnet/market_parameters.ts";
import { QUOTE_LAYERS } from "../../../../types/markets/markets.ts";
import { DUST_OPENING, dustFor } from "./dust.ts";
import { createIncidents, type Incidents } from "./incidents.ts";
import { createRandomWalk } from "./random_walk.ts";
import { createMarketTally, type MarketTally, type Sent } from "./tally.ts";

export interface MarketWorkload {
  readonly tally: MarketTally;
  readonly incidents: Incidents;
  start(): void;
  /** The tally follows the events of one validator from now on. */
  count(): void;
  stop(): Promise<void>;
}

export interface MarketWorkloadOptions {
  readonly files: NetworkFiles;
  readonly markets: number;
  /** Two-sided quotes per second of all makers. With 0 they quote at their own pace. */
  readonly quotes: number;
  readonly makers: readonly FundedAccount[];
  readonly takers: readonly FundedAccount[];
  /** The trader of `--dust`. */
  readonly duster?: FundedAccount | undefined;
  readonly auctionMs?: number | undefined;
  /** Senders wait five times as long, and act on a common beat (TN38). */
  readonly isLight?: boolean | undefined;
  readonly targets: () => readonly LoadTarget[];
  readonly finalHeight: () => number;
  readonly key: SealingKey;
  readonly suite: Sealer;
}

const REQUEST_DEADLINE_MS = 5_000;
const QUOTE_INTERVAL_MS = 250;
const TAKE_INTERVAL_MS = 1_000;
const PAY_INTERVAL_MS = 2_000;
const DUST_INTERVAL_MS = 4_000;
const DUST_DELAY_MS = 1_000;
const DUST_VICTIMS = 4;
/** LN8: a higher fee class runs first. */
const DUST_FEE_FACTOR = 4;
const LATE_MS_MAX = 1_000;
const LAYERS = 4;
/** The distance between quote layers, in ticks. */
const SPACING = 5;
const SIZES = { quote: 20_000, step: 500, steps: 16, order: 4_000 } as const;
const EXPIRES_AFTER = 200;
/** A maker's orders are cancelled after it has been silent for this many heights. */
const SILENCE_HEIGHTS = 100;
/** L3: a long fault loses more transactions than the nonce window allows, and a lagging validator reports an old nonce. */
const NONCE_REFUSALS: ReadonlySet<string> = new Set(["nonceTooFar", "nonceTooOld", "nonceReplayed"]);

/** Opens the markets, and gives every trader a subaccount with money. Throws CommandFailure "liveness" where that does not happen. */
export async function openMarkets(options: Omit<MarketWorkloadOptions, "quotes" | "finalHeight" | "key">): Promise<void> {
  const { files, markets, makers, takers, duster, auctionMs, targets, suite } = options;
  const chainId = chainIdOf(files.genesis);
  const rpc = rpcOf(targets, 0);
  const send = (who: FundedAccount, operations: readonly Operation[]): Promise<void> =>
    retryAfterStandstill(async () => {
      const result = await createTrader({ rpc, chainId, account: accountOf(who), suite }).send(operations);
      if (!isDone(result)) throw new CommandFailure("liveness", `a trader cannot begin: ${JSON.stringify(result)}`);
    });
  const numbers = Array.from({ length: markets }, (_, index) => index + 1);
  await send(operatorOf(files), [
    admitAsset({ asset: FEE_ASSET, grainDigits: 0, unit: UNIT }),
    ...numbers.flatMap((market) => [
      admitAsset({ asset: baseAssetOf(market), grainDigits: 0, unit: UNIT }),
      openMarket({ market, base: baseAssetOf(market), quote: FEE_ASSET, lot: LOT, tickValue: TICK_VALUE }),
      ...(auctionMs === undefined ? [] : [encodeMarketOperation({ type: "marketSet", market, state: "open", batchMs: auctionMs })]),
    ]),
  ]);
  const assets = [FEE_ASSET, ...numbers.map(baseAssetOf)];
  const money = assets.map((asset) => deposit({ asset, grains: DEPOSIT }));
  const openings = [...makers, ...takers].map((who) => send(who, [openSubaccount(), ...money]));
  await Promise.all([...openings, duster && send(duster, DUST_OPENING)]);
}

/** Also true if an earlier run on the same network has done it. */
const isDone = (result: TradeResult): boolean =>
  result.type === "executed" && result.status.operationCodeNames.every((name) => DONE.has(name));
const DONE: ReadonlySet<string> = new Set(["ok", "assetAdmitted", "marketNumberWrong", "subaccountExists"]);

const accountOf = ({ account: id, seed }: FundedAccount): Account => ({ id, sign: createEd25519Signer(seed) });

function rpcOf(targets: () => readonly LoadTarget[], index: number): ExchangeRpc {
  const serving = targets();
  const target = serving[index % serving.length];
  if (target === undefined) throw new CommandFailure("liveness", "no validator serves");
  return createRpc({ baseUrl: target.rpc, deadlineMs: REQUEST_DEADLINE_MS });
}

export function createMarketWorkload(options: MarketWorkloadOptions): MarketWorkload {
  const { files, markets, makers, takers, targets, finalHeight } = options;
  const chainId = chainIdOf(files.genesis);
  const tally = createMarketTally();
  const honest = [...makers, ...takers].map(({ account }) => account);
  const incidents = createIncidents({ traders: honest, markets, hasAuctions: options.auctionMs !== undefined });
  const pace = quotePaceOf(options);
  const walks = Array.from({ length: markets }, () => createRandomWalk(FIRST_PRICE));
  const prices = walks.map(() => FIRST_PRICE);
  const ending = new AbortController();
  const running: Promise<void>[] = [];

  /** Repeats on a fixed schedule, so that slow responses do not lower the rate. Skips what is more than a second late. */
  async function repeat(intervalMs: number, act: () => Promise<void>): Promise<void> {
    for (let dueMs = runningMs(); !ending.signal.aborted;) {
      await act();
      dueMs = Math.max(dueMs + intervalMs * (0.5 + Math.random()), runningMs() - LATE_MS_MAX);
      await pause(options.isLight === true ? lightPauseMs(intervalMs) : Math.max(0, dueMs - runningMs()), ending.signal);
    }
  }

  /** While no validator serves, nothing is sent. */
  async function submit(trader: Trader, { bytes, hash, sent, orders }: Submission): Promise<void> {
    if (targets().length === 0) return;
    if (sent !== undefined) {
      tally.noteSent(sent, runningMs());
      incidents.noteSent(hash);
    }
    const rpc = rpcOf(targets, trader.index);
    const answer = await rpc.submit(bytes, { signal: ending.signal });
    if (answer.ok) tally.counters.orders += orders;
    else if (answer.failure.type === "refused" && NONCE_REFUSALS.has(answer.failure.code)) await askNonce(trader, rpc);
  }

  async function askNonce(trader: Trader, rpc: ExchangeRpc): Promise<void> {
    const shown = await rpc.account({ account: trader.account.id, asset: FEE_ASSET }, { signal: ending.signal });
    const nonces = shown.ok ? shown.value.nonces : undefined;
    if (nonces !== undefined) trader.nonce = (nonces.used.at(-1) ?? nonces.base - 1) + 1;
  }

  function signed(account: Account, nonce: number, operations: readonly Operation[]): PreparedTransaction {
    const expiryHeight = Height.of(finalHeight() + EXPIRES_AFTER);
    const made = signOpen({ account, chainId, nonce, expiryHeight, operations, feeMax: feeIn(files, operations.length) });
    assert(made.ok, "what traders send can be signed");
    return made.transaction;
  }

  function sealed({ account }: Trader, { nonce, operations, feeFactor }: Sealing): PreparedTransaction | undefined {
    const gasLimit = Math.max(GAS_LIMIT, operations.length);
    const terms = { gasLimit, fee: feeFactor * Number(feeIn(files, gasLimit)), expiryHeight: Height.of(finalHeight() + EXPIRES_AFTER) };
    const made = sealTransaction({ account, chainId, key: options.key, suite: options.suite, nonce, operations, ...terms });
    return made.ok ? made.transaction : undefined;
  }

  async function take(trader: Trader, market: number): Promise<void> {
    const id = trader.nonce++;
    const side = Math.random() < 0.5 ? "buy" : "sell";
    const price = Math.round((prices[market - 1] ?? FIRST_PRICE) * (side === "buy" ? 1.01 : 0.99));
    const size = 1 + SIZES.order + Math.floor(Math.random() * SIZES.order);
    const operations = [placeOrder({ market, side, price, size, id, mode: "immediateOrCancel" })];
    const made = sealed(trader, { nonce: id, operations, feeFactor: 1 });
    if (made !== undefined) await submit(trader, { ...made, sent: { type: "order", owner: trader.account.id, id }, orders: 1 });
  }

  /** Its transactions count neither as orders nor as shut out. The victims send an order with each burst, so that they share its block. */
  function startDuster(who: FundedAccount, victims: readonly Trader[]): Promise<void> {
    const trader = traderOf(who, 0);
    const bursts = prices.map((_, at) => dustFor(at + 1));
    let round = 0;
    const sendBurst = async (): Promise<void> => {
      const market = 1 + (round++ % markets);
      // X77: a market without an ask and without a trade has no band, and dust would set its price.
      const book = targets().length === 0 ? undefined : await rpcOf(targets, 0).book({ market });
      if (book?.ok !== true || book.value.asks.length === 0) return;
      const burst = bursts[market - 1] ?? [];
      const made = burst.flatMap((operations) => sealed(trader, { nonce: trader.nonce++, operations, feeFactor: DUST_FEE_FACTOR }) ?? []);
      const dust = made.map((transaction) => submit(trader, { ...transaction, sent: undefined, orders: 0 }));
      await Promise.all([...dust, ...victims.map((victim) => take(victim, market))]);
    };
    return pause(DUST_DELAY_MS, ending.signal).then(() => repeat(DUST_INTERVAL_MS, sendBurst));
  }

  function startMaker(who: FundedAccount, maker: number): Promise<void> {
    const trader = traderOf(who, maker);
    return repeat(pace.intervalMs, () => {
      const nonce = trader.nonce++;
      const quotes = prices.flatMap((price, at) => quotesOf({ market: at + 1, price, maker, layers: pace.layers, round: nonce }));
      const { bytes, hash } = signed(trader.account, nonce, [
        cancelAfter({ height: Height.of(finalHeight() + SILENCE_HEIGHTS) }),
        ...quotes,
      ]);
      return submit(trader, { bytes, hash, sent: { type: "quotes", hash }, orders: 2 * quotes.length });
    });
  }

  /** A taker also sends transfers now and then, so that the latency of a fill can be compared with that of a transfer. */
  function startTaker(trader: Trader): readonly Promise<void>[] {
    const { account } = trader;
    const pay = (): Promise<void> => {
      const { bytes, hash } = signed(account, trader.nonce++, [transfer({ to: files.issuer.account, asset: FEE_ASSET, amount: 1n })]);
      return submit(trader, { bytes, hash, sent: { type: "transfer", hash }, orders: 0 });
    };
    return [repeat(TAKE_INTERVAL_MS, () => take(trader, 1 + Math.floor(Math.random() * markets))), repeat(PAY_INTERVAL_MS, pay)];
  }

  async function listen(baseUrl: string, from: Height): Promise<void> {
    const events = followEvents({ baseUrl, from, types: ["fill", "receipt", "gone", "market"], signal: ending.signal });
    for await (const event of events) {
      if (event.type === "fill" && event.market > markets) continue;
      tally.noteEvent(event, runningMs());
      incidents.noteEvent(event);
    }
  }

  return {
    tally,
    incidents,
    start() {
      const walk = setInterval(() => {
        for (const [at, next] of walks.entries()) prices[at] = next();
      }, QUOTE_INTERVAL_MS);
      ending.signal.addEventListener("abort", () => clearInterval(walk), { once: true });
      const taking = takers.map(traderOf);
      running.push(...makers.map(startMaker), ...taking.flatMap(startTaker));
      if (options.duster !== undefined) running.push(startDuster(options.duster, taking.slice(0, DUST_VICTIMS)));
    },
    count() {
      const [witness] = targets();
      if (witness !== undefined) running.push(listen(witness.rpc, Height.of(finalHeight() + 1)));
    },
    async stop() {
      ending.abort();
      await Promise.allSettled(running);
    },
  };
}

/** All sealed orders have the same gas limit, so that it reveals nothing about them (X28). */
const GAS_LIMIT = 3;

interface Trader {
  readonly account: Account;
  /** Selects the validator that the trader uses. */
  readonly index: number;
  /** The nonce of its next transaction. */
  nonce: number;
}

interface Sealing {
  readonly nonce: number;
  readonly operations: readonly Operation[];
  /** Times the least fee. */
  readonly feeFactor: number;
}

interface Submission extends PreparedTransaction {
  /** Undefined for what the summary leaves out. */
  readonly sent: Sent | undefined;
  readonly orders: number;
}

/** Opening its subaccount took one nonce. */
const traderOf = (who: FundedAccount, index: number): Trader => ({ account: accountOf(who), index, nonce: who.firstNonce + 1 });

const feeIn = ({ genesis }: NetworkFiles, gasLimit: number): bigint => BigInt(offerOf(genesis, { slots: gasLimit }));

function quotePaceOf({ quotes, markets, makers }: MarketWorkloadOptions): { readonly layers: number; readonly intervalMs: number } {
  if (quotes === 0) return { layers: LAYERS, intervalMs: QUOTE_INTERVAL_MS };
  const books = markets * makers.length;
  const layers = Math.min(QUOTE_LAYERS, Math.ceil((quotes * QUOTE_INTERVAL_MS) / 1_000 / books));
  return { layers, intervalMs: (1_000 * books * layers) / quotes };
}

/** Makers quote at adjacent prices, layer by layer. Sizes change in each round, so that every quote modifies both of its orders. */
function quotesOf({
  market,
  price,
  maker,
  layers,
  round,
}: Readonly<Record<"market" | "price" | "maker" | "layers" | "round", number>>): readonly Operation[] {
  return Array.from({ length: layers }, (_, layer) => {
    const distance = 1 + maker + SPACING * layer;
    const size = SIZES.quote + SIZES.step * ((round + 3 * layer + 5 * maker) % SIZES.steps);
    return quoteLayer({
      market,
      layer,
      bid: { price: price - distance, size },
      ask: { price: price + distance, size },
      number: Date.now(),
    });
  });
}

function pause(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer);
      signal.removeEventListener("abort", end);
      resolve();
    };
    const timer = setTimeout(end, ms);
    signal.addEventListener("abort", end, { once: true });
    if (signal.aborted) end();
  });
}
