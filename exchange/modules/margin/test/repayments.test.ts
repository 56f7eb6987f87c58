/** Repayments from an insurance fund on the real ledger, and the file that lists them. */

import t from "tap";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { venue } from "../../venue/api.ts";
import { describeAnnouncement } from "../../venue/wire/description.ts";
import { margin } from "../api.ts";
import { parseClaims } from "../commands/claims_file.ts";
import { BTC, COIN, DOLLAR, ETH, idOf, MarginFixture, nextMarginOf, op, slotsOf, USD } from "../sim/fixture.ts";
import { encodePayments, PAYMENTS_MAX } from "../wire/repayments.ts";

const to = (name, dollars, grains = 0) => ({ owner: idOf(name), subaccount: 0, grains: dollars * DOLLAR + grains });
const inputOf = (...payments) => ({ market: BTC, asset: USD, payments: encodePayments(payments) });
const repay = (...payments) => op("repayFromFund", inputOf(...payments));

/** The fund has 10,000 dollars, and Alice 100. */
function openVenue(options = {}) {
  const chain = new MarginFixture({ revision: 2, ...options }).open("alice", 100);
  chain.must(["venue", op("giveToFund", { market: BTC, grains: 10_000 * DOLLAR })]);
  return chain;
}

t.test("X283: a fund repays half of itself in a week, its floor follows, and the money waits as profit", async (t) => {
  const chain = openVenue();
  chain.must(["venue", repay(to("alice", 2_000))]);
  t.match(chain.health("alice"), { equity: 2_100 * DOLLAR, withdrawable: 100 * DOLLAR });
  t.match(chain.contract().fund, { equity: 8_000 * DOLLAR, floor: 6_000 * DOLLAR });
  chain.addTwin();
  chain.run([], 7 * 86_400_000 - 5_000);
  chain.second();
  t.equal(chain.send("venue", repay(to("alice", 3_000, 1))), "repaymentTooHigh");
  t.equal(chain.send("venue", repay(to("alice", 3_000))), "ok");
  t.equal(chain.query("repayable", { market: BTC }).grains, 0);
  chain.run([], 5_000);
  t.equal(chain.query("repayable", { market: BTC }).grains, 2_500 * DOLLAR);
});

t.test("X283: a list is paid once, also after other lists, a restart and a week", async (t) => {
  const chain = openVenue({ version: 4 });
  chain.must(["venue", repay(to("alice", 5)), repay(to("alice", 7))]);
  chain.upgrade(nextMarginOf(chain.ledger));
  chain.addTwin();
  chain.run([], 8 * 86_400_000);
  chain.second();
  t.same(chain.run([9, 5, 7].map((dollars) => ["venue", repay(to("alice", dollars))])).codes, ["ok", "alreadyRepaid", "alreadyRepaid"]);
  t.equal(chain.health("alice").equity, 121 * DOLLAR);
});

t.test("X283: a payment is made once, also in an edited list and from another fund, and before version 5 again", async (t) => {
  for (const [version, alice] of [
    [5, 105],
    [4, 115],
  ]) {
    const chain = openVenue({ version }).open("bob", 100);
    chain.must(["venue", op("giveToFund", { market: ETH, grains: 1_000 * DOLLAR })]);
    chain.must(["venue", repay(to("alice", 5))]);
    chain.addTwin();
    chain.must(["venue", repay(to("alice", 5), to("bob", 7))]);
    const elsewhere = chain.send("venue", op("repayFromFund", { ...inputOf(to("alice", 5)), market: ETH }));
    t.equal(elsewhere, version === 5 ? "alreadyRepaid" : "ok");
    t.same([chain.health("alice").equity, chain.health("bob").equity], [alice * DOLLAR, 107 * DOLLAR]);
  }
});

t.test("X283: a fund keeps a fifth of the initial rate on open interest", async (t) => {
  const chain = openVenue();
  chain.open("bob", 50_000).open("carol", 50_000).trade("bob", "carol", 400_000);
  t.equal(chain.send("venue", repay(to("alice", 1_000), to("bob", 1_000, 1))), "repaymentTooHigh");
  t.equal(chain.send("venue", repay(to("alice", 1_000), to("bob", 1_000))), "ok");
});

t.test("X283: a missing account is skipped, and any other mistake pays nothing", async (t) => {
  const chain = openVenue();
  t.equal(chain.send("guardian", repay(to("alice", 1))), "notApproved");
  const mistakes = [repay(), repay(to("alice", 0)), repay(to("bob", 1)), op("repayFromFund", { ...inputOf(to("alice", 1)), asset: COIN })];
  t.same(chain.run(mistakes.map((each) => ["venue", each])).codes, ["badAmount", "badAmount", "noMarginAccount", "wrongAsset"]);
  t.same(chain.must(["venue", repay(to("bob", 7), to("alice", 5))]).events, [{ name: "repaid", market: BTC, ...to("alice", 5) }]);
  chain.second({ [BTC]: 1 });
  t.equal(chain.send("venue", repay(to("alice", 1))), "contractNotActive");
  t.equal(chain.contract().fund.equity, 9_995 * DOLLAR);
});

t.test("X283, X64: a repayment is announced in the clear, and the guardian can strike it", async (t) => {
  const chain = openVenue({ signers: { delayMs: 2_000 } });
  const inputs = [inputOf(to("alice", 900)), inputOf(...Array(PAYMENTS_MAX).fill(to("alice", 1)))];
  const announced = inputs.map((input) => announcementOf(margin, "repayFromFund", input));
  t.equal(chain.send("venue", repay(to("alice", 1))), "notApproved");
  chain.must(["venue", ...announced.map((each) => slotsOf(venue, "announce", each))]);
  chain.must(["guardian", slotsOf(venue, "strike", { announcement: 1 })]);
  const equities = [1, 2, 3].map(() => chain.second() && chain.health("alice").equity / DOLLAR);
  t.same(equities, [100, 100, 124]);
  const admissions = [{ asset: USD, grainDigits: 0 }];
  const names = { apis: [margin], admissions, asset: () => ({ symbol: "USD", decimals: 6 }), market: () => "BTC-PERP" };
  t.same(describeAnnouncement(announced[0], names).terms, {
    market: "BTC-PERP",
    total: "900 USD",
    payment1: `900 USD to ${idOf("alice")}/0`,
  });
});

t.test("parseClaims: a spreadsheet's spelling gives the same payments, and a doubtful amount is refused", async (t) => {
  const owner = idOf("alice");
  const header = "owner,subaccount,amount\n";
  for (const text of [
    `${header}${owner},1,12.5\n${owner},2,0`,
    `Amount;Note;Owner;Subaccount\r\n"12,5";ok;${owner.toUpperCase()};1\r\n\r\n`,
  ])
    t.same(parseClaims(text, "a.csv"), [{ owner, subaccount: 1, amount: "12.5" }]);
  for (const amount of ["1,250", '"1,250"', "-5", "", "1E+03"])
    t.throws(() => parseClaims(`${header}${owner},1,${amount}`, "a.csv"), /line 2/);
  t.throws(() => parseClaims("", "a.csv"), /first row/);
});
