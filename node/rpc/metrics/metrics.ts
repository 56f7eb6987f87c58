/** The node's Prometheus metrics. Everything is read during a scrape, and nothing is updated between scrapes. The help texts are
 *  the source of docs/reference/metrics.md. */

import { type Metric, Registry } from "prom-client";
import type { VotingState } from "../../../types/rpc/status.ts";
import { addFeedMetrics } from "../../feed/metrics.ts";
import { type HostedModule, viewOf } from "../../modules/interface.ts";
import type { NodeCore } from "../core.ts";
import { inactiveMessage } from "../diagnostics/inactive_message.ts";
import { medianClockAheadMsOf, votingOf } from "../diagnostics/voting.ts";
import type { HistogramSnapshot } from "../readers/histogram.ts";
import { type MetricKinds, metricKindsOf, type Reading } from "./metric_kinds.ts";
import { addProcessMetrics } from "./process_metrics.ts";
import { addLedgerMetrics, addStorageMetrics } from "./usage_metrics.ts";
import { blockTimesMs, type Voter, votersLately } from "./view_metrics.ts";

/** Created at the first scrape, because measuring the event loop's delay wakes the process a hundred times a second. */
export function createRegistry(core: NodeCore, modules: readonly HostedModule[]): Registry {
  const register = new Registry();
  const { identity, chainId } = core;
  const kinds = metricKindsOf(register);
  const { gauge, counter, histogram } = kinds;
  const validator = identity.validator === undefined ? "" : String(identity.validator);
  const info = { version: identity.version, runtime: identity.runtime, application: identity.applicationName, chain: chainId, validator };
  gauge("info", "Describes the running node in its labels; always 1.", () => [[info, 1]], Object.keys(info));
  for (const [name, help, read] of readingsOf(core)) gauge(name, help, read);
  if (core.builtBlocks !== undefined)
    gauge("last_block_paid", "What the last block's builder paid, in the fee asset.", () => Number(core.builtBlocks?.last?.paid ?? 0));
  gauge("peers", "Connected nodes by role: validator, builder or other.", () => peersByRole(core), ["role"]);
  for (const [name, help, read] of byValidatorOf(core)) gauge(name, help, read, ["validator"]);
  addVotingMetrics(kinds, core);
  for (const hosted of modules) hosted.node.addMetrics?.(kinds, viewOf(hosted, core));
  for (const [name, help, read] of totalsOf(core)) counter(name, help, () => read() ?? 0);
  histogram("finality", "Time from arrival to finality of open transactions.", () => core.finality);
  histogram("sealed_finality", "Time from arrival to finality of sealed transactions.", () => core.sealedFinality);
  histogram("opening", "Time from finality to decryption of sealed transactions.", () => core.opening);
  addClosedMetrics(kinds, core);
  addBidMetrics(kinds, core);
  addSharedCheckMetrics(kinds, core);
  addSignatureTableMetrics(kinds, core);
  addThreadMetrics(kinds, core);
  addSignerMetrics(kinds, core);
  addOrderLinkMetrics(kinds, core);
  addFeedMetrics(kinds, core.feed);
  addStorageMetrics(kinds, core);
  addLedgerMetrics(kinds, core);
  addProcessMetrics(register);
  return register;
}

/** NM2: adds the metrics of a module that was loaded later. They replace those of its stand-in that have the same name. */
export function addLaterMetrics(register: Registry, hosted: HostedModule, core: NodeCore): void {
  const own = new Registry();
  hosted.node.addMetrics?.(metricKindsOf(own), viewOf(hosted, core));
  for (const metric of own.getMetricsAsArray()) {
    register.removeSingleMetric(metric.name);
    register.registerMetric(metric as unknown as Metric);
  }
}

/** Z20: a state that is unknown has no sample. */
function addVotingMetrics({ gauge }: MetricKinds, core: NodeCore): void {
  const flagOf = (state: VotingState = "unknown"): number | undefined => (state === "unknown" ? undefined : Number(state === "voting"));
  gauge("voting", "On a validator: 1 while its prepare votes reach quorums, 0 while they do not.", () => flagOf(votingOf(core)?.state));
  const byValidator = (): Reading =>
    votingOf(core)?.validators.flatMap((state, validator) => {
      const flag = flagOf(state);
      return flag === undefined ? [] : [[{ validator: String(validator) }, flag] as const];
    });
  gauge("validator_voting", "The same for each validator, as this one sees it.", byValidator, ["validator"]);
  const medianAhead = (): number | undefined => secondsOf(medianClockAheadMsOf(core));
  gauge("median_clock_offset_seconds", "How far the validators' median clock, by weight, is ahead of this node's.", medianAhead);
}

function addSignerMetrics({ gauge }: MetricKinds, core: NodeCore): void {
  const { remoteSigner } = core;
  if (remoteSigner === undefined) return;
  const isConnected = (): boolean => remoteSigner.connection.type !== "unreachable";
  gauge("signer_connected", "With a remote signer: 1 while this node reaches it.", () => Number(isConnected()));
  gauge("signer_active", "With a remote signer: 1 while this node holds the lease and works.", () =>
    Number(core.replica.lease === "active"),
  );
}

function addClosedMetrics({ gauge, counter }: MetricKinds, core: NodeCore): void {
  if (core.network?.closed === undefined) return;
  const ownNodes = () => core.network?.closed?.ownNodes ?? [];
  gauge("own_nodes", "On a closed node: the own nodes that it lists.", () => ownNodes().length);
  gauge("own_nodes_connected", "On a closed node: connected own nodes.", () => ownNodes().filter(({ isConnected }) => isConnected).length);
  counter(
    "closed_refusals",
    "On a closed node: handshakes of nodes that it does not admit.",
    () => core.network?.closed?.refusedCount ?? 0,
  );
}

function addOrderLinkMetrics({ gauge, counter }: MetricKinds, { orderLinks: links }: NodeCore): void {
  if (links === undefined) return;
  gauge("order_links", "Open order links.", () => links.count);
  gauge("order_link_open_transactions", "Transactions of order links that have no outcome yet.", () => links.open.count);
  gauge("order_link_unsent_bytes", "What order links have written and their clients have not taken yet.", () => links.unsentBytes);
  const outcomes = (): Reading => Object.entries(links.open.outcomes).map(([outcome, count]) => [{ outcome }, count]);
  counter("order_link_transactions", "Transactions of order links, by outcome: executed, refused or dropped.", outcomes, ["outcome"]);
  const ends = (): Reading => [...links.ends].map(([reason, count]) => [{ reason }, count]);
  counter("order_link_ends", "Order links that have ended, by reason: client, malformed, slow, silent, behind or replaced.", ends, [
    "reason",
  ]);
}

function addBidMetrics({ counter, histogram }: MetricKinds, core: NodeCore): void {
  const { builtBlocks } = core;
  if (builtBlocks === undefined) return;
  counter(
    "proposals_without_bid",
    "Our proposals that no builder built, by reason: noBid, tailMissing, unusable or empty.",
    () => Object.entries(core.replica.selfBuilt).map(([reason, count]) => [{ reason }, count]),
    ["reason"],
  );
  const lateness = (): HistogramSnapshot => (core.builtBlocks ?? builtBlocks).proposalToBid;
  histogram("late_bid", "Time from our proposal without a bid to the next bid for that block.", lateness);
}

function readingsOf(core: NodeCore): readonly (readonly [name: string, help: string, read: () => number | undefined | Promise<number>])[] {
  const { replica } = core;
  const now = (): NodeCore["replica"] => core.replica;
  const flag = (value: boolean): number => (value ? 1 : 0);
  const isRefused = (): boolean => core.epochs !== undefined && inactiveMessage(core.epochs, now()) !== undefined;
  const medianMs = (times: readonly number[]): number | undefined => times[times.length >> 1];
  const readings = [
    ["uptime_seconds", "Time since the node started.", () => secondsSince(core.identity.startedAtMs)],
    ["last_block_age_seconds", "Time since the last executed block, or since startup.", () => ageOfLastBlock(core)],
    [
      "block_finality_median_seconds",
      "Median time from proposal to finality, last 100 views.",
      () => secondsOf(medianMs(blockTimesMs(core))),
    ],
    ["block_finality_max_seconds", "Longest time from proposal to finality, last 100 views.", () => secondsOf(blockTimesMs(core).at(-1))],
    ["block_time_ahead_seconds", "How far block time is ahead of this node's clock, or 0.", () => core.blockTimeAheadMs / 1_000],
    ["final_height", "The highest final block.", () => now().finalHeight],
    ["executed_height", "The highest final block that is executed here.", () => now().executedHeight],
    ["history_height", "The highest block that is in the history of accounts, if the node keeps one.", () => core.history?.height],
    ["oldest_height", "The lowest block that this node still has.", () => core.oldestHeight],
    ["view", "The current view; it grows by one for each block or lost leader.", () => now().view],
    ["lost_views", "Views in a row without a block.", () => now().consecutiveTimeouts],
    ["view_timeout_seconds", "How long a view may take now.", () => now().deltaMs / 1_000],
    ["catching_up", "1 while the node fetches final blocks that it missed.", () => flag(now().isCatchingUp)],
    ["signing_stopped", "1 when this validator has stopped signing for safety.", () => flag(now().hasStoppedSigning || isRefused())],
    ["diverged", "1 when this node's state differs from a certified one.", () => flag(now().hasDiverged)],
    ["unreachable_peers", "Configured peers without a connection.", () => core.unreachable.length],
    ["send_queue_bytes", "Bytes queued for all peers.", () => core.peers.reduce((sum, { queuedBytes }) => sum + queuedBytes, 0)],
    ["pool_transactions", "Open transactions that wait to be ordered.", () => now().poolTransactions],
    ["pool_bytes", "Size of the open transactions that wait to be ordered.", () => now().poolBytes],
    ["urgent_pool_transactions", "Urgent transactions that wait to be ordered.", () => now().urgent.waiting],
  ] as const;
  if (replica.sealing === undefined) return readings;
  return [
    ...readings,
    ["sealed_pool_transactions", "Sealed transactions that wait to be ordered.", () => now().sealing?.waiting],
    [
      "unopened_transactions",
      "Sealed transactions in final blocks that wait to be opened.",
      () => now().sealing?.openings.reduce((sum, { isFinal, positionCount }) => sum + (isFinal ? positionCount : 0), 0),
    ],
    ["unopened_blocks", "Held blocks whose sealed transactions are not all open.", () => now().sealing?.openings.length],
  ];
}

/** Counters since the process started. */
function totalsOf(core: NodeCore): readonly (readonly [name: string, help: string, read: () => number | undefined])[] {
  const fast = () => core.replica.fastFinality;
  const executed = [
    ["transactions", "Transactions executed here, not counting those in bundles.", () => core.views.transactionCount],
    ["sealed_transactions", "Sealed transactions executed here, not counting those in bundles.", () => core.views.sealedCount],
    ["urgent_transactions", "Transactions from clients and peers that became urgent here.", () => core.replica.urgent.admitted],
    ["urgent_demoted", "Urgent transactions that were replaced or lost their effect while they waited.", () => core.replica.urgent.demoted],
    ["urgent_past_limit", "Urgent transactions that were admitted while admission control was refusing.", () => core.urgentPastLimit()],
    ["fast_finality_blocks", "With fast finality: final blocks with transactions, except from catch-up.", () => fast()?.blocks],
    ["fast_finality_fast_blocks", "With fast finality: blocks with transactions that were final in two delays.", () => fast()?.fastBlocks],
  ] as const;
  if (core.builtBlocks === undefined) return executed;
  return [
    ...executed,
    ["blocks_by_builders", "Final blocks that a builder built.", () => core.builtBlocks?.byBuilders],
    ["blocks_by_proposers", "Final blocks that their proposer built.", () => core.builtBlocks?.bySelf],
    ["bids", "Bids that came from builders.", () => core.builtBlocks?.bidsReceived],
    ["builders_paid", "Builders' payments, in the smallest unit of the fee asset.", () => Number(core.builtBlocks?.paid ?? 0)],
  ];
}

function addSharedCheckMetrics({ gauge, counter }: MetricKinds, { sharedChecks }: NodeCore): void {
  if (sharedChecks === undefined) return;
  const byReason = (): Reading => Object.entries(sharedChecks.checked).map(([reason, count]) => [{ reason }, count]);
  counter("shared_checked_signatures", "With shared checks: signatures of peers' batches that were checked here.", byReason, ["reason"]);
  counter("shared_attested_signatures", "With shared checks: signatures that were taken on attestations.", () => sharedChecks.attested);
  counter("shared_attestations", "With shared checks: attestations that other validators sent.", () => sharedChecks.attestationCount);
  gauge("shared_forgery_found", "With shared checks: 1 from a forgery until the operator's reset.", () => Number(!sharedChecks.isTrusting));
}

function addThreadMetrics({ counter }: MetricKinds, { threads, checkCounts }: NodeCore): void {
  const byPlace = (): Reading => Object.entries(checkCounts ?? {}).map(([where, count]) => [{ where }, count]);
  counter("signature_checks", "Signatures and seals of transactions that were checked: by a worker, or inline.", byPlace, ["where"]);
  const byThread = (): Reading => threads?.busySeconds().map(([thread, seconds]) => [{ thread }, seconds]);
  counter("thread_busy_seconds", "Processor time of each thread. At a rate near 1, that thread limits the node.", byThread, ["thread"]);
}

function addSignatureTableMetrics({ gauge, counter }: MetricKinds, { signatureTables: tables }: NodeCore): void {
  if (tables === undefined) return;
  gauge("signature_tables", "Busy keys whose signatures are checked from a table.", () => tables.tableCount);
  counter("signature_table_checks", "Signatures that were checked from a table.", () => tables.total("checks"));
  counter("signature_table_builds", "Tables that were built for busy keys.", () => tables.total("builds"));
  const differences = (): number => tables.total("differences");
  counter("signature_table_differences", "Times that a table and libsodium disagreed; the first turns all tables off.", differences);
}

const secondsOf = (ms: number | undefined): number | undefined => (ms === undefined ? undefined : ms / 1_000);
const secondsSince = (atMs: number): number => (performance.now() - atMs) / 1_000;
const ageOfLastBlock = ({ views, identity }: NodeCore): number => secondsSince(views.executedAtMs ?? identity.startedAtMs);

function byValidatorOf(core: NodeCore): readonly (readonly [name: string, help: string, read: () => Reading])[] {
  const sample = (validator: number | undefined, value: number | undefined) =>
    validator === undefined || value === undefined ? [] : [[{ validator: String(validator) }, value] as const];
  const linked = (read: (peer: NodeCore["peers"][number]) => number | undefined) => () =>
    core.peers.flatMap((peer) => (peer.isLinked ? sample(peer.validator, read(peer)) : []));
  const voting = (read: (voter: Voter) => number | undefined) => () =>
    votersLately(core).flatMap((voter) => sample(voter.validator, read(voter)));
  const leading = (read: (leader: NodeCore["replica"]["leaders"][number]) => number | undefined) => () =>
    core.replica.leaders.flatMap((leader) => sample(leader.validator, read(leader)));
  return [
    ["round_trip_seconds", "Round-trip time to each linked validator.", linked(({ roundTripMs }) => secondsOf(roundTripMs))],
    [
      "peer_clock_offset_seconds",
      "How far each linked validator's clock is ahead of this node's; negative: behind.",
      linked(({ clockAheadMs }) => secondsOf(clockAheadMs)),
    ],
    ["peer_final_height", "The final height that each linked validator last reported.", linked(({ status }) => status?.finalHeight)],
    [
      "vote_delay_seconds",
      "Median time from a proposal to each validator's vote, last 100 views.",
      voting(({ medianMs }) => secondsOf(medianMs)),
    ],
    ["votes_missing_ratio", "Share of the last 100 views without each validator's vote.", voting(({ missing }) => missing)],
    [
      "leader_delay_seconds",
      "Smoothed time from when each validator's proposal is due to its QC.",
      leading(({ delayMs }) => secondsOf(delayMs)),
    ],
    [
      "leader_slow",
      "1 while a validator loses turns because it is much slower than other leaders.",
      leading(({ isSlow }) => Number(isSlow)),
    ],
  ];
}

function peersByRole({ peers }: NodeCore): Reading {
  const counts = { validator: 0, builder: 0, other: 0 };
  for (const { validator, builder } of peers) counts[validator !== undefined ? "validator" : builder !== undefined ? "builder" : "other"]++;
  return Object.entries(counts).map(([role, count]) => [{ role }, count]);
}
