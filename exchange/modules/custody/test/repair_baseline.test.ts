/** A thief passes its true money to an accomplice, who withdraws it, and replaces it with false money. If the contract pays that
 *  withdrawal and the repair compares with a state from before it, the thief shows no gain and keeps both. */

import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { operation } from "../../../../chaos/workload/sending.ts";
import { custody } from "../api.ts";
import { logHashesOf, withdrawalIdOf } from "../crypto/hashes.ts";
import { DOLLAR, FEE_ASSET } from "../sim/chain.ts";
import { addressNamed, CLAWBACK } from "../sim/fixture.ts";
import { THIEF, THIEVES } from "../sim/theft_actors.ts";
import { uncoveredOf } from "../wire/books.ts";
import { ZERO_ADDRESS } from "../wire/log.ts";
import { addressBytesOf } from "../wire/terms.ts";
import { reportSequenceOf } from "../wire/votes.ts";
import { ANN, depositOf, free, fundedFixture, reportAfter, W1, W2, W3 } from "./support.ts";

t.setTimeout(240_000);

const [, ACCOMPLICE] = THIEVES;
const WALLET = addressNamed("thief");
const STAKE = 1_000n * DOLLAR;
const SMALL = { ...depositOf(ANN, 5n * DOLLAR), address: WALLET };
const LARGE = { ...depositOf(THIEF, STAKE), address: WALLET };
const TRANSFER = [operation("transfer", { account: ACCOMPLICE, asset: FEE_ASSET, amount: STAKE })];
const dollars = (units) => Math.round(Number(units) / 1e6);
const withdrawal = (amount) => slotsOf(custody, "withdraw", { to: addressBytesOf(WALLET), amount });

/** The thieves have deposited 1,020 dollars. */
function thievesFixture(options = {}) {
  const fixture = fundedFixture({ ...CLAWBACK, settings: { withdrawalFee: 0n }, ...options });
  fixture.deposit(THIEF, STAKE + 10n * DOLLAR);
  fixture.deposit(ACCOMPLICE, 10n * DOLLAR);
  return fixture;
}

/** A quorum's reports of entries that follow the module's log. */
const reportsOf = (fixture, entries) =>
  [W1, W2, W3].map(({ account }) =>
    fixture.chain.sign(account, reportAfter(fixture, entries), free(reportSequenceOf(fixture.state.count + entries.length))),
  );

function voidOf({ chain, state }, number) {
  return { kind: "void", subject: withdrawalIdOf(chain.ledger.chainId, number, state.logHash), amount: 0n, address: ZERO_ADDRESS };
}

/** Ends the repair, and returns what the thieves have on both chains and what the venue has lost. */
function outcomeOf(fixture) {
  fixture.separateLogs();
  fixture.apply(fixture.draft().list);
  const lost = fixture.cover();
  fixture.reopen();
  fixture.relay();
  fixture.check();
  return [fixture.chain.balanceOf(THIEF) + fixture.chain.balanceOf(ACCOMPLICE) + fixture.state.paid, lost].map(dollars);
}

t.test("CU6, CU29: a withdrawal in the block of a false entry gains the thieves nothing", async (t) => {
  for (const isVoided of [false, true]) {
    const fixture = thievesFixture();
    const { chain } = fixture;
    const reports = reportsOf(fixture, [isVoided ? voidOf(fixture, 1) : LARGE]);
    chain.execute([chain.sign(THIEF, TRANSFER), chain.sign(ACCOMPLICE, withdrawal(STAKE)), ...reports]);
    if (isVoided) chain.send(ACCOMPLICE, [{ ...TRANSFER[0], account: THIEF }]);
    fixture.relay();
    fixture.beginRepair();
    t.same(outcomeOf(fixture), [1_020, 0]);
  }
});

t.test("CU6: all records of a block get its last hash, also behind one that is voided, and earlier ones keep theirs", async (t) => {
  const fixture = thievesFixture();
  const { chain, state } = fixture;
  fixture.withdraw(ANN, DOLLAR);
  const entries = [voidOf(fixture, 3), SMALL, LARGE];
  const made = (account) => chain.sign(account, withdrawal(DOLLAR));
  chain.execute([made(ANN), made(THIEF), ...reportsOf(fixture, entries.slice(0, 2)), made(ACCOMPLICE), ...reportsOf(fixture, entries)]);
  const last = logHashesOf(state.logHash, entries).at(-1);
  t.same(fixture.open.map(({ number, count, logHash }) => [number, count, logHash]).sort(), [
    [1, 4, state.logHash],
    [2, 7, last],
    [4, 7, last],
  ]);
});

t.test("CU6: a report behind too many withdrawals applies nothing, and succeeds in the next block", async (t) => {
  const fixture = thievesFixture({ isModelled: false });
  const { chain } = fixture;
  const flood = (length) => [ANN, THIEF, ACCOMPLICE].map((account) => chain.sign(account, Array(length).fill(withdrawal(1n)).flat()));
  chain.execute([...flood(20), ...reportsOf(fixture, [SMALL])]);
  t.match(fixture.state, { count: 5, openCount: 60 });
  chain.execute([...flood(140), ...reportsOf(fixture, [LARGE])]);
  t.match(fixture.state, { count: 5, openCount: 480 });
  chain.execute(reportsOf(fixture, [LARGE]));
  t.equal(fixture.state.count, 6);
});

t.test("CU23, CU29: a first false entry that is made true afterwards gains the thieves nothing", async (t) => {
  for (const isReportedAgain of [false, true]) {
    const fixture = thievesFixture();
    fixture.mislead([SMALL]);
    fixture.chain.send(THIEF, TRANSFER);
    fixture.withdraw(ACCOMPLICE, STAKE);
    fixture.mislead([LARGE]);
    fixture.beginRepair();
    if (isReportedAgain) {
      const { sinceHeight } = fixture.state;
      fixture.mislead([SMALL, LARGE]);
      fixture.beginRepair();
      t.equal(fixture.state.sinceHeight, sinceHeight, "stolen keys cannot move the block by repeating their entries");
    }
    fixture.contract.deposit(ANN, SMALL.amount, WALLET);
    t.same(outcomeOf(fixture), [1_020, 0]);
  }
});

t.test("CU27, CU28: a debt for money that a lost block has paid out is allowed as no deficit", async (t) => {
  const fixture = thievesFixture();
  const succession = fixture.chain.succession();
  fixture.chain.send(THIEF, TRANSFER);
  fixture.withdraw(ACCOMPLICE, STAKE);
  fixture.relay();
  fixture.chain.succeed(succession);
  fixture.catchUp();
  fixture.beginRepair();
  const payees = new Map([[5, ACCOMPLICE]]);
  const { held, atRisk } = fixture.draft({ payees });
  t.same([uncoveredOf(fixture.state), held, atRisk].map(dollars), [1_000, 990, 990]);
  t.throws(() => fixture.draft({ payees, deficitAllowed: held }), /cover the rest/);
});
