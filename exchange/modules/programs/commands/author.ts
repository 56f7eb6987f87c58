/** `sealstone program new` and `build`. Neither needs a node. */

import { lstatSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { type Command, Option } from "commander";
import { CommandFailure, messageOf, systemCodeOf, usageFailure } from "../../../../command/failure.ts";
import { type JsonChoice, printResult } from "../../../../command/result.ts";
import { sha256 } from "../../../../crypto/hashes.ts";
import { toHex } from "../../../../types/bytes.ts";
import { prepare } from "../vm/prepare.ts";
import { Refusal } from "../wire/wasm/binary.ts";
import { CARGO_BUILD, CARGO_FILE, RUST_TARGET } from "./code_file.ts";
import { compileProgram, findCompiler, INSTALL_COMPILER, readGuestFile } from "./compiler.ts";

const TEMPLATES = ["counter", "escrow", "vault", "capped-call", "keeper"];
const SOURCE_FILE = "program.ts";
const LIBRARY_FILE = "sealstone.ts";
const RUST_FILES = [CARGO_FILE, "src/lib.rs", "src/sealstone.rs"];

export const AUTHOR_EXAMPLES: Readonly<Record<string, readonly string[]>> = {
  "program new": ["program new", "program new my-vault --example vault", "program init --rust"],
  "program build": ["program build", "program build my-vault --out vault.wasm"],
};

export function addAuthorCommands(group: Command): void {
  group
    .command("new")
    .alias("init")
    .description("write the source of a program, and the library that it imports")
    .argument("[directory]", "where to write; no file is replaced", ".")
    .addOption(new Option("--example <name>", "the program to start from").choices(TEMPLATES).default("counter"))
    .addOption(new Option("--rust", "write the counter in Rust, for cargo").conflicts("example"))
    .action(writeProgram);
  group
    .command("build")
    .description("compile a program from AssemblyScript, and check it as the chain will")
    .argument("[source]", `a file, or a directory with a ${SOURCE_FILE}`, ".")
    .option("--out <file>", "where to write the code; default: beside the source, with the ending .wasm")
    .action(buildProgram);
}

export const readGuestSource = (name: string): string => readGuestFile(`${name.replace("-", "_")}.as`);

/** The library is copied, so that the same source gives the same code after an update of this package. */
function writeProgram(directory: string, { example, rust, json }: JsonChoice & { readonly example: string; readonly rust?: true }): void {
  const texts = rust
    ? Object.fromEntries(RUST_FILES.map((name) => [name, readGuestFile(`rust/${name}`)]))
    : { [SOURCE_FILE]: readGuestSource(example), [LIBRARY_FILE]: readGuestSource("sealstone") };
  const files = Object.keys(texts);
  withFiles(directory, () => {
    const taken = files.filter((name) => lstatSync(join(directory, name), { throwIfNoEntry: false }) !== undefined);
    if (taken.length > 0) throw usageFailure(`${resolve(directory)} already has ${taken.join(" and ")}; name another directory`);
    mkdirSync(rust ? join(directory, "src") : directory, { recursive: true });
    for (const [name, text] of Object.entries(texts)) writeFileSync(join(directory, name), text, { flag: "wx" });
  });
  const next = rust
    ? [`rustup target add ${RUST_TARGET}`, CARGO_BUILD, "sealstone program deploy --from 0"]
    : [...(findCompiler() === undefined ? [INSTALL_COMPILER] : []), "sealstone program build"];
  const text = `Wrote ${files.slice(0, -1).join(", ")} and ${files.at(-1)} in ${resolve(directory)}.\n\nNext, in that directory:\n  ${next.join("\n  ")}`;
  printResult({ directory: resolve(directory), files, next }, { json, text, pipe: "text" });
}

async function buildProgram(given: string, { out, json }: JsonChoice & { readonly out?: string }): Promise<void> {
  const find = (path: string) => withFiles(path, () => statSync(path, { throwIfNoEntry: false }));
  const source = find(given)?.isDirectory() ? join(given, SOURCE_FILE) : given;
  if (source !== given && find(source) === undefined && find(join(given, CARGO_FILE)) !== undefined)
    throw usageFailure(`${resolve(given)} is a Cargo project; build it with "${CARGO_BUILD}"`);
  if (find(source) === undefined) throw usageFailure(`${source} does not exist; name a program, or write one with "sealstone program new"`);
  if (!source.endsWith(".ts")) throw usageFailure(`${source} is not AssemblyScript, whose files end in .ts`);
  const file = out ?? source.replace(/\.ts$/, ".wasm");
  if (!file.endsWith(".wasm")) throw usageFailure(`--out must end in .wasm, so that ${file} cannot be a source that gets replaced`);
  const refused = (reason: string): CommandFailure => usageFailure(`${source} compiles, but the chain would refuse it: ${reason}`);
  const code = await compileProgram(source).catch((error: unknown) => {
    throw error instanceof Refusal ? refused(error.message) : error;
  });
  const prepared = prepare(code);
  if (!prepared.ok) throw refused(prepared.reason);
  withFiles(file, () => {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, code);
  });
  const result = { file, bytes: code.length, hash: toHex(sha256(code)), methods: prepared.program.methods };
  const text = `Wrote ${file}: ${result.bytes} bytes with the hash ${result.hash}.\nMethods: ${result.methods.join(", ") || "none"}`;
  printResult(result, { json, text, pipe: "text" });
}

function withFiles<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    if (error instanceof CommandFailure || systemCodeOf(error) === undefined) throw error;
    throw new CommandFailure("environment", `${path} cannot be used (${messageOf(error)}); name another path`, { cause: error });
  }
}
