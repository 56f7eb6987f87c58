/** A fault in the form that a scenario file has, without its defaults: the inverse of fault_schema.ts and fault_actions.ts. */

import { formatDuration, parseDuration } from "../../command/duration.ts";
import type { Fields, FieldType, MessageName } from "../faults/fields.ts";
import { faultOf, type NamedAction, valuesOf } from "../faults/index.ts";
import type { Fault, Target } from "./manifest.ts";
import { probability } from "./quantities.ts";
import { namedActionOf } from "./targets.ts";

type Plain = Readonly<Record<string, unknown>>;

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

function writeAction(action: NamedAction, validators: number): Plain {
  const fault = faultOf(action);
  const values = valuesOf(fault, action) ?? {};
  const write = ([key, field]: [string, Fields[string]]): [string, unknown] => {
    const isDefault = values[key] === undefined || JSON.stringify(values[key]) === JSON.stringify(field.default);
    return [key, isDefault ? undefined : writeValue(field.type, values[key], validators)];
  };
  const { kinds, ...fields } = Object.fromEntries(
    Object.entries(fault.fields)
      .map(write)
      .filter(([, value]) => value !== undefined),
  );
  return { type: fault.name, ...fields, ...(kinds !== undefined && { kinds }) };
}

function writeValue({ kind }: FieldType, value: unknown, validators: number): unknown {
  switch (kind) {
    case "validators":
      return writeEnd(value as readonly Target[], validators);
    case "chance":
      return writeChance(value as number);
    case "duration":
    case "offset":
      return writeDuration(value as number);
    case "durationRange":
      return writeRange(value as readonly [number, number]);
    case "message": {
      const message = value as MessageName;
      return { ...message, view: unless(message.view, 0), nth: unless(message.nth, 0) };
    }
    default:
      return value;
  }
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
