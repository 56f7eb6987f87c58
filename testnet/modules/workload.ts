/** Plans the workload that `--workload` asks for.
 *  TN38 `--workload all` stands for the options of every module's workload, at rates that a small machine sustains for hours. */

import { usageFailure } from "../../command/failure.ts";
import { type ModulePlan, type PlannedNetwork, planModules, type TestnetModule } from "./module_testnet.ts";
import { ALL, readWorkloads, withKeyNames } from "./workload_keys.ts";

export const WORKLOAD_OPTION = {
  workload: {
    type: "string",
    multiple: true,
    value: "NAME[:key=value,…]",
    about: "a module's traffic, such as markets:count=2, or all; repeatable",
  },
} as const;

export interface Workload {
  /** The modules that send traffic. */
  readonly running: readonly string[];
  /** Why each other module with traffic of its own sends none. */
  readonly leftOut: Readonly<Record<string, string>>;
}

export interface PlannedWorkload {
  readonly modulePlans: readonly ModulePlan[];
  /** Only with `--workload all`. */
  readonly workload?: Workload;
}

type Values = Readonly<Record<string, unknown>>;

/** Throws CommandFailure "usage", whose message names options as flags. */
export function planWorkload(modules: readonly TestnetModule[], given: Values, network: PlannedNetwork): PlannedWorkload {
  const { names, values } = readWorkloads(modules, given);
  const parts = names.has(ALL) ? partsOfAll(modules, values, network) : [];
  const light = Object.fromEntries(parts.flatMap(({ options = {} }) => Object.entries(options)));
  const named = modules.filter(({ name }) => names.has(name));
  const plans = planModules(modules, withDefaults(named, { ...light, ...values }, network), network).map((plan) => ({
    ...plan,
    offOption: withKeyNames(modules, plan.offOption),
  }));
  if (!names.has(ALL)) return { modulePlans: plans };
  const running = plans.map(({ name }) => name);
  const reasons = parts.flatMap(({ name, leftOut }) =>
    leftOut === undefined || running.includes(name) ? [] : [[name, withKeyNames(modules, leftOut)] as const],
  );
  return { modulePlans: plans.map((plan) => ({ ...plan, isLight: true })), workload: { running, leftOut: Object.fromEntries(reasons) } };
}

export const describeWorkload = ({ running, leftOut }: Workload): readonly string[] => [
  `workload: ${running.join(", ")}`,
  ...Object.entries(leftOut).map(([name, reason]) => `left out: ${name} (${reason})`),
];

/** TN41: switches on each named workload that nothing else has. Later modules come first, since they may start earlier ones. */
function withDefaults(named: readonly TestnetModule[], given: Values, network: PlannedNetwork): Values {
  const values = { ...given };
  for (const { options = {}, isStarted } of named.toReversed()) {
    const [first] = Object.entries(options);
    if (first !== undefined && isStarted?.(values, network) !== true) values[first[0]] ??= first[1].default;
  }
  return values;
}

function partsOfAll(modules: readonly TestnetModule[], values: Values, network: PlannedNetwork) {
  if (network.application === "null") throw usageFailure("--workload all needs --application ledger: the null application has no modules");
  if (network.kept !== undefined) throw usageFailure("--workload all needs a new network; name a new directory with --data");
  if (values["no-receipts"] === true)
    throw usageFailure("--no-receipts goes without --workload all: a chain with modules always certifies results");
  return modules.flatMap(({ name, workload }) => (workload === undefined ? [] : [{ name, ...partOf(workload, values, network) }]));
}

/** A module's further options go with its first one, so they are dropped if the user sets that to 0. */
function partOf(workload: NonNullable<TestnetModule["workload"]>, values: Values, network: PlannedNetwork) {
  const part = workload(values, network);
  const [first] = Object.keys(part.options ?? {});
  return first !== undefined && values[first] === "0" ? { leftOut: `--${first} 0` } : part;
}
