/** The accounts of a module's workload on a testnet. They use the SDK as a user's program does, with failover between the validators. */

import { setTimeout as sleep } from "node:timers/promises";
import { type Client, createClient } from "../../client/modules/client.ts";
import { ClientError } from "../../client/modules/errors.ts";
import type { EventMethod, EventPage, ReadResult, Receipt } from "../../client/modules/interface.ts";
import type { ClientOptions } from "../../client/modules/session.ts";
import { createRpc } from "../../client/rpc.ts";
import { CommandFailure } from "../../command/failure.ts";
import { pause } from "../../command/pause.ts";
import { createEd25519Signer } from "../../crypto/ed25519_sodium.ts";
import type { Fields } from "../../types/modules/declaration.ts";
import type { FundedAccount } from "../load/transactions.ts";
import { retryAfterStandstill, runningMs } from "../processes/running_time.ts";
import { Unreadable } from "./checks.ts";
import { lightPauseMs } from "./light_pace.ts";
import type { ModuleContext } from "./module_testnet.ts";

export type Operations = Parameters<Client["send"]>[0];

export interface Senders {
  readonly signal: AbortSignal;
  /** Transactions that are known to be executed. */
  readonly executed: number;
  /** Each new client begins with another validator. */
  clientOf(account: FundedAccount): Client;
  /** Sends an open transaction. Undefined if it has no result within five seconds. */
  send(client: Client, operations: Operations): Promise<Receipt | undefined>;
  /** For the start. Resolves when every validator that serves has executed it, so that any client reads its effects. `done` are errors
   *  which mean that an earlier run on this network has done it. Throws CommandFailure. */
  require(client: Client, operations: Operations, done?: readonly string[]): Promise<void>;
  /** Calls `act` again `everyMs` after it has ended, until `stop`. */
  repeat(everyMs: number, act: () => Promise<unknown>): void;
  /** `stop` waits for it, and throws what it throws. */
  own(work: Promise<unknown>): void;
  stop(): Promise<void>;
}

const RESULT_MS_MAX = 5_000;
const OUTAGE_MS_MAX = 120_000;
const OUTAGE_POLL_MS = 500;
const LEVEL_MS_MAX = 30_000;
const LEVEL_POLL_MS = 20;
/** Open and unlinked. The node decides which transactions have priority. */
const OPEN = { urgent: true, prove: false } as const;

/** `bls` speeds up proofs. */
export function createSenders({ targets, isLight }: Pick<ModuleContext, "targets" | "isLight">, bls?: ClientOptions["bls"]): Senders {
  const ending = new AbortController();
  const { signal } = ending;
  const running = new Set<Promise<unknown>>();
  const errors: unknown[] = [];
  let [clients, executed] = [0, 0];

  async function attempt(client: Client, operations: Operations, deadline?: AbortSignal): Promise<Receipt | ClientError> {
    const result = await client.send(operations, { ...OPEN, signal: deadline }).catch((error: unknown) => {
      if (!(error instanceof ClientError)) throw error;
      return error.receipt ?? error;
    });
    if (!(result instanceof ClientError)) executed++;
    return result;
  }

  /** On a slow machine, a scenario's faults can take all nodes down before its workload has begun. */
  async function attemptUntilSent(client: Client, operations: Operations): Promise<Receipt | ClientError> {
    for (const untilMs = runningMs() + OUTAGE_MS_MAX; ; await pause(OUTAGE_POLL_MS, signal)) {
      const result = await attempt(client, operations);
      const isOutage = result instanceof ClientError && result.type === "notSent" && result.reason === "unanswered";
      if (!isOutage || signal.aborted || runningMs() > untilMs) return result;
    }
  }

  function own(work: Promise<unknown>): void {
    const owned: Promise<unknown> = work
      .catch((error: unknown) => errors.length === 0 && errors.push(error))
      .finally(() => running.delete(owned));
    running.add(owned);
  }

  async function repeat(everyMs: number, act: () => Promise<unknown>): Promise<void> {
    const own = AbortSignal.any([signal]);
    const pauseMs = (): number => (isLight === true ? lightPauseMs(everyMs) : everyMs * (0.75 + Math.random() / 2));
    for (; !own.aborted; await pause(pauseMs(), own)) await act();
  }

  return {
    signal,
    get executed() {
      return executed;
    },
    clientOf({ account: id, seed }) {
      const urls = targets().map(({ rpc }) => rpc);
      if (urls.length === 0) throw new CommandFailure("liveness", "no validator serves");
      const first = clients++ % urls.length;
      return createClient({ url: [...urls.slice(first), ...urls.slice(0, first)], bls, account: { id, sign: createEd25519Signer(seed) } });
    },
    async send(client, operations) {
      const result = await attempt(client, operations, AbortSignal.timeout(RESULT_MS_MAX));
      return result instanceof ClientError ? undefined : result;
    },
    require: (client, operations, done = []) =>
      retryAfterStandstill(async () => {
        const result = await attemptUntilSent(client, operations);
        if (result instanceof ClientError)
          throw new CommandFailure(
            result.reason === "moduleInactive" ? "usage" : "liveness",
            `the workload cannot begin: ${result.message}`,
          );
        if (result.results.length === 0 || result.results.some((name) => name !== "ok" && !done.includes(name)))
          throw new CommandFailure("liveness", `the workload cannot begin: ${result.status.codeName}, ${result.results.join(", ")}`);
        await untilExecuted(targets, result.height);
      }),
    repeat: (everyMs, act) => own(repeat(everyMs, act)),
    own,
    async stop() {
      ending.abort();
      while (running.size > 0) await Promise.all(running);
      if (errors.length > 0) throw errors.pop();
    },
  };
}

/** Waits for the validators that serve. One that stays behind is left to the run's own checks. */
export async function untilExecuted(targets: ModuleContext["targets"], height: number): Promise<void> {
  const level = new Set<string>();
  for (const untilMs = runningMs() + LEVEL_MS_MAX; runningMs() < untilMs; await sleep(LEVEL_POLL_MS)) {
    const behind = () => targets().filter(({ rpc }) => !level.has(rpc));
    const asking = behind().map(async ({ rpc: baseUrl }) => {
      const status = await createRpc({ baseUrl, deadlineMs: RESULT_MS_MAX }).status();
      if (status.ok && status.value.executedHeight >= height) level.add(baseUrl);
    });
    await Promise.all(asking);
    if (behind().length === 0) return;
  }
}

/** Throws Unreadable for a failed read. */
export function readValue<Value>(result: ReadResult<Value>): Value {
  if (result.ok) return result.value;
  throw new Unreadable(`the chain cannot be read (${result.reason}): ${result.advice}`);
}

/** The events of blocks from this time on, the oldest first. */
export async function eventsSince<F extends Fields>(read: EventMethod<F>, fromMs: number): Promise<EventPage<F>["events"]> {
  const events: EventPage<F>["events"][number][] = [];
  for (let before: string | undefined, hasMore = true; hasMore;) {
    const page = readValue(await read({ before, count: 100 }));
    events.push(...page.events.filter(({ timeMs }) => timeMs >= fromMs));
    before = page.next;
    hasMore = before !== undefined && (page.events.at(-1)?.timeMs ?? fromMs) >= fromMs;
  }
  return events.reverse();
}

/** The nearest-rank quantile; null without values. */
export const quantileOf = (values: readonly number[], share: number): number | null =>
  values.toSorted((a, b) => a - b)[Math.max(0, Math.ceil(share * values.length) - 1)] ?? null;
