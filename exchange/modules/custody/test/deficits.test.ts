/** Version 3: what a deficit closes, what a deposit replaces, and how both end. The daily limit is 1,000 dollars. */

import t from "tap";
import { query } from "../../../../chaos/modules/reading.ts";
import { operation } from "../../../../chaos/workload/sending.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { custody } from "../api.ts";
import { BLANK_STEP } from "../commands/earlier/collection.ts";
import { linkSteps } from "../crypto/hashes.ts";
import { DOLLAR, FEE_ASSET, idOf } from "../sim/chain.ts";
import { signatureOf } from "../sim/contract.ts";
import { addressNamed, VENUE } from "../sim/fixture.ts";
import { uncoveredOf } from "../wire/books.ts";
import { addressBytesOf, NOBODY, OPEN_LISTED_MAX } from "../wire/terms.ts";
import { ANN, BOB, CAT, depositOf, fundedFixture, lastEventsOf, W1 } from "./support.ts";

t.setTimeout(240_000);

const LIMIT = 1_000n * DOLLAR;
const [THIEF, MULE] = ["thief", "mule"].map(idOf);
const LOOT = addressNamed("loot");
const dollars = (units = 0n) => Math.round(Number(units) / 1e6);
const deficitOf = ({ state }) => dollars(uncoveredOf(state));
const withheldOf = ({ chain }, from = 0) => query(chain.ledger, custody, "withholdings", { from });
const transfer = (account, amount) => [operation("transfer", { account, asset: FEE_ASSET, amount })];

/** Bob has 10,000 dollars, and the thief 100. */
function open(options = {}) {
  const fixture = fundedFixture({ settings: { withdrawalMax: LIMIT, withdrawalFee: 0n }, ...options });
  fixture.contract.deposit(BOB, 10n * LIMIT);
  fixture.deposit(THIEF, 100n * DOLLAR);
  return fixture;
}

/** Stolen keys have the contract pay these amounts. */
function forge({ contract, settings }, ...amounts) {
  for (const amount of amounts) {
    const record = { id: idOf(`forged ${contract.log.length}`), to: LOOT, amount, count: 0, logHash: contract.hashes[0] };
    contract.request(
      record,
      settings.witnesses.map(({ address }) => signatureOf(address, record)),
    );
    contract.pay(record.id);
  }
}

/** 1,500 dollars were stolen. Of Ann's deposit of 800 in entry 7, 500 were withheld. */
function afterWithholding(options = {}) {
  const fixture = open(options);
  forge(fixture, LIMIT, LIMIT / 2n);
  fixture.contract.deposit(ANN, 800n * DOLLAR, addressNamed(ANN));
  fixture.catchUp();
  return fixture;
}

t.test("CU100: a deficit of one unit closes withdrawals until anybody covers it, and an earlier record is still paid", async (t) => {
  const covers = {
    "in the contract": (fixture) => fixture.cover(),
    "on this chain": (fixture) => fixture.send(ANN, "cover", { amount: 1n }),
    "by a transfer to the module": ({ chain }) => chain.send(ANN, transfer(moduleAccountOf(custody.id), 1n)),
  };
  for (const [name, cover] of Object.entries(covers)) {
    const fixture = open();
    fixture.withdraw(ANN, DOLLAR);
    forge(fixture, 1n);
    fixture.catchUp();
    const within = { to: addressBytesOf(LOOT), amount: DOLLAR, feeMax: 0n };
    t.same([fixture.withdraw(BOB, DOLLAR), fixture.send(BOB, "withdrawWithin", within)], ["inDeficit", "inDeficit"]);
    t.same(fixture.relay(), ["ok"]);
    cover(fixture);
    t.same([fixture.withdraw(BOB, DOLLAR), fixture.relay()], ["ok", ["ok"]], name);
  }
});

t.test("CU100, CU104: stolen keys of plans and witnesses make false money payable in version 2, and not in version 3", async (t) => {
  for (const [version, results, loot] of [
    [2, ["ok", "ok", "ok", "ok"], 2_000],
    [3, ["noLists", "noLists", "deficitLeft", "underRepair"], 0],
  ]) {
    const fixture = open({ version });
    const { chain, contract } = fixture;
    fixture.mislead([{ ...depositOf(MULE, 50_001n * DOLLAR), address: LOOT }]);
    chain.send(MULE, transfer(THIEF, 50_000n * DOLLAR));
    fixture.withdraw(THIEF, LIMIT, LOOT);
    fixture.beginRepair({ feeAccount: THIEF });
    fixture.deposit(W1.account, 5n * DOLLAR);
    const list = { ...fixture.state, deficitMax: 2n ** 100n, unbacked: 0n, openings: [], steps: [] };
    const { approval } = linkSteps(list);
    fixture.approve(list);
    const sent = [fixture.send(W1.account, "approve", approval), fixture.send(THIEF, "confirm", approval), fixture.reopen()];
    t.same([...sent, fixture.withdraw(THIEF, LIMIT, LOOT)], results, `version ${version}`);
    const before = contract.balance;
    fixture.relay();
    t.equal(dollars(before - contract.balance), loot);
  }
});

t.test("CU100: after a repair has ended, a new deficit keeps the remaining held records held", async (t) => {
  const fixture = open({ isModelled: false });
  fixture.mislead([{ kind: "return", subject: ANN, amount: 0n, address: LOOT }]);
  for (let made = 0; made < 33; made++) fixture.withdraw(BOB, DOLLAR);
  fixture.beginRepair();
  t.same([fixture.send(ANN, "reopen", {}), fixture.state.heldCount], ["ok", 1]);
  forge(fixture, 1n);
  fixture.catchUp();
  t.same([fixture.reopen(), fixture.state.heldCount], ["deficitLeft", 1]);
  fixture.cover();
  t.same([fixture.reopen(), fixture.state.heldCount], ["ok", 0]);
});

t.test("CU101: a thief that deposits each forged payment again has two limits, where version 2 gives it all", async (t) => {
  for (const [version, account, deficit, balance] of [
    [2, THIEF, 9_000, 8_100],
    [3, THIEF, 2_000, 1_100],
    [3, NOBODY, 2_000, 100],
  ]) {
    const fixture = open({ version });
    for (let loop = 0; loop < 8; loop++) {
      forge(fixture, LIMIT);
      fixture.contract.deposit(account, LIMIT, LOOT);
    }
    forge(fixture, LIMIT);
    fixture.catchUp();
    t.same([deficitOf(fixture), dollars(fixture.chain.balanceOf(THIEF))], [deficit, balance], `version ${version}, to ${account}`);
    if (account === NOBODY) t.equal(fixture.send(BOB, "reimburse", withheldOf(fixture).deposits[0]), "nothingWithheld");
  }
});

t.test("CU101: a theft of one limit touches no deposit, and one more unit is withheld", async (t) => {
  const fixture = open();
  forge(fixture, LIMIT);
  fixture.deposit(ANN, DOLLAR);
  t.equal(fixture.state.withheld, 0n);
  forge(fixture, 1n);
  for (const account of [ANN, CAT]) fixture.deposit(account, DOLLAR);
  t.match([fixture.state.withheld, withheldOf(fixture).deposits.length], [1n, 1]);
});

t.test("CU101, CU102: a withheld deposit has an event and a row, until somebody reimburses it once", async (t) => {
  const fixture = open();
  forge(fixture, LIMIT, LIMIT / 2n);
  fixture.catchUp();
  fixture.contract.deposit(ANN, 800n * DOLLAR, addressNamed(ANN));
  fixture.mislead(fixture.contract.log.slice(-1), fixture.settings.witnesses.slice(0, 3));
  const row = { account: ANN, entry: 7, amount: 500n * DOLLAR };
  t.strictSame(lastEventsOf(fixture), [
    { name: "deposited", ...row, amount: 800n * DOLLAR, repaid: 0n },
    { name: "withheld", ...row },
    { name: "credited", account: ANN, amount: 300n * DOLLAR, openingCost: 0n },
  ]);
  const { timeMs } = fixture.chain;
  fixture.chain.restart();
  t.same(withheldOf(fixture), { deposits: [{ ...row, from: addressBytesOf(addressNamed(ANN)), timeMs }], next: null });
  t.equal(dollars(fixture.cover()), 1_000);
  t.same([fixture.send(VENUE, "reimburse", row), fixture.state.withheld], ["insufficientFunds", row.amount]);
  fixture.deposit(VENUE, row.amount);
  t.equal(fixture.send(VENUE, "reimburse", row), "ok");
  t.hasStrict(lastEventsOf(fixture)[0], { name: "reimbursed", ...row, by: VENUE });
  t.equal(fixture.send(BOB, "reimburse", row), "nothingWithheld");
  t.hasStrict(fixture.state, { withheld: 0n, supply: fixture.contract.balance });
  t.same([fixture.withdraw(ANN, 899n * DOLLAR), fixture.relay()], ["ok", ["ok"]], "Ann has all her money");
});

t.test("CU101: the query lists withheld deposits in pages", async (t) => {
  const fixture = open({ isModelled: false });
  forge(fixture, LIMIT, LIMIT);
  for (let made = 0; made <= OPEN_LISTED_MAX; made++) fixture.contract.deposit(idOf(`newcomer ${made}`), 5n * DOLLAR);
  fixture.catchUp();
  const { deposits, next } = withheldOf(fixture);
  t.same([deposits.length, next, withheldOf(fixture, next).deposits.length], [OPEN_LISTED_MAX, 7 + OPEN_LISTED_MAX, 1]);
});

t.test("CU13, CU101: if a withheld deposit is reverted, its account owes only what it has got", async (t) => {
  for (const [isReimbursed, owed] of [
    [false, 300],
    [true, 800],
  ]) {
    const fixture = afterWithholding();
    if (isReimbursed) fixture.send(BOB, "reimburse", { entry: 7 });
    fixture.contract.reorganise(6);
    fixture.beginRepair();
    t.same([dollars(fixture.state.owed), fixture.state.withheld], [owed, 0n]);
    fixture.send(ANN, "repay", {});
    t.equal(dollars(fixture.chain.balanceOf(ANN)), 100);
    fixture.cover();
    t.same([fixture.reopen(), fixture.state.supply], ["ok", fixture.contract.balance]);
  }
});

t.test("CU13, CU101: a withheld deposit that is reverted and included again is credited as before", async (t) => {
  const fixture = afterWithholding();
  fixture.contract.reorganise(6);
  fixture.contract.deposit(ANN, 800n * DOLLAR, LOOT);
  fixture.beginRepair();
  fixture.catchUp();
  const { owed, withheld } = fixture.state;
  t.same([owed, withheld, fixture.chain.balanceOf(ANN)].map(dollars), [0, 500, 400]);
});

t.test("CU101, CU104: a reorganisation after a covered theft withholds nothing, and heals without a list or a cover", async (t) => {
  const fixture = afterWithholding();
  fixture.cover();
  const { count, withheld } = fixture.state;
  fixture.deposit(CAT, 3n * LIMIT);
  fixture.withdraw(CAT, LIMIT);
  fixture.contract.reorganise(count);
  fixture.beginRepair();
  t.same([fixture.chain.send(CAT, transfer(ANN, DOLLAR)), fixture.state.isRestricted], ["ok", false], "nothing is vetoed");
  t.same(
    [fixture.send(VENUE, "recover", { ...BLANK_STEP, action: "charge", account: CAT, nextStep: NOBODY }), fixture.reopen()],
    ["noLists", "deficitLeft"],
  );
  fixture.contract.deposit(CAT, 3n * LIMIT, LOOT);
  fixture.catchUp();
  t.same([fixture.reopen(), fixture.relay(), fixture.state.withheld], ["ok", ["ok"], withheld]);
});

t.test("CU20, CU100: a deficit and a withheld deposit move to a successor contract, and end there", async (t) => {
  for (const contractVersion of [1, 2]) {
    const fixture = afterWithholding({ contractVersion });
    t.same([fixture.move(addressNamed("second")), fixture.withdraw(BOB, DOLLAR)], [undefined, "inDeficit"]);
    t.same([dollars(fixture.cover()), fixture.send(BOB, "reimburse", { entry: 7 })], [1_000, "ok"]);
    t.same([fixture.withdraw(ANN, 899n * DOLLAR), fixture.relay()], ["ok", ["ok"]], `from contract ${contractVersion}`);
  }
});

t.test("CU28, CU100: a successor chain that has lost a withdrawal reopens once the venue has covered it", async (t) => {
  const fixture = open();
  const succession = fixture.chain.succession();
  fixture.withdraw(BOB, 600n * DOLLAR);
  fixture.relay();
  fixture.chain.succeed(succession);
  fixture.catchUp();
  t.equal(fixture.withdraw(BOB, DOLLAR), "underRepair");
  fixture.beginRepair();
  t.same([fixture.reopen(), dollars(fixture.cover()), fixture.reopen()], ["deficitLeft", 600, "ok"]);
  t.same([fixture.withdraw(BOB, DOLLAR), fixture.relay()], ["ok", ["ok"]]);
});

t.test("CU105: a raise is dropped during a repair; afterwards debts stay, their veto ends, and a deficit closes withdrawals", async (t) => {
  const fixture = open({ version: 2, isModelled: false });
  const raise = () => {
    fixture.version = 3;
    const dropped = fixture.plan({});
    fixture.version = fixture.state.version;
    return dropped;
  };
  fixture.mislead([depositOf(ANN, 50n * DOLLAR)]);
  fixture.beginRepair();
  t.match(raise(), /under repair; reopen it before the raise/);
  t.equal(fixture.apply({ ...fixture.state, deficitMax: 50n * DOLLAR, openings: [], steps: [] }), "ok");
  t.same([fixture.chain.send(ANN, transfer(BOB, 1n)), fixture.withdraw(BOB, DOLLAR)], ["vetoed", "ok"]);
  t.equal(raise(), undefined);
  t.same([fixture.chain.send(ANN, transfer(BOB, 1n)), fixture.withdraw(BOB, DOLLAR)], ["ok", "inDeficit"]);
  fixture.cover();
  t.same([fixture.withdraw(BOB, DOLLAR), fixture.withdraw(ANN, DOLLAR)], ["ok", "accountOwes"]);
  t.same([fixture.send(ANN, "repay", {}), fixture.send(VENUE, "reclaim", {}), fixture.relay()], ["ok", "ok", ["ok", "ok"]]);
  fixture.version = 2;
  t.throws(() => fixture.plan({}), /the plan is accepted/, "no plan goes back");
});
