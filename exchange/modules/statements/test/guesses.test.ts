/** Files of banks and payment providers that speak against a payment in other words and places than the usual ones. */

import t from "tap";
import { readCamt } from "../books/camt.ts";
import { readMt940 } from "../books/mt940.ts";
import { readCsvStatement } from "../commands/books/csv_statement.ts";
import { EUR, repairsFor } from "./books.ts";

const OPTIONS = { asset: EUR, savedMs: Date.UTC(2030, 0) };
const HEADER = "Date,Amount,Currency,Reference";
const PAYS = /^pays 5000$/;
const RETURNED = /^the return in/;

/** What a repair does with the first entry that it sees. */
const firstOf = (content) => repairsFor({ status: "known", name: "book", ...content })[0];
/** "@" and "#" stand for two days. */
const ofCsv = (text) => firstOf(readCsvStatement(`${text.replaceAll("@", "2026-01-05").replaceAll("#", "2026-01-06")}\n`, OPTIONS));

const entryOf = (Amt, CdtDbtInd, Dt, more = {}) => ({ Amt, CdtDbtInd, Sts: "BOOK", BookgDt: { Dt }, ...more });
const creditOf = (more = {}) => entryOf("50", "CRDT", "2026-01-05", { NtryDtls: { TxDtls: { Refs: { EndToEndId: "1" }, ...more } } });
const debitOf = (more, day = "2026-01-06") => entryOf("53", "DBIT", day, more);
function ofCamt(entries, reported = []) {
  const Acct = { Ccy: "EUR" };
  const report = reported.length === 0 ? {} : { BkToCstmrAcctRpt: { Rpt: { Acct, Ntry: reported } } };
  return firstOf(readCamt([{ prefix: "", tree: { Document: { BkToCstmrStmt: { Stmt: { Acct, Ntry: entries } }, ...report } } }], OPTIONS));
}

t.test("BR22: a return without a reference holds a repair back, in any column and format", async (t) => {
  const texts = "Rejet prélèvement,Devolución recibo,Terugboeking,Unpaid direct debit,NSF RETURNED ITEM,Rückgabe Lastschrift,Impayé,Refund";
  for (const text of texts.split(",")) t.match(ofCsv(`${HEADER},Text\n@,50,EUR,1,\n#,-53,EUR,,${text}`), RETURNED, text);
  t.match(ofCsv(`${HEADER},Buchungstext,Verwendungszweck\n@,50,EUR,1,,\n#,-53,EUR,,RUECKLASTSCHRIFT,Rechnung`), RETURNED);
  t.match(ofCsv(`${HEADER},reporting_category\n@,50,EUR,1,charge\n#,-65,EUR,,dispute`), RETURNED);
  t.match(ofCsv(`${HEADER},Text\n@,50,EUR,1,\n#,-50,EUR,,返金`), /^line 3 has the opposite amount/);
  t.match(ofCsv(`${HEADER},Text\n@,50,EUR,1,\n#,-53,EUR,2,Fee for the tax return`), PAYS, "a payment with its own reference");
  t.match(ofCsv(`${HEADER},Text\n@,50,EUR,1,\n#,-53,EUR,,Rent`), PAYS);
  t.match(ofCamt([creditOf(), debitOf({ AddtlNtryInf: "Rücklastschrift" })]), RETURNED);
  t.match(ofCamt([creditOf(), debitOf({ BkTxCd: { Prtry: { Cd: "NDDT+109+9002" } } })]), RETURNED);
  for (const details of ["Storno incasso", "116?00RUECKUEBERWEISUNG?20Rechnung"]) {
    const text = `:20:X\n:60F:C260104EUR0,\n:61:260105C50,NTRF1\n:61:260106D53,NMSCNONREF\n:86:${details}\n:62F:D260106EUR3,`;
    t.match(firstOf(readMt940([{ text, prefix: "" }], OPTIONS)), RETURNED, details);
  }
});

t.test("BR22: so does one that is pending, or that only a later report has", async (t) => {
  t.match(ofCsv(`${HEADER},Status,Text\n@,+50,EUR,1,paid,\n#,-53,EUR,,pending,Returned direct debit`), RETURNED);
  t.match(ofCamt([creditOf(), debitOf({ Sts: "PDNG", RvslInd: "true" })]), RETURNED);
  t.match(ofCamt([creditOf()], [debitOf({ RvslInd: "true" })]), RETURNED);
  t.match(ofCamt([creditOf()], [creditOf(), debitOf({})]), PAYS);
  t.match(ofCamt([creditOf(), debitOf({ Sts: "PDNG", RvslInd: "true" }, "2026-01-02")]), PAYS, "an earlier one");
});

t.test("BR91: other columns that speak against a row", async (t) => {
  const columns = [
    ["Situação", "Pendente", "Completed"],
    ["Success", "false", "true"],
    ["livemode", "false", "true"],
    ["Failure Code", "insufficient_funds", ""],
    ["Return Reason", "R01", ""],
    ["Refund amount", "50", "0.00"],
    ["Unit", "cents", "EUR"],
    ["Exponent", "2", "0"],
    ["Stripe Fee", "1.75", "0.00"],
    ["Tipo", "Débito", "Crédito"],
    ["Symbol", "BTC", ""],
  ];
  for (const [name, against, harmless] of columns) {
    const [doubted, paid] = [against, harmless].map((cell) => ofCsv(`Date,Amount (EUR),Reference,${name}\n@,+50,1,${cell}\n#,-1,2,`));
    t.match([doubted, paid], [new RegExp(`^the column "${name}"`), PAYS], name);
  }
});

t.test("BR91: a column of countries or of traded symbols does not stop a book", async (t) => {
  t.match(ofCsv("time,amount,reference,Country\n@,+50,1,FR"), /^the book does not say/);
  t.match(ofCsv("time,amount,reference,Code\n@,+50,1,FT"), /^the book does not say/);
  t.match(ofCsv("time,amount,reference,Symbol\n@,+50,1,BTC"), /^the column "Symbol"/);
});

t.test("BR90, BR92: titles, balances and marks that contradict a row", async (t) => {
  for (const title of ["Kontoauszug in CHF", "Account 123 (CHF) current"])
    t.throws(() => ofCsv(`${title}\ntime,amount,reference\n@,50,1`), /it is in "CHF"/, title);
  t.match(ofCsv("Pending transactions\nDate,Amount (EUR),Reference\n@,+50,1"), /^it stands below "Pending transactions"/);
  t.match(ofCsv("Date,Amount (EUR),Reference\nPending\n#,+60,\nPosted transactions\n@,+50,1"), PAYS);
  t.match(ofCsv("Date,Amount (EUR),Reference,Balance\n@,0,,970\n#,+30,3,940"), /^a balance fits the other direction/);
  t.match(ofCamt([creditOf({ CdtDbtInd: "DBIT" })]), /^its details give the other direction/);
});

t.test("BR22: a row that has failed under the same reference, and a reversal without its original, are left to a person", async (t) => {
  const both = (status) => ofCsv(`${HEADER},Status\n@,+50,EUR,1,paid\n#,+50,EUR,1,${status}`);
  for (const status of ["failed", "cancelled"]) t.match(both(status), /^its reference also occurs/, status);
  t.match(both("pending"), PAYS);
  const text = ":20:X\n:60F:C260104EUR0,\n:61:260105RD50,NTRF1\n:62F:C260105EUR50,";
  t.match(firstOf(readMt940([{ text, prefix: "" }], OPTIONS)), /^it takes back/);
});
