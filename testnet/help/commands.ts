/** The help of `testnet up`, and of each command for a running testnet (TN40). */

import { type FieldType, ownOptionsOf } from "../../chaos/faults/fields.ts";
import { STRATEGIES } from "../../chaos/scenario/manifest.ts";
import { assert } from "../../types/assert.ts";
import { HONEST } from "../byzantine/names.ts";
import { LIVE_LOAD_MAX } from "../control/commands.ts";
import { COMMANDS_WITH_KINDS, FAULT_COMMANDS, type FaultCommandName, faultNameOf, LINK_HELP } from "../control/fault_commands.ts";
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
  admit: {
    words: ["VALIDATOR", "4"],
    about: "let a consortium's members vote a candidate in",
    details: "It needs `up --module consortium --candidates 1`, and returns when the node is a validator.",
  },
  remove: {
    words: ["VALIDATOR", "0"],
    about: "let a consortium's members vote one of them out",
    details: "The member can no longer write. Its process goes on running.",
  },
  twin: {
    words: ["VALIDATOR", "3"],
    about: "start a second process with a validator's key",
    details: "The duplicate must detect the running validator, and exit by itself.",
  },
};

const TIME: Row = ["TIME", "a duration in ms, s or m; a plain number is milliseconds"];

/** By the kind of a field, or by a word that is no single field. */
const ARGUMENTS: Readonly<Partial<Record<FieldType["kind"] | "links" | "strategy", Row>>> = {
  groups: ["GROUPS", "validators with commas between them, and a slash between groups; groups may overlap"],
  links: ["LINKS", LINK_HELP],
  duration: TIME,
  durationRange: TIME,
  offset: TIME,
  chance: ["CHANCE", "the share of messages, such as 30%"],
  bytesPerSecond: ["RATE", "bytes per second, such as 100kB"],
  validator: ["VALIDATOR", "its index, counted from 0"],
  strategy: ["STRATEGY", `one or several, with commas between them: ${[...STRATEGIES, HONEST].join(", ")}, or a file of up --strategy`],
};

const OPTIONS = {
  name: { type: "string", value: "NAME", about: "the testnet, if several are running" },
  ...CONTROL_OPTIONS,
  ...COMMAND_OPTIONS,
} as const;

const OWN_OPTIONS: Readonly<Record<string, string>> = {
  logs: "follow",
  restart: "resume-signing",
  ...Object.fromEntries(COMMANDS_WITH_KINDS.map((name) => [name, "kind"])),
};

const UP_COMMON = ["validators", "workload", "load", "venue", "application", "module", "builders", "name", "port", "json"];

/** The line of a command in a list: an example, and what it does. */
export function commandRowOf(name: CommandName | FaultCommandName): Row {
  if (!isCommandName(name)) return [`${name} ${FAULT_COMMANDS[name].example}`, clauseOf(FAULT_COMMANDS[name].about)];
  const { words, about } = COMMANDS[name];
  return [words === undefined ? name : `${name} ${words[1]}`, about];
}

/** `word` is a command in any spelling. */
export function commandHelpOf(word: string, { showsAll }: { readonly showsAll: boolean }): string {
  if (word === "up") return upHelpOf({ showsAll });
  const name = isCommandName(word) ? word : faultNamedBy(word);
  const fields = isCommandName(name) ? [] : requiredRowsOf(name);
  const usage = isCommandName(name) ? (COMMANDS[name].words?.slice(0, 1) ?? []) : fields.map(([term]) => term);
  const [example, about] = commandRowOf(name);
  return [
    `Usage: sealstone testnet ${[name, ...usage].join(" ")} [options]`,
    paragraph(`${sentenceOf(about)} ${isCommandName(name) ? COMMANDS[name].details : FAULT_COMMANDS[name].details}`),
    ...(fields.length === 0 ? [] : [section("Arguments:", [...fields, ...(isCommandName(name) ? [] : optionalRowsOf(name))])]),
    optionsSection(OPTIONS, [OWN_OPTIONS[name] ?? [], "name", name === "down" ? [] : "cluster", "json"].flat()),
    examplesSection([example]),
  ].join("\n\n");
}

function requiredRowsOf(name: FaultCommandName): readonly Row[] {
  const { words, fields } = FAULT_COMMANDS[name];
  return words.map((word) => {
    const { type, about = "" } = fields[word] ?? {};
    return ARGUMENTS[type?.kind ?? (word as keyof typeof ARGUMENTS)] ?? [word.toUpperCase(), clauseOf(about)];
  });
}

function optionalRowsOf(name: FaultCommandName): readonly Row[] {
  const valueOfType = (type: FieldType): string => {
    if (type.kind === "choice") return type.names.join("|");
    return type.kind === "flag" ? "true" : (ARGUMENTS[type.kind]?.[0] ?? "N");
  };
  return ownOptionsOf(FAULT_COMMANDS[name].fields).map(([key, { type, about = "" }]) => [`${key}=${valueOfType(type)}`, clauseOf(about)]);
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

function faultNamedBy(word: string): FaultCommandName {
  const name = faultNameOf(word);
  assert(name !== undefined, "only a command has help");
  return name;
}

const isCommandName = (word: string): word is CommandName => NAMES.some((name) => name === word);

const sentenceOf = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;

const clauseOf = (sentence: string): string => `${sentence.charAt(0).toLowerCase()}${sentence.slice(1).replace(/\.$/, "")}`;
