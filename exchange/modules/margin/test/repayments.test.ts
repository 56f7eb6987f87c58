/** Repayments from an insurance fund on the real ledger, and the file that lists them. */

import t from "tap";
import { testnetAccount } from "../../../../client/index.ts";
import { FAST, openVenue as openNode } from "../../../test/integrations/ccxt/local_venue.ts";
import { announcementOf, encodeKeys } from "../../../types/venue/announcement.ts";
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

/** Account 0 is the venue's key, and its `repay` pays these amounts to the accounts from 1 on. */
async function openSdk(t, { version, delayMs }) {
  const node = openNode(t, { revision: 5, version, signers: { keys: encodeKeys([idOf("venue"), testnetAccount(0).id]), delayMs } });
  const perps = node.clientOf(0).margin;
  const traders = [1, 2].map((index) => node.clientOf(index).margin);
  for (const trader of traders) await trader.deposit({ amount: "100", ...FAST });
  for (const market of ["BTC-PERP", "ETH-PERP"]) await perps.giveToFund({ market, amount: "1000", ...FAST });
  const rowsOf = (amounts) => amounts.map((amount, at) => ({ owner: testnetAccount(at + 1).id, subaccount: 1, amount }));
  return {
    ...node,
    repay: (amounts, more) => perps.repay({ market: "BTC-PERP", payments: rowsOf(amounts), ...FAST, ...more }),
    equities: () => Promise.all(traders.map(async (trader) => Number((await trader.health()).equity))),
  };
}

t.test("X283: the SDK compares a file with the waiting announcements of all funds, and sends nothing if it cannot", async (t) => {
  for (const version of [4, 5]) {
    const { repay, equities, fixture, faults } = await openSdk(t, { version, delayMs: 3_000 });
    await repay(["5"]);
    await t.rejects(repay(["5"]), /announced or made already/);
    await t.rejects(repay(["6", "7"], { market: "ETH-PERP" }), /Announcement 1 repays 5.*--allow-repaid/);
    faults.answer = (url) => (url.includes("venue/queries/status") ? new Response("", { status: 404 }) : undefined);
    await t.rejects(repay(["6", "7"]), /venue could not be read/);
    faults.answer = undefined;
    t.match(await repay(["5", "7"]), { total: /^7/, skipped: 1, announcements: { length: 1 } });
    await repay(["1"], { allowRepaid: true });
    for (let second = 0; second < 6; second++) fixture.second();
    t.same(await equities(), [106, 107]);
  }
});

t.test("X283: before version 5, the SDK refuses a later repayment that it cannot compare", async (t) => {
  const { repay, equities } = await openSdk(t, { version: 4, delayMs: 0 });
  await repay(["5"]);
  await t.rejects(repay(["5", "7"], { market: "ETH-PERP" }), /cannot be compared/);
  await repay(["1"], { allowRepaid: true });
  t.same(await equities(), [106, 100]);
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
