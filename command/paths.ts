/** The paths of the project and its cache. */

import { join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";

export type RuntimeName = "node" | "deno";

export const OWN_RUNTIME: RuntimeName = "deno" in process.versions ? "deno" : "node";

/** The project's root: where scripts/ and node_modules/ are. */
export const PROJECT_ROOT = fileURLToPath(new URL("..", import.meta.url));

/** A cache that only speeds up starts. It lives in node_modules and is removed with it; Deno has its own cache. */
export const CACHE = join(PROJECT_ROOT, "node_modules", ".cache", "sealstone");

/** Where a page of a manual is, for help texts, which are the same in every installation. `path` is relative to the project. */
export const manualPath = (path: string): string => `node_modules/sealstone/${path}, or the same file in a checkout`;
