/** Drives the signer's machine with real connections and a real record. RS3: a turn steps through the messages that have arrived, syncs
 *  their changes once, and only then sends what depends on them. RS8: votes and proposals go ahead of the other requests. A turn takes
 *  a bounded number from each connection, so that no node delays the other for long. */

import { setImmediate } from "node:timers";
import type { SignerChange, SignerEffect, SignerInput, SignerMachine, VotedBlock } from "../../engine/signer/interface.ts";
import { isBallotRequest, type ToSigner } from "../../types/signer/messages.ts";
import type { Channel, ChannelMessage } from "./channel.ts";
import { type ConnectionHandlers, type ListenerOptions, listen } from "./listener.ts";
import { readToSigner, sendToNode } from "./wire.ts";

const TICK_MS = 50;
const ORDERED_PER_TURN = 16;
const OTHERS_PER_TURN = 8;
/** Beyond so many waiting messages, a connection is not read. */
const QUEUED_MAX = 512;
/** A node has one connection, and one for each command that is running. */
const CONNECTIONS_PER_NODE_MAX = 8;
/** Longer than any lease. */
const IDLE_MS = 90_000;
/** The same warning is logged at most so often. */
const WARNING_MS = 10_000;

const NODE_TOO_OLD = "the node runs a release that is too old for this signer; upgrade the node";

export type SignerLog = (level: "info" | "warn", message: string, fields?: Readonly<Record<string, unknown>>) => void;

/** What the steps of one turn give to store. */
export interface SignerWrite {
  readonly blocks: readonly VotedBlock[];
  readonly changes: readonly SignerChange[];
  readonly droppedBlocks: number;
}

export interface SignerServerOptions extends Pick<ListenerOptions, "host" | "port" | "chainId" | "own"> {
  readonly nodes: readonly { readonly name: string; readonly key: Uint8Array }[];
  readonly machine: SignerMachine;
  /** Returns when the blocks and the changes are synced. */
  readonly save: (write: SignerWrite) => void;
  readonly log: SignerLog;
}

export interface SignerServer {
  readonly address: string;
  /** Resolves to the error that has ended the server, such as a failed write. Nothing was sent after it. */
  readonly failure: Promise<unknown>;
  close(): void;
}

export async function serveSigner(options: SignerServerOptions): Promise<SignerServer> {
  const { promise: failure, resolve: fail } = Promise.withResolvers<unknown>();
  const driver = new Driver(options, (error) => {
    close();
    fail(error);
  });
  const listener = await listen({
    ...options,
    nodeKeys: options.nodes.map(({ key }) => key),
    onAdmitted: (channel, node) => driver.admit(channel, node),
    onRefused: (what) =>
      driver.warn(`refused a connection ${what.key ? "whose key is not in signer.json" : "for another key, chain or release"}`, what),
  });
  const ticks = setInterval(() => driver.turn({ isTick: true }), TICK_MS);
  function close(): void {
    clearInterval(ticks);
    listener.close();
    driver.close();
  }
  return { address: listener.address, failure, close };
}

interface Connection {
  readonly number: number;
  readonly node: number;
  readonly channel: Channel;
  /** Everything whose order matters, and then the other requests. */
  readonly ordered: ToSigner[];
  readonly others: ToSigner[];
  heardMs: number;
  /** RS21: a node that reports before it has done so is too old. */
  hasSaidHello: boolean;
}

class Driver {
  readonly #options: SignerServerOptions;
  readonly #onFailure: (error: unknown) => void;
  readonly #connections = new Map<number, Connection>();
  readonly #warnedMs = new Map<string, number>();
  #lastNumber = 0;
  #isTurnDue = false;
  #isClosed = false;

  constructor(options: SignerServerOptions, onFailure: (error: unknown) => void) {
    this.#options = options;
    this.#onFailure = onFailure;
  }

  admit(channel: Channel, node: number): ConnectionHandlers {
    const own = [...this.#connections.values()].filter((each) => each.node === node && !each.channel.isClosed);
    if (own.length >= CONNECTIONS_PER_NODE_MAX) own[0]?.channel.close("too many connections");
    const fresh = { ordered: [], others: [], heardMs: performance.now(), hasSaidHello: false };
    const connection: Connection = { number: ++this.#lastNumber, node, channel, ...fresh };
    this.#connections.set(connection.number, connection);
    this.#options.log("info", "connected", { node: this.#nameOf(connection) });
    return {
      onMessage: (message) => this.#receive(connection, message),
      onClosed: (reason) => {
        this.#options.log("info", "disconnected", { node: this.#nameOf(connection), reason });
        this.#scheduleTurn();
      },
    };
  }

  turn({ isTick }: { readonly isTick: boolean }): void {
    if (this.#isClosed) return;
    try {
      const connections = [...this.#connections.values()];
      this.#run([...connections.flatMap((each) => this.#takeOrdered(each)), ...(isTick ? [{ type: "tick" } as const] : [])]);
      // Only behind everything else of their connection, so that a list never overtakes the boundary proof of its epoch.
      const unhurried = connections.filter(({ ordered }) => ordered.length === 0);
      this.#run(unhurried.flatMap((each) => each.others.splice(0, OTHERS_PER_TURN).map((message) => inputOf(each, message))));
      for (const { channel, ordered, others, heardMs } of connections) {
        if (performance.now() - heardMs > IDLE_MS) channel.close("it was silent");
        channel.hold(ordered.length + others.length > QUEUED_MAX);
        if (ordered.length + others.length > 0) this.#scheduleTurn();
      }
    } catch (error) {
      this.#onFailure(error);
    }
  }

  warn(message: string, fields: Readonly<Record<string, unknown>>): void {
    const nowMs = performance.now();
    if (nowMs - (this.#warnedMs.get(message) ?? Number.NEGATIVE_INFINITY) < WARNING_MS) return;
    this.#warnedMs.set(message, nowMs);
    this.#options.log("warn", message, fields);
  }

  close(): void {
    this.#isClosed = true;
    for (const { channel } of this.#connections.values()) channel.close("the signer is stopping");
  }

  #receive(connection: Connection, received: ChannelMessage): void {
    const { channel, ordered, others } = connection;
    const message = readToSigner(received);
    connection.heardMs = performance.now();
    if (message === undefined) channel.close("a message is malformed");
    else if (message.type === "hello") connection.hasSaidHello = true;
    else if (message.type === "report" && !connection.hasSaidHello) this.#refuseOldNode(connection);
    else if (message.type === "malformed")
      sendToNode(channel, { type: "signed", id: message.id, result: { ok: false, refusal: "malformed" } });
    else (message.type === "sign" && !isBallotRequest(message.request) ? others : ordered).push(message);
    if (ordered.length + others.length > QUEUED_MAX) channel.hold(true);
    this.#scheduleTurn();
  }

  #refuseOldNode(connection: Connection): void {
    this.warn(NODE_TOO_OLD, { node: this.#nameOf(connection) });
    connection.channel.close(NODE_TOO_OLD);
  }

  /** A closed connection's last messages still count, since one of them may be a stop. */
  #takeOrdered(connection: Connection): SignerInput[] {
    const inputs = connection.ordered.splice(0, ORDERED_PER_TURN).map((message) => inputOf(connection, message));
    if (!connection.channel.isClosed || connection.ordered.length > 0) return inputs;
    connection.others.length = 0;
    this.#connections.delete(connection.number);
    return [...inputs, { type: "closed", connection: connection.number }];
  }

  #run(inputs: readonly SignerInput[]): void {
    const steps = inputs.map((input) => this.#options.machine.step(input, performance.now()));
    const effects = steps.flatMap((step) => step.effects);
    const changes = steps.flatMap(({ change }) => change ?? []);
    const blocks = steps.flatMap(({ block }) => block ?? []);
    const droppedBlocks = steps.reduce((sum, step) => sum + step.droppedBlocks, 0);
    const waits = (effect: SignerEffect): boolean => effect.type === "send" && effect.awaitsSync;
    for (const effect of effects) if (!waits(effect)) this.#perform(effect);
    if (blocks.length + changes.length + droppedBlocks > 0) this.#options.save({ blocks, changes, droppedBlocks });
    for (const effect of effects) if (waits(effect)) this.#perform(effect);
  }

  #perform(effect: SignerEffect): void {
    const connection = this.#connections.get(effect.connection);
    if (connection === undefined) return;
    if (effect.type === "close") {
      connection.channel.close("a newer connection has replaced it");
      return;
    }
    const { message } = effect;
    const node = this.#nameOf(connection);
    sendToNode(connection.channel, message);
    if (message.type === "granted") this.#options.log("info", "granted the lease", { node, lease: message.grant.lease });
    if (message.type === "revoked") this.#options.log("warn", "took the lease back", { node, lease: message.lease });
    if (message.type === "signed" && !message.result.ok) this.warn(`refused to sign: ${message.result.refusal}`, { node });
  }

  #scheduleTurn(): void {
    if (this.#isTurnDue || this.#isClosed) return;
    this.#isTurnDue = true;
    setImmediate(() => {
      this.#isTurnDue = false;
      this.turn({ isTick: false });
    });
  }

  #nameOf({ node }: Connection): string | undefined {
    return this.#options.nodes[node]?.name;
  }
}

function inputOf({ number, node }: Connection, message: ToSigner): SignerInput {
  return { type: "message", connection: number, node, message };
}
