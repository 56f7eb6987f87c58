/** SIM11: the connections that are being opened. */

import type { SimulatedNetwork } from "../../chaos/network/network.ts";
import type { Scheduler } from "../../chaos/workload/scheduler.ts";

export class Handshakes {
  readonly #network: SimulatedNetwork;
  readonly #scheduler: Scheduler;
  readonly #onDone: () => void;
  readonly #doneUs = new Map<number, number>();

  constructor(network: SimulatedNetwork, scheduler: Scheduler, onDone: () => void) {
    this.#network = network;
    this.#scheduler = scheduler;
    this.#onDone = onDone;
  }

  /** Begins a handshake, unless the two nodes have begun one since their connection was last closed. */
  open(left: number, right: number): void {
    const connectUs = this.#network.connectUs(left, right);
    if (connectUs === 0 || this.#doneUs.has(keyOf(left, right))) return;
    this.#doneUs.set(keyOf(left, right), this.#scheduler.nowUs + connectUs);
    this.#scheduler.after(connectUs, this.#onDone);
  }

  close(left: number, right: number): void {
    this.#doneUs.delete(keyOf(left, right));
  }

  isUnderWay(left: number, right: number): boolean {
    return (this.#doneUs.get(keyOf(left, right)) ?? 0) > this.#scheduler.nowUs;
  }
}

const keyOf = (left: number, right: number): number => (Math.min(left, right) << 16) | Math.max(left, right);
