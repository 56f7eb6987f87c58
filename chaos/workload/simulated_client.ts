/** CW1, CW2 The simulated client submits a transaction to one validator at a time. It tries another after silence, a temporary refusal
 *  or a long wait, until the transaction is final, refused for good or expired. Copies and invalid bytes are sent once and not tracked.
 *  The client trusts honest validators about finality and refusals, where a real client would check a proof or ask several. */

import type { Refusal } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import type { Height, TransactionHash } from "../../types/ids.ts";
import type { TraceEvent, TraceEventOf } from "../trace/events.ts";
import type { Stream } from "../trace/streams.ts";
import { createAgenda } from "./agenda.ts";
import { isAboutNode, isAlreadyHeld } from "./refusals.ts";

export interface Submission {
  readonly client: number;
  readonly validator: number;
  readonly bytes: Uint8Array;
}

export type Outcome =
  | { readonly type: "final"; readonly atUs: number; readonly code: number; readonly operationCodes: readonly number[] }
  | { readonly type: "refused"; readonly atUs: number; readonly code: string }
  | { readonly type: "expired"; readonly atUs: number };

export interface Order {
  readonly client: number;
  readonly bytes: Uint8Array;
  readonly hash: TransactionHash;
  readonly expiryHeight: Height;
  /** The first validator to ask. Defaults to a random one. */
  readonly validator?: number | undefined;
  /** The client gives up after this many temporary refusals; by default it never does. A full pool does not count, because it says
   *  nothing about the transaction. */
  readonly refusalsMax?: number;
  readonly onDone?: ((outcome: Outcome) => void) | undefined;
}

export interface SimulatedClient {
  readonly nextDueUs: number | undefined;
  /** The number of transactions without an outcome. */
  readonly openCount: number;
  /** True if no transaction is open and none is planned. */
  readonly isIdle: boolean;
  readonly finalHeight: number;
  /** Beyond `countMax`, submissions stay due. */
  due(nowUs: number, countMax?: number): readonly Submission[];
  observe(event: TraceEvent): void;
  /** Submits a transaction and tracks it until it has an outcome. */
  send(order: Order, atUs: number): void;
  /** Hands bytes to one validator and forgets them. */
  sendOnce(copy: { readonly client: number; readonly bytes: Uint8Array; readonly validator?: number }, atUs: number): void;
  later(atUs: number, act: () => void): void;
  pickValidator(nowUs: number): number;
}

export const RESPONSE_WITHIN_US = 2_000_000;
const FINAL_WITHIN_US = 4_000_000;
const FINAL_WITHIN_US_MAX = 15_000_000;
const RETRY_US: readonly [number, number] = [200_000, 1_200_000];
/** Clients avoid a validator that did not answer for this long. */
const AVOIDED_US = 5_000_000;

interface Ticket {
  readonly order: Order;
  validator: number;
  state: "new" | "asked" | "accepted" | "waiting" | "done";
  /** Identifies its current entry in the agenda. Other entries are stale. */
  wake: number;
  refusals: number;
  patienceUs: number;
}

type Plan = { readonly type: "wake"; readonly ticket: Ticket; readonly wake: number } | { readonly type: "act"; readonly act: () => void };

export function createSimulatedClient(options: {
  readonly validators: number;
  readonly byzantineValidators: ReadonlySet<number>;
  readonly stream: Stream;
}): SimulatedClient {
  return new WorkloadClient(options);
}

class WorkloadClient implements SimulatedClient {
  readonly #stream: Stream;
  readonly #byzantineValidators: ReadonlySet<number>;
  readonly #agenda = createAgenda<Plan>();
  readonly #open = new Map<TransactionHash, Ticket>();
  readonly #avoidedUntilUs: number[];
  #outgoing: Submission[] = [];
  #finalHeight = 0;
  #plannedActs = 0;

  constructor(options: { readonly validators: number; readonly byzantineValidators: ReadonlySet<number>; readonly stream: Stream }) {
    assert(options.validators > 0, "clients have somebody to ask");
    this.#stream = options.stream;
    this.#byzantineValidators = options.byzantineValidators;
    this.#avoidedUntilUs = new Array<number>(options.validators).fill(0);
  }

  get nextDueUs(): number | undefined {
    return this.#agenda.nextUs;
  }

  get openCount(): number {
    return this.#open.size;
  }

  get isIdle(): boolean {
    return this.#open.size === 0 && this.#plannedActs === 0;
  }

  get finalHeight(): number {
    return this.#finalHeight;
  }

  due(nowUs: number, countMax = Number.POSITIVE_INFINITY): readonly Submission[] {
    while (this.#outgoing.length < countMax) {
      const plan = this.#agenda.take(nowUs);
      if (plan === undefined) break;
      if (plan.type === "act") {
        this.#plannedActs -= 1;
        plan.act();
      } else if (plan.wake === plan.ticket.wake && plan.ticket.state !== "done") this.#ask(plan.ticket, nowUs);
    }
    const submissions = this.#outgoing;
    this.#outgoing = [];
    return submissions;
  }

  send(order: Order, atUs: number): void {
    if (this.#open.has(order.hash)) return;
    const ticket: Ticket = { order, validator: -1, state: "new", wake: 0, refusals: 0, patienceUs: FINAL_WITHIN_US };
    this.#open.set(order.hash, ticket);
    this.#wakeAt(ticket, atUs);
  }

  sendOnce(copy: { readonly client: number; readonly bytes: Uint8Array; readonly validator?: number }, atUs: number): void {
    const { client, bytes } = copy;
    this.later(atUs, () => {
      this.#outgoing.push({ client, bytes, validator: copy.validator ?? this.pickValidator(atUs) });
    });
  }

  later(atUs: number, act: () => void): void {
    this.#plannedActs += 1;
    this.#agenda.add(atUs, { type: "act", act });
  }

  pickValidator(nowUs: number, except = -1): number {
    const all = [...this.#avoidedUntilUs.keys()];
    const others = all.filter((validator) => validator !== except);
    const answering = others.filter((validator) => (this.#avoidedUntilUs[validator] ?? 0) <= nowUs);
    return this.#stream.pick(answering.length > 0 ? answering : others.length > 0 ? others : all);
  }

  observe(event: TraceEvent): void {
    switch (event.type) {
      case "answered":
        return this.#onResponse(event);
      case "dropped":
        return this.#onDropped(event);
      case "saved":
        return this.#byzantineValidators.has(event.validator) ? undefined : this.#onSaved(event);
      case "stopped":
      case "halted":
        return this.#onSilence(event.validator, event.atUs);
      case "phase":
        return event.phase === "heal" ? this.#retryAll(event.atUs) : undefined;
      default:
        return;
    }
  }

  #ask(ticket: Ticket, nowUs: number): void {
    const { order } = ticket;
    if (this.#finalHeight >= order.expiryHeight && ticket.state !== "new") return this.#settle(ticket, { type: "expired", atUs: nowUs });
    if (ticket.state === "asked") this.#avoidedUntilUs[ticket.validator] = nowUs + AVOIDED_US;
    const isFirst = ticket.state === "new" && order.validator !== undefined;
    ticket.validator = isFirst ? (order.validator as number) : this.pickValidator(nowUs, ticket.validator);
    ticket.state = "asked";
    this.#outgoing.push({ client: order.client, validator: ticket.validator, bytes: order.bytes });
    this.#wakeAt(ticket, nowUs + RESPONSE_WITHIN_US);
  }

  #onResponse({ atUs, validator, client, hash, refusal }: TraceEventOf<"answered">): void {
    this.#avoidedUntilUs[validator] = 0;
    const ticket = hash === undefined ? undefined : this.#open.get(hash);
    if (ticket === undefined || ticket.validator !== validator || ticket.order.client !== client) return;
    if (refusal !== undefined && !isAlreadyHeld(refusal)) return this.#onRefusal(ticket, refusal, atUs);
    ticket.state = "accepted";
    this.#wakeAt(ticket, atUs + ticket.patienceUs);
    ticket.patienceUs = Math.min(FINAL_WITHIN_US_MAX, Math.floor(ticket.patienceUs * 1.5));
  }

  #onDropped({ atUs, validator, hash, refusal }: TraceEventOf<"dropped">): void {
    const ticket = this.#open.get(hash);
    if (ticket !== undefined && ticket.validator === validator && ticket.state === "accepted") this.#onRefusal(ticket, refusal, atUs);
  }

  #onRefusal(ticket: Ticket, { code, canRetry }: Refusal, atUs: number): void {
    const isBelieved = !this.#byzantineValidators.has(ticket.validator);
    if (isBelieved && !isAboutNode({ code, canRetry })) ticket.refusals += 1;
    if (isBelieved && (!canRetry || ticket.refusals === ticket.order.refusalsMax))
      return this.#settle(ticket, { type: "refused", atUs, code });
    ticket.state = "waiting";
    this.#wakeAt(ticket, atUs + this.#stream.between(...RETRY_US));
  }

  /** Finality comes from the validator's store, which serves lookups by hash. A crash between the write and its report hides nothing. */
  #onSaved({ atUs, durable }: TraceEventOf<"saved">): void {
    for (const { height, receipts, bundleReceipts } of durable.operations) {
      if (height <= this.#finalHeight) continue;
      this.#finalHeight = height;
      for (const { hash, code, operationCodes } of [...receipts, ...bundleReceipts]) {
        const ticket = this.#open.get(hash);
        if (ticket !== undefined) this.#settle(ticket, { type: "final", atUs, code, operationCodes });
      }
    }
  }

  /** The connection broke, so clients that wait for this validator ask another. */
  #onSilence(validator: number, atUs: number): void {
    this.#avoidedUntilUs[validator] = atUs + AVOIDED_US;
    for (const ticket of this.#open.values()) {
      if (ticket.validator === validator && ticket.state === "asked") this.#wakeAt(ticket, atUs + this.#stream.between(...RETRY_US));
    }
  }

  #retryAll(atUs: number): void {
    this.#avoidedUntilUs.fill(0);
    for (const ticket of this.#open.values()) {
      if (ticket.state === "new") continue;
      ticket.state = "waiting";
      ticket.patienceUs = FINAL_WITHIN_US;
      this.#wakeAt(ticket, atUs + this.#stream.between(...RETRY_US));
    }
  }

  #wakeAt(ticket: Ticket, atUs: number): void {
    ticket.wake += 1;
    this.#agenda.add(atUs, { type: "wake", ticket, wake: ticket.wake });
  }

  #settle(ticket: Ticket, outcome: Outcome): void {
    ticket.state = "done";
    this.#open.delete(ticket.order.hash);
    ticket.order.onDone?.(outcome);
  }
}
