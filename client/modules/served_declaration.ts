/** CL14: finds the declaration by which a program can use the version of a module that a node lists. */

import { declarationHashOf } from "../../crypto/table_proof.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { declarationFromJson } from "../../types/modules/declaration_json.ts";
import { onlyAppends, usableVersionsOf } from "../../types/modules/versions.ts";
import type { ModulesResponse } from "../../types/rpc/module_routes.ts";

type Served = Pick<ModulesResponse["modules"][number], "declarationHash" | "declaration">;

const hashes = new WeakMap<ModuleApi, string>();
const laterVersions = new WeakMap<ModuleApi, ModuleApi>();

/** `api`, an earlier version of it, or a later one that has the listed hash and only appends. Undefined if it is none of these. */
export function usableDeclarationOf(api: ModuleApi, served: Served): ModuleApi | undefined {
  const known = [...usableVersionsOf(api), laterVersionOf(api) ?? api].find((each) => hashOf(each) === served.declarationHash);
  if (known !== undefined) return known;
  const read = declarationFromJson(served.declaration);
  if ("error" in read || hashOf(read.api) !== served.declarationHash || !onlyAppends({ api, later: read.api })) return undefined;
  laterVersions.set(api, read.api);
  return read.api;
}

/** The later version that `usableDeclarationOf` accepted last. A proof shows whether the chain really runs it. */
export const laterVersionOf = (api: ModuleApi): ModuleApi | undefined => laterVersions.get(api);

function hashOf(api: ModuleApi): string {
  const hash = hashes.get(api) ?? declarationHashOf(api);
  hashes.set(api, hash);
  return hash;
}
