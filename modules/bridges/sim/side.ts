/** One end of the simulated bridge as its clients use it: they read its chain, and send it transactions. */

import type { ConnectedClusters } from "../../../simulator/module_sim.ts";
import type { BridgePlan } from "../../../simulator/scenario/manifest.ts";
import { createStream, type Stream } from "../../../simulator/trace/streams.ts";
import type { Actor } from "../../../simulator/workload/genesis.ts";
import type { WorkloadContext } from "../../../simulator/workload/module_workload.ts";
import { compose } from "../../../simulator/workload/sending.ts";
import type { Outcome } from "../../../simulator/workload/simulated_client.ts";
import { Height } from "../../../types/ids.ts";
import { type Cast, castOf } from "./cast.ts";
import type { ChainView } from "./chain_view.ts";
import type { Step } from "./intents.ts";

/** Above the numbers of all other clients. */
const FIRST_CLIENT = 16_000;
/** So many of the largest calls fit into one transaction. */
const STEPS_MAX = 16;
const LATE = Height.of(10_000_000);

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
  readonly #clients = new Map<Actor, number>();

  constructor({ context, view, scheduler }: SideParts) {
    this.cluster = context.scenario.cluster ?? 0;
    this.context = context;
    this.view = view;
    this.plan = context.scenario.bridge as BridgePlan;
    this.cast = castOf(context);
    this.#scheduler = scheduler;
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
    const { workload } = this.context;
    const slots = steps.flatMap((step) => step.slots);
    const composed = compose(workload, actor, slots, { expiryHeight: LATE });
    this.steps.set(composed.hash, steps);
    const onDone = (outcome: Outcome): void => {
      const codes = outcome.type === "final" ? codesOf(steps, outcome.operationCodes) : [];
      for (const [at, step] of steps.entries()) step.onDone?.(codes[at] === 0);
      this.#submit(actor, waiting);
    };
    const client = this.#clients.get(actor) ?? FIRST_CLIENT + this.#clients.size;
    this.#clients.set(actor, client);
    workload.simulatedClient.send({ client, ...composed, onDone }, this.nowUs);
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
