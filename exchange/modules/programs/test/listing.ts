/** Compiles the guest sources, and lists code in the assembler's text. */

import { basename } from "node:path";
import { readGuestSource } from "../commands/author.ts";
import { compileProgram } from "../commands/compiler.ts";
import { EMPTY_BLOCK, Reader } from "../wire/wasm/binary.ts";
import { readModule, typeNameOf } from "../wire/wasm/module_reader.ts";
import { OP } from "../wire/wasm/opcodes.ts";

const COLUMNS = 136;

/** Compiles `source` beside the guest library. */
export const compileText = (source: string): Promise<Uint8Array> =>
  compileProgram("program.ts", (path) => ({ "program.ts": source, "sealstone.ts": readGuestSource("sealstone") })[basename(path)]);

export function listingOf(code: Uint8Array): string {
  const module = readModule(code, { isLifted: false });
  const exported = (index) => module.exports.find((each) => each.index === index)?.name;
  const nameOf = (index) => module.importedFunctions[index] ?? exported(index) ?? `f${index}`;
  const functions = module.bodies.flatMap((body, at) => {
    const index = module.importedFunctions.length + at;
    const locals = body.locals.flatMap(({ count, type }) => new Array(count).fill(type));
    const header = ["func", nameOf(index), ...(exported(index) ? ["export"] : []), ...wordsOf(body.type), ...typed("local", locals)];
    const statements = body.instructions.slice(0, -1).map((each) => statementOf(each, body.bytes, module, nameOf));
    return [header.join(" "), ...wrap([...statements, "end_func"], "; ", " ")];
  });
  return [
    ...wrap(
      module.importedFunctions.map((name) => `import ${name}`),
      "; ",
      "",
    ),
    ...module.globals.map(({ type, isMutable, value }, at) => `global g${at} ${typeNameOf(type)} ${isMutable ? "mut " : ""}${value}`),
    ...module.elements.map(({ offset, items }) => `table ${offset} ${items.map(nameOf).join(" ")}`),
    ...module.data.flatMap(({ offset, items }) => [`data ${offset}`, ...wrap(chunksOf(items), " ", " more ")]),
    ...functions,
  ].join("\n");
}

const typed = (keyword, types) => (types.length === 0 ? [] : [keyword, ...types.map(typeNameOf)]);
const wordsOf = ({ parameters, results }) => [...typed("param", parameters), ...typed("result", results)];

function statementOf({ opcode: { code, name, immediate }, from, to, argument }, bytes, module, nameOf) {
  const reader = new Reader(bytes.subarray(from + 1, to));
  if (code === OP.call) return `call ${nameOf(argument)}`;
  if (immediate === "block" && argument !== EMPTY_BLOCK) return `${name} ${typeNameOf(argument)}`;
  if (immediate === "index" || (immediate === "access" && argument > 0)) return `${name} ${argument}`;
  if (immediate === "integer") return `${name} ${reader.signed()}`;
  if (immediate === "targets") return [name, ...reader.vector(() => reader.unsigned()), reader.unsigned()].join(" ");
  return immediate === "indirect" ? [name, ...wordsOf(module.types[argument])].join(" ") : name;
}

/** Runs of UTF-16 text, and other bytes as numbers. */
function chunksOf(bytes) {
  const pieces = String.fromCharCode(...bytes).match(/(?:[ !#%-[\]-_a-~]\0){3,100}|./gs);
  return pieces.map((piece) => (piece.length === 1 ? String(piece.charCodeAt(0)) : `u"${piece.replaceAll("\0", "")}"`));
}

function wrap(items, separator, prefix) {
  const lines = [];
  for (const item of items) {
    if (lines.length > 0 && lines.at(-1).length + separator.length + item.length <= COLUMNS) lines.push(lines.pop() + separator + item);
    else lines.push(prefix + item);
  }
  return lines;
}
