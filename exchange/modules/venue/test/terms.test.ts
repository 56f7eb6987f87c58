/** The fee account, issuers, spot fees and spot ticks, on a ledger with shards. The venue's model follows every block, and so does a
 *  ledger that is restored from a snapshot before each. */

import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { operation } from "../../../../chaos/workload/sending.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { encodeMarketOperation as onMarkets } from "../../../../types/markets/market_operation.ts";
import { MARKETS_ACCOUNT } from "../../../../types/markets/parameters.ts";
import { encodeFeeLevels } from "../../../types/markets/fee_levels.ts";
import { announcementOf, encodeKeys } from "../../../types/venue/announcement.ts";
import { cancelAll, endsOf, quote } from "../../markets/test/market_fixture.ts";
import { ACME, account, buy, GOLD, GRAINS, openFixture, PEOPLE, sell, USD } from "../../shards/test/fixture.ts";
import { venue } from "../api.ts";
import { createTestOracle } from "../sim/test_oracle.ts";
import { state } from "../state/index.ts";

const KEYS = { keys: encodeKeys([account("venue")]), threshold: 1, guardian: account("agent"), delayMs: 0 };
const MILLION = { price: 1_000, size: 1_000 };

const tiersOf = (takerPpm, makerPpm, fromUnits = 0) => encodeFeeLevels([{ fromUnits, takerPpm, makerPpm }]);
const fees = (...rates) => slotsOf(venue, "setSpotFees", { tiers: tiersOf(...rates) });
const feeAccount = (name) => slotsOf(venue, "setFeeAccount", { account: account(name) });
const issuer = (id, asset = ACME) => slotsOf(venue, "setIssuer", { asset, issuer: id });
const entrust = (asset = ACME) => slotsOf(venue, "entrustAsset", { asset });
const tick = (market, tickValue) => slotsOf(venue, "setSpotTick", { market, lot: 1, tickValue });

function open({ version = 2, hasTwin = true } = {}) {
  const markets = { feeLevels: [{ fromUnits: 0, takerPpm: 500, makerPpm: 100 }] };
  const fixture = openFixture({ others: [{ state, parameters: KEYS, version }], markets, hasTwin });
  fixture.feeMax = 100_000n;
  function openLedger(model) {
    const ledger = fixture.open({ modules: fixture.modules.map((each) => (each === state ? model : each)) });
    ledger.restore(fixture.ledger.snapshot());
    return ledger;
  }
  fixture.testOracle = createTestOracle({ ledger: fixture.ledger, openLedger });
  return Object.assign(fixture, { codeOf: (name, slots) => fixture.run(name, slots)[0] });
}

for (const shard of [0, 1]) {
  t.test(
    `X330, X332: on shard ${shard}, a new account earns new fees, and an earlier order pays no more than it has reserved`,
    async (t) => {
      const { must, holds, moveNow, fund, codeOf } = open();
      must(["ann", buy(1, 1, { ...MILLION, size: 2_000 })]);
      must(["venue", fees(9_000, 2_000), feeAccount("cat")]);
      if (shard === 1) {
        moveNow(1, 1);
        fund(1);
      }
      const [before] = holds("cat", shard, USD);
      t.equal(holds("ann", shard, USD)[1], 2_001_000);
      must(["bob", sell(1, 1, MILLION)]);
      t.equal(holds("cat", shard, USD)[0] - before, 9_000 + 500);
      must(["ann", onMarkets(cancelAll()), buy(1, 2, MILLION)]);
      t.equal(holds("ann", shard, USD)[1], 1_009_000);
      must(["venue", fees(300, -100)]);
      must(["bob", sell(1, 2, MILLION)]);
      t.equal(holds("cat", shard, USD)[0] - before, 9_500 + 300 - 100);
      t.same([holds("ann", shard, USD)[1], holds("venue", shard, USD)[0]], [0, 0]);
      for (const bad of [fees(100, -101), fees(100, 0, 5), fees(1_000_000, 0)]) t.equal(codeOf("venue", bad), "badFees");
    },
  );
}

t.test("X330: the fee account needs its subaccount, and cannot close it until it is replaced", async (t) => {
  const { must, codeOf } = open();
  const close = onMarkets({ type: "subaccountClose", subaccount: 0 });
  t.equal(codeOf("venue", feeAccount("planner")), "badFeeAccount");
  must(["planner", onMarkets({ type: "subaccountOpen", subaccount: 0 })], ["venue", feeAccount("planner")]);
  t.equal(codeOf("planner", close), "subaccountNotEmpty");
  must(["venue", feeAccount("venue")], ["planner", close]);
});

t.test("X331: the new issuer takes over the supply, and the old one can spend nothing beyond its pending transfers", async (t) => {
  const { must, codeOf, ledger } = open();
  const payment = (kind, amount, more = {}) => operation(kind, { asset: ACME, account: account("bob"), amount, ...more });
  function balanceOf(name) {
    const { creditsPosted, debitsPosted } = ledger.query("account", { account: account(name), asset: ACME }).record;
    return Number(creditsPosted - debitsPosted);
  }
  must(["issuer", entrust()]);
  must(["issuer", payment("pend", 7n, { reference: 60_000 })]);
  for (const bad of [issuer(account("issuer")), issuer(account("planner")), issuer(MARKETS_ACCOUNT), issuer(account("ann"), 99)])
    t.equal(codeOf("venue", bad), "badIssuer");
  must(["venue", issuer(account("ann"))]);
  t.same(["issuer", "ann", "bob"].map(balanceOf), [7, -8 * GRAINS - 7, GRAINS]);
  t.equal(codeOf("issuer", payment("transfer", 1n)), "insufficientFunds");
  t.equal(codeOf("ann", payment("transfer", 10n ** 15n)), "ok");
});

t.test("X331: the venue replaces an issuer of the genesis, and any other only in an asset that it has entrusted", async (t) => {
  const { must, codeOf, genesis } = open();
  const take = (asset, name = "ann") => codeOf("venue", issuer(account(name), asset));
  t.same([take(ACME), codeOf("venue", entrust())], ["notEntrusted", "cannotEntrust"]);
  t.equal(take(genesis.parameters.feeAsset, "issuer"), "ok");
  t.equal(take(ACME), "notEntrusted", "an asset that the venue hands to a stranger gives it no right to the stranger's own");
  must(["issuer", entrust(), operation("registerAsset", { asset: 99 })]);
  t.same([take(GOLD), take(ACME), take(ACME, "bob")], ["notEntrusted", "ok", "ok"]);
  t.equal(codeOf("issuer", entrust(99)), "cannotEntrust");
});

t.test("X333: the reference price carries over, so nobody sells for nothing into the empty book", async (t) => {
  const fixture = open();
  const { must, codeOf, markets, block } = fixture;
  const reference = () => markets().conditions({ market: 3, timeMs: fixture.timeMs }).reference;
  must(["ann", buy(1, 1, MILLION)], ["bob", sell(1, 1, MILLION)]);
  t.equal(codeOf("venue", tick(1, 1_001)), "badTick");
  must(["venue", tick(1, 5)]);
  t.equal(reference(), 200);
  block([["ann", buy(3, 2, { price: 2, size: 1_000 })]]);
  block([["bob", sell(3, 2, { price: 2, size: 1_000 })]]);
  t.notOk(fixture.events.some(({ type }) => type === "fill"));
  must(["bob", onMarkets(cancelAll())]);
  must(["cat", buy(3, 3, { price: 204 })], ["bob", sell(3, 3, { price: 204 })]);
  t.equal(reference(), 200, "a small trade weighs little against those of the old market");
});

t.test("X333: a new tick frees what orders hold, refuses orders in the old ticks, and keeps a halt", async (t) => {
  const fixture = open();
  const { must, codeOf, holds, markets, moveNow } = fixture;
  must(["ann", buy(1, 1)]);
  t.same([codeOf("venue", tick(1, 1)), codeOf("venue", tick(1, 0)), codeOf("venue", tick(9, 5))], ["badTick", "badTick", "marketNotFound"]);
  must(["venue", tick(1, 5)]);
  t.same(endsOf(fixture.events), ["1 marketClosed"]);
  t.same(holds("ann", 0, USD), [GRAINS, 0]);
  t.equal(codeOf("ann", buy(1, 2)), "marketClosed");
  t.equal(codeOf("venue", onMarkets({ type: "marketSet", market: 1, state: "open" })), "marketClosed");
  must(["ann", buy(3, 2)], ["agent", slotsOf(venue, "halt", { market: 3 })], ["venue", tick(3, 2)]);
  t.match(markets().market(4), { base: ACME, tickValue: 2, state: "cancelsOnly" });
  moveNow(2, 1);
  t.equal(codeOf("venue", tick(2, 5)), "marketInUse");
});

t.test("X330 to X333: a plan brings them to a running chain, where they wait and the guardian can strike them out", async (t) => {
  const { must, codeOf, upgrade, block, markets, ledger } = open({ version: 1 });
  const changes = Object.entries({
    setFeeAccount: { account: account("cat") },
    setIssuer: { asset: ACME, issuer: account("ann") },
    setSpotFees: { tiers: tiersOf(700, 0) },
    setSpotTick: { market: 1, lot: 1, tickValue: 5 },
  });
  const announcing = changes.map(([name, input]) => ["venue", slotsOf(venue, "announce", announcementOf(venue, name, input))]);
  const applied = () => [
    markets().parameters.venue === account("cat"),
    ledger.query("assets", { from: ACME, count: 1 })[0].issuer === account("ann"),
    markets().parameters.feeLevels[0].takerPpm === 700,
    markets().markets().length === 3,
  ];
  t.equal(codeOf(...announcing[0]), "notAnnounceable");
  t.ok(upgrade(plannedModuleOf(venue, { ...KEYS, delayMs: 1_000 })));
  must(["issuer", entrust()]);
  for (const [name, input] of changes) t.equal(codeOf("venue", slotsOf(venue, name, input)), "notApproved", name);
  must(...announcing, ["agent", slotsOf(venue, "strike", { announcement: 0 })]);
  block([], { afterMs: 1_000 });
  must(...announcing);
  block([], { afterMs: 999 });
  t.same(applied(), [false, false, false, false]);
  block();
  t.same(applied(), [true, true, true, true]);
});

t.test("X64: a plan replaces a stolen guardian and lost signers, and the fee account stays the one that was set", async (t) => {
  const { must, codeOf, upgrade, markets } = open();
  must(["venue", feeAccount("cat")]);
  t.ok(upgrade(plannedModuleOf(venue, { ...KEYS, keys: encodeKeys([account("ann")]), guardian: account("bob") })));
  const halt = slotsOf(venue, "halt", { market: 1 });
  t.same([codeOf("agent", halt), codeOf("bob", halt)], ["notGuardian", "ok"]);
  t.same([codeOf("venue", fees(1, 1)), codeOf("ann", fees(1, 1))], ["notApproved", "ok"]);
  t.equal(markets().parameters.venue, account("cat"));
});

t.test("X330, X332: under random fees, quotes, auctions and moves, no market halts and every reserve comes back", async (t) => {
  const fixture = open({ hasTwin: false });
  const { block, fund, moveNow, holds, markets, must } = fixture;
  const stream = createStream(332, "fees");
  const price = () => stream.between(995, 1_005);
  const size = () => stream.between(1, 500);
  const draws = [
    () => ["venue", fees(stream.pick([0, 300, 90_000]), stream.pick([-300, 0, 50_000]))],
    () => ["venue", feeAccount(stream.pick(PEOPLE))],
    () => ["venue", onMarkets({ type: "marketSet", market: 1, state: "open", batchMs: stream.pick([0, 0, 0, 3]) })],
    () => [stream.pick(PEOPLE), onMarkets(quote(price() - 6, size(), price() + 6, size()))],
    ...[buy, sell, buy, sell].map((place) => () => [
      stream.pick(PEOPLE),
      place(1, stream.between(1, 9_999), { price: price(), size: size() }),
    ]),
  ];
  fund(1);
  let fills = 0;
  const halts = [];
  for (let count = 1; count <= 300; count++) {
    block(Array.from({ length: 3 }, () => stream.pick(draws)()));
    fills += fixture.events.filter(({ type }) => type === "fill").length;
    if (markets().market(1).state !== "open") halts.push(count);
    if (count % 75 === 0) moveNow(1, (count / 75) % 2);
  }
  must(...PEOPLE.map((name) => [name, onMarkets(cancelAll())]));
  t.same(halts, []);
  t.ok(fills > 100, `${fills} fills`);
  t.same(
    PEOPLE.map((name) => holds(name, 0, USD)[1] + holds(name, 1, USD)[1]),
    [0, 0, 0],
  );
});
