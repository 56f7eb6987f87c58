/** Parses the typed commands of a running testnet. Every error message says what is allowed. */

import { joined } from "../../chaos/report/words.ts";
import { suggestionFor } from "../../chaos/scenario/spelling.ts";
import { CommandFailure } from "../../command/failure.ts";
import type { OptionValues } from "../../command/options.ts";
import { namesRole } from "../signers/options.ts";
import { LIVE_LOAD_MAX, type LiveCommand } from "./commands.ts";
import { COMMANDS_WITH_KINDS, FAULT_COMMANDS, faultNameOf } from "./fault_commands.ts";
import { faultCommandOf, validatorOf, wordCountError } from "./fault_words.ts";

export { validatorOf };

/** The flags that belong to a command's words. */
export const COMMAND_OPTIONS = {
  kind: { type: "string", value: "A,B", about: "only these kinds of messages, such as vote,proposal; kinds=A,B means the same" },
  "resume-signing": { type: "boolean", about: "let the validator sign again after wipe or rollback" },
} as const;

/** `commandOf` for a parsed command line. */
export const typedCommandOf = (words: readonly string[], values: OptionValues<typeof COMMAND_OPTIONS>, validators: number): LiveCommand =>
  commandOf(words, { validators, kinds: values.kind?.split(",") ?? [], resumesSigning: values["resume-signing"] === true });

export interface CommandOptions {
  readonly validators: number;
  readonly kinds: readonly string[];
  readonly resumesSigning?: boolean;
}

/** Parses the words after the options. `validators` is their number. Throws CommandFailure "usage". */
export function commandOf(words: readonly string[], { validators, kinds, resumesSigning = false }: CommandOptions): LiveCommand {
  const [name = "", ...rest] = words;
  const fault = faultNameOf(name);
  if (resumesSigning && name !== "restart") throw usage("--resume-signing goes with restart: restart 2 --resume-signing");
  if (kinds.length > 0 && !COMMANDS_WITH_KINDS.includes(fault ?? name))
    throw usage(`--kind goes with ${joined(COMMANDS_WITH_KINDS)}: the others take all messages`);
  if (namesRole(rest)) {
    if (resumesSigning) throw usage("--resume-signing is for a validator with local keys");
    return { type: "named", words };
  }
  if (fault !== undefined) return { ...faultCommandOf(fault, words, { validators, kinds }), ...(resumesSigning && { resumesSigning }) };
  const [first = ""] = rest;
  switch (name) {
    case "status":
    case "heal":
    case "add":
    case "down":
      requireWords(name, rest, 0, name);
      return { type: name };
    case "resume":
    case "backup":
      requireWords(name, rest, 1, `${name} 2`);
      return { type: "process", act: name, validator: validatorOf(first, validators) };
    case "twin":
    case "admit":
    case "remove":
      requireWords(name, rest, 1, `${name} 3`);
      return { type: name, validator: validatorOf(first, validators) };
    case "load":
      requireWords(name, rest, 1, "load 500");
      return { type: "load", perSecond: loadOf(first) };
    default:
      throw usage(`${JSON.stringify(name)} is no command${suggestionFor(name, Object.keys(FAULT_COMMANDS))}; see --help`);
  }
}

function loadOf(text: string): number {
  const value = /^\d{1,9}$/.test(text) ? Number(text) : Number.NaN;
  if (value <= LIVE_LOAD_MAX) return value;
  throw usage(
    `load takes a whole number from 0 to ${LIVE_LOAD_MAX}, not ${JSON.stringify(text)}, as in load 500 (transactions per second)`,
  );
}

function requireWords(name: string, rest: readonly string[], wanted: number, example: string): void {
  if (rest.length !== wanted) throw usage(wordCountError(name, { given: rest.length, wanted, example }));
}

const usage = (message: string): CommandFailure => new CommandFailure("usage", message);
