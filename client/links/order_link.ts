/** The SDK's end of an order link. It opens when a transaction needs it, and closes when it is idle (OL11). It waits while the node is
 *  busy (OL10). Whatever else goes wrong, it hands the transaction back, and the caller sends the same bytes over HTTP (OL9). It never
 *  signs, and never throws. */

import type { ChainId } from "../../types/ids.ts";
import {
  LINK_MESSAGE_BYTES_MAX,
  type LinkRecord,
  NUMBER_BYTES,
  RECORD_HEAD_BYTES,
  RECORD_TYPES,
  recordsIn,
  transactionsMessageOf,
} from "../../types/rpc/order_link.ts";
import { ALWAYS_READ_BYTES_MAX } from "../../types/rpc/transactions.ts";
import { openWebSocket } from "../loopback.ts";
import { atTurnEnd } from "../submissions.ts";
import type { LinkOutcome, LinkSending } from "./outcome.ts";
import { helloOf, type PushedPrices, pricesOf, refusalIn, resultOf } from "./records.ts";
import { SendWindow } from "./send_window.ts";

/** All in ms. */
export const LINK_TIMES = {
  /** Transactions wait this long for the first opening. They never wait for a later one. */
  firstWaitMs: 500,
  openingMsMax: 2_000,
  /** After a failure the link is not opened for a pause that doubles between these. */
  pauseMsMin: 500,
  pauseMsMax: 60_000,
  /** A node sends something every 5 s. */
  silenceMsMax: 15_000,
  idleMs: 30_000,
  /** For a socket that keeps its process alive. */
  holdingIdleMs: 250,
  sweepMs: 25,
};

interface Order {
  readonly bytes: Uint8Array;
  readonly lane: Lane;
  readonly startMs: number;
  readonly endMs: number;
  readonly signal: AbortSignal | undefined;
  readonly resolve: (outcome: LinkOutcome) => void;
  isSent: boolean;
  isSettled: boolean;
}

type Lane = keyof Connection["windows"];

/** One socket, from its opening to its end. */
interface Connection {
  readonly socket: WebSocket;
  readonly startMs: number;
  /** A node admits each lane by itself (W6, W7). */
  readonly windows: Readonly<Record<"open" | "sealed" | "urgent", SendWindow<Order>>>;
  /** By number, until the node has answered. */
  readonly sent: Map<number, Order>;
  /** Undefined until the node's hello. */
  openMax: number | undefined;
  nextNumber: number;
  receivedMs: number;
  /** When the last result came. */
  resultMs: number;
  prices?: PushedPrices | undefined;
  outgoing: Uint8Array[];
  outgoingBytes: number;
}

const [UNSENT, IN_DOUBT, LATE] = [{ type: "unsent" }, { type: "inDoubt" }, { type: "late" }] as const;
const LANES: readonly Lane[] = ["open", "sealed", "urgent"];
/** Of the node's bound, this part is kept for priority transactions. */
const PRIORITY_PART = 1 / 16;
const RETRY_AFTER_MS = 50;
/** The first byte of an open transaction. */
const OPEN_VERSION = 1;
const UNREF = Symbol.for("nodejs.unref");

export class OrderLink {
  readonly #url: string;
  readonly #chainId: () => ChainId | undefined;
  readonly #times: typeof LINK_TIMES;
  /** Those without an outcome, sent or not. */
  readonly #orders = new Set<Order>();
  #connection: Connection | undefined;
  /** Until then transactions wait for the socket to open. */
  #waitEndsMs: number | undefined;
  #pauseMs = 0;
  #pauseEndsMs = 0;
  #sweeping: ReturnType<typeof setInterval> | undefined;
  #idle: ReturnType<typeof setTimeout> | undefined;

  constructor(given: { readonly url: string; readonly chainId: () => ChainId | undefined; readonly times?: typeof LINK_TIMES }) {
    this.#url = given.url;
    this.#chainId = given.chainId;
    this.#times = given.times ?? LINK_TIMES;
  }

  /** Undefined while the link is closed. */
  get prices(): PushedPrices | undefined {
    return this.#connection?.prices;
  }

  /** Undefined: the link cannot take it now. */
  send(bytes: Uint8Array, { patienceMs, isUrgent, signal }: LinkSending): Promise<LinkOutcome> | undefined {
    const nowMs = performance.now();
    if (signal?.aborted === true || RECORD_HEAD_BYTES + bytes.length > LINK_MESSAGE_BYTES_MAX) return undefined;
    this.#waitEndsMs ??= nowMs + this.#times.firstWaitMs;
    const connection = this.#connection ?? this.#open(nowMs);
    if (connection === undefined) return undefined;
    clearTimeout(this.#idle);
    this.#sweeping ??= setInterval(() => this.#sweep(), this.#times.sweepMs);
    if (connection.openMax === undefined && nowMs >= this.#waitEndsMs) return undefined;
    const lane = bytes[0] !== OPEN_VERSION ? "sealed" : isUrgent === true ? "urgent" : "open";
    return new Promise((resolve) => {
      const order = { bytes, lane, startMs: nowMs, endMs: nowMs + patienceMs, signal, resolve, isSent: false, isSettled: false } as const;
      this.#orders.add(order);
      connection.windows[lane].add(order);
      this.#sendDue(connection, lane, nowMs);
    });
  }

  #open(nowMs: number): Connection | undefined {
    if (nowMs < this.#pauseEndsMs) return undefined;
    let socket: WebSocket;
    try {
      socket = openWebSocket(this.#url);
    } catch {
      // A page over HTTPS may not open `ws:`, and Deno may lack the permission.
      this.#pause();
      return undefined;
    }
    const windows = { open: new SendWindow<Order>(), sealed: new SendWindow<Order>(), urgent: new SendWindow<Order>() };
    const counts = { openMax: undefined, nextNumber: 0, resultMs: 0, outgoing: [], outgoingBytes: 0 };
    const connection: Connection = { socket, windows, sent: new Map(), startMs: nowMs, receivedMs: nowMs, ...counts };
    socket.binaryType = "arraybuffer";
    socket.onmessage = ({ data }) => this.#read(connection, data);
    socket.onclose = () => this.#fail(connection);
    socket.onerror = () => this.#fail(connection);
    this.#connection = connection;
    return connection;
  }

  #sendDue(connection: Connection, lane: Lane, nowMs: number): void {
    const { sent, openMax = 0 } = connection;
    while (sent.size < (lane === "urgent" ? openMax : (1 - PRIORITY_PART) * openMax)) {
      const order = connection.windows[lane].take(nowMs);
      if (order === undefined) return;
      const size = RECORD_HEAD_BYTES + order.bytes.length;
      // W2: a busy node refuses a longer message unread.
      if (connection.outgoingBytes + size > ALWAYS_READ_BYTES_MAX) flush(connection);
      if (connection.outgoing.push(order.bytes) === 1) atTurnEnd(() => flush(connection));
      connection.outgoingBytes += size;
      order.isSent = true;
      sent.set(connection.nextNumber, order);
      connection.nextNumber = (connection.nextNumber + 1) >>> 0;
    }
  }

  #read(connection: Connection, data: unknown): void {
    if (connection !== this.#connection) return;
    const view = data instanceof ArrayBuffer ? new DataView(data) : undefined;
    const records = view && recordsIn(view, Number.POSITIVE_INFINITY);
    if (view === undefined || records === undefined) return this.#fail(connection);
    const nowMs = performance.now();
    connection.receivedMs = nowMs;
    const isFirst = connection.openMax === undefined;
    if (isFirst && !this.#greet(connection, view, records[0])) return this.#fail(connection);
    for (const record of records) {
      if (record.type === RECORD_TYPES.prices) connection.prices = pricesOf(view, record, connection.prices);
      else this.#settle(connection, view, record);
    }
    if (isFirst) this.#sendInOrder(connection, nowMs);
    else for (const lane of LANES) this.#sendDue(connection, lane, nowMs);
  }

  /** FE6: a cancel must not overtake the order before it, so what has waited for the hello goes in the order of the calls. */
  #sendInOrder(connection: Connection, nowMs: number): void {
    for (const lane of LANES) connection.windows[lane].clear();
    for (const order of this.#orders) {
      connection.windows[order.lane].add(order);
      this.#sendDue(connection, order.lane, nowMs);
    }
  }

  #greet(connection: Connection, view: DataView, record: LinkRecord | undefined): boolean {
    const hello = record?.type === RECORD_TYPES.hello ? helloOf(view, record) : undefined;
    if (hello === undefined || hello.chainId !== this.#chainId() || hello.openMax === 0) return false;
    connection.openMax = hello.openMax;
    this.#waitEndsMs = 0;
    // OL11: from now on only the sweep's timer keeps the process alive, and it runs only while transactions are open.
    (connection.socket as { [UNREF]?: () => void })[UNREF]?.();
    return true;
  }

  /** Records of other types, and of unknown numbers, are skipped. */
  #settle(connection: Connection, view: DataView, record: LinkRecord): void {
    const { type, start, end } = record;
    const isOutcome = type === RECORD_TYPES.result || type === RECORD_TYPES.refused || type === RECORD_TYPES.dropped;
    const number = isOutcome && end - start >= NUMBER_BYTES ? view.getUint32(start, true) : -1;
    const order = connection.sent.get(number);
    if (order === undefined) return;
    connection.sent.delete(number);
    this.#pauseMs = 0;
    if (type === RECORD_TYPES.result) connection.resultMs = connection.receivedMs;
    const window = connection.windows[order.lane];
    const refusal = type === RECORD_TYPES.refused ? refusalIn(view, record) : undefined;
    if (refusal !== undefined) order.isSent = false;
    const untilMs = connection.receivedMs + (refusal?.retryAfterMs ?? RETRY_AFTER_MS);
    // A priority transaction that is refused must not hold up the next one, which may be admitted.
    if (refusal?.code === "busy" && order.lane !== "urgent" && untilMs < order.endMs) return window.noteBusy(order, { untilMs });
    window.noteAnswered();
    this.#resolve(order, type === RECORD_TYPES.result ? resultOf(view, record) : undefined);
  }

  #resolve(order: Order, outcome?: LinkOutcome): void {
    order.isSettled = true;
    this.#orders.delete(order);
    order.resolve(outcome ?? (order.isSent ? IN_DOUBT : UNSENT));
  }

  #sweep(): void {
    const [connection, times, nowMs] = [this.#connection as Connection, this.#times, performance.now()];
    const isOpen = connection.openMax !== undefined;
    if (isOpen ? nowMs - connection.receivedMs > times.silenceMsMax : nowMs - connection.startMs > times.openingMsMax)
      return this.#fail(connection);
    const hasWaitEnded = !isOpen && nowMs >= (this.#waitEndsMs ?? 0);
    let isStuck = false;
    for (const order of this.#orders) {
      if (hasWaitEnded || order.signal?.aborted === true) this.#resolve(order);
      else if (nowMs >= order.endMs) {
        isStuck ||= order.isSent && connection.resultMs < order.startMs;
        this.#resolve(order, order.isSent ? LATE : UNSENT);
      }
    }
    // OL9: behind a gateway or a load balancer, only a new link reaches another node.
    if (isStuck) return this.#fail(connection);
    for (const lane of LANES) {
      connection.windows[lane].prune();
      this.#sendDue(connection, lane, nowMs);
    }
    if (isOpen && this.#orders.size === 0) this.#rest(connection);
  }

  /** OL11. Deno, and Node before it could unreference a WebSocket, run for as long as one is open. */
  #rest(connection: Connection): void {
    this.#stopTimers();
    const holdsProcess = "process" in globalThis && !(UNREF in connection.socket);
    this.#idle = setTimeout(() => this.#close(connection), holdsProcess ? this.#times.holdingIdleMs : this.#times.idleMs);
    (this.#idle as { unref?: () => void }).unref?.();
  }

  #fail(connection: Connection): void {
    if (connection !== this.#connection) return;
    this.#pause();
    this.#close(connection);
  }

  #pause(): void {
    this.#pauseMs = Math.min(this.#times.pauseMsMax, Math.max(this.#times.pauseMsMin, 2 * this.#pauseMs));
    this.#pauseEndsMs = performance.now() + this.#pauseMs;
    this.#waitEndsMs = 0;
  }

  #close(connection: Connection): void {
    this.#connection = undefined;
    this.#stopTimers();
    connection.outgoing = [];
    connection.socket.close();
    for (const order of this.#orders) this.#resolve(order);
  }

  #stopTimers(): void {
    clearInterval(this.#sweeping);
    clearTimeout(this.#idle);
    this.#sweeping = undefined;
  }
}

function flush(connection: Connection): void {
  const { socket, outgoing } = connection;
  connection.outgoing = [];
  connection.outgoingBytes = 0;
  if (outgoing.length > 0 && socket.readyState === socket.OPEN) socket.send(transactionsMessageOf(outgoing));
}
