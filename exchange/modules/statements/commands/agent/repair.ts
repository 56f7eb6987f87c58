/** BR17 Pays missing entries from the float. A repair's nonce is on disk before anything is signed, and the repair never gets another.
 *  BR23 The repairs of any 24 hours stay within the limit. */

import type { AccountId } from "../../../../../types/ids.ts";
import type { Moved } from "../../api.ts";
import { DAY_MS, type Entry } from "../../books/book.ts";
import { keyOfRepair, type Repair } from "../../books/repairable.ts";
import type { Journal, JournalRow } from "./journal.ts";

export type RepairResult = Pick<JournalRow, "state" | "outcome">;

/** The account that pays. */
export interface Float {
  /** What it can spend, and its lowest nonce above all that are used or pending. */
  look(): Promise<{ readonly funds: bigint; readonly nonce: number }>;
  /** Signs with exactly `row.nonce`. The state stays "reserved" unless a result is proven. */
  pay(row: JournalRow): Promise<RepairResult>;
}

export interface RepairContext {
  readonly account: AccountId;
  readonly float: Float;
  readonly journal: Journal;
  readonly dailyLimit: bigint;
  /** The float's repairs, as the chain proves them up to `nowMs`. */
  readonly proven: readonly Moved[];
  readonly nowMs: number;
}

export interface Repaired {
  /** What became of each missing entry, for people. */
  readonly outcomes: ReadonlyMap<Entry, string>;
  readonly paid: number;
}

/** Well within the window of nonces (L3). */
const AT_ONCE = 32;

const keyOfMovement = ({ reference, counterparty }: Moved, account: AccountId): string =>
  keyOfRepair({ reference, isCredit: counterparty === account });

export async function repair(wanted: ReadonlyMap<Entry, Repair | string>, context: RepairContext): Promise<Repaired> {
  const { float, journal } = context;
  const outcomes = new Map<Entry, string>();
  const open: (readonly [Entry, Repair])[] = [];
  const final = new Set(context.proven.map((each) => keyOfMovement(each, context.account)));
  for (const [entry, each] of wanted) {
    const settled = typeof each === "string" ? `left to a person, since ${each}` : whySettled(each, journal.find(each));
    if (settled !== undefined) outcomes.set(entry, settled);
    else if (final.has(keyOfRepair(each as Repair))) outcomes.set(entry, "left to a person, since the float has paid its reference");
    else open.push([entry, each as Repair]);
  }
  let paid = 0;
  for (let from = 0; from < open.length; from += AT_ONCE) {
    const batch = open.slice(from, from + AT_ONCE);
    const seen = await float.look();
    const rows = journal.atomically(() =>
      reserve(
        batch.map(([, each]) => each),
        seen,
        context,
      ),
    );
    const attempts = batch.map(async ([entry], at) => {
      const row = rows[at] as JournalRow | string;
      if (typeof row === "string") return void outcomes.set(entry, row);
      const result = await float.pay(row);
      if (result.state !== "reserved") journal.put({ ...row, ...result });
      if (result.state === "paid") paid++;
      outcomes.set(entry, result.outcome);
    });
    for (const attempt of await Promise.allSettled(attempts)) if (attempt.status === "rejected") throw attempt.reason;
  }
  return { outcomes, paid };
}

/** Undefined if the repair may be signed. */
function whySettled({ to, amount }: Repair, row: JournalRow | undefined): string | undefined {
  if (row === undefined) return undefined;
  if (row.to !== to || row.amount !== amount) return "left to a person, since its reference was repaired with another amount or payee";
  return row.state === "reserved" ? undefined : row.outcome;
}

/** For each repair its row, or why it is not sent now. */
function reserve(repairs: readonly Repair[], seen: Awaited<ReturnType<Float["look"]>>, context: RepairContext): (JournalRow | string)[] {
  const { journal, dailyLimit, nowMs } = context;
  const spent = spentOf(context);
  let { funds, nonce } = seen;
  let total = [...spent.values()].reduce((sum, amount) => sum + amount, 0n);
  return repairs.map((each) => {
    // Another agent may have written the journal meanwhile.
    const earlier = journal.find(each);
    const settled = whySettled(each, earlier);
    if (settled !== undefined) return settled;
    const more = spent.has(keyOfRepair(each)) ? 0n : each.amount;
    if (total + more > dailyLimit) return "waits, since it would exceed the daily limit";
    if (each.amount > funds) return "waits, since the float has too little";
    [total, funds] = [total + more, funds - each.amount];
    while (journal.hasNonce(nonce)) nonce++;
    const row = { ...each, nonce: earlier?.nonce ?? nonce, timeMs: nowMs, state: "reserved", outcome: "" } as const;
    journal.put(row);
    return row;
  });
}

/** By repair. The chain also knows those of a lost journal, and the journal also those that are under way. */
function spentOf({ account, journal, proven, nowMs }: RepairContext): ReadonlyMap<string, bigint> {
  const spent = new Map<string, bigint>();
  for (const movement of proven) {
    const key = keyOfMovement(movement, account);
    if (movement.timeMs >= nowMs - DAY_MS) spent.set(key, (spent.get(key) ?? 0n) + movement.amount);
  }
  for (const row of journal.since(nowMs - DAY_MS))
    if (row.state !== "failed" && !spent.has(keyOfRepair(row))) spent.set(keyOfRepair(row), row.amount);
  return spent;
}
