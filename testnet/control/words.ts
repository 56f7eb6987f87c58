/** Parses typed commands for a running testnet: `partition 0,1/2,3`, `delay 0-3 200ms`, `drop '0>3' 30%`. Every error message says what
 *  is allowed. */

import { CommandFailure } from "../../node/command/failure.ts";
import { MESSAGE_KINDS, type MessageKind } from "../../simulator/scenario/manifest.ts";
import type { LinkFault } from "../faults/port.ts";
import { millisecondsOf } from "./amounts.ts";
import { LIVE_LOAD_MAX, type LiveCommand, noSuchValidator, type ProcessAct } from "./commands.ts";
import { CONNECTION_USAGE, connectionCommand } from "./connection_words.ts";
import { DAMAGE_USAGE, damageOf, INSIDE_USAGE, insideCommand } from "./inside_words.ts";

type LinkWord = "delay" | "drop" | "duplicate" | "reorder" | "bandwidth" | "stall" | "cut";

interface Direction {
  readonly from: readonly number[];
  readonly to: readonly number[];
}

const LINK_HELP = "a link is 0-3 (both ways), 0:3 or '0>3' (only from 0 to 3), with lists such as 0,1-2,3, or all";
const BYTES_PER_SECOND_MAX = 1_000_000_000;

/** The syntax of each command, for help and error messages. */
export const FAULT_USAGE: Readonly<Record<"partition" | LinkWord, string>> = {
  partition: "partition 0,1,2/3,4,5,6",
  cut: "cut 0-3",
  delay: "delay 0-3 200ms (or 100..300ms: anything between)",
  drop: "drop 0:3 30%",
  duplicate: "duplicate 0:3 10%",
  reorder: "reorder 0-3 20% 100ms",
  bandwidth: "bandwidth 0-3 100kB",
  stall: "stall 0:3",
};

export interface CommandOptions {
  readonly validators: number;
  readonly kinds: readonly string[];
  readonly resumesSigning?: boolean;
}

/** Parses the words after the options. `validators` is their number. Throws CommandFailure "usage". */
export function commandOf(words: readonly string[], { validators, kinds, resumesSigning = false }: CommandOptions): LiveCommand {
  const [name = "", ...rest] = words;
  if (resumesSigning && name !== "restart") throw usage("--resume-signing goes with restart: restart 2 --resume-signing");
  const usesKinds = name === "delay" || name === "drop" || name === "duplicate" || name === "reorder";
  if (kinds.length > 0 && !usesKinds) throw usage("--kind goes with delay, drop, duplicate and reorder: the others take all messages");
  const [first = ""] = rest;
  switch (name) {
    case "status":
    case "heal":
    case "add":
    case "down":
      requireWords(name, rest, 0, name);
      return { type: name };
    case "stop":
    case "kill":
    case "pause":
    case "resume":
    case "restart":
    case "backup":
    case "wipe":
    case "rollback":
      requireWords(name, rest, 1, `${name} 2`);
      return {
        ...{ type: "process", act: name satisfies ProcessAct, validator: validatorOf(first, validators) },
        ...(resumesSigning ? { resumesSigning } : {}),
      };
    case "twin":
      requireWords(name, rest, 1, "twin 3");
      return { type: name, validator: validatorOf(first, validators) };
    case "load":
      requireWords(name, rest, 1, "load 500");
      return {
        type: "load",
        perSecond: numberOf(first, { what: "load", max: LIVE_LOAD_MAX, example: "load 500 (transactions per second)" }),
      };
    case "partition": {
      requireWords(name, rest, 1, FAULT_USAGE.partition);
      const groups = first.split("/").map((group) => listOf(group, validators));
      const isOver = groups[0]?.length === validators;
      if (groups.length < 2 && !isOver) throw usage(`partition needs two groups or more, such as ${FAULT_USAGE.partition}`);
      return { type: "fault", slot: "partition", label: words.join(" "), actions: isOver ? [] : [{ type: "partition", groups }] };
    }
    case "damage":
      if (rest.length !== 2) throw usage(`damage is typed like this: ${DAMAGE_USAGE}`);
      return { type: "damage", validator: validatorOf(first, validators), damage: damageOf(rest[1] ?? "") };
    case "byzantine":
    case "clock":
    case "disk":
      if (rest.length < 2) throw usage(`${name} is typed like this: ${INSIDE_USAGE[name]}`);
      return insideCommand(name, validatorOf(first, validators), rest.slice(1));
    case "reset":
    case "half-open":
    case "freeze":
      requireWords(name, rest, 1, CONNECTION_USAGE[name]);
      return connectionCommand(name, first, directionsOf(first, validators));
    default:
      if (!isLinkWord(name)) throw usage(`${JSON.stringify(name)} is no command; see --help`);
      return linkCommand(name, rest, { validators, kinds: kinds.map(kindOf) });
  }
}

const isLinkWord = (name: string): name is LinkWord => name !== "partition" && Object.hasOwn(FAULT_USAGE, name);

function linkCommand(
  name: LinkWord,
  rest: readonly string[],
  { validators, kinds }: { readonly validators: number; readonly kinds: readonly MessageKind[] },
): LiveCommand {
  const example = FAULT_USAGE[name];
  const [link, ...values] = rest;
  const count = name === "stall" || name === "cut" ? 0 : name === "reorder" ? 2 : 1;
  if (link === undefined || values.length !== count) {
    // The shell took an unquoted "0>3" as a redirection, which leaves only the value.
    const hint = link !== undefined && values.length < count ? " (a shell takes a bare > for itself: write 0:3, or quote it)" : "";
    throw usage(`${name} is typed like this: ${example}${hint}; ${LINK_HELP}`);
  }
  const directions = directionsOf(link, validators);
  const actions = directions.flatMap((direction) => actionOf(name, direction, { values, kinds, example }) ?? []);
  const label = [name, ...rest, ...(kinds.length === 0 ? [] : [`(${kinds.join(", ")})`])].join(" ");
  const slot = [name, ...directions.map(({ from, to }) => `${from}>${to}`), ...kinds].join(" ");
  return { type: "fault", slot, label, actions };
}

/** Undefined for a fault without effect, which ends the previous one. */
function actionOf(
  name: LinkWord,
  direction: Direction,
  { values, kinds, example }: { readonly values: readonly string[]; readonly kinds: readonly MessageKind[]; readonly example: string },
): LinkFault | undefined {
  const [first = "", second = ""] = values;
  const link = { type: "link", ...direction, kinds, loss: 0, duplicate: 0, reorder: 0, reorderMs: 0, extraDelayMs: [0, 0] } as const;
  switch (name) {
    case "cut":
    case "stall":
      return { type: name, ...direction };
    case "delay": {
      const [least, most = least] = first.split("..");
      const extraDelayMs = [millisecondsOf(least ?? "", example), millisecondsOf(most ?? "", example)] as const;
      if (extraDelayMs[0] > extraDelayMs[1]) throw usage(`delay takes the shorter time first, as in ${example}`);
      return extraDelayMs[1] === 0 ? undefined : { ...link, extraDelayMs };
    }
    case "drop": {
      const loss = shareOf(first, example);
      return loss === 0 ? undefined : { ...link, loss };
    }
    case "duplicate": {
      const duplicate = shareOf(first, example);
      return duplicate === 0 ? undefined : { ...link, duplicate };
    }
    case "reorder": {
      const reorder = shareOf(first, example);
      return reorder === 0 ? undefined : { ...link, reorder, reorderMs: millisecondsOf(second, example) };
    }
    case "bandwidth":
      return { type: "bandwidth", ...direction, bytesPerSecond: bytesOf(first, example) };
    default:
      return name satisfies never;
  }
}

function directionsOf(text: string, validators: number): readonly Direction[] {
  if (text === "all") {
    const all = Array.from({ length: validators }, (_, index) => index);
    return [{ from: all, to: all }];
  }
  const parts = /^([\d,]+)([-:>])([\d,]+)$/.exec(text);
  if (parts === null) throw usage(`${JSON.stringify(text)} is no link: ${LINK_HELP}`);
  const [, left = "", sign, right = ""] = parts;
  const [from, to] = [listOf(left, validators), listOf(right, validators)];
  const shared = from.find((validator) => to.includes(validator));
  if (shared !== undefined) throw usage(`${text} names validator ${shared} on both sides: nobody has a link with itself`);
  return sign === "-"
    ? [
        { from, to },
        { from: to, to: from },
      ]
    : [{ from, to }];
}

function listOf(text: string, validators: number): readonly number[] {
  const list = text.split(",").map((part) => validatorOf(part, validators));
  if (new Set(list).size !== list.length) throw usage(`${text} names a validator twice`);
  return list;
}

export function validatorOf(text: string, validators: number): number {
  const validator = /^\d{1,4}$/.test(text) ? Number(text) : Number.NaN;
  if (validator < validators) return validator;
  throw usage(noSuchValidator(JSON.stringify(text), validators));
}

function kindOf(text: string): MessageKind {
  const kind = MESSAGE_KINDS.find((each) => each === text);
  if (kind === undefined) throw usage(`--kind must be one of ${MESSAGE_KINDS.join(", ")}, not ${JSON.stringify(text)}`);
  return kind;
}

function shareOf(text: string, example: string): number {
  const [, digits] = /^(\d{1,3}(?:\.\d{1,3})?)%$/.exec(text) ?? [];
  const percent = digits === undefined ? Number.NaN : Number(digits);
  if (percent <= 100) return percent / 100;
  throw usage(`${JSON.stringify(text)} is no share: 0% to 100%, as in ${example}`);
}

function bytesOf(text: string, example: string): number {
  const [, digits, unit = "B"] = /^(\d{1,9})(B|kB|MB)?$/.exec(text) ?? [];
  const bytes = digits === undefined ? Number.NaN : Number(digits) * ({ B: 1, kB: 1_000, MB: 1_000_000 }[unit] ?? 1);
  if (bytes >= 1 && bytes <= BYTES_PER_SECOND_MAX) return bytes;
  throw usage(`${JSON.stringify(text)} is no bandwidth: 1B to 1000MB a second, as in ${example}`);
}

function numberOf(text: string, { what, max, example }: { readonly what: string; readonly max: number; readonly example: string }): number {
  const value = /^\d{1,9}$/.test(text) ? Number(text) : Number.NaN;
  if (value <= max) return value;
  throw usage(`${what} takes a whole number from 0 to ${max}, not ${JSON.stringify(text)}, as in ${example}`);
}

function requireWords(name: string, rest: readonly string[], count: number, example: string): void {
  if (rest.length === count) return;
  const wordsOf = (number: number, more: string): string => (number === 1 ? `one ${more}word` : `${number} ${more}words`);
  const found =
    rest.length < count
      ? `needs ${wordsOf(count - rest.length, "more ")}`
      : `takes ${count === 0 ? "nothing" : wordsOf(count, "")} after it`;
  throw usage(`${name} ${found}: ${example}`);
}

const usage = (message: string): CommandFailure => new CommandFailure("usage", message);
