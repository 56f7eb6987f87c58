/** CU3: reports and their votes. A report replaces its witness's votes and starts at or before the module's count. So the report that
 *  completes a quorum always carries the entry, and only hashes are stored. */

import type { ValuesOf } from "../../../../ledger/modules/interface.ts";
import { fromHex } from "../../../../types/bytes.ts";
import type { custody } from "../api.ts";
import { logHashesOf } from "../crypto/hashes.ts";
import { hasJournal, readsSecondContract } from "../versions.ts";
import { isStopped } from "../wire/books.ts";
import { decodeEntries, type LogEntry, type LogHead } from "../wire/log.ts";
import { quorumOf } from "../wire/terms.ts";
import { reportSequenceOf, voteOn } from "../wire/votes.ts";
import { updateBlockRecords } from "./block_records.ts";
import { type Books, booksOf, type CustodyContext, positionOf, store } from "./context.ts";
import { applyEntry } from "./entries.ts";
import { hasRoomUpTo } from "./journal.ts";

type Report = ValuesOf<typeof custody.operations.report>;
type ReportError = "notWitness" | "badEntries" | "reportAhead" | "logMismatch" | "nothingNew" | "creditsStopped" | "reportEarly";

/** The part of a report beyond the module's count. */
interface CheckedReport {
  readonly books: Books;
  readonly entries: readonly LogEntry[];
  readonly hashes: readonly string[];
  /** The highest entry on which the witness had voted before. */
  readonly highest: number;
}

const HASH_WORK = 8;

export function report(context: CustodyContext, input: Report): "ok" | ReportError {
  const checked = check(context, input);
  if (typeof checked === "string") return checked;
  const { tables, sender, witnesses } = context;
  const { books, entries, hashes } = checked;
  const highest = Math.max(checked.highest, books.count + entries.length);
  tables.votes.put({ witness: sender.id }, { count: books.count, highest, hashes: fromHex(hashes.join("")) });
  const votes = witnesses.map(({ account }) => tables.votes.get({ witness: account }));
  let head: LogHead = books;
  for (const hash of hashes) {
    context.work.charge(witnesses.length);
    if (votes.filter((each) => voteOn(each, head.count + 1) === hash).length < quorumOf(witnesses.length)) break;
    head = { count: head.count + 1, logHash: hash };
  }
  const agreed = entries.slice(0, head.count - books.count);
  if (agreed.length > 0 && hasJournal(context.api.version)) updateBlockRecords(context, books, head);
  for (const [index, entry] of agreed.entries()) applyEntry(context, books, entry, hashes[index] as string);
  store(context, books);
  return "ok";
}

/** CU5: a report is free if it will succeed and holds a first vote. So a witness has at most one free report for each entry. */
export function freeReport(context: CustodyContext, input: Report): number | undefined {
  const checked = check(context, input);
  if (typeof checked === "string") return undefined;
  const last = checked.books.count + checked.entries.length;
  return last > checked.highest ? reportSequenceOf(last) : undefined;
}

function check(context: CustodyContext, { count, logHash, entries: bytes }: Report): CheckedReport | ReportError {
  const witness = context.sender.id;
  if (positionOf(context, witness) < 0) return "notWitness";
  const all = decodeEntries(bytes, readsSecondContract(context.api.version) ? 2 : 1);
  if (all === undefined) return "badEntries";
  const books = booksOf(context);
  if (isStopped(books)) return "creditsStopped";
  const applied = books.count - count;
  if (applied < 0) return "reportAhead";
  if (applied >= all.length) return "nothingNew";
  context.work.charge(HASH_WORK * all.length);
  const chain = [logHash, ...logHashesOf(logHash, all)];
  if (chain[applied] !== books.logHash) return "logMismatch";
  if (!hasRoomUpTo(context, count + all.length)) return "reportEarly";
  const hashes = chain.slice(applied + 1);
  const own = context.tables.votes.get({ witness });
  // The last hash covers all entries before it.
  if (voteOn(own, books.count + hashes.length) === hashes.at(-1)) return "nothingNew";
  return { books, entries: all.slice(applied), hashes, highest: own?.highest ?? 0 };
}
