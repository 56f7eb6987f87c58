/** For a lazy import of a module that shares its chunk, Rolldown writes a file that only passes on that module's exports. These would be
 *  half of all chunks, so the import takes the exports from the shared chunk itself. */

import { posix } from "node:path";
import type { OutputChunk } from "rolldown";

interface Facade {
  /** The path of the chunk with the code. */
  readonly file: string;
  /** The members of an object literal that has the module's exports, taken from `chunk`. */
  readonly members: string;
}

const FACADE = /^import \{ ([^}]+) \} from "([^"]+)";\s+export \{ ([^}]+) \};\s*$/;
const LAZY_IMPORT = /\bimport\("(\.[^"]+\.chunk\.js)"\)/g;

export const specifierOf = ({ from, to }: Readonly<Record<"from" | "to", string>>): string =>
  posix.relative(posix.dirname(from), to).replace(/^(?!\.\.\/)/, "./");

/** By their paths. */
export function facadesOf(chunks: readonly OutputChunk[]): ReadonlyMap<string, Facade> {
  const imported = new Set(chunks.flatMap(({ imports }) => imports));
  const facades = new Map<string, Facade>();
  for (const { code, fileName, isEntry } of chunks) {
    const [, imports, specifier = "", exports = ""] = FACADE.exec(code) ?? [];
    if (imports === undefined || isEntry || imported.has(fileName) || !specifier.startsWith(".")) continue;
    const inChunk = new Map(renamingsOf(imports).map(({ name, alias }) => [alias, name]));
    const members = renamingsOf(exports).map(({ name, alias }) => `${alias}: chunk.${inChunk.get(name)}`);
    facades.set(fileName, { file: posix.join(posix.dirname(fileName), specifier), members: members.join(", ") });
  }
  return facades;
}

/** Returns the chunk's code. */
export function withoutFacades({ code, fileName }: OutputChunk, facades: ReadonlyMap<string, Facade>): string {
  return code.replace(LAZY_IMPORT, (call, specifier: string) => {
    const facade = facades.get(posix.join(posix.dirname(fileName), specifier));
    if (facade === undefined) return call;
    return `import("${specifierOf({ from: fileName, to: facade.file })}").then((chunk) => ({ ${facade.members} }))`;
  });
}

function renamingsOf(list: string): readonly Readonly<Record<"name" | "alias", string>>[] {
  return list.split(", ").map((each) => {
    const [name = "", alias = name] = each.split(" as ");
    return { name, alias };
  });
}
