/** Commands that are separate scripts. `before` is prepended to the user's arguments, and `options` is for shell completion. */

import { MODULES } from "../../modules/index.ts";
import type { OptionTable } from "../../node/command/options.ts";
import { loadTestnetModules } from "../../testnet/module_testnet.ts";

export interface LargeCommand {
  readonly name: string;
  readonly purpose: string;
  readonly before: readonly string[];
  readonly options: () => Promise<OptionTable>;
  readonly run: () => Promise<unknown>;
}

export const LARGE_COMMANDS: readonly LargeCommand[] = [
  {
    name: "testnet",
    purpose: "validators on this machine: start, load, break, stop them",
    before: [],
    options: async () => (await import("../../testnet/options.ts")).testnetOptionsOf(await loadTestnetModules(MODULES)),
    run: () => import("../testnet.ts"),
  },
  {
    name: "chaos",
    purpose: "scenarios of faults on real or simulated validators, with a verdict",
    before: [],
    options: async () => (await import("../../testnet/chaos/options.ts")).CHAOS_OPTIONS,
    run: () => import("../chaos.ts"),
  },
  {
    name: "simulate",
    purpose: "whole clusters in simulated time, by seed or scenario",
    before: [],
    options: async () => (await import("../../simulator/options.ts")).SIMULATE_OPTIONS,
    run: () => import("../simulate.ts"),
  },
  {
    name: "validator",
    purpose: "one validator of a network",
    before: [],
    options: async () => (await import("../../node/operator/command_line.ts")).RUN_OPTIONS,
    run: () => import("../validator.ts"),
  },
  {
    name: "keygen",
    purpose: "keys for a validator",
    before: ["keygen"],
    options: async () => (await import("../../node/operator/command_line.ts")).KEYGEN_OPTIONS,
    run: () => import("../validator.ts"),
  },
  {
    name: "genesis",
    purpose: "a genesis from the public parts of validators",
    before: ["genesis"],
    options: async () => (await import("../../node/operator/command_line.ts")).GENESIS_OPTIONS,
    run: () => import("../validator.ts"),
  },
  {
    name: "builder",
    purpose: "one builder, or its registration",
    before: [],
    options: async () => (await import("../../node/builder/command_line.ts")).RUN_OPTIONS,
    run: () => import("../builder.ts"),
  },
];
