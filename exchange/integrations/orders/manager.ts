/** Sends the requests of a gateway's orders to the chain, also after a restart. Successes are reported from events, in the chain's order.
 *  A failure is reported once the events of its block are, so that it comes with the order's true state. */

import { pause } from "../../../client/events.ts";
import { hasWarning, MAY_BE_PUBLIC } from "../../../client/exposure.ts";
import type { ClientError } from "../../../client/modules/errors.ts";
import type { Receipt, TransactionOptions } from "../../../client/modules/interface.ts";
import { assert } from "../../../types/assert.ts";
import { fromHex, toHex } from "../../../types/bytes.ts";
import { cancelAfter } from "../../client/market_operations.ts";
import { notSent } from "../../client/markets/orders.ts";
import { type FeeReserve, isClosing } from "./fee_reserve.ts";
import { Follower } from "./follower.ts";
import { HISTORY_GAP, isLive, type Order, type Placing, type Refusal, type Request } from "./order.ts";
import { Orders, type OrdersOptions } from "./orders.ts";
import { type Outcome, outcomeOf, settledOutcomeOf } from "./outcome.ts";
import { type Plan, plansOf } from "./plans.ts";
import { arrange, type Call, mustAwait } from "./secrecy.ts";
import { cancelOperationOf, isWaitingTrigger, type Operations, type Placement, sealingOf, type Terms } from "./terms.ts";
import type { Venue } from "./venue.ts";

export interface ManagerOptions<Data> extends Pick<OrdersOptions<Data>, "store" | "liveMax" | "onUpdate"> {
  readonly venue: Venue;
  /** The venue that signs for a subaccount, where agents of one owner share the manager. Default: `venue`. */
  readonly venueOf?: (subaccount: number) => Venue;
  /** OM13: what each signing key keeps for cancels and closes. */
  readonly reserves?: readonly FeeReserve[] | undefined;
  /** Gives the terms of a request that has none. It refuses one by throwing ClientError "notSent". */
  readonly prepare?: (order: Order<Data>, request: Request<Data>) => Promise<Terms>;
  /** Updates have become durable, or a restart would find them again (`eventsWaitMs`). */
  readonly onCommitted?: () => void;
  /** OM8: how long the chain's events may wait for the sync of the next order. Give it only if a replay stores the same. */
  readonly eventsWaitMs?: number;
  /** The manager cannot go on, as when the disk is full. Abort `signal`, and close the store. */
  readonly fail: (error: unknown) => void;
  readonly log: (line: string) => void;
  readonly signal: AbortSignal;
}

/** A request that is older than this is no longer signed (OM7). */
const REQUEST_AGE_MS_MAX = 30_000;
/** How long a call waits for others to be prepared, so that they share a ciphertext (OM17). */
const NEIGHBOUR_WAIT_MS_MAX = 50;
/** The SDK's own limit. Further orders wait here, where they can still be refused. */
const PLACING_MAX = 64;
/** An urgent transaction has at most 128 slots (MK20). */
const CANCELS_MAX = 64;
const RETRY_MS = 1_000;
/** Each cancel that fails costs a fee. */
const CANCEL_RETRY_MS = 5_000;

/** An order that has ended has no request left to refuse, so this one is still open. */
const TRIGGER_CHANGED: Refusal = {
  reason: "triggerChanged",
  text: "The trigger has fired, or a new tick has moved it. Ask for its status.",
};

/** An order, and the version of it that a cancel names. */
interface Cancel<Data> {
  readonly order: Order<Data>;
  readonly placement: Placement;
}

interface Waiting {
  resume(error: ClientError): Promise<Receipt>;
  /** OM1: a node's rejection counts only with a proof. */
  readonly settles: boolean;
}

/** The terms of a call's requests, and whether the chain can make an order smaller. */
interface Prepared {
  readonly terms: readonly (Terms | undefined)[];
  readonly canShrink: boolean;
}

export class OrderManager<Data> {
  readonly orders: Orders<Data>;
  readonly #options: ManagerOptions<Data>;
  readonly #follower: Follower<Data>;
  /** By the order's id. */
  readonly #placing = new Set<number>();
  /** By the id on the chain, so that the cancel of a replacement does not wait for that of the old order. */
  readonly #cancelling = new Set<number>();
  /** The chain's height at the start. Undefined until then. */
  #startHeight: number | undefined;
  #isAdvancing = false;
  /** Undefined unless a commit is under way. */
  #committing: Promise<void> | undefined;
  #eventsTimer: ReturnType<typeof setTimeout> | undefined;
  /** Ends the wait of a trigger (OM16). */
  #triggerTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(options: ManagerOptions<Data>) {
    this.#options = options;
    const onUpdate: typeof options.onUpdate = (update) => {
      const { id, clientId = "no client id", state, mayLackFills } = update.order;
      if (mayLackFills && (update.type === "ended" || update.type === "restated"))
        options.log(`warning: order ${id} (${clientId}) is ${state === "unknown" ? "not open" : state}. ${HISTORY_GAP.text}`);
      options.onUpdate(update);
    };
    this.orders = new Orders({ ...options, onUpdate, owner: options.venue.owner, onDue: () => this.#advanceSoon() });
    const fail = (error: unknown): void => this.#fail(error);
    this.#follower = new Follower({ ...options, orders: this.orders, fail, commit: (change) => this.#commitEvents(change) });
    const { live, due, triggers } = this.orders;
    for (const reserve of options.reserves ?? []) reserve.countOrders = () => ({ live: live.size, due: due.size, triggers: triggers.size });
    options.signal.addEventListener("abort", () => [this.#eventsTimer, this.#triggerTimer].forEach(clearTimeout));
  }

  /** The last block whose events are applied. */
  get height(): number {
    return this.#follower.height;
  }

  /** Resolves once this block's events are applied. */
  reach(height: number): Promise<void> {
    return this.#follower.reach(height);
  }

  /** Follows the chain, and sends what is due from now on. Throws ClientError if no node answers. */
  async start(): Promise<void> {
    const { venue, store } = this.#options;
    // OM8: the rules are remembered, so that no order waits for them.
    const [height, rules] = await Promise.all([venue.height(), venue.rules()]);
    // Without orders there is nothing to catch up on, and the node may have pruned the blocks since.
    if (this.orders.live.size === 0) await this.#commit(() => Object.assign(store.counters, { height }));
    this.#startHeight = height;
    this.#follower.follow(rules.marginVersion ?? 1).catch((error) => this.#fail(error));
    this.#advanceSoon();
  }

  /** X18: ends all orders of the subaccount at this time of the chain, but not its waiting triggers. Undefined clears the timer. */
  async cancelAfter(subaccount: number, timeMs: number | undefined): Promise<Refusal | undefined> {
    // OM13: renewals would use up the reserve, and a timer that is not renewed cancels for free.
    const reserve = timeMs === undefined ? undefined : this.#reserveOf({ subaccount });
    return (
      (reserve && (await reserve.check(this.#options.signal))) ??
      this.#sendUrgent(subaccount, [cancelAfter({ subaccount, timeMs: timeMs ?? 0 })])
    );
  }

  /** OM8: the promise is that of the commit, whose failure is reported already. */
  #commit(change: () => unknown): Promise<void> {
    const { store, onCommitted, signal } = this.#options;
    signal.throwIfAborted();
    store.write(change);
    clearTimeout(this.#eventsTimer);
    this.#eventsTimer = undefined;
    const committing = store.committed();
    const onDone = (): void => {
      if (this.#committing === committing) this.#committing = undefined;
      if (!signal.aborted) onCommitted?.();
    };
    if (committing !== this.#committing) committing.then(onDone).catch((error) => this.#fail(error));
    this.#committing = committing;
    return committing;
  }

  /** OM8: a sync blocks the event loop, so one for a block's events would delay the order that answers them. */
  #commitEvents(change: () => void): void {
    const { store, onCommitted, eventsWaitMs, signal } = this.#options;
    // A commit that is under way may hold a refusal, which must not be reported before it.
    if (eventsWaitMs === undefined || this.#committing !== undefined) return void this.#commit(change);
    signal.throwIfAborted();
    store.write(change);
    const commit = async (): Promise<void> => this.#commit(() => undefined);
    this.#eventsTimer ??= setTimeout(() => void commit().catch((error) => this.#fail(error)), eventsWaitMs);
    onCommitted?.();
  }

  #fail(error: unknown): void {
    if (!this.#options.signal.aborted) this.#options.fail(error);
  }

  /** Never within the change that has made something due, which may be half done. */
  #advanceSoon(): void {
    if (this.#isAdvancing || this.#startHeight === undefined) return;
    this.#isAdvancing = true;
    queueMicrotask(() => {
      this.#isAdvancing = false;
      if (!this.#options.signal.aborted) this.#advance();
    });
  }

  #advance(): void {
    const cancels: Cancel<Data>[] = [];
    const calls: Call<Data>[] = [];
    const exitIds = new Set<number>();
    for (const order of this.orders.due) {
      const { request, placement } = order;
      // OM7: a replacement can be stuck for hundreds of blocks, so the cancel does not wait for it.
      const mustEnd = order.mustCancel || request?.type === "cancel";
      if (mustEnd && placement !== undefined && !this.#cancelling.has(placement.id)) cancels.push({ order, placement });
      if (request === undefined || request.type === "cancel" || this.#placing.has(order.id) || exitIds.has(order.id)) continue;
      const exits = request.type === "place" ? this.#pendingExitsOf(order) : [];
      for (const exit of exits) exitIds.add(exit.order.id);
      // What is signed has a nonce already, which a new transaction must not take.
      if (request.signed === undefined && this.#placing.size + calls.length >= PLACING_MAX) continue;
      calls.push({ all: [{ order, request }, ...exits] });
    }
    this.#begin(calls);
    // The failure of a transaction names one reason, so the cancel of a trigger goes alone.
    const keyOf = ({ placement }: Cancel<Data>) => (isWaitingTrigger(placement) ? placement : this.#venueOf(placement));
    for (const all of Map.groupBy(cancels, keyOf).values())
      for (let at = 0; at < all.length; at += CANCELS_MAX) {
        const batch = all.slice(at, at + CANCELS_MAX);
        const ids = batch.map(({ placement }) => placement.id);
        this.#run(this.#cancelling, ids, this.#cancel(batch));
      }
  }

  /** OM17: the calls reach the SDK in one turn of the event loop, so that it can join them. One that is slow to prepare follows later. */
  #begin(calls: readonly Call<Data>[]): void {
    const { begun, waiting, untilMs } = arrange(calls, this.orders.due);
    clearTimeout(this.#triggerTimer);
    if (waiting.length > 0) this.#triggerTimer = setTimeout(() => this.#advanceSoon(), untilMs - Date.now());
    for (const each of waiting) this.#noteWait(each).catch((error) => this.#fail(error));
    const preparing = begun.map(({ all }) => (all[0].request.signed === undefined ? this.#prepare(all) : undefined));
    const allPrepared = Promise.allSettled(preparing);
    const late = Promise.withResolvers<void>();
    const timer = begun.length > 1 ? setTimeout(late.resolve, NEIGHBOUR_WAIT_MS_MAX) : undefined;
    void allPrepared.then(() => clearTimeout(timer));
    for (const [at, call] of begun.entries()) {
      const needed = () => Promise.allSettled(begun.map((other, index) => (mustAwait(call, other) ? preparing[index] : undefined)));
      const ready = Promise.race([allPrepared, late.promise.then(needed)]);
      const sending = preparing[at]?.then((prepared) => ready.then(() => this.#signAndSend(call, prepared)));
      const ids = call.all.map(({ order }) => order.id);
      this.#run(this.#placing, ids, this.#place(call, sending));
    }
  }

  async #noteWait({ order, request }: Placing<Data>): Promise<void> {
    if (request.hasWaited || !request.terms?.isReduceOnly) return;
    request.hasWaited = true;
    void this.#commit(() => this.orders.save(order));
  }

  #pendingExitsOf({ exitIds = [] }: Order<Data>): Placing<Data>[] {
    return exitIds.flatMap((id) => {
      const order = this.orders.live.get(id);
      return order?.request?.type === "place" ? [{ order, request: order.request }] : [];
    });
  }

  #run(busy: Set<number>, ids: readonly number[], task: Promise<void>): void {
    for (const id of ids) busy.add(id);
    task.then(
      () => {
        for (const id of ids) busy.delete(id);
        this.#advanceSoon();
      },
      (error) => this.#fail(error),
    );
  }

  #venueOf({ subaccount }: Pick<Terms, "subaccount">): Venue {
    return this.#options.venueOf?.(subaccount) ?? this.#options.venue;
  }

  #reserveOf(terms: Pick<Terms, "subaccount">): FeeReserve | undefined {
    return this.#options.reserves?.find(({ signer }) => signer === this.#venueOf(terms).signer);
  }

  /** Without `sending`, the call was signed before. */
  async #place({ all }: Call<Data>, sending: Promise<Receipt> | undefined): Promise<void> {
    const { request: first } = all[0];
    const resume = () => {
      assert(first.signed !== undefined, "only a signed transaction is undecided");
      const { placement, bytes, part } = first.signed;
      return this.#venueOf(placement).resume(fromHex(bytes), { part, prove: false, signal: this.#options.signal });
    };
    // OM1: what was signed once is never signed again.
    const outcome = await this.#outcomeOf(sending ?? resume(), { resume, settles: this.#options.venue.provesTerms });
    const refusal = refusalOf(outcome);
    const unanswered = () => all.filter(({ order, request }) => order.request === request);
    const signed = unanswered().flatMap(({ request }) => request.signed?.placement ?? []);
    // OM14: without the events, neither a success nor a lost result says what has become of the order.
    const { gapHeight = 0 } = this.#options.store.counters;
    const firstHeight = outcome.type === "executed" ? outcome.height : (first.signed?.height ?? 0) + 1;
    const isInGap = outcome.type !== "failed" && firstHeight <= gapHeight;
    const isInDoubt = refusal !== undefined && refusal.reason !== "triggerExists";
    const isPlaced = isInDoubt ? await this.#follower.polled?.isPlaced(signed) : refusal === undefined && !isInGap;
    if (unanswered().length === 0) return;
    void this.#commit(() => {
      for (const { order, request } of unanswered()) {
        if (isPlaced) this.orders.accept(order, Date.now());
        else if (isInGap && request.type === "place") this.orders.endUnknown(order);
        else if (isInGap || refusal === undefined) this.orders.refuse(order, HISTORY_GAP);
        else this.orders.refuse(order, refusal.reason === "triggerNotFound" && !hasWarning(refusal.text) ? TRIGGER_CHANGED : refusal);
      }
    });
  }

  async #prepare(all: Call<Data>["all"]): Promise<Prepared> {
    const { venue, prepare, signal } = this.#options;
    const terms = await Promise.all(all.map(({ order, request }) => request.terms ?? prepare?.(order, request)));
    const canShrink = all.some(({ request }) => request.type === "replace") && (await venue.rules()).shrinking;
    const reserve = terms[0] && this.#reserveOf(terms[0]);
    const refusal = reserve === undefined || terms.every(isClosing) ? undefined : await reserve.check(signal);
    if (refusal !== undefined) throw notSent(refusal.reason, refusal.text);
    reserve?.noteSent(all.length);
    return { terms, canShrink };
  }

  #signAndSend({ all, group }: Call<Data>, { terms, canShrink }: Prepared): Promise<Receipt> {
    const { store, signal } = this.#options;
    const check = (): void => all.forEach(requireWanted);
    check();
    const orders = all.map(({ order }) => order);
    const planning = { known: this.orders, canShrink, marginVersion: this.#follower.marginVersion, nextId: () => store.nextId() };
    const plans = plansOf(orders, terms, planning).map((plan, at) => ({ ...(all[at] as Placing<Data>), ...plan }));
    const { height } = this.#follower;
    const onSigned: TransactionOptions["onSigned"] = ({ bytes, part }) =>
      this.#commit(() => {
        for (const { order, request, placement } of plans) {
          request.signed = { bytes: toHex(bytes), part, placement, height };
          this.orders.save(order);
        }
      });
    const operations = plans.flatMap((plan) => plan.operations);
    // OM4: a change in place cannot take.
    const placed = plans.flatMap(({ placement, isInPlace }) => (isInPlace ? [] : placement));
    const sealed = group !== undefined && placed.length > 0 ? undefined : sealingOf(placed);
    // It is checked again, since a slow node may take long over the draft.
    const options = { sealed, join: { group, check }, prove: false, onSigned, signal };
    return this.#venueOf((plans[0] as Plan).placement).send(operations, options);
  }

  /** A cancel can safely be signed twice, so its bytes are not stored. */
  async #cancel(cancels: readonly Cancel<Data>[]): Promise<void> {
    const { log, signal } = this.#options;
    const asked = new Set(cancels.map(({ order }) => order.request));
    const { order: firstOrder, placement: first } = cancels[0] as Cancel<Data>;
    if (firstOrder.mustCancel && first.entryId !== undefined && isWaitingTrigger(first)) {
      // OM12: the chain has usually ended the exit itself, and a cancel that fails costs a fee.
      await this.#follower.polled?.read(this.#follower.height);
      if (!isLive(firstOrder)) return;
    }
    const operations = cancels.map(({ placement }) => cancelOperationOf(placement));
    const failure = await this.#sendUrgent(first.subaccount, operations);
    if (isWaitingTrigger(first)) await this.#follower.polled?.read(this.#follower.height, { readsWaiting: failure !== undefined });
    // A trigger that has fired meanwhile is cancelled again, by the id of its order. So is one that a new tick has moved.
    const isSame = ({ order, placement: { id, firedId, market } }: Cancel<Data>) =>
      order.placement?.id === id && order.placement.firedId === firedId && order.placement.market === market;
    const open = cancels.filter((each) => isLive(each.order) && isSame(each)).map(({ order }) => order);
    if (open.length === 0) return;
    const refusal = failure ?? { reason: "other", text: "The order is still open." };
    void this.#commit(() => {
      for (const order of open) if (order.request?.type === "cancel" && asked.has(order.request)) this.orders.refuse(order, refusal);
    });
    if (!open.some(({ mustCancel }) => mustCancel)) return;
    log(`${open.length} orders are still open after a cancel, which will be repeated: ${refusal.text}`);
    await pause(CANCEL_RETRY_MS, signal);
  }

  #sendUrgent(subaccount: number, operations: Operations): Promise<Refusal | undefined> {
    const venue = this.#venueOf({ subaccount });
    this.#reserveOf({ subaccount })?.noteSent(operations.length);
    const options = { prove: false, signal: this.#options.signal };
    const resume = ({ transaction }: ClientError) => venue.resume(transaction as NonNullable<typeof transaction>, options);
    return this.#outcomeOf(venue.send(operations, { ...options, urgent: true }), { resume, settles: false }).then(refusalOf);
  }

  /** Waits, however long it takes, until the transaction is executed and its block applied, or can no longer be executed. */
  async #outcomeOf(first: Promise<Receipt>, { resume, settles }: Waiting): Promise<Outcome> {
    const { signal } = this.#options;
    for (let sending = first; ;) {
      const outcome = await (settles ? settledOutcomeOf(sending, signal) : outcomeOf(sending));
      signal.throwIfAborted();
      if (outcome.type !== "undecided") {
        // OM1: a node may have forgotten a transaction that ran while the gateway was down, but the events tell.
        if (outcome.type !== "failed") await this.#follower.reach(outcome.height);
        else if (outcome.error.type !== "notSent") await this.#follower.reach(outcome.error.receipt?.height ?? this.#startHeight ?? 0);
        return outcome;
      }
      await pause(RETRY_MS, signal);
      signal.throwIfAborted();
      sending = resume(outcome.error);
    }
  }
}

function refusalOf(outcome: Outcome): Refusal | undefined {
  if (outcome.type === "executed") return undefined;
  const { reason, message, mayBePublic } = outcome.error;
  if (outcome.type !== "lost") return { reason, text: message };
  const warning = mayBePublic ? ` ${MAY_BE_PUBLIC}` : "";
  return { reason: "other", text: `The transaction has expired, and no event shows that it has succeeded.${warning}` };
}

/** OM7. Throws ClientError "notSent". */
function requireWanted({ order, request }: Placing<unknown>): void {
  if (order.request !== request) throw notSent("other", "The order has ended.");
  if (order.mustCancel) throw notSent("other", "The order's session ended before the request was sent.");
  if (!request.hasWaited && Date.now() - request.sentMs > REQUEST_AGE_MS_MAX)
    throw notSent("stale", `The request is older than ${REQUEST_AGE_MS_MAX / 1_000} s, and was not sent.`);
}
