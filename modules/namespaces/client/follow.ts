/** SQ3, SQ7: follows a namespace through untrusted nodes. It proves the record, checks pages backwards from its head, and then yields the
 *  entries forwards. It holds one page and one checkpoint for each page, however far behind it is. */

import { pause } from "../../../client/events.ts";
import { canRetry, malformed, type RpcFailure } from "../../../client/http.ts";
import type { Client } from "../../../client/modules/client.ts";
import { ClientError, checkKeys, inputError, orThrow, show } from "../../../client/modules/errors.ts";
import { adviceOf } from "../../../client/modules/failures.ts";
import type { ReadOptions, TableClient } from "../../../client/modules/interface.ts";
import type { AccountId } from "../../../types/ids.ts";
import type { namespaces } from "../api.ts";
import { entriesRoute, PAGE_ENTRIES_MAX } from "../wire/entries_route.ts";
import { type Checkpoint, type PageRequest, type VerifiedPage, verifyPage } from "./page.ts";

/** Where `follow` begins and ends. `signal` ends the loop without an error. */
export interface NamespaceFollowOptions extends ReadOptions {
  /** The `cursor` of the last entry that you have applied. Store it together with that entry's effect. */
  readonly after?: string | undefined;
  /** In place of `after`: the index of the first entry. Default: 0. */
  readonly from?: number | undefined;
  /** False ends with the last entry that is certified when the loop begins. Default: true. */
  readonly isLive?: boolean | undefined;
}

/** An entry of a namespace. The validators have certified all of its fields. */
export interface NamespaceEntry {
  readonly name: string;
  /** From 0, without gaps. */
  readonly index: number;
  readonly height: number;
  readonly timeMs: number;
  readonly sender: AccountId;
  readonly data: Uint8Array;
  /** Equal in the entries of one bundle: a hash over the namespaces and data of all its parts. */
  readonly bundleHash: string;
  /** For `after`. It is valid at every node. */
  readonly cursor: string;
}

export interface Source {
  readonly client: Pick<Client, "read">;
  readonly logs: TableClient<typeof namespaces.tables.logs>;
  readonly name: string;
  /** How many nodes the client has. */
  readonly nodeCount: number;
}

/** What the follower has yielded. The head is unknown if it begins at an index. */
export interface Position {
  readonly count: number;
  readonly head: string | undefined;
  readonly height: number;
}

type Proven = Checkpoint & { readonly height: number };
type Retry = <Value>(step: () => Promise<Value>) => Promise<Value>;
type Reader = Source & { readonly signal: AbortSignal | undefined; readonly retry: Retry };

const POLL_MS = 100;
/** A node that reports nothing new must prove that this often, so that it cannot hold the follower back for long. */
const PROVE_MS = 5_000;
const RETRY_MS = 250;
/** For how long a loop waits for a node that is busy or gone. A live one waits without limit, unless another node has pruned or lied. */
const PATIENCE_MS = 30_000;
const CURSOR = /^(\d{1,15})-([1-9]\d{0,14})-([0-9a-f]{64})$/;

export async function* follow(source: Source, options: NamespaceFollowOptions): AsyncGenerator<NamespaceEntry, void, undefined> {
  checkKeys(options, ["after", "from", "isLive", "minHeight", "signal"], 'follow("my-rollup", { after: cursor })');
  const { isLive = true, signal } = options;
  let position = positionOf(options);
  const reader = { ...source, signal, retry: createRetry({ isLive, signal }) };
  try {
    let proven = await proveFrom(reader, position, options.minHeight);
    for (;;) {
      position = yield* catchUp(reader, position, proven);
      if (!isLive) return;
      await awaitMore(reader, proven);
      proven = await prove(reader, proven.height);
    }
  } catch (error) {
    if (!(error instanceof ClientError && signal?.aborted === true)) throw error;
  }
}

export function positionOf({ after, from }: NamespaceFollowOptions): Position {
  if (after === undefined) {
    if (from === undefined || (Number.isSafeInteger(from) && from >= 0)) return { count: from ?? 0, head: undefined, height: 0 };
    throw inputError(`\`from\` is the index of an entry, a whole number from 0, not ${show(from)}.`);
  }
  if (from !== undefined) throw inputError("Give `after` or `from`, not both.");
  const [, height, count, head] = (typeof after === "string" && CURSOR.exec(after.trim())) || [];
  if (head === undefined) throw inputError(`\`after\` is the \`cursor\` of an entry, not ${show(after)}.`);
  return { count: Number(count), head, height: Number(height) };
}

/** Waits for the cursor's height only if the node lacks its entry, since a successor chain counts its heights from 1 again (SQ7). */
async function proveFrom(reader: Reader, position: Position, minHeight: number | undefined): Promise<Proven> {
  if (position.height <= (minHeight ?? 0)) return prove(reader, minHeight);
  const proven = await prove(reader, minHeight).catch((error: unknown) => {
    // A node that is behind may lack the namespace, or the whole module.
    if (error instanceof ClientError && error.reason !== "unanswered") return undefined;
    throw error;
  });
  return proven !== undefined && proven.count >= position.count ? proven : prove(reader, position.height);
}

async function prove({ logs, name, signal, retry }: Reader, minHeight: number | undefined): Promise<Proven> {
  const what = `The namespace "${name}" cannot be proven`;
  const { value, height } = await retry(async () => orThrow(await logs.prove({ name }, { minHeight, signal }), { what }));
  if (value === undefined) throw notFoundError(name);
  return { count: value.count, head: value.head, height };
}

/** An unproven read is much cheaper than a certificate. It only says when to prove. */
export async function awaitMore(
  { logs, name, signal }: Pick<Reader, "logs" | "name" | "signal">,
  { count }: Pick<Proven, "count">,
): Promise<void> {
  for (const untilMs = performance.now() + PROVE_MS; performance.now() < untilMs;) {
    await pause(POLL_MS, signal);
    const reported = await logs.get({ name }, { minHeight: 0, signal });
    if (!reported.ok || (reported.value?.count ?? 0) > count) return;
  }
}

async function* catchUp(reader: Reader, start: Position, proven: Proven): AsyncGenerator<NamespaceEntry, Position, undefined> {
  const { name, signal } = reader;
  let position = start;
  const checkCursor = ({ count, head }: Checkpoint): void => {
    if (position.head === undefined || (count === position.count && head === position.head)) return;
    throw readError("wrongCursor", `The cursor is not one of "${name}"`, "It belongs to another namespace or chain. Check both.");
  };
  if (proven.count <= position.count) checkCursor(proven);
  const ends: Checkpoint[] = [];
  for (let end: Checkpoint = proven; end.count > position.count;) {
    ends.push(end);
    const from = end.count - PAGE_ENTRIES_MAX;
    if (from <= position.count) break;
    end = (await readPage(reader, { from, end, hasData: false }, proven.height)).start;
  }
  for (const end of ends.reverse()) {
    while (position.count < end.count) {
      const page = await readPage(reader, { from: position.count, end, hasData: true }, proven.height);
      checkCursor(page.start);
      for (const entry of page.entries) {
        if (signal?.aborted === true) throw readError("aborted", "The loop has ended", adviceOf({ type: "aborted" }));
        const index = position.count;
        position = { count: index + 1, head: entry.head, height: entry.height };
        yield entryOf(name, index, entry);
      }
    }
  }
  return position;
}

export function entryOf(name: string, index: number, entry: VerifiedPage["entries"][number]): NamespaceEntry {
  const { height, timeMs, sender, data, bundleHash, head } = entry;
  return { name, index, height, timeMs, sender, data, bundleHash, cursor: `${height}-${index + 1}-${head}` };
}

/** Asks the nodes that have executed `minHeight`, until one sends a page that verifies. */
function readPage(reader: Reader, request: PageRequest, minHeight: number): Promise<VerifiedPage> {
  const { client, name, signal, retry } = reader;
  const { from, end, hasData } = request;
  const range = { name, from, count: end.count - from, data: hasData };
  return retry(async () => {
    // The last failure of each node that was reached. `rpc` is new for each request, and its `genesis` belongs to the node.
    const failures = new Map<unknown, RpcFailure>();
    const ask: Parameters<typeof client.read<VerifiedPage>>[0] = async (rpc, call) => {
      const answer = await call(entriesRoute, range, { signal });
      const result = answer.ok ? verifyPage(answer.value, request) : answer;
      if (typeof result === "object" && "start" in result) return { ok: true, value: result };
      const failed = typeof result === "string" ? malformed(result) : result;
      failures.set(rpc.genesis, failed.failure);
      return failed;
    };
    return client.read(ask, { minHeight, signal }).catch((error: unknown) => {
      throw error instanceof ClientError && error.reason === "unanswered" ? (explain(reader, [...failures.values()]) ?? error) : error;
    });
  });
}

/** A node that may still answer counts first, and then one that is honest about its history. */
function explain({ name, nodeCount }: Source, failures: readonly RpcFailure[]): ClientError | undefined {
  const what = `The entries of "${name}" cannot be read`;
  const passing = failures.find(canRetry);
  if (passing !== undefined) return readError("unanswered", what, adviceOf(passing), passing);
  function errorOf(reason: string, advice: string, cause: RpcFailure): ClientError {
    if (failures.length >= nodeCount) return readError(reason, what, advice, cause);
    const all = `${nodeCount - failures.length} of the client's ${nodeCount} nodes could not be asked. ${advice}`;
    return new UnconfirmedError(`${what} (${reason}). ${all}`, { type: "read", reason, advice: all, cause });
  }
  const pruned = failures.find((each) => each.type === "refused" && each.code === "pruned");
  if (pruned !== undefined) return errorOf("pruned", `${adviceOf(pruned)} Or begin at a later entry, if you can do without.`, pruned);
  const lie = failures.find((each) => each.type === "malformed");
  return lie && errorOf("wrongEntries", `The node sent invalid data: ${lie.message}. Use another node.`, lie);
}

/** A node has pruned or lied, and another one that may have the entries could not be asked (SQ7). */
class UnconfirmedError extends ClientError {}

const readError = (reason: string, what: string, advice: string, cause?: RpcFailure): ClientError =>
  new ClientError(`${what} (${reason}). ${advice}`, { type: "read", reason, advice, cause });

export const notFoundError = (name: string): ClientError =>
  readError("namespaceNotFound", `There is no namespace "${name}"`, "Check the name, or open it first.");

/** The first step is not repeated, since a wrong address should be reported at once. */
function createRetry({ isLive, signal }: { readonly isLive: boolean; readonly signal: AbortSignal | undefined }): Retry {
  let hasBegun = false;
  return async (step) => {
    let untilMs = performance.now() + PATIENCE_MS;
    for (; ; await pause(RETRY_MS, signal)) {
      try {
        const value = await step();
        hasBegun = true;
        return value;
      } catch (error) {
        // The other node's address may be wrong for good, so a live loop too must report that one has pruned or lied (SQ7).
        if (isLive && !(error instanceof UnconfirmedError)) untilMs = performance.now() + PATIENCE_MS;
        if (!hasBegun || !isPassing(error) || signal?.aborted === true || performance.now() > untilMs) throw error;
      }
    }
  };
}

export function isPassing(error: unknown): boolean {
  if (!(error instanceof ClientError)) return false;
  if (error instanceof UnconfirmedError) return true;
  if (error.reason === "unanswered") return canRetry(error.cause as RpcFailure);
  return ["behind", "stale", "notCertified", "wrongEpoch", "replacedValidators"].includes(error.reason);
}
