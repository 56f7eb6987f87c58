/** Turns a fault as users write it (chaos/scenario/vocabulary.ts) into a command for a running testnet. The command line, the dashboard
 *  and `startTestnet` all come through here. */

import type * as z from "zod";
import { actionsOf, type Direction, directionsOf, rolesOf } from "../../chaos/scenario/fault_actions.ts";
import { byzantineSchema, faultSchema, isByzantine, type ReadFault } from "../../chaos/scenario/fault_schema.ts";
import { validatorIndex } from "../../chaos/scenario/fields.ts";
import type { FaultAction } from "../../chaos/scenario/manifest.ts";
import { suggestionFor } from "../../chaos/scenario/spelling.ts";
import type { FaultInput } from "../../chaos/scenario/vocabulary.ts";
import { formatDuration } from "../../node/command/duration.ts";
import { CommandFailure } from "../../node/command/failure.ts";
import { pathText } from "../../node/config/json_file.ts";
import { HONEST, typedName } from "../byzantine/names.ts";
import { checkCommand, type FaultCommand, type LiveCommand } from "../control/commands.ts";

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
  const label = labelOf(fault);
  const lasting = (slot: string): FaultCommand => {
    const actions = actionsOf(fault, validators).filter((action) => hasEffect(action, validators));
    return { type: "fault", slot, label, actions: actions as FaultCommand["actions"] };
  };
  if ("bothWays" in fault) {
    const ways = directionsOf(fault, validators);
    if (validators > 1 && ways.every(isToItself)) throw usage("to: must name another validator than from");
    if (fault.type === "reset" || fault.type === "halfOpen" || fault.type === "freeze")
      return { type: "connections", act: fault.type, label, ways };
    return lasting([fault.type, ...ways.map(({ from, to }) => `${from}>${to}`), ...("kinds" in fault ? fault.kinds : [])].join(" "));
  }
  switch (fault.type) {
    case "partition":
      return lasting("partition");
    case "clockSkew":
      return lasting(`clock ${fault.validator}`);
    case "diskFull":
    case "slowDisk":
      return lasting(`disk ${fault.validator}`);
    case "kill":
      return { type: "process", act: fault.type, validator: fault.validator, ...(fault.unsynced === "torn" && { isTorn: true }) };
    case "stop":
    case "restart":
    case "pause":
    case "wipe":
      return { type: "process", act: fault.type, validator: fault.validator };
    case "bitFlip":
    case "truncate":
      return { type: "damage", validator: fault.validator, damage: { type: fault.type } };
    case "rollback": {
      const { type, validator, saves, hidesCounter } = fault;
      if (saves !== undefined) return { type: "damage", validator, damage: { type, saves, hidesCounter: hidesCounter === true } };
      if (hidesCounter !== undefined) throw usage("hidesCounter: needs saves");
      return { type: "process", act: type, validator };
    }
    case "lateStart":
    case "clockDrift":
    case "wrongResult":
    case "powerCut":
    case "deadName":
    case "message":
      throw usage(`${fault.type} exists only in scenario files`);
    default:
      return fault satisfies never;
  }
}

const isToItself = ({ from, to }: Direction): boolean => new Set([...from, ...to]).size === 1;

/** A fault without effect, such as a delay of 0, only ends the earlier one in its slot. */
function hasEffect(action: FaultAction, validators: number): boolean {
  if (action.type === "link") return action.loss + action.duplicate + action.reorder + action.extraDelayMs[1] > 0;
  if (action.type === "partition")
    return !action.groups.some((group) => [...Array(validators).keys()].every((each) => group.includes(each)));
  if (action.type === "slowDisk") return action.syncMs[1] > 0;
  return action.type !== "clockSkew" || action.offsetMs !== 0;
}

/** The fault as it is typed on the command line. */
function labelOf(fault: ReadFault): string {
  const words: (string | number)[] = [fault.type];
  if ("groups" in fault) words.push(fault.groups.join("/"));
  if ("validator" in fault) words.push(fault.validator);
  if ("bothWays" in fault)
    words.push(fault.from === "all" && fault.to === "all" ? "all" : [fault.from, fault.to].join(fault.bothWays ? "-" : ":"));
  if ("chance" in fault) words.push(`${Number((fault.chance * 100).toPrecision(12))}%`);
  if ("by" in fault) words.push([...new Set([fault.by].flat())].map(formatDuration).join(".."));
  if ("bytesPerSecond" in fault) words.push(`${fault.bytesPerSecond}B`);
  if ("kinds" in fault && fault.kinds.length > 0) words.push(`(${fault.kinds.join(", ")})`);
  return words.join(" ");
}

const usage = (message: string): CommandFailure => new CommandFailure("usage", message);
