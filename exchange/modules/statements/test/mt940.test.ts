/** MT940 statements, from the bytes of a file to a book. */

import { Buffer } from "node:buffer";
import { existsSync, mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { vectorPath } from "../../../../test/support/vectors.ts";
import { readBook } from "../commands/books/read_book.ts";
import { EUR, repairsFor } from "./books.ts";

const directory = mkdtempSync(join(tmpdir(), "sealstone-mt940-"));
t.teardown(() => rmSync(directory, { recursive: true }));

function read(content, flags = {}) {
  const path = join(directory, "statement");
  writeFileSync(path, content);
  utimesSync(path, new Date("2026-06-01"), new Date("2026-06-01"));
  return readBook(path, { asset: EUR, ...flags });
}

const statementOf = (lines, { account = "DE01", number = "1/1", opening = "C260104EUR0,", closing = "C260105EUR0," } = {}) =>
  [":20:STARTUMS", `:25:${account}`, `:28C:${number}`, `:60F:${opening}`, ...lines, `:62F:${closing}`, "-", ""].join("\r\n");
const figuresOf = (book) => book.reason ?? book.entries.map(({ amount, reference }) => `${amount}:${reference ?? ""}`).join(" ");

t.test("BR93: the dialects of banks give the same entry", async (t) => {
  const dialects = [
    [":61:2601050105C12,5NTRF1001//B1", ":86:Invoice"],
    [":61:260105CR000000000012,50NTRFNONREF", ":86:166?00GUTSCHRIFT?20EREF+10", "01?21SVWZ+Invoice?32Müller"],
    [":61:260105    C12.50N102EREF", "NL01BANK0123456789", ":86:/EREF/1001//CNTP/NL01/BANKNL2A/Müller///REMI/USTD//Invoice/"],
    [":61:2601050105C12,50N0519999", ":86:/TRTP/SEPA OVERBOEKING/REMI/Invoice/ERE", "F/1001"],
    [":61:2601050105C12,50NONREF", ":86:166?20EREF+1001?21SVWZ+at 10", ":20:33", ":NS:01x"],
  ];
  for (const lines of dialects) {
    const book = await read(statementOf(lines, { closing: "C260105EUR12,5" }));
    t.strictSame([figuresOf(book), book.discrepancies, repairsFor(book)], ["1250:1001", [], ["pays 1250"]], lines[0]);
  }
  const file = statementOf(dialects[1], { account: "DE01 EUR" });
  const forms = [
    `\x01{1:F01BANKDEFFAXXX0000000000}{2:O940BANKDEFFXXXXN}{4:\r\n${file.replace(/-\r\n$/, "-}{5:{CHK:0}}\x03")}`,
    `BANKNL2A\n940\nBANKNL2A\n${file.replaceAll("\r\n", "\n\n")}:86:Totals`,
    file.replaceAll("\r\n", "@@"),
  ];
  for (const form of forms) t.hasStrict((await read(form, { statementAccount: "DE01" })).entries, [{ text: "Müller, Invoice" }]);
  const latin = await read(Buffer.from(file, "latin1"), { statementAccount: "DE01", encoding: "windows-1252" });
  t.hasStrict(latin.entries, [{ text: "Müller, Invoice" }]);
  t.equal(figuresOf(await read(statementOf([":61:260105D1,NIOB0987654321", ":86:0987654321 name"]))), "-100:", "an account's number");
  t.equal(figuresOf(await read(statementOf(dialects[0]), { columns: "reference=" })), "1250:");
});

t.test("BR22, BR93: reversals have the opposite sign, and hold back the repair of what they may undo", async (t) => {
  t.equal(
    figuresOf(await read(statementOf([":61:260105RCR1,NTRF1", ":61:260105RD2,NTRF2", ":61:260105DR3,NTRF3"]))),
    "-100:1 200:2 -300:3",
  );
  const cases = [
    [[":61:260105RC50,NDDT7"], /^$/],
    [[":61:260105D53,NRTI7"], /^its reference also occurs/],
    [[":61:260105D53,NDDTNONREF", ":86:109?00RUECKLASTSCHRIFT"], /^the return in line 6/],
    [[":61:260105CD1,NTRF8"], /^pays 5000,its funds code D/],
  ];
  for (const [lines, wanted] of cases) t.match(repairsFor(await read(statementOf([":61:260105C50,NDDT7", ...lines]))).join(), wanted);
});

t.test("BR93: an entry date takes the nearest year, and a day past the month's end is its last", async (t) => {
  const days = {
    2512310102: "2026-01-02",
    2601021231: "2025-12-31",
    2602300301: "2026-03-01",
    260230: "2026-02-28",
    240230: "2024-02-29",
    9912310103: "2000-01-03",
  };
  for (const [dates, day] of Object.entries(days))
    t.equal((await read(statementOf([`:61:${dates}C1,NTRF1`]))).entries[0].timeMs, Date.parse(day), dates);
  const valued = statementOf([":61:251201C1,NTRF1", ":61:260120C1,NTRF2"]);
  t.hasStrict(await read(valued), { fromMs: Date.UTC(2026, 0, 4), cutOffMs: Date.UTC(2026, 0, 6) - 1 }, "BR26: value dates widen nothing");
});

t.test("BR93: statements are put in order across New Year, a copy counts once, and a lost one is unexplained", async (t) => {
  const dates = ["251229", "251230", "251231", "260102"];
  const [a, b, c] = ["251", "252", "1"].map((number, at) =>
    statementOf([`:61:${dates[at + 1]}C1,NTRF${at + 1}`], {
      number,
      opening: `C${dates[at]}EUR${at},`,
      closing: `C${dates[at + 1]}EUR${at + 1},`,
    }),
  );
  const folder = join(directory, "all");
  mkdirSync(folder);
  for (const [name, text] of Object.entries({ "a.sta": c + b, "b.STA": a + b, "notes.txt": "x" })) writeFileSync(join(folder, name), text);
  const book = await readBook(folder, { asset: EUR });
  t.strictSame([figuresOf(book), book.discrepancies, book.closing], ["100:1 100:2 100:3", [], 300n]);
  t.match(book.notes, [/Files left out.*: 1/, /copies: 1/]);
  t.strictSame((await read(a + c)).discrepancies, [{ what: "the opening balance of statement 2", stated: 200n, computed: 100n }]);
  const dinars = statementOf([":61:260105C1,234NTRF9"], { account: "KW01", opening: "C260104KWD0,", closing: "C260105KWD1,234" });
  t.equal(figuresOf(await read(dinars + a)), "100:1");
});

t.test("BR93: what is cut off, damaged or of another kind makes the book unknown", async (t) => {
  const file = statementOf([":61:260105C1,NTRF1"]);
  const cases = [
    [file.slice(0, file.indexOf(":62F:")), /line 4: .* no closing balance/],
    [file.slice(0, file.indexOf(":62F:")) + file, /line 4: .* no closing balance/],
    [file.replace(/:60F:.*\r\n/, ""), /line 4: :61: follows no opening balance/],
    [file.replace("C1,", "C1.000,00"), /line 5: .* no statement line/],
    [file.replace("C1,", "C1,005"), /more than the 2 decimals/],
    [file.replace(":61:260105", ":61:261305"), /line 5: .* no valid date/],
    [file.replaceAll("EUR", "JPY"), /"JPY", not in EUR.*--currency/],
    [file + file.replace("DE01", "DE02"), /--statement-account/],
    [":20:1\n:25:DE01\n:28C:1\n:34F:EUR0,\n:61:260105C1,NTRF1", /MT942/],
    ["OFXHEADER:100\nDATA:OFXSGML", /OFX/],
  ];
  for (const [content, reason] of cases) t.match(await read(content), { status: "unknown", reason });
});

const SAMPLE = vectorPath("statements/ing_mt940.sta");
t.test("BR93: a bank's sample, whose balances do not fit", { skip: !existsSync(SAMPLE) && "it is not beside this checkout" }, async (t) => {
  const book = await readBook(SAMPLE, { asset: EUR });
  t.equal(figuresOf(book), "-2503: -303: -111: -2000: -110: 368: 100:");
  t.hasStrict(book.discrepancies, [{ stated: 347n, computed: -4_559n }]);
});
