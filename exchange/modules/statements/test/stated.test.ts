/** Whatever a table states is understood or named: currencies, units, directions, fees, statuses, accounts and zones. */

import { existsSync, readFileSync } from "node:fs";
import t from "tap";
import { vectorPath } from "../../../../test/support/vectors.ts";
import { sumOf } from "../books/book.ts";
import { compare } from "../books/compare.ts";
import { readCsvStatement } from "../commands/books/csv_statement.ts";
import { bookOptionsOf } from "../commands/books/options.ts";
import { reportOf } from "../commands/books/report_data.ts";
import { bookOf, repairsFor } from "./books.ts";

const USD = { symbol: "USD", decimals: 2 };
const HOUR_MS = 3_600_000;

/** A "@" stands for a date. */
const read = (text, flags = {}) => ({
  status: "known",
  name: "book",
  ...readCsvStatement(`${text.replaceAll("@", "2026-01-05")}\n`, {
    ...bookOptionsOf({ asset: USD, ...flags }),
    savedMs: Date.UTC(2030, 0),
  }),
});

/** Each case has a table, what a repair does with its rows or why it is refused, and flags. */
function check(t, cases) {
  for (const [text, wanted, flags] of cases) {
    let outcome = "";
    try {
      outcome = repairsFor(read(text, flags)).join();
    } catch (error) {
      outcome = `refused: ${error.message}`;
    }
    t.match(outcome, wanted, JSON.stringify(text));
  }
}

t.test("BR22, BR90: a currency counts wherever it is stated, and a repair needs it to be certain", async (t) => {
  check(t, [
    ["Date,Amount (JPY),Ref\n@,+5,1", /^refused: it is in "JPY", not in USD.*--currency/],
    ["Date,Amount CZK,Ref\n@,+5,1", /^refused: it is in "CZK"/],
    ["Date,Betrag (€),Ref\n@,+5,1", /^refused: it is in "EUR"/],
    ["Date,Paid out,Paid in,Ref\n@,,¥5,1", /^refused: it is in "¥"/],
    ["Date,Amount,Ref\n@,+R$ 5,1", /^refused: it is in "BRL"/],
    ["Date,Amount,Balance (GBP),Ref\n@,+5,5,1", /^refused: it is in "GBP"/],
    ["Currency:,CHF\nDate,Amount,Ref\n@,+5,1", /^refused: it is in "CHF"/],
    ["Date,Amount,Ref\n,EUR,\n@,+5,1", /^refused: it is in "EUR"/],
    ["Date,Amount,Munt,Ref\n@,+5,EUR,1", /^refused: it is in "EUR"/],
    ["Date,Amount,X,Ref\n@,+5,EUR,1", /^refused: the column "X" with "EUR" may give the currency/],
    ["Date,Amount,Currency,Ref\n@,+£5,USD,1", /^refused: line 2 names the currencies "USD", "£"/],
    ["Date,Amount,Ref\n@,+5,1", /^the book does not say that it is in USD/],
    ["Date,Amount,Ref\n@,+$5,1", /^the book does not say/],
    ["Date,Amount (USD),Ref\n@,+5,1", /^the book does not say that it is in USDC/, { asset: { ...USD, symbol: "USDC" } }],
    ["Date,Amount,Ref\n@,+$5,1\n@,+£6,2", /^pays 500$/, { currency: "usd" }],
    ["Date,Amount,Currency,Ref\n@,+$5,USD,1\n@,+$6,CAD,2", /^pays 500$/],
    ["Date,Amount (USD),Original Currency,Ref\n@,+5,EUR,1", /^pays 500$/],
    ["Currency,USD\nDate,Amount,Ref\n@,+5,1", /^pays 500$/],
    ["time,amount,reference\n@,5,1", /^pays 500$/],
  ]);
  const matched = { position: "", timeMs: Date.UTC(2026, 0, 5), amount: -700n, reference: 2 };
  t.same(repairsFor(read("Date,Amount,Ref\n@,5,1\n@,-7,2"), [matched]), ["pays 500"], "a matched payment shows the currency");
});

const IN_USD = { currency: "USD" };

t.test("BR90: units", async (t) => {
  check(t, [
    ["Date,amount_cents,Ref\n@,+500,1", /^pays 500$/, IN_USD],
    ["Date,Amount (USD thousands),Ref\n@,+1.5,1", /^pays 150000$/],
    ["Date,Amount,Ref\n@,+500,1", /^pays 500$/, { ...IN_USD, unit: "0.01" }],
    ["Amounts in thousands\nDate,Amount,Ref\n@,+5,1", /^refused: "Amounts in thousands" may give a unit.*--unit/],
    ["Date,Amount (minor units),Ref\n@,+5,1", /^refused: .*--unit/],
    ["Date,Amount (points),Ref\n@,+5,1", /^the unit of "Amount \(points\)" is not known/, IN_USD],
    ["Date,Amount,Ref\n@,+5,1", /^refused: --unit takes a power of ten/, { unit: "0.5" }],
  ]);
});

t.test("BR91, BR92: a repair needs the direction to be certain", async (t) => {
  for (const name of ["CreditDebet", "Debit or Credit", "Side", "Sens"])
    t.equal(sumOf(read(`Date,${name},Amount\n@,C,1\n@,D,25`).entries), -2_400n, name);
  t.equal(sumOf(read("Date,Amount\n@,1 CR\n@,25", { unsigned: "debit" }).entries), -2_400n);
  t.equal(sumOf(read("Date,Type,Amount\n@,Sale,1\n@,Payout,25", { debitWords: "payout" }).entries), -2_400n);
  check(t, [
    ["Date,X,Amount,Ref\n@,C,1,1\n@,D,2,2", /^refused: .* the column "X" .* may give the direction; add --columns "direction=X"/],
    ["Date,Side,Amount,Ref\n@,buy,1,1", /^refused: line 2: "buy" is neither.*--debit-words/],
    ["Date,Amount,Ref\n@,1 CR,1\n@,2,2", /^refused: line 3: .*--unsigned/],
    ["Date,Amount,Ref\n@,5,1", /^no sign, direction or balance .*--unsigned/, IN_USD],
    ["Date,Amount,Ref\n@,5,1", /^pays 500$/, { ...IN_USD, unsigned: "credit" }],
    ["Date,Amount,Balance,Ref\n@,5,20,1\n2026-01-06,6,26,2", /^no sign.*,pays 600$/, IN_USD],
    ["Date,Amount,Balance,Ref\n@,5,20,1\n2026-01-06,5,15,2", /^no sign.*,no sign/, IN_USD],
    ["Date,Type,Amount,Ref\n@,Debit,5,1\n@,Fee,-1,", /^the column "Type" contradicts its sign/, IN_USD],
  ]);
});

t.test("BR92: the balances show whether a fee comes on top, and a person says whether it is owed", async (t) => {
  for (const [fee, balance, unlisted] of [
    ["1.50", "748.50", -150n],
    ["-1.50", "748.50", -150n],
    ["1.50", "750", 0n],
  ]) {
    const book = read(`Date,Amount,Fee,Balance\n@,1000,0,1000\n2026-01-06,-250,${fee},${balance}`);
    const { breaks } = compare({ chain: bookOf(book.entries), outside: book }, { graceMs: 0 });
    t.strictSame([sumOf(book.entries), book.unlisted, breaks], [75_000n, unlisted, []]);
  }
  check(t, [
    ["Date,Amount,Fee,Ref\n@,+5,0.30,1\n@,+6,0,2", /^it has a fee in "Fee".*,pays 600$/, IN_USD],
    ["Date,Amount,Fee,Ref\n@,+5,2%,1", /^it has a fee/, IN_USD],
    ["Date,Gross,Fee,Net,Ref\n@,+5,-0.30,+4.70,1", /^pays 470$/, { ...IN_USD, columns: "amount=Net" }],
  ]);
});

t.test("BR22, BR91: statuses, returns and accounts in any column hold a repair back", async (t) => {
  check(t, [
    ["Date,Amount,Info,Ref\n@,+5,Umsatz vorgemerkt,1\n@,+6,Umsatz gebucht,2", /^pays 600$/, IN_USD],
    ["Date,Amount,Ref\nPending,+5,1\n@,+6,2", /^pays 600$/, IN_USD],
    ["Date,Amount,X,Ref\n@,+5,failed,1\n@,+6,fine,2", /^the column "X" may say that it is not booked.*,pays 600$/, IN_USD],
    ["Date,Amount,Payment Status,Ref\n@,+5,in review,1", /^the column "Payment Status"/, IN_USD],
    ["Date,Amount,Amount Refunded,Ref\n@,+5,5.00,1\n@,+6,0.00,2", /^the column "Amount Refunded".*,pays 600$/, IN_USD],
    ["Date,Amount,Ref\n@,5,1\n@,-8,1", /^its reference also occurs in the other direction/, IN_USD],
    ["Date,Amount,Status,Ref\n@,5,paid,1\n@,-5,pending,1", /^its reference also occurs/, IN_USD],
    ["Date,Amount,Status,Ref\n@,+5,failed,1\n@,+5,paid,1", /^pays 500$/, IN_USD],
    ["Date,Amount,Text,Ref\n@,5,,1\n@,-8,Returned direct debit,", /^the return in line 3/, IN_USD],
    ["Date,Amount,Account,Ref\n@,+5,A,1\n@,+6,B,2", /^the column "Account" may name several accounts/, IN_USD],
    ["Date,Amount,Account,Ref\n@,+5,A,1\n@,+6,B,2", /^pays 600$/, { ...IN_USD, statementAccount: "B" }],
  ]);
  t.match(read("Date,Amount,Ref,Category,Empty\n@,-1,1,Food,").notes, ['Columns that were not used: "Category".']);
});

t.test("BR90: a zone counts wherever it is stated", async (t) => {
  const forms = [
    ["Date,Time,TimeZone,Amount\n12/31/2025,18:30:00,PST,1", { utcOffset: "+01:00" }],
    ["Date,Amount\n12/31/2025 6:30 PM PST,1"],
    ["Date (GMT-08:00),Amount\n2025-12-31 18:30,1"],
    ["created_utc,Amount\n2026-01-01 02:30,1", { timeZone: "Asia/Tokyo" }],
    ["Time zone:,America/Los_Angeles\nDate,Amount\n2025-12-31 18:30,1"],
    ["Date,TZ,Amount\n2025-12-31 20:30,CST,1", { timeZone: "America/Chicago" }],
  ];
  for (const [text, flags] of forms) t.equal(read(text, flags).entries[0].timeMs, Date.UTC(2026, 0, 1, 2, 30), text);
  t.throws(() => read(forms[5][0]), /line 2: "CST" names no zone, or several.*--time-zone/);
  t.throws(() => read(forms[5][0], { timeZone: "Berlin" }), /--time-zone takes/);
  t.hasStrict(read(forms[0][0]), { fromMs: Date.UTC(2025, 11, 31, 8), cutOffMs: Date.UTC(2026, 0, 1, 8) - 1 });
});

t.test("BR90: a time without a zone stops the book, and the message names --time-zone", async (t) => {
  const tables = ["Date,Amount\n@ 09:30,1", "Date,Amount\n@T09:30:00,1", "Date,Time,Amount\n@,9:30 AM,1", "Date,Amount\n46027.39583333,1"];
  for (const text of tables) {
    t.throws(() => read(text), /line 2: .* names no time zone; add --time-zone/, text);
    t.equal(read(text, { timeZone: "Europe/Berlin" }).entries[0].timeMs, Date.UTC(2026, 0, 5, 8, 30), text);
    t.equal(read(text, { timeZone: "UTC" }).entries[0].timeMs, Date.UTC(2026, 0, 5, 9, 30), text);
  }
  t.throws(() => read("Date,TZ,Amount\n@ 09:30,CET,1\n@ 09:40,,1"), /line 3: .* names no time zone/);
  for (const time of ["@T09:30Z", "1767605400"]) t.equal(read(`Date,Amount\n${time},1`).entries[0].timeMs, Date.UTC(2026, 0, 5, 9, 30));
  t.throws(() => bookOptionsOf({ asset: USD, cutOff: "2026-01-05T09:30" }), /--cut-off: .* names no time zone/);
});

t.test("BR26: days, grace and periods across daylight saving, a leap day, and the ends of a month and a year", async (t) => {
  const days = [
    ["2026-03-29", "Europe/Berlin", "2026-03-28T23:00Z", 23],
    ["2026-10-25", "Europe/Berlin", "2026-10-24T22:00Z", 25],
    ["2026-09-06", "America/Santiago", "2026-09-06T04:00Z", 23],
    ["2028-02-29", "America/Los_Angeles", "2028-02-29T08:00Z", 24],
    ["2026-01-01", "Pacific/Auckland", "2025-12-31T11:00Z", 24],
  ];
  for (const [date, timeZone, start, hours] of days) {
    const outside = read(`Date,Amount\n${date},1`, { timeZone });
    const [fromMs, lastMs] = [Date.parse(start), Date.parse(start) + hours * HOUR_MS - 1];
    const given = bookOptionsOf({ asset: USD, timeZone, from: date, cutOff: date });
    for (const period of [outside, given]) t.hasStrict(period, { fromMs, cutOffMs: lastMs }, date);
    const [early, due] = [-1, 0].map((ms) => {
      const comparison = compare({ chain: bookOf([], { cutOffMs: lastMs + HOUR_MS + ms }), outside }, { graceMs: HOUR_MS });
      return reportOf(comparison, { account: "", asset: USD }).differences[0];
    });
    t.same([early.class, due.class, due.outside.time], ["timing", "missing", date]);
  }
  const times = read("Date,Amount\n2026-10-25 01:30,1\n2026-10-25 02:30,1\n2026-10-25 03:30,1", { timeZone: "Europe/Berlin" }).entries;
  t.same(
    times.map(({ timeMs }) => (timeMs - Date.UTC(2026, 9, 25)) / HOUR_MS),
    [-0.5, 0.5, 2.5],
  );
});

const BANKS = vectorPath("statements");
t.test("BR90, BR91: exports of banks", { skip: !existsSync(BANKS) && "they are not beside this checkout" }, async (t) => {
  const [dutch, singaporean] = ["knab_unsigned", "ocbc_sgd"].map((name) => readFileSync(`${BANKS}/${name}.csv`, "utf8"));
  t.equal(sumOf(read(dutch, { currency: "EUR" }).entries), 701n);
  t.throws(() => read(singaporean), /"SGD", not in USD/);
});
