/** What the kernel and the earlier modules give the hidden module, and the reads and writes that all its parts share. */

import type { ModuleContext, TableReader } from "../../../../ledger/modules/interface.ts";
import { type AccountId, ZERO_HASH } from "../../../../types/ids.ts";
import type { MarginService } from "../../margin/state/service.ts";
import type { MarketsService } from "../../markets/state/service.ts";
import type { OracleService } from "../../oracles/state/service.ts";
import type { VenueService } from "../../venue/state/service.ts";
import type { AccountRecord, HoldRecord, hidden, PoolRecord } from "../api.ts";
import { storesHolds } from "../versions.ts";
import { POOL_ACCOUNTS_MAX } from "../wire/terms.ts";

/** In version 1 it lacks `oracles`, and all that version 2 appends to the declaration. */
export type HiddenContext = ModuleContext<typeof hidden> & {
  readonly markets: MarketsService;
  readonly venue: VenueService;
  readonly margin: MarginService;
  readonly oracles: OracleService;
};

export type HiddenError = keyof typeof hidden.errors;
export type Outcome = "ok" | HiddenError;
export type Counters = NonNullable<ReturnType<HiddenContext["tables"]["counters"]["get"]>>;

export interface AccountKey {
  readonly pool: number;
  readonly owner: AccountId;
}

/** An account with its pool. */
export interface Member {
  readonly key: AccountKey;
  readonly pool: PoolRecord;
  readonly account: AccountRecord;
}

/** The key of a table with one entry. */
export const ONLY = { id: 0 } as const;
export const NO_POINT: string = ZERO_HASH;
export const NOBODY = NO_POINT as AccountId;
export const NO_BYTES = new Uint8Array(0);

/** HO14: the work of what grows with a pool or with the validators. It is counted afterwards, so that it fails no operation. */
export const WORK = {
  /** To read or delete a row. */
  row: 4,
  lapse: 64,
  /** For each position that is closed. */
  closing: 192,
  /** For each order: to add it to the sums, to fill it, and to unlock its account. */
  summing: 640,
  filling: 1_152,
  unlocking: 32,
  /** To record a claim, or to pay it. */
  claim: 64,
  /** For each point of each share that is combined. */
  combining: 64,
} as const;

export const NOT_HELD: HoldRecord = { target: 0, isWindingUp: false, sinceMs: 0, lastRequest: 0 };
export const NO_FEED = { feed: 0, sizeDecimals: 0, cashDecimals: 0 } as const;

const NO_COUNTERS: Counters = { pools: 0, versions: 0, requests: 0, opened: 0, usedMs: 0, usedAtMs: 0 };

/** HO34: undefined unless the pool is held at an edge, and always in version 1. */
export function holdOf(context: HiddenContext, pool: number): HoldRecord | undefined {
  const live = storesHolds(context.api.version) ? context.tables.live.get({ pool }) : undefined;
  return live?.target === 0 ? undefined : live;
}

export const countersOf = ({ tables }: HiddenContext): Counters => tables.counters.get(ONLY) ?? NO_COUNTERS;

/** Adds to a counter, and returns its new value. */
export function count(context: HiddenContext, name: "pools" | "versions" | "requests" | "opened", added = 1): number {
  const counters = countersOf(context);
  context.tables.counters.put(ONLY, { ...counters, [name]: counters[name] + added });
  return counters[name] + added;
}

/** For an entry that another one names. */
export function entryOf<K, V>(table: TableReader<K, V>, key: K): V {
  const value = table.get(key);
  if (value === undefined) throw new RangeError(`no entry has the key ${JSON.stringify(key)}`);
  return value;
}

/** The entries of one pool in a table of accounts, bands or orders, by owner. */
export function entriesIn<V>(table: TableReader<AccountKey, V>, pool: number): readonly { readonly key: AccountKey; readonly value: V }[] {
  const { entries } = table.list({ from: { pool, owner: NOBODY }, limit: POOL_ACCOUNTS_MAX });
  return entries.filter(({ key }) => key.pool === pool);
}

/** The account that an operation names by its version, if it may do more than deposit. */
export function findFreeMember(context: HiddenContext, key: AccountKey, version: number): Member | HiddenError {
  const member = findMember(context, key, version);
  if (typeof member === "string" || member.account.status === "free") return member;
  return member.account.status === "locked" ? "locked" : "lapsed";
}

export function findMember({ tables }: HiddenContext, key: AccountKey, version: number): Member | HiddenError {
  const pool = tables.pools.get({ pool: key.pool });
  if (pool === undefined) return "poolNotFound";
  const account = tables.accounts.get(key);
  if (account === undefined) return "noAccount";
  return account.version === version ? { key, pool, account } : "staleVersion";
}

/** HO1: every change gives the account a version that no account has had, so a proof or an offer counts once. */
export function changeAccount(context: HiddenContext, key: AccountKey, account: AccountRecord): void {
  context.tables.accounts.put(key, { ...account, version: count(context, "versions") });
}

/** A change by the owner, whose note covers all earlier changes. It reads the account again, since HO9 may have charged it. */
export function changeOwn(context: HiddenContext, member: Member, change: Partial<AccountRecord> & Pick<AccountRecord, "note">): void {
  const account = context.tables.accounts.get(member.key) ?? member.account;
  changeAccount(context, member.key, { ...account, change: "none", closedAt: 0, factors: NO_BYTES, ...change });
}
