/** Options, lending and guards on one ledger, under random operations and prices. There is no model: after every block the tables must keep
 *  the invariants of margin and lending, no handler may fail, and a twin from a recent snapshot must reach the same root. */

import t from "tap";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { linked } from "../../../../client/operations.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { Books } from "../../lending/sim/books.ts";
import { op as lendingOp, PARAMETERS, post, release, supply, withdraw } from "../../lending/sim/fixture.ts";
import { findViolation } from "../../lending/sim/invariants.ts";
import { state as lending } from "../../lending/state/index.ts";
import { activeOf, BTC, COIN, DOLLAR, ETH, idOf, op, order, SPOT, signedPlanOf, USD } from "../../margin/sim/fixture.ts";
import { findFailure } from "../../margin/sim/invariants.ts";
import { OptionsFixture, optionsOp } from "../../options/test/options_fixture.ts";
import { state as guards } from "../state/index.ts";
import { DEFAULT_GUARD_PARAMETERS } from "../wire/limits.ts";
import { about, protecting } from "./guards_fixture.ts";

const TRADERS = ["alice", "carol", "dave"];
const REACHED = [
  ...["margin.positionClosed", "options.seriesSettled", "options.vaultJoined", "options.vaultLeft", "guards.paused", "guards.resumed"],
  ...["lending.interestCharged", "lending.collateralSold", "lending.collateralSeized", "lending.released", "lending.redeemed"],
  ...["withdrawalLimit", "a debtor with series"],
];

/** Bob is rich, makes all markets and manages a vault. Erin lends. The traders have collateral and no cash. */
function openFixture(reached, revision) {
  const later = [
    { state: lending, parameters: { ...PARAMETERS, periodSeconds: 3 } },
    { state: guards, parameters: DEFAULT_GUARD_PARAMETERS },
  ];
  const fixture = new OptionsFixture({ revision, later, fees: { takerPpm: 500 } }).open("bob", 10 ** 7);
  const opening = (subaccount) => ({ type: "subaccountOpen", subaccount });
  const funds = [USD, COIN].map((asset) => ({ type: "deposit", subaccount: 9, asset, grains: 10 ** 14 }));
  const vault = optionsOp("openVault", { subaccount: 1, from: 0, perpetual: BTC, tenorDays: 7, grains: 2_000 * DOLLAR });
  fixture.must(["bob", opening(9), ...funds, opening(1), vault, op("giveToFund", { market: BTC, grains: 5_000 * DOLLAR })]);
  fixture.must(["erin", supply(40_000)], ...TRADERS.map((name) => [name, opening(0), post(10_000)]), ["carol", protecting(9_000)]);
  const { ledger } = fixture;
  const execute = ledger.execute;
  ledger.execute = (block) => {
    const result = execute(block);
    const books = Books.of(ledger);
    const error = findFailure(ledger, result) ?? findViolation(ledger, books);
    if (error !== undefined) throw new Error(`height ${block.height}: ${error}`);
    for (const { module, event } of result.moduleEvents ?? []) {
      const { api } = activeOf(ledger, { id: module });
      reached.add(`${api.name}.${Object.keys(api.events)[event]}`);
    }
    if (books.borrowersIn(USD).some((each) => books.debtOf(each) > 0n && each.positions.some(({ market, size }) => market > ETH && size)))
      reached.add("a debtor with series");
    return result;
  };
  return fixture;
}

/** Prices slide and jump, and a feed is sometimes silent. Bob bids for collateral, and one near expiry is always listed. */
function passTime(fixture, stream, prices) {
  for (const market of [BTC, ETH]) {
    const factor = stream.pick([1, 1, 1, 1.02, 0.98, 0.95, 1.09, 1.09, 0.91, 0.75]);
    prices[market] = Math.min(14_000, Math.max(3_000, Math.round(prices[market] * factor)));
  }
  const bid = { bid: prices[ETH], bidSize: stream.pick([0, 20_000]), ask: 0, askSize: 0 };
  const isSilent = stream.chance(0.04);
  for (let left = isSilent ? 7 : 1; left > 0; left--)
    fixture.second({ ...prices, ...(isSilent && { [ETH]: 0 }) }, [
      ["bob", { type: "quote", subaccount: 9, market: SPOT, layer: 0, ...bid, tillMs: 0, number: 0 }],
    ]);
  if (fixture.ask("expiries", {}).expiries.length < 2) fixture.list({ expiryMs: fixture.timeMs + 15_000, strikes: [prices[BTC]] });
}

/** A trader takes Bob's order in a perpetual or a series, at the mark or well beyond it. */
function trade(fixture, stream, name) {
  const { market, mark } = stream.pick([fixture.contract(), ...fixture.ask("chain", { perpetual: 0, expiryMs: 0 }).series]);
  const [sign, size] = [stream.pick([1, -1]), stream.pick([3_000, 15_000, 40_000])];
  const price = Math.max(1, mark + sign * stream.pick([0, 0, 20, 600]));
  const maker = order(sign > 0 ? "sell" : "buy", size, price, { market, mode: "postOnly", tillMs: fixture.timeMs + 2 });
  return [
    ["bob", maker],
    [name, order(sign > 0 ? "buy" : "sell", size, price, { market, mode: "immediateOrCancel" })],
  ];
}

function moveFunds(fixture, stream, name) {
  const dollars = stream.pick([100, 1_500, 5_000]);
  const { withdrawable } = fixture.health(name);
  const { held } = fixture.ask("vault", { vault: 1, owner: idOf(name) });
  const operations = stream.pick([
    post(2 * dollars),
    post(2 * dollars),
    release(dollars),
    op("withdraw", { grains: withdrawable }),
    op("withdraw", { grains: withdrawable }),
    op("deposit", { asset: USD, grains: dollars * DOLLAR }),
    optionsOp("joinVault", { subaccount: 0, vault: 1, grains: dollars * DOLLAR }),
    optionsOp("leaveVault", { subaccount: 0, vault: 1, shares: held }),
    stream.pick([supply(dollars), lendingOp("redeem", { asset: USD, shares: BigInt(100 * DOLLAR) })]),
    op("takeOver", { owner: idOf(stream.pick(TRADERS)), target: 0, sharePpm: 1_000_000 }),
    about("resume", stream.pick([name, "carol"])),
  ]);
  return [[name, stream.chance(0.15) ? linked([...operations, ...withdraw(10 ** 8)]) : operations]];
}

/** A plan whose last module starts, or fails to. Margin keeps its cache, which must equal that of a twin built from the tables. */
function passPlan(fixture, { isDropped }) {
  const { ledger } = fixture;
  const modules = [plannedModuleOf(guards.api, { ...DEFAULT_GUARD_PARAMETERS, ...(isDropped && { pauseSeconds: 0 }) })];
  fixture.must([
    "venue",
    signedPlanOf(ledger, { name: "again", sequence: ledger.modules.upgrades.nextSequence, height: ledger.height + 2, modules }),
  ]);
  const { moduleFailures = [] } = ledger.execute(fixture.block([]));
  if (moduleFailures.map(({ module }) => module).join() !== (isDropped ? "guards,kernel" : ""))
    throw new Error(JSON.stringify(moduleFailures));
  fixture.twins.splice(0, Infinity, fixture.addTwin());
}

function runSeed(seed, reached, revision) {
  const [fixture, stream] = [openFixture(reached, revision), createStream(seed, "options, lending and guards")];
  const prices = { ...fixture.prices };
  fixture.list();
  for (let step = 0; step < 150; step++) {
    if (step % 25 === 20) passPlan(fixture, { isDropped: step % 2 === 1 });
    const plans = TRADERS.flatMap((name) => stream.pick([trade, moveFunds, moveFunds])(fixture, stream, name));
    for (const code of fixture.run(plans).codes) reached.add(code);
    if (stream.chance(0.4)) passTime(fixture, stream, prices);
  }
}

t.test("MC1, MC4, MC5, X38, X68, X93, X242: options, lending and guards together keep all money under random operations", async (t) => {
  const reached = new Set();
  const missed = () => REACHED.filter((name) => !reached.has(name));
  runSeed(1, reached, LATEST_REVISION);
  // Seeds of revision 0 run only while something is not reached.
  for (let seed = 1; seed <= 4 && missed().length > 0; seed++) {
    t.comment(`seed ${seed}`);
    runSeed(seed, reached, 0);
  }
  t.same(missed(), []);
});
