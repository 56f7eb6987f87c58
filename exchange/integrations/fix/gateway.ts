/** The gateway: it listens, authenticates, and joins one session to the orders and the chain. Nothing leaves before it is on disk. */

import { createHash, timingSafeEqual } from "node:crypto";
import { once, setMaxListeners } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import { keepAccepting } from "../../../command/accepting.ts";
import { CommandFailure, messageOf } from "../../../command/failure.ts";
import type { FeeReserve } from "../orders/fee_reserve.ts";
import { OrderManager } from "../orders/manager.ts";
import type { Orders } from "../orders/orders.ts";
import type { Terms } from "../orders/terms.ts";
import type { Codec } from "./codec.ts";
import { Connection } from "./connection.ts";
import { DeadMansSwitch } from "./dead_mans_switch.ts";
import type { Message } from "./message.ts";
import type { Data, Order, Request } from "./order.ts";
import { OrderMessages } from "./orders.ts";
import { Session } from "./session.ts";
import { Store } from "./store.ts";
import { prepare } from "./terms.ts";
import type { DayOf } from "./trading_day.ts";
import type { FixVenue } from "./venue.ts";

export interface GatewayOptions {
  readonly venue: FixVenue;
  readonly reserves?: readonly FeeReserve[];
  readonly codec: Codec;
  readonly directory: string;
  readonly host: string;
  readonly port: number;
  readonly compId: string;
  readonly clientCompId: string;
  readonly password: string | undefined;
  readonly cancelOnDisconnect: boolean;
  readonly dayOf: DayOf;
  readonly limits: typeof LIMITS;
  readonly log: (line: string) => void;
}

/** FX8. `strangersMax` counts the connections that have not logged on, and `logonMs` is the time that they have. `timerMs` is
 *  that of FX15. */
export const LIMITS = { liveMax: 4_096, backlogMax: 100_000, keptMax: 100_000, strangersMax: 16, logonMs: 10_000, timerMs: 15_000 };

const TICK_MS = 100;
/** How long a gateway that stops waits for its cancels. */
const STOPPING_MS = 10_000;
/** Anybody can connect, so refusals must not fill the log. */
const REFUSAL_LOG_MS = 1_000;

export class Gateway {
  /** Rejects if the gateway has stopped by itself, as when its disk is full. */
  readonly failed: Promise<never>;
  readonly #options: GatewayOptions;
  readonly #store: Store;
  readonly #manager: OrderManager<Data>;
  readonly #orders: Orders<Data>;
  readonly #messages: OrderMessages;
  readonly #switch: DeadMansSwitch;
  readonly #server = createServer((socket) => this.#accept(socket));
  readonly #ending = new AbortController();
  readonly #failure = Promise.withResolvers<never>();
  /** When each was accepted, the oldest first. */
  readonly #strangers = new Map<Connection, number>();
  #active: { readonly connection: Connection; readonly session: Session } | undefined;
  #timer: ReturnType<typeof setInterval> | undefined;
  /** FX12: while the client is away for its daily reset, the time at which its orders are cancelled. */
  #cancelAtMs: number | undefined;
  #refusalLoggedMs = Number.NEGATIVE_INFINITY;

  /** Throws CommandFailure. */
  constructor(options: GatewayOptions) {
    const { venue, directory, compId, clientCompId, limits, log } = options;
    const identity = { chain: venue.chainId, key: venue.signer, owner: venue.owner, CompID: compId, "client's CompID": clientCompId };
    this.#options = options;
    this.#store = new Store({ directory, identity, keptMax: limits.keptMax });
    this.#manager = new OrderManager<Data>({
      store: this.#store,
      venue,
      reserves: options.reserves,
      liveMax: limits.liveMax,
      prepare: (order, request) => this.#prepare(order, request),
      onUpdate: (update) => this.#messages.report(update),
      onCommitted: () => this.#flush(),
      fail: (error) => this.#fail(error),
      log,
      signal: this.#ending.signal,
    });
    this.#orders = this.#manager.orders;
    this.#messages = new OrderMessages(this.#store, this.#orders);
    const watched = { manager: this.#manager, store: this.#store, venue, timerMs: limits.timerMs, log, signal: this.#ending.signal };
    this.#switch = new DeadMansSwitch({ ...watched, isEnabled: options.cancelOnDisconnect });
    this.failed = this.#failure.promise;
    setMaxListeners(0, this.#ending.signal);
  }

  /** Returns the port. If it throws, the gateway is closed. */
  async start(): Promise<number> {
    const { host, port, cancelOnDisconnect } = this.#options;
    try {
      // FX6: a crash has ended the last session too.
      if (cancelOnDisconnect) this.#store.atomically(() => this.#cancelOrders());
      await this.#manager.start();
      await once(this.#server.listen({ host, port }), "listening").catch((cause: unknown) => {
        throw new CommandFailure("environment", `cannot listen on ${host} port ${port}: ${messageOf(cause)}; see --host and --port`);
      });
    } catch (error) {
      this.close();
      throw error;
    }
    this.#server.on("error", (error) => this.#logRefusal(`a connection failed: ${error.message}`));
    keepAccepting(this.#server);
    this.#switch.run().catch((error) => this.#fail(error));
    this.#timer = setInterval(() => this.#guarded(() => this.#tick()), TICK_MS);
    return (this.#server.address() as AddressInfo).port;
  }

  /** Logs the client out, and waits a while for the cancels of FX6. Returns the number of orders that are still open or pending. */
  async stop(): Promise<number> {
    const { signal } = this.#ending;
    this.#stopListening();
    this.#guarded(() => this.#commit(() => this.#active?.session.logout("The gateway stops.")));
    if (this.#cancelAtMs !== undefined) this.#guarded(() => this.#commit(() => this.#cancelOrders()));
    const endMs = performance.now() + (this.#options.cancelOnDisconnect ? STOPPING_MS : 0);
    while (this.#orders.live.size > 0 && performance.now() < endMs && !signal.aborted) await pause(20);
    if (this.#orders.live.size === 0) await this.#clearTimers(endMs);
    this.close();
    return this.#orders.live.size;
  }

  /** Stops at once, and writes nothing more. */
  close(): void {
    if (this.#ending.signal.aborted) return;
    this.#ending.abort();
    clearInterval(this.#timer);
    this.#stopListening();
    this.#active?.connection.close("the gateway stops");
    this.#store.close();
  }

  /** FX15: they would end the orders of other programs. */
  async #clearTimers(endMs: number): Promise<void> {
    const late = pause(Math.max(0, endMs - performance.now()), undefined, { signal: this.#ending.signal });
    await Promise.race([this.#switch.renew(), late]).catch((error) => this.#fail(error));
  }

  async #prepare(order: Order, request: Request): Promise<Terms> {
    const terms = await prepare(this.#options.venue, order, request);
    if (terms.mode === "limit" || terms.mode === "postOnly") await this.#switch.cover(terms.subaccount);
    return terms;
  }

  #stopListening(): void {
    if (this.#server.listening) this.#server.close();
    for (const connection of this.#strangers.keys()) connection.close("the gateway stops");
  }

  #accept(socket: Socket): void {
    const connection: Connection = new Connection(socket, (reason) => this.#guarded(() => this.#noteClosed(connection, reason)));
    // The oldest goes, so that idle connections cannot keep the client out.
    const [oldest] = this.#strangers.keys();
    if (this.#strangers.size >= this.#options.limits.strangersMax) oldest?.close("too many connections have not logged on");
    this.#strangers.set(connection, performance.now());
    socket.on("data", (chunk: string) => this.#guarded(() => this.#read(connection, chunk)));
    socket.on("drain", () => this.#guarded(() => this.#flush()));
  }

  #read(connection: Connection, chunk: string): void {
    this.#commit(() => {
      for (const frame of connection.framesOf(chunk)) {
        const message = this.#options.codec.decode(frame);
        if (this.#active?.connection !== connection) this.#authenticate(connection, message);
        if (this.#active?.connection === connection) this.#active.session.receive(message);
      }
    });
  }

  /** FX10. A stranger gets no response: any message would use up a sequence number at one of the two ends. */
  #authenticate(connection: Connection, { type, fields }: Message): void {
    const { codec, compId, clientCompId, password, limits, dayOf, log } = this.#options;
    const digestOf = (text: string, encoding: "utf8" | "latin1") => createHash("sha256").update(text, encoding).digest();
    if (type !== "A") connection.close("its first message is no Logon");
    else if (fields.SenderCompID !== clientCompId || fields.TargetCompID !== compId)
      connection.close(`SenderCompID must be ${clientCompId} (--client-comp-id), and TargetCompID ${compId} (--comp-id)`);
    else if (password !== undefined && !timingSafeEqual(digestOf(password, "utf8"), digestOf(fields.Password ?? "", "latin1")))
      connection.close("its Password (554) is wrong");
    else if (this.#active !== undefined) connection.close("the session is logged on already");
    else {
      const onMessage = (message: Message, sentMs: number): void => this.#messages.receive(message, sentMs);
      const given = { store: this.#store, codec, compId, clientCompId, backlogMax: limits.backlogMax, dayOf, onMessage };
      const session = new Session({ ...given, onLogon: (logon) => this.#noteLogon(logon), log: (line) => this.#logRefusal(line) });
      this.#strangers.delete(connection);
      this.#active = { connection, session };
      log(`Logon of ${clientCompId} from ${connection.address}`);
    }
  }

  /** FX12: a client that goes on with its numbers had logged out for another reason. */
  #noteLogon({ isReset }: { readonly isReset: boolean }): void {
    if (isReset) this.#options.log("the sequence numbers start at 1");
    else if (this.#cancelAtMs !== undefined) this.#cancelOrders();
    this.#cancelAtMs = undefined;
  }

  #cancelOrders(): void {
    this.#cancelAtMs = undefined;
    this.#orders.abandon(this.#orders.live.values());
  }

  #noteClosed(connection: Connection, reason: string): void {
    if (this.#strangers.delete(connection)) this.#logRefusal(`refused ${connection.address}: ${reason}`);
    if (this.#active?.connection !== connection) return;
    const { cancelOnDisconnect, log } = this.#options;
    const { rolloverWaitMs } = this.#active.session;
    this.#active = undefined;
    log(`the session has ended: ${reason}`);
    if (!cancelOnDisconnect) return;
    if (rolloverWaitMs === undefined) this.#commit(() => this.#cancelOrders());
    else this.#cancelAtMs = performance.now() + rolloverWaitMs;
  }

  #tick(): void {
    for (const [connection, acceptedMs] of this.#strangers)
      if (performance.now() - acceptedMs > this.#options.limits.logonMs) connection.close("it sent no Logon in time");
    if (performance.now() >= (this.#cancelAtMs ?? Number.POSITIVE_INFINITY)) {
      this.#options.log("the client has not logged on again after the reset time, so its orders are cancelled");
      this.#commit(() => this.#cancelOrders());
    }
    this.#store.atomically(() => this.#active?.session.tick());
    this.#flush();
  }

  #commit(change: () => unknown): void {
    this.#ending.signal.throwIfAborted();
    this.#store.atomically(change);
    this.#flush();
  }

  /** Writes what the session has output, and then reports for as long as the socket takes them. */
  #flush(): void {
    if (this.#active === undefined) return;
    const { connection, session } = this.#active;
    do connection.write(session.takeOutput());
    while (connection.closedBecause === undefined && !connection.isFull && this.#store.atomically(() => session.outputReports()));
    if (session.endedBecause !== undefined) connection.close(session.endedBecause, { isOrderly: true });
  }

  #guarded(act: () => void): void {
    try {
      if (!this.#ending.signal.aborted) act();
    } catch (error) {
      this.#fail(error);
    }
  }

  #fail(error: unknown): void {
    if (this.#ending.signal.aborted) return;
    this.close();
    this.#failure.reject(error);
  }

  #logRefusal(line: string): void {
    if (performance.now() - this.#refusalLoggedMs < REFUSAL_LOG_MS) return;
    this.#refusalLoggedMs = performance.now();
    this.#options.log(line);
  }
}
