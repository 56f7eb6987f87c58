/** Streams a node's blocks, receipts, commit certificates and the events of modules, in order, exactly once and without gaps. It uses a WebSocket
 *  if one works, and otherwise server-sent events. A broken connection resumes where it broke. Only the certificates can be verified; the
 *  rest is taken on trust. */

import type { AccountId, Height } from "../types/ids.ts";
import { chainEvent } from "../types/rpc/events.ts";
import { type Infer, select } from "../types/schema/index.ts";
import { type EventConnection, openSocket, openStream } from "./event_connections.ts";
import {
  type Answer,
  BAD_ADDRESS,
  canRetry,
  type Fetch,
  isOfNode,
  malformed,
  nodeLacks,
  type RpcFailure,
  refusalOf,
  request,
  retryAfterMsOf,
} from "./http.ts";
import { integerOf, type JsonObject, objectOf } from "./json.ts";
import { runtimeFetch } from "./loopback.ts";
import { httpUrlOf, type Target, targetOf } from "./node_address.ts";
import { NodeProgress } from "./node_progress.ts";

const BLOCK = ["type", "height", "hash", "timeMs", "transactionCount"] as const;
const streamed = select(chainEvent, [
  ...BLOCK,
  "index",
  "sender?",
  "code",
  "codeName?",
  "isPaid?",
  "operationCodes",
  "header",
  "certificate",
]);
type Streamed<Type> = Extract<Infer<typeof streamed>, { type: Type }>;

export type ChainEvent =
  /** The last event of its height. */
  | Streamed<"block">
  /** `index` is the position in its block. `code` is 0 if all operations have succeeded, also those for other accounts. `isPaid` says
   *  whether all transfers to the stream's `account` have. */
  | (Streamed<"receipt"> & { readonly codeName: string })
  /** An encoded header and its commit or fast certificate, for `verify` of a light client. */
  | Streamed<"finality">
  /** The last event, for failures that a retry would not fix, such as a wrong address or password, or pruned blocks. */
  | { readonly type: "refused"; readonly failure: RpcFailure };

export interface ModuleEvent {
  readonly type: string;
  readonly height: number;
}

/** How to read the events that modules add to the stream. Within a height they come after the receipts. */
export interface ModuleEvents<Event extends ModuleEvent> {
  /** Undefined if it is none of them. `rank` is above -1, and rises in the order in which a node sends the events of a height. */
  read(json: JsonObject): { readonly event: Event; readonly rank: number } | undefined;
  /** OL12: for a filter whose events an order link has, the function that opens the link at its `url`. */
  linkFor?(filter: EventFilter): ((url: string, from: Height) => Promise<EventConnection | undefined>) | undefined;
}

export interface EventFilter extends Omit<FollowEventsOptions, "baseUrl" | "types"> {
  readonly types?: readonly string[] | undefined;
}

export interface FollowEventsOptions<Event extends ModuleEvent = never> {
  /** The node's address, as for `createRpc`. With `user:password@` no WebSocket is tried, since it cannot carry the header. */
  readonly baseUrl: string;
  /** Defaults to the next block. */
  readonly from?: Height | undefined;
  /** Defaults to blocks and receipts. */
  readonly types?: readonly Exclude<(ChainEvent | Event)["type"], "refused">[] | undefined;
  /** Limits receipts to transactions that this account sent or that name it, and market events to its orders. */
  readonly account?: AccountId | undefined;
  /** Limits market events to this market. */
  readonly market?: number | undefined;
  /** Called once for each height, in order, when the loop has taken all its events. Store that height to resume without a gap. What it
   *  throws ends the loop. */
  readonly onHeight?: ((height: Height) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Defaults to the runtime's `fetch`. */
  readonly fetch?: Fetch | undefined;
  /** Defaults to the runtime's `WebSocket`, if it has one. */
  readonly WebSocket?: typeof WebSocket | undefined;
}

const DEADLINE_MS = 10_000;
const PAUSE_MS_MIN = 100;
const PAUSE_MS_MAX = 5_000;
/** A proxy may answer 404 or a page while its node restarts. With the pauses between them, these take about six seconds. */
const STATUS_RETRIES_MAX = 6;
/** CL43: a stream expects blocks at least this often. Leaving a node that is only idle costs no more than a connection. */
const HEARTBEAT_MS_MAX = 7_000;
/** Far more than a node needs to call itself late, so that a wrong clock ends no stream. */
const CLAIM_GRACE_MS = 20_000;

export interface EventSource {
  readonly baseUrl: string;
  /** That of the chain, if it is known. */
  readonly heartbeatMs?: number;
  /** Runs before each connection. A failure counts as that of the connection. */
  readonly check?: () => Promise<RpcFailure | undefined>;
  /** OL12: a quicker connection for the same events, which is tried first. Undefined: there is none. */
  readonly openLink?: ((from: Height) => Promise<EventConnection | undefined>) | undefined;
}

/** CL13: moves to the next source whenever a connection ends, and resumes there. It ends with "refused" when the last source has refused. */
export async function* followEventsOf<Event extends ModuleEvent = never>(
  given: readonly EventSource[],
  options: EventFilter,
  ofModules?: ModuleEvents<Event>,
): AsyncGenerator<ChainEvent | Event, void, undefined> {
  const { signal } = options;
  const cursor = createCursor(options.from, ofModules);
  const sources = given.map((source) => createSource(source, { options, cursor, hasOthers: given.length > 1 }));
  const isOfNoUse = (each: (typeof sources)[number]): boolean => each.isStalled() || each.isNoNode;
  let pauseMs = PAUSE_MS_MIN;
  /** The refusal of a node that no longer has the next events. */
  let lost: RpcFailure | undefined;
  /** The nodes whose history begins after the next block, the earliest first. */
  const later: { readonly source: (typeof sources)[number]; readonly failure: RpcFailure }[] = [];
  const beginsLater = (failure: RpcFailure): boolean => firstHeightOf(failure) > (cursor.next ?? 0);
  for (let source = sources.shift(); source !== undefined && signal?.aborted !== true; source = sources.shift()) {
    const refutation = await source.refuteCursor();
    if (refutation !== undefined) return yield { type: "refused", failure: refutation };
    const { failure, hasWorked } = yield* source.connect();
    if (failure?.type === "aborted") return;
    const isRefused = failure !== undefined && !canRetry(failure) && source.isLasting(failure);
    source.isNoNode = failure !== undefined && !canRetry(failure) && !isRefused;
    lost = isRefused && hasMovedOn(failure, options) ? failure : hasWorked ? undefined : lost;
    if (isRefused && beginsLater(failure)) later.push({ source, failure });
    later.sort((left, right) => firstHeightOf(left.failure) - firstHeightOf(right.failure));
    for (; later[0] !== undefined && !beginsLater(later[0].failure); later.shift()) sources.push(later[0].source);
    const ending =
      isRefused && sources.length === 0 ? failure : sources.every(isOfNoUse) && (isRefused || source.isNoNode) ? lost : undefined;
    if (ending !== undefined) return yield { type: "refused", failure: later[0]?.failure ?? ending };
    if (isRefused) continue;
    sources.push(source);
    if (hasWorked) pauseMs = PAUSE_MS_MIN;
    await pause(Math.max(pauseMs / sources.length, failure === undefined || sources.length > 1 ? 0 : retryAfterMsOf(failure)), signal);
    pauseMs = Math.min(PAUSE_MS_MAX, 2 * pauseMs);
  }
}

/** The first block of a node that has refused earlier events, and 0 for any other failure. */
export function firstHeightOf(failure: RpcFailure | undefined): number {
  if (failure?.type !== "refused") return 0;
  // A node whose history of events begins after its blocks names that height only in its message.
  return failure.history?.oldestHeight ?? Number(/^this node knows \w+ from height (\d+) on/.exec(failure.message)?.[1] ?? 0);
}

/** Whether the node no longer has the next events. It keeps those of depth for its latest blocks only. */
const hasMovedOn = (failure: RpcFailure, { types }: EventFilter): boolean =>
  (failure.type === "refused" && failure.code === "pruned") || (nodeLacks({ ok: false, failure }) && types?.includes("depth") === true);

interface Following<Event extends ModuleEvent = ModuleEvent> {
  readonly options: EventFilter;
  readonly cursor: ReturnType<typeof createCursor<Event>>;
  readonly hasOthers: boolean;
}

interface Ended {
  /** Why the connection was refused, if it was. */
  readonly failure: RpcFailure | undefined;
  readonly hasWorked: boolean;
}

function createSource<Event extends ModuleEvent>(
  { baseUrl, check, openLink, heartbeatMs }: EventSource,
  { options, cursor, hasOthers }: Following<Event>,
) {
  const { signal } = options;
  const fetchLike: Fetch = options.fetch ?? runtimeFetch;
  const base = baseUrl.replace(/\/+$/, "").replace(/^ws(s?:)/i, "http$1");
  const target = targetOf(`${base}/v1/events`);
  const hasPassword = target !== undefined && "authorization" in target.headers;
  const Socket = hasPassword ? undefined : (options.WebSocket ?? (globalThis.WebSocket as typeof WebSocket | undefined));
  let statusRetries = 0;
  let isStalled = false;
  /** Its last connection has worked, so it is a node of this chain that responds. */
  let canRefute = false;
  let isSocketGood = Socket !== undefined;

  /** Returns whether anything came. */
  async function* read(
    connection: EventConnection | undefined,
    { endsIfStalled }: { readonly endsIfStalled: boolean },
  ): AsyncGenerator<ChainEvent | Event, boolean, undefined> {
    let hasWorked = false;
    const progress = new NodeProgress(Math.min(heartbeatMs ?? HEARTBEAT_MS_MAX, HEARTBEAT_MS_MAX));
    progress.note({ height: (cursor.next ?? 1) - 1 }, performance.now());
    for await (const item of connection?.events ?? []) {
      hasWorked = true;
      const { next } = cursor;
      const event = cursor.take(item);
      if (event !== undefined && (event.type !== "block" || !addsBlocks(options))) yield event;
      const height = item.type === "block" || item.type === "upTo" ? integerOf(item.height) : undefined;
      if (height !== undefined && height >= (next ?? 0)) options.onHeight?.(height as Height);
      if (height !== undefined) progress.note({ height: Math.max(height, progress.height) }, performance.now());
      isStalled = progress.isLate;
      if (isStalled && endsIfStalled) break;
    }
    return hasWorked;
  }

  return {
    /** Yields the events of one connection. */
    async *connect(): AsyncGenerator<ChainEvent | Event, Ended, undefined> {
      if (target === undefined || !isReachable(target, options)) return { failure: BAD_ADDRESS, hasWorked: false };
      canRefute = false;
      const failure = await check?.();
      if (failure !== undefined) return { failure, hasWorked: false };
      if (cursor.next === undefined) {
        const first = await nextHeight(fetchLike, base, signal);
        if (!first.ok) return { failure: first.failure, hasWorked: false };
        cursor.next = first.value;
      }
      const hasLinkWorked = yield* read(await openLink?.(cursor.next), { endsIfStalled: true });
      canRefute = hasLinkWorked;
      if (hasLinkWorked || signal?.aborted === true) return { failure: undefined, hasWorked: hasLinkWorked };
      const url = `${target.url}?${queryOf(options, cursor.next)}`;
      const connection: EventConnection =
        isSocketGood && Socket !== undefined ? openSocket(Socket, url, signal) : openStream(fetchLike, { ...target, url }, signal);
      const hasWorked = yield* read(connection, { endsIfStalled: hasOthers });
      canRefute = hasWorked;
      // A proxy may not support WebSockets.
      if (!connection.hasWorked()) isSocketGood = !isSocketGood && Socket !== undefined;
      return { failure: connection.refusal(), hasWorked };
    },
    refuteCursor: () => (canRefute ? refute(cursor, { fetchLike, base, heartbeatMs, options }) : undefined),
    isStalled: (): boolean => isStalled,
    /** Whether a proxy has responded last in place of the node. */
    isNoNode: false,
    /** CL13: a stream that has worked ends only on a node's own refusal. `cursor.next` is unknown while it is `/v1/status` that fails. */
    isLasting: (failure: RpcFailure): boolean =>
      failure === BAD_ADDRESS ||
      (failure.type === "refused" && failure.httpStatus === 401) ||
      (cursor.hasWorked ? isOfNode(failure) : cursor.next !== undefined || ++statusRetries > STATUS_RETRIES_MAX),
  };
}

/** CL43: nodes wait in silence for any height, so one false height would stop a stream for good. A node that is current long after a
 *  block was reported has that block, if it exists. The stream ends, since its caller may have stored the false height. */
async function refute(
  { next, movedMs }: Following["cursor"],
  given: Pick<Following, "options"> & { readonly fetchLike: Fetch; readonly base: string; readonly heartbeatMs: number | undefined },
): Promise<RpcFailure | undefined> {
  const { fetchLike, base, heartbeatMs, options } = given;
  if (heartbeatMs === undefined || next === undefined || next === options.from) return undefined;
  if (performance.now() - movedMs < heartbeatMs + CLAIM_GRACE_MS) return undefined;
  const answer = await request(fetchLike, { url: `${base}/v1/status`, body: undefined, deadlineMs: DEADLINE_MS, signal: options.signal });
  const progress = answer.ok ? answer.value.progress : undefined;
  if (progress === undefined || progress.isLate || progress.height >= next - 1) return undefined;
  return malformed(`the stream has reported block ${next - 1}, but a current node has only ${progress.height}`).failure;
}

/** A relative address resolves against the page, and a caller's own `fetch` may accept any address. */
function isReachable({ url }: Target, options: Pick<FollowEventsOptions, "fetch">): boolean {
  const page = (globalThis as { readonly location?: { readonly href: string } }).location;
  return options.fetch !== undefined || httpUrlOf(url, page?.href) !== undefined;
}

/** On the event stream only a block event marks the end of each height. */
const addsBlocks = ({ types, onHeight }: EventFilter): boolean => onHeight !== undefined && types?.includes("block") === false;

function queryOf(options: EventFilter, from: Height): string {
  const { types, account, market } = options;
  const query = new URLSearchParams({ from: String(from) });
  if (types !== undefined) query.set("types", [...types, ...(addsBlocks(options) ? ["block"] : [])].join());
  if (account !== undefined) query.set("account", account);
  if (market !== undefined) query.set("market", String(market));
  if (types?.includes("finality") === true) query.set("fast", "1");
  return query.toString();
}

async function nextHeight(fetchLike: Fetch, base: string, signal: AbortSignal | undefined): Promise<Answer<Height>> {
  const answer = await request(fetchLike, { url: `${base}/v1/status`, body: undefined, deadlineMs: DEADLINE_MS, signal });
  if (!answer.ok) return answer;
  if (answer.value.httpStatus >= 400) return { ok: false, failure: refusalOf(answer.value) };
  const executed = integerOf(objectOf(answer.value.json)?.executedHeight);
  return executed === undefined ? malformed("the answer to /status is of another shape") : { ok: true, value: (executed + 1) as Height };
}

/** Tracks which events were yielded. A connection that breaks within a height resumes at its start, and the repeated events are dropped. */
function createCursor<Event extends ModuleEvent>(from: Height | undefined, ofModules: ModuleEvents<Event> | undefined) {
  let last = { height: 0, order: 0 };
  const place = {
    next: from,
    /** When `next` last changed. */
    movedMs: performance.now(),
    /** Whether any node has sent anything. */
    hasWorked: false,
    /** Undefined: the event was yielded before, or only reports the node's progress. */
    take(json: JsonObject): ChainEvent | Event | undefined {
      place.hasWorked = true;
      const height = integerOf(json.height);
      if (height === undefined) return undefined;
      const before = place.next;
      if (json.type === "block" || json.type === "upTo") place.next = (height + 1) as Height;
      else if (place.next === undefined || height > place.next) place.next = height as Height;
      if (place.next !== before) place.movedMs = performance.now();
      const { event, order = 0 } = eventOf(json, ofModules) ?? {};
      if (event === undefined || height < last.height || (height === last.height && order <= last.order)) return undefined;
      last = { height, order };
      return event;
    },
  };
  return place;
}

/** No block has as many transactions. */
const AFTER_RECEIPTS = 2 ** 20;
const AFTER_MODULES = 2 ** 40;

/** `order` sorts the events of a height. */
function eventOf<Event extends ModuleEvent>(
  json: JsonObject,
  ofModules: ModuleEvents<Event> | undefined,
): { readonly event: ChainEvent | Event; readonly order: number } | undefined {
  const event = streamed.read(json);
  if (event?.type === "receipt") return { event: { ...event, codeName: event.codeName ?? `code ${event.code}` }, order: event.index };
  if (event !== undefined) return { event, order: event.type === "finality" ? AFTER_MODULES : AFTER_MODULES + 1 };
  const read = ofModules?.read(json);
  return read && { event: read.event, order: AFTER_RECEIPTS + read.rank };
}

export function pause(ms: number, signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", end);
      resolve();
    };
    const timer = setTimeout(end, ms);
    signal?.addEventListener("abort", end, { once: true });
    if (signal?.aborted === true) end();
  });
}
