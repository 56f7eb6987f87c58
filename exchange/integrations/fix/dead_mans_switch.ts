/** FX15: keeps the chain's timer set for each subaccount in which the gateway has orders, so that they end if the gateway does. A
 *  subaccount has one timer for all its orders, so the gateway sets none where it sees another program's order or timer. */

import { setTimeout as pause } from "node:timers/promises";
import { ClientError } from "../../../client/modules/errors.ts";
import { originOfOrderId } from "../../types/markets/history_routes.ts";
import type { OrderManager } from "../orders/manager.ts";
import type { Data } from "./order.ts";
import type { Store } from "./store.ts";
import type { FixVenue } from "./venue.ts";

export interface SwitchOptions {
  readonly manager: OrderManager<Data>;
  readonly venue: FixVenue;
  readonly store: Store;
  /** False only clears the timers of an earlier run. */
  readonly isEnabled: boolean;
  /** How far ahead the timer is set. It is renewed after a third of that. */
  readonly timerMs: number;
  readonly log: (line: string) => void;
  readonly signal: AbortSignal;
}

interface Timer {
  /** Until this time of `performance.now()`, an order need not wait for a renewal. */
  freshUntilMs: number;
  /** The last change. Each waits for the one before, since transactions are executed in any order. */
  changing: Promise<void>;
  isFailing: boolean;
  /** The last times that the gateway has set. A node that lags still shows an earlier one. */
  ownMs: readonly number[];
}

const OWN_TIMES_MAX = 8;

export class DeadMansSwitch {
  readonly #options: SwitchOptions;
  /** By subaccount. */
  readonly #timers = new Map<number, Timer>();

  constructor(options: SwitchOptions) {
    this.#options = options;
    for (const subaccount of options.store.counters.timed) this.#timerOf(subaccount);
  }

  /** Resolves once an order of this subaccount may rest. */
  async cover(subaccount: number): Promise<void> {
    if (!this.#options.isEnabled) return;
    const timer = this.#timerOf(subaccount);
    const isFresh = (): boolean => performance.now() < timer.freshUntilMs;
    if (!isFresh()) await this.#change(timer, () => (isFresh() ? undefined : this.#update(subaccount, timer)));
  }

  /** It ends only by throwing, as when `signal` aborts. */
  async run(): Promise<void> {
    const { timerMs, signal } = this.#options;
    for (;;) await Promise.all([this.renew(), pause(timerMs / 3, undefined, { signal })]);
  }

  /** Renews the timers that have orders, and clears the others. */
  async renew(): Promise<void> {
    await Promise.all([...this.#timers].map(([subaccount, timer]) => this.#change(timer, () => this.#update(subaccount, timer))));
  }

  #timerOf(subaccount: number): Timer {
    const timer = this.#timers.get(subaccount) ?? { freshUntilMs: 0, changing: Promise.resolve(), isFailing: false, ownMs: [] };
    this.#timers.set(subaccount, timer);
    return timer;
  }

  #change(timer: Timer, change: () => Promise<void> | undefined): Promise<void> {
    timer.changing = timer.changing.then(change);
    return timer.changing;
  }

  async #update(subaccount: number, timer: Timer): Promise<void> {
    const { manager, store, isEnabled, timerMs, log } = this.#options;
    // An order that is not yet on the chain may be meant for any subaccount.
    const isNeeded =
      isEnabled && [...manager.orders.live.values()].some(({ placement }) => (placement?.subaccount ?? subaccount) === subaccount);
    if (!isNeeded) timer.freshUntilMs = 0;
    if (!isNeeded && !store.counters.timed.includes(subaccount)) return;
    const startMs = performance.now();
    const failure = await this.#send(subaccount, timer, { isNeeded }).catch((error: unknown) => {
      if (error instanceof ClientError) return error.message;
      throw error;
    });
    // After a failure too, so that orders do not each wait for one more.
    if (isNeeded) timer.freshUntilMs = startMs + (2 * timerMs) / 3;
    const effect = isNeeded ? "set, so a crash of the gateway may leave its orders open" : "cleared, and may end its orders once";
    if (failure !== undefined && !timer.isFailing) log(`the chain's timer for subaccount ${subaccount} cannot be ${effect}: ${failure}`);
    timer.isFailing = failure !== undefined;
    if (!isNeeded) this.#forget(subaccount);
  }

  /** Returns why it has failed, or throws ClientError. */
  async #send(subaccount: number, timer: Timer, { isNeeded }: { readonly isNeeded: boolean }): Promise<string | undefined> {
    const { manager, venue, store, timerMs } = this.#options;
    if (!(await venue.rules()).timer) return "The chain has none before revision 1.";
    const [served, nowMs, held] = await Promise.all([venue.served(), venue.timeMs(), venue.subaccount(subaccount)]);
    // X10: an agent's operations go to the subaccount that it serves, whatever they name.
    if ((served?.owner ?? venue.signer) !== venue.owner || (served?.number ?? subaccount) !== subaccount)
      return "The key no longer serves it.";
    const { orders = [], cancelAfter = 0, cancelAfterMs } = held ?? {};
    const isTimed = store.counters.timed.includes(subaccount);
    // An earlier run has stored the subaccount, but not the time.
    if (isTimed && timer.ownMs.length === 0 && cancelAfterMs !== undefined) timer.ownMs = [cancelAfterMs];
    if (cancelAfter !== 0 || (cancelAfterMs !== undefined && !timer.ownMs.includes(cancelAfterMs))) {
      this.#forget(subaccount);
      return isNeeded ? "Another program has set it. Give the gateway a subaccount of its own." : undefined;
    }
    // X76: the timer spares the order of a liquidation.
    const isShared = orders.some(({ id }) => originOfOrderId(id) !== "liquidation" && manager.orders.ofChainId(id) === undefined);
    if (isNeeded && !isShared) {
      if (!isTimed) this.#note([...store.counters.timed, subaccount]);
      const failure = await this.#set(subaccount, timer, nowMs);
      // On an idle chain the last block may be a heartbeat old. The block of that transaction has the present time.
      const laterMs = await venue.timeMs();
      return laterMs - nowMs > timerMs / 3 ? this.#set(subaccount, timer, laterMs) : failure;
    }
    const refusal = isTimed ? await manager.cancelAfter(subaccount, undefined) : undefined;
    if (refusal === undefined) this.#forget(subaccount);
    return isNeeded ? "It would end the orders of another program. Give the gateway a subaccount of its own." : refusal?.text;
  }

  async #set(subaccount: number, timer: Timer, fromMs: number): Promise<string | undefined> {
    const { manager, timerMs } = this.#options;
    timer.ownMs = [...timer.ownMs, fromMs + timerMs].slice(-OWN_TIMES_MAX);
    return (await manager.cancelAfter(subaccount, fromMs + timerMs))?.text;
  }

  #forget(subaccount: number): void {
    const { timed } = this.#options.store.counters;
    if (timed.includes(subaccount)) this.#note(timed.filter((each) => each !== subaccount));
  }

  #note(timed: readonly number[]): void {
    const { store } = this.#options;
    store.atomically(() => Object.assign(store.counters, { timed }));
  }
}
