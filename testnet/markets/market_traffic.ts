/** Automatic traders on the markets of a testnet: makers quote around a price that walks at random, takers buy and sell with sealed orders. Everything is signed
 *  and sent as a user's program would do it. */

import { type ChainEvent, followEvents } from "../../client/events.ts";
import type { Account } from "../../client/keys.ts";
import { cancelAfter, deposit, openSubaccount, placeOrder, quoteLayer } from "../../client/market_operations.ts";
import { signOpen } from "../../client/open.ts";
import { createRpc, type Rpc } from "../../client/rpc.ts";
import { feeFor, type Sealer, sealTransaction } from "../../client/seal.ts";
import { createTrader, type TradeResult } from "../../client/trader.ts";
import { CommandFailure } from "../../command/failure.ts";
import { createEd25519Signer } from "../../crypto/ed25519_sodium.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { type AccountId, Height } from "../../types/ids.ts";
import { encodeMarketOperation } from "../../types/market_operation.ts";
import type { SealingKey } from "../../types/sealing.ts";
import type { Operation } from "../../types/transaction.ts";
import type { LoadTarget } from "../load.ts";
import type { FundedAccount, NetworkFiles } from "../network_files.ts";
import { FEE_ASSET } from "../parameters.ts";
import { baseAssetOf, DEPOSIT, FIRST_PRICE, LOT, TICK_VALUE, UNIT } from "./parameters.ts";
import { createRandomWalk } from "./random_walk.ts";

export interface MarketCounters {
  /** Orders and sides of quotes that validators took. */
  orders: number;
  fills: number;
  /** In units of the quote asset. */
  volume: number;
  /** Executed transactions of traders, open and sealed. */
  open: number;
  sealed: number;
}

export interface MarketTraffic {
  readonly counters: Readonly<MarketCounters>;
  start(): void;
  stop(): Promise<void>;
}

export interface MarketTrafficOptions {
  readonly files: NetworkFiles;
  readonly markets: number;
  readonly makers: readonly FundedAccount[];
  readonly takers: readonly FundedAccount[];
  readonly targets: () => readonly LoadTarget[];
  readonly finalHeight: () => number;
  readonly key: SealingKey;
  readonly suite: Sealer;
}

const REQUEST_DEADLINE_MS = 5_000;
const QUOTE_INTERVAL_MS = 250;
const TAKE_INTERVAL_MS = 1_000;
const LAYERS = 4;
/** Between layers, in ticks. */
const SPACING = 5;
const SIZES = { quote: 20_000, order: 4_000 } as const;
const EXPIRES_AFTER = 200;
/** A maker that is not heard of for so many heights has no orders left. */
const SILENCE_HEIGHTS = 100;

/** Opens the markets, and gives every trader a subaccount with money. Throws CommandFailure "liveness" where that does not happen. */
export async function openMarkets({ files, markets, makers, takers, targets, suite }: MarketTrafficOptions): Promise<void> {
  const chainId = chainIdOf(files.genesis);
  const rpc = rpcOf(targets, 0);
  const send = async (who: FundedAccount, operations: readonly Operation[]): Promise<void> => {
    const result = await createTrader({ rpc, chainId, account: accountOf(who), suite }).send(operations);
    if (!isDone(result)) throw new CommandFailure("liveness", `a trader cannot begin: ${JSON.stringify(result)}`);
  };
  const numbers = Array.from({ length: markets }, (_, index) => index + 1);
  await send(files.issuer, [
    encodeMarketOperation({ type: "assetAdmit", asset: FEE_ASSET, grainDigits: 0, unit: UNIT }),
    ...numbers.flatMap((market) => [
      encodeMarketOperation({ type: "assetAdmit", asset: baseAssetOf(market), grainDigits: 0, unit: 0 }),
      encodeMarketOperation({ type: "marketOpen", market, base: baseAssetOf(market), quote: FEE_ASSET, lot: LOT, tickValue: TICK_VALUE }),
    ]),
  ]);
  const assets = [FEE_ASSET, ...numbers.map(baseAssetOf)];
  const money = assets.map((asset) => deposit({ asset, grains: DEPOSIT }));
  await Promise.all([...makers, ...takers].map((who) => send(who, [openSubaccount(), ...money])));
}

/** Also where an earlier run of the same network has begun already. */
const isDone = (result: TradeResult): boolean =>
  result.type === "executed" && result.status.operationCodeNames.every((name) => DONE.has(name));
const DONE: ReadonlySet<string> = new Set(["ok", "assetAdmitted", "marketNumberWrong", "subaccountExists"]);

const accountOf = ({ account: id, seed }: FundedAccount): Account => ({ id, sign: createEd25519Signer(seed) });

function rpcOf(targets: () => readonly LoadTarget[], index: number): Rpc {
  const serving = targets();
  const target = serving[index % serving.length];
  if (target === undefined) throw new CommandFailure("liveness", "no validator serves");
  return createRpc({ baseUrl: target.rpc, deadlineMs: REQUEST_DEADLINE_MS });
}

export function createMarketTraffic(options: MarketTrafficOptions): MarketTraffic {
  const { files, markets, makers, takers, targets, finalHeight } = options;
  const chainId = chainIdOf(files.genesis);
  const counters: MarketCounters = { orders: 0, fills: 0, volume: 0, open: 0, sealed: 0 };
  const walks = Array.from({ length: markets }, () => createRandomWalk(FIRST_PRICE));
  const prices = walks.map(() => FIRST_PRICE);
  const ending = new AbortController();
  const traders = new Set<AccountId>([...makers, ...takers].map(({ account }) => account));
  const running: Promise<void>[] = [];

  async function repeat(intervalMs: number, act: () => Promise<void>): Promise<void> {
    while (!ending.signal.aborted) {
      const startMs = performance.now();
      await act();
      await pause(Math.max(0, intervalMs * (0.5 + Math.random()) - (performance.now() - startMs)), ending.signal);
    }
  }

  async function submit(index: number, bytes: Uint8Array, orders: number): Promise<void> {
    const answer = await rpcOf(targets, index).submit(bytes, { signal: ending.signal });
    if (answer.ok) counters.orders += orders;
  }

  function startMaker(who: FundedAccount, index: number): Promise<void> {
    const account = accountOf(who);
    let nonce = nonceAfterBeginning(who);
    return repeat(QUOTE_INTERVAL_MS, async () => {
      const height = finalHeight();
      const operations = [
        cancelAfter({ height: Height.of(height + SILENCE_HEIGHTS) }),
        ...prices.flatMap((price, at) => quotesOf(at + 1, price, index)),
      ];
      const common = { account, chainId, nonce: nonce++, expiryHeight: Height.of(height + EXPIRES_AFTER), operations };
      const signed = signOpen({ ...common, feeMax: feeIn(files, operations.length) });
      if (signed.ok) await submit(index, signed.transaction.bytes, 2 * (operations.length - 1));
    });
  }

  function startTaker(who: FundedAccount, index: number): Promise<void> {
    const account = accountOf(who);
    let nonce = nonceAfterBeginning(who);
    return repeat(TAKE_INTERVAL_MS, async () => {
      const market = 1 + Math.floor(Math.random() * markets);
      const side = Math.random() < 0.5 ? "buy" : "sell";
      const price = Math.round((prices[market - 1] ?? FIRST_PRICE) * (side === "buy" ? 1.01 : 0.99));
      const size = 1 + SIZES.order + Math.floor(Math.random() * SIZES.order);
      const operations = [placeOrder({ market, side, price, size, id: nonce, mode: "immediateOrCancel" })];
      const terms = {
        gasLimit: GAS_LIMIT,
        sizeClass: 0,
        fee: Number(feeIn(files, GAS_LIMIT)),
        expiryHeight: Height.of(finalHeight() + EXPIRES_AFTER),
      };
      const sealed = sealTransaction({ account, chainId, key: options.key, suite: options.suite, nonce: nonce++, operations, ...terms });
      if (sealed.ok) await submit(index, sealed.transaction.bytes, 1);
    });
  }

  async function listen(baseUrl: string, from: Height): Promise<void> {
    for await (const event of followEvents({ baseUrl, from, types: ["fill", "receipt"], signal: ending.signal })) note(event);
  }

  function note(event: ChainEvent): void {
    if (event.type === "fill") {
      counters.fills += 1;
      counters.volume += (event.price * event.size * TICK_VALUE) / UNIT;
    }
    if (event.type !== "receipt" || event.sender === undefined || !traders.has(event.sender)) return;
    if (takers.some(({ account }) => account === event.sender)) counters.sealed += 1;
    else counters.open += 1;
  }

  return {
    counters,
    start() {
      const walk = setInterval(() => {
        for (const [at, next] of walks.entries()) prices[at] = next();
      }, QUOTE_INTERVAL_MS);
      ending.signal.addEventListener("abort", () => clearInterval(walk), { once: true });
      const [witness] = targets();
      if (witness !== undefined) running.push(listen(witness.rpc, Height.of(finalHeight() + 1)));
      running.push(...makers.map(startMaker), ...takers.map((who, index) => startTaker(who, index)));
    },
    async stop() {
      ending.abort();
      await Promise.allSettled(running);
    },
  };
}

/** X28 */
const GAS_LIMIT = 3;

/** Opening its subaccount took one. */
const nonceAfterBeginning = ({ firstNonce }: FundedAccount): number => firstNonce + 1;

const feeIn = ({ genesis }: NetworkFiles, gasLimit: number): bigint => BigInt(feeFor(genesis.parameters, { gasLimit }));

/** Makers stand beside each other, layer by layer. */
function quotesOf(market: number, price: number, maker: number): readonly Operation[] {
  return Array.from({ length: LAYERS }, (_, layer) => {
    const distance = 1 + maker + SPACING * layer;
    const size = SIZES.quote;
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
  });
}
