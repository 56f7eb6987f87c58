/** TN38 `--workload all` stands for the options of every module's traffic, at rates that a small machine sustains for hours. */

import { usageFailure } from "../../node/command/failure.ts";
import { choiceOf } from "../../node/command/options.ts";
import { type ModulePlan, type PlannedNetwork, planModules, type TestnetModule } from "../module_testnet.ts";

export const WORKLOAD_OPTION = {
  workload: {
    type: "string",
    value: "all",
    about: "light traffic of every module that can share a chain; a module's own options change its part, and 0 leaves it out",
  },
} as const;

export interface Workload {
  /** The modules that send traffic. */
  readonly running: readonly string[];
  /** Why each other module with traffic of its own sends none. */
  readonly leftOut: Readonly<Record<string, string>>;
}

export interface PlannedTraffic {
  readonly modulePlans: readonly ModulePlan[];
  /** Only with `--workload`. */
  readonly workload?: Workload;
}

type Values = Readonly<Record<string, unknown>>;

/** Throws CommandFailure "usage". */
export function planTraffic(modules: readonly TestnetModule[], values: Values, network: PlannedNetwork): PlannedTraffic {
  if (values.workload === undefined) return { modulePlans: planModules(modules, values, network) };
  choiceOf(values.workload as string, { name: "--workload", allowed: ["all"], fallback: "all" });
  if (network.application === "null") throw usageFailure("--workload needs --application ledger: the null application has no modules");
  if (network.kept !== undefined) throw usageFailure("--workload needs a new network; name a new directory with --data");
  if (values["no-receipts"] === true)
    throw usageFailure("--no-receipts goes without --workload: a chain with modules always certifies results");
  const parts = modules.flatMap(({ name, workload }) => (workload === undefined ? [] : [{ name, ...partOf(workload, values, network) }]));
  const defaults = Object.fromEntries(parts.flatMap(({ options = {} }) => Object.entries(options)));
  const modulePlans = planModules(modules, { ...defaults, ...values }, network).map((plan) => ({ ...plan, isLight: true }));
  const running = modulePlans.map(({ name }) => name);
  const reasons = parts.flatMap(({ name, leftOut }) => (leftOut === undefined || running.includes(name) ? [] : [[name, leftOut] as const]));
  return { modulePlans, workload: { running, leftOut: Object.fromEntries(reasons) } };
}

export const describeWorkload = ({ running, leftOut }: Workload): readonly string[] => [
  `workload: ${running.join(", ")}`,
  ...Object.entries(leftOut).map(([name, reason]) => `left out: ${name} (${reason})`),
];

/** A module's further options go with its first one, so they are dropped if the user sets that to 0. */
function partOf(workload: NonNullable<TestnetModule["workload"]>, values: Values, network: PlannedNetwork) {
  const part = workload(values, network);
  const [first] = Object.keys(part.options ?? {});
  return first !== undefined && values[first] === "0" ? { leftOut: `--${first} 0` } : part;
}
