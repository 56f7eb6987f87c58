/** What a lying node can make `client.markets` sign. The client's transactions are recorded here, and not sent. */

import t from "tap";
import { ClientError, orThrow } from "../../../../client/modules/errors.ts";
import { unanswered } from "../../../../client/modules/failures.ts";
import { ALICE, ISSUER } from "../../../../test/ledger/ledger_fixture.ts";
import { TRANSACTION_KINDS } from "../../../../types/application.ts";
import { decodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import { catalogOf } from "../../../client/catalog.ts";
import { markets } from "../../../client/markets/index.ts";
import { quoteOrderId } from "../../../types/markets/markets.ts";
import { venueTemplateSchema } from "../../../venue_file/template_markets.ts";

const assets = [
  { asset: 1, symbol: "USD", decimals: 6, issuer: ISSUER },
  { asset: 2, symbol: "ETH", decimals: 18, issuer: ISSUER },
  { asset: 3, symbol: "BTC", decimals: 18, issuer: ISSUER },
];
const list = ["ETH/USD", "BTC/USD"].map((symbol) => ({ symbol, tick: "0.01", lot: "0.001" }));
const genesis = venueTemplateSchema.parse({ parameters: { feeAsset: 1 }, assets, markets: { venue: ISSUER, list } });
const ORDER = { market: "ETH/USD", size: "1", price: "100", prove: false };
const RECEIPT = { height: 5, proven: "result" };

const reported = () => ({
  assets: structuredClone(assets),
  traded: structuredClone(genesis.listings.assets),
  markets: genesis.listings.markets.map((terms, at) => ({
    ...terms,
    market: at + 1,
    state: "open",
    orderValueMin: 1,
    bid: null,
    ask: null,
  })),
});

function fixtureOf({ node = reported(), send = async () => RECEIPT, resume = async () => RECEIPT, held = undefined, watch = undefined }) {
  const answer = (value: unknown) => async () => ({ ok: true, value });
  const listed = { markets: node.markets, assets: node.traded, feeLevels: [], orderUnitsMin: 10, version: 2 };
  const funds = assets.map(({ asset }) => ({ asset, available: 10n ** 30n }));
  const rpc = {
    catalog: answer(catalogOf({ feeAsset: 1, assets: node.assets }, listed)),
    agent: answer(undefined),
    subaccount: answer(held),
    call: answer({ height: 1, lastMarket: node.markets.length, hasShards: false, prices: [], subaccount: held, funds }),
    book: answer({ bids: [], asks: [] }),
    account: answer({ available: 10n ** 30n }),
    order: () => Promise.reject(new Error("no index")),
  };
  const signed = [];
  const client = {
    account: ALICE,
    chain: async () => ({ genesis }),
    async read(request) {
      const result = await request(rpc);
      return orThrow(result.ok ? result : unanswered(result.failure), { what: "The request failed" }).value;
    },
    async send(operations, { onFollowed }) {
      signed.push(operations);
      onFollowed?.({ bytes: Uint8Array.of(TRANSACTION_KINDS.open) });
      return send();
    },
    resume,
    watch,
  };
  return { signed, venue: markets.extend(client) };
}

t.test("CL21: a node cannot change the assets and markets that the genesis lists", async (t) => {
  const lies = {
    tick: (node) => Object.assign(node.markets[0], { tickValue: 100 * node.markets[0].tickValue }),
    lot: (node) => Object.assign(node.markets[0], { lot: node.markets[0].lot / 10 }),
    pair: (node) => [Object.assign(node.markets[0], { base: 3 }), Object.assign(node.markets[1], { base: 2 })],
    symbol: (node) => [Object.assign(node.assets[1], { symbol: "BTC" }), Object.assign(node.assets[2], { symbol: "ETH" })],
    decimals: (node) => Object.assign(node.assets[1], { decimals: 19 }),
    grain: (node) => Object.assign(node.traded[1], { grainDigits: node.traded[1].grainDigits - 1 }),
  };
  for (const [name, lie] of Object.entries(lies)) {
    const node = reported();
    lie(node);
    const { signed, venue } = fixtureOf({ node });
    await t.rejects(venue.sell(ORDER), /contradicts the genesis/, name);
    await t.rejects(venue.deposit({ asset: "ETH", amount: "1" }), /contradicts the genesis/, name);
    t.same(signed, [], name);
  }
  const renamed = reported();
  renamed.assets[1].symbol = "WETH";
  renamed.markets.push({ ...renamed.markets[0], market: 3, tickValue: 5 * renamed.markets[0].tickValue });
  t.match(await fixtureOf({ node: renamed }).venue.sell({ ...ORDER, market: "WETH/USD" }), { market: 3 }, "later changes are believed");
});

t.test("CL21: an unencrypted order is signed again only after a proof that it failed", async (t) => {
  const failing = (proven: string) => () =>
    Promise.reject(new ClientError("failed", { type: "executed", reason: "freeTooLow", advice: ".", receipt: { ...RECEIPT, proven } }));
  const cases = [
    ["it was placed after all", { send: failing("none") }, "accepted", 1],
    ["only its inclusion is proven", { send: failing("inclusion") }, "freeTooLow", 1],
    ["the proof confirms the failure", { send: failing("none"), resume: failing("result") }, "freeTooLow", 3],
  ] as const;
  for (const [name, given, outcome, count] of cases) {
    const { signed, venue } = fixtureOf(given);
    const result = await venue.buy(ORDER).catch((error) => error);
    t.same([result.status ?? result.reason, signed.length], [outcome, count], name);
  }
});

const lastOf = (operations) => decodeMarketOperation(operations.at(-1));

t.test("X17: a renewed quote is no larger than it was asked for, whatever size the node says is open", async (t) => {
  const orders = [{ market: 1, id: quoteOrderId({ market: 1, layer: 0, side: "buy" }), side: "buy", price: 1, size: 1_000_000 }];
  const { signed, venue } = fixtureOf({ held: { orders, holdings: [] } });
  await venue.quote({ market: "ETH/USD", bid: { price: "100", size: "1" } });
  t.equal(signed.length, 3);
  t.same(signed.slice(1), [signed[0], signed[0]]);
});

t.test("X75: after a failed call, cancelAll still refuses the quotes that are on their way", async (t) => {
  const failure = new ClientError("failed", { type: "executed", reason: "quoteTooOld", advice: "." });
  const { signed, venue } = fixtureOf({ send: async () => (signed.length === 1 ? Promise.reject(failure) : RECEIPT) });
  await t.rejects(venue.quote({ market: "ETH/USD" }), failure);
  await venue.cancel();
  t.equal(lastOf(signed[1]).number, lastOf(signed[0]).number + 1);
});

t.test("X66: fills that a node makes up do not make the slices exceed the iceberg's size", async (t) => {
  async function* watch() {
    const buyer = { owner: ALICE, subaccount: 0, id: lastOf(signed.at(-1)).id, fee: 0, left: 0 };
    yield { type: "fill", price: 10_000, size: 100, buyer, seller: {} };
  }
  const { signed, venue } = fixtureOf({ watch });
  const steps = await Array.fromAsync(venue.iceberg({ ...ORDER, side: "buy", size: "2", visible: "1" }));
  t.same([signed.length, steps.at(-1).status], [1, "gone"]);
});
