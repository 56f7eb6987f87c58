/** The options of `replicate` after validation, which its reader and its writer share. */

import type { Client } from "../client/modules/client.ts";
import { checkKeys, inputError, show } from "../client/modules/errors.ts";
import { idOf } from "../client/modules/session.ts";
import { type NamespaceClient, namespace } from "../modules/namespaces/client/index.ts";
import { bytesOf, nameOf } from "../modules/namespaces/client/input.ts";
import { type Log, logOf } from "../modules/namespaces/client/log.ts";
import { dataHashOf } from "../modules/namespaces/crypto/namespace_log.ts";
import type { ReplicateOptions, StateMachine } from "./interface.ts";
import { type Digests, NAMED_REPLICAS_MAX } from "./position.ts";

export interface Context {
  readonly client: Client & { readonly namespace: NamespaceClient };
  readonly name: string;
  readonly log: Log;
  readonly machine: StateMachine;
  /** Undefined: anybody. */
  readonly writers: ReadonlySet<string> | undefined;
  /** It depends neither on the order of the list nor on repetitions. */
  readonly writersHash: string;
  isWriter(account: string): boolean;
  readonly create: boolean;
  readonly digests: Digests | undefined;
  readonly deadlineMs: number;
  /** Aborts when the replica ends, with a `ReplicaError` as its reason. */
  readonly ending: AbortController;
}

const KEYS = ["client", "name", "machine", "writers", "create", "digests", "deadlineMs"] satisfies (keyof ReplicateOptions)[];
const DIGEST_EVERY_MS = 60_000;
/** Half of the named replicas stop the others, so among fewer a single false digest would. */
const DIGEST_WRITERS_MIN = 3;
/** Timers fire at once above this. */
const MS_MAX = 2 ** 31 - 1;

/** Throws ClientError "badInput". */
export function contextOf(options: ReplicateOptions): Context {
  checkKeys(options, KEYS, 'replicate({ client, name: "kv", machine, writers })');
  const { client, machine, create = false, deadlineMs = 30_000 } = options;
  if (typeof client?.barrier !== "function") throw inputError("`client` is the result of `createClient`.");
  if (typeof machine?.cursor !== "function" || typeof machine.apply !== "function")
    throw inputError("`machine` needs the methods `cursor()` and `apply(entries, cursor)`.");
  if (typeof create !== "boolean") throw inputError(`\`create\` must be true or false, not ${show(create)}.`);
  if (create && client.account === undefined) throw inputError("`create` needs a client with an `account`.");
  const writers = options.writers === "anybody" ? undefined : accountsOf(options.writers, "writers");
  const name = nameOf(options.name);
  return {
    client: client.use(namespace),
    name,
    log: client.use(logOf(name)).log,
    machine,
    writers,
    writersHash: dataHashOf(bytesOf(writers === undefined ? "anybody" : [...writers].sort().join())),
    isWriter: (account) => writers?.has(account) ?? true,
    create,
    digests: digestsOf(options, writers),
    deadlineMs: msOf(deadlineMs, "deadlineMs"),
    ending: new AbortController(),
  };
}

/** SM8: a machine that has a digest is compared with those of the writers, unless the caller says otherwise. */
function digestsOf({ digests: given, machine }: ReplicateOptions, writers: Context["writers"]): Digests | undefined {
  const hasDigest = typeof machine.digest === "function";
  if (given === false) return undefined;
  if (given === undefined) {
    if (!hasDigest || writers === undefined || writers.size < DIGEST_WRITERS_MIN) return undefined;
    return { replicas: new Set([...writers].sort().slice(0, NAMED_REPLICAS_MAX)), everyMs: DIGEST_EVERY_MS };
  }
  if (!hasDigest) throw inputError("`digests` needs the machine's `digest()`.");
  checkKeys(given, ["replicas", "everyMs"], "digests: { replicas: [id, …] }");
  const replicas = accountsOf(given.replicas, "digests.replicas");
  if (replicas.size > NAMED_REPLICAS_MAX) throw inputError(`\`digests.replicas\` names at most ${NAMED_REPLICAS_MAX} accounts.`);
  return { replicas, everyMs: msOf(given.everyMs ?? DIGEST_EVERY_MS, "digests.everyMs") };
}

function accountsOf(given: readonly string[], name: string): ReadonlySet<string> {
  if (Array.isArray(given as unknown) && given.length > 0) return new Set(given.map((id) => idOf(id, name)));
  throw inputError(`\`${name}\` is a list of at least one account${name === "writers" ? ', or "anybody"' : ""}.`);
}

function msOf(ms: number, name: string): number {
  if (Number.isInteger(ms) && ms > 0 && ms <= MS_MAX) return ms;
  throw inputError(`\`${name}\` must be a whole number of ms above 0, not ${show(ms)}.`);
}
