/** The guards' part of a testnet: bots that run away on the first perpetual, and pairs that wash trade there. */

import { usageFailure } from "../../../../../command/failure.ts";
import { integerOf } from "../../../../../command/options.ts";
import type { ModuleTestnet } from "../../../../../testnet/modules/module_testnet.ts";
import { perpsOf } from "../../../oracles/sim/testnet/options.ts";
import { DEFAULT_GUARD_PARAMETERS } from "../../wire/limits.ts";
import type { GuardSettings } from "./run.ts";

const COUNT_MAX = 16;

export const testnet: ModuleTestnet<GuardSettings> = {
  options: {
    runaway: { type: "string", value: "N", default: "2", about: `bots that lose money until they are paused, up to ${COUNT_MAX}` },
    wash: { type: "string", value: "N", default: "0", about: `pairs of accounts that wash trade, up to ${COUNT_MAX}` },
  },
  about: "Runaway bots and wash traders trade a perpetual under the risk controls.",
  isStarted: ({ wash }) => Number(wash) > 0,
  parameters: DEFAULT_GUARD_PARAMETERS,
  plan(values) {
    const countOf = (name: string): number =>
      integerOf(values[name] as string | undefined, { name: `--${name}`, min: 0, max: COUNT_MAX, fallback: 0 });
    const settings = { runaway: countOf("runaway"), wash: countOf("wash") };
    const accounts = settings.runaway + 2 * settings.wash;
    if (accounts === 0) return undefined;
    if (perpsOf(values) === 0) throw usageFailure("--runaway and --wash trade on a perpetual: leave out --perps 0");
    const traffic = `${settings.runaway} runaway bots and ${settings.wash} wash-trading pairs`;
    return { settings, accounts, extraAssets: 0, activates: true, offOption: "--runaway 0 --wash 0", traffic };
  },
  workload: () => ({ options: { runaway: "1", wash: "1" } }),
  start: async (settings, context) => (await import("./run.ts")).startGuards(settings, context),
};
