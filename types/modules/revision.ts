/** RV1: the module whose version is the chain's revision. */

import { assert } from "../assert.ts";
import { LATEST_REVISION } from "../revisions.ts";
import { defineModule, type ModuleApi } from "./declaration.ts";

/** The declaration of the latest revision. */
export const revision = defineModule({ id: 25, name: "revision", version: 1 });

/** The declaration of each revision, from 1. A released one stays, since stored chains name it. */
export const REVISION_MODULES: readonly ModuleApi[] = [revision];

/** RV4: the least distance between two raises. It is far more than execution can lag behind a block with content. */
export const RAISE_HEIGHTS_APART = 4_096;

assert(
  REVISION_MODULES.length === LATEST_REVISION && REVISION_MODULES.every(({ version }, index) => version === index + 1),
  "RV1: each revision has the declaration of its version",
);
