/** The gateway's rules that need no chain. */

import { EventEmitter } from "node:events";
import { secp256k1 } from "@noble/curves/secp256k1.js";
import * as fc from "fast-check";
import t, { type Test } from "tap";
import { MAY_BE_PUBLIC } from "../../../../client/exposure.ts";
import { addressOf, createSecp256k1Verifier, secp256k1PublicKeyOf } from "../../../../crypto/secp256k1.ts";
import { catalogOf } from "../../../client/catalog.ts";
import { parseAction } from "../../../integrations/hyperliquid/actions.ts";
import { readCandles } from "../../../integrations/hyperliquid/candles.ts";
import { fillViewsOf } from "../../../integrations/hyperliquid/fills.ts";
import { Leverages } from "../../../integrations/hyperliquid/leverage.ts";
import { Listing } from "../../../integrations/hyperliquid/listing.ts";
import { fundingHistory } from "../../../integrations/hyperliquid/market_info.ts";
import { Nonces } from "../../../integrations/hyperliquid/nonces.ts";
import { paddedPrice } from "../../../integrations/hyperliquid/numbers.ts";
import { errorTextOf } from "../../../integrations/hyperliquid/order_errors.ts";
import { termsOfWire } from "../../../integrations/hyperliquid/order_terms.ts";
import { statusViewsOf } from "../../../integrations/hyperliquid/order_views.ts";
import { LIMITS } from "../../../integrations/hyperliquid/requests.ts";
import { createAuthenticator } from "../../../integrations/hyperliquid/signatures.ts";
import { openStore } from "../../../integrations/hyperliquid/store.ts";
import { streamOf } from "../../../integrations/hyperliquid/streams.ts";
import { cancel, place } from "../../../integrations/hyperliquid/trading.ts";
import { Orders } from "../../../integrations/orders/orders.ts";
import { limit, orderAction } from "./bot.ts";

const SECRET_KEY = new Uint8Array(32).fill(1);
const PUBLIC_KEY = secp256k1PublicKeyOf(SECRET_KEY);
const NOW = 1_700_000_000_000;
const [USD, EUR, ETH] = [0, 1, 2];

/** The tick is 0.5, unless the lot is changed. */
const perp = (market: number, name: string, more = {}) => {
  const contract = { feed: `${name}/USD`, sizeDecimals: 3, takerPpm: 0, makerPpm: 0 };
  return { market, base: USD, quote: USD, lot: 1, tickValue: 500, orderValueMin: 1, contract, ...more };
};
const spot = (market: number, quote = USD) => ({ market, base: ETH, quote, lot: 10_000, tickValue: 100, orderValueMin: 1 });

function catalogWith(...markets: object[]) {
  const assets = ["USD", "EUR", "ETH"].map((symbol, asset) => ({ asset, symbol, decimals: 6, grainDigits: 0, unit: 1 }));
  return catalogOf({ assets }, { assets, markets });
}

function openListing(t: Test, ...markets: object[]) {
  const store = openStore(t.testdir(), {});
  t.teardown(() => store.close());
  const listing = new Listing(store, catalogWith().traded[USD]);
  listing.update(catalogWith(...markets));
  return { store, listing };
}

/** Signed by hyperliquid-python-sdk 0.24.0, but for the first. */
const VECTORS = [
  {
    // Hummingbot 20260922, with the first edition of MessagePack.
    action: { type: "cancelByCloid", cancels: [{ asset: 0, cloid: `0x${"ab".repeat(16)}` }] },
    signature: {
      r: "0xf97ae3eb6f215dbed434806a875ead76b53d86cb460c85b6223a218b62a46422",
      s: "0x6391bf7379e412231da20416848d76966a2a5de55a831246d1f68e018a682e99",
    },
  },
  {
    action: orderAction(limit(2, 10.05, "Gtc", { a: 10_000, c: `0x${"ab".repeat(16)}` })),
    signature: {
      r: "0xf6677862e28662eb648273878d8c832c807b3ce42c226789a4bef64c287b7d9f",
      s: "0x3c1b16d07cedf128d3eab3a7e9dd13ab3a9d1343d18fc7ac26a66453f7ac7e7b",
    },
  },
  {
    // Its fields are in another order than they were signed in.
    action: { cancels: Array.from({ length: 17 }, (_, at) => ({ o: 2 ** 51 + at, a: 200 })), type: "cancel" },
    expiresAfter: NOW + 5_000,
    signature: {
      r: "0xd72601a7502e4061f5f98811d763ee23d7150f922467da93088c1fc445e1b35c",
      s: "0x4976deed15602bf6a96968afc67796dc2ed02c5a93065379cea621c440773774",
    },
  },
  {
    action: {
      type: "approveBuilderFee",
      maxFeeRate: "0.01%",
      builder: `0x${"12".repeat(20)}`,
      nonce: NOW,
      signatureChainId: "0x66eee",
      hyperliquidChain: "Mainnet",
    },
    signature: {
      r: "0x3c7d8b7a626bf2bcd97376137cf086ca3c820453803b56eb9d1e619d717691de",
      s: "0x5bad9a5e34bdd9086a2543209c34b2e417dd0a4f069e933042ee768909ca2869",
    },
  },
];

t.test("HG1, HG3: the SDK's signatures are accepted, and not with another nonce", async (t) => {
  t.equal(addressOf(PUBLIC_KEY), "0x1a642f0e3c3af545e7acbd38b07251b3990914f1");
  const isAuthentic = createAuthenticator(PUBLIC_KEY);
  for (const vector of VECTORS)
    t.same(
      [NOW, NOW + 1].map((nonce) => isAuthentic(parseAction({ ...vector, nonce }))),
      [true, false],
    );
});

t.test("HG1: the verifier agrees with the library's signer, and refuses scalars out of range", async (t) => {
  const verify = createSecp256k1Verifier(PUBLIC_KEY);
  const order = secp256k1.Point.Fn.ORDER;
  const property = fc.property(fc.uint8Array({ minLength: 32, maxLength: 32 }), (digest) => {
    const { r, s } = secp256k1.Signature.fromBytes(secp256k1.sign(digest, SECRET_KEY, { prehash: false }));
    const wrong = [
      { r, s: s + 1n },
      { r: r + 1n, s },
      { r: 0n, s },
      { r, s: 0n },
      { r: r + order, s },
      { r, s: s + order },
    ];
    return verify(digest, { r, s }) && !wrong.some((each) => verify(digest, each));
  });
  await t.resolves(fc.assert(property, { numRuns: 10, seed: 1 }));
});

t.test("HG1: a nonce counts once, also after a restart and after it is forgotten", async (t) => {
  const { store } = openListing(t);
  const first = new Nonces(store);
  for (let at = LIMITS.keptNonces; at > 0; at--) first.use(NOW + 2 * at, NOW);
  first.use(NOW + 5, NOW);
  for (const nonces of [first, new Nonces(store)]) {
    t.throws(() => nonces.use(NOW + 5, NOW), /duplicate nonce/);
    t.throws(() => nonces.use(NOW + 2, NOW), /too low/);
    t.throws(() => nonces.use(NOW + 86_400_000, NOW), /must be a time/);
  }
  t.equal(store.all("SELECT 1 FROM nonces").length, LIMITS.keptNonces);
});

t.test("HG10: what is not served is refused by name", async (t) => {
  const order = orderAction(limit(1, 1));
  const cases = [
    [{ action: { type: "usdClassTransfer" } }, /usdClassTransfer .* cannot move money/],
    [{ action: { type: "withdraw3" } }, /withdraw3 .* cannot move money/],
    [{ action: { type: "updateIsolatedMargin" } }, /Isolated margin is not supported/],
    [{ action: { type: "twapOrder" } }, /twapOrder is not supported/],
    [{ action: { type: "constructor" } }, /constructor is not supported/],
    [{ action: null }, /Invalid action/],
    [{ action: { ...order, grouping: { p: 1 } } }, /priority fees/],
    [{ action: orderAction(limit(1, 1, "Gtc", { hidden: true })) }, /orders\.0: .*hidden/],
    [{ action: orderAction(limit(1, 1e30)) }, /orders\.0\.p: expected a decimal/],
    [{ action: order, vaultAddress: `0x${"1".repeat(40)}` }, /vaults/],
  ];
  for (const [request, error] of cases) t.throws(() => parseAction({ nonce: NOW, signature: { r: "0x1", s: "0x1" }, ...request }), error);
});

t.test("HG4, HG12: limits are rounded in the trader's favour, and triggers to the nearest tick", async (t) => {
  const [market] = openListing(t, perp(1, "BTC")).listing.perps;
  const termsOf = (wire, restingTriggers = true) => termsOfWire(market, wire, { subaccount: 1, rules: { restingTriggers } });
  const stop = (price: number, isMarket: boolean) => limit(-1, price, "", { t: { trigger: { isMarket, triggerPx: "99.8", tpsl: "sl" } } });
  t.match(termsOf(limit(0.002, 100.49)), { side: "buy", price: 200, size: 2, mode: "limit" });
  t.match(termsOf(limit(-0.002, 100.01, "Alo")), { side: "sell", price: 201, mode: "postOnly" });
  t.match(termsOf(stop(99.8, false)), { price: 200, trigger: { price: 200 }, mode: "limit" });
  t.match(termsOf(stop(99.8, true)), { price: 180, mode: "immediateOrCancel" });
  t.match(termsOf(stop(98, true)), { price: 196 });
  t.match(termsOf(stop(98, false), false), /need revision 1/);
  t.same(
    [limit(1, 0.4), limit(-1, 1e12), limit(0.0001, 1), limit(0, 1)].map((wire) => termsOf(wire)),
    ["Order has invalid price.", "Order has invalid price.", "Order has invalid size.", "Order has zero size."],
  );
});

t.test("HG5: a market keeps its number when others come and go, also after a restart", async (t) => {
  const leftOut = [perp(2, "SOL", { lot: 5 }), perp(3, "DOGE", { lot: 10_000 }), spot(4, EUR)];
  const { store, listing: first } = openListing(t, perp(1, "BTC"), ...leftOut, spot(5), perp(6, "ETH"));
  const namesOf = ({ perps, spots }) => [...perps, ...spots].map(({ asset, coin, szDecimals }) => `${asset} ${coin} ${szDecimals}`);
  t.same(namesOf(first), ["0 BTC 3", "1 ETH 3", "10000 ETH/USDC 2"]);
  const listing = new Listing(store, first.quote);
  listing.update(catalogWith(perp(1, "BTC", { contract: undefined }), spot(5), perp(6, "ETH"), perp(7, "BTC"), spot(8)));
  t.same(namesOf(listing), ["0 BTC#1 3", "1 ETH 3", "2 BTC 3", "10000 @0 2", "10001 ETH/USDC 2"]);
  t.ok(listing.ofAsset(0).isDelisted);
  t.same(
    [0, 1, 10_000].map((asset) => listing.tradedAs(asset).market),
    [7, 6, 5],
    "only a closed market passes its number on",
  );
  const second = listing.under[2];
  t.same(namesOf(second).slice(3), ["10000 @0 2"], "HG18");
  t.same([second.tradedAs(10_000).market, second.ofCoin("@0").market, second.ofMarket(5).coin], [8, 8, "@0"]);
});

t.test("HG18: a round mark keeps the decimals of its tick", async (t) => {
  const [market] = openListing(t, spot(1)).listing.spots;
  t.same(
    ["10.0", "10.005"].map((price) => paddedPrice(market, price)),
    ["10.00", "10.005"],
  );
});

t.test("HG6: an order counts with its new size while its change is under way", async (t) => {
  const leverages = new Leverages(openListing(t).store);
  leverages.of = () => 1;
  const state = { health: { equity: 100, positions: [] }, contracts: new Map([[1, { mark: 1, tickValue: 1n }]]) };
  const buy = (size: number) => ({ market: 1, side: "buy", size });
  const growing = { state: "open", filledLots: 5, placement: buy(10), request: { type: "replace", terms: buy(95) } };
  t.same(
    [10, 11].map((size) => leverages.covers(state, buy(size), { live: [growing], replaced: undefined })),
    [true, false],
  );
});

t.test("HG12: only an order that needs margin is shown as cancelled for lack of it", async (t) => {
  const { listing } = openListing(t, perp(1, "BTC"), spot(2));
  const ended = (market: number, isReduceOnly: boolean) => {
    return { state: "canceled", why: "money", filledLots: 0, terms: { market, isReduceOnly, price: 1, size: 1 } };
  };
  t.same(
    statusViewsOf(listing, [ended(1, false), ended(1, true), ended(2, false)]).map(({ status }) => status),
    ["marginCanceled", "canceled", "canceled"],
  );
});

t.test("CL49: a refusal of an order that may be public says so, whatever code the node gives", async (t) => {
  for (const reason of ["freeTooLow", "orderNotFound", "duplicate", "feeTooLow"])
    t.match(errorTextOf({ asset: 3 }, { reason, text: `It was refused. ${MAY_BE_PUBLIC}` }), /may be public.* asset=3$/, reason);
});

t.test("HG11: `userFills` ends if it cannot read back to the last fill that it has sent", async (t) => {
  const { listing } = openListing(t, perp(1, "BTC"));
  const [events, address, stopping] = [new EventEmitter(), addressOf(PUBLIC_KEY), new AbortController()];
  // The snapshot is empty, and from then on the history has no end. Its market is not listed.
  let page = { toHeight: 9, next: null, fills: [] };
  const send = (): void => {
    if (page.next !== null) stopping.abort();
    page = { toHeight: 9, next: "more", fills: Array(200).fill({ market: 2, height: 9 }) };
    events.emit("fill");
  };
  const catalog = { within: async () => ({ markets: [perp(1, "BTC")] }) };
  const reads = { client: { read: async () => page }, chain: { catalog }, manager: { height: 9, reach() {} } };
  const stream = streamOf({ ...reads, listing, events, address, subaccounts: {} }, { type: "userFills", user: address });
  await t.rejects(stream({ send, signal: AbortSignal.any([stopping.signal, AbortSignal.timeout(20_000)]) }), /new fills/);
});

t.test("HG8: an undecided order is reported as resting, and its cancel as an error", async (t) => {
  const { store, listing } = openListing(t, perp(1, "BTC"));
  const orders = new Orders({ store, owner: "", liveMax: 1, onUpdate() {}, onDue() {} });
  const run = { store, listing, manager: { orders }, leverages: {}, subaccounts: { perp: 1 }, sentMs: Date.now(), waitMs: 0 };
  const [{ resting }] = await place(run, orderAction(limit(1, 100)));
  t.equal(store.order(resting.oid).state, "pending");
  t.match(await cancel(run, [{ asset: 0, oid: resting.oid }]), [{ error: /^pending: / }]);
});

t.test("HG13: equity that leaves with a position is part of the fee", async (t) => {
  const { listing } = openListing(t, perp(1, "BTC"));
  const fill = { market: 1, height: 9, index: 0, event: null, id: null, price: 200, size: 5, startPosition: 5, side: "sell" };
  const [view] = fillViewsOf({ listing, address: "0x1" }, [{ ...fill, kind: "takeover", profit: -250_000, fee: 0, payment: -1_500_000 }]);
  t.match(view, { dir: "Close Long", closedPnl: "-0.25", fee: "1.5", oid: view.tid, liquidation: { liquidatedUser: "0x1" } });
});

t.test("HG14: funding is listed at the end of each hour that is over", async (t) => {
  const [market] = openListing(t, perp(1, "BTC")).listing.perps;
  const hours = [0, 3_600_000, Date.now()].map((startMs) => ({ startMs, ratePpb: -12_500 }));
  const rows = await fundingHistory({ client: { read: async () => ({ hours }) } }, market, { startTime: 3_600_001 });
  t.same(rows, [{ coin: "BTC", fundingRate: "-0.0000125", premium: "0.0", time: 7_200_000 }]);
});

t.test("readCandles: it joins the node's spans, and repeats the last close", async (t) => {
  const [market] = openListing(t, perp(1, "BTC")).listing.perps;
  const all = [0, 6, 8].map((minute) => ({
    startMs: 60_000 * minute,
    open: 10 + minute,
    high: 20 + minute,
    low: 2,
    close: 12 + minute,
    size: 1,
    trades: 1,
  }));
  const candles = ({ count, beforeMs }) => all.filter(({ startMs }) => startMs < beforeMs).slice(-count);
  const rows = await readCandles({ client: { read: async (read) => read({ candles }) } }, market, {
    interval: "3m",
    startTime: 200_000,
    endTime: 540_000,
  });
  t.same(
    rows.map(({ t, o, h, l, c, v }) => [t / 60_000, o, h, l, c, v].join(" ")),
    ["3 6.0 6.0 6.0 6.0 0.0", "6 8.0 14.0 1.0 10.0 0.002", "9 10.0 10.0 10.0 10.0 0.0"],
  );
});
