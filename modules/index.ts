/** The list of `list.ts` with every declaration imported, for tools and tests that work on all modules. A node takes that list itself. */

import { blobs } from "../exchange/modules/blobs/api.ts";
import { bridges } from "../exchange/modules/bridges/api.ts";
import { channels } from "../exchange/modules/channels/api.ts";
import { custody } from "../exchange/modules/custody/api.ts";
import { guards } from "../exchange/modules/guards/api.ts";
import { hidden, hiddenV1 } from "../exchange/modules/hidden/api.ts";
import { lending } from "../exchange/modules/lending/api.ts";
import { margin } from "../exchange/modules/margin/api.ts";
import { markets } from "../exchange/modules/markets/api.ts";
import { options } from "../exchange/modules/options/api.ts";
import { oracles } from "../exchange/modules/oracles/api.ts";
import { programs } from "../exchange/modules/programs/api.ts";
import { rollups } from "../exchange/modules/rollups/api.ts";
import { settlement } from "../exchange/modules/settlement/api.ts";
import { shards } from "../exchange/modules/shards/api.ts";
import { statements } from "../exchange/modules/statements/api.ts";
import { validity, validityV1 } from "../exchange/modules/validity/api.ts";
import { venue } from "../exchange/modules/venue/api.ts";
import { isDeferred, withDeclaration } from "../node/modules/entry.ts";
import { assert } from "../types/assert.ts";
import type { ModuleEntry } from "./entry.ts";
import { LISTED_MODULES } from "./list.ts";

export type { ModuleEntry };

const DEFERRED = [
  markets,
  venue,
  oracles,
  margin,
  options,
  lending,
  guards,
  settlement,
  statements,
  bridges,
  blobs,
  shards,
  programs,
  channels,
  rollups,
  validityV1,
  validity,
  hiddenV1,
  hidden,
  custody,
];

export const MODULES: readonly ModuleEntry[] = LISTED_MODULES.map((entry) => {
  if (!isDeferred(entry)) return entry;
  const api = DEFERRED.find(({ id, version }) => id === entry.api.id && version === entry.api.version);
  assert(api !== undefined, `the head of ${entry.api.name} has the id and the version of its declaration`);
  return withDeclaration(entry, api);
});
