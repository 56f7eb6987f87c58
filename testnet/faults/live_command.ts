/** Turns a fault as users write it (`chaos/faults/`) into a command for a running testnet. The command line, the dashboard
 *  and `startTestnet` all come through here. */

import type * as z from "zod";
import { type Direction, type FieldType, ownOptionsOf } from "../../chaos/faults/fields.ts";
import { type FaultInput, faultNamed, type ReadFault } from "../../chaos/faults/index.ts";
import { directionsOf, rolesOf } from "../../chaos/scenario/fault_actions.ts";
import { byzantineSchema, faultSchema, isByzantine } from "../../chaos/scenario/fault_schema.ts";
import { validatorIndex } from "../../chaos/scenario/fields.ts";
import { suggestionFor } from "../../chaos/scenario/spelling.ts";
import { formatDuration } from "../../command/duration.ts";
import { CommandFailure } from "../../command/failure.ts";
import { pathText } from "../../node/config/json_file.ts";
import { HONEST, typedName } from "../byzantine/names.ts";
import { checkCommand, type FaultCommand, type LiveCommand } from "../control/commands.ts";
import { wordsOf } from "../control/fault_commands.ts";
import { kindNamed } from "./table.ts";

/** Validates the fault, since it may come from JavaScript or a command line. Throws CommandFailure "usage". */
export function liveCommandOf(fault: FaultInput, validators: number): LiveCommand {
  const { type } = Object(fault) as { readonly type?: unknown };
  const suggestion = isByzantine(fault) ? "" : suggestionFor(type, ["byzantine"]);
  if (suggestion !== "") throw usage(`type: unknown ${JSON.stringify(type)}${suggestion}`);
  const command = fault?.type === "byzantine" ? byzantineCommand(fault) : commandOf(read(faultSchema, fault), validators);
  return checkCommand(command, validators);
}

/** The command that ends the fault which `command` began. Undefined if the fault was instantaneous. */
export function endOf(command: LiveCommand): LiveCommand | undefined {
  if (command.type === "fault") return { ...command, actions: [] };
  if (command.type === "connections") return command.act === "freeze" ? { ...command, act: "thaw" } : undefined;
  if (command.type !== "process") return undefined;
  const { act, validator } = command;
  if (act === "kill" || act === "stop") return { type: "process", act: "restart", validator };
  return act === "pause" ? { type: "process", act: "resume", validator } : undefined;
}

function read<Schema extends z.ZodType>(schema: Schema, value: unknown): z.output<Schema> {
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  throw usage(parsed.error.issues.map(({ path, message }) => (path.length === 0 ? message : `${pathText(path)}: ${message}`)).join("; "));
}

function byzantineCommand(fault: Extract<FaultInput, { readonly type: "byzantine" }>): FaultCommand {
  const roles = fault.strategy === HONEST ? [] : rolesOf(read(byzantineSchema, fault));
  const slot = `byzantine ${read(validatorIndex, fault.validator)}`;
  const label = `${slot} ${roles.map(({ strategy }) => typedName(strategy)).join(",") || HONEST}`;
  return { type: "fault", slot, label, actions: roles.map((role) => ({ type: "byzantine", ...role })) };
}

function commandOf(fault: ReadFault, validators: number): LiveCommand {
  if ("bothWays" in fault && validators > 1 && directionsOf(fault, validators).every(isToItself))
    throw usage("to: must name another validator than from");
  const { live } = kindNamed(fault.type);
  if ("unsupported" in live) throw usage(`${fault.type} ${live.unsupported}`);
  return live(fault, { label: labelOf(fault), validators });
}

const isToItself = ({ from, to }: Direction): boolean => new Set([...from, ...to]).size === 1;

/** The fault as it is typed on the command line. */
function labelOf(fault: ReadFault): string {
  const { fields } = faultNamed(fault.type);
  const values: Readonly<Record<string, unknown>> = fault;
  const words = wordsOf(fields).map((word) => {
    if (word !== "links" || !("bothWays" in fault)) return wordOf(fields[word]?.type.kind, values[word]);
    return fault.from === "all" && fault.to === "all" ? "all" : [fault.from, fault.to].join(fault.bothWays ? "-" : ":");
  });
  const changed = ownOptionsOf(fields).filter(([name, field]) => field.presence === "defaulted" && values[name] !== field.default);
  words.push(...changed.map(([name, { type }]) => `${name}=${wordOf(type.kind, values[name])}`));
  return [fault.type, ...words, ...("kinds" in fault && fault.kinds.length > 0 ? [`(${fault.kinds.join(", ")})`] : [])].join(" ");
}

function wordOf(kind: FieldType["kind"] | undefined, value: unknown): string {
  switch (kind) {
    case "groups":
      return (value as readonly unknown[]).join("/");
    case "chance":
      return `${Number(((value as number) * 100).toPrecision(12))}%`;
    case "duration":
    case "durationRange":
    case "offset":
      return [...new Set([value as number].flat())].map(formatDuration).join("..");
    case "bytesPerSecond":
      return `${value}B`;
    default:
      return String(value);
  }
}

const usage = (message: string): CommandFailure => new CommandFailure("usage", message);
