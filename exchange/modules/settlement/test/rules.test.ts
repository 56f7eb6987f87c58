/** The rules of settlement on the real ledger, with the model behind every block. */

import t from "tap";
import { postedOf } from "../../../../chaos/modules/posted.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { closeAccount, linked, openAccount, registerAsset, transfer } from "../../../../client/operations.ts";
import { decoded, implement } from "../../../../ledger/modules/interface.ts";
import { evict, leavesOf, revive } from "../../../../modules/rent/sim/slots.ts";
import { state as rent } from "../../../../modules/rent/state/index.ts";
import { defineModule } from "../../../../types/modules/declaration.ts";
import { LATEST_REVISION, REVISIONS } from "../../../../types/revisions.ts";
import { t as field } from "../../../../types/schema/index.ts";
import { admitAsset, closeSubaccount, deposit, openSubaccount, placeOrder, withdraw } from "../../../client/market_operations.ts";
import { state as guards } from "../../guards/state/index.ts";
import { protecting } from "../../guards/test/guards_fixture.ts";
import { DEFAULT_GUARD_PARAMETERS } from "../../guards/wire/limits.ts";
import { withdraw as borrow, PARAMETERS as LENDING, post, release, supply } from "../../lending/sim/fixture.ts";
import { state as lending } from "../../lending/state/index.ts";
import * as margin from "../../margin/test/margin_fixture.ts";
import { settlement } from "../api.ts";
import { recordMsOf } from "../commands/dividends.ts";
import { SETTLEMENT_LIMITS } from "../limits.ts";
import { eventsOf } from "../sim/test_oracle.ts";
import { settlementWithLimits } from "../state/index.ts";
import { ACME, CASH, DEPOSIT, FEE, NOTICE_MS, openFixture, PARAMETERS, PEOPLE, USD } from "./fixture.ts";

const SALE = { giveAsset: ACME, giveAmount: 100n, wantAsset: USD, wantAmount: 2_500n };
const BID = { giveAsset: USD, giveAmount: 2_500n, wantAsset: ACME, wantAmount: 100n };
const order = (side, price, size, id = 1) => placeOrder({ market: 1, side, price, size, id });

t.test("X51: only the taker accepts, on the offer's terms, and both legs move or none", async (t) => {
  const { chain, offer, has, slots, account } = openFixture();
  const fees = has("ann", FEE);
  const balances = () => [has("ann", ACME), has("ann", USD) - CASH, has("bob", ACME), has("bob", USD) - CASH, has("ann", FEE) - fees];
  t.equal(offer("ann", "bob", SALE), "ok");
  const accept = (name, changes) => chain.as(name).accept({ offer: 1, ...SALE, ...changes });
  t.same([accept("cat"), accept("ann"), accept("bob", { offer: 2 })], ["notTaker", "notTaker", "offerNotFound"]);
  for (const changes of [{ wantAmount: 1n }, { giveAmount: 101n }, { giveAsset: FEE }, { wantAsset: FEE }])
    t.equal(accept("bob", changes), "termsDiffer");
  const failing = transfer({ to: account("cat"), asset: USD, amount: CASH });
  t.equal(chain.send("bob", linked([...slots("accept", { offer: 1, ...SALE }), failing])), "linkedOperationFailed");
  t.same(balances(), [900n, 0n, 1_000n, 0n, -DEPOSIT]);
  t.same([accept("bob"), accept("bob")], ["ok", "offerNotFound"]);
  t.same(balances(), [900n, 2_500n, 1_100n, -2_500n, 0n]);
  offer("ann", "bob", { ...SALE, wantAmount: CASH });
  t.equal(accept("bob", { offer: 2, wantAmount: CASH }), "insufficientFunds");
  t.same(balances(), [800n, 2_500n, 1_100n, -2_500n, -DEPOSIT]);
});

t.test("X51: an offer is firm until its expiry, and bad offers and a full table lock nothing", async (t) => {
  const { chain, offer, has, account } = openFixture({ limits: { offersMax: 3, expiriesMax: 1 } });
  const bad = [{ giveAmount: 0n }, { wantAmount: 0n }, { wantAsset: ACME }, { wantAsset: 9 }, { giveAmount: 1_001n }];
  t.same(
    bad.map((changes) => offer("ann", "bob", { ...SALE, ...changes })),
    ["badLegs", "badLegs", "badLegs", "assetNotFound", "insufficientFunds"],
  );
  t.same(
    [offer("ann", "ann", SALE), offer("ann", "bob", SALE, 1), offer("ann", "bob", SALE, 31 * NOTICE_MS)],
    ["badTaker", "badExpiry", "badExpiry"],
  );
  t.same(
    ["bob", "cat", "bob", "bob"].map((taker) => offer("ann", taker, SALE)),
    ["ok", "ok", "ok", "tooManyOffers"],
  );
  t.same(
    chain.queries.offersOf({ account: account("bob"), from: 0 }).offers.map((each) => each.offer),
    [1, 3],
  );
  t.same(
    ["ann", "cat", "bob"].map((name) => chain.as(name).decline({ offer: 1 })),
    ["offerFirm", "offerFirm", "ok"],
  );
  offer("ann", "bob", SALE);
  chain.advance(2_000);
  t.equal(chain.as("bob").accept({ offer: 4, ...SALE }), "offerLapsed", "also while it waits for its return");
  chain.advance(1);
  t.same([has("ann", ACME), chain.tables.offers.count], [1_000n, 0]);
});

t.test("X116: a maker that closes its account stays bound, and collects the proceeds with the deposit", async (t) => {
  const { chain, offer, has, must, account } = openFixture();
  const fees = has("ann", FEE);
  offer("ann", "bob", SALE);
  must("ann", closeAccount({ asset: USD, to: account("cat") }));
  t.equal(chain.as("bob").accept({ offer: 1, ...SALE }), "ok");
  t.same([has("bob", ACME), has("ann", FEE), chain.as("ann").collect({ asset: USD })], [1_100n, fees - DEPOSIT, "payeeNotFound"]);
  must("ann", openAccount({ account: account("ann"), asset: USD }));
  t.same(
    ["bob", "ann", "ann"].map((name) => chain.as(name).collect({ asset: USD })),
    ["nothingOwed", "ok", "nothingOwed"],
  );
  t.same([has("ann", USD), has("ann", FEE)], [2_500n, fees]);
});

t.test("X53: only the issuer announces, with notice, and one dividend at a time", async (t) => {
  const { chain, announce } = openFixture();
  t.same([announce(4_000n, { asset: FEE }), announce(4_000n, {}, "ann")], ["notAdmitted", "notIssuer"]);
  t.same(
    [ACME, FEE].map((payAsset) => announce(4_000n, { payAsset })),
    ["badPayAsset", "badPayAsset"],
  );
  t.equal(announce(999n), "dividendTooSmall");
  for (const days of [1, 400]) t.equal(announce(4_000n, { recordMs: chain.timeMs + days * NOTICE_MS }), "badRecordTime");
  t.same([announce(1_000n), announce(1_000n)], ["ok", "dividendPending"]);
  chain.advance(NOTICE_MS - 2);
  t.same(chain.events, []);
  chain.advance(1);
  t.match(chain.events[0], { name: "recorded", fields: { supply: 4_000n } });
});

t.test("X53: no chain has less than a day of notice unless its plan calls for that", async (t) => {
  for (const noticeSeconds of [0, 86_399]) t.throws(() => openFixture({ parameters: { noticeSeconds } }), /must be at least 86400/);
});

t.test("X53, X115, X119, MK21: shares in accounts, orders, offers and debts are each paid once", async (t) => {
  const { chain, offer, has, holds, must, account, announce, payOut, paidTo, events } = openFixture();
  must("ann", deposit({ asset: ACME, grains: 601 }), order("sell", 50, 400));
  offer("bob", "ann", SALE, 2 * NOTICE_MS);
  offer("cat", "dan", BID);
  must("cat", closeAccount({ asset: ACME, to: account("bob") }), closeAccount({ asset: USD, to: account("bob") }));
  chain.as("dan").accept({ offer: 2, ...BID });
  announce(44_001n);
  chain.advance(NOTICE_MS);
  payOut();
  t.same(PEOPLE.map(paidTo), [[6_610n, 4_389n], [22_000n], [1_100n], [9_900n]]);
  t.same([holds("ann", USD), has("ann", USD) - CASH], [661, 4_389n]);
  t.match(chain.tables.owed.get({ asset: USD, account: account("cat") }), { amount: 1_100n });
  t.match(events.at(-1), { name: "dividendEnded", paid: 43_999n, returned: 2n });
});

t.test("X117: a record ends offers on both sides, and orders only if the dividend is worth a tick", async (t) => {
  const { chain, offer, must, announce, payOut, markets } = openFixture();
  const bids = () => markets().book({ market: 1, depth: 1 }).bids.length;
  must("ann", deposit({ asset: USD, grains: 10_000 }), order("buy", 50, 10));
  for (const legs of [SALE, BID, { ...BID, wantAsset: FEE }]) offer("ann", "bob", legs, 3 * NOTICE_MS);
  announce(39_999n);
  const days = chain.queries.openOffers({ from: 0 }).offers.map(({ firmUntilMs }) => Math.round((firmUntilMs - chain.timeMs) / NOTICE_MS));
  t.same(days, [1, 1, 3]);
  chain.advance(NOTICE_MS);
  payOut();
  const accepted = [SALE, BID, { ...BID, wantAsset: FEE }].map((legs, at) => chain.as("bob").accept({ offer: at + 1, ...legs }));
  t.same([...accepted, chain.as("ann").decline({ offer: 1 }), bids()], ["offerLapsed", "offerLapsed", "ok", "ok", 1]);
  t.same([offer("ann", "bob", SALE), chain.as("bob").accept({ offer: 4, ...SALE })], ["ok", "ok"]);
  announce(40_000n);
  chain.advance(NOTICE_MS);
  t.equal(bids(), 0);
});

t.test("X118: moving shares around the record, or closing a subaccount, changes nobody's part", async (t) => {
  const { chain, must, announce, payOut, paidTo, has } = openFixture({ limits: { holdingsMax: 1, slotsMax: 1 }, hasTwin: true });
  for (const name of PEOPLE) must(name, deposit({ asset: ACME, grains: 1_000 }));
  announce(40_000n);
  chain.advance(NOTICE_MS - 1);
  const moving = [withdraw({ asset: ACME, grains: 400 }), withdraw({ asset: ACME, grains: 600 }), closeSubaccount()];
  t.equal(chain.send("dan", moving), "ok", "in the record's block");
  must("ann", withdraw({ asset: ACME, grains: 1_000 }));
  must("dan", openSubaccount({ subaccount: 1 }), deposit({ subaccount: 1, asset: ACME, grains: 1_000 }));
  must("bob", withdraw({ asset: ACME, grains: 1 }));
  payOut();
  t.same([...PEOPLE.map(paidTo), has("dan", USD) - CASH], [[10_000n], [10_000n], [10_000n], [10_000n], 10_000n]);
});

t.test("X119: a custodian's owners are paid, at most for what it has, and all holders over several blocks", async (t) => {
  const api = defineModule({ id: 5, name: "safe", version: 1, operations: { put: { amount: field.u128 } } });
  const owners = [];
  const state = implement(api, (context) => ({
    operations: { put: decoded(context, "put", ({ amount }) => context.bank.take({ asset: ACME, amount }) ?? "ok") },
    funds: { liabilities: () => undefined, ownersOf: () => owners },
  }));
  const fixture = openFixture({ limits: { holdingsMax: 1 }, earlier: [{ state }] });
  fixture.isModelled = false;
  fixture.chain.send("ann", slotsOf(api, "put", { amount: 1_000n }));
  fixture.must("dan", transfer({ to: fixture.account("cat"), asset: ACME, amount: 999n }));
  owners.push({ account: fixture.account("ann"), amount: 900n }, { account: fixture.account("bob"), amount: 101n });
  fixture.announce(4_000n);
  fixture.chain.advance(NOTICE_MS);
  fixture.payOut();
  t.same(PEOPLE.map(fixture.paidTo), [[900n], [1_000n], [1_999n], [1n]]);
  t.match(fixture.events.at(-1), { name: "dividendEnded", returned: 100n, omitted: 100n });
});

t.test("X119, MK21, CS9: a block counts few holders, and transfers, offers and moved slots meanwhile change no part", async (t) => {
  const earlier = [{ state: rent, parameters: { rentPerDay: 0, dayMs: NOTICE_MS } }];
  const fixture = openFixture({ limits: { holdingsMax: 2, accountsMax: 3 }, earlier });
  const { chain, account, must, offer, events } = fixture;
  const strangers = Array.from({ length: 12 }, (_, at) => (0x10 + 20 * at).toString(16).repeat(32));
  const [first, second, third, last] = PEOPLE.toSorted((left, right) => (account(left) < account(right) ? -1 : 1));
  for (const to of strangers) must("issuer", openAccount({ account: to, asset: ACME }), transfer({ to, asset: ACME, amount: 500n }));
  for (const name of PEOPLE) offer(name, "issuer", SALE, 2 * NOTICE_MS);
  fixture.announce(10_000n);
  chain.advance(NOTICE_MS);
  t.ok(chain.tables.claims.count <= 2);
  // Each closing frees a slot, into which the next block moves the newest account.
  must(last, closeAccount({ asset: ACME, to: account(first) }));
  must(third, closeAccount({ asset: ACME, to: strangers[11] }));
  t.equal(chain.as(last).decline({ offer: PEOPLE.indexOf(last) + 1 }), "ok");
  t.equal(chain.tables.payouts.get({ asset: ACME }).next < account(last), true);
  while (!chain.tables.payouts.get({ asset: ACME }).isCounted) must(first, transfer({ to: account(second), asset: ACME, amount: 7n }));
  fixture.payOut();
  t.same(PEOPLE.map(fixture.paidTo), [[1_000n], [1_000n], [1_000n], [1_000n]]);
  t.same(
    events.filter((each) => each.name === "dividendPaid" && strangers.includes(each.account)).map(({ amount }) => amount),
    strangers.map(() => 500n),
  );
  t.match(events.at(-1), { name: "dividendEnded", returned: 0n, omitted: 0n });
});

t.test("X119: a holder for whose debt there is no room is named", async (t) => {
  const fixture = openFixture({ limits: { owedByDividendsMax: 1 } });
  const { chain, account, events } = fixture;
  fixture.isModelled = false;
  for (const name of ["ann", "bob"]) {
    fixture.must(name, closeAccount({ asset: USD, to: account("cat") }));
    fixture.announce(4_000n);
    chain.advance(NOTICE_MS);
    fixture.payOut();
  }
  t.same(PEOPLE.slice(0, 2).map(fixture.paidTo), [[1_000n, 1_000n], [1_000n]]);
  t.match(
    events.find(({ name }) => name === "dividendMissed"),
    { account: account("bob"), amount: 1_000n },
  );
  t.match(events.at(-1), { name: "dividendEnded", returned: 1_000n });
});

/** An asset that is admitted after some of its holders have gone cold. */
const LATE = 4;

for (const revision of REVISIONS)
  t.test(
    `X119, CS2: cold holders stop an announcement, nobody goes cold after one, and a revival earns (revision ${revision})`,
    async (t) => {
      const fixture = openFixture({ revision, earlier: [{ state: rent, parameters: { rentPerDay: 0, dayMs: 10 } }] });
      const { chain, account, announce, must } = fixture;
      const evicting = (name) => chain.send("issuer", evict([{ account: account(name), asset: LATE }]));
      const onLate = (isPartial) => announce(4_000n, { asset: LATE, payAsset: FEE, isPartial });
      must("issuer", registerAsset({ asset: LATE, decimals: 0 }));
      for (const to of PEOPLE.map(account))
        must("issuer", openAccount({ account: to, asset: LATE }), transfer({ to, asset: LATE, amount: CASH }));
      chain.advance(2_000);
      t.same([evicting("ann"), evicting("bob")], ["ok", "ok"], "before the asset is admitted");
      must("venue", ...[FEE, LATE].map((asset) => admitAsset({ asset, grainDigits: 0, unit: 1 })));
      t.same([onLate(false), onLate(true), evicting("cat")], ["holdersOmitted", "ok", "nothingToEvict"]);
      t.match(chain.queries.openDividends({ from: 0 }).dividends, [{ isPartial: true }]);
      t.equal(chain.send("ann", revive(leavesOf(chain.ledger, account("ann"))[0])), "ok");
      chain.advance(NOTICE_MS);
      fixture.payOut();
      t.match(fixture.events.at(-1), { name: "dividendEnded", omitted: CASH });
      t.same(PEOPLE.map(fixture.paidTo), [[1_000n], [], [1_000n], [1_000n]]);
    },
  );

t.test("X119, X38, X69: collateral earns once, whatever its owner's limit, and margin's cash stops an announcement", async (t) => {
  const { COIN, USD: DOLLARS, DOLLAR, ETH, idOf } = margin;
  const later = [
    {
      state: settlementWithLimits({ ...SETTLEMENT_LIMITS, holdingsMax: 1 }),
      parameters: { ...PARAMETERS, noticeSeconds: 1, allowsShortNotice: true },
    },
  ];
  const fixture = new margin.MarginFixture({
    traders: ["lender"],
    later: [{ state: lending, parameters: LENDING }, ...later, { state: guards, parameters: DEFAULT_GUARD_PARAMETERS }],
  });
  const events = [];
  const execute = fixture.ledger.execute;
  fixture.ledger.execute = (block) => {
    const result = execute(block);
    events.push(...eventsOf(result.moduleEvents));
    return result;
  };
  const announce = (asset, payAsset, amount, isPartial = false) =>
    fixture.send("issuer", slotsOf(settlement, "dividend", { asset, payAsset, amount, recordMs: fixture.timeMs + 2_000, isPartial }));
  const opening = { type: "subaccountOpen", subaccount: 0 };
  fixture.must(["lender", supply(100_000)], ["alice", opening, post(5_000), borrow(3_000), protecting(1)], ["bob", opening, post(2_000)]);
  const funds = [DOLLARS, COIN].map((asset) => ({ type: "deposit", subaccount: 0, asset, grains: 10 ** 12 }));
  fixture.must(["carol", opening, ...funds, protecting(1), margin.order("buy", 100, 7_700, { market: margin.SPOT })]);
  for (const price of [9_200, 8_500, 7_800, 7_700]) fixture.second({ [ETH]: price });
  const issued = -postedOf(fixture.ledger, idOf("issuer"), COIN);
  t.equal(announce(COIN, DOLLARS, issued), "ok");
  fixture.second();
  fixture.addTwin();
  const ownedBy = (name) => postedOf(fixture.ledger, idOf(name), COIN);
  const sold = BigInt(fixture.ledger.service("markets").holding({ owner: idOf("carol"), number: 0, asset: COIN }).free) - 10n ** 12n;
  fixture.run([["bob", release(2_000)]], 2_000);
  for (let turn = 0; turn < 20; turn++) fixture.second();
  const paidTo = (name) => events.filter((each) => each.name === "dividendPaid" && each.account === idOf(name)).map(({ amount }) => amount);
  t.ok(sold > 0n);
  t.same(["alice", "bob", "carol"].map(paidTo), [[10n ** 18n - sold], [10n ** 18n], [10n ** 12n + sold, ownedBy("carol")]]);
  t.match(events.at(-1), { name: "dividendEnded", paid: issued, returned: 0n });
  fixture.must(["venue", [registerAsset({ asset: 3, decimals: 0 }), admitAsset({ asset: 3, grainDigits: 0, unit: 1 })]]);
  t.equal(announce(DOLLARS, 3, BigInt(DOLLAR)), "holdersOmitted");
  t.equal(announce(DOLLARS, 3, BigInt(DOLLAR), true), "cannotCapSupply", "X550: the fee asset's issuer pays its fees by issuing");
});

t.test("X51, X53, X118: random offers, trades and closings agree with the model, also after every snapshot", async (t) => {
  const fixture = openFixture({ limits: { holdingsMax: 1, slotsMax: 1, expiriesMax: 1 }, hasTwin: true });
  const { chain, account } = fixture;
  const stream = createStream(51, "settlement test");
  for (const name of PEOPLE) fixture.must(name, deposit({ asset: USD, grains: 1e6 }), deposit({ asset: ACME, grains: 500 }));
  for (let step = 0; step < 320; step++) {
    const [name, other] = [stream.pick(PEOPLE), stream.pick(PEOPLE)];
    const open = chain.queries.openOffers({ from: 0 }).offers.at(-1);
    const { offer = 0, giveAsset = 0, giveAmount = 0n, wantAsset = 0, wantAmount = 0n } = open ?? {};
    const taker = PEOPLE.find((each) => account(each) === open?.taker) ?? name;
    const money = { asset: ACME, grains: stream.between(1, 60) };
    if (step % 4 === 1 && fixture.announce(BigInt(stream.between(1_000, 99_999))) === "ok") chain.advance(NOTICE_MS - stream.between(1, 3));
    if (step % 2 === 0 && open?.isFirm === true) chain.as(taker).accept({ offer, giveAsset, giveAmount, wantAsset, wantAmount });
    stream.pick([
      () => fixture.offer(name, other, stream.pick([SALE, BID]), stream.pick([5, 2 * NOTICE_MS])),
      () => chain.as(taker).accept({ offer, giveAsset, giveAmount, wantAsset, wantAmount }),
      () => chain.send(name, [stream.pick([deposit, withdraw])(money)]),
      () => chain.send(name, linked([withdraw(money), withdraw({ ...money, grains: 1e6 })])),
      () => chain.send(name, [transfer({ to: account(other), asset: ACME, amount: BigInt(money.grains) })]),
      () => chain.send(name, [order("buy", 50, stream.between(1, 20), step)]),
      () => chain.send(name, [order("sell", 50, stream.between(1, 20), step)]),
      () => chain.send(name, [openAccount({ account: account(name), asset: ACME }), ...fixture.slots("collect", { asset: ACME })]),
      () =>
        stream.chance(0.3) ? chain.send(name, [closeAccount({ asset: ACME, to: account(other) })]) : chain.as(name).decline({ offer }),
    ])();
  }
  const countOf = (name) => fixture.events.filter((each) => each.name === name).length;
  t.ok(countOf("swapped") >= 5 && countOf("dividendEnded") >= 8, `${countOf("swapped")} swaps, ${countOf("dividendEnded")} dividends`);
});

t.test("X53: --record takes a time with its zone or a span, and nothing that could mean another time", async (t) => {
  const nowMs = Date.UTC(2027, 0, 1);
  const later = ["2027-01-03T00:00Z", "2027-01-03 01:00:00+01:00", "2027-01-03t00:00z", "2d", " 48h "];
  for (const text of later) t.equal(recordMsOf(text, nowMs), Date.UTC(2027, 0, 3), text);
  for (const text of ["2027-01-03", "2027-01-03T00:00", "2027-02-30T00:00Z", "2026-01-01T00:00Z", "20270103", "-1d", "soon", ""])
    t.throws(() => recordMsOf(text, nowMs), /--record takes/, text);
});

t.test("X119, MK50: from revision 1, shares in any module that names no owners make a dividend partial", async (t) => {
  const api = defineModule({ id: 5, name: "safe", version: 1, operations: { put: {} } });
  function announcing({ isRevised, ownersOf }) {
    const state = implement(api, (context) => ({
      operations: { put: decoded(context, "put", () => context.bank.take({ asset: ACME, amount: 1n }) ?? "ok") },
      funds: { liabilities: () => undefined, ownersOf },
    }));
    const fixture = openFixture({ earlier: [{ state }], revision: isRevised ? LATEST_REVISION : 0 });
    fixture.isModelled = ownersOf === undefined;
    fixture.must("ann", ...slotsOf(api, "put", {}));
    return [fixture.announce(4_000n), fixture.announce(4_000n, { isPartial: true })];
  }
  t.same(announcing({ isRevised: false }), ["ok", "dividendPending"]);
  t.same(announcing({ isRevised: true }), ["holdersOmitted", "ok"]);
  t.same(announcing({ isRevised: true, ownersOf: () => [] }), ["ok", "dividendPending"]);
});
