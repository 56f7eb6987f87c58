/** Modules in the shape that Rust's linker writes by default, from the assembler's text. */

import { asciiBytes } from "../../../../types/bytes.ts";
import { assemble } from "../vm/assembler.ts";
import { EXTERNAL, join, Reader, SECTION, sized, unsigned, vector, writeModule } from "../wire/wasm/binary.ts";
import { appendEntries, readSections } from "../wire/wasm/module_reader.ts";

/** Where the stack ends and the data begins. */
export const BASE = 2 ** 20;

const named = (name: string) => sized(asciiBytes(name));

/** It has its own memory, a stack pointer, exports that are no functions, and more debug information than code may have bytes. `limits`
 *  are the encoded ones of the memory. The text must use the memory. */
export function linked(text: string, { limits = [0, 17], start = -1, stackEnd = BASE } = {}): Uint8Array {
  const sections = new Map(readSections(assemble(`global stack i32 mut ${stackEnd}; ${text}`)));
  const imports = new Reader(sections.get(SECTION.import) as Uint8Array);
  // The assembler imports the memory last, in 14 bytes.
  sections.set(SECTION.import, join([unsigned(imports.unsigned() - 1), imports.bytes.subarray(imports.at, -14)]));
  sections.set(SECTION.memory, vector([limits]));
  const exports = [join([named("memory"), [EXTERNAL.memory, 0]]), join([named("__data_end"), [EXTERNAL.global, 0]])];
  sections.set(SECTION.export, appendEntries(sections, SECTION.export, exports));
  if (start >= 0) sections.set(SECTION.start, Uint8Array.of(start));
  return join([writeModule(sections), [SECTION.custom], sized(join([named(".debug_info"), new Uint8Array(70_000)]))]);
}

/** Adds 1 to a storage slot, in memory that it gets from `memory.grow`. */
export const LINKED_COUNTER = linked(`import get; import put; import output; data ${BASE} "count"
  func init export; end_func
  func add export local i32
    i32.const 1; memory.grow; i32.const 16; i32.shl; local.set 0
    i32.const ${BASE}; local.get 0; call get
    local.get 0; local.get 0; i64.load; i64.const 1; i64.add; i64.store
    i32.const ${BASE}; local.get 0; call put
    local.get 0; i32.const 8; call output
  end_func`);
