/** Checks of what callers give as a rollup, a call and an amount. They throw ClientError "badInput". */

import { asInput } from "../../../../client/modules/assets.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { inputError, show } from "../../../../client/modules/errors.ts";
import { InputError, parseUnits } from "../../../../client/units.ts";
import { ProgramReader } from "../../programs/client/reads.ts";
import { decodeResult, encodeArguments, type MethodDescription, parseMethods } from "../../programs/wire/arguments.ts";
import { isCallFuel } from "../wire/entries.ts";
import { CALL_FUEL_MAX, CALL_FUEL_MIN, CALL_INPUT_BYTES_MAX } from "../wire/terms.ts";

/** By name, as the program's method `describe` lists them, such as `{ shares: "5" }`. Or the bytes of the input. */
export type RollupArguments = Readonly<Record<string, string>> | Uint8Array;

export const READ_ROLLUP = { what: "The rollup cannot be read" } as const;

export function numberOf(rollup: unknown): number {
  if (typeof rollup === "number" && Number.isInteger(rollup) && rollup >= 1 && rollup < 2 ** 32) return rollup;
  throw inputError(`A rollup is named by its number, from 1, not ${show(rollup)}.`);
}

export function fuelOf(fuel: number): number {
  if (isCallFuel(fuel)) return fuel;
  throw inputError(`A call has ${CALL_FUEL_MIN} to ${CALL_FUEL_MAX} fuel, not ${show(fuel)}.`);
}

/** A decimal with its symbol, such as "12.5 USD". Without one it is of the fee asset. */
export async function amountOf(client: Client, text: string): Promise<{ readonly asset: number; readonly amount: bigint }> {
  const [, decimal, name] = (typeof text === "string" && /^\s*(\S+)(?:\s+(\S.*))?$/.exec(text)) || [];
  if (decimal === undefined) throw inputError(`An amount is a text such as "12.5 USD", not ${show(text)}.`);
  const { asset, decimals, symbol } = await client.asset(name);
  if (decimals === undefined) throw inputError(`Nothing proves the decimals of ${symbol}, which has no symbol.`);
  return { asset, amount: asInput(() => parseUnits(decimal, decimals)) };
}

/** VM23: the output of the code's `describe`, checked against the code's hash. */
export const describe = async (client: Client, hash: string): Promise<string> =>
  (await new ProgramReader(client).describe(hash)).description;

/** `methods` is the output of `describe`, and empty for a program without it. Such a program takes bytes, or nothing. */
export async function inputOf(client: Client, methods: string, method: string, given: RollupArguments = {}): Promise<Uint8Array> {
  if (typeof given !== "object" || given === null) throw inputError(`Arguments are an object such as { shares: "5" }, not ${show(given)}.`);
  const described = parseMethods(methods);
  if (described.size > 0 && method !== "init" && !described.has(method) && !(given instanceof Uint8Array))
    throw inputError(`The program has no method ${show(method)}. It has ${[...described.keys()].join(", ")}.`);
  const input = given instanceof Uint8Array ? given : await encode(client, described.get(method), given);
  if (input.length <= CALL_INPUT_BYTES_MAX) return input;
  throw inputError(`The input has ${input.length} bytes, and a call in a rollup takes ${CALL_INPUT_BYTES_MAX}.`);
}

/** CL19: the decimals of an amount are proven. */
async function encode(client: Client, method: MethodDescription | undefined, given: Readonly<Record<string, string>>): Promise<Uint8Array> {
  const fields = method?.input ?? [];
  const names = fields.flatMap(({ name, type }) => {
    const words = String(given[name] ?? "")
      .trim()
      .split(/\s+/);
    return (type === "asset" && words[0] !== "") || (type === "amount" && words.length === 2) ? (words.at(-1) as string) : [];
  });
  const assets = (await Promise.all(names.map((name) => client.asset(name)))).flatMap(({ asset: id, symbol, decimals }) =>
    decimals === undefined ? [] : [{ id, symbol, decimals }],
  );
  return asInput(() => encodeArguments(fields, given, assets));
}

/** Undefined if the program does not describe this output. */
export function resultOf(
  assets: Parameters<typeof decodeResult>[2],
  { methods, method, output }: { readonly methods: string; readonly method: string; readonly output: Uint8Array },
): Readonly<Record<string, string>> | undefined {
  const fields = parseMethods(methods).get(method)?.output;
  try {
    return fields && decodeResult(fields, output, assets);
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}
