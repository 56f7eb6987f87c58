/** The state of validity in a ledger, for the workload and the invariants. */

import type { Ledger } from "../../../../ledger/ledger.ts";
import type { DisputeClock } from "../../../../types/modules/dispute_time.ts";
import type { AccountRecord, RollupRecord } from "../api.ts";
import { validity } from "../api.ts";
import { circuitVersionOf } from "../wire/shapes.ts";

export interface RollupView extends RollupRecord {
  readonly rollup: number;
  readonly accounts: readonly { readonly id: number; readonly account: AccountRecord; readonly commitment: string | undefined }[];
}

const ENTRIES_MAX = 1_000;

/** Undefined while the module is not active. */
export function viewOf({ modules }: Pick<Ledger, "modules">) {
  const active = modules.active.find(({ api }) => api.id === validity.id);
  if (active === undefined) return undefined;
  const entriesOf = (name: string) => active.tables[name]?.list({ limit: ENTRIES_MAX }).entries ?? [];
  const accountsOf = (rollup: unknown) =>
    entriesOf("accounts")
      .filter(({ key }) => key.rollup === rollup)
      .map(({ key, value }) => ({ id: key.id, account: value, commitment: active.tables.commitments?.get(key)?.commitment }));
  return {
    account: active.account,
    version: circuitVersionOf(active.api.version),
    commitments: entriesOf("commitments").length,
    clock: (active.tables.clock?.get({}) ?? { disputeMs: 0, timeMs: 0 }) as unknown as DisputeClock,
    rollups: entriesOf("rollups").map(
      ({ key, value }) => ({ ...key, ...value, accounts: accountsOf(key.rollup) }) as unknown as RollupView,
    ),
  };
}
