/** What a node can say about pauses, counts and protections. Nothing here writes. */

import type { Handlers } from "../../../../ledger/modules/interface.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { guards } from "../api.ts";
import { LISTED_MAX } from "../wire/limits.ts";
import { type GuardsContext, idAt, type Row, totalsOf } from "./context.ts";
import { cycleLossOf } from "./cycles.ts";
import { NO_LIMITS } from "./pauses.ts";
import { allowancesOf, protectionOf } from "./protection.ts";
import { keysOf, Tally } from "./tally.ts";

export function createQueries(context: GuardsContext): Handlers<typeof guards>["queries"] {
  const { tables, block } = context;
  const viewOf = (terms: Row<"protections">) => ({
    secondKey: terms.secondKey,
    safeAccount: terms.safeAccount,
    daily: allowancesOf(terms, block.timeMs),
  });
  return {
    status: ({ owner, subaccount }) => statusOf(context, owner, subaccount),
    protection({ owner }) {
      const [terms, change] = [protectionOf(context, owner), tables.changes.get({ owner })];
      const waiting = change === undefined || change.atMs <= context.markets.deadlineTimeMs() ? [] : [change];
      return {
        terms: terms === undefined ? [] : [viewOf(terms)],
        change: waiting.map((each) => ({ ...viewOf({ ...each, left: each.daily, leftMs: each.atMs }), atMs: each.atMs })),
      };
    },
    monitored({ monitor, from }) {
      const { entries } = tables.monitors.list({ from: { monitor, slot: from }, limit: LISTED_MAX });
      const slots = entries.flatMap(({ key }) => (key.monitor === monitor ? [key.slot] : []));
      return { subaccounts: slots.map((slot) => idAt(context, slot)), next: slots.length < LISTED_MAX ? 0 : (slots.at(-1) as number) + 1 };
    },
    overview() {
      const { entries } = tables.pauses.list({ from: { tillMs: context.markets.deadlineTimeMs() + 1, slot: 0 }, limit: LISTED_MAX });
      const pauses = entries.map(({ key, value }) => ({ ...idAt(context, key.slot), ...value, tillMs: key.tillMs }));
      const counts = { pausedNow: tables.pauses.count, protectedOwners: tables.protections.count };
      return { timeMs: block.timeMs, ...totalsOf(context), ...counts, pauses };
    },
  };
}

function statusOf(context: GuardsContext, owner: AccountId, subaccount: number) {
  const { tables, markets, block } = context;
  const slot = markets.subaccountOf(owner, subaccount);
  if (slot === 0) return undefined;
  const { timeMs } = block;
  const ahead = (tillMs: number): number => (tillMs > timeMs ? tillMs : 0);
  const tillMs = markets.pausedTillMsOf(slot) > markets.deadlineTimeMs() ? markets.pausedTillMsOf(slot) : 0;
  const cause = tables.pauses.get({ tillMs, slot }) ?? { why: "loss" as const, asset: 0, loss: 0, limit: 0, reason: "" };
  const counts = keysOf(tables.tallies, slot)
    .slice(0, LISTED_MAX)
    .map((asset) => {
      const tally = new Tally().load(context, slot, asset);
      const limit = tally.limitOf(context, markets.asset(asset)?.unit ?? 0);
      const loss = Math.max(tally.counts.loss, tally.counts.trips + cycleLossOf(context, slot, asset));
      return { asset, loss, limit, washTillMs: ahead(tally.washTillMs), frontRuns: tally.frontRuns };
    });
  return {
    timeMs,
    ...(tables.limits.get({ slot }) ?? NO_LIMITS),
    orderUnits: markets.orderUnitsMaxOf(slot),
    pause: tillMs === 0 ? [] : [{ ...cause, tillMs }],
    sealedTillMs: ahead(markets.guarding.sealedTillMsOf(slot)),
    counts,
  };
}
