/** Where the project lies, and what runs it. */

import { join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";

export type RuntimeName = "node" | "deno";

export const OWN_RUNTIME: RuntimeName = "deno" in process.versions ? "deno" : "node";

/** The project's root: where scripts/ and node_modules/ are. */
export const PROJECT_ROOT = fileURLToPath(new URL("../..", import.meta.url));

/** What only makes starts faster. It lies with the installed packages and goes away with them; Deno has a cache of its own. */
export const CACHE = join(PROJECT_ROOT, "node_modules", ".cache", "sealstone");
