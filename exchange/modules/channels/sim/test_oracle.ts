/** CH10: checks the channels' invariants after each block. */

import { postedOf } from "../../../../chaos/modules/posted.ts";
import { activeOf } from "../../../../chaos/modules/reading.ts";
import type { TestOracle } from "../../../../chaos/workload/module_model.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import type { ChannelRecord } from "../api.ts";
import { channels } from "../api.ts";

const PHASES = ["offered", "open", "closing", "settled"];

export function createTestOracle({ ledger, feeAsset }: { readonly ledger: Ledger; readonly feeAsset: number }): TestOracle {
  let [before, disputeMs] = [new Map<number, ChannelRecord>(), 0];
  return {
    follow() {
      const active = activeOf(ledger, channels);
      if (active === undefined) return undefined;
      const nowMs = (active.tables.clock?.get({})?.disputeMs as number | undefined) ?? 0;
      if (nowMs - disputeMs > 2_000) return `CH10: a block has advanced dispute time by ${nowMs - disputeMs} ms`;
      const entries = active.tables.records?.list({ limit: 1_000 }).entries ?? [];
      const records = new Map(entries.map(({ key, value }) => [key.channel as number, value as ChannelRecord]));
      const owed = new Map<number, bigint>();
      const owe = (asset: number, amount: bigint) => owed.set(asset, (owed.get(asset) ?? 0n) + amount);
      for (const [channel, record] of records) {
        const error = findStepError(before.get(channel) ?? record, record, nowMs);
        if (error !== undefined) return `CH10: channel ${channel} ${error}`;
        owe(record.asset0, record.client0 + record.provider0);
        owe(record.asset1, record.client1 + record.provider1);
        owe(feeAsset, record.deposit);
      }
      [before, disputeMs] = [records, nowMs];
      if (active.tables.parties?.count !== 2 * records.size) return "CH10: the index of parties differs from the records";
      for (const { key } of active.tables.contents?.list({ limit: 1_000 }).entries ?? [])
        if (records.get(key.channel as number)?.phase !== "closing") return `CH16: channel ${key.channel} has content but is not closing`;
      for (const { asset } of ledger.query("assets", { from: 0, count: 16 })) {
        const [has, owes] = [postedOf(ledger, active.account, asset), owed.get(asset) ?? 0n];
        if (has !== owes) return `CH10: the module has ${has} of asset ${asset}, and owes ${owes}`;
      }
      return undefined;
    },
  };
}

function findStepError(before: ChannelRecord, after: ChannelRecord, nowMs: number): string | undefined {
  if (PHASES.indexOf(after.phase) < PHASES.indexOf(before.phase)) return `has gone back from ${before.phase} to ${after.phase}`;
  if (after.version < before.version) return `has gone back from version ${before.version} to ${after.version}`;
  if (before.phase !== "closing") return undefined;
  if (after.endsAtMs > before.endsAtMs && !after.isFinal) return "has a longer period than before";
  return after.phase === "settled" && nowMs < after.endsAtMs ? "was settled within its period" : undefined;
}
