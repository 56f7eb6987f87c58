/** The comparison of two books, and its report. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { parseCsv } from "../../../../node/config/csv_text.ts";
import { holds } from "../../../../test/support/property.ts";
import { fc } from "../../../../test/support/seeded.ts";
import { DAY_MS, sumOf } from "../books/book.ts";
import { compare } from "../books/compare.ts";
import { readBook } from "../commands/books/read_book.ts";
import { checkReportPath, reportOf, writeReport } from "../commands/books/report.ts";
import { reportCsv, reportHtml, reportText } from "../commands/books/report_formats.ts";
import { bookOf, EUR, partyOf, START_MS } from "./books.ts";

const graceMs = 60_000;
const at = (minutes) => START_MS + minutes * 60_000;
const entry = (position, minutes, amount, more = {}) => ({ position, timeMs: at(minutes), amount: BigInt(amount), ...more });
const nameOf = (each) => [each.class, each.becomes, each.chain?.position, each.outside?.position].filter(Boolean).join(" ");

function found(chain, outside, periods = {}) {
  const { breaks, timing } = compare({ chain: bookOf(chain, periods.chain), outside: bookOf(outside, periods.outside) }, { graceMs });
  return [...breaks, ...timing].map(nameOf);
}

const PLANTS = ["none", "none", "late", "missing", "unexpected", "chainTwice", "outsideTwice", "amount", "account", "timing"];

/** The entries of one payment in each book, and what a comparison has to say about them. */
function planted({ plant, amount, party, isReferenced, isNamedOutside, skewMs }, index) {
  const needsReference = !["none", "missing", "unexpected", "timing"].includes(plant);
  const reference = isReferenced || needsReference ? index + 1 : undefined;
  // Without a reference, a lost payment and a stray one of the same amount are one late payment.
  const units = BigInt(amount) * (reference === undefined ? ({ missing: 10n, unexpected: 100n, timing: 1_000n }[plant] ?? 1n) : 1n);
  const timeMs = plant === "timing" ? bookOf([]).cutOffMs - index : at(10 * index);
  const chain = { position: `c${index}`, timeMs: timeMs + skewMs, amount: units, reference, counterparty: partyOf(party) };
  const counterparty = isNamedOutside || plant === "account" ? chain.counterparty : undefined;
  const outside = { ...chain, position: `o${index}`, timeMs, counterparty };
  const again = (first) => ({ ...first, position: `${first.position}b`, timeMs: first.timeMs + 5 * graceMs });
  return {
    none: [[chain], [outside], []],
    late: [[{ ...chain, timeMs: timeMs + DAY_MS }], [outside], []],
    missing: [[], [outside], [`missing o${index}`]],
    timing: [[], [outside], [`timing missing o${index}`]],
    unexpected: [[chain], [], [`unexpected c${index}`]],
    chainTwice: [[chain, again(chain)], [outside], [`duplicate c${index}b`]],
    outsideTwice: [[chain], [outside, again(outside)], [`duplicate o${index}b`]],
    amount: [[{ ...chain, amount: 2n * units }], [outside], [`amount c${index} o${index}`]],
    account: [[{ ...chain, counterparty: partyOf(9) }], [outside], [`account c${index} o${index}`]],
  }[plant];
}

t.test("BR16 BR25: among few amounts and parties, in any order, all planted breaks are found and none is invented", async (t) => {
  const payment = fc.record({
    plant: fc.constantFrom(...PLANTS),
    amount: fc.constantFrom(-2, -1, 1, 2),
    party: fc.integer({ min: 1, max: 3 }),
    isReferenced: fc.boolean(),
    isNamedOutside: fc.boolean(),
    skewMs: fc.integer({ min: -graceMs, max: graceMs }),
    rank: fc.nat(),
  });
  const property = fc.property(fc.array(payment, { maxLength: 80, size: "max" }), fc.boolean(), (payments, isUnbalanced) => {
    const all = payments.map((each, index) => ({ rank: each.rank, parts: planted(each, index) })).sort((a, b) => a.rank - b.rank);
    const [chain, outside, expected] = [0, 1, 2].map((part) => all.flatMap(({ parts }) => parts[part]));
    const balances = { opening: 7n, closing: 7n + sumOf(outside) + BigInt(isUnbalanced) };
    const wanted = [...expected, ...(isUnbalanced ? ["unexplained"] : [])].sort().join();
    const got = found(chain.toReversed(), outside, { outside: balances }).sort().join();
    if (got !== wanted) throw new Error(`found ${got}, planted ${wanted}`);
  });
  await holds(t, property, 400);
});

t.test("BR25: references, directions, recurring amounts and reversals", async (t) => {
  const [one, two] = [{ reference: 1 }, { reference: 2 }];
  t.same(found([entry("c", 0, -5, one)], [entry("o", 0, -5)]), [], "a reference in one book only");
  t.same(found([entry("c", 0, -5)], [entry("o", 0, -5, one)]), []);
  t.same(found([entry("c", 0, -5, one)], [entry("o", 0, -5, two)]), ["missing o", "unexpected c"]);
  t.same(found([entry("c", 0, 1, one)], [entry("o", 0, -5, one)]), ["missing o", "unexpected c"], "a stranger pays in with the reference");
  t.same(found([entry("c1", 0, 5, one), entry("c2", 9, 5, one)], [entry("o1", 0, 5), entry("o2", 9, 5)]), []);
  t.same(found([], [entry("o1", 0, -5, one), entry("o2", 9, -5, one)]), ["missing o1", "duplicate o2"]);
  t.same(found([entry("c", 500, -5)], [entry("o1", 0, -5), entry("o2", 100, -5)]), ["missing o2"], "oldest first");
  t.same(found([entry("c", 100, -5)], [entry("o1", 0, -5), entry("o2", 100, -5)]), ["missing o1"], "but within the grace period first");
  const [toFirst, toSecond] = [1, 2].map((number) => ({ counterparty: partyOf(number) }));
  t.same(found([entry("c", 0, -5, toFirst)], [entry("o", 0, -5, toSecond)]), ["missing o", "unexpected c"]);
  t.same(found([entry("c", 0, 0)], []), []);
  const reversed = [entry("o1", 0, -5, one), entry("o2", 9, 5, { ...one, isReversal: true })];
  t.same(found([], reversed), []);
  t.same(found([entry("c", 0, -5, one)], reversed), ["missing o2"]);
  t.same(found([entry("c1", 0, -5, one), entry("c2", 9, 5, one)], reversed), []);
});

t.test("BR26: a break needs the other book to cover the grace period on both sides", async (t) => {
  const lost = [entry("o", 10, -5)];
  t.same(found([], lost, { chain: { fromMs: at(9), cutOffMs: at(11) } }), ["missing o"]);
  t.same(found([], lost, { chain: { cutOffMs: at(11) - 1 } }), ["timing missing o"]);
  t.same(found([], lost, { chain: { fromMs: at(9) + 1 } }), ["timing missing o"]);
  t.same(found([], lost, { chain: { fromMs: at(10) + 1 } }), []);
  t.same(found([entry("c", 10, 5)], [], { outside: { cutOffMs: at(10) } }), ["timing unexpected c"]);
  const day = [entry("o", 0, -5, { isWholeDay: true })];
  t.same(found([], day, { chain: { cutOffMs: at(1_439) } }), ["timing missing o"]);
  t.same(found([], day, { chain: { cutOffMs: at(601) }, outside: { cutOffMs: at(600) } }), ["missing o"]);
  const monthly = [entry("january", 0, -5), entry("february", 50_000, -5)];
  t.same(found(monthly, [entry("o", 50_010, -5)], { outside: { fromMs: at(45_000) } }), [], "an earlier entry takes no partner");
  const young = { chain: { cutOffMs: at(10) }, outside: { cutOffMs: at(10) } };
  t.same(found([entry("c", 10, 5, { reference: 1 })], [entry("o", 10, 6, { reference: 1 })], young), ["timing amount c o"]);
});

t.test("BR26: what only one book covers is inconclusive after its grace period, unless the user has left it out", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-book-"));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "bank.csv");
  writeFileSync(path, "time,amount,reference\n2026-01-02T12:00:00Z,-0.05,1\n");
  const paid = entry("paid", 2_160, -5, { reference: 1 });
  async function reportFor(minutes, flags = {}) {
    const chain = bookOf([paid, entry("theft", minutes, -900)], { cutOffMs: at(9_000) });
    const outside = await readBook(path, { asset: EUR, ...flags });
    return reportOf(compare({ chain, outside }, { graceMs }), { account: "a", asset: EUR });
  }
  const cases = [
    ["after the last row", 4_000, {}, "inconclusive"],
    ["before the first row", 100, {}, "inconclusive"],
    ["at the edge of the period", 2_879.5, { cutOff: "2026-01-02" }, "inconclusive"],
    ["before the first row, with only an end given", 100, { cutOff: "2026-01-02" }, "inconclusive"],
    ["within the grace period", 8_999.5, {}, "reconciled"],
    ["after the given end", 4_000, { cutOff: "2026-01-02" }, "reconciled"],
    ["before the given start", 100, { from: "2026-01-02" }, "reconciled"],
    ["within the given period", 4_000, { cutOff: "2026-01-05" }, "breaks"],
  ];
  for (const [name, minutes, flags, status] of cases) t.equal((await reportFor(minutes, flags)).status, status, name);
  const text = reportText(await reportFor(4_000));
  for (const part of ["which ends too early to tell", "--cut-off", "Inconclusive, since 1 entry could not be compared"])
    t.match(text, part);
  const outside = bookOf([paid, entry("before the account was watched", 0, -7)]);
  t.equal(compare({ chain: bookOf([paid], { fromMs: at(60) }), outside }, { graceMs }).status, "inconclusive");
});

t.test("BR16: an unknown book is no break, and each format says why it is unknown", async (t) => {
  const outside = { status: "unknown", name: "bank.csv", reason: "it is empty" };
  const comparison = compare({ chain: bookOf([entry("c", 0, 5)]), outside }, { graceMs });
  t.hasStrict(comparison, { status: "unknown", matched: 0 });
  t.same([...comparison.breaks, ...comparison.timing], []);
  for (const format of [reportText, reportCsv, reportHtml])
    t.match(format(reportOf(comparison, { account: "a", asset: EUR })), "it is empty");
});

function reportWith(text, count = 1) {
  const lost = Array.from({ length: count }, (_, index) => entry(text, 0, -1_250, { text, id: text, reference: index + 1 }));
  const chain = bookOf([entry("height 3", 0, 1, { proof: { root: "c0ffee" } })], { proof: { certificate: "5eed" } });
  const comparison = compare({ chain, outside: bookOf(lost, { name: text, notes: [text] }) }, { graceMs });
  return reportOf(comparison, { account: "a", asset: { ...EUR, symbol: text }, repairs: new Map([[lost[0], text]]) });
}

t.test("BR29: a book's text stays text on a terminal, in CSV and in HTML", async (t) => {
  const text = reportText(reportWith("\x1b[2J\x9b\u202e\r\nNo breaks"));
  t.notMatch(text.replaceAll("\n", ""), /[\p{Cc}\u202e]/u);
  t.notMatch(text, /^No breaks/m);
  t.match(text, /\n2 breaks \(1 missing, 1 unexpected\), 0 matched\.$/);
  for (const formula of ["=1+1", "+1", "-1", "@SUM(A1)", "\t=1", " =1", 'a",=1', "a;=1", "a\n=1"]) {
    const csv = reportCsv(reportWith(formula));
    const [header, row, ...rest] = parseCsv(csv.slice(1)).rows.map(({ cells }) => cells);
    t.same(
      row.filter((cell) => /^[=+\-@]/.test(cell)),
      ["-12.5"],
      JSON.stringify(formula),
    );
    t.same([row.length, rest.length, csv.includes(";=")], [header.length, 1, false]);
  }
  const html = reportHtml(reportWith('"><img src=x onerror=alert(1)></title>'));
  t.notMatch(html, "<img");
  t.match(html, "&#60;img src=x");
});

t.test("BR16: reports carry the proofs, say what they leave out, and never replace the statement", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-report-"));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const report = reportWith("rent", 60);
  const names = ["r.csv", "r.html", "r.json", "r.txt"];
  for (const name of names) await writeReport(join(directory, name), report);
  t.same(readdirSync(directory).sort(), names);
  const [csv, html, json, text] = names.map((name) => readFileSync(join(directory, name), "utf8"));
  t.equal(csv.match(/^missing,/gm).length, 60);
  t.match(text, "11 more differences are not shown");
  for (const carrier of [html, json]) t.match(carrier, /5eed.*c0ffee/s);
  t.hasStrict(JSON.parse(json), { status: "breaks", counts: { missing: 60, unexpected: 1 }, differences: [{ repair: "rent" }] });
  const statement = join(directory, "bank.csv");
  writeFileSync(statement, "");
  t.throws(() => checkReportPath(`${directory}/./bank.csv`, statement), /would replace the statement/);
  t.throws(() => checkReportPath(join(directory, "r.pdf"), statement), /must end in/);
  t.throws(() => checkReportPath(join(directory, "no", "r.csv"), statement), /does not exist/);
  t.doesNotThrow(() => checkReportPath(join(directory, "r.csv"), "pg:payments"));
});
