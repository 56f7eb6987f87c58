/** Compiles the contracts with npm's solc. CU40: no bytecode is committed. The output is cached in the user's folder under the hash of
 *  the compiler's whole input, and a deployment for a real venue never reads that cache. */

import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join, posix } from "node:path";
import process from "node:process";
import { CommandFailure, systemCodeOf } from "../../../../../command/failure.ts";
import { loadLibrary, requirePeers } from "./libraries.ts";

export interface Artifact {
  readonly abi: readonly { readonly type: string; readonly name?: string }[];
  readonly bytecode: string;
}

export type SourceFile = "Custody.sol" | "KeyClaims.sol" | "earlier/Custody.sol" | "TestTokens.sol";

interface CompilerOutput {
  readonly errors?: readonly { readonly severity: string; readonly formattedMessage: string }[];
  readonly contracts?: Record<string, Record<string, { abi: Artifact["abi"]; evm: { bytecode: { object: string } } }>>;
}

const LIBRARY = "@openzeppelin/contracts";
export const COMPILER_PEERS = ["solc", LIBRARY] as const;

const sourceOf = (file: string): string => readFileSync(new URL(`../../contract/${file}`, import.meta.url), "utf8");

/** Solidity's standard JSON input with every source in it, which block explorers take to verify a contract. */
export function compilerInputOf(file: SourceFile, readOwn = sourceOf): string {
  const [, library = ""] = requirePeers(COMPILER_PEERS);
  const sources: Record<string, { readonly content: string }> = {};
  function add(name: string): void {
    const content = name.startsWith(LIBRARY) ? readFileSync(join(library, name.slice(LIBRARY.length)), "utf8") : readOwn(name);
    sources[name] = { content };
    for (const [, path = ""] of content.matchAll(/^import [^"]*"([^"]+)";/gm)) {
      const imported = path.startsWith(".") ? posix.join(posix.dirname(name), path) : path;
      if (!(imported in sources)) add(imported);
    }
  }
  add(file);
  const outputSelection = { [file]: { "*": ["abi", "evm.bytecode.object"] } };
  const settings = { evmVersion: "cancun", optimizer: { enabled: true, runs: 200 }, outputSelection };
  return JSON.stringify({ language: "Solidity", sources, settings });
}

/** The contracts of that input, by name. It takes some seconds. Throws CommandFailure "environment". */
export function compile(input: string): Readonly<Record<string, Artifact>> {
  const { errors = [], contracts = {} } = JSON.parse(loadLibrary("solc").compile(input)) as CompilerOutput;
  const error = errors.find(({ severity }) => severity === "error");
  if (error !== undefined) throw new CommandFailure("environment", `the contract does not compile: ${error.formattedMessage}`);
  const all = Object.values(contracts).flatMap((inFile) => Object.entries(inFile));
  return Object.fromEntries(all.map(([name, { abi, evm }]) => [name, { abi, bytecode: `0x${evm.bytecode.object}` }]));
}

/** For testnets and tests. */
export function compileCached(input: string): ReturnType<typeof compile> {
  const [compiler = ""] = requirePeers(COMPILER_PEERS);
  const hash = createHash("sha256")
    .update(readFileSync(join(compiler, "package.json")))
    .update(input)
    .digest("hex");
  const folder = join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "sealstone", "contracts");
  const path = join(folder, `${hash}.json`);
  try {
    return JSON.parse(readFileSync(path, "utf8")) as ReturnType<typeof compile>;
  } catch (error) {
    if (systemCodeOf(error) === undefined && !(error instanceof SyntaxError)) throw error;
  }
  const artifacts = compile(input);
  try {
    mkdirSync(folder, { recursive: true });
    writeFileSync(`${path}.${process.pid}`, JSON.stringify(artifacts));
    renameSync(`${path}.${process.pid}`, path);
  } catch (error) {
    // A read-only home only costs time.
    if (systemCodeOf(error) === undefined) throw error;
  }
  return artifacts;
}
