/** BR28 Reads ISO 20022 statements (camt.053), reports (camt.052) and notifications (camt.054), of any version, from parsed XML.
 *
 *  iso20022.js is not used for this: it has amounts as numbers, and of the three it reads only camt.053. */

import { InputError } from "../../../../types/assets/units.ts";
import { dayAt, UTC, zoneOf } from "../../../../types/csv/zones.ts";
import { type Discrepancy, type Entry, lastMsOf, sumOf, type Uncounted } from "./book.ts";
import { type BookContent, type Posting, quoted, type ReadOptions, shortened, textOf, wantedCurrencyOf } from "./reading.ts";
import { GERMAN_RETURN_CODES, mayBeReturn } from "./returns.ts";
import { type Booking, entriesIn, joinStatements, type Statement } from "./statements.ts";
import { checkZone, referenceOf, type Time, timeOf, unitsOf, valueError } from "./values.ts";
import { childrenOf, findElements, textAt } from "./xml.ts";

/** The tree of one file, as `xml.ts` describes it. */
export interface CamtDocument {
  readonly tree: unknown;
  /** Begins each position, such as "january.xml, ". */
  readonly prefix: string;
}

const MESSAGES = [
  { kind: "statement", root: "BkToCstmrStmt", element: "Stmt" },
  { kind: "report", root: "BkToCstmrAcctRpt", element: "Rpt" },
  { kind: "notification", root: "BkToCstmrDbtCdtNtfctn", element: "Ntfctn" },
] as const;

/** A message may stand behind an application header, and both within a network's envelope. */
const ENVELOPE_DEPTH_MAX = 8;
/** Bank transaction codes of returned and reversed transfers, direct debits and cheques. */
const RETURN_CODES = /^(RRTN|ARET|AREV|RPCR|UPDD|PRDD|RCDD|UPCQ|UPCT|CQRV)$/;

type Options = ReadOptions & { readonly currency: string };

interface Source {
  readonly node: unknown;
  /** The group header of its message. */
  readonly header: unknown;
  readonly name: string;
  readonly message: (typeof MESSAGES)[number];
}

/** `documents` are read one by one, so that only one tree is in memory. `savedMs` is when the last was written. Throws InputError. */
export function readCamt(documents: Iterable<CamtDocument>, given: ReadOptions & { readonly savedMs: number }): BookContent {
  const options = { ...given, currency: wantedCurrencyOf(given) };
  function* statements(): Generator<Statement> {
    for (const { tree, prefix } of documents) {
      const sources = MESSAGES.flatMap((message) =>
        findElements(tree, { name: message.root, depthMax: ENVELOPE_DEPTH_MAX, outside: /^BkToCstmr/ }).flatMap((root) =>
          childrenOf(root, message.element).map((node) => ({ node, header: childrenOf(root, "GrpHdr")[0], message })),
        ),
      );
      if (sources.length === 0)
        throw new InputError(`${prefix}it has no Stmt, Rpt or Ntfctn; ask the bank for camt.053, 052 or 054 in version 2 or later`);
      for (const [at, source] of sources.entries())
        yield statementOf({ ...source, name: `${prefix}${source.message.kind} ${at + 1}` }, options);
    }
  }
  return joinStatements(statements(), given);
}

const currencyOf = (node: unknown): string | undefined => textAt(node, "Amt", "@Ccy")?.toUpperCase();

/** A report during the day has interim balances. If it has two and no opening balance, the first is that. */
function balancesIn({ node, message }: Source): readonly [opening: unknown, closing: unknown] {
  const all = (code: string): unknown[] => childrenOf(node, "Bal").filter((each) => textAt(each, "Tp", "CdOrPrtry", "Cd") === code);
  const interim = message.kind === "report" ? all("ITBD") : [];
  return [all("OPBD")[0] ?? all("PRCD")[0] ?? interim.slice(0, -1)[0], all("CLBD")[0] ?? interim.at(-1)];
}

function statementOf(source: Source, options: Options): Statement {
  const { node, header, name, message } = source;
  const ownCurrency = textAt(node, "Acct", "Ccy")?.toUpperCase();
  const isOwn = (each: unknown): boolean => (currencyOf(each) ?? ownCurrency ?? options.currency) === options.currency;
  const [opening, closing] = balancesIn(source);
  const omissions = [opening, closing]
    .filter((each) => !isOwn(each) && each !== undefined)
    .map(() => "Balances left out for their currency");
  const stated = (balance: unknown, which: string): Posting | undefined => {
    const what = `the ${which} balance of ${name}`;
    return balance !== undefined && isOwn(balance) ? { what, balance: amountOf(balance, what, options) } : undefined;
  };
  const [bookings, discrepancies, uncounted]: [Booking[], Discrepancy[], Uncounted[]] = [[], [], []];
  const items = childrenOf(node, "Ntry");
  // A notification is sent when its entries are booked, and need not date them.
  const notified = message.kind === "notification" ? createdOf(source, options) : undefined;
  for (const [at, item] of items.entries()) {
    const position = `${name}, entry ${at + 1}`;
    const status = textAt(item, "Sts", "Cd") ?? textAt(item, "Sts", "Prtry") ?? textAt(item, "Sts") ?? "";
    if (!/^(BOOK|PDNG|INFO|FUTR)$/.test(status)) throw valueError({ text: status, position }, "is no status (Sts) that is known here");
    const booking = status === "BOOK" && isOwn(item) ? bookingOf(item, { position, notified }, options) : undefined;
    if (booking === undefined || booking.isUnsplit) for (const each of referencesIn(item)) uncounted.push(each);
    if (status !== "BOOK") for (const each of pendingReturnOf(item, position, options)) uncounted.push(each);
    if (booking === undefined) {
      omissions.push(status === "BOOK" ? "Entries left out for their currency" : "Entries left out as not booked");
      continue;
    }
    const { amount, entries, isUnsplit } = booking;
    if (isUnsplit) omissions.push("Batches compared as one entry, since they do not list the amount of each payment");
    const isWhole = sumOf(entries) === amount;
    if (!isWhole) discrepancies.push({ what: `the batch of ${position}`, stated: amount, computed: sumOf(entries) });
    bookings.push({ amount, entries: isWhole ? entries : entries.map((each) => ({ ...each, doubt: "its batch does not add up" })) });
  }
  const period = periodOf(source, { opening, closing, entries: entriesIn({ bookings }) }, options);
  const [pagination] = [...childrenOf(node, `${message.element}Pgntn`), ...childrenOf(header, "MsgPgntn")];
  const [page, isContinued] = [Number(textAt(pagination, "PgNb")) || 0, /^(false|0)$/.test(textAt(pagination, "LastPgInd") ?? "")];
  // Totals may span all pages, and count entries that are not booked. Balances are the better check.
  const hasOnlyTotals = (opening === undefined || closing === undefined) && page <= 1 && !isContinued && bookings.length === items.length;
  return {
    kind: message.kind,
    account: textAt(node, "Acct", "Id", "IBAN") ?? textAt(node, "Acct", "Id", "Othr", "Id") ?? "",
    currencies: [...new Set([ownCurrency ?? currencyOf(opening ?? closing), ...items.map(currencyOf)])].filter(
      (each) => each !== undefined,
    ),
    key: `${textAt(node, "Id") ?? name} ${page} ${dayAt(period.fromMs, options.zone ?? UTC).firstMs}`,
    name,
    sequence: Number(textAt(node, "ElctrncSeqNb")) || Infinity,
    page,
    isContinued,
    ...period,
    opening: stated(opening, "opening"),
    closing: stated(closing, "closing"),
    bookings,
    uncounted,
    discrepancies: hasOnlyTotals && items.length > 0 ? [...discrepancies, ...wrongTotalsOf(source, bookings, options)] : discrepancies,
    omissions,
  };
}

function wrongTotalsOf({ node, name }: Source, bookings: readonly Booking[], options: Options): Discrepancy[] {
  return (["credits", "debits"] as const).flatMap((side) => {
    const [what, sign] = [`the total of the ${side} of ${name}`, side === "credits" ? 1n : -1n];
    const text = textAt(node, "TxsSummry", side === "credits" ? "TtlCdtNtries" : "TtlDbtNtries", "Sum");
    const computed = bookings.reduce((sum, { amount }) => (amount * sign > 0n ? sum + amount : sum), 0n);
    const stated = text === undefined ? computed : sign * unitsOf(text.replace(/^-/, ""), { text, position: what }, options);
    return stated === computed ? [] : [{ what, stated, computed }];
  });
}

/** The references of an entry's payments, each with the sign of its direction. */
const referencesIn = (item: unknown): Pick<Entry, "reference" | "amount">[] =>
  childrenOf(item, "NtryDtls", "TxDtls").map((payment) => ({
    reference: referenceOf(textAt(payment, "Refs", "EndToEndId") ?? ""),
    amount: (textAt(payment, "CdtDbtInd") ?? textAt(item, "CdtDbtInd")) === "DBIT" ? -1n : 1n,
  }));

/** None unless the entry may be a return. One without a date may follow any payment. */
function pendingReturnOf(item: unknown, position: string, options: Options): Uncounted[] {
  const payments = childrenOf(item, "NtryDtls", "TxDtls");
  const reference = payments.length === 1 ? referencesIn(item)[0]?.reference : undefined;
  if (![item, ...payments].some(isReturn) && !mayBeReturn(textsOf(item, payments), reference)) return [];
  const time = dateAt(item, ["BookgDt"], position, options) ?? { timeMs: Number.MAX_SAFE_INTEGER };
  return [{ reference, amount: textAt(item, "CdtDbtInd") === "DBIT" ? -1n : 1n, asReturn: { position, ...time } }];
}

const textsOf = (item: unknown, payments: readonly unknown[]): (string | undefined)[] => [
  textAt(item, "AddtlNtryInf"),
  ...payments.flatMap((payment) => [textAt(payment, "AddtlTxInf"), textAt(payment, "RmtInf", "Ustrd")]),
];

/** Of an entry or a payment. Many banks mark a return only by its reason (RtrInf) or its transaction code. */
const isReturn = (node: unknown): boolean =>
  /^(true|1)$/.test(textAt(node, "RvslInd") ?? "") ||
  childrenOf(node, "RtrInf").some((each) => each !== "") ||
  RETURN_CODES.test(textAt(node, "BkTxCd", "Domn", "Fmly", "SubFmlyCd") ?? "") ||
  GERMAN_RETURN_CODES.includes(/^N[A-Z\d]{3}\+(\d{3})\b/.exec(textAt(node, "BkTxCd", "Prtry", "Cd") ?? "")?.[1] ?? "");

/** The amount of an entry or a balance. The indicator of a reversal is already that of its own effect. */
function amountOf(node: unknown, position: string, options: Options, direction = textAt(node, "CdtDbtInd") ?? ""): bigint {
  const text = textAt(node, "Amt") ?? "";
  if (!/^\+?[\d.]+$/.test(text)) throw valueError({ text, position }, "is no amount (Amt)");
  if (direction !== "CRDT" && direction !== "DBIT") throw valueError({ text: direction, position }, "is neither CRDT nor DBIT (CdtDbtInd)");
  return (direction === "DBIT" ? -1n : 1n) * unitsOf(text, { text, position }, options);
}

/** One entry for each payment of a batch. A lone payment has its entry's amount, since its own may be before charges or conversion. */
function bookingOf(
  item: unknown,
  { position, notified }: { readonly position: string; readonly notified: Time | undefined },
  options: Options,
): Booking & { readonly isUnsplit: boolean } {
  const amount = amountOf(item, position, options);
  const time = dateAt(item, ["BookgDt"], position, options) ?? dateAt(item, ["ValDt"], position, options) ?? notified;
  if (time === undefined) throw new InputError(`${position} has no date (BookgDt)`);
  const payments = childrenOf(item, "NtryDtls", "TxDtls");
  const bankId = textAt(item, "AcctSvcrRef");
  const entryOf = (payment: unknown, units: bigint, number?: number): Entry => {
    const isReversal = isReturn(item) || (payment === undefined ? payments : [payment]).some(isReturn);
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
    const mayBeReversal = mayBeReturn(textsOf(item, payment === undefined ? payments : [payment]), reference);
    const isContradicted = textAt(payment, "CdtDbtInd") === (units < 0n ? "CRDT" : "DBIT");
    const doubt = isContradicted ? "its details give the other direction" : undefined;
    return { position: position + suffix, id, ...time, amount: units, reference, isReversal, mayBeReversal, doubt, text };
  };
  const isBatch = payments.length > 1 || Number(textAt(item, "NtryDtls", "Btch", "NbOfTxs")) > 1;
  if (!isBatch) return { amount, entries: [entryOf(payments[0], amount)], isUnsplit: false };
  const holders = payments.map((payment) =>
    [payment, ...["TxAmt", "CntrValAmt", "InstdAmt"].flatMap((kind) => childrenOf(payment, "AmtDtls", kind))].find(
      (holder) => currencyOf(holder) === options.currency,
    ),
  );
  if (payments.length <= 1 || holders.includes(undefined)) return { amount, entries: [entryOf(undefined, amount)], isUnsplit: true };
  const entries = payments.map((payment, at) => {
    const direction = textAt(payment, "CdtDbtInd") ?? textAt(item, "CdtDbtInd");
    return entryOf(payment, amountOf(holders[at], `${position}.${at + 1}`, options, direction), at + 1);
  });
  return { amount, entries, isUnsplit: false };
}

/** The date or time in the element at `path`, or in its `Dt` or `DtTm`. */
function dateAt(node: unknown, path: readonly string[], position: string, { zone }: Options): Time | undefined {
  const text = textAt(node, ...path, "DtTm") ?? textAt(node, ...path, "Dt") ?? textAt(node, ...path);
  if (text === undefined) return undefined;
  const [, local = text, offset] = /^(\d{4}-\d\d-\d\d)(Z|[+-]\d\d:\d\d)$/.exec(text) ?? [];
  const time = /^\d{4}-/.test(text) ? timeOf(local, "dayFirst", offset === undefined ? zone : zoneOf(offset)) : undefined;
  if (time === undefined) throw new InputError(`${position}: ${quoted(text)} is no date (${path.join("/")})`);
  checkZone({ text, position }, time, zone);
  return time;
}

const createdOf = ({ node, header, name }: Source, options: Options): Time | undefined =>
  dateAt(node, ["CreDtTm"], name, options) ?? dateAt(header, ["CreDtTm"], name, options);

/** BR26: the period that the statement surely covers. */
function periodOf(
  source: Source,
  { opening, closing, entries }: { readonly opening: unknown; readonly closing: unknown; readonly entries: readonly Entry[] },
  given: Options,
): { readonly fromMs: number; readonly cutOffMs: number } {
  // Banks write the ends of a day as times, so these are read like dates. They make no entry `missing`.
  const options = { ...given, zone: given.zone ?? UTC };
  const { node, name } = source;
  const [from, to] = ["FrDtTm", "ToDtTm"].map((end) => dateAt(node, ["FrToDt", end], name, options));
  const created = createdOf(source, options);
  const [opened, closed] = [opening, closing].map((balance) => dateAt(balance, ["Dt"], name, options));
  const ends = [to ?? closed ?? (entries.length === 0 ? created : undefined), ...entries].filter((each) => each !== undefined);
  if (ends.length === 0) throw new InputError(`${name} has no date`);
  // Banks date an opening balance either on the statement's first day or on the day before it.
  const startMs = from?.timeMs ?? (opened === undefined ? Infinity : lastMsOf(opened) + 1);
  const endMs = ends.reduce((last, each) => Math.max(last, lastMsOf(each)), 0);
  const latestMs = entries.reduce((last, { timeMs }) => Math.max(last, timeMs), 0);
  return {
    fromMs: ends.reduce((first, { timeMs }) => Math.min(first, timeMs), startMs),
    cutOffMs: Math.min(endMs, Math.max(latestMs, created === undefined ? Infinity : lastMsOf(created))),
  };
}
