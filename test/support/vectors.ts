/** Published test vectors, kept outside the repository: `vectors/` of a folder `shared` beside the checkout, when it is there. */

import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { gunzipSync } from "node:zlib";
import { VECTORS_DIRECTORY } from "../../scripts/vectors/directory.ts";

export interface Vectors<T> {
  /** The `skip` option of a test: why the file cannot be read, or false when it was. */
  readonly missing: string | false;
  /** The content; not to be touched when `missing` is a text. */
  readonly vectors: T;
}

export const readVectors = <T>(name: string): Vectors<T> => read(name, (file) => JSON.parse(readFileSync(file, "utf8")) as T);

/** Of a file that gzip has compressed. */
export const readVectorText = (name: string): Vectors<string> => read(name, (file) => gunzipSync(readFileSync(file)).toString("utf8"));

function read<T>(name: string, parse: (file: string) => T): Vectors<T> {
  const file = path.join(VECTORS_DIRECTORY, name);
  if (existsSync(file)) return { missing: false, vectors: parse(file) };
  const missing = `published vectors ${name} are not beside this checkout: npm run vectors`;
  return {
    missing,
    get vectors(): T {
      throw new Error(missing);
    },
  };
}

/** Where a file of vectors is, if it exists. */
export const vectorPath = (name: string): string => path.join(VECTORS_DIRECTORY, name);
