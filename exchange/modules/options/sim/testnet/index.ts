/** The part of options in a testnet: series on the first perpetual, their reporters and traders, and a vault. */

import { usageFailure } from "../../../../../command/failure.ts";
import { integerOf } from "../../../../../command/options.ts";
import type { ModuleTestnet } from "../../../../../testnet/modules/module_testnet.ts";
import { perpsOf } from "../../../oracles/sim/testnet/options.ts";
import { ACCOUNTS, PARAMETERS, type SeriesSettings, TESTNET_SERIES_MAX } from "./parameters.ts";

export const testnet: ModuleTestnet<SeriesSettings> = {
  options: {
    options: { type: "string", key: "count", value: "N", default: "100", about: `options and futures, up to ${TESTNET_SERIES_MAX}` },
  },
  about: "A maker, a taker and a vault trade options and futures on BTC-PERP.",
  parameters: PARAMETERS,
  plan(values) {
    const series = integerOf(values.options as string | undefined, { name: "--options", min: 0, max: TESTNET_SERIES_MAX, fallback: 0 });
    if (series === 0) return undefined;
    if (perpsOf(values) === 0) throw usageFailure("--options goes without --perps 0: options belong to a perpetual");
    const traffic = `2 traders and a vault on ${series} options and futures`;
    return { settings: { series }, accounts: ACCOUNTS, extraAssets: 0, activates: true, offOption: "--options 0", traffic };
  },
  workload: () => ({ options: { options: "5" } }),
  start: async (settings, context) => (await import("./run.ts")).startSeries(settings, context),
};
