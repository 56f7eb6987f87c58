/** The end of a load, with a cluster that the test plays on a clock of its own. */

import t from "tap";
import { CommandFailure } from "../../../command/failure.ts";
import type { ClusterSample } from "../../../testnet/monitor/monitor.ts";
import type { ValidatorStatus } from "../../../testnet/monitor/rpc_shapes.ts";
import { SETTLE_MS_MAX, SETTLE_QUIET_MS, SETTLE_STALLED_MS, settle } from "../../../testnet/run/settle.ts";

interface Plan {
  /** Of 10 submitted transactions. */
  readonly executedAt: (ms: number) => number;
  readonly answeredAtMs?: number;
  readonly status?: (ms: number) => Partial<ValidatorStatus>;
  readonly lostMax?: number;
}

/** How the wait ended, and when. */
async function settled(plan: Plan): Promise<{ readonly failure: CommandFailure | undefined; readonly atMs: number }> {
  let ms = 0;
  const answers: (() => void)[] = [];
  const counters = { submitted: 10, refused: 0, retried: 0, heldBack: 0, refusals: new Map() };
  const statusAt = (): ValidatorStatus =>
    ({ view: 1, finalHeight: 1, waitingFor: "idle", waitingTransactions: 0, ...plan.status?.(ms) }) as ValidatorStatus;
  const sample = async (): Promise<ClusterSample> => ({
    atMs: ms,
    statuses: new Map([[0, statusAt()]]),
    silent: new Map(),
    finalHeight: 1,
  });
  const stop = (signal: AbortSignal): Promise<void> =>
    new Promise((resolve) => {
      answers.push(resolve);
      signal.addEventListener("abort", () => resolve());
    });
  const outcome = settle({
    loads: [{ stop, counters }],
    monitor: { sample, takeBlocks: async () => undefined },
    executed: () => plan.executedAt(ms),
    heightSeen: () => 1 + Math.floor(ms / 1_000),
    lostMax: plan.lostMax ?? 0,
    hasFailed: () => false,
    nowMs: () => ms,
    async sleep(forMs) {
      ms += forMs;
      if (ms >= (plan.answeredAtMs ?? 0)) for (const answer of answers) answer();
    },
  });
  const failure = await outcome.then(
    () => undefined,
    (error: unknown) => error as CommandFailure,
  );
  return { failure, atMs: ms };
}

t.test("TN3: settle: slow, with pauses longer than a quiet moment, it waits to the last transaction", async (t) => {
  const status = () => ({ waitingFor: "votes" });
  const { failure, atMs } = await settled({ executedAt: (ms) => Math.floor(ms / 10_000), status });
  t.equal(failure, undefined);
  t.equal(atMs, 100_000);
});

t.test("TN3: settle: requests are open or pools hold something, an idle cluster is waited for", async (t) => {
  const open = await settled({ executedAt: (ms) => (ms < 12_000 ? 9 : 10), answeredAtMs: 11_000 });
  t.equal(open.failure, undefined);
  const held = await settled({ executedAt: (ms) => (ms < 12_000 ? 9 : 10), status: () => ({ waitingTransactions: 1 }) });
  t.equal(held.failure, undefined);
});

t.test("TN3: settle: one never becomes final, a failure that counts it", async (t) => {
  const cases: [name: string, plan: Plan, atMs: number][] = [
    ["nothing is left to do", { executedAt: () => 9 }, SETTLE_QUIET_MS + 100],
    ["the cluster stands still", { executedAt: () => 9, status: () => ({ waitingFor: "votes" }) }, SETTLE_STALLED_MS],
    ["it never ends", { executedAt: (ms) => ms / 1e6, status: () => ({ waitingFor: "votes" }) }, SETTLE_MS_MAX],
  ];
  for (const [name, plan, expectedMs] of cases) {
    const { failure, atMs } = await settled(plan);
    t.ok(failure instanceof CommandFailure, name);
    t.match(failure?.message, /submitted transactions did not become final\n {2}validator 0/);
    t.equal(atMs, expectedMs, name);
  }
});

t.test("TN3: settle: a killed validator may have lost one, and two are a failure", async (t) => {
  t.equal((await settled({ executedAt: () => 9, lostMax: 1 })).failure, undefined);
  t.match((await settled({ executedAt: () => 8, lostMax: 1 })).failure, { check: "everyTransactionAnswered" });
});
