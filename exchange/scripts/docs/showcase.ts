/** A testnet for pictures of the trading screen: two perpetuals with calm prices, deep books and steady trades. The testnet's own workload
 *  is made for liquidations, and its prices jump. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { ClientError, createClient, margin, markets, testnetAccount } from "../../../client/index.ts";
import { startTestnet, type Testnet } from "../../../scripts/entries/testnet.ts";
import { placeOrder, quoteLayer } from "../../client/market_operations.ts";

const FAST = { prove: false } as const;
const CONTRACTS = [
  { feed: "BTC/USD", tick: "1", lot: "0.001" },
  { feed: "ETH/USD", tick: "0.1", lot: "0.01" },
] as const;
const LAYERS = 16;
const SUBACCOUNT = 1;
const PRICE_SECONDS = 900;
const STEP_MS = 200;

export async function startShowcase(): Promise<{ readonly testnet: Testnet } & AsyncDisposable> {
  await using stack = new AsyncDisposableStack();
  const folder = stack.adopt(mkdtempSync(join(tmpdir(), "sealstone-prices-")), (path) => rmSync(path, { recursive: true }));
  const prices = join(folder, "prices.csv");
  writeFileSync(prices, calmPrices());
  const testnet = stack.use(
    await startTestnet({ name: "local", validators: 1, module: "margin", feeds: CONTRACTS.length, prices, port: 0 }),
  );
  const clientOf = (index: number) =>
    createClient({ url: testnet.url, account: testnetAccount(index) })
      .use(margin)
      .use(markets);
  const [venue, maker, taker] = [clientOf(0), clientOf(1), clientOf(2)];
  await venue.markets.admit({ asset: "USD", minimum: "10", ...FAST });
  for (const terms of CONTRACTS) await venue.margin.openContract({ ...terms, ...FAST });
  await Promise.all([maker, taker].map((each) => each.margin.deposit({ amount: "900000", ...FAST })));

  const mids = new Map<number, number>();
  async function step(): Promise<void> {
    const contracts = (await venue.margin.contracts()).filter(({ mark }) => mark !== undefined);
    const quotes = contracts.flatMap(({ market, mark, tick }) => {
      const target = Number(mark) / Number(tick);
      mids.set(market, Math.round(0.35 * target + 0.65 * (mids.get(market) ?? target) + 30 * (Math.random() - 0.5)));
      return quotesOf(market, mids.get(market) ?? 0);
    });
    if (quotes.length === 0) return;
    const takes = [...mids].map(([market, mid]) => {
      const [side, price] = Math.random() < 0.5 ? (["buy", mid + 60] as const) : (["sell", mid - 60] as const);
      return placeOrder({ subaccount: SUBACCOUNT, market, side, price, size: lotsUpTo(500), id: market, mode: "immediateOrCancel" });
    });
    await Promise.all([maker.send(quotes, FAST), taker.send(takes, { ...FAST, sealed: false })]);
  }

  let isRunning = true;
  const running = (async () => {
    while (isRunning) await Promise.all([pause(STEP_MS), step().catch((error) => error instanceof ClientError || Promise.reject(error))]);
  })();
  stack.defer(async () => {
    isRunning = false;
    await running;
  });
  const kept = stack.move();
  return { testnet, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

/** A price for each second: slow waves with some noise, which stay within 1 % of where they began. */
function calmPrices(): string {
  const rows = Array.from({ length: PRICE_SECONDS }, (_, second) => {
    const factor = 1 + 0.003 * Math.sin(second / 23) + 0.0012 * Math.sin(second / 4.7) + 0.0008 * Math.random();
    return [new Date(Date.UTC(2026, 0, 1, 0, 0, second)).toISOString(), (60_000 * factor).toFixed(2), (3_000 * factor).toFixed(2)].join();
  });
  return ["time,btc,eth", ...rows].join("\n");
}

/** Small sizes are the most common. */
const lotsUpTo = (most: number): number => 5 + Math.floor(most * Math.random() ** 2);

/** `mid` is in ticks. */
const quotesOf = (market: number, mid: number) =>
  Array.from({ length: LAYERS }, (_, layer) => {
    const offer = (sign: number) => ({
      price: mid + sign * (1 + 2 * layer + Math.round(Math.random())),
      size: lotsUpTo(700 + 100 * layer),
    });
    return quoteLayer({ subaccount: SUBACCOUNT, market, layer, bid: offer(-1), ask: offer(1), number: 1_000 * Date.now() });
  });
