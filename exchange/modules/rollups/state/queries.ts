/** The queries of rollups. */

import type { Handlers } from "../../../../ledger/modules/interface.ts";
import { type AccountId, ZERO_HASH } from "../../../../types/ids.ts";
import type { DisputeKey, rollups } from "../api.ts";
import { freeLeavesOf } from "../earlier/bounds.ts";
import { BATCH_ENTRIES_MAX, ROLLUP_LISTED_MAX } from "../wire/terms.ts";
import { fuelAt, isOverdue } from "./batches.ts";
import { type Context, entriesFrom, nowOf, totalsOf } from "./context.ts";
import { isPaid } from "./exits.ts";

const LOWEST_ACCOUNT = ZERO_HASH as string as AccountId;

export function createQueries(context: Context): Handlers<typeof rollups>["queries"] {
  const { tables, block } = context;
  const claimsOf = (from: { readonly rollup: number; readonly claim: number }) =>
    entriesFrom(tables.claims, from, ROLLUP_LISTED_MAX).map(({ key, value }) => ({ claim: key.claim, ...value }));
  const disputesOf = (from: DisputeKey) =>
    entriesFrom(tables.disputes, from, ROLLUP_LISTED_MAX).map(({ key: { claim, challenger }, value }) => ({ claim, challenger, ...value }));
  function inboxOf(rollup: number, from: number, count: number) {
    const entries = [];
    for (let entry = from; entry < from + count; entry++) {
      const found = tables.inbox.get({ rollup, entry });
      if (found === undefined) break;
      const { queuedFuel: _fuel, queuedHash: _hash, ...queued } = found;
      entries.push({ entry, ...queued });
    }
    return { entries };
  }
  return {
    status: () => ({
      ...context.parameters,
      ...totalsOf(context),
      timeMs: block.timeMs,
      disputeMs: nowOf(context),
      rollups: tables.rollups.count,
    }),
    list: ({ from }) => ({
      rollups: tables.rollups
        .list({ from: { rollup: from }, limit: ROLLUP_LISTED_MAX })
        .entries.map(({ key, value }) => ({ ...key, ...value })),
    }),
    stateOf({ rollup }) {
      const record = tables.rollups.get({ rollup });
      if (record === undefined) return undefined;
      let overdue = 0;
      while (overdue < BATCH_ENTRIES_MAX && isOverdue(context, rollup, record.taken + overdue)) overdue++;
      const [claims, disputes] = [claimsOf({ rollup, claim: 0 }), disputesOf({ rollup, claim: 0, challenger: LOWEST_ACCOUNT })];
      const held = entriesFrom(tables.escrows, { rollup, asset: 0 }, ROLLUP_LISTED_MAX);
      const disputeMs = nowOf(context);
      return {
        rollup,
        ...record,
        fuel: fuelAt(record, disputeMs),
        fuelMs: disputeMs,
        blockTimeMs: block.timeMs,
        disputeMs,
        overdue,
        escrows: held.map(({ key, value }) => ({ asset: key.asset, ...value })),
        claims,
        disputes,
        hasMore: Math.max(claims.length, disputes.length) === ROLLUP_LISTED_MAX,
      };
    },
    claimsOf: (from) => ({ claims: claimsOf(from) }),
    disputesOf: (from) => ({ disputes: disputesOf(from) }),
    inboxOf: ({ rollup, entry }) => inboxOf(rollup, entry, ROLLUP_LISTED_MAX),
    inboxOfBatch(key) {
      const batch = tables.batches.get(key);
      return batch && inboxOf(key.rollup, batch.firstInbox, batch.inbox);
    },
    boundOf({ rollup }) {
      const record = tables.rollups.get({ rollup });
      return record && { freeLeaves: freeLeavesOf(context, rollup, record) };
    },
    isPaid: ({ rollup, entry }) => (tables.rollups.has({ rollup }) ? { isPaid: isPaid(context, rollup, entry) } : undefined),
  };
}
