/** HO39: the tables of who learns what, in ../SPEC.md. Two histories that differ only in what a table hides must look the same
 *  to each observer. The validators' threshold must tell them apart, which shows that they do differ. */

import t from "tap";
import { DOLLAR, idOf } from "../../margin/sim/fixture.ts";
import { acceptOffer, proposeDeal } from "../client/offers.ts";
import { closingOf, depositOf, orderOf, renewalOf, takeoverOf, withdrawalOf } from "../client/operations.ts";
import { AUCTION_POOL as LADDER_POOL, MARGIN_POOL, MIDPOINT_POOL, NAMES, personOf } from "../sim/fixture.ts";
import { query } from "../sim/views.ts";
import { COUNTERPARTY, differences, ObservedChain } from "./observed_chain.ts";

t.setTimeout(300_000);

const TRADERS = NAMES.slice(0, 4);
const HIDDEN = { public: [], counterparty: [], operator: [], venue: [], third: [], threshold: ["decrypted"] };

function leave(chain, assets) {
  for (const asset of assets)
    chain.all(TRADERS, (wallet) => ["withdraw", withdrawalOf(wallet, { asset, grains: Number(wallet.held[asset].amount) }, undefined)]);
  chain.all(TRADERS, (wallet) => ["close", closingOf(wallet)]);
  return chain.views();
}

/** An order is [lots, position of its limit in a ladder], with lots below 0 to sell. With `isLeft`, the venue retires the pool at the end,
 *  and everybody takes everything out. */
function auctions(pool, rounds, { isLeft = false } = {}) {
  const chain = new ObservedChain(pool);
  const { fixture } = chain;
  for (const [asset, grains] of Object.entries({ cash: 100 * DOLLAR, size: DOLLAR }))
    chain.all(TRADERS, (wallet) => ["deposit", depositOf(wallet, { asset, grains })]);
  for (const orders of rounds) {
    const { auction, lot, hasIndex } = chain.pool;
    const buyCosts = auction.buyCosts.map(BigInt);
    chain.all(TRADERS, (wallet, name) => {
      const [size, limit] = orders[name];
      const level = (size < 0 ? buyCosts.length : 0) + (hasIndex ? 0 : limit);
      const lots = Array.from({ length: 2 * buyCosts.length }, (_, each) => (each === level ? Math.abs(size) : 0));
      return [hasIndex ? "orderAtMid" : "order", orderOf(wallet, { auction: auction.number, buyCosts, lot, lots })];
    });
    while (!chain.pool.auction.isClosed) fixture.second();
    fixture.open();
  }
  const [traded, [result]] = [chain.views(), query(fixture.ledger, "resultsOf", { pool }).results];
  if (!isLeft) return { traded, result };
  fixture.send("venue", ["retirePool", { pool }]);
  return { traded, left: leave(chain, ["size", "cash"]) };
}

const FIRST = { alice: [10, 6], bob: [30, 7], carol: [-32, 0], dave: [-18, 0] };
/** The same totals to buy and to sell, in other sizes. */
const RESIZED = { ...FIRST, alice: [25, 6], bob: [15, 7] };
/** The same orders, of other owners. */
const ROTATED = { ...FIRST, alice: FIRST.carol, bob: FIRST.alice, carol: FIRST.bob };

t.test("HO39: a midpoint pool hides each order's side and size through repeated auctions, retirement and exits", async (t) => {
  const mixed = { ...RESIZED, alice: RESIZED.carol, carol: RESIZED.alice };
  const history = (...rounds) => auctions(MIDPOINT_POOL, rounds, { isLeft: true });
  const [first, swapped, other] = [history(FIRST, mixed), history(mixed, FIRST), history(FIRST, RESIZED)];
  t.same(differences(first.left, swapped.left), HIDDEN, "with the same net result of each account");
  t.same(differences(first.traded, other.traded), HIDDEN, "with other net results, until the exits");
  t.ok(differences(first.left, other.left).public.includes("grains"), "moving everything out shows the net result");
});

t.test("HO39, HO33: among empty orders, the two sums show a lone order's side and size, but not whose it is", async (t) => {
  const lone = (name) => auctions(MIDPOINT_POOL, [{ ...Object.fromEntries(TRADERS.map((each) => [each, [0, 0]])), [name]: [7, 0] }]);
  const [ofAlice, ofBob] = [lone("alice"), lone("bob")];
  t.has(ofAlice.result, { volume: 0, sums: [7, 0] });
  t.same(differences(ofAlice.traded, ofBob.traded), HIDDEN);
});

t.test("HO39: a ladder hides whose an order is, but its levels show the sizes that a midpoint pool hides", async (t) => {
  const history = (...rounds) => auctions(LADDER_POOL, rounds, { isLeft: true });
  t.same(differences(history(FIRST, ROTATED).left, history(ROTATED, FIRST).left), HIDDEN);
  const resizedIn = (pool) => differences(auctions(pool, [FIRST]).traded, auctions(pool, [RESIZED]).traded);
  t.same(resizedIn(MIDPOINT_POOL), HIDDEN);
  t.same(resizedIn(LADDER_POOL).public, ["amounts", "commitments", "sums"]);
});

/** Alice buys these lots from Bob at these cents. Dave deals with Alice and Carol. A fall then makes Carol and Dave lapse, and ends in a
 *  takeover and the venue's retirement, or in a wind-up. */
function margin(deals, { isTaken }) {
  const chain = new ObservedChain(MARGIN_POOL);
  const { fixture } = chain;
  const bandOf = (name) => ({
    centre: chain.pool.value,
    lotValue: chain.pool.lotValue,
    rate: name === "alice" || name === "bob" ? 50 : 10,
  });
  function deal(first, second, lots, cents) {
    chain.all([second], (wallet) => {
      const terms = { second: wallet.owner, version: wallet.account.version, lots, value: (cents * DOLLAR) / 100, expiresAtMs: 2 ** 50 };
      const { offer, message } = proposeDeal(chain.walletOf(first), terms, bandOf(first));
      if ([first, second].includes(COUNTERPARTY)) chain.offers.push(offer);
      return ["deal", acceptOffer(wallet, { ...offer, signature: personOf(first).sign(message) }, bandOf(second))];
    });
  }
  chain.all(TRADERS, (wallet) => ["deposit", depositOf(wallet, { asset: "cash", grains: 100 * DOLLAR })]);
  deal("alice", "dave", 1, 100);
  deal("dave", "carol", 2, 100);
  for (const [lots, cents] of deals) deal("alice", "bob", lots, cents);
  fixture.second(7_000);
  fixture.open();
  chain.all(["alice"], (wallet) => ["renew", renewalOf(wallet, bandOf("alice"))]);
  if (isTaken) {
    chain.all(["bob"], (wallet) => [
      "take",
      takeoverOf(wallet, [{ owner: idOf("dave"), lots: 1, price: chain.pool.value }], bandOf("bob")),
    ]);
    fixture.second();
    fixture.send("venue", ["retirePool", { pool: MARGIN_POOL }]);
  }
  while (chain.pool.isLive) fixture.second();
  return { traded: chain.views(), left: leave(chain, ["cash"]) };
}

t.test("HO39: private margin hides side, size and price through repeated deals, a takeover or a wind-up, and exits", async (t) => {
  // Both leave Alice with 6 lots for 6 dollars.
  const deals = [
    [10, 100],
    [-4, 100],
  ];
  const others = [
    [-30, 106],
    [36, 105],
  ];
  const [taken, woundUp] = [true, false].map((isTaken) => [deals, others].map((each) => margin(each, { isTaken })));
  for (const [first, second] of [taken, woundUp]) t.same(differences(first.left, second.left), HIDDEN);
  const short = margin([deals[0], [-45, 99]], { isTaken: false });
  t.same(differences(woundUp[0].traded, short.traded), HIDDEN, "with another position, until the exits");
  t.ok(differences(woundUp[0].left, short.left).public.includes("grains"), "moving everything out shows the net result");
});
