/** Reads programs and their descriptions, and turns arguments and results from and to text (VM23). The functions throw ClientError. */

import { fetchAssetCatalog } from "../../../../client/catalog.ts";
import { asInput } from "../../../../client/modules/assets.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { ClientError, inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import type { ModuleClient, ReadOptions, ReadResult } from "../../../../client/modules/interface.ts";
import { InputError } from "../../../../client/units.ts";
import { createBoundedMap } from "../../../../types/collections/bounded_map.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import { programs as api } from "../api.ts";
import { codeHashOf, programIdOf } from "../crypto/program_ids.ts";
import { decodeResult, encodeArguments, type MethodDescription, parseMethods } from "../wire/arguments.ts";
import { keepLinesOf } from "../wire/description.ts";
import { INPUT_BYTES_MAX, isProgramName, NAME_RULE } from "../wire/limits.ts";
import type { ProgramArguments, ProgramMethods, ProgramRecord } from "./interface.ts";

const CACHED_MAX = 256;
const READ = { what: "The programs cannot be read" } as const;
const HASH = /^[0-9a-f]{64}$/i;

export const readValue = <Value>(result: ReadResult<Value>): Value => orThrow(result, READ).value;

export function nameOf(name: unknown): string {
  if (isProgramName(name)) return name;
  throw inputError(`A program's name has ${NAME_RULE}, unlike ${show(name)}.`);
}

export const accountOf = (program: string): AccountId =>
  typeof program === "string" && HASH.test(program) ? (program.toLowerCase() as AccountId) : programIdOf(nameOf(program));

export function hashOf(hash: unknown, what: string): string {
  if (typeof hash === "string" && HASH.test(hash)) return hash.toLowerCase();
  throw inputError(`${what} has 64 hex digits, unlike ${show(hash)}.`);
}

export function recordOf(account: AccountId, value: Values<typeof api.tables.instances.value.fields>): ProgramRecord {
  const { name, code, deployer, cells, timerMs } = value;
  return { name, account, code, deployer, cells, timerMs: timerMs === 0 ? undefined : timerMs };
}

/** For what a node has refused before anything was sent. `detail` may be a stranger's text. */
export function refusal(subject: string, reason: string, detail = ""): ClientError {
  const declared = (api.errors as Readonly<Record<string, { readonly advice: string } | undefined>>)[reason]?.advice;
  const advice = detail === "" ? (declared ?? "Check the caller's accounts and balances.") : `${detail.replace(/\p{C}/gu, "?")}.`;
  return new ClientError(`${subject} (${reason}): ${advice}`, { type: "notSent", reason, advice });
}

export class ProgramReader {
  readonly raw: ModuleClient<typeof api>;
  readonly #client: Client;
  /** By a program's account. Its code never changes. */
  readonly #methods = createBoundedMap<string, ProgramMethods>(CACHED_MAX);

  constructor(client: Client) {
    this.#client = client;
    this.raw = client.use(api).programs;
  }

  async code(given: string, options?: ReadOptions): Promise<Uint8Array | undefined> {
    const hash = hashOf(given, "The hash of code");
    const bytes = readValue(await this.raw.code({ hash }, options))?.bytes;
    if (bytes === undefined || codeHashOf(bytes) === hash) return bytes;
    const advice = "Ask another node.";
    throw new ClientError(`The node has sent code with another hash. ${advice}`, { type: "read", reason: "wrongCode", advice });
  }

  async list(options?: ReadOptions): Promise<readonly ProgramRecord[]> {
    const found: ProgramRecord[] = [];
    for (let after: string | undefined, hasMore = true; hasMore; hasMore = after !== undefined) {
      const { entries, next } = readValue(await this.raw.instances.list({ after, count: 100 }, options));
      found.push(...entries.map(({ key, value }) => recordOf(key.program, value)));
      after = next;
    }
    return found.sort((left, right) => (left.name < right.name ? -1 : 1));
  }

  /** VM23: the description has only lines that stand in the code with this hash. The names of the methods are a node's word. */
  async describe(hash: string, options?: ReadOptions): Promise<{ readonly methods: readonly string[]; readonly description: string }> {
    const [reported, code] = await Promise.all([this.raw.methods({ hash }, options), this.code(hash, options)]);
    const found = readValue(reported);
    if (found === undefined || code === undefined) throw refusal(`The code ${hash.slice(0, 8)}… cannot be used`, "codeNotFound");
    return { methods: found.methods, description: keepLinesOf(code, found.description) };
  }

  async methodsOfCode(hash: string, options?: ReadOptions): Promise<ProgramMethods> {
    const found = await this.describe(hash, options);
    const described = parseMethods(found.description);
    return new Map(found.methods.map((method) => [method, described.get(method)]));
  }

  async methods(name: string, options?: ReadOptions): Promise<ProgramMethods> {
    const program = accountOf(name);
    const known = this.#methods.get(program);
    if (known !== undefined) return known;
    const instance = await this.#proveInstance(program, options);
    if (instance === undefined) throw refusal(`${show(name)} cannot be used`, "programNotFound");
    const methods = await this.methodsOfCode(instance.code, options);
    this.#methods.set(program, methods);
    return methods;
  }

  /** Any certified state that has the program will do. The newest is a few blocks behind one that has just been created. */
  async #proveInstance(program: AccountId, options?: ReadOptions) {
    const { instances } = this.raw;
    const early = readValue(await instances.prove({ program }, { ...options, minHeight: 0 }));
    if (early !== undefined) return early;
    const { value, height } = orThrow(await instances.get({ program }, options), READ);
    return value && readValue(await instances.prove({ program }, { ...options, minHeight: height }));
  }

  /** CL19: the assets that the arguments name are proven. */
  async encode(description: MethodDescription | undefined, { args, input }: ProgramArguments): Promise<Uint8Array> {
    if (input !== undefined) {
      if (args !== undefined) throw inputError("Give `args` or `input`, not both.");
      if (input instanceof Uint8Array && input.length <= INPUT_BYTES_MAX) return input;
      throw inputError(`\`input\` is a Uint8Array of at most ${INPUT_BYTES_MAX} bytes.`);
    }
    if (args !== undefined && (typeof args !== "object" || args === null)) throw inputError('`args` is an object, such as { step: "1" }.');
    const texts = Object.fromEntries(Object.entries(args ?? {}).map(([name, value]) => [name, String(value)]));
    if (description === undefined && Object.keys(texts).length > 0)
      throw inputError("The program does not describe arguments of this method. Give its input as bytes.");
    const fields = description?.input ?? [];
    const named = fields.flatMap(({ name, type }) => {
      const words = Object.hasOwn(texts, name) ? (texts[name] as string).trim().split(/\s+/) : [];
      return (type === "asset" ? words[0] : type === "amount" ? words[1] : undefined) ?? [];
    });
    const assets = await Promise.all(named.map((name) => this.#client.asset(name)));
    const proven = assets.flatMap(({ asset: id, symbol, decimals }) => (decimals === undefined ? [] : [{ id, symbol, decimals }]));
    return asInput(() => encodeArguments(fields, texts, proven));
  }

  async decode(description: MethodDescription | undefined, output: Uint8Array): Promise<Record<string, string> | undefined> {
    if (description === undefined) return undefined;
    const hasAssets = description.output.some(({ type }) => type === "asset" || type === "amount");
    const { assets } = hasAssets ? await this.#client.read((rpc) => fetchAssetCatalog(rpc.call)) : { assets: [] };
    try {
      const named = assets.map(({ asset: id, symbol, isNamed, decimals }) => ({ id, decimals, symbol: isNamed ? symbol : undefined }));
      return decodeResult(description.output, output, named);
    } catch (error) {
      if (error instanceof InputError) return undefined;
      throw error;
    }
  }
}
