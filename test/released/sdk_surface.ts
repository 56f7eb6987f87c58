/** What the entries of the package export: values as they are at run time, and types as the compiler sees them. */

import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import ts from "typescript";
import type * as Sdk from "../../client/index.ts";
import { exchangeClassOf } from "../../exchange/integrations/ccxt/exchange.ts";
import { isObject, type Listing } from "./comparison.ts";

const ROOT = new URL("../../", import.meta.url);

const EXPORTS: Record<string, { default?: string }> = JSON.parse(readFileSync(new URL("package.json", ROOT), "utf8")).exports;

/** The source file of each entry of package.json, by the name under which users import it. */
function entries(): (readonly [string, URL])[] {
  return Object.entries(EXPORTS).flatMap(([name, { default: file }]) =>
    // That entry needs an optional peer, so `listValues` makes its class without it.
    file === undefined || name === "./ccxt"
      ? []
      : [[`sealstone${name.slice(1)}`, new URL(file.replace("dist/", "").replace(/\.js$/, ".ts"), ROOT)] as const],
  );
}

/** `name/2` is a function that declares two parameters; any other value is `name=kind`. */
const membersOf = (value: object): string[] =>
  Object.entries(value)
    .map(([name, each]) => (typeof each === "function" ? `${name}/${each.length}` : `${name}=${typeof each}`))
    .sort();

export async function listValues(): Promise<Listing> {
  const modules = Object.fromEntries(await Promise.all(entries().map(async ([name, file]) => [name, await import(file.href)])));
  const sdk = modules.sealstone as typeof Sdk;
  // No factory sends a request before one of its methods is called.
  const [baseUrl, fetch] = ["http://node.invalid", () => Promise.reject(new Error("no request is expected"))];
  const chainId = "00".repeat(32) as Sdk.ChainId;
  const rpc = sdk.createRpc({ baseUrl, deadlineMs: 1, fetch });
  const account = sdk.accountFromSeed(new Uint8Array(32)) as Sdk.Account;
  const objects: Record<string, unknown> = {
    ...modules,
    Height: sdk.Height,
    "accountFromSeed()": account,
    "createRpc()": rpc,
    "createLightClient()": sdk.createLightClient({ rpc, chainId }),
    "createTrader()": sdk.createTrader({ rpc, chainId, account }),
    "createGateway()": sdk.createGateway({ nodes: [baseUrl], chainId, fetch }),
    "createClient()": sdk.createClient({ url: baseUrl, chainId, account, fetch }),
    "loadFastBls()": await modules["sealstone/bls"].loadFastBls(),
  };
  return {
    "package.json": Object.keys(EXPORTS),
    "sealstone/ccxt": Object.getOwnPropertyNames(exchangeClassOf({ Exchange: class {} }).prototype).sort(),
    ...Object.fromEntries(Object.entries(objects).map(([name, value]) => [name, isObject(value) ? membersOf(value) : []])),
  };
}

const STEPS_MAX = 4;

let program: ts.Program | undefined;

/** The exported types, and the fields and string literals that a program reaches from any export: `f(0)` is the first parameter of `f`, `f()` its result.
 *  A type that has a heading of its own is not listed again where it is used. `recorded` says which types have one; left out, all exported ones do. */
export function listTypes(recorded?: Listing): Listing {
  const files = entries().map(([name, file]) => [name, fileURLToPath(file)] as const);
  program ??= ts.createProgram(
    files.map(([, file]) => file),
    { strict: true, module: ts.ModuleKind.NodeNext, lib: ["lib.esnext.d.ts"], types: [] },
  );
  const checker = program.getTypeChecker();
  const listing: Record<string, Set<string>> = {};
  const add = (heading: string, name: string): void => {
    listing[heading] = (listing[heading] ?? new Set()).add(name);
  };
  const roots = new Map<string, ts.Type>();
  const named = new Set<ts.Type>();
  for (const [entry, file] of files) {
    const module = checker.getSymbolAtLocation(program.getSourceFile(file) as ts.SourceFile) as ts.Symbol;
    for (const exported of checker.getExportsOfModule(module)) {
      const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      const isType = (symbol.flags & ts.SymbolFlags.Type) !== 0;
      const type = isType ? checker.getDeclaredTypeOfSymbol(symbol) : checker.getTypeOfSymbol(symbol);
      roots.set(exported.name, type);
      if (isType) add(entry, exported.name);
      if (isType && (recorded === undefined || recorded[entry]?.includes(exported.name))) named.add(type);
    }
  }
  const isOurs = ({ name, declarations = [] }: ts.Symbol): boolean =>
    !name.startsWith("__") && !declarations.some((each) => each.getSourceFile().fileName.includes("/node_modules/"));

  function walk(type: ts.Type, path: string, steps: number): void {
    if (steps > STEPS_MAX || (steps > 0 && named.has(type)) || type.symbol?.name === "AbortSignal") return;
    if (type.isStringLiteral()) add(path, JSON.stringify(type.value).replaceAll(" ", "_"));
    else if (type.isUnion()) for (const each of type.types) walk(each, path, steps);
    else if (checker.isArrayType(type) || ["Promise", "AsyncGenerator", "AsyncIterable"].includes(type.symbol?.name))
      walk(checker.getTypeArguments(type as ts.TypeReference)[0] as ts.Type, path, steps);
    else if (type.flags & ts.TypeFlags.Object || (type.isIntersection() && type.types.every(({ flags }) => flags & ts.TypeFlags.Object)))
      walkObject(type, path, steps + 1);
  }

  function walkObject(type: ts.Type, path: string, steps: number): void {
    for (const signature of type.getCallSignatures()) {
      for (const [index, each] of signature.parameters.entries()) walk(checker.getTypeOfSymbol(each), `${path}(${index})`, steps);
      walk(signature.getReturnType(), `${path}()`, steps);
    }
    for (const field of type.getProperties().filter(isOurs)) {
      add(path, field.name);
      walk(checker.getTypeOfSymbol(field), `${path}.${field.name}`, steps);
    }
  }

  for (const [name, type] of roots) walk(type, name, 0);
  return Object.fromEntries(Object.entries(listing).map(([heading, names]) => [heading, [...names].sort()]));
}
