/** VM24: compiles AssemblyScript into a program. The compiler is an optional peer dependency. */

import { readFileSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { CommandFailure, systemCodeOf, usageFailure } from "../../../../command/failure.ts";
import { findPeer, installCommandOf } from "../../../../command/peers.ts";
import { decodeText } from "../../../../node/config/text_file.ts";
import { FileTooLargeError, readWithinSync } from "../../../../storage/files/read_within.ts";
import { FILE_BYTES_MAX } from "../../../../types/file_limits.ts";
import { START_EXPORT } from "../wire/wasm/abi.ts";
import { type Bytes, join, Reader, SECTION, signed, sized, vector, writeModule } from "../wire/wasm/binary.ts";
import { MEMORY_BYTES } from "../wire/wasm/limits.ts";
import { readSections, readSegment } from "../wire/wasm/module_reader.ts";
import { OP } from "../wire/wasm/opcodes.ts";
import { type AssemblyScript, checkArithmetic, RUNTIME_NAME } from "./checked_arithmetic.ts";

export const INSTALL_COMPILER = installCommandOf([{ name: "assemblyscript" }]);

export const findCompiler = (): string | undefined => findPeer("assemblyscript/dist/asc.js");

interface Compiler {
  readonly libraryFiles: Record<string, string>;
  main(
    args: readonly string[],
    options: {
      readFile(name: string, baseDirectory: string): string | null;
      writeFile(name: string, contents: Uint8Array | string): void;
      listFiles(): string[];
    },
  ): Promise<{ readonly error: Error | null; readonly stderr: { toString(): string } }>;
}

/** The files end in .as here, so that no tool takes them for TypeScript. */
export const readGuestFile = (path: string): string => readFileSync(new URL(`../guest/${path}`, import.meta.url), "utf8");

const OPTIONS = [
  ...["--runtime", "stub", "--exportStart", START_EXPORT, "--importMemory", "--noExportMemory", "--use", "abort=abortProgram"],
  ...["--optimizeLevel", "3", "--shrinkLevel", "1", "--noColors", "--outFile", "program.wasm"],
];

/** `readSource` returns undefined for a file that does not exist. Throws a CommandFailure, and a Refusal for data beyond the memory. */
export async function compileProgram(file: string, readSource = readSourceFile): Promise<Uint8Array> {
  const found = findCompiler();
  if (found === undefined) {
    throw new CommandFailure("environment", `the AssemblyScript compiler is not installed; run "${INSTALL_COMPILER}"`);
  }
  const compiler = (await import(pathToFileURL(found).href)) as Compiler;
  // For a runtime of another name, the compiler adds a stack for a garbage collector, which doubles the code.
  compiler.libraryFiles[`rt/${RUNTIME_NAME}`] = readGuestFile("runtime.as");
  checkArithmetic((await import(new URL("assemblyscript.js", pathToFileURL(found)).href)) as AssemblyScript);
  let code: Uint8Array | undefined;
  const { error, stderr } = await compiler.main([basename(file), "--baseDir", dirname(resolve(file)), ...OPTIONS], {
    readFile: (name, baseDirectory) => readSource(resolve(baseDirectory, name)) ?? null,
    writeFile(_, contents) {
      if (typeof contents !== "string") code = contents;
    },
    listFiles: () => [],
  });
  if (error === null && code !== undefined) return mergeData(code);
  const errors = stderr.toString().trim() || String(error?.message);
  if (errors.includes("'abortProgram' not found")) throw usageFailure(`${file} must import the library, as in: import "./sealstone";`);
  throw usageFailure(`${file} does not compile:\n${errors}`);
}

/** The code must not depend on how an editor saved the source, even inside a string of several lines. */
function readSourceFile(path: string): string | undefined {
  let bytes: Uint8Array;
  try {
    bytes = readWithinSync(path, FILE_BYTES_MAX);
  } catch (error) {
    if (error instanceof FileTooLargeError) throw usageFailure(error.message);
    if (["ENOENT", "ENOTDIR", "EISDIR"].includes(systemCodeOf(error) ?? "")) return undefined;
    throw new CommandFailure("environment", `${path} cannot be read (${systemCodeOf(error)})`, { cause: error });
  }
  const decoded = decodeText(bytes);
  if (!decoded.ok) throw usageFailure(`${path} ${decoded.message}`);
  return decoded.text.replace(/\r\n?/g, "\n");
}

/** The compiler writes a segment for each string, and VM2 allows 64. They lie side by side, so one segment holds them all. */
function mergeData(code: Uint8Array): Uint8Array {
  const sections = readSections(code);
  const reader = new Reader(sections.get(SECTION.data) ?? Uint8Array.of(0));
  const segments = reader.vector(() => readSegment(reader, MEMORY_BYTES, () => reader.sized()));
  if (segments.length < 2) return code;
  const from = segments.reduce((least, { offset }) => Math.min(least, offset), MEMORY_BYTES);
  const data = new Uint8Array(segments.reduce((most, { offset, items }) => Math.max(most, offset + items.length), 0) - from);
  for (const { offset, items } of segments) data.set(items, offset - from);
  const merged = new Map<number, Bytes>(sections).set(
    SECTION.data,
    vector([join([[0, OP.i32Const], signed(from), [OP.end], sized(data)])]),
  );
  merged.delete(SECTION.dataCount);
  return writeModule(merged);
}
