/** Repairs against a model of a chain, on which a signed payment may be executed at once, much later or never, and a nonce only once. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { ClientError } from "../../../../client/modules/errors.ts";
import { DAY_MS } from "../books/book.ts";
import { chainBookOf, repairsIn } from "../books/chain_book.ts";
import { compare } from "../books/compare.ts";
import { repairsOf } from "../books/repairable.ts";
import { floatOf } from "../commands/agent/float.ts";
import { openJournal } from "../commands/agent/journal.ts";
import { repair } from "../commands/agent/repair.ts";
import { bookOf, EUR, partyOf, START_MS } from "./books.ts";

const [account, float, payee] = [1, 2, 3].map(partyOf);
const OWNER = { chainId: "c", account, float, asset: 1 };
const LIMIT = 100n;
const entry = (reference, amount, counterparty = payee) => ({ position: "", timeMs: START_MS, reference, amount, counterparty });

function createFixture(entries) {
  const fixture = { fromMs: 0, nowMs: START_MS + 1, paid: [], underWay: [], funds: 10_000n };
  const movementsOf = (id, events) => {
    const closing = events.reduce((sum, { amount, isCredit }) => sum + (isCredit ? amount : -amount), 0n);
    return {
      account: id,
      fromMs: fixture.fromMs,
      cutOffMs: fixture.nowMs,
      opening: 0n,
      closing,
      entries: events.map((event) => ({ event })),
    };
  };
  const execute = (row) => {
    if (fixture.paid.some(({ nonce }) => nonce === row.nonce)) return { state: "reserved", outcome: "used" };
    fixture.paid.push({ ...row, timeMs: fixture.nowMs, kind: "transfer", isCredit: false, counterparty: row.to });
    return { state: "paid", outcome: "paid" };
  };
  async function round(journal, pay = async (row) => execute(row)) {
    const credits = fixture.paid.filter(({ to }) => to === account).map((each) => ({ ...each, isCredit: true, counterparty: float }));
    const movements = movementsOf(float, fixture.paid);
    const chain = chainBookOf(movementsOf(account, credits), { asset: EUR, float: { account: float, movements }, comparesFees: false });
    const comparison = compare({ chain, outside: bookOf(entries) }, { graceMs: 0 });
    const look = async () => ({ funds: fixture.funds, nonce: Math.max(-1, ...fixture.paid.map(({ nonce }) => nonce)) + 1 });
    const context = { account, journal, float: { look, pay }, dailyLimit: LIMIT, proven: repairsIn(movements), nowMs: fixture.nowMs };
    const { outcomes } = await repair(repairsOf(comparison, { account, float }), context);
    return { status: comparison.status, outcomes: [...outcomes.values()] };
  }
  return Object.assign(fixture, { execute, round });
}

t.test("BR17, BR23: whenever the agent crashes, each entry is paid once, and no day exceeds the limit", async (t) => {
  for (let seed = 1; seed <= 30; seed++) {
    const stream = createStream(seed, "repairs");
    const entries = Array.from({ length: 12 }, (_, at) => entry(at + 1, BigInt(stream.between(1, 60) * stream.pick([1, -1]))));
    const [fixture, journal] = [createFixture(entries), openJournal(":memory:", OWNER)];
    const pay = async (row) => {
      if (stream.chance(0.2)) return fixture.execute(row);
      if (stream.chance(0.8)) fixture.underWay.push(row);
      if (stream.chance(0.5)) throw new RangeError("crash");
      return { state: "reserved", outcome: "no result" };
    };
    for (let round = 1; round <= 120; round++) {
      // The book grows at its front, so that new entries compete with repairs that are under way.
      if (round <= 6) entries.unshift(entry(100 + round, -45n));
      await fixture.round(journal, round <= 50 ? pay : undefined).catch((error) => {
        if (!(error instanceof RangeError)) throw error;
      });
      const isNight = round % 5 === 0;
      fixture.underWay = fixture.underWay.filter((row) => (stream.chance(0.3) ? !fixture.execute(row) : !isNight));
      fixture.nowMs += isNight ? DAY_MS + 1 : 1;
    }
    const dayOf = ({ timeMs }) => fixture.paid.filter((each) => each.timeMs <= timeMs && each.timeMs >= timeMs - DAY_MS);
    const isWithin = fixture.paid.every((each) => dayOf(each).reduce((sum, { amount }) => sum + amount, 0n) <= LIMIT);
    t.same([fixture.paid.length, isWithin, (await fixture.round(journal)).status], [entries.length, true, "reconciled"], `seed ${seed}`);
    journal.close();
  }
});

t.test("BR17, BR23: the journal outlives its agent, and its loss resets neither the repairs nor the limit", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-journal-"));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const entries = [entry(1, -10n), entry(2, -20n), entry(3, 60n)];
  const fixture = createFixture(entries);
  const roundWith = async (name, pay = undefined) => {
    const journal = openJournal(join(directory, "repairs", name), OWNER);
    return (await fixture.round(journal, pay).finally(() => journal.close())).outcomes;
  };
  await roundWith("a", async ({ reference }) => ({ state: reference === 1 ? "failed" : "reserved", outcome: "failed" }));
  entries[1] = entry(2, -21n);
  t.match(await roundWith("a"), ["failed", /another amount/, "paid"]);
  entries.splice(0, 2, entry(4, -41n), entry(5, -40n));
  fixture.funds = 39n;
  t.match(await roundWith("b"), [/daily limit/, /too little/]);
  t.match(fixture.paid, { length: 1, 0: { reference: 3, nonce: 2, to: account } });
  t.throws(() => openJournal(join(directory, "repairs", "a"), { ...OWNER, account: payee }), /belongs to/);
  writeFileSync(join(directory, "damaged"), "x".repeat(4_096));
  t.throws(() => openJournal(join(directory, "damaged"), OWNER), /nothing is repaired/);
});

t.test("BR17, BR23: without its journal, a repair from before the compared period is not paid again", async (t) => {
  const entries = [entry(1, -1n)];
  const fixture = createFixture(entries);
  const [first, second] = [openJournal(":memory:", OWNER), openJournal(":memory:", OWNER)];
  await fixture.round(first);
  fixture.fromMs = ++fixture.nowMs;
  entries[0] = { ...entry(1, -50n * LIMIT), timeMs: fixture.nowMs };
  t.match((await fixture.round(second)).outcomes, [/has paid its reference/]);
  t.equal(fixture.paid.length, 1);
  for (const journal of [first, second]) journal.close();
});

t.test("BR23: the limit is of any 24 hours, and does not begin anew at midnight or New Year", async (t) => {
  const old = (reference) => ({ ...entry(reference, -LIMIT), timeMs: START_MS - DAY_MS });
  const [fixture, journal] = [createFixture([old(1), old(2)]), openJournal(":memory:", OWNER)];
  const counts = [];
  for (const afterMs of [-1, 1, DAY_MS - 1, DAY_MS]) {
    fixture.nowMs = START_MS + afterMs;
    await fixture.round(journal);
    counts.push(fixture.paid.length);
  }
  t.same(counts, [1, 1, 1, 2]);
  journal.close();
});

t.test("BR17, BR23: a failure that only a node reports still counts against the limit", async (t) => {
  const stateAfter = async (proven) => {
    const error = new ClientError("failed", { type: "executed", reason: "insufficientFunds", advice: "", receipt: { height: 1, proven } });
    const row = { to: payee, amount: 1n, reference: 1, nonce: 0 };
    return (await floatOf({ send: () => Promise.reject(error) }, { asset: 1 }).pay(row)).state;
  };
  t.same([await stateAfter("result"), await stateAfter("inclusion")], ["failed", "reserved"]);
});

t.test("BR22: what the chain may have in another form is left to a person", async (t) => {
  const cases = [
    [[entry(undefined, -1n)], [], /no reference/],
    [[{ ...entry(1, -1n), counterparty: undefined }], [], /no account/],
    [[entry(1, -1n, float)], [], /or the float/],
    [[entry(1, -1n), entry(1, -2n)], [entry(1, -2n)], /another entry/],
    [[entry(1, -1n), entry(1, -1n)], [], /another entry/],
    [[entry(1, -1n)], [entry(11, -1n)], /may be it/],
    [[entry(1, 1n)], [entry(1, -5n)], /other direction/],
    [[entry(1, 1n), entry(1, -5n)], [entry(1, -5n)], /other direction/],
    [[entry(1, -1n)], [entry(11, -1n, partyOf(4))], { to: payee, amount: 1n }],
  ];
  for (const [outside, chain, wanted] of cases) {
    const comparison = compare({ chain: bookOf(chain), outside: bookOf(outside) }, { graceMs: 0 });
    t.match([...repairsOf(comparison, { account, float }).values()], { length: 1, 0: wanted });
  }
});

t.test("BR16: a comparison with neither a match nor a break is inconclusive", async (t) => {
  const statusOf = (chain, outside) => compare({ chain, outside }, { graceMs: 0 }).status;
  const payment = [entry(1, 5n)];
  const chains = [bookOf([], { fromMs: START_MS + 1 }), bookOf([], { cutOffMs: START_MS - 1 })];
  t.same([...chains.map((chain) => statusOf(chain, bookOf(payment))), statusOf(bookOf([]), bookOf([]))], new Array(3).fill("inconclusive"));
  t.equal(statusOf(bookOf(payment), bookOf(payment)), "reconciled");
});
