/** VM17: turns what a compiler writes by default into code that the chain accepts. It runs before the upload, and no validator calls it.
 *  Its output decides the hash of the code, so it depends on the input alone. */

import { asciiBytes } from "../../../../../types/bytes.ts";
import { IMPORT_MEMORY, IMPORT_MODULE, START_EXPORT } from "./abi.ts";
import { type Bytes, EXTERNAL, join, Reader, Refusal, refuse, SECTION, signed, sized, unsigned, vector, writeModule } from "./binary.ts";
import { checkLimit } from "./function_reader.ts";
import { FunctionRewriter } from "./function_rewriter.ts";
import { VM_LIMITS } from "./limits.ts";
import { type MemoryLayout, memoryLayoutOf } from "./memory_layout.ts";
import { type ParsedModule, readEntries, readGlobal, readModule, readSections, readSegment, readSizes } from "./module_reader.ts";
import { OP } from "./opcodes.ts";

export type Adaptation =
  | { readonly ok: true; readonly code: Uint8Array; readonly isAdapted: boolean }
  /** The reason is for the author, and says what to change. */
  | { readonly ok: false; readonly reason: string };

/** Of a compiler's output, which may be mostly debug information. */
export const ORIGINAL_BYTES_MAX = 16 * 2 ** 20;

const STRICT = { isLifted: false };

const SMALLER = 'build with --release, and set opt-level = "s" and lto = true under [profile.release]';
/** What a Rust author can do about a refusal. */
const HINTS: readonly (readonly [RegExp, string])[] = [
  [/import wasi/, "build for the target wasm32-unknown-unknown"],
  [/import __wbindgen/, "remove wasm-bindgen, and the crates that need a browser"],
  [/cannot import/, 'only the host calls of the module "env" exist; see "Writing programs" in the manual'],
  [/floating-point/, "look for f32 and f64, also in the crates that you use"],
  [/without parameters or result/, "a method reads its arguments with the host call input, and returns with output"],
  [/in one function|nested blocks|operands at once/, "split the largest function, or mark what it calls #[inline(never)]"],
  [/(bytes of code|functions|branch points|entries of the table) are more/, SMALLER],
  [/instruction 0x|shared|must be active|memory\.init|data\.drop/, "build without further target features, such as simd128 and atomics"],
];

/** Code that the chain's reader accepts is returned as it is. The engine may still find the result invalid. Never throws. */
export function adaptCode(original: Uint8Array): Adaptation {
  if (!(attempt(() => readModule(original, STRICT)) instanceof Refusal)) return { ok: true, code: original, isAdapted: false };
  const code = attempt(() => {
    const adapted = rewrite(original);
    readModule(adapted, STRICT);
    return adapted;
  });
  if (!(code instanceof Refusal)) return { ok: true, code, isAdapted: true };
  const advice = HINTS.find(([pattern]) => pattern.test(code.message))?.[1];
  return { ok: false, reason: advice === undefined ? code.message : `${code.message}; ${advice}` };
}

function attempt<T>(action: () => T): T | Refusal {
  try {
    return action();
  } catch (error) {
    if (error instanceof Refusal) return error;
    throw error;
  }
}

function rewrite(original: Uint8Array): Uint8Array {
  const stripped = writeModule(readSections(original));
  // This bounds the work below. Without the linker's padding, code is about a fifth shorter.
  if (stripped.length > 2 * VM_LIMITS.codeBytes) checkLimit(STRICT, stripped.length, VM_LIMITS.codeBytes, "bytes of code");
  const module = readModule(stripped, { isLifted: true });
  const { sections } = module;
  const imports = readEntries(sections, SECTION.import, readImport);
  const [memory] = [...imports.flatMap(({ sizes }) => sizes ?? []), ...readEntries(sections, SECTION.memory, readSizes)];
  const data = readEntries(sections, SECTION.data, (reader) => readSegment(reader, Infinity, () => reader.sized()));
  const globals = readEntries(sections, SECTION.global, (reader) => readGlobal(reader, STRICT));
  const layout = memoryLayoutOf({ memory: memory ?? { min: 0, max: 0 }, data, globals });
  const rewriter = new FunctionRewriter(module, layout);
  const elements = readEntries(sections, SECTION.element, (reader) =>
    readSegment(reader, Infinity, () => reader.vector(() => unsigned(rewriter.calleeOf(reader.unsigned())))),
  );
  const entries = new Map<number, readonly Bytes[]>([
    [SECTION.import, [...imports.flatMap(({ bytes, sizes }) => (sizes === undefined ? [bytes] : [])), ...memoryImportOf(layout)]],
    [SECTION.export, exportsOf(module, rewriter)],
    [SECTION.element, elements.map(({ offset, items }) => segmentOf(offset, vector(items)))],
    [SECTION.data, data.map(({ offset, items }) => segmentOf(offset - layout.shift, sized(items)))],
  ]);
  const adapted = new Map<number, Bytes>([...sections, ...rewriter.finish()]);
  for (const id of [SECTION.memory, SECTION.start, SECTION.dataCount]) adapted.delete(id);
  for (const [id, list] of entries) adapted.set(id, vector(list));
  return writeModule(adapted);
}

/** `sizes` are those of a memory, under whichever name it is imported. */
function readImport(reader: Reader) {
  const from = reader.at;
  const [, , kind] = [reader.sized(), reader.sized(), reader.byte()];
  if (kind === EXTERNAL.function) reader.unsigned();
  else if (kind !== EXTERNAL.memory) refuse("programs can import only host calls and their memory");
  const sizes = kind === EXTERNAL.memory ? readSizes(reader) : undefined;
  return { sizes, bytes: reader.bytes.subarray(from, reader.at) };
}

const memoryImportOf = ({ pagesMax }: MemoryLayout): Bytes[] =>
  pagesMax === 0 ? [] : [join([sized(asciiBytes(IMPORT_MODULE)), sized(asciiBytes(IMPORT_MEMORY)), [EXTERNAL.memory, 0, 1]])];

/** The exported functions. `_start` runs the start function, and then the original's own `_start`. */
function exportsOf({ sections }: ParsedModule, rewriter: FunctionRewriter): Bytes[] {
  const all = readEntries(sections, SECTION.export, (reader) => ({ name: reader.sized(), kind: reader.byte(), index: reader.unsigned() }));
  const functions = all.filter(({ kind }) => kind === EXTERNAL.function);
  const exportOf = ({ name, index }: { readonly name: Uint8Array; readonly index: number }): Bytes =>
    join([sized(name), [EXTERNAL.function], unsigned(index)]);
  const start = sections.get(SECTION.start);
  if (start === undefined) return functions.map(exportOf);
  const name = asciiBytes(START_EXPORT);
  const own = functions.find((each) => each.name.join() === name.join());
  const index = rewriter.addSequence([new Reader(start).unsigned(), ...(own === undefined ? [] : [own.index])]);
  return [...functions.filter((each) => each !== own), { name, index }].map(exportOf);
}

const segmentOf = (offset: number, items: Bytes): Bytes => join([[0, OP.i32Const], signed(offset | 0), [OP.end], items]);
