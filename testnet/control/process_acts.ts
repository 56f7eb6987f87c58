/** Stops, kills, pauses and restarts the processes of a live testnet, and backs up or replaces their stores. */

import { setTimeout as pause } from "node:timers/promises";
import type { ValidatorState } from "../../chaos/report/validator_state.ts";
import { CommandFailure, EXIT_CODES } from "../../command/failure.ts";
import { damageStore } from "../disk/damage.ts";
import { isCausedByDiskError, isDiskErrorExit } from "../disk/error_exit.ts";
import type { FaultInForce } from "../faults/in_force.ts";
import type { Load } from "../load/load.ts";
import type { Monitor } from "../monitor/monitor.ts";
import type { Cluster } from "../processes/cluster.ts";
import { describeExit, ProcessEnded, type ProcessExit } from "../processes/processes.ts";
import type { ResolvedCommand } from "../signers/commands.ts";
import { requireState } from "./allowed_acts.ts";
import { storeFaultsOf, storeOf } from "./store_faults.ts";

type ProcessCommand = Extract<ResolvedCommand, { readonly type: "process" }>;

export interface ProcessContext {
  readonly cluster: Cluster;
  readonly monitor: Monitor;
  readonly load: Load | undefined;
  readonly directory: string;
  /** The number of validators. */
  readonly count: number;
  /** The states of the validators, followed by those of the builders. They are updated in place. */
  readonly states: ValidatorState[];
  /** By node, its last exit that nobody asked for. */
  readonly ends: ReadonlyMap<number, ProcessExit>;
}

const START_POLL_MS = 100;

/** Resolves with a message for the user. Throws CommandFailure. */
export async function performProcessAct(command: ProcessCommand, context: ProcessContext): Promise<string> {
  if (command.afterDiskError === true) return restartAfterDiskError(command, context);
  const { act: what, validator } = command;
  const { cluster, states, count, directory, load } = context;
  const state = states[validator] as ValidatorState;
  const { name, word } = command.shown ?? {
    name: validator < count ? `validator ${validator}` : `builder ${validator - count}`,
    word: validator,
  };
  requireState(what, { name, state });
  const index = { node: validator, validators: count };
  const store = storeFaultsOf(directory, index);
  switch (what) {
    case "stop":
      states[validator] = "stopped";
      await cluster.end(validator);
      load?.resubmit(validator);
      return `${name} has ended in order; "restart ${word}" starts it again`;
    case "kill":
      states[validator] = "killed";
      await cluster.kill(validator);
      if (command.isTorn === true) damageStore(storeOf(directory, index), { type: "torn" });
      load?.resubmit(validator);
      return `${name} is killed; "restart ${word}" starts it again`;
    case "pause":
      states[validator] = "paused";
      cluster.pause(validator);
      load?.resubmit(validator);
      return `${name} is paused; "resume ${word}" lets it go on`;
    case "resume":
      states[validator] = "up";
      cluster.resume(validator);
      return `${name} goes on`;
    case "restart":
      return restart(command, context, name);
    case "backup": {
      // The validator is paused during the copy, so the copy is a state that a power cut could have left.
      if (state === "up") cluster.pause(validator);
      try {
        await store.backUp();
      } finally {
        if (state === "up") cluster.resume(validator);
      }
      return `the store of ${name} is copied; after "kill ${validator}", "rollback ${validator}" puts the copy back`;
    }
    case "wipe":
      await store.wipe();
      return `the store of ${name} is empty; "restart ${validator}" starts it like that`;
    case "rollback":
      await store.rollBack();
      return `the store of ${name} is the copy again; "restart ${validator}" starts it like that`;
    default:
      return what satisfies never;
  }
}

/** Why the nodes that are down have ended by themselves. A scenario counts each as a crash, so its faults may excuse one (CF23). */
export function describeEnded(
  ends: ProcessContext["ends"],
  { states, excusing }: Pick<ProcessContext, "states"> & { readonly excusing: readonly FaultInForce[] },
): readonly string[] {
  return [...ends.values()].filter((exit) => states[exit.index] === "ended" && !isCausedByDiskError(exit, excusing)).map(describeExit);
}

async function restartAfterDiskError(command: ProcessCommand, context: ProcessContext): Promise<string> {
  const { validator } = command;
  const { states, ends } = context;
  const name = `validator ${validator}`;
  // A start that another fault has begun may still fail on the disk. It has a deadline.
  while (states[validator] === "starting") await pause(START_POLL_MS);
  const state = states[validator];
  if (state !== "up" && state !== "ended") return `${name} stays ${state}`;
  const exit = state === "ended" ? ends.get(validator) : undefined;
  if (exit !== undefined && !isDiskErrorExit(exit))
    throw new CommandFailure("crash", `after EIO, a validator must exit with code 2 and name the error, but ${describeExit(exit)}`);
  return restart(command, context, name);
}

async function restart(
  { validator, resumesSigning, mustRefuse }: ProcessCommand,
  { cluster, monitor, states, count }: ProcessContext,
  name: string,
): Promise<string> {
  states[validator] = "starting";
  await cluster.end(validator);
  try {
    const { height } = await cluster.restart(validator, resumesSigning === true ? ["--resume-signing"] : []);
    if (validator < count) monitor.restarted(validator);
    if (mustRefuse !== true) return height === undefined ? `${name} runs again` : `${name} runs again, from height ${height}`;
  } catch (error) {
    const hasRefused = error instanceof ProcessEnded && error.exit.exitCode === EXIT_CODES.safety;
    states[validator] = hasRefused ? "refused" : "ended";
    if (hasRefused && mustRefuse === true) return `${name} does not start from such a store, as it must`;
    throw error;
  }
  throw new CommandFailure("safety", `${name} has started from a store that it must refuse`);
}
