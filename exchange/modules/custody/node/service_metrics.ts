/** The Prometheus metrics of a witness, a relayer and a watcher. They are programs of their own, so each serves its own. */

import { type AddMetrics, type Listening, type MetricsServer, serveProgramMetrics } from "../../../../node/rpc/metrics/program_server.ts";

/** Gauges. Each name gets the prefix `sealstone_custody_`. */
export const SERVICE_METRICS = {
  witness_applied_entries: "Entries of the log that the witness's node has applied",
  witness_finalized_entries: "Entries that are finalized at the witness's EVM node",
  witness_finalized_timestamp_seconds: "The time of that finalized block",
  witness_providers: "How many EVM providers must agree on what the witness reports",
  paused: "1 while the contract is paused",
  books_agree: "1 if the logs agree and the contract's balance covers all that is owed",
  settings_agree: "1 if the contract and the module have the same witnesses, decimals and a matching limit",
  change_proposed: "1 while the owner's proposal waits or may be enacted",
  exit_proposed: "1 from the owner's proposal of a move or a wind-down on",
  payments_held: "1 while the contract pays nothing after an emergency rotation",
  token_frozen: "1 while the token refuses every transfer of the contract",
  pending_returns: "Pending requests that return a plain transfer",
  credits_stopped: "1 while a witness or the guardian stops credits",
  under_repair: "1 from the plan of a repair until withdrawals reopen",
  log_alarms: "Entries that the module could not apply, such as a payment without a record",
  may_pause: "1 if this watcher has its right to pause",
  unmatched_requests: "Pending requests for which the watcher has proven no record",
  oldest_withdrawal_timestamp_seconds: "When the oldest unpaid withdrawal was made, of those that can be paid",
  unpayable_withdrawals: "Withdrawals whose recipient the token refuses, or that exceed the daily limit",
  ether_balance: "The ether that this relayer or watcher has for gas",
} as const;

/** What a service has last observed. A value is absent until then. */
export type Readings = { -readonly [Name in keyof typeof SERVICE_METRICS]?: number | undefined };

export interface MetricsSource {
  readonly readings: Readings;
  /** By the name of the task. */
  readonly failing: ReadonlyMap<string, boolean>;
}

/** Serves `GET /metrics`. Throws CommandFailure "environment" if it cannot listen. */
export function serveMetrics({ readings, failing }: MetricsSource, listening: Listening, addMore?: AddMetrics): Promise<MetricsServer> {
  return serveProgramMetrics((kinds) => {
    const { gauge } = kinds;
    for (const [name, help] of Object.entries(SERVICE_METRICS)) gauge(`custody_${name}`, help, () => readings[name as keyof Readings]);
    const tasks = () => [...failing].map(([task, isFailing]) => [{ task }, Number(isFailing)] as const);
    gauge("custody_task_failing", "1 if the task's last attempt has failed", tasks, ["task"]);
    addMore?.(kinds);
  }, listening);
}
