/** Commands that are separate scripts. `before` is prepended to the user's arguments, and `options` is for shell completion. */

import { HELP_GROUPS, type HelpGroup } from "../command/help_groups.ts";
import type { OptionTable } from "../command/options.ts";

export interface LargeCommand {
  readonly name: string;
  readonly purpose: string;
  readonly group: HelpGroup;
  /** The first screen of help gives it a line of its own, or lists only its name. */
  readonly listing: "line" | "name";
  readonly before: readonly string[];
  readonly options: () => Promise<OptionTable>;
  readonly run: () => Promise<unknown>;
}

export const LARGE_COMMANDS: readonly LargeCommand[] = [
  {
    name: "testnet",
    purpose: "run a local network, and inject faults into it",
    group: HELP_GROUPS.cluster,
    listing: "line",
    before: [],
    options: async () => (await import("../testnet/options/options.ts")).TESTNET_OPTIONS,
    run: () => import("../scripts/testnet.ts"),
  },
  {
    name: "chaos",
    purpose: "run fault scenarios, and check safety and liveness",
    group: HELP_GROUPS.cluster,
    listing: "line",
    before: [],
    options: async () => (await import("../scripts/chaos/options.ts")).CHAOS_OPTIONS,
    run: () => import("../scripts/chaos.ts"),
  },
  {
    name: "simulate",
    purpose: "run clusters in the deterministic simulator",
    group: HELP_GROUPS.cluster,
    listing: "line",
    before: [],
    options: async () => (await import("../simulator/options.ts")).SIMULATE_OPTIONS,
    run: () => import("../scripts/simulate.ts"),
  },
  {
    name: "validator",
    purpose: "run a validator or full node, or change the validator set",
    group: HELP_GROUPS.validators,
    listing: "line",
    before: [],
    options: async () => (await import("../node/operator/command_line.ts")).RUN_OPTIONS,
    run: () => import("../scripts/validator.ts"),
  },
  {
    name: "genesis",
    purpose: "create a genesis from the validators' public keys",
    group: HELP_GROUPS.validators,
    listing: "name",
    before: ["genesis"],
    options: async () => (await import("../node/operator/command_line.ts")).GENESIS_OPTIONS,
    run: () => import("../scripts/validator.ts"),
  },
  {
    name: "signer",
    purpose: "run a validator's remote signer, or move its keys",
    group: HELP_GROUPS.validators,
    listing: "name",
    before: [],
    options: async () => (await import("../node/signer/options.ts")).ALL_OPTIONS,
    run: () => import("../scripts/signer.ts"),
  },
  {
    name: "builder",
    purpose: "run or register a block builder",
    group: HELP_GROUPS.validators,
    listing: "name",
    before: [],
    options: async () => (await import("../node/builder/command_line.ts")).RUN_OPTIONS,
    run: () => import("../scripts/builder.ts"),
  },
];
