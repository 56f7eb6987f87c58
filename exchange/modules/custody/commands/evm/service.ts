/** What a witness, a relayer and a watcher have in common: tasks that are repeated independently, and that store nothing. So one that fails
 *  or hangs delays no other, and the process may be killed at any time. */

import { ClientError } from "../../../../../client/modules/errors.ts";
import { pause } from "../../../../../command/pause.ts";
import type { CustodyAsset } from "../../client/context.ts";
import { type ContractReader, type EvmProvider, readContract } from "../../client/contract.ts";
import { EvmError } from "../../client/evm_error.ts";
import type { CustodyClient } from "../../client/index.ts";
import type { CustodyStatus } from "../../client/reads.ts";
import type { Readings } from "../../node/service_metrics.ts";
import type { Deployment } from "../../wire/typed_data.ts";
import type { EvmSigner } from "./signer.ts";

export interface ServiceOptions {
  /** `createClient({ url, chainId }).use(custody).custody`. Only a witness's client needs an account. */
  readonly custody: CustodyClient;
  readonly evm: EvmProvider;
  readonly signer: EvmSigner;
  /** Gets a line for each thing that is sent, and when a task begins to fail or works again. */
  readonly log: (line: string) => void;
}

/** A witness, a relayer or a watcher. `runService` runs it. */
export interface Service {
  /** Each throws EvmError or ClientError if it has to be tried again. */
  readonly tasks: Readonly<Record<string, (signal: AbortSignal) => Promise<void>>>;
  readonly readings: Readings;
  readonly failing: Map<string, boolean>;
  readonly log: ServiceOptions["log"];
}

export interface Located {
  /** The node's word. */
  readonly status: CustodyStatus;
  readonly terms: Deployment & CustodyAsset;
  readonly reader: ContractReader;
}

export type Locate = (signal: AbortSignal) => Promise<Located>;

export const INTERVAL_MS = 5_000;
const ATTEMPT_MS_MAX = 120_000;
const REPEAT_LOG_MS = 60_000;

/** Repeats the service's tasks until the signal aborts. `intervalMs` is the pause after each attempt, by default 5 seconds. */
export async function runService(
  { tasks, failing, log }: Service,
  { signal: stop, intervalMs = INTERVAL_MS }: { readonly signal: AbortSignal; readonly intervalMs?: number | undefined },
): Promise<void> {
  const crashed = new AbortController();
  const signal = AbortSignal.any([stop, crashed.signal]);
  async function repeat(name: string, task: Service["tasks"][string]): Promise<void> {
    for (let loggedMs = -Infinity; !signal.aborted; await pause(intervalMs, signal)) {
      // On Deno the timer of AbortSignal.timeout would keep a stopped service alive.
      const late = new AbortController();
      const timer = setTimeout(() => late.abort(new DOMException("The attempt took too long.", "TimeoutError")), ATTEMPT_MS_MAX);
      const attempt = AbortSignal.any([signal, late.signal]);
      try {
        await task(attempt);
        if (failing.get(name) === true) log(`${name}: works again`);
        failing.set(name, false);
      } catch (error) {
        if (signal.aborted) return;
        if (!(error instanceof EvmError || error instanceof ClientError || error === attempt.reason)) return crashed.abort(error);
        if (failing.get(name) !== true || performance.now() - loggedMs >= REPEAT_LOG_MS) {
          log(`${name}: ${(error as Error).message}`);
          loggedMs = performance.now();
        }
        failing.set(name, true);
      } finally {
        clearTimeout(timer);
      }
    }
  }
  await Promise.all(Object.entries(tasks).map(([name, task]) => repeat(name, task)));
  crashed.signal.throwIfAborted();
}

/** The module's state, and its contract. The terms are proven again whenever the node names another contract, as after a move. */
export function locator({ custody, evm }: Pick<ServiceOptions, "custody" | "evm">): Locate {
  let found: Omit<Located, "status"> | undefined;
  return async (signal) => {
    const status = await custody.status({ signal });
    if (found?.terms.contract !== status.contract) {
      const terms = await custody.terms({ minHeight: status.height, signal });
      found = { terms, reader: readContract(evm, terms) };
    }
    return { ...found, status };
  };
}

export async function collect<Item>(items: AsyncIterable<Item>, signal?: AbortSignal): Promise<Item[]> {
  const all: Item[] = [];
  for await (const item of items) {
    signal?.throwIfAborted();
    all.push(item);
  }
  return all;
}

/** Works on a few items at a time. After an error it goes on with the others, and throws the first one at the end. */
export async function eachOf<Item>(items: readonly Item[], signal: AbortSignal, work: (item: Item) => Promise<void>): Promise<void> {
  const errors: unknown[] = [];
  const queue = items.values();
  async function drain(): Promise<void> {
    for (const item of queue) if (!signal.aborted) await work(item).catch((error: unknown) => errors.push(error));
  }
  await Promise.all(Array.from({ length: AT_ONCE }, drain));
  if (errors.length > 0) throw errors[0];
}

const AT_ONCE = 8;
