/** The options of `testnet` and `testnet up` that replay a series of load (FE12). */

import { resolve } from "node:path";
import { usageFailure } from "../../../../command/failure.ts";
import { integerOf, type OptionValues } from "../../../../command/options.ts";
import type { ModuleNeeds, ModuleTestnet, PlannedNetwork } from "../../../../testnet/modules/module_testnet.ts";
import { readLoadSeries } from "../../node/load_series.ts";
import type { SeriesSettings } from "./load_series.ts";

export interface Settings<Base> {
  readonly base: Base | undefined;
  readonly series: SeriesSettings | undefined;
}

const STEP_MS = 50;
/** L3: enough senders for a burst to stay within their nonce windows, and one for each of the most validators. */
const SENDERS = 128;

const OPTIONS = {
  "load-series": { type: "string", value: "FILE", about: "replay the counts of this CSV file as transfers, and score the load forecast" },
  "load-columns": { type: "string", value: "A,B", default: "all but times and row numbers", about: "the columns of that file to add up" },
  "load-step-ms": {
    type: "string",
    value: "MS",
    default: `${STEP_MS}`,
    about: "the time for one row, which is also one step of the forecast",
  },
} as const;

/** Adds `--load-series` to the module's other options. Either works without the other. */
export function withLoadSeries<Base>(part: Omit<ModuleTestnet<Base>, "startAcross">): ModuleTestnet<Settings<Base>> {
  return {
    ...part,
    options: { ...part.options, ...OPTIONS },
    isStarted: (values) => values["load-series"] !== undefined,
    plan(values, network): ModuleNeeds<Settings<Base>> | undefined {
      const [base, series] = [part.plan(values, network), planSeries(values, network)];
      const settings = { base: base?.settings, series };
      if (series === undefined) return base && { ...base, settings };
      const accounts = (base?.accounts ?? 0) + SENDERS;
      return {
        extraAssets: 0,
        activates: true,
        offOption: "leaving out --load-series",
        ...base,
        settings,
        accounts,
        forecastStepMs: series.stepMs,
      };
    },
    async start({ base, series }, context) {
      if (series === undefined) return part.start(base as Base, context);
      const first = base === undefined ? undefined : await part.start(base, { ...context, accounts: context.accounts.slice(0, -SENDERS) });
      const { startLoadSeries } = await import("./load_series.ts");
      const run = await startLoadSeries(series, { ...context, accounts: context.accounts.slice(-SENDERS) });
      return {
        openTransactions: () => run.openTransactions() + (first?.openTransactions() ?? 0),
        stop: async () => void (await Promise.all([run.stop(), first?.stop()])),
        conclude: async () => ({
          ...((await first?.conclude()) ?? { summary: null, text: "at their floors, since there is no fees:target" }),
          others: { forecast: await run.conclude() },
        }),
      };
    },
  };
}

/** Reads the file, so that its mistakes show before any validator starts. */
function planSeries(
  values: OptionValues<typeof OPTIONS> & { readonly "no-receipts"?: boolean },
  { application }: PlannedNetwork,
): SeriesSettings | undefined {
  const { "load-series": file, "load-columns": columns, "load-step-ms": step } = values;
  if (file === undefined && (columns ?? step) !== undefined)
    throw usageFailure("--load-columns and --load-step-ms need --load-series FILE");
  if (file === undefined) return undefined;
  if (application === "null") throw usageFailure("--load-series needs --application ledger: the null application has no fees");
  if (values["no-receipts"] === true)
    throw usageFailure("--no-receipts goes without --load-series: a chain with modules certifies results");
  readLoadSeries(file, columns);
  return { file: resolve(file), columns, stepMs: integerOf(step, { name: "--load-step-ms", min: 10, max: 60_000, fallback: STEP_MS }) };
}
