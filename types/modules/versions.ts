/** The versions of one module: finding one (MK70), and whether one only appends to another (CL14). */

import { decodeUtf8 } from "../schema/utf8.ts";
import { zerosAfter } from "./added_parameters.ts";
import { declaredVersionsOf, type ModuleApi, type Values } from "./declaration.ts";

/** The module's declaration in that version. Throws a RangeError if it has none. */
export function atVersion(api: ModuleApi, version: number): ModuleApi {
  const found = declaredVersionsOf(api).find((each) => each.version === version);
  if (found === undefined) throw new RangeError(`the declaration of ${api.name} has no version ${version}`);
  return found;
}

/** The declaration, and the earlier ones that a client with it can use. */
export const usableVersionsOf = (api: ModuleApi): readonly ModuleApi[] => [api, ...(api.earlier ?? []), ...(api.includes ?? [])];

/** Whether `later` is a later version of the module, in which every parameter, table, operation, event and error of `api` has its name,
 *  its number and its fields. It compares the bytes that the declarations' hashes cover. */
export function onlyAppends({ api, later }: Readonly<Record<"api" | "later", ModuleApi>>): boolean {
  if (later.id !== api.id || later.name !== api.name || later.version <= api.version) return false;
  const laterSections = sectionsOf(later);
  return sectionsOf(api).every(
    (section, index) => JSON.stringify(laterSections[index]?.slice(0, section.length)) === JSON.stringify(section),
  );
}

/** The parameters that later versions have appended to the module's first, each with the value of all zero bytes. */
export function addedParametersOf({ parameters, earlier }: ModuleApi): Values {
  return zerosAfter({ first: earlier?.[0]?.parameters ?? parameters, layout: parameters });
}

/** The tag, the id, the name, the version and the needs. */
const HEAD_ITEMS = 5;

const sectionsOf = ({ bytes }: ModuleApi): readonly unknown[][] =>
  (JSON.parse(decodeUtf8(bytes) as string) as unknown[][]).slice(HEAD_ITEMS);
