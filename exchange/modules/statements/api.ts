/** The declaration of the statements module: watched accounts and their movements (SPEC.md). Amounts are smallest units. */

import { defineModule, type Values } from "../../../types/modules/declaration.ts";
import { t } from "../../../types/schema/index.ts";

/** The most entries in the response to a query. */
export const LISTED_MAX = 100;
/** The most movements in one statement. */
export const MOVEMENTS_MAX = 1_000_000;
/** The digest before an account's first movement, and the transaction of a movement that has none. */
export const ZERO_HASH = "0".repeat(64);

const key = { account: t.account, asset: t.u32 };
/** BR19: the newest movement's number, time and digest, and the posted totals after it. `sinceMs` is when watching began. */
const head = { deposit: t.u128, sinceMs: t.u64, count: t.u64, lastMs: t.u64, digest: t.hash, debits: t.u128, credits: t.u128 };

/** The module of watched accounts in its own units. `statements` of the SDK proves their movements. */
export const statements = defineModule({
  id: 15,
  name: "statements",
  version: 1,
  maturity: "beta",
  gas: { watch: 32, unwatch: 32 },
  /** What watching one account locks in the fee asset. */
  parameters: { watchDeposit: t.u128 },
  tables: {
    watched: { key, value: head, depth: 22, ordered: true },
    /** BR18: the accounts that are watched only to the end of this block. Empty between blocks. */
    endings: { key, value: {}, depth: 22, ordered: true },
  },
  rows: { watched: { stake: 1 }, endings: { follows: "watched" } },
  operations: { watch: { asset: t.u32 }, unwatch: { asset: t.u32 } },
  events: {
    /** `previous` and `previousMs` are the digest and the time of the movement before. */
    moved: {
      account: t.indexed(t.account),
      asset: t.u32,
      sequence: t.u64,
      height: t.u64,
      timeMs: t.u64,
      transaction: t.hash,
      counterparty: t.account,
      amount: t.u128,
      reference: t.u64,
      previous: t.hash,
      previousMs: t.u64,
      kind: t.enum("other", "transfer", "posted", "fee"),
      isCredit: t.bool,
    },
    watchBegan: { account: t.indexed(t.account), asset: t.u32, debits: t.u128, credits: t.u128 },
    watchEnded: { account: t.indexed(t.account), asset: t.u32, debits: t.u128, credits: t.u128 },
  },
  queries: {
    status: { input: {}, output: { watchDeposit: t.u128, count: t.u32 } },
    /** In the order of their keys, from this one on. */
    accounts: { input: key, output: { accounts: t.list(t.object({ ...key, ...head }), LISTED_MAX) } },
  },
  errors: {
    accountNotOpen: "You have no account in this asset. Open it first.",
    alreadyWatched: "This account is watched already.",
    notWatched: "This account is not watched.",
  },
});

/** The fields of the event `moved`. */
export type Moved = Values<typeof statements.events.moved.fields>;
/** An entry of the table `watched`. */
export type Head = Values<typeof statements.tables.watched.value.fields>;
