/** Where the public test vectors are kept: outside the repository, since several have no licence or another one. */

import { resolve } from "node:path";

export const VECTORS_DIRECTORY = resolve(import.meta.dirname, "..", "..", "..", "shared", "vectors");
