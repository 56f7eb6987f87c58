/** `sealstone testnet workloads`: lists what the modules declare for `--workload` (TN41). */

import { JSON_OPTION, readOptions } from "../../command/options.ts";
import type { TestnetModule } from "../modules/module_testnet.ts";
import { ALL, type NamedWorkload, type WorkloadKey, workloadsOf } from "../modules/workload_keys.ts";
import { HELP_OPTIONS } from "../options/options.ts";
import { examplesSection, optionsSection, paragraph, type Row, section } from "./layout.ts";

const OPTIONS = { json: JSON_OPTION, ...HELP_OPTIONS } as const;

const ALL_WORKLOAD = { name: ALL, about: "Every module that can share a chain sends light traffic.", keys: [], switchFlag: undefined };

const SYNTAX =
  "Give --workload NAME[:key=value,…] once for each workload. A key without a value is a switch. " +
  "The first key takes its default only if no other key starts the workload. " +
  "Beside the workload all, keys change a module's part, and 0 for the first key leaves it out.";

/** What the command prints. Throws CommandFailure "usage". */
export function listWorkloads(args: readonly string[], modules: readonly TestnetModule[]): string {
  const values = readOptions(args, OPTIONS);
  const workloads: readonly NamedWorkload[] = [...workloadsOf(modules), ALL_WORKLOAD];
  const isHelp = values.help === true || values["help-all"] === true;
  if (values.json === true && !isHelp)
    return JSON.stringify({ workloads: workloads.map(({ name, about, keys }) => ({ name, about, keys: keys.map(keyJsonOf) })) });
  const list = [
    paragraph(SYNTAX),
    ...workloads.map(({ name, about, keys }) => section(`${name}: ${about}`, keys.map(keyRowOf))),
    examplesSection(["up --workload markets:count=1,takers=5", "--workload margin --workload flood --duration 30"]),
  ];
  const help = [
    "Usage: sealstone testnet workloads [options]",
    "List the workloads, with their keys and defaults.",
    optionsSection(OPTIONS, ["json"]),
  ];
  return (isHelp ? [...help, ...list] : list).join("\n\n");
}

const keyJsonOf = ({ key, value, default: fallback, about }: WorkloadKey) => ({
  key,
  value: value ?? null,
  default: fallback ?? null,
  about,
});

const keyRowOf = ({ key, value, default: fallback, about }: WorkloadKey): Row => [
  value === undefined ? key : `${key}=${value}`,
  fallback === undefined ? about : `${about} (default: ${fallback})`,
];
