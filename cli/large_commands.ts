/** The commands that read their own options. `scripts/sealstone.ts` hands over to their scripts. `options` is for shell completion. */

import { HELP_GROUPS, type HelpGroup } from "../command/help_groups.ts";
import type { OptionTable } from "../command/options.ts";

export type LargeName = "testnet" | "chaos" | "simulate" | "validator" | "genesis" | "signer" | "builder";

export interface LargeCommand {
  readonly name: LargeName;
  readonly purpose: string;
  readonly group: HelpGroup;
  /** The first screen of help gives it a line of its own, or lists only its name. */
  readonly listing: "line" | "name";
  readonly options: () => Promise<OptionTable>;
}

export const LARGE_COMMANDS: readonly LargeCommand[] = [
  {
    name: "testnet",
    purpose: "run a local network, and inject faults into it",
    group: HELP_GROUPS.cluster,
    listing: "line",
    options: async () => (await import("../testnet/options/options.ts")).TESTNET_OPTIONS,
  },
  {
    name: "chaos",
    purpose: "run fault scenarios, and check safety and liveness",
    group: HELP_GROUPS.cluster,
    listing: "line",
    options: async () => (await import("./chaos/options.ts")).CHAOS_OPTIONS,
  },
  {
    name: "simulate",
    purpose: "run clusters in the deterministic simulator",
    group: HELP_GROUPS.cluster,
    listing: "line",
    options: async () => (await import("../simulator/options.ts")).SIMULATE_OPTIONS,
  },
  {
    name: "validator",
    purpose: "run a validator or full node, or change the validator set",
    group: HELP_GROUPS.validators,
    listing: "line",
    options: async () => (await import("../node/operator/command_line.ts")).RUN_OPTIONS,
  },
  {
    name: "genesis",
    purpose: "create a genesis from the validators' public keys",
    group: HELP_GROUPS.validators,
    listing: "name",
    options: async () => (await import("../node/operator/command_line.ts")).GENESIS_OPTIONS,
  },
  {
    name: "signer",
    purpose: "run a validator's remote signer, or move its keys",
    group: HELP_GROUPS.validators,
    listing: "name",
    options: async () => (await import("../node/signer/options.ts")).ALL_OPTIONS,
  },
  {
    name: "builder",
    purpose: "run or register a block builder",
    group: HELP_GROUPS.validators,
    listing: "name",
    options: async () => (await import("../node/builder/command_line.ts")).RUN_OPTIONS,
  },
];
