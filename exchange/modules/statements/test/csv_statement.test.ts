/** CSV statements, from the bytes of a file to a book. */

import { Buffer } from "node:buffer";
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { findPeer } from "../../../../command/peers.ts";
import { DAY_MS } from "../books/book.ts";
import { quotedViewOf } from "../commands/books/postgres.ts";
import { readBook } from "../commands/books/read_book.ts";
import { EUR, partyOf } from "./books.ts";

const directory = mkdtempSync(join(tmpdir(), "sealstone-csv-"));
t.teardown(() => rmSync(directory, { recursive: true }));
const path = join(directory, "statement.csv");
const [JANUARY_5, JANUARY_13] = [Date.UTC(2026, 0, 5), Date.UTC(2026, 0, 13)];

function read(content, flags = {}, savedMs = Date.UTC(2026, 5, 1)) {
  writeFileSync(path, content);
  utimesSync(path, savedMs / 1_000, savedMs / 1_000);
  return readBook(path, { asset: EUR, ...flags });
}

const figuresOf = (book) => book.reason ?? book.entries.map(({ timeMs, amount, reference }) => [timeMs, amount, reference]);
const CLEAN = "date,amount,reference\n2026-01-05,-1234.50,7\n2026-01-13,20.00,\n";
const FIGURES = [
  [JANUARY_5, -123_450n, 7],
  [JANUARY_13, 2_000n, undefined],
];

t.test("BR27: statements as banks and spreadsheets save them give the entries of a clean one", async (t) => {
  const german = '"Konto:";"Müller "Nord" GmbH"\n\nZeitraum:;01.01.2026\nBuchungstag;Valuta;Betrag (€);Währung;Kundenreferenz\n';
  const forms = [
    [CLEAN],
    [`\uFEFFsep=,\r\n${CLEAN.replaceAll("\n", ",,\r\n\r\n")}`],
    [Buffer.from(`\uFEFF${CLEAN.replaceAll(",", "\t")}`, "utf16le")],
    [
      Buffer.from(`${german}05.01.26;x;-1.234,50;EUR;007\n13.01.26;x;20;EUR;NOTPROVIDED\n`.replace("€", "\x80"), "latin1"),
      { encoding: "windows-1252" },
    ],
    ['Posting Date,Debit,Credit,Ref\n01/05/2026,"€1,234.50",,7\n01/13/2026,0.00,20,\nTotal,1234.50,20\nPrinted by the bank\n'],
    ["Datum;Soll;Haben;Referenz\n5. Jan 2026;-1'234.50;;7.0\n13-Jan-26;;20.00;-\n"],
    ["Datum|Bedrag (EUR)|Af Bij|ref\n20260105|1 234,50|Af|7\n20260113|20,00|Bij|\n"],
    ["date,type,amount,ref\n2026-01-05 00:00:00,Withdrawal,1234.5,7\n2026-01-13 00:00:00,Deposit,20,0\n"],
    ['#,Date,Amount,Ref\n#1,"Monday, January 5th, 2026","(1,234.50)",="7"\n#,Date,Amount,Ref\n#2,46035,EUR 20.00 CR,\n'],
    ["date;amount;ref;status;ccy\n5/1/2026;1234,50-;7;ok;eur\n;9;;Pending;EUR\n9/1/2026;9;;ok;USD\n13/1/2026;+20;;ok;EUR\n"],
    ['"Booking\nDate",Amount,Ref\n2026-01-05,−1234.5,7\n2026-01-13,20,\n'],
    ["When,Net,Amount,Ticket\n2026-01-05,-1234.5,1,7\n2026-01-13,20,1,\n", { columns: "time=When, amount=net,reference=Ticket" }],
    ["date,amount,ref\n2026-01-05,1234.5,7\n2026-01-13,-20,\n", { opposite: true }],
    ["date,amount,ref,status\n2026-01-05,-1234.5,7,Sent\n2026-01-06,1,,held\n2026-01-13,20,,in\n", { booked: "sent, in" }],
    ["date,amount,ref,status\n2026-01-05,-1234.5,7,\n2026-01-06,1,,pending\n2026-01-13,20,,\n"],
  ];
  for (const [content, flags] of forms)
    t.strictSame(figuresOf(await read(content, flags)), FIGURES, JSON.stringify(`${content}`.slice(0, 50)));
  const exact = `time,amount,ref,counterparty\n2026-01-05,90071992547409931.01,9007199254740991,0x${partyOf(1).toUpperCase()}`;
  t.hasStrict((await read(exact)).entries, [{ amount: 9_007_199_254_740_993_101n, reference: 2 ** 53 - 1, counterparty: partyOf(1) }]);
  const polish = Buffer.from("date,amount,text\n2026-01-05,1,\xa3\xf3d\x9f", "latin1");
  t.equal((await read(polish, { encoding: "windows-1250" })).entries[0].text, "Łódź");
});

t.test("BR27: what has two readings or none makes the book unknown, with the line and the remedy", async (t) => {
  const cases = [
    ["date;amount\n2026-01-05;1.234", /line 2: "1.234" .*--decimal-mark/],
    ["date;amount\n2026-01-05;1.50\n2026-01-05;1,50", /line 3: "1,50" does not have the decimal mark "." of line 2/],
    ["date,amount\n01/02/2026,1", /line 2: .*--date-order/],
    ["date,amount\n13/02/2026,1\n02/13/2026,1", /line 3: .* day first, as line 2/],
    ["title\n\ndate,amount\n2026-02-30,1", /line 4: "2026-02-30" is no date/],
    ["date,amount\n,1", /line 2: "" is no date/],
    ["date,amount\n#REF!,1", /line 2: "#REF!" is no date/],
    ["date,amount\n2026-01-05,", /line 2: "" is no amount/],
    ["date,amount\n2026-01-05,5 USD", /"USD", not in EUR/],
    ["date,amount\n2026-01-05,5 pts", /no amount in EUR/],
    ["date,amount\n2026-01-05,0.125", /more than the 2 decimals of EUR/],
    ["date,amount\n2026-01-05,1.23457E+11", /lost digits/],
    ["date,amount,ref\n2026-01-05,1,1.23457E+15", /lost digits/],
    ["date,amount\n2026-01-05,1,234.50", /line 2 has 3 cells/],
    ['date,amount\n2026-01-05,"1', /line 2: a quote is not closed/],
    ['date,amount,text\n2026-01-05,1,"a\n2026-01-06,2,"b"\n', /line 2: a quote is not closed/],
    ["date,debit,credit\n2026-01-05,1,2", /also has a credit/],
    ["date,debit,credit\n2026-01-05,1,\n2026-01-05,-1,", /line 3: .* another sign/],
    ["date,amount,direction\n2026-01-05,-1,credit", /contradicts/],
    ["date,amount,type\n2026-01-05,1,debit\n2026-01-05,1,fee", /line 3: "fee" is neither debit nor credit/],
    [`date,amount,counterparty\n2026-01-05,1,${partyOf(1).slice(1)}`, /no account id/],
    ["date,amount,currency\n2026-01-05,1,USD", /"USD", not in EUR.*--currency/],
    ["date,amount,Amount\n2026-01-05,1,2", /may each be the amount/],
    ["date,net\n2026-01-05,1", /--columns amount=NAME; its columns are "date", "net"/],
    ["date,debit,receipts\n2026-01-05,1,", /--columns credit=NAME/],
    ["date,amount,status\n2026-01-05,1,booked\n2026-01-05,1,on hold", /line 3: "on hold" is no status.*--booked/],
    ["date,amount,status\n2026-01-05,1,cleared\n2026-01-05,1,", /line 3: "" is no status/],
    ["2026-01-05,1", /no header/],
    ["", /empty/],
    ["PK\x03\x04", /workbook/],
  ];
  for (const [content, reason] of cases) t.match(await read(content), { status: "unknown", reason }, JSON.stringify(content.slice(0, 60)));
  const chosen = await read("date;amount\n01/05/2026;1.234", { decimalMark: "comma", dateOrder: "mdy" });
  t.strictSame(figuresOf(chosen), [[JANUARY_5, 123_400n, undefined]]);
  t.match(await readBook(join(directory, "absent.csv"), { asset: EUR }), { status: "unknown", reason: /does not exist/ });
  for (const flags of [{ columns: "cost=x" }, { encoding: "x" }, { utcOffset: "Berlin" }, { from: "1/2/2026" }])
    await t.rejects(read(CLEAN, flags), { code: "usage" });
});

t.test("BR27: balances are read up or down, and a wrong row is one discrepancy", async (t) => {
  const rows = ["2026-01-05,-10,90", "2026-01-05,5,95", "2026-01-05,1,", "2026-01-06,4,100", "2026-01-07,7,107"];
  const withRows = (some) => read(["date,amount,balance", ...some].join("\n"));
  for (const order of [rows, rows.toReversed()]) {
    const { opening, closing, discrepancies } = await withRows(order);
    t.strictSame([opening, closing, discrepancies], [10_000n, 10_700n, []]);
  }
  t.strictSame((await withRows(rows.toSpliced(1, 1))).discrepancies, [
    { what: "the balance in line 4", stated: 10_000n, computed: 9_500n },
  ]);
  const stated = await read(
    "Opening balance:,100\ndate,text,amount\n2026-01-05,Closing balance of loan 7,-10\n2026-01-31,Closing balance,91",
  );
  t.hasStrict(stated, { opening: 10_000n, entries: [{ amount: -1_000n }], discrepancies: [{ stated: 9_100n, computed: 9_000n }] });
});

t.test("BR26: a statement covers the days of its rows, in its zone, and ends when it was saved", async (t) => {
  t.hasStrict(await read(CLEAN), { fromMs: JANUARY_5, cutOffMs: JANUARY_13 + DAY_MS - 1 });
  t.hasStrict(await read(CLEAN, {}, JANUARY_13 + 5_000), { cutOffMs: JANUARY_13 + 5_000 });
  const given = await read(CLEAN, { from: "2026-01-01", cutOff: "2026-01-31" });
  t.hasStrict(given, { fromMs: Date.UTC(2026, 0, 1), cutOffMs: Date.UTC(2026, 1, 1) - 1 });
  const zoned = await read("date,time,amount\n2026-01-05,01:00,1\n2026-01-05T00:00:00Z,,1\n2026-01-05,,1", { utcOffset: "+01:00" });
  t.hasStrict(zoned.entries, [
    { timeMs: JANUARY_5, isWholeDay: false },
    { timeMs: JANUARY_5 },
    { timeMs: JANUARY_5 - 3_600_000, isWholeDay: true },
  ]);
});

t.test("BR29: a view's name is an identifier, and a misplaced URL is not repeated", async (t) => {
  t.equal(quotedViewOf('books.a"; DROP TABLE x; --'), '"books"."a""; DROP TABLE x; --"');
  t.equal(quotedViewOf('"a.b"'), '"a.b"');
  for (const view of ["", "a.b.c", "x".repeat(64)]) t.throws(() => quotedViewOf(view), /pg:SCHEMA.VIEW/);
  const attempts = [["postgres://u:hunter2@h/d"], ["pg:v", "host=h password=hunter2"], ["pg:v", "postgres://u:1/hunter2@h/d"]];
  for (const [source, database] of attempts)
    await t.rejects(readBook(source, { asset: EUR, database }), { code: "usage", message: /^(?!.*hunter2).*--database/ });
});

const skip = (findPeer("pg") ?? findPeer("fast-xml-parser")) !== undefined && "they are installed";
t.test("BR15: without its library a reader says what to install", { skip }, async (t) => {
  await t.rejects(read("<Document/>"), { code: "environment", message: /sealstone install fast-xml-parser$/ });
  const database = `postgres:///none?host=${directory}`;
  await t.rejects(readBook("pg:v", { asset: EUR, database }), { code: "environment", message: /sealstone install pg$/ });
});

t.test("BR91: a last row without a line break is compared, but in doubt, wherever it was cut off", async (t) => {
  const whole = "date,amount,reference\n2026-01-05,-20.00,7\n2026-01-13,125.00,4711\n";
  const doubtsOf = async (text) => (await read(text)).entries.map(({ doubt }) => doubt?.includes("line break") ?? false);
  for (const cut of [1, 3, 5, 9]) t.same(await doubtsOf(whole.slice(0, -cut)), [false, true], `without ${cut} characters`);
  for (const text of [whole, whole.replaceAll("\n", "\r\n"), `${whole}Printed by the bank`]) t.same(await doubtsOf(text), [false, false]);
});
