/** The part of rollups in a testnet: a vault in a rollup with its sequencer, a verifier and users (OR29). */

import { usageFailure } from "../../../../../command/failure.ts";
import { integerOf } from "../../../../../command/options.ts";
import type { ModuleTestnet } from "../../../../../testnet/modules/module_testnet.ts";
import { CALLS_MAX, type RollupSettings, USERS } from "./settings.ts";

export const testnet: ModuleTestnet<RollupSettings> = {
  options: {
    rollup: { type: "string", key: "rate", value: "N", default: "200", about: `calls per second, up to ${CALLS_MAX}` },
    "false-claims": { type: "boolean", about: "a claimant keeps posting false state roots, and a verifier refutes them" },
    "false-steps": { type: "string", value: "N", default: "0", about: "delay all claims until a false one can cover this many steps" },
    "kill-sequencer": { type: "boolean", about: "kill and restart the sequencer; at the end all users exit without it" },
  },
  about: "Users call a vault in an optimistic rollup, with a sequencer and a verifier.",
  parameters: { bondMin: 100_000_000n, periodMsMin: 1_000, recordFee: 1_000n, gasFee: 1n },
  plan(values, { application }) {
    const numberOf = (name: string, max: number): number =>
      integerOf(values[name] as string | undefined, { name: `--${name}`, min: 0, max, fallback: 0 });
    const [calls, falseSteps] = [numberOf("rollup", CALLS_MAX), numberOf("false-steps", 2 ** 20)];
    const [hasFalseClaims, killsSequencer] = [values["false-claims"] === true, values["kill-sequencer"] === true];
    if (falseSteps > 0 && !hasFalseClaims) throw usageFailure("--false-steps needs --false-claims");
    if (calls === 0 && (hasFalseClaims || killsSequencer)) throw usageFailure("--false-claims and --kill-sequencer need --rollup N");
    if (calls === 0) return undefined;
    if (application === "null") throw usageFailure("--rollup needs --application ledger: the null application has no modules");
    if (values["no-receipts"] === true)
      throw usageFailure("--no-receipts goes without --rollup: a chain with modules always certifies results");
    return {
      settings: { calls, hasFalseClaims, falseSteps, killsSequencer },
      // The sequencer, the verifier, the false claimant and the users.
      accounts: 3 + USERS,
      extraAssets: 1,
      activates: true,
      offOption: "--rollup 0",
      traffic: `${calls} calls a second in a rollup`,
    };
  },
  workload: () => ({ options: { rollup: "1" } }),
  // Not independent: its upload and that of the programs together would empty the bucket of fuel.
  start: async (settings, context) => (await import("./run.ts")).startRollup(settings, context),
};
