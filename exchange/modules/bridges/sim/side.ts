/** One end of the simulated bridge as its clients use it: they read its chain, and send it transactions. */

import type { ConnectedClusters } from "../../../../chaos/module_sim.ts";
import { type Clients, clientsOf } from "../../../../chaos/modules/clients.ts";
import type { BridgePlan } from "../../../../chaos/scenario/manifest.ts";
import { createStream, type Stream } from "../../../../chaos/trace/streams.ts";
import type { Actor } from "../../../../chaos/workload/genesis.ts";
import type { WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import { bridges } from "../api.ts";
import { type Cast, castOf } from "./cast.ts";
import type { ChainView } from "./chain_view.ts";
import type { Step } from "./intents.ts";

/** So many of the largest calls fit into one transaction. */
const STEPS_MAX = 16;

export interface SideParts {
  readonly context: WorkloadContext;
  readonly view: ChainView;
  readonly scheduler: ConnectedClusters["scheduler"];
}

export class Side {
  readonly cluster: number;
  readonly context: WorkloadContext;
  readonly view: ChainView;
  readonly plan: BridgePlan;
  readonly cast: Cast;
  /** By the hash of their transaction. */
  readonly steps = new Map<string, readonly Step[]>();
  readonly #scheduler: SideParts["scheduler"];
  /** An account is here while it has a transaction without an outcome. */
  readonly #waiting = new Map<Actor, Step[]>();
  readonly #clients: Clients;

  constructor({ context, view, scheduler }: SideParts) {
    this.cluster = context.scenario.cluster ?? 0;
    this.context = context;
    this.view = view;
    this.plan = context.scenario.bridge as BridgePlan;
    this.cast = castOf(context);
    this.#scheduler = scheduler;
    this.#clients = clientsOf(context, bridges, { neverExpires: true, firstClient: 16_000 });
  }

  get nowUs(): number {
    return this.#scheduler.nowUs;
  }

  /** CW3: clients may still begin something new. */
  get isBusy(): boolean {
    return this.nowUs < this.context.endsAtUs();
  }

  streamOf(name: string): Stream {
    return createStream(this.context.scenario.seed, `bridge/${name}`);
  }

  /** Calls `act` again and again, with pauses of `meanUs` on average. */
  repeat(stream: Stream, meanUs: number, act: () => void): void {
    this.#scheduler.after(stream.between(1, 2 * meanUs), () => {
      act();
      this.repeat(stream, meanUs, act);
    });
  }

  isIdle(actor: Actor): boolean {
    return !this.#waiting.has(actor);
  }

  /** An account has one transaction under way, since a block takes no more (MK12). What it sends meanwhile goes into the next one. */
  send(actor: Actor, ...steps: readonly Step[]): void {
    const waiting = this.#waiting.get(actor);
    if (waiting !== undefined) waiting.push(...steps);
    else this.#submit(actor, [...steps]);
  }

  #submit(actor: Actor, waiting: Step[]): void {
    const steps = waiting.splice(0, STEPS_MAX);
    if (steps.length === 0) return void this.#waiting.delete(actor);
    this.#waiting.set(actor, waiting);
    const slots = steps.flatMap((step) => step.slots);
    const { hash } = this.#clients.send(actor, slots, this.nowUs, (done) => {
      const codes = codesOf(steps, done.codes);
      for (const [at, step] of steps.entries()) step.onDone?.(codes[at] === 0);
      this.#submit(actor, waiting);
    });
    this.steps.set(hash, steps);
  }
}

/** An end, and the other one. */
export interface Pair {
  readonly here: Side;
  readonly there: Side;
}

/** Each step's result is that of its last slot. */
export function codesOf(steps: readonly Step[], operationCodes: readonly number[]): readonly (number | undefined)[] {
  let slots = 0;
  return steps.map((step) => {
    slots += step.slots.length;
    return operationCodes[slots - 1];
  });
}
