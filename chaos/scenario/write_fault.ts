/** A fault in the form that a scenario file has, without its defaults: the inverse of fault_schema.ts and fault_actions.ts. */

import { formatDuration, parseDuration } from "../../node/command/duration.ts";
import type { Fault, FaultAction, Target } from "./manifest.ts";
import { probability } from "./quantities.ts";
import { type NamedAction, namedActionOf } from "./targets.ts";

type Plain = Readonly<Record<string, unknown>>;
type LinkAction = Extract<NamedAction, { readonly type: "link" }>;

/** Fields that have their default are undefined. `validators` is the number that "all" stands for. */
export function writeFault(fault: Fault, validators: number): Plain {
  const { when, forMs, repeat, isPermanent, isOptional } = fault;
  const start =
    when.on === "time"
      ? { at: unless(when.atMs, 0, writeDuration) }
      : { when: { ...when, nth: "nth" in when ? unless(when.nth, 1) : undefined } };
  return {
    ...writeAction(namedActionOf(fault), validators),
    ...start,
    for: isPermanent ? "forever" : unless(forMs, undefined, writeDuration),
    ...(repeat && { every: writeDuration(repeat.everyMs), times: repeat.times }),
    optional: isOptional,
  };
}

/** Text with a unit, unless that would round the value. */
function writeDuration(ms: number): string | number {
  const text = formatDuration(ms);
  return parseDuration(text, "ms") === ms ? text : ms;
}

/** "kill", "delay": the name of the fault that this action performs. */
export const writtenNameOf = (action: FaultAction): string => String(writeAction(action, 0).type);

function writeAction(action: NamedAction, validators: number): Plain {
  if ("from" in action) {
    const ends = { from: writeEnd(action.from, validators), to: writeEnd(action.to, validators) };
    if (action.type !== "link") return { ...action, ...ends };
    const { type, ...fields } = writeLink(action);
    return { type, ...ends, ...fields, kinds: action.kinds.length === 0 ? undefined : action.kinds };
  }
  switch (action.type) {
    case "message":
      return { ...action, message: { ...action.message, view: unless(action.message.view, 0), nth: unless(action.message.nth, 0) } };
    case "crash":
      if (action.isPowerCut === true) return { type: "powerCut", validator: action.validator };
      return { ...action, type: "kill", unsynced: unless(action.unsynced, "lost") };
    case "upgrade":
      return { ...action, type: "restart" };
    case "rollback":
      return { ...action, saves: unless(action.saves, 1) };
    case "slowDisk":
      return { type: action.type, validator: action.validator, by: writeRange(action.syncMs) };
    case "clockSkew":
      return { type: action.type, validator: action.validator, by: writeDuration(action.offsetMs) };
    default:
      return action;
  }
}

/** A link with one kind of trouble is written as that fault. */
function writeLink({ loss, duplicate, reorder, reorderMs, extraDelayMs }: LinkAction): Plain {
  const singles = [
    ...(extraDelayMs[1] > 0 ? [{ type: "delay", by: writeRange(extraDelayMs) }] : []),
    ...(loss > 0 ? [{ type: "drop", chance: writeChance(loss) }] : []),
    ...(duplicate > 0 ? [{ type: "duplicate", chance: writeChance(duplicate) }] : []),
    ...(reorder > 0 || reorderMs > 0 ? [{ type: "reorder", chance: writeChance(reorder), by: writeDuration(reorderMs) }] : []),
  ];
  const [only] = singles;
  if (only !== undefined && singles.length === 1) return only;
  return {
    type: "link",
    loss: unless(loss, 0, writeChance),
    duplicate: unless(duplicate, 0, writeChance),
    reorder: unless(reorder, 0, writeChance),
    reorderMs: unless(reorderMs, 0, writeDuration),
    extraDelayMs: extraDelayMs[1] === 0 ? undefined : writeRange(extraDelayMs),
  };
}

function writeEnd(list: readonly Target[], validators: number): unknown {
  if (list.length === 1) return list[0];
  return list.length === validators && list.every((validator, index) => validator === index) ? "all" : list;
}

function writeRange([least, most]: readonly [number, number]): unknown {
  const ends = [least, most].map(writeDuration);
  if (least === most) return ends[0];
  return ends.every((end) => typeof end === "string") ? ends.join("..") : ends;
}

function writeChance(chance: number): string | number {
  const text = `${Number((chance * 100).toPrecision(8))}%`;
  return probability.safeParse(text).data === chance ? text : chance;
}

const unless = <Value>(value: Value, usual: Value, write: (value: NonNullable<Value>) => unknown = (same) => same): unknown =>
  value === usual ? undefined : write(value as NonNullable<Value>);
