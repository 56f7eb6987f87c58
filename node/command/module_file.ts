/** Files that are started or loaded by their path: TypeScript in a checkout, JavaScript in the package that is built from it. */

const EXTENSION = import.meta.url.slice(import.meta.url.lastIndexOf("."));

/** Maps a TypeScript source path to the file that exists in this installation. */
export const moduleFile = (source: string): string => source.replace(/\.ts$/, EXTENSION);
