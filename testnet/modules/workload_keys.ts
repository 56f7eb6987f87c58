/** TN41 `--workload NAME:key=value,…` sets the options that the module NAME declares. An option's own name is how `startTestnet`
 *  takes it, and how the module's plan reads it and names it in messages. This file translates in both directions. */

import { CommandFailure, usageFailure } from "../../command/failure.ts";
import type { OptionTable } from "../../command/options.ts";
import { meantHint } from "../../types/near.ts";
import { FLOOD_WORKLOAD } from "../flood/options.ts";

export const ALL = "all";

export interface WorkloadOption {
  readonly type: "string" | "boolean";
  /** The key in `--workload`, where it differs from the option's name. */
  readonly key?: string;
  /** The placeholder for the value in the help. "FILE" and a list such as "A,B" may contain commas. */
  readonly value?: string;
  /** For the first option, the value that `--workload NAME` gives it. For the others, what the plan does without them. */
  readonly default?: string;
  readonly about: string;
}

export type WorkloadOptions = Readonly<Record<string, WorkloadOption>>;

export interface WorkloadKey extends WorkloadOption {
  readonly key: string;
  readonly flag: string;
}

export interface NamedWorkload {
  readonly name: string;
  readonly about: string;
  readonly keys: readonly WorkloadKey[];
  /** A first option without a value needs no key: the workload's name sets it. */
  readonly switchFlag: string | undefined;
}

type Modules = readonly { readonly name: string; readonly about?: string; readonly options?: WorkloadOptions }[];
type Values = Readonly<Record<string, unknown>>;

export function workloadsOf(modules: Modules): readonly NamedWorkload[] {
  return [...modules, FLOOD_WORKLOAD].flatMap(({ name, about = "", options = {} }: Modules[number]) => {
    const keys = Object.entries(options).map(([flag, option]) => ({ ...option, flag, key: option.key ?? flag }));
    const switchFlag = keys[0]?.type === "boolean" ? keys[0].flag : undefined;
    return keys.length === 0 ? [] : [{ name, about, keys: keys.filter(({ flag }) => flag !== switchFlag), switchFlag }];
  });
}

/** The modules' options by their own names. */
export function moduleOptionsOf(modules: Modules): OptionTable {
  const options = [...modules, FLOOD_WORKLOAD].flatMap(({ options = {} }: Modules[number]) => Object.entries(options));
  return Object.fromEntries(options.map(([flag, { type }]) => [flag, { type }]));
}

/** The names that `given.workload` has, and `given` with the options that their keys set. Throws CommandFailure "usage". */
export function readWorkloads(modules: Modules, given: Values): { readonly names: ReadonlySet<string>; readonly values: Values } {
  const workloads = workloadsOf(modules);
  const [names, values] = [new Set<string>(), { ...given }];
  for (const text of [given.workload ?? []].flat()) {
    const [name, list] = splitAt(String(text), ":");
    names.add(name);
    if (name === ALL && list === undefined) continue;
    const workload = workloadNamed(name, workloads);
    if (workload.switchFlag !== undefined) values[workload.switchFlag] = true;
    for (const [key, written] of pairsOf(list ?? "", workload)) {
      const value = keyValueOf(`${name}:${key.key}`, key, written);
      if ((values[key.flag] ?? value) !== value) throw usageFailure(`${name}:${key.key} is given twice, with different values`);
      values[key.flag] = value;
    }
  }
  return { names, values };
}

/** Rewrites the flags in a text: `--perps` as `margin:perps`, and `--perps 0` as `--workload margin:perps=0`. */
export function withKeyNames(modules: Modules, text: string): string {
  const workloads = workloadsOf(modules);
  return text.replace(/(?<![\w/"-])--([a-z][a-z-]*)(?: (\d+|N|FILE)\b)?/g, (whole, flag: string, value: string | undefined) => {
    for (const { name, keys, switchFlag } of workloads) {
      if (flag === switchFlag) return `--workload ${name}`;
      const key = keys.find((each) => each.flag === flag)?.key;
      if (key !== undefined) return value === undefined ? `${name}:${key}` : `--workload ${name}:${key}=${value}`;
    }
    return whole;
  });
}

/** Runs `read`. If it fails, the message names the keys of workloads in place of their flags. */
export function namingKeys<Result>(modules: Modules, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof CommandFailure)) throw error;
    throw new CommandFailure(error.code, withKeyNames(modules, error.message), { cause: error });
  }
}

function workloadNamed(name: string, workloads: readonly NamedWorkload[]): NamedWorkload {
  if (name === ALL)
    throw usageFailure("--workload all takes no keys; change one part of it with a second option: --workload markets:takers=20");
  const found = workloads.find((each) => each.name === name);
  if (found !== undefined) return found;
  const owner = workloads.find(({ keys, switchFlag }) => name === switchFlag || keys.some(({ flag }) => flag === name));
  const hint = meantHint(owner?.name ?? name, owner === undefined ? [ALL, ...workloads.map((each) => each.name)] : [owner.name]);
  throw usageFailure(`there is no workload ${JSON.stringify(name)}${hint}; "sealstone testnet workloads" lists them`);
}

/** A part that is no key continues a list or a file name, as in `prices-columns=BTC,ETH`. */
function pairsOf(list: string, { name, keys }: NamedWorkload): readonly (readonly [WorkloadKey, string | undefined])[] {
  const pairs: [WorkloadKey, string | undefined][] = [];
  for (const part of list.split(",").filter((each) => each.trim() !== "")) {
    const [word, value] = splitAt(part, "=");
    const [key, last] = [keys.find((each) => each.key === word), pairs.at(-1)];
    const isContinued = value === undefined && key?.type !== "boolean" && /,|FILE/.test(last?.[0].value ?? "");
    if (isContinued && last?.[1] !== undefined) last[1] += `,${part}`;
    else if (key !== undefined) pairs.push([key, value]);
    else {
      const known = keys.map((each) => each.key);
      const hint = meantHint(keys.find(({ flag }) => flag === word)?.key ?? word, known);
      throw usageFailure(`the workload ${name} has no key ${JSON.stringify(word)}${hint}; it has ${known.join(", ") || "none"}`);
    }
  }
  return pairs;
}

function keyValueOf(name: string, { type, value = "VALUE" }: WorkloadKey, text: string | undefined): string | boolean {
  if (type === "string") {
    if (text === undefined || text === "") throw usageFailure(`${name} needs a value: ${name}=${value}`);
    return text;
  }
  if (text === undefined || text === "true" || text === "false") return text !== "false";
  throw usageFailure(`${name} takes no value, or true or false, not ${JSON.stringify(text)}`);
}

/** The trimmed texts before and after the first `sign`. */
function splitAt(text: string, sign: string): readonly [string, string | undefined] {
  const at = text.indexOf(sign);
  return at < 0 ? [text.trim(), undefined] : [text.slice(0, at).trim(), text.slice(at + 1).trim()];
}
