/** Files that are started or loaded by their path: TypeScript in a checkout, JavaScript in the package that is built from it. */

import { dirname, resolve } from "node:path";
import { PROJECT_ROOT } from "./paths.ts";

const EXTENSION = import.meta.url.slice(import.meta.url.lastIndexOf("."));

export const IS_PACKAGE = EXTENSION !== ".ts";

/** Maps a TypeScript source path to the file that exists in this installation. */
export const moduleFile = (source: string): string => source.replace(/\.ts$/, EXTENSION);

/** The folder with package.json and the manual. In the package, the compiled code is one folder below it. */
export const PACKAGE_ROOT = IS_PACKAGE ? dirname(resolve(PROJECT_ROOT)) : resolve(PROJECT_ROOT);
