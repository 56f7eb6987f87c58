/** How the simulator injects each fault of `chaos/faults/`, undoes it, and measures its effects. The compiler asks for a row for each. */

import { type Unsupported, unsupported } from "../../chaos/faults/define.ts";
import { type FaultAction, type FaultName, type FaultNameIn, faultOf } from "../../chaos/faults/index.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import { NO_EFFECT } from "../../chaos/verdict/effects.ts";
import { assert } from "../../types/assert.ts";
import { TimestampMs } from "../../types/ids.ts";
import type { SimulatedCluster } from "./cluster.ts";
import { createMeter, type Meter } from "./fault_meters.ts";
import type { SimulatedValidator } from "./simulated_validator.ts";

export interface FaultContext {
  readonly cluster: SimulatedCluster;
  /** The fault's id in the network. */
  readonly id: number;
  readonly scenario: Scenario;
  /** Starts the validator unless another fault still keeps it down. */
  readonly start: (validator: number) => void;
}

interface Simulation<Action> {
  readonly begin: (action: Action, context: FaultContext) => void;
  readonly end: (action: Action, context: FaultContext) => void;
  /** Called just before `begin`. It watches where the fault acts, so an injection that does nothing counts 0 (EF2). */
  readonly meter: (action: Action, context: Pick<FaultContext, "cluster" | "id">) => Meter;
  /** The time from `begin` to `end` of a fault without `for`. Default: what the declaration's `duration` says. */
  readonly lastsMs?: number;
}

type OfValidator = { readonly validator: number };
type InCluster = Pick<FaultContext, "cluster">;

/** How long a half-open connection keeps the other end from accepting a new one: `takeoverMs` in `p2p/limits.ts`. */
const HALF_OPEN_MS = 2_000;

/** `chaos/network/network.ts` decides what happens to each message. */
const onMessages: Simulation<FaultAction<FaultNameIn<"messages">>> = {
  begin(action, { cluster, id }) {
    cluster.network.begin(id, action);
    cluster.refreshLinks();
  },
  end: endInNetwork,
  meter: meterMessages,
};

const killed: Simulation<FaultAction<"kill">> = {
  begin: ({ validator, unsynced }, { cluster }) => cluster.stopValidator(validator, { why: "crash", unsynced }),
  end: startAgain,
  meter: meterStop,
};

const shutDown: Simulation<OfValidator> = { begin: stopCleanly, end: startAgain, meter: meterStop };

const damaged: Simulation<FaultAction<"bitFlip" | "truncate">> = {
  begin(action, context) {
    context.cluster.stopValidator(action.validator, { why: "crash", unsynced: "lost" });
    nodeOf(action, context).disk.damage(action.type);
  },
  end: startAgain,
  meter: meterNode((node) => createMeter(() => Number(node.state === "refused"), "end", "no start read the damaged store")),
};

const meterClock = meterNode<FaultAction<"clockSkew" | "clockDrift">>((node, { type }) =>
  createMeter(() => node.clock.changedReadings[type], "lifted", unlessDown(node, "no reading of the clock changed meanwhile")),
);

export const SIMULATED_FAULTS: { readonly [Name in FaultName]: Simulation<FaultAction<Name>> | Unsupported } = {
  partition: onMessages,
  cut: onMessages,
  delay: onMessages,
  drop: onMessages,
  duplicate: onMessages,
  reorder: onMessages,
  link: onMessages,
  bandwidth: onMessages,
  stall: onMessages,
  message: onMessages,
  reset: { begin: ({ from, to }, { cluster }) => cluster.resetLinks(from, to), end: () => undefined, meter: meterResets },
  halfOpen: {
    lastsMs: HALF_OPEN_MS,
    // Each direction's cut has its own id in the network.
    begin({ from, to }, { cluster, id }) {
      cluster.network.begin(id, { type: "cut", from, to });
      cluster.network.begin(-1 - id, { type: "cut", from: to, to: from });
      cluster.resetLinks(from, to);
    },
    end(_, { cluster, id }) {
      cluster.network.end(id);
      cluster.network.end(-1 - id);
      cluster.refreshLinks();
    },
    meter: meterResets,
  },
  // The simulator has no connections, so a frozen connection is the same as a stalled link.
  freeze: { begin: (action, context) => onMessages.begin({ ...action, type: "stall" }, context), end: endInNetwork, meter: meterMessages },
  custom: unsupported("needs runScenario: the simulator cannot run your own system"),
  deadName: unsupported("needs chaos --kernel: simulated validators have no names"),
  kill: killed,
  powerCut: killed,
  stop: shutDown,
  restart: shutDown,
  pause: {
    begin: (action, context) => nodeOf(action, context).pause(),
    end: (action, context) => nodeOf(action, context).resume(),
    meter: meterNode((node) => {
      const reason = node.state === "paused" ? "its validator was paused already" : unlessDown(node, "its validator kept running");
      return createMeter(() => Number(node.state === "paused"), "applied", reason);
    }),
  },
  // The controller leaves the validator out when it starts the others.
  lateStart: {
    begin: () => undefined,
    end: startAgain,
    meter: meterNode((node) => createMeter(() => Number(node.life === 0), "lifted", "its validator started with the others", 0)),
  },
  wrongResult: {
    begin: (action, context) => executeWrongly(nodeOf(action, context), action.height),
    end(action, context) {
      stopCleanly(action, context);
      startAgain(action, context);
    },
    meter: meterNode((node, { height }) =>
      createMeter(() => node.wrongBlocks, "lifted", unlessDown(node, `its validator did not execute block ${height} meanwhile`)),
    ),
  },
  wipe: {
    begin(action, context) {
      context.cluster.stopValidator(action.validator, { why: "wipe", unsynced: "lost" });
      nodeOf(action, context).wipe();
    },
    end: startAgain,
    meter: meterNode((node) => {
      const { disk } = node;
      return createMeter(() => Number(node.disk !== disk), "applied", "the validator kept its store");
    }),
  },
  bitFlip: damaged,
  truncate: damaged,
  rollback: {
    begin(action, context) {
      context.cluster.stopValidator(action.validator, { why: "crash", unsynced: "lost" });
      nodeOf(action, context).disk.rollBack({ saves: action.saves, hidesCounter: action.hidesCounter === true });
    },
    end: startAgain,
    meter: meterNode(({ disk }) => createMeter(() => disk.rollbacks, "applied", "the store lost no write")),
  },
  diskFull: {
    begin: (action, context) => nodeOf(action, context).setDisk({ isFull: true }),
    end(action, context) {
      nodeOf(action, context).setDisk({ isFull: false });
      startAgain(action, context);
    },
    meter: meterNode((node) => createMeter(() => node.diskConditions.writes.refused, "lifted", unlessDown(node, NO_EFFECT.unwritten))),
  },
  diskError: {
    begin: (action, context) => nodeOf(action, context).diskConditions.errors.begin(context.id, action),
    end(action, context) {
      const node = nodeOf(action, context);
      node.diskConditions.errors.end(context.id);
      if (node.state === "up") stopCleanly(action, context);
      startAgain(action, context);
    },
    meter(action, context) {
      const node = nodeOf(action, context);
      const reason = unlessDown(node, `no ${action.operation} of its validator failed`);
      return createMeter(() => node.diskConditions.errors.countOf(context.id), "lifted", reason);
    },
  },
  slowDisk: {
    begin: (action, context) => nodeOf(action, context).setDisk({ syncMs: action.syncMs }),
    end: (action, context) => nodeOf(action, context).setDisk({ syncMs: context.scenario.protocol.syncMs }),
    meter: meterNode((node) =>
      createMeter(() => node.diskConditions.writes.slowed, "lifted", unlessDown(node, "no write took longer than usual meanwhile")),
    ),
  },
  clockSkew: {
    begin: (action, context) => nodeOf(action, context).clock.skew(action.offsetMs),
    end: (action, context) => nodeOf(action, context).clock.skew(0),
    meter: meterClock,
  },
  clockDrift: {
    begin: (action, context) => nodeOf(action, context).clock.drift(action.partsPerMillion),
    end: (action, context) => nodeOf(action, context).clock.drift(0),
    meter: meterClock,
  },
};

export function simulationOf(action: FaultAction): Simulation<FaultAction> {
  const row = SIMULATED_FAULTS[faultOf(action).name];
  assert(!("unsupported" in row), "KN5: the scenario was refused");
  return row as Simulation<FaultAction>;
}

/** Call it just before the injection. `id` is the fault's id in the network. */
export const meterOf = (cluster: SimulatedCluster, id: number, action: FaultAction): Meter =>
  simulationOf(action).meter(action, { cluster, id });

function nodeOf({ validator }: OfValidator, { cluster }: InCluster): SimulatedValidator {
  const node = cluster.nodes[validator];
  assert(node !== undefined, "the scenario's validators exist");
  return node;
}

function endInNetwork(_: unknown, { cluster, id }: FaultContext): void {
  cluster.network.end(id);
  cluster.refreshLinks();
}

function stopCleanly({ validator }: OfValidator, { cluster }: InCluster): void {
  cluster.stopValidator(validator, { why: "upgrade", unsynced: "kept" });
}

function startAgain({ validator }: OfValidator, { start }: FaultContext): void {
  start(validator);
}

/** Changes the running application, so the next start is corrected. */
function executeWrongly(validator: SimulatedValidator, height: number): void {
  const { application } = validator;
  if (application === undefined) return;
  const execute = application.execute.bind(application);
  application.execute = (block) => {
    if (block.height !== height) return execute(block);
    validator.wrongBlocks++;
    return execute({ ...block, timeMs: TimestampMs.plus(block.timeMs, 1) });
  };
}

function meterMessages(_: unknown, { cluster, id }: Pick<FaultContext, "cluster" | "id">): Meter {
  return createMeter(() => cluster.network.effectsOf(id), "lifted", NO_EFFECT.unmatched);
}

function meterResets(_: unknown, { cluster }: InCluster): Meter {
  return createMeter(() => cluster.counts.resets, "applied", NO_EFFECT.unlinked);
}

function meterStop(action: OfValidator, context: InCluster): Meter {
  const node = nodeOf(action, context);
  return createMeter(() => Number(node.state === "down"), "applied", unlessDown(node, "its validator kept running"));
}

function meterNode<Action extends OfValidator>(meter: (node: SimulatedValidator, action: Action) => Meter): Simulation<Action>["meter"] {
  return (action, context) => meter(nodeOf(action, context), action);
}

function unlessDown({ state }: SimulatedValidator, reason: string): string {
  return state === "up" || state === "paused" ? reason : NO_EFFECT.down;
}
