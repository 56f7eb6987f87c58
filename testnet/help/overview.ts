/** `sealstone testnet --help`, which fits 40 lines, and `--help-all` (TN40). */

import { FAULT_COMMANDS, type FaultCommandName, LINK_HELP } from "../control/fault_commands.ts";
import { EXPORT, NAMES, WORKLOADS } from "../control/names.ts";
import { TESTNET_OPTIONS } from "../options/options.ts";
import { commandRowOf } from "./commands.ts";
import { examplesSection, optionsSection, paragraph, type Row, section } from "./layout.ts";

const FAULTS = Object.keys(FAULT_COMMANDS) as readonly FaultCommandName[];
const COMMON_FAULTS: readonly FaultCommandName[] = ["partition", "delay", "kill", "restart", "byzantine"];
const COMMON_OPTIONS = ["validators", "load", "workload", "duration", "json"];

const OTHER_ROWS: readonly Row[] = [
  [WORKLOADS, "list the workloads of --workload, with their keys and defaults"],
  [EXPORT, "write the files of a testnet for several machines"],
];

export function overviewOf({ showsAll }: { readonly showsAll: boolean }): string {
  const common = ["up", "status", ...(showsAll ? FAULTS : COMMON_FAULTS), "heal", "down", "logs"] as const;
  const others = [...FAULTS, ...NAMES].filter((name) => !common.includes(name as (typeof common)[number]));
  const rows = [...common, ...(showsAll ? others : [])].map(commandRowOf);
  return [
    "Usage: sealstone testnet [COMMAND] [options]",
    "Run a cluster of real validator processes on this machine, and inject faults into it.",
    section("Commands:", [...rows, ...OTHER_ROWS]),
    paragraph(showsAll ? FAULT_NOTES : `More faults and commands: ${others.join(", ")}.`),
    paragraph(
      "Without a command, it runs in the foreground, measures throughput and latency, checks that all validators agree, and cleans up.",
    ),
    optionsSection(TESTNET_OPTIONS, showsAll ? undefined : COMMON_OPTIONS),
    ...(showsAll
      ? [examplesSection(EXAMPLES), EXIT_CODES]
      : ["Each command has its own --help. --help-all shows all commands and options."]),
  ].join("\n\n");
}

const FAULT_NOTES =
  `Faults have the same names and fields as in scenario files and in code. A${LINK_HELP.slice(1)}. ` +
  "Any field can be named, as in delay 0-3 by=200ms kinds=vote,proposal. " +
  "Commands take --name if several testnets are running, and --cluster if one has several chains. " +
  "Each command has its own --help, which shows options such as logs -f (--follow), delay --kind and restart --resume-signing.";

const EXAMPLES = [
  "up --workload markets",
  "workloads",
  "export k8s venue",
  "--load 200 --duration 20",
  "--validators 7 --duration 60 --kill-one",
  "--workload margin:perps=2 --workload flood --duration 30",
  "--workload all --duration 1h --kill-one",
  "--keep --data venue  # later, --data venue resumes it",
];

const EXIT_CODES = section("Exit codes:", [
  ["0", "ok"],
  ["1", "a mistake in the command line"],
  ["2", "a problem of the environment"],
  ["125", "inconclusive: a fault or a check that the run was asked for did not take place"],
  ["127", "a validator crashed"],
  ["128", "the chain made no progress"],
  ["129", "validators disagree, or a check of money or of an invariant failed"],
]);
