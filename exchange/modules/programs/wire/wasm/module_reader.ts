/** VM1, VM2: reads a module and refuses whatever programs may not use, because engines accept more. It also refuses what would fail when
 *  an instance is made, so that making one never does. */

import { findHostImport, IMPORT_MEMORY, IMPORT_MODULE } from "./abi.ts";
import {
  type Bytes,
  EXTERNAL,
  FUNCTION_REFERENCE,
  FUNCTION_TYPE,
  join,
  PREAMBLE,
  printable,
  Reader,
  refuse,
  SECTION,
  SECTION_ORDER,
  unsigned,
  VALUE_TYPE,
} from "./binary.ts";
import {
  checkLimit,
  checkValueType,
  type FunctionBody,
  type FunctionType,
  type Rules,
  readFunction,
  type Signatures,
} from "./function_reader.ts";
import { MEMORY_BYTES, VM_LIMITS } from "./limits.ts";
import { OP } from "./opcodes.ts";

export interface Global {
  readonly type: number;
  readonly isMutable: boolean;
  readonly value: bigint;
}

export interface Segment<T> {
  readonly offset: number;
  readonly items: T;
}

/** What programs define besides their functions. */
export interface Definitions {
  readonly exports: readonly { readonly name: string; readonly index: number }[];
  readonly globals: readonly Global[];
  readonly elements: readonly Segment<readonly number[]>[];
  readonly data: readonly Segment<Uint8Array>[];
}

export interface ParsedModule extends Signatures, Definitions {
  /** The contents of all but the custom sections, by id. */
  readonly sections: ReadonlyMap<number, Uint8Array>;
  readonly importedFunctions: readonly string[];
  /** With the imported ones. */
  readonly globalCount: number;
  readonly bodies: readonly FunctionBody[];
}

export type Sections = ParsedModule["sections"];

/** Throws a Refusal. What it returns may still be invalid WebAssembly. */
export function readModule(code: Uint8Array, rules: Rules): ParsedModule {
  checkLimit(rules, code.length, VM_LIMITS.codeBytes, "bytes of code");
  const sections = readSections(code);
  const types = readEntries(sections, SECTION.type, (reader) => readType(reader, rules));
  checkLimit(rules, types.length, VM_LIMITS.types, "types");
  const typeAt = (reader: Reader): FunctionType => types[reader.unsigned()] ?? refuse("a function names no type");
  const imports = readEntries(sections, SECTION.import, (reader) => readImport(reader, typeAt, rules));
  checkLimit(rules, imports.length, VM_LIMITS.imports, "imports");
  const countOf = (external: number, id: number): number =>
    imports.filter(({ kind }) => kind === external).length + new Reader(sections.get(id) ?? Uint8Array.of(0)).unsigned();
  if (countOf(EXTERNAL.memory, SECTION.memory) > 1) refuse("programs have one memory");
  const ownTypes = readEntries(sections, SECTION.function, typeAt);
  const functionTypes = [...imports.flatMap(({ type }) => type ?? []), ...ownTypes];
  checkLimit(rules, functionTypes.length, VM_LIMITS.functions, "functions");
  const signatures = { isLifted: rules.isLifted, types, functionTypes };
  const bodies = readEntries(sections, SECTION.code, (reader) => new Reader(reader.sized())).map((reader, index) =>
    readFunction(reader, ownTypes[index] ?? refuse("a body belongs to no function"), signatures),
  );
  const branchPoints = bodies.reduce((sum, body) => sum + body.branchPoints, 0);
  checkLimit(rules, branchPoints, VM_LIMITS.branchPoints, "branch points");
  return {
    ...signatures,
    ...(rules.isLifted ? { exports: [], globals: [], elements: [], data: [] } : readDefinitions(sections, signatures)),
    sections,
    importedFunctions: imports.filter(({ kind }) => kind === EXTERNAL.function).map(({ name }) => name),
    globalCount: countOf(EXTERNAL.global, SECTION.global),
    bodies,
  };
}

export const typeNameOf = (type: number): string => (type === VALUE_TYPE.i32 ? "i32" : "i64");

const signatureOf = ({ parameters, results }: FunctionType): string =>
  [...parameters.map(typeNameOf), "->", ...results.map(typeNameOf)].join(" ");

export function readSections(code: Uint8Array): Sections {
  if (PREAMBLE.some((byte, at) => code[at] !== byte)) refuse("this is not a WebAssembly module in the binary format");
  const reader = new Reader(code.subarray(PREAMBLE.length));
  const sections = new Map<number, Uint8Array>();
  let rank = -1;
  while (!reader.isAtEnd) {
    const id = reader.byte();
    const content = reader.sized();
    if (id === SECTION.custom) continue;
    if (SECTION_ORDER.indexOf(id) <= rank) refuse(`section ${id} is unknown, repeated or out of order`);
    rank = SECTION_ORDER.indexOf(id);
    sections.set(id, content);
  }
  return sections;
}

export function readEntries<T>(sections: Sections, id: number, entry: (reader: Reader) => T): T[] {
  const content = sections.get(id);
  if (content === undefined) return [];
  const reader = new Reader(content);
  const entries = reader.vector(() => entry(reader));
  return reader.isAtEnd ? entries : refuse(`section ${id} goes on behind its last entry`);
}

/** The content of a section, with more entries at its end. */
export function appendEntries(sections: Sections, id: number, entries: readonly Bytes[]): Uint8Array {
  const reader = new Reader(sections.get(id) ?? Uint8Array.of(0));
  const count = reader.unsigned();
  return join([unsigned(count + entries.length), reader.bytes.subarray(reader.at), ...entries]);
}

function readType(reader: Reader, rules: Rules): FunctionType {
  if (reader.byte() !== FUNCTION_TYPE) refuse("all types must be those of functions");
  const parameters = reader.vector(() => checkValueType(rules, reader.byte()));
  const results = reader.vector(() => checkValueType(rules, reader.byte()));
  checkLimit(rules, parameters.length, VM_LIMITS.parameters, "parameters");
  checkLimit(rules, results.length, 1, "results");
  return { parameters, results };
}

function readName(reader: Reader, rules: Rules): string {
  const bytes = reader.sized();
  checkLimit(rules, bytes.length, VM_LIMITS.nameBytes, "bytes in a name");
  return printable(bytes);
}

export function readSizes(reader: Reader): { readonly min: number; readonly max: number } {
  const flags = reader.byte();
  if (flags > 1) refuse("a memory or table cannot be shared or have 64-bit addresses");
  return { min: reader.unsigned(), max: flags === 1 ? reader.unsigned() : Infinity };
}

function readImport(reader: Reader, typeAt: (reader: Reader) => FunctionType, rules: Rules) {
  const [module, name, kind] = [readName(reader, rules), readName(reader, rules), reader.byte()];
  const type = kind === EXTERNAL.function ? typeAt(reader) : undefined;
  if (kind === EXTERNAL.table) reader.byte();
  if (kind === EXTERNAL.global) reader.take(2);
  const sizes = kind === EXTERNAL.table || kind === EXTERNAL.memory ? readSizes(reader) : undefined;
  if (rules.isLifted) return { name, kind, type };
  const expected = module === IMPORT_MODULE && type !== undefined ? findHostImport(name)?.signature : undefined;
  if (type !== undefined && expected !== undefined) {
    if (signatureOf(type) !== expected) refuse(`the import ${name} must have the type ${expected}`);
  } else if (module === IMPORT_MODULE && name === IMPORT_MEMORY && kind === EXTERNAL.memory && sizes !== undefined) {
    const pages = VM_LIMITS.memoryPages;
    if (sizes.min > pages || sizes.max < pages) refuse(`the import of the memory must allow ${pages} pages`);
  } else refuse(`programs cannot import ${module}.${name}`);
  return { name, kind, type };
}

function readDefinitions(sections: Sections, module: Signatures): Definitions {
  if (sections.has(SECTION.memory)) refuse(`programs must import their memory as ${IMPORT_MODULE}.${IMPORT_MEMORY}`);
  if (sections.has(SECTION.start)) refuse("programs cannot have a start function: export it as _start");
  const exports = readEntries(sections, SECTION.export, (reader) => readExport(reader, module));
  checkLimit(module, exports.length, VM_LIMITS.exports, "exports");
  const globals = readEntries(sections, SECTION.global, (reader) => readGlobal(reader, module));
  checkLimit(module, globals.length, VM_LIMITS.globals, "globals");
  const [tableSize = 0, ...others] = readEntries(sections, SECTION.table, (reader) =>
    reader.byte() === FUNCTION_REFERENCE ? readSizes(reader).min : refuse("a table must hold functions"),
  );
  if (others.length > 0) refuse("programs have one table");
  checkLimit(module, tableSize, VM_LIMITS.tableEntries, "entries of the table");
  const elements = readEntries(sections, SECTION.element, (reader) =>
    readSegment(reader, tableSize, () => reader.vector(() => reader.unsigned())),
  );
  const elementCount = elements.reduce((sum, { items }) => sum + items.length, 0);
  // Segments may overlap, so the size of the table does not bound them.
  checkLimit(module, elementCount, VM_LIMITS.tableEntries, "entries of the table");
  const data = readEntries(sections, SECTION.data, (reader) => readSegment(reader, MEMORY_BYTES, () => reader.sized()));
  checkLimit(module, elements.length + data.length, VM_LIMITS.segments, "segments");
  return { exports, globals, elements, data };
}

function readExport(reader: Reader, module: Signatures): Definitions["exports"][number] {
  const [name, kind, index] = [readName(reader, module), reader.byte(), reader.unsigned()];
  if (!/^\w+$/.test(name)) refuse(`the name of the export "${name}" may have only letters, digits and _`);
  const type = kind === EXTERNAL.function ? module.functionTypes[index] : undefined;
  if (type === undefined || signatureOf(type) !== "->") refuse(`the export ${name} must be a function without parameters or result`);
  return { name, index };
}

export function readGlobal(reader: Reader, rules: Rules): Global {
  const [type, flags] = [checkValueType(rules, reader.byte()), reader.byte()];
  if (flags > 1) refuse("a global cannot be shared");
  return { type, isMutable: flags === 1, value: readConstant(reader) };
}

function readConstant(reader: Reader): bigint {
  const code = reader.byte();
  const value = code === OP.i32Const || code === OP.i64Const ? reader.signed() : undefined;
  return value !== undefined && reader.byte() === OP.end ? value : refuse("an initial value or offset must be one integer constant");
}

export function readSegment<T extends { readonly length: number }>(reader: Reader, size: number, readItems: () => T): Segment<T> {
  if (reader.unsigned() !== 0) refuse("segments must be active, in the form of WebAssembly 1.0");
  const offset = Number(BigInt.asUintN(32, readConstant(reader)));
  const items = readItems();
  return offset + items.length <= size ? { offset, items } : refuse("a segment does not fit into its memory or table");
}
