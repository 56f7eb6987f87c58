/** `createClient(…).use(markets)` against a running testnet: from new assets to a trade, with the refusals on the way. */

import type { Test } from "tap";
import { type Client, type MarketsClient, markets, serve, setAgent } from "../../../../client/index.ts";
import { createNativeClient } from "../../../../test/support/native_client.ts";

type Seeds = Readonly<Record<"venue" | "maker" | "taker" | "agent", string>>;
type Fixture = Readonly<Record<keyof Seeds, Client & { readonly markets: MarketsClient }>> & {
  refuses(call: Promise<unknown>, reason: string, message: RegExp): Promise<unknown>;
};

const FAST = { prove: false } as const;
const market = "SOL/EUR";
const terms = { symbol: market, tick: "0.01", lot: "0.001", ...FAST };

export async function checkVenue(t: Test, url: string, seeds: Seeds): Promise<void> {
  const clientOf = (account: string) => createNativeClient({ url, account }).use(markets);
  const fixture = {
    venue: clientOf(seeds.venue),
    maker: clientOf(seeds.maker),
    taker: clientOf(seeds.taker),
    agent: clientOf(seeds.agent),
    refuses: (call: Promise<unknown>, reason: string, message: RegExp) => t.rejects(call, { name: "ClientError", reason, message }),
  };
  await checkOpening(t, fixture);
  await checkTrades(t, fixture);
  await checkMaking(t, fixture);
  await checkAuctions(t, fixture);
}

async function checkOpening(t: Test, { venue, maker, taker, refuses }: Fixture): Promise<void> {
  await refuses(maker.markets.createAsset({ symbol: "SOL", decimals: 9, ...FAST }), "notRegistrar", /Only the registrar/);
  const sol = await venue.markets.createAsset({ symbol: "sol", decimals: 9, ...FAST });
  const eur = await venue.markets.createAsset({ decimals: 18, ...FAST });
  t.match([sol, eur], [{ asset: 3, symbol: "SOL" }, { symbol: "asset 4" }]);
  await refuses(venue.markets.nameAsset({ asset: 4, symbol: "S0L", ...FAST }), "symbolTaken", /looks like it/);
  await venue.markets.nameAsset({ asset: 4, symbol: "EUR", ...FAST });
  await venue.pay({ to: maker.account, asset: sol.asset, open: true, amount: 10n * 10n ** 9n, ...FAST });
  await venue.pay({ to: taker.account, asset: eur.asset, open: true, amount: 200n * 10n ** 18n, ...FAST });

  await refuses(maker.markets.open(terms), "notVenue", /Only the venue/);
  await refuses(venue.markets.open({ ...terms, tick: "0.0125" }), "badInput", /the nearest are 0.012 and 0.013/);
  t.match(await venue.markets.open({ ...terms, minimum: "5", state: "noTakers" }), {
    market: 2,
    symbol: market,
    tick: "0.01",
    minimum: "5",
    state: "noTakers",
  });
  await refuses(venue.markets.open(terms), "badInput", /open already, as market 2/);
}

async function checkTrades(t: Test, { venue, maker, taker, agent, refuses }: Fixture): Promise<void> {
  // Both orders find no subaccount and open it, so one of them has to try again.
  const asks = await Promise.all(
    ["99.43", "99.50"].map((price) => maker.markets.sell({ market, size: "0.5", price, mode: "postOnly", ...FAST })),
  );
  t.match(
    asks,
    [0, 1].map(() => ({ status: "open", remaining: "0.500", deposited: "0.5 SOL", placedMs: Number })),
  );
  await refuses(taker.markets.buy({ market, size: "0.6", ...FAST }), "takersRefused", /only orders that rest/);
  await venue.markets.setState({ market, state: "open", ...FAST });
  await refuses(
    taker.markets.buy({ market, size: "0.01" }),
    "badInput",
    /the minimum in SOL\/EUR is 5 EUR: at 99.43 that takes at least 0.051 SOL/,
  );
  await refuses(taker.markets.buy({ market, size: "5" }), "fundsTooLow", /the account has 200 EUR/);
  await refuses(taker.markets.buy({ market, size: 2 as never }), "badInput", /in a string/);
  await refuses(taker.markets.sell({ market: "SOL/EURO", size: "1" }), "badInput", /did you mean "SOL\/EUR"/);
  await refuses(taker.markets.sell({ market, size: "1" }), "badInput", /Nobody buys in SOL\/EUR now/);

  const { immediate, reserve } = await taker.markets.preview({ market, side: "buy", size: "0.6" });
  const bought = await taker.markets.buy({ market: "sol-eur", size: "0.6" });
  t.match(bought, {
    status: "filled",
    filled: "0.600",
    averagePrice: "99.4417",
    receipt: { proven: "result", status: { lane: "sealed" } },
  });
  t.same(
    [bought.fee, bought.averagePrice, bought.deposited],
    [immediate?.fee, immediate?.averagePrice, `${reserve.amount} EUR`],
    "as previewed",
  );
  t.match(await taker.markets.ticker(market), {
    last: "99.50",
    open: "99.43",
    change: "0.07",
    changePercent: "0.07",
    volume: "0.600",
    ask: "99.50",
  });
  t.match(await taker.markets.book(market), { timeMs: Number, bids: { length: 0 }, asks: [{ price: "99.50", size: "0.400" }] });
  t.match(await taker.markets.fills(), [{ side: "buy", price: "99.50", size: "0.100" }, { price: "99.43" }]);
  t.match((await taker.markets.candles(market, { span: "1d" })).at(-1), { high: "99.50", volume: "0.600" });
  t.match(await maker.markets.orders(), [{ id: asks[1].id, size: "0.400", placedMs: asks[1].placedMs }]);

  await refuses(taker.markets.withdraw({ asset: "SOL", amount: "1" }), "freeTooLow", /only 0.6 SOL free/);
  await taker.markets.withdraw({ asset: "SOL", amount: "0.6", ...FAST });
  t.equal((await taker.read((rpc) => rpc.account({ account: taker.account, asset: 3 }))).available, 600_000_000n);

  await agent.send([serve({ owner: maker.account })], { sealed: false, ...FAST });
  await maker.send([setAgent({ key: agent.account, rights: "trade" })], { sealed: false, ...FAST });
  await refuses(agent.markets.cancel({ id: undefined }), "badInput", /`id` must be a whole number/);
  await agent.markets.cancel({ id: asks[1].id, ...FAST });
  t.match(await agent.markets.balances(), [{ symbol: "SOL", free: "0.4", reserved: "0" }, { symbol: "EUR" }], "X10: those of the maker");
  await refuses(agent.markets.sell({ market, size: "1", price: "100", ...FAST }), "freeTooLow", /less free/);

  await venue.markets.setState({ market, state: "cancelsOnly", ...FAST });
  await venue.markets.open({ ...terms, tick: "0.05" });
  t.same(
    (await maker.markets.list()).map(({ symbol }) => symbol),
    ["ETH/USD", "SOL/EUR#2", "SOL/EUR"],
  );
}

async function checkMaking(t: Test, { maker, taker, refuses }: Fixture): Promise<void> {
  // The symbol names a new market now.
  await taker.markets.list();
  const depth = taker.markets.depth(market, { depth: 2 });
  const nextAsks = async () => (await depth.next()).value.asks.map(({ size, price }) => `${size} at ${price}`);
  t.same(await nextAsks(), []);
  const hidden = { market, side: "sell", size: "0.23", visible: "0.1", price: "100", ...FAST } as const;
  await refuses(maker.markets.iceberg({ ...hidden, mode: "fillOrKill" }).next(), "badInput", /must rest/);
  const shown = [];
  const progress = [];
  for await (const step of maker.markets.iceberg(hidden)) {
    progress.push(`${step.slices} ${step.status} ${step.filled}`);
    if (step.slices === shown.length) continue;
    let asks = await nextAsks();
    while (asks.length === 0) asks = await nextAsks();
    shown.push(...asks);
    await taker.markets.buy({ market, size: asks[0].split(" ")[0], price: "100", sealed: false, ...FAST });
  }
  await depth.return();
  t.same(shown, ["0.100 at 100.00", "0.130 at 100.00"], "X61, X66: the rest below the minimum joins the last slice");
  t.same(progress, ["1 open 0.000", "1 open 0.100", "2 open 0.100", "2 filled 0.230"]);

  const ending = new AbortController();
  const steps = maker.markets.iceberg({ ...hidden, size: "0.16", signal: ending.signal });
  await steps.next();
  ending.abort();
  const [last] = await Array.fromAsync(steps);
  t.match(last, { status: "gone", why: "cancelled", remaining: "0.160" }, "X66: an abort cancels the slice");
  for await (const _ of maker.markets.iceberg({ ...hidden, size: "0.16" })) break;
  t.same(await maker.markets.orders(), [], "and so does leaving the loop");

  const crossing = await taker.markets.buy({ market, size: "0.1", price: "101", mode: "postOnly", ...FAST });
  const ask = { price: "100", size: "0.1" };
  t.match(await maker.markets.quote({ market, ask, renewals: 0, ...FAST }), { bid: undefined, ask: { price: "101.05" } }, "X17");
  let signed = 0;
  const onSigned = async () => ++signed === 2 && (await taker.markets.cancel({ id: crossing.id, ...FAST }));
  const renewed = await maker.markets.quote({ market, ask, onSigned, ...FAST });
  t.same([renewed.ask.price, signed], ["100.00", 2], "X22: a quote that slid is sent again until it rests at its price");
}

async function checkAuctions(t: Test, { venue, maker, taker, refuses }: Fixture): Promise<void> {
  await taker.markets.limitOrders({ amount: "8", asset: "EUR", ...FAST });
  await refuses(taker.markets.buy({ market, size: "0.1", price: "100", ...FAST }), "orderAboveLimit", /limit/);
  await Promise.all([0, 77].map((subaccount) => taker.markets.limitOrders({ amount: "0.00", asset: "EUR", subaccount, ...FAST })));
  const { conditions } = await venue.markets.setState({ market, state: "open", batchMs: 100, ...FAST });
  t.match(conditions, { auction: { batchMs: 100 }, band: { reference: "100.00" }, isHalted: false }, "X71");
  const steps = await Array.fromAsync(taker.markets.iceberg({ market, side: "buy", size: "0.1", visible: "0.1", price: "102", ...FAST }));
  t.match(steps.at(-1), { status: "filled", averagePrice: "100.00" });

  const held = Promise.withResolvers();
  const late = maker.markets.quote({ market, ask: { price: "105", size: "0.1" }, onSigned: () => held.promise, ...FAST });
  await maker.markets.cancel(FAST);
  held.resolve();
  await refuses(late, "quoteTooOld", /higher number/);
}
