/** Assembles programs from a flat text, for tests and for the listings of the examples: the project commits no binaries.
 *
 *  A statement ends at a line break or `;`, and a line that starts with `#` is a comment. The memory is imported if the code needs it.
 *
 *      import put                                  a host call
 *      global count i64 mut 0
 *      data 16 "text\00" 255                       an offset, then text with escapes in hex, or single bytes
 *      more u"text"                                continues the data; u is UTF-16
 *      table 1 first second                        an offset, and functions
 *      func add export param i32 result i32 local i64 i64
 *        local.get 0; i32.load 8                   an access has an optional offset
 *        block i32; br_table 0 1; end              branches and locals go by number
 *        call add; global.get count
 *        call_indirect param i32 result i32
 *      end_func
 *
 *  It checks no types and no limits, so that tests can make invalid code. It throws a SyntaxError for text that it cannot read. */

import { asciiBytes } from "../../../../types/bytes.ts";
import { findHostImport, IMPORT_MEMORY, IMPORT_MODULE } from "../wire/wasm/abi.ts";
import {
  type Bytes,
  EMPTY_BLOCK,
  EXTERNAL,
  FUNCTION_REFERENCE,
  FUNCTION_TYPE,
  join,
  SECTION,
  signed,
  sized,
  unsigned,
  VALUE_TYPE,
  vector,
  writeModule,
} from "../wire/wasm/binary.ts";
import { OP, OPCODES, type Opcode, PREFIX } from "../wire/wasm/opcodes.ts";

type Words = readonly string[];

interface Scope {
  readonly functions: Words;
  readonly globals: Words;
  /** The index of a type, which is added if it is new. */
  typeOf(header: Words): number[];
}

const BY_NAME = new Map([...OPCODES.values()].filter(({ isLifted }) => !isLifted).map((opcode) => [opcode.name, opcode]));

export function assemble(text: string): Uint8Array {
  const { imports, globals, data, tables, functions } = parse(text);
  const types = new Map<string, { readonly index: number; readonly bytes: Bytes }>();
  const scope: Scope = {
    functions: [...imports, ...functions.map(({ header }) => header)].map(([name = ""]) => name),
    globals: globals.map(([name = ""]) => name),
    typeOf(header) {
      const bytes = join([[FUNCTION_TYPE], sized(typesAfter(header, "param")), sized(typesAfter(header, "result"))]);
      const type = types.get(bytes.join()) ?? { index: types.size, bytes };
      types.set(bytes.join(), type);
      return unsigned(type.index);
    },
  };
  const sections = new Map<number, Bytes>();
  const add = (id: number, entries: readonly Bytes[]): unknown => entries.length > 0 && sections.set(id, vector(entries));
  const usesMemory = data.length > 0 || functions.some(({ body }) => body.some(([name = ""]) => /load|store|memory/.test(name)));
  add(SECTION.import, [
    ...imports.map(([name = ""]) => importOf(name, [EXTERNAL.function, ...scope.typeOf(headerOfImport(name))])),
    ...(usesMemory ? [importOf(IMPORT_MEMORY, [EXTERNAL.memory, 0, 1])] : []),
  ]);
  add(
    SECTION.function,
    functions.map(({ header }) => scope.typeOf(header.slice(1))),
  );
  const tableSize = Math.max(0, ...tables.map(([offset, ...names]) => countOf(offset) + names.length));
  add(SECTION.table, tables.length > 0 ? [[FUNCTION_REFERENCE, 0, ...unsigned(tableSize)]] : []);
  add(SECTION.global, globals.map(globalOf));
  const exported = functions.filter(({ header }) => header[1] === "export").map(({ header: [name = ""] }) => name);
  add(
    SECTION.export,
    exported.map((name) => join([sized(asciiBytes(name)), [EXTERNAL.function], indexOf(scope.functions, name)])),
  );
  add(
    SECTION.element,
    tables.map(([offset, ...names]) => segmentOf(offset, vector(names.map((name) => indexOf(scope.functions, name))))),
  );
  add(
    SECTION.code,
    functions.map(({ header, body }) => sized(join([localsOf(header), ...body.map((words) => encode(words, scope)), [OP.end]]))),
  );
  add(
    SECTION.data,
    data.map(([offset, ...pieces]) => segmentOf(offset, sized(pieces.flatMap(bytesOf)))),
  );
  add(
    SECTION.type,
    [...types.values()].map(({ bytes }) => bytes),
  );
  return writeModule(sections);
}

function parse(text: string) {
  const lists = { import: [] as Words[], global: [] as Words[], data: [] as Words[], table: [] as Words[] };
  const functions: { readonly header: Words; readonly body: Words[] }[] = [];
  let body: Words[] | undefined;
  for (const statement of text.replace(/^\s*#.*/gm, "").match(/(?:"[^"]*"|[^;\n])+/g) ?? []) {
    const [first, ...rest] = statement.match(/u?"[^"]*"|\S+/g) ?? [];
    if (first === undefined) continue;
    if (first === "end_func") body = undefined;
    else if (body !== undefined) body.push([first, ...rest]);
    else if (first === "more") lists.data.push([...(lists.data.pop() ?? fail("more follows no data")), ...rest]);
    else if (first === "func") {
      body = [];
      functions.push({ header: rest, body });
    } else if (Object.hasOwn(lists, first)) lists[first as keyof typeof lists].push(rest);
    else fail(`"${first}" stands outside a function`);
  }
  if (body !== undefined) fail("the last function has no end_func");
  return { imports: lists.import, globals: lists.global, data: lists.data, tables: lists.table, functions };
}

function encode([name = "", ...rest]: Words, scope: Scope): Bytes {
  const opcode = BY_NAME.get(name) ?? fail(`"${name}" is no instruction`);
  return join([opcode.code > 255 ? [PREFIX, opcode.code & 255] : [opcode.code], immediateOf(opcode, rest, scope)]);
}

function immediateOf({ code, name, immediate }: Opcode, words: Words, scope: Scope): Bytes {
  const [first] = words;
  switch (immediate) {
    case "block":
      return [first === undefined ? EMPTY_BLOCK : valueTypeOf(first)];
    case "index":
      return indexOf(code === OP.call ? scope.functions : name.startsWith("global") ? scope.globals : [], first);
    case "targets":
      return join([unsigned(Math.max(words.length - 1, 0)), ...words.map((word) => unsigned(countOf(word)))]);
    case "indirect":
      return [...scope.typeOf(words), 0];
    case "access":
      return [0, ...unsigned(countOf(first ?? "0"))];
    case "zero":
      return [0];
    case "zeros":
      return [0, 0];
    case "integer":
      return signed(BigInt.asIntN(code === OP.i32Const ? 32 : 64, integerOf(first)));
    default:
      return first === undefined ? [] : fail(`${name} takes no argument`);
  }
}

function headerOfImport(name: string): Words {
  const { signature } = findHostImport(name) ?? fail(`"${name}" is no host call`);
  return `param ${signature.replace("->", "result")}`.split(" ");
}

/** The value types that follow a keyword. */
function typesAfter(words: Words, keyword: string): number[] {
  const rest = words.includes(keyword) ? words.slice(words.indexOf(keyword) + 1) : [];
  const end = rest.findIndex((word) => /^(param|result|local)$/.test(word));
  return (end < 0 ? rest : rest.slice(0, end)).map(valueTypeOf);
}

function localsOf(header: Words): Bytes {
  const types = typesAfter(header.slice(1), "local");
  const starts = types.flatMap((type, at) => (type === types[at - 1] ? [] : [{ at, type }]));
  return vector(starts.map(({ at, type }, run) => [...unsigned((starts[run + 1]?.at ?? types.length) - at), type]));
}

function globalOf([, type = "", ...rest]: Words): Bytes {
  const value = signed(BigInt.asIntN(type === "i32" ? 32 : 64, integerOf(rest.at(-1))));
  return [valueTypeOf(type), Number(rest[0] === "mut"), type === "i32" ? OP.i32Const : OP.i64Const, ...value, OP.end];
}

const importOf = (name: string, description: Bytes): Bytes =>
  join([sized(asciiBytes(IMPORT_MODULE)), sized(asciiBytes(name)), description]);

const segmentOf = (offset: string | undefined, items: Bytes): Bytes =>
  join([[0, OP.i32Const], signed(countOf(offset) | 0), [OP.end], items]);

function bytesOf(piece: string): number[] {
  if (!piece.endsWith('"')) return [countOf(piece)];
  const letters = piece.slice(piece.indexOf('"') + 1, -1).match(/\\[0-9a-f]{2}|./gis) ?? [];
  const bytes = letters.map((each) => (each.length === 1 ? each.charCodeAt(0) : Number.parseInt(each.slice(1), 16)));
  return piece.startsWith("u") ? bytes.flatMap((byte) => [byte, 0]) : bytes;
}

const indexOf = (names: Words, word: string | undefined): number[] =>
  unsigned(word !== undefined && names.includes(word) ? names.indexOf(word) : countOf(word));

const valueTypeOf = (word: string): number =>
  Object.hasOwn(VALUE_TYPE, word) ? VALUE_TYPE[word as keyof typeof VALUE_TYPE] : fail(`"${word}" is no type`);

const integerOf = (word = ""): bigint =>
  /^(-?\d+|0x[0-9a-f]+)$/i.test(word) ? BigInt(word) : fail(`"${word}" is no number or known name`);

const countOf = (word: string | undefined): number => Number(BigInt.asUintN(32, integerOf(word)));

function fail(message: string): never {
  throw new SyntaxError(message);
}
