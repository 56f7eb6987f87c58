/** Faults at a node's message port: whether, when and how often a message between this node and another arrives. The simulator's network
 *  model decides, so that a scenario means the same on simulated and on real validators.
 *
 *  Beyond `DELAYED_MAX` messages in flight, further ones are dropped, as by a full buffer. A stalled link has its own bound. */

import { createSimulatedNetwork, type NetworkAction } from "../../chaos/network/network.ts";
import { kindOf, sizeOf, viewOf } from "../../chaos/network/wire.ts";
import type { WireMessage } from "../../chaos/trace/events.ts";

/** The link faults of scenarios, except those on single messages, which only a replayed run can name. */
export type LinkFault = Exclude<NetworkAction, { readonly type: "message" }>;

export interface ActiveFault {
  /** Identifies the fault and seeds its random decisions. */
  readonly id: number;
  readonly action: LinkFault;
}

export interface Way {
  readonly from: number;
  readonly to: number;
}

export interface FaultPort {
  /** Replaces the set of active faults. */
  set(faults: readonly ActiveFault[]): void;
  /** Calls `arrive` for each copy of the message that arrives: now, later, or never. */
  carry(way: Way, message: WireMessage, arrive: () => void): void;
  /** False while a partition, a cut or a stall blocks this direction. */
  isOpen(way: Way): boolean;
  /** Nothing arrives afterwards. */
  stop(): void;
}

const DELAYED_MAX = 16_384;

export function createFaultPort(options: {
  readonly self: number;
  /** The nodes that faults can name: the validators of genesis, or the validators and builders of a roster. */
  readonly count: number;
  readonly seed: number;
  readonly nowMs: () => number;
  readonly after: (ms: number, act: () => void) => void;
  /** Called when this node and the other can reach each other again. */
  readonly onOpen: (other: number) => void;
  /** CF1: called when a fault has affected so many more messages. */
  readonly onEffects: (id: number, more: number) => void;
}): FaultPort {
  const { self, count, seed, nowMs, after } = options;
  const network = createSimulatedNetwork({ seed, count, topology: { type: "uniform", delayMs: [0, 0] } });
  /** By id: the effects that were reported. */
  const active = new Map<number, number>();
  let delayed = 0;
  let isStopped = false;

  const others = Array.from({ length: count }, (_, index) => index).filter((index) => index !== self);
  const openTo = (other: number): boolean => network.isOpen(self, other) && network.isOpen(other, self);

  function later(ms: number, act: () => void): void {
    if (delayed >= DELAYED_MAX) return;
    delayed++;
    after(ms, () => {
      delayed--;
      if (!isStopped) act();
    });
  }

  function reportEffects(): void {
    for (const [id, reported] of active) {
      const effects = network.effectsOf(id);
      active.set(id, effects);
      if (effects > reported) options.onEffects(id, effects - reported);
    }
  }

  network.onRelease((act) => later(0, act));

  return {
    set(faults) {
      if (isStopped) return;
      const closed = others.filter((other) => !openTo(other));
      const wanted = new Set(faults.map(({ id }) => id));
      for (const { id, action } of faults) {
        if (active.has(id)) continue;
        active.set(id, 0);
        network.begin(id, action);
      }
      for (const id of [...active.keys()]) {
        if (wanted.has(id)) continue;
        active.delete(id);
        network.end(id);
      }
      for (const other of closed) if (openTo(other)) options.onOpen(other);
    },
    carry(way, message, arrive) {
      if (isStopped) return;
      const { from, to } = way;
      // No fault names a validator beyond these.
      if (active.size === 0 || Math.max(from, to) >= count) return arrive();
      const deliver = (): void => {
        if (network.hold(from, to, deliver)) reportEffects();
        else arrive();
      };
      const dispatch = { from, to, kind: kindOf(message), view: viewOf(message), nth: 0, bytes: sizeOf(message) };
      const delaysUs = network.delays(dispatch, nowMs() * 1_000);
      reportEffects();
      for (const delayUs of delaysUs) {
        if (delayUs === 0) deliver();
        else later(delayUs / 1_000, deliver);
      }
    },
    isOpen: ({ from, to }) => Math.max(from, to) >= count || network.isOpen(from, to),
    stop() {
      isStopped = true;
    },
  };
}
