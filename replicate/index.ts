/** `replicate`: state machine replication on a namespace, with the state in the user's own database. The rules are SM1 to SM10 of the
 *  module's SPEC.md. SM6 a barrier makes a local read linearizable. */

import { pause } from "../client/events.ts";
import { checkKeys, inputError } from "../client/modules/errors.ts";
import { isPassing } from "../modules/namespaces/client/follow.ts";
import { bytesOf } from "../modules/namespaces/client/input.ts";
import { ENTRY_BYTES_MAX } from "../modules/namespaces/wire/frames.ts";
import { type Context, contextOf } from "./context.ts";
import { type EntryOutcome, type Replica, ReplicaError, type ReplicateOptions } from "./interface.ts";
import { Reader } from "./reader.ts";
import { parseTicket } from "./tickets.ts";
import { Writer } from "./writer.ts";

const RETRY_MS = 250;

/** Replicates your own state machine: each replica applies the entries of a namespace exactly once and in order. Validators order the
 *  entries, and do not check the state. It returns at once, and waits for nodes that are down. Throws ClientError "badInput". */
export function replicate<Result>(options: ReplicateOptions<Result>): Replica<Result> {
  const context = contextOf(options);
  const { client, name, ending } = context;
  const reader = new Reader(context, (frame, results) => writer.onApplied(frame, results));
  const writer: Writer = new Writer(context, reader);
  const withDeadline = createDeadlines(context);
  const running = reader.run().catch((error: unknown) => ending.abort(error));
  const stopped = new ReplicaError("stopped", "The replica was stopped.");

  return {
    async submit(data, how = {}) {
      checkKeys(how, ["signal", "onTicket"], "submit(data, { signal })");
      // A copy, since the caller may reuse its buffer while the entry waits.
      const bytes = new Uint8Array(bytesOf(data));
      if (bytes.length > ENTRY_BYTES_MAX) throw inputError(`The entry has ${bytes.length} bytes, and may have ${ENTRY_BYTES_MAX}.`);
      if (client.account === undefined || !context.isWriter(client.account))
        throw inputError("`submit` needs a client whose `account` is among the `writers`.");
      if (how.onTicket !== undefined && typeof how.onTicket !== "function") throw inputError("`onTicket` must be a function.");
      return (await writer.submit(bytes, how)) as Result;
    },
    async barrier(how = {}) {
      checkKeys(how, ["signal"], "barrier({ signal })");
      if (client.account === undefined && !context.log.isOwn)
        throw inputError("`barrier` needs a client with an `account`, or that of an embedded validator.");
      await withDeadline(how.signal, async (signal) => reader.reach(await barrierOf(context, signal), signal)).catch((error: unknown) => {
        ending.signal.throwIfAborted();
        throw new ReplicaError("unavailable", "The barrier did not complete, so the state may be stale.", {
          cause: reader.obstacle ?? error,
        });
      });
    },
    async outcomeOf(ticket, how = {}) {
      checkKeys(how, ["signal"], "outcomeOf(ticket, { signal })");
      const { signed, offset } = parseTicket(name, ticket);
      return (await withDeadline(how.signal, (signal) => writer.outcomeOf(signed, offset, signal))) as EntryOutcome<Result>;
    },
    ended: running.then(() => (ending.signal.reason === stopped ? undefined : Promise.reject(ending.signal.reason))),
    async stop() {
      ending.abort(stopped);
      await running;
    },
  };
}

/** Waits for a node that is down, until the signal aborts. */
async function barrierOf({ client }: Context, signal: AbortSignal): Promise<number> {
  for (;;) {
    try {
      return await client.barrier({ signal });
    } catch (error) {
      if (!isPassing(error)) throw error;
      await pause(RETRY_MS, signal);
      if (signal.aborted) throw error;
    }
  }
}

/** The function runs `work` with a signal that aborts at the deadline, with the caller's, or when the replica ends. */
function createDeadlines({ ending, deadlineMs }: Context) {
  const running = new Set<AbortController>();
  ending.signal.addEventListener("abort", () => {
    for (const each of running) each.abort(ending.signal.reason);
  });
  return async <Value>(given: AbortSignal | undefined, work: (signal: AbortSignal) => Promise<Value>): Promise<Value> => {
    const own = new AbortController();
    const abort = (): void => own.abort(ending.signal.reason ?? given?.reason);
    const timer = setTimeout(() => own.abort(new Error(`The deadline of ${deadlineMs} ms has passed.`)), deadlineMs);
    running.add(own);
    given?.addEventListener("abort", abort, { once: true });
    if (ending.signal.aborted || given?.aborted === true) abort();
    try {
      return await work(own.signal);
    } finally {
      clearTimeout(timer);
      running.delete(own);
      given?.removeEventListener("abort", abort);
    }
  };
}
