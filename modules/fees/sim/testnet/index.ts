/** The fees' part of a testnet: the option `--fee-target`, and what a run measures. */

import { usageFailure } from "../../../../command/failure.ts";
import { integerOf, type OptionValues } from "../../../../command/options.ts";
import type { ModuleNeeds, PlannedNetwork } from "../../../../testnet/modules/module_testnet.ts";
import { TESTNET_PARAMETERS } from "../../../../testnet/network/parameters.ts";
import { parametersFrom } from "../../parameters.ts";
import { withLoadSeries } from "./load_series_options.ts";
import type { FeeSettings } from "./run.ts";

const TARGET_MAX = 1_000_000;
/** The accounts whose cancels are timed. */
const PROBERS = 4;

const OPTIONS = {
  "fee-target": {
    type: "string",
    key: "target",
    value: "N",
    default: "200",
    about:
      "fees rise above this many transactions per second; the workload flood then sends 10 times as many, and bids 64 times the minimum fee",
  },
} as const;

export const testnet = withLoadSeries<FeeSettings>({
  options: OPTIONS,
  about: "Fees rise with congestion, and the run measures the latency of cancels.",
  parameters: parametersFrom(TESTNET_PARAMETERS),
  plan,
  workload: () => ({ options: { "fee-target": "1000" } }),
  start: async (settings, context) => (await import("./run.ts")).startFees(settings, context),
});

function plan(
  values: OptionValues<typeof OPTIONS> & { readonly "no-receipts"?: boolean },
  { application }: PlannedNetwork,
): ModuleNeeds<FeeSettings> | undefined {
  const target = integerOf(values["fee-target"], { name: "--fee-target", min: 1, max: TARGET_MAX, fallback: 0 });
  if (target === 0) return undefined;
  if (application === "null") throw usageFailure("--fee-target needs --application ledger: the null application has no fees");
  if (values["no-receipts"] === true) throw usageFailure("--no-receipts goes without --fee-target: a chain with modules certifies results");
  return {
    settings: { target },
    accounts: PROBERS,
    extraAssets: 1,
    activates: true,
    parameters: { transactionTarget: target },
    offOption: "leaving out --fee-target",
  };
}
