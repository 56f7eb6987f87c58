/** Files that are started or loaded by their path: TypeScript in a checkout, JavaScript in the package that is built from it. */

const ENDING = import.meta.url.slice(import.meta.url.lastIndexOf("."));

/** The path of a module as it is here, named by its source. */
export const moduleFile = (source: string): string => source.replace(/\.ts$/, ENDING);
