/** What the simulated clients of all modules share: keys, client numbers, pauses, fee offers, sending and the chain's time. */

import type { Ledger } from "../../ledger/ledger.ts";
import { Height } from "../../types/ids.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import type { TraceEvent } from "../trace/events.ts";
import { createStream, type Stream } from "../trace/streams.ts";
import { type Actor, actorOf, feeOf } from "../workload/genesis.ts";
import type { WorkloadContext } from "../workload/module_workload.ts";
import { sealOperations } from "../workload/sealed_workload.ts";
import { type Changes, type Composed, compose } from "../workload/sending.ts";
import type { Outcome } from "../workload/simulated_client.ts";
import { ChangingKeys } from "./changing_keys.ts";
import { isCombined, type WorkloadKeys } from "./declared.ts";
import { namesModule } from "./named.ts";

export interface ClientOptions {
  /** They get consecutive client numbers. Any other actor gets the next number when it first sends. */
  readonly actors?: readonly Actor[];
  /** While so many transactions of the whole run have no outcome, `hasRoom` is false. */
  readonly openMax?: number;
  /** With congestion fees, transactions offer so many times the fixed fee. If absent, they offer what ordinary traffic does. */
  readonly congestionFactor?: number;
  /** Otherwise a few transactions expire within some blocks. */
  readonly neverExpires?: boolean;
  /** Defaults to a number that follows from the module's id, and that no other module has. */
  readonly firstClient?: number;
  /** Defaults to the module's name. */
  readonly streamName?: string;
}

/** `codes` are the results of the operations. There are none unless the transaction became final. */
export type Done = Outcome & { readonly codes: readonly number[] };

type Slots = readonly Operation[];
type Act = (atUs: number) => void;
type OnDone = (done: Done) => void;

/** An expiry height that no run reaches. */
export const LATE = Height.of(10_000_000);
const FIRST_DERIVED_CLIENT = 100_000;
const CLIENTS_PER_MODULE = 1_000;
const KEY_CHANGE_PAUSE_US_MAX = 4_000_000;

/** The same accounts for the same seed and name, so that genesis and traffic agree on them. */
export function actorsFrom({ scenario, ed25519 }: WorkloadKeys, name: string, count: number): readonly [Actor, ...Actor[]] {
  const stream = createStream(scenario.seed, name);
  return Array.from({ length: count }, () => actorOf(ed25519, stream.bytes(32))) as [Actor, ...Actor[]];
}

/** The ledger of the node that is furthest ahead. Undefined on real processes, and while all nodes are down. */
export const newestLedgerOf = ({ nodes }: WorkloadContext): Ledger | undefined =>
  nodes?.keys.flatMap((_, node) => (nodes.applicationOf(node) as Ledger | undefined) ?? []).sort((a, b) => b.height - a.height)[0];

export function clientsOf(context: WorkloadContext, { id, name }: Pick<ModuleApi, "id" | "name">, options: ClientOptions): Clients {
  return new Clients(context, { firstClient: FIRST_DERIVED_CLIENT + CLIENTS_PER_MODULE * id, streamName: name, ...options });
}

type Settings = ClientOptions & Required<Pick<ClientOptions, "firstClient" | "streamName">>;

export class Clients {
  readonly stream: Stream;
  readonly #context: WorkloadContext;
  readonly #settings: Settings;
  readonly #actors: Actor[];
  #keys: ChangingKeys | undefined;
  #newestBlock = { timeMs: 0, atUs: 0 };

  constructor(context: WorkloadContext, settings: Settings) {
    this.stream = createStream(context.scenario.seed, settings.streamName);
    this.#context = context;
    this.#settings = settings;
    this.#actors = [...(settings.actors ?? [])];
  }

  get hasRoom(): boolean {
    return this.#context.workload.simulatedClient.openCount < (this.#settings.openMax ?? Number.POSITIVE_INFINITY);
  }

  /** Whether the chain has a key for encrypted transactions by now. */
  get canSeal(): boolean {
    return this.#context.sealed?.key !== undefined;
  }

  /** The time of the newest block that `observe` has seen, or 0. */
  get blockTimeMs(): number {
    return this.#newestBlock.timeMs;
  }

  /** CW3: does nothing if the workload has ended by then. */
  at(atUs: number, act: Act): void {
    if (atUs < this.#context.endsAtUs()) this.#context.workload.simulatedClient.later(atUs, () => act(atUs));
  }

  /** Acts once, after a random pause. */
  after(fromUs: number, pauseUsMax: number, act: Act): void {
    this.at(fromUs + this.stream.between(1, pauseUsMax), act);
  }

  /** Acts again and again with random pauses, and skips a turn unless `hasRoom`. */
  repeat(fromUs: number, pauseUsMax: number, act: Act): void {
    this.after(fromUs, pauseUsMax, (atUs) => {
      this.repeat(atUs, pauseUsMax, act);
      if (this.hasRoom) act(atUs);
    });
  }

  /** AK18: on a simulated chain with `rekey`, these actors change their keys again and again. Returns them as they sign outside
   *  transactions. A run of all modules leaves that out, since its scripts sign with first keys. */
  changeKeys(actors: readonly Actor[]): readonly Actor[] {
    const [context, { stream }] = [this.#context, this];
    if (context.nodes === undefined || !namesModule(context.scenario, "rekey") || isCombined(context.scenario)) return actors;
    const keys = new ChangingKeys(context, { stream, newestLedger: () => newestLedgerOf(context) });
    this.#keys = keys;
    for (const actor of actors) this.repeat(0, KEY_CHANGE_PAUSE_US_MAX, (atUs) => this.send(actor, keys.changeOf(actor), atUs));
    return actors.map((actor) => keys.add(actor));
  }

  /** Signs and submits one transaction, and follows it until it has an outcome. */
  send(actor: Actor, slots: Slots, atUs: number, onDone?: OnDone): Composed {
    const composed = this.compose(actor, slots);
    this.#context.workload.simulatedClient.send({ client: this.numberOf(actor), ...composed, onDone: withCodes(onDone) }, atUs);
    return composed;
  }

  /** As `send`, through the encrypted mempool. Does nothing unless `canSeal`. */
  seal(actor: Actor, slots: Slots, atUs: number, onDone?: OnDone): void {
    const { sealed, workload } = this.#context;
    if (sealed?.key === undefined) return;
    const validator = workload.simulatedClient.pickValidator(atUs);
    sealOperations(sealed, slots, { client: this.numberOf(actor), actor, fee: this.feeOf(slots), atUs, validator }, withCodes(onDone));
  }

  /** For a client that submits in a way of its own. */
  compose(actor: Actor, slots: Slots, changes: Changes = {}): Composed {
    const { congestionFactor, neverExpires } = this.#settings;
    return compose(this.#context.workload, this.#keys?.senderOf(actor) ?? actor, slots, {
      ...(congestionFactor !== undefined && { feeMax: BigInt(this.feeOf(slots)) }),
      ...(neverExpires === true && { expiryHeight: LATE }),
      ...changes,
    });
  }

  numberOf(actor: Actor): number {
    if (!this.#actors.includes(actor)) this.#actors.push(actor);
    return this.#settings.firstClient + this.#actors.indexOf(actor);
  }

  /** Only `timeMsAt` and `blockTimeMs` need it. */
  observe(event: TraceEvent): void {
    const timeMs = event.type === "saved" ? event.durable.blocks.at(-1)?.block.header.timeMs : undefined;
    if (timeMs !== undefined && timeMs > this.#newestBlock.timeMs) this.#newestBlock = { timeMs, atUs: event.atUs };
  }

  /** The chain's time, estimated from the newest block. */
  timeMsAt(atUs: number): number {
    const { timeMs, atUs: seenUs } = this.#newestBlock;
    return timeMs + Math.floor((atUs - seenUs) / 1_000);
  }

  /** What a transaction with these operations offers. */
  feeOf(slots: Slots): number {
    const { scenario, workload } = this.#context;
    return (namesModule(scenario, "fees") ? (this.#settings.congestionFactor ?? 1) : 1) * feeOf(workload.gasOf(slots));
  }
}

const withCodes = (onDone: OnDone | undefined) =>
  onDone && ((outcome: Outcome): void => onDone({ ...outcome, codes: outcome.type === "final" ? outcome.operationCodes : [] }));
