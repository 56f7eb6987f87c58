/** The help of `testnet up`, and of each command for a running testnet (TN40). */

import { STRATEGIES } from "../../chaos/scenario/manifest.ts";
import { assert } from "../../types/assert.ts";
import { HONEST } from "../byzantine/names.ts";
import { LIVE_LOAD_MAX } from "../control/commands.ts";
import { FAULT_COMMANDS, type FaultName, faultNameOf, LINK_HELP } from "../control/fault_commands.ts";
import { NAMES } from "../control/names.ts";
import { UP_OPTIONS } from "../control/up_options.ts";
import { COMMAND_OPTIONS } from "../control/words.ts";
import { examplesSection, optionsSection, paragraph, type Row, section } from "./layout.ts";

type CommandName = (typeof NAMES)[number];

interface CommandHelp {
  /** The arguments in the usage line, and in the example. */
  readonly words?: readonly [usage: string, example: string];
  readonly about: string;
  readonly details: string;
}

export const CONTROL_OPTIONS = {
  cluster: { type: "string", value: "N", about: "the cluster, counted from 0 (default: 0; status shows all)" },
  follow: { type: "boolean", short: "f", about: "keep printing new lines until Ctrl-C or the end of the testnet" },
  json: { type: "boolean", about: "print JSON, one object on each line" },
} as const;

const COMMANDS: Readonly<Record<CommandName, CommandHelp>> = {
  up: {
    about: "start a testnet in the background, and print its addresses and accounts",
    details: "It returns when blocks are final. Commands from any terminal then control it until down.",
  },
  status: {
    about: "show whether blocks are final, who is behind, and the active faults",
    details: "It also repeats the addresses and the funded accounts.",
  },
  heal: {
    about: "end all faults, except those of processes and stores",
    details: "A killed or stopped validator needs restart, and a paused one needs resume.",
  },
  down: { about: "stop the testnet and delete its files", details: "This also cleans up after a testnet that has crashed." },
  logs: {
    words: ["[VALIDATOR]", "2"],
    about: "print the last lines of a validator's log, or with builder0 of a builder's",
    details: "Without a validator, it prints those of all.",
  },
  load: {
    words: ["RATE", "500"],
    about: "set the transactions per second that the testnet sends",
    details: `The rate is a whole number from 0 to ${LIVE_LOAD_MAX}. Workloads keep their own rates.`,
  },
  resume: { words: ["VALIDATOR", "1"], about: "resume a paused validator", details: "This ends the fault pause." },
  backup: {
    words: ["VALIDATOR", "2"],
    about: "copy a validator's store as it is now",
    details: "The fault rollback restores this copy.",
  },
  add: { about: "add a full node", details: "It follows the chain and signs nothing." },
  twin: {
    words: ["VALIDATOR", "3"],
    about: "start a second process with a validator's key",
    details: "The duplicate must detect the running validator, and exit by itself.",
  },
};

const ARGUMENTS: Readonly<Record<string, Row>> = {
  groups: ["GROUPS", "validators with commas between them, and a slash between groups; groups may overlap"],
  links: ["LINKS", LINK_HELP],
  by: ["TIME", "a duration in ms, s or m; a plain number is milliseconds"],
  chance: ["CHANCE", "the share of messages, such as 30%"],
  bytesPerSecond: ["RATE", "bytes per second, such as 100kB"],
  validator: ["VALIDATOR", "its index, counted from 0"],
  strategy: ["STRATEGY", `one or several, with commas between them: ${[...STRATEGIES, HONEST].join(", ")}`],
};

const UNTIL_HEAL = "It lasts until heal.";
const UNTIL_ZERO = "It lasts until heal, or until the same command with 0ms or 0%.";
const ROLES = "With --signers, active0, standby0 and signer0 name the processes of validator 0.";
const UNTIL_RESTART = `The validator stays down until restart. ${ROLES}`;
const ON_STORE = "Use kill or stop before it, and restart after it.";

const FAULT_DETAILS: Readonly<Record<FaultName, string>> = {
  partition: `Blocks become final only in a group with a quorum, which is more than two thirds of the validators. A new partition replaces the last one. ${UNTIL_HEAL}`,
  cut: `The connections stay open. ${UNTIL_HEAL}`,
  delay: UNTIL_ZERO,
  drop: UNTIL_ZERO,
  duplicate: UNTIL_ZERO,
  reorder: UNTIL_ZERO,
  bandwidth: UNTIL_HEAL,
  stall: UNTIL_HEAL,
  reset: "This happens once, and the validators reconnect.",
  halfOpen: "With 0:3, it is validator 3 that does not notice.",
  freeze: `${UNTIL_HEAL} ${ROLES}`,
  kill: UNTIL_RESTART,
  stop: UNTIL_RESTART,
  restart: "A validator that is running shuts down cleanly first.",
  pause: `Its connections stay open. ${ROLES}`,
  byzantine: "The command heal ends it too.",
  clockSkew: `Timers are unaffected. ${UNTIL_ZERO}`,
  slowDisk: UNTIL_ZERO,
  diskFull: "Writes fail with ENOSPC.",
  wipe: ON_STORE,
  bitFlip: ON_STORE,
  truncate: ON_STORE,
  rollback: ON_STORE,
};

/** The hidden commands of earlier releases show the help of a fault that replaces them. */
const SUCCESSORS = { clock: "clockSkew", disk: "slowDisk", damage: "bitFlip" } as const;

const OPTIONS = {
  name: { type: "string", value: "NAME", about: "the testnet, if several are running" },
  ...CONTROL_OPTIONS,
  ...COMMAND_OPTIONS,
} as const;

const OWN_OPTIONS: Readonly<Partial<Record<CommandName | FaultName, string>>> = {
  logs: "follow",
  restart: "resume-signing",
  delay: "kind",
  drop: "kind",
  duplicate: "kind",
  reorder: "kind",
};

const UP_COMMON = ["validators", "workload", "load", "venue", "application", "module", "builders", "name", "port", "json"];

/** The line of a command in a list: an example, and what it does. */
export function commandRowOf(name: CommandName | FaultName): Row {
  if (!isCommandName(name)) return [`${name} ${FAULT_COMMANDS[name].example}`, FAULT_COMMANDS[name].about];
  const { words, about } = COMMANDS[name];
  return [words === undefined ? name : `${name} ${words[1]}`, about];
}

/** `word` is a command in any spelling. */
export function commandHelpOf(word: string, { showsAll }: { readonly showsAll: boolean }): string {
  if (word === "up") return upHelpOf({ showsAll });
  const name = isCommandName(word) ? word : presentFaultOf(word);
  const fields = isCommandName(name) ? [] : FAULT_COMMANDS[name].fields.map((field): Row => ARGUMENTS[field] ?? [field, ""]);
  const usage = isCommandName(name) ? (COMMANDS[name].words?.slice(0, 1) ?? []) : fields.map(([term]) => term);
  const [example, about] = commandRowOf(name);
  return [
    `Usage: sealstone testnet ${[name, ...usage].join(" ")} [options]`,
    paragraph(`${sentenceOf(about)} ${isCommandName(name) ? COMMANDS[name].details : FAULT_DETAILS[name]}`),
    ...(fields.length === 0 ? [] : [section("Arguments:", fields)]),
    optionsSection(OPTIONS, [OWN_OPTIONS[name] ?? [], "name", name === "down" ? [] : "cluster", "json"].flat()),
    examplesSection([example]),
  ].join("\n\n");
}

function upHelpOf({ showsAll }: { readonly showsAll: boolean }): string {
  const options = { ...UP_OPTIONS, json: CONTROL_OPTIONS.json };
  return [
    "Usage: sealstone testnet up [options]",
    paragraph(`${sentenceOf(COMMANDS.up.about)} ${COMMANDS.up.details}`),
    optionsSection(options, showsAll ? [...new Set([...UP_COMMON, ...Object.keys(options)])] : UP_COMMON),
    examplesSection(["up", "up --name demo --validators 7 --workload markets:count=2", "up --venue venue.yaml"]),
    `"sealstone testnet workloads" lists the workloads.${showsAll ? "" : " --help-all shows all options."}`,
  ].join("\n\n");
}

function presentFaultOf(word: string): FaultName {
  const name = faultNameOf(word);
  assert(name !== undefined, "only a command has help");
  return name === "clock" || name === "disk" || name === "damage" ? SUCCESSORS[name] : name;
}

const isCommandName = (word: string): word is CommandName => NAMES.some((name) => name === word);

const sentenceOf = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
