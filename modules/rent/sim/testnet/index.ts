/** Rent on a testnet: `--dormant N` opens accounts that fall asleep, a keeper evicts them, and some owners come back. */

import { usageFailure } from "../../../../command/failure.ts";
import { integerOf, type OptionValues } from "../../../../command/options.ts";
import type { ModuleTestnet } from "../../../../testnet/modules/module_testnet.ts";
import { DAY_MS, DAY_MS_MIN } from "../../../../types/rent/leaf.ts";
import type { DormantSettings } from "./run.ts";

const DORMANT_MAX = 1_000_000;
/** A measured run waits 180 days before it begins. */
const DAY_MS_MAX = 1_000;

const OPTIONS = {
  dormant: { type: "string", value: "N", default: "10000", about: "accounts that lapse and are evicted; up to a tenth are restored" },
  "day-ms": { type: "string", value: "MS", default: "100", about: `the length of one day of rent, ${DAY_MS_MIN} to ${DAY_MS_MAX}` },
} as const;

export const testnet: ModuleTestnet<DormantSettings> = {
  options: OPTIONS,
  about: "Dormant accounts run out of rent and are evicted, and some owners restore theirs.",
  parameters: { rentPerDay: 1, dayMs: DAY_MS },
  plan(values: OptionValues<typeof OPTIONS> & { readonly "no-receipts"?: boolean }, { application }) {
    const dormant = integerOf(values.dormant, { name: "--dormant", min: 0, max: DORMANT_MAX, fallback: 0 });
    const dayMs = integerOf(values["day-ms"], { name: "--day-ms", min: DAY_MS_MIN, max: DAY_MS_MAX, fallback: 100 });
    if (dormant === 0 && values["day-ms"] !== undefined) throw usageFailure("--day-ms needs --dormant, as in: --dormant 1000 --day-ms 100");
    if (dormant === 0) return undefined;
    if (application === "null") throw usageFailure("--dormant needs --application ledger: the null application has no modules");
    if (values["no-receipts"] === true)
      throw usageFailure("--no-receipts goes without --dormant: a chain with modules always certifies results");
    const traffic = `a keeper for ${dormant} dormant accounts`;
    return {
      settings: { dormant },
      accounts: 1,
      extraAssets: 0,
      activates: true,
      parameters: { dayMs },
      offOption: "--dormant 0",
      traffic,
    };
  },
  workload: () => ({ options: { dormant: "2000" } }),
  isIndependent: true,
  start: async (settings, context) => (await import("./run.ts")).startDormant(settings, context),
};
