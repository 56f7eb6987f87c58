/** Keeps the state of each process of a live testnet, as the cluster reports it. */

import type { ValidatorState } from "../../chaos/report/validator_state.ts";
import type { ClusterOptions } from "../processes/cluster.ts";
import type { ProcessExit } from "../processes/processes.ts";

interface ProcessStates {
  /** The states of the validators, followed by those of the builders. Signers and second nodes add theirs. */
  readonly states: ValidatorState[];
  readonly ends: Map<number, ProcessExit>;
  readonly listeners: Pick<ClusterOptions, "onReady" | "onCrash">;
}

export function createProcessStates(options: {
  readonly validators: number;
  readonly builders: number;
  /** The validators that start later. */
  readonly late: readonly number[];
  readonly onProcess: (pid: number) => void;
}): ProcessStates {
  const { validators, builders, late, onProcess } = options;
  const states = Array.from(
    { length: validators + builders },
    (_, index): ValidatorState => (late.includes(index) ? "absent" : "starting"),
  );
  const ends = new Map<number, ProcessExit>();
  const listeners: ProcessStates["listeners"] = {
    onReady(name, _address, pid) {
      states["validator" in name ? name.validator : validators + name.builder] = "up";
      if (pid !== undefined) onProcess(pid);
    },
    onCrash(exit) {
      states[exit.index] = "ended";
      ends.set(exit.index, exit);
    },
  };
  return { states, ends, listeners };
}
