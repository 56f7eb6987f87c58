/** BR28 Reads bank statements in ISO 20022 camt.053, of any version, from parsed XML. */

import { InputError } from "../../../types/assets/units.ts";
import { DAY_MS, type Discrepancy, type Entry, sumOf } from "./book.ts";
import {
  type BookContent,
  balancesOf,
  checkEntryCount,
  chosenOf,
  counted,
  dayStartMsOf,
  type Posting,
  quoted,
  type ReadOptions,
  shortened,
  textOf,
} from "./reading.ts";
import { referenceOf, type Time, timeOf, unitsOf, valueError } from "./values.ts";
import { childrenOf, textAt } from "./xml.ts";

/** The tree of one file, as `xml.ts` describes it. */
export interface CamtDocument {
  readonly tree: unknown;
  /** Begins each position, such as "january.xml, ". */
  readonly prefix: string;
}

interface Statement {
  readonly account: string;
  readonly currencies: readonly string[];
  /** Equal for copies. */
  readonly key: string;
  readonly name: string;
  readonly sequence: number;
  readonly page: number;
  readonly fromMs: number;
  readonly cutOffMs: number;
  readonly entries: readonly Entry[];
  readonly postings: readonly Posting[];
  readonly discrepancies: readonly Discrepancy[];
  /** A sentence for each thing that was left out. */
  readonly omissions: readonly string[];
}

type Options = ReadOptions & { readonly currency: string };

/** `documents` are read one by one, so that only one tree is in memory. `savedMs` is when the last was written. Throws InputError. */
export function readCamt(documents: Iterable<CamtDocument>, given: ReadOptions & { readonly savedMs: number }): BookContent {
  const options = { ...given, currency: (given.currency ?? given.asset.symbol).toUpperCase() };
  const all: Statement[] = [];
  let count = 0;
  for (const { tree, prefix } of documents) {
    const nodes = childrenOf(tree, "Document", "BkToCstmrStmt", "Stmt");
    if (nodes.length === 0) throw new InputError(`${prefix}Document/BkToCstmrStmt/Stmt is missing; ask the bank for camt.053`);
    for (const [at, node] of nodes.entries()) {
      const statement = statementOf(node, `${prefix}statement ${at + 1}`, options);
      count += statement.entries.length;
      checkEntryCount(count);
      all.push(statement);
    }
  }
  const chosen = chosenOf(all, options, (statement) => statement);
  const statements = withoutCopies(chosen).sort(
    (a, b) => dayStartMsOf(a.cutOffMs) - dayStartMsOf(b.cutOffMs) || a.sequence - b.sequence || a.page - b.page || a.cutOffMs - b.cutOffMs,
  );
  const balances = balancesOf(statements.flatMap(({ postings }) => postings));
  const omissions = new Map<string, number>();
  for (const what of statements.flatMap((each) => each.omissions)) omissions.set(what, (omissions.get(what) ?? 0) + 1);
  return {
    ...balances,
    entries: statements.flatMap(({ entries }) => entries),
    discrepancies: [...statements.flatMap(({ discrepancies }) => discrepancies), ...balances.discrepancies],
    fromMs: statements.reduce((first, { fromMs }) => Math.min(first, fromMs), Infinity),
    cutOffMs: Math.min(
      given.savedMs,
      statements.reduce((last, { cutOffMs }) => Math.max(last, cutOffMs), 0),
    ),
    notes: [
      ...counted("Statements left out for another account or currency", all.length - chosen.length),
      ...counted("Statements left out as copies", chosen.length - statements.length),
      ...[...omissions].flatMap(([what, times]) => counted(what, times)),
    ],
  };
}

function withoutCopies(statements: readonly Statement[]): Statement[] {
  const contentOf = ({ entries }: Statement): string => entries.map((each) => `${each.timeMs} ${each.amount} ${each.reference}`).join();
  const originals = new Map<string, Statement>();
  for (const statement of statements) {
    const original = originals.get(statement.key);
    if (original === undefined) originals.set(statement.key, statement);
    else if (contentOf(original) !== contentOf(statement))
      throw new InputError(`${original.name} and ${statement.name} have one id and different entries; remove the outdated one`);
  }
  return [...originals.values()];
}

const currencyOf = (node: unknown): string | undefined => textAt(node, "Amt", "@Ccy")?.toUpperCase();

function statementOf(node: unknown, name: string, options: Options): Statement {
  const ownCurrency = textAt(node, "Acct", "Ccy")?.toUpperCase();
  const isOwn = (each: unknown): boolean => (currencyOf(each) ?? ownCurrency ?? options.currency) === options.currency;
  const balanceOf = (...codes: string[]): unknown =>
    codes.flatMap((code) => childrenOf(node, "Bal").filter((each) => textAt(each, "Tp", "CdOrPrtry", "Cd") === code))[0];
  const [opening, closing] = [balanceOf("OPBD", "PRCD"), balanceOf("CLBD")];
  const omissions = [opening, closing]
    .filter((each) => !isOwn(each) && each !== undefined)
    .map(() => "Balances left out for their currency");
  const stated = (balance: unknown, which: string): Posting[] => {
    const what = `the ${which} balance of ${name}`;
    return balance !== undefined && isOwn(balance) ? [{ what, balance: amountOf(balance, what, options) }] : [];
  };
  const [postings, entries, discrepancies]: [Posting[], Entry[], Discrepancy[]] = [stated(opening, "opening"), [], []];
  const items = childrenOf(node, "Ntry");
  for (const [at, item] of items.entries()) {
    const position = `${name}, entry ${at + 1}`;
    const status = textAt(item, "Sts", "Cd") ?? textAt(item, "Sts") ?? "";
    if (!/^(BOOK|PDNG|INFO|FUTR)$/.test(status)) throw valueError({ text: status, position }, "is no status (Sts) that is known here");
    if (status !== "BOOK" || !isOwn(item)) {
      omissions.push(status === "BOOK" ? "Entries left out for their currency" : "Entries left out as not booked");
      continue;
    }
    const { amount, parts, isUnsplit } = entriesOf(item, position, options);
    if (isUnsplit) omissions.push("Batches compared as one entry, since they do not list the amount of each payment");
    if (sumOf(parts) !== amount) discrepancies.push({ what: `the batch of ${position}`, stated: amount, computed: sumOf(parts) });
    postings.push({ amount });
    for (const part of parts) entries.push(part);
  }
  const period = periodOf({ node, name, opening, closing, entries }, options);
  const page = Number(textAt(node, "StmtPgntn", "PgNb")) || 0;
  return {
    account: textAt(node, "Acct", "Id", "IBAN") ?? textAt(node, "Acct", "Id", "Othr", "Id") ?? "",
    currencies: [...new Set([ownCurrency ?? currencyOf(opening ?? closing), ...items.map(currencyOf)])].filter(
      (each) => each !== undefined,
    ),
    key: `${textAt(node, "Id") ?? name} ${page} ${dayStartMsOf(period.fromMs)}`,
    name,
    sequence: Number(textAt(node, "ElctrncSeqNb")) || Infinity,
    page,
    ...period,
    entries,
    postings: [...postings, ...stated(closing, "closing")],
    discrepancies,
    omissions,
  };
}

/** The amount of an entry or a balance. The indicator of a reversal is already that of its own effect. */
function amountOf(node: unknown, position: string, options: Options, direction = textAt(node, "CdtDbtInd") ?? ""): bigint {
  const text = textAt(node, "Amt") ?? "";
  if (!/^\+?[\d.]+$/.test(text)) throw valueError({ text, position }, "is no amount (Amt)");
  if (direction !== "CRDT" && direction !== "DBIT") throw valueError({ text: direction, position }, "is neither CRDT nor DBIT (CdtDbtInd)");
  return (direction === "DBIT" ? -1n : 1n) * unitsOf(text, { text, position }, options);
}

/** One entry for each payment of a batch. A lone payment has its entry's amount, since its own may be before charges or conversion. */
function entriesOf(item: unknown, position: string, options: Options): { amount: bigint; parts: readonly Entry[]; isUnsplit: boolean } {
  const amount = amountOf(item, position, options);
  const time = dateAt(item, ["BookgDt"], position, options) ?? dateAt(item, ["ValDt"], position, options);
  if (time === undefined) throw new InputError(`${position} has no date (BookgDt)`);
  const isReversal = /^(true|1)$/.test(textAt(item, "RvslInd") ?? "");
  const bankId = textAt(item, "AcctSvcrRef");
  const entryOf = (payment: unknown, units: bigint, number?: number): Entry => {
    const endToEnd = textAt(payment, "Refs", "EndToEndId") ?? "";
    const reference = referenceOf(endToEnd);
    const party = childrenOf(payment, "RltdPties", units < 0n !== isReversal ? "Cdtr" : "Dbtr")[0];
    const text = textOf([
      isReversal ? "reversal" : "",
      textAt(party, "Nm") ?? textAt(party, "Pty", "Nm"),
      reference === undefined && endToEnd !== "NOTPROVIDED" ? endToEnd : "",
      textAt(payment, "RmtInf", "Ustrd") ?? textAt(item, "AddtlNtryInf"),
    ]);
    const suffix = number === undefined ? "" : `.${number}`;
    const id = bankId === undefined ? undefined : shortened(bankId) + suffix;
    return { position: position + suffix, id, ...time, amount: units, reference, isReversal, text };
  };
  const payments = childrenOf(item, "NtryDtls", "TxDtls");
  const isBatch = payments.length > 1 || Number(textAt(item, "NtryDtls", "Btch", "NbOfTxs")) > 1;
  if (!isBatch) return { amount, parts: [entryOf(payments[0], amount)], isUnsplit: false };
  const holders = payments.map((payment) =>
    [payment, ...["TxAmt", "CntrValAmt", "InstdAmt"].flatMap((kind) => childrenOf(payment, "AmtDtls", kind))].find(
      (holder) => currencyOf(holder) === options.currency,
    ),
  );
  if (payments.length <= 1 || holders.includes(undefined)) return { amount, parts: [entryOf(undefined, amount)], isUnsplit: true };
  const parts = payments.map((payment, at) => {
    const direction = textAt(payment, "CdtDbtInd") ?? textAt(item, "CdtDbtInd");
    return entryOf(payment, amountOf(holders[at], `${position}.${at + 1}`, options, direction), at + 1);
  });
  return { amount, parts, isUnsplit: false };
}

/** The date or time in the element at `path`, or in its `Dt` or `DtTm`. */
function dateAt(node: unknown, path: readonly string[], position: string, { offsetMs }: Options): Time | undefined {
  const text = textAt(node, ...path, "DtTm") ?? textAt(node, ...path, "Dt") ?? textAt(node, ...path);
  if (text === undefined) return undefined;
  const [, day, zone] = /^(\d{4}-\d\d-\d\d)(Z|[+-]\d\d:\d\d)$/.exec(text) ?? [];
  const time = /^\d{4}-/.test(text) ? timeOf(day === undefined ? text : `${day}T00:00${zone}`, "dayFirst", offsetMs) : undefined;
  if (time === undefined) throw new InputError(`${position}: ${quoted(text)} is no date (${path.join("/")})`);
  return { timeMs: time.timeMs, isWholeDay: time.isWholeDay || day !== undefined };
}

/** BR26: the period that the statement surely covers. */
function periodOf(
  { node, name, opening, closing, entries }: { node: unknown; name: string; opening: unknown; closing: unknown; entries: readonly Entry[] },
  options: Options,
): { readonly fromMs: number; readonly cutOffMs: number } {
  const [from, to, created] = [["FrToDt", "FrDtTm"], ["FrToDt", "ToDtTm"], ["CreDtTm"]].map((path) => dateAt(node, path, name, options));
  const [opened, closed] = [opening, closing].map((balance) => dateAt(balance, ["Dt"], name, options));
  const endOf = ({ timeMs, isWholeDay }: Pick<Entry, "timeMs" | "isWholeDay">): number => (isWholeDay ? timeMs + DAY_MS - 1 : timeMs);
  const ends = [to ?? closed ?? (entries.length === 0 ? created : undefined), ...entries].filter((each) => each !== undefined);
  if (ends.length === 0) throw new InputError(`${name} has no date`);
  // Banks date an opening balance either on the statement's first day or on the day before it.
  const startMs = from?.timeMs ?? (opened === undefined ? Infinity : endOf(opened) + 1);
  const endMs = ends.reduce((last, each) => Math.max(last, endOf(each)), 0);
  const latestMs = entries.reduce((last, { timeMs }) => Math.max(last, timeMs), 0);
  return {
    fromMs: ends.reduce((first, { timeMs }) => Math.min(first, timeMs), startMs),
    cutOffMs: Math.min(endMs, Math.max(latestMs, created === undefined ? Infinity : endOf(created))),
  };
}
