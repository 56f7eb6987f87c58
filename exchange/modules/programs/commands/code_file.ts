/** Finds and reads the code that a command names, and adapts it (VM17). The functions throw CommandFailure. */

import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { messageOf, usageFailure } from "../../../../command/failure.ts";
import { readWithinSync } from "../../../../storage/files/read_within.ts";
import { codeHashOf } from "../crypto/program_ids.ts";
import { type Prepared, prepare } from "../vm/index.ts";
import { adaptCode, ORIGINAL_BYTES_MAX } from "../wire/wasm/adapter.ts";

export const CODE_FILE = "program.wasm";
export const CARGO_FILE = "Cargo.toml";
export const RUST_TARGET = "wasm32-unknown-unknown";
export const CARGO_BUILD = `cargo build --target ${RUST_TARGET} --release`;

export interface CodeFile {
  readonly file: string;
  /** What is uploaded. */
  readonly bytes: Uint8Array;
  readonly prepared: Prepared;
  /** A further line for the command's output if the code was adapted, and otherwise empty. */
  readonly note: string;
}

export function readCode(path: string): CodeFile {
  let [file, original] = [path, new Uint8Array(0) as Uint8Array];
  try {
    if (statSync(path).isDirectory()) file = fileIn(path);
    const stats = statSync(file);
    if (!stats.isFile() || stats.size > ORIGINAL_BYTES_MAX) throw new RangeError(`code is a file of at most ${ORIGINAL_BYTES_MAX} bytes`);
    original = readWithinSync(file, ORIGINAL_BYTES_MAX);
  } catch (error) {
    const builder = existsSync(join(path, CARGO_FILE)) ? CARGO_BUILD : "sealstone program build";
    throw usageFailure(`${file} cannot be read (${messageOf(error)}); "${builder}" makes a .wasm file`);
  }
  const result = adaptCode(original);
  if (!result.ok) throw usageFailure(`the chain would refuse ${file}: ${result.reason}`);
  const { code, isAdapted } = result;
  const note = isAdapted ? `\nThe code was adapted to the chain's rules: ${code.length} bytes with the hash ${codeHashOf(code)}.` : "";
  return { file, bytes: code, prepared: preparedOf(code, file), note };
}

export function preparedOf(bytes: Uint8Array, source: string): Prepared {
  const result = prepare(bytes);
  if (result.ok) return result.program;
  throw usageFailure(`the chain would refuse ${source}: ${result.reason}; "sealstone program build" makes code that it accepts`);
}

function fileIn(directory: string): string {
  const own = join(directory, CODE_FILE);
  if (existsSync(own) || !existsSync(join(directory, CARGO_FILE))) return own;
  const built = join(directory, "target", RUST_TARGET, "release");
  const [first, ...others] = readdirSync(built).filter((name) => name.endsWith(".wasm"));
  if (first === undefined) throw new RangeError(`${built} has no .wasm file: set crate-type = ["cdylib"] under [lib]`);
  if (others.length > 0) throw new RangeError(`${built} has several .wasm files: name one`);
  return join(built, first);
}
