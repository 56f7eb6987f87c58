/** camt statements, reports and notifications, from the bytes of a file to a book. `.ci/run` installs fast-xml-parser. */

import { Buffer } from "node:buffer";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { findPeer } from "../../../../command/peers.ts";
import { vectorPath } from "../../../../test/support/vectors.ts";
import { readBook } from "../commands/books/read_book.ts";
import { camtAmount, camtEntry, camtFile, camtPayment, camtStatement, EUR, repairsFor } from "./books.ts";

const skip = findPeer("fast-xml-parser") === undefined && "fast-xml-parser is not installed";
const directory = mkdtempSync(join(tmpdir(), "sealstone-camt-"));
t.teardown(() => rmSync(directory, { recursive: true }));

function read(content, flags = {}) {
  writeFileSync(join(directory, "statement"), content);
  return readBook(join(directory, "statement"), { asset: EUR, ...flags });
}

const figuresOf = (book) => book.reason ?? book.entries.map(({ amount, reference }) => `${amount}:${reference ?? ""}`).join(" ");

const SAMPLES = vectorPath("scale/camt053");
t.test("BR28: the published samples", { skip: skip || (!existsSync(SAMPLES) && "the samples are not beside this checkout") }, async (t) => {
  const samples = [
    ["v2.all-balance-types", "885:1", 101n, 404n, 1],
    ["v2.five.decimals", "885:1", 1_815n, 2_705n, 1],
    ["v2.multi.statement", "885:1 -700:2", 1_815n, 2_000n, 0],
    ...["v2.minimal", "v3", "v4", "v8"].map((name) => [name, "885:", 1_815n, undefined, 0]),
  ];
  for (const [name, ...expected] of samples) {
    const book = await readBook(join(SAMPLES, `camt053.${name}.xml`), { asset: EUR });
    t.strictSame([figuresOf(book), book.opening, book.closing, book.discrepancies?.length], expected, name);
    t.equal(book.entries[0].timeMs, name === "v8" ? Date.UTC(2014, 11, 31, 12, 15) : Date.UTC(2014, 11, 31));
  }
});

t.test("BR28: batches, reversals, pending entries and other currencies", { skip }, async (t) => {
  const batch = camtPayment(1, camtAmount("-3")) + camtPayment(2, '<AmtDtls><TxAmt><Amt Ccy="EUR">7.00</Amt></TxAmt></AmtDtls>');
  const entries = [
    camtEntry("-10", batch, { more: "<AcctSvcrRef>B</AcctSvcrRef>" }),
    camtEntry("3", camtPayment(1), { more: "<RvslInd>true</RvslInd>" }),
    camtEntry("-9", camtPayment(3) + camtPayment(4)),
    camtEntry("99", camtPayment(5), { status: "PDNG" }),
    camtEntry("99", camtPayment(6), { currency: "USD" }),
    camtEntry("90071992547409931.01", camtPayment("9007199254740992", camtAmount("5", "USD"))),
  ];
  const book = await read(camtFile(camtStatement(entries, { opening: "-1", closing: "90071992547409914.01" })));
  t.equal(figuresOf(book), "-300:1 -700:2 300:1 -900: 9007199254740993101:");
  t.hasStrict(book.entries, [{ id: "B.1" }, { id: "B.2", position: "statement 1, entry 1.2" }, { isReversal: true }]);
  t.strictSame(book.discrepancies, []);
  t.match(book.notes, [/^Batches .*: 1/, /not booked: 1/, /currency: 1/]);
  const wrong = await read(camtFile(camtStatement([camtEntry("-11", batch)], { closing: "-11" })));
  t.strictSame(wrong.discrepancies, [{ what: "the batch of statement 1, entry 1", stated: -1_100n, computed: -1_000n }]);
});

const dayOf = (number, more = {}) => {
  const day = `2026-01-0${number}`;
  const balances = { opening: `${number - 1}`, closing: `${number}` };
  return camtStatement([camtEntry("1", camtPayment(number), { day })], { id: day, from: day, to: day, ...balances, ...more });
};

t.test("BR28: statements are put in order, a copy counts once, and a lost one is unexplained", { skip }, async (t) => {
  const folder = join(directory, "january");
  mkdirSync(folder);
  for (const [name, number] of Object.entries({ a: 3, b: 1, c: 2, d: 2 }))
    writeFileSync(join(folder, `${name}.xml`), camtFile(dayOf(number)));
  const book = await readBook(folder, { asset: EUR });
  t.equal(figuresOf(book), "100:1 100:2 100:3");
  t.same(book.discrepancies, []);
  t.hasStrict(book, { closing: 300n, fromMs: Date.UTC(2026, 0, 1), cutOffMs: Date.UTC(2026, 0, 4) - 1 });
  const gap = await read(camtFile(dayOf(1), dayOf(3)));
  t.strictSame(gap.discrepancies, [{ what: "the opening balance of statement 2", stated: 200n, computed: 100n }]);
  t.hasStrict(await read(camtFile(dayOf(2, { from: "2026-01-01" }))), { fromMs: Date.UTC(2026, 0, 2) }, "opened the day before");
  t.match(await read(camtFile(dayOf(1), dayOf(1).replace(">1</End", ">9</End"))), { reason: /one id and different entries/ });
});

t.test("BR28: the user chooses among accounts and currencies", { skip }, async (t) => {
  const file = camtFile(dayOf(1), dayOf(2, { iban: "DE02" }), dayOf(3, { iban: "DE03" }).replaceAll("EUR", "USD"));
  t.match(await read(file), { reason: /"DE01", "DE02"; choose one with --statement-account/ });
  t.equal(figuresOf(await read(file, { statementAccount: "de 02" })), "100:2");
  t.equal(figuresOf(await read(file, { currency: "usd" })), "100:3");
  t.match(await read(file, { statementAccount: "DE03" }), { reason: /"USD", not in EUR.*--currency/ });
  t.match(await read(file, { statementAccount: "DE04" }), { reason: /no account "DE04"/ });
});

t.test("BR28: encodings and prefixes change nothing; entities and damage make the book unknown", { skip }, async (t) => {
  const file = camtFile(camtStatement([camtEntry("1", camtPayment(7, "<RmtInf><Ustrd>Müller &amp;lt; S&#246;hne</Ustrd></RmtInf>"))]));
  const forms = [
    `\uFEFF\r\n${file}`,
    Buffer.from(`\uFEFF${file}`, "utf16le"),
    file.replace(/<(\/?)(?=[A-Z])/g, "<$1ns2:").replace("xmlns", "xmlns:ns2"),
  ];
  for (const form of forms) t.hasStrict((await read(form)).entries, [{ amount: 100n, reference: 7, text: "Müller &lt; Söhne" }]);
  const latin = Buffer.from(file.replace("UTF-8", "ISO-8859-1"), "latin1");
  t.hasStrict((await read(latin, { encoding: "iso-8859-1" })).entries, [{ text: "Müller &lt; Söhne" }]);
  const cases = [
    [latin, /name its encoding/],
    [file.replace("<Document", '<!DOCTYPE d [<!ENTITY a "1">]><Document'), /DOCTYPE/],
    [file.slice(0, file.indexOf("</Stmt>")), /damaged or cut off/],
    [file.replaceAll("BkToCstmrStmt", "CstmrCdtTrfInitn"), /ask the bank for camt.053/],
    [file.replace('">1<', '">1,5<'), /entry 1: "1,5" is no amount/],
    [file.replace('">1<', '">1.005<'), /more than the 2 decimals/],
    [file.replace("BOOK", "DONE"), /no status/],
    [file.replace("<Sts>", `${"<a>".repeat(500)}${"</a>".repeat(500)}<Sts>`), /cannot be read/],
  ];
  for (const [content, reason] of cases) t.match(await read(content), { status: "unknown", reason });
});

const asReport = (file) => file.replaceAll("BkToCstmrStmt", "BkToCstmrAcctRpt").replaceAll("Stmt>", "Rpt>").replaceAll("CLBD", "ITBD");
const asNotification = (file) =>
  file
    .replaceAll("BkToCstmrStmt", "BkToCstmrDbtCdtNtfctn")
    .replaceAll("Stmt>", "Ntfctn>")
    .replace(/<Bal>.*<\/Bal>/g, "");

t.test("BR28: a message is found behind an application header, with or without a common root", { skip }, async (t) => {
  const [declaration, document] = camtFile(dayOf(1)).split(/(?=<Document)/);
  const header = "<AppHdr><MsgDefIdr>camt.053.001.02</MsgDefIdr></AppHdr>";
  for (const form of [header + document, `<DataPDU><Body>${header}${document}</Body></DataPDU>`])
    t.equal(figuresOf(await read(declaration + form)), "100:1");
});

t.test("BR28: reports may repeat entries or go on from each other, and a lost one is unexplained", { skip }, async (t) => {
  const [a, b, c] = [1, 2, 3].map((number) => camtEntry("1", camtPayment(number)));
  const reportsOf = (...lists) => asReport(camtFile(...lists.map(([entries, closing]) => camtStatement(entries, { closing }))));
  for (const second of [
    [a, b, b],
    [b, b],
  ]) {
    const book = await read(reportsOf([[a], "1"], [second, "3"]));
    t.strictSame([figuresOf(book), book.discrepancies], ["100:1 100:2 100:2", []]);
  }
  const lost = await read(reportsOf([[a], "1"], [[c], "3"]));
  t.strictSame(lost.discrepancies, [{ what: "the closing balance of report 2", stated: 300n, computed: 200n }]);
});

t.test("BR28: notifications are checked by their totals, and give way to statements", { skip }, async (t) => {
  const notification = asNotification(camtFile(camtStatement([camtEntry("-1", camtPayment(1))])));
  t.equal(figuresOf(await read(notification)), "-100:1");
  const totalled = notification.replace("<Ntry>", "<TxsSummry><TtlDbtNtries><Sum>3</Sum></TtlDbtNtries></TxsSummry><Ntry>");
  t.hasStrict((await read(totalled)).discrepancies, [{ stated: -300n, computed: -100n }]);
  const header = "<GrpHdr><CreDtTm>2026-01-07T10:00:00Z</CreDtTm><MsgPgntn><PgNb>1</PgNb><LastPgInd>false</LastPgInd></MsgPgntn></GrpHdr>";
  const undated = await read(notification.replace(/<BookgDt>.*<\/BookgDt>/, "").replace("<Ntfctn>", `${header}<Ntfctn>`));
  t.equal(undated.entries[0].timeMs, Date.UTC(2026, 0, 7, 10));
  const local = notification.replace(/<BookgDt>.*<\/BookgDt>/, "<BookgDt><DtTm>2026-01-07T10:00:00</DtTm></BookgDt>");
  t.match(await read(local), { status: "unknown", reason: /entry 1: .* names no time zone; add --time-zone/ });
  t.match(undated.notes, [/page that follows notification 1 is missing/, /may not list every entry/]);
  const both = await read(camtFile(dayOf(1)) + notification);
  t.strictSame([figuresOf(both), repairsFor(both)], ["100:1", ["its reference also occurs in the other direction"]]);
});

t.test("BR22, BR28: a payment that the bank has taken back, or is about to, is not repaired", { skip }, async (t) => {
  const reason = "<RtrInf><Rsn><Cd>AM04</Cd></Rsn></RtrInf>";
  const code = "<BkTxCd><Domn><Fmly><SubFmlyCd>UPDD</SubFmlyCd></Fmly></Domn></BkTxCd>";
  const cases = [
    ["", /^pays 5000$/],
    [camtEntry("-50", camtPayment(7, reason)), /^$/],
    [camtEntry("-50", camtPayment(7), { more: code }), /^$/],
    [camtEntry("-53", camtPayment(7, reason)), /^its reference also occurs in the other direction/],
    [camtEntry("-50", camtPayment(7), { status: "PDNG" }), /other direction/],
    [camtEntry("-80", camtPayment(7) + camtPayment(8)), /other direction/],
    [camtEntry("-53", camtPayment("NOTPROVIDED", reason)), /^the return in statement 1, entry 2 may have/],
    [camtEntry("-53", camtPayment("NOTPROVIDED", reason), { day: "2026-01-04" }), /pays 5000$/],
  ];
  for (const [back, wanted] of cases)
    t.match(repairsFor(await read(camtFile(camtStatement([camtEntry("50", camtPayment(7)), back])))).join(), wanted);
});

const BANKS = vectorPath("statements");
t.test("BR28: files of banks", { skip: skip || (!existsSync(BANKS) && "the samples are not beside this checkout") }, async (t) => {
  const returns = await readBook(join(BANKS, "ing_return_camt053.xml"), { asset: EUR });
  t.strictSame([returns.entries.filter(({ isReversal }) => isReversal).length, returns.discrepancies], [2, []]);
  t.hasStrict(await readBook(join(BANKS, "enveloped_camt053.xml"), { asset: EUR, currency: "USD" }), { status: "known" });
});
