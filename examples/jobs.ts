/** A job queue with rewards. A worker claims a job for some time, and may extend that. If it gives up or its time runs out, the job is
 *  queued again, and after three attempts it is dead. The owner gets the reward back by cancelling a job that is not running. */

import { type AccountId, defineApplication, defineChaos, type HookContext, rowsOf, t } from "../scripts/entries/engine.ts";

const ATTEMPTS_MAX = 3;
const TIMEOUTS_PER_BLOCK = 64;

const id = t.u64;
const tables = {
  jobs: {
    key: { id },
    value: {
      owner: t.account,
      task: t.text(32),
      reward: t.u128,
      state: t.enum("queued", "running", "dead"),
      attempts: t.u8,
      // Of the last attempt.
      worker: t.account,
      deadlineMs: t.u64,
    },
  },
  // The running jobs, in the order in which they time out.
  deadlines: { key: { deadlineMs: t.u64, id }, value: {} },
  counter: { key: {}, value: { lastId: id } },
};

export const application = defineApplication({
  name: "jobs",
  tables,
  operations: {
    submit: { task: t.text(32), reward: t.u128 },
    claim: { id, forMs: t.u32 },
    extend: { id, forMs: t.u32 },
    complete: { id },
    giveUp: { id },
    cancel: { id },
  },
  events: { submitted: { id: t.indexed(id), owner: t.account } },
  errors: {
    notQueued: "Choose a job that is queued.",
    notYours: "Only the worker of a running job can do this, and only until its deadline.",
    notOwner: "Sign with the key that submitted the job.",
    running: "Wait until the attempt has ended.",
  },
  execute: {
    submit({ task, reward }, { sender: owner, bank, emit, tables: { jobs, counter } }) {
      const id = (counter.get({})?.lastId ?? 0) + 1;
      bank.take({ amount: reward });
      counter.put({}, { lastId: id });
      jobs.put({ id }, { owner, task, reward, state: "queued", attempts: 0, worker: owner, deadlineMs: 0 });
      emit.submitted({ id, owner });
      return "ok";
    },
    claim({ id, forMs }, { sender: worker, timeMs, tables: { jobs, deadlines } }) {
      const job = jobs.get({ id });
      if (job?.state !== "queued") return "notQueued";
      const deadlineMs = timeMs + forMs;
      jobs.put({ id }, { ...job, state: "running", attempts: job.attempts + 1, worker, deadlineMs });
      deadlines.put({ deadlineMs, id }, {});
      return "ok";
    },
    extend({ id, forMs }, { sender, tables: { jobs, deadlines } }) {
      const job = jobs.get({ id });
      if (job === undefined || !isRunBy(job, sender)) return "notYours";
      const deadlineMs = job.deadlineMs + forMs;
      deadlines.delete({ deadlineMs: job.deadlineMs, id });
      deadlines.put({ deadlineMs, id }, {});
      jobs.put({ id }, { ...job, deadlineMs });
      return "ok";
    },
    complete({ id }, { sender, bank, tables: { jobs, deadlines } }) {
      const job = jobs.get({ id });
      if (job === undefined || !isRunBy(job, sender)) return "notYours";
      jobs.delete({ id });
      deadlines.delete({ deadlineMs: job.deadlineMs, id });
      bank.pay({ to: sender, amount: job.reward });
      return "ok";
    },
    giveUp({ id }, { sender, tables }) {
      const job = tables.jobs.get({ id });
      if (job === undefined || !isRunBy(job, sender)) return "notYours";
      endAttempt({ deadlineMs: job.deadlineMs, id }, tables);
      return "ok";
    },
    cancel({ id }, { sender, bank, tables: { jobs } }) {
      const job = jobs.get({ id });
      if (job?.owner !== sender) return "notOwner";
      if (job.state === "running") return "running";
      jobs.delete({ id });
      bank.pay({ to: sender, amount: job.reward });
      return "ok";
    },
  },
  beginBlock({ timeMs, tables }) {
    for (const { key } of tables.deadlines.list({ limit: TIMEOUTS_PER_BLOCK }).entries)
      if (key.deadlineMs <= timeMs) endAttempt(key, tables);
  },
  liabilities: ({ tables }) => rowsOf(tables.jobs).map(({ reward }) => ({ amount: reward })),
  invariants: { attemptsAreBounded: ({ tables }) => rowsOf(tables.jobs).every(({ attempts }) => attempts <= ATTEMPTS_MAX) },
});

function isRunBy(job: { state: string; worker: AccountId }, worker: AccountId): boolean {
  return job.state === "running" && job.worker === worker;
}

function endAttempt(
  { deadlineMs, id }: { deadlineMs: number; id: number },
  { jobs, deadlines }: HookContext<typeof tables>["tables"],
): void {
  const job = jobs.get({ id });
  if (job === undefined) throw new Error(`job ${id} has a deadline and no row`);
  deadlines.delete({ deadlineMs, id });
  jobs.put({ id }, { ...job, state: job.attempts < ATTEMPTS_MAX ? "queued" : "dead" });
}

/** For `simulate`, `chaos` and `testnet`. */
export const chaos = defineChaos(application, {
  workload({ random, accounts, tables }) {
    const sender = random.pick(accounts);
    const job = random.pick(rowsOf(tables.jobs));
    if (job === undefined || (tables.jobs.count < 4 && random.chance(0.2)))
      return [{ sender, operation: "submit", input: { task: "resize", reward: BigInt(random.between(1, 100)) } }];
    const input = { id: job.id, forMs: random.between(500, 3_000) };
    if (job.state === "dead") return [{ sender: job.owner, operation: "cancel", input }];
    if (job.state === "queued") return [{ sender, operation: "claim", input }];
    return [{ sender: job.worker, operation: random.pick(["extend", "complete", "giveUp"]), input }];
  },
  sometimes: { aJobDies: ({ after }) => rowsOf(after.tables.jobs).some(({ state }) => state === "dead") },
  properties: {
    aWorkerHasItsTime: ({ before, after, operations }) =>
      rowsOf(before.tables.jobs)
        .filter(({ state, deadlineMs }) => state === "running" && after.timeMs < deadlineMs)
        .every(
          (job) =>
            after.tables.jobs.get(job)?.state === "running" ||
            operations.some(
              ({ sender, input, result }) => result === "ok" && sender === job.worker && "id" in input && input.id === job.id,
            ),
        ),
    onlyAClaimedJobIsPaid: ({ before, operations }) =>
      operations.every(
        (each) =>
          each.operation !== "complete" ||
          each.result !== "ok" ||
          before.tables.jobs.get(each.input)?.state === "running" ||
          operations.some((other) => other.operation === "claim" && other.result === "ok" && other.input.id === each.input.id),
      ),
  },
});
