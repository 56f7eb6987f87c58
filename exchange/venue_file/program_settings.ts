/** VF30: a program reads its section of the venue file. VF31: its local file may name that file, and override its settings.
 *  No chain is asked, so the settings may name feeds that have not opened yet (VF33). */

import { dirname, isAbsolute, join } from "node:path";
import * as z from "zod";
import { isRecord } from "../../types/modules/declaration_check.ts";
import { meantHint } from "../../types/near.ts";
import type { YamlDocument } from "./document.ts";
import { refuse } from "./mistakes.ts";

/** The name of the venue file in a deployment's folders. */
export const VENUE_FILE = "venue.yaml";

/** A program's argument, and its option `--venue`. */
export interface SettingsChoice {
  readonly file?: string | undefined;
  readonly venue?: string | undefined;
}

export const NO_SETTINGS = "name a file with the settings, or the venue file with --venue";

/** `named` is the key `venue` of the local file, and relative to that file. */
export function venuePathOf({ file = ".", venue }: SettingsChoice, named: string | undefined): string | undefined {
  return venue ?? (named === undefined || isAbsolute(named) ? named : join(dirname(file), named));
}

/** The other sections are not read, so they may name a module that this host lacks. Throws CommandFailure "usage". */
export function parseSection<Given>(
  document: YamlDocument,
  { key, schema }: { readonly key: string; readonly schema: z.ZodType<Given> },
): Given {
  const keys = isRecord(document.value) ? Object.keys(document.value) : [];
  const misspelt = keys.find((each) => meantHint(each, [key]) !== "");
  if (!keys.includes(key))
    document.locate(() => refuse(misspelt === undefined ? [] : [misspelt], `this program needs the section "${key}"`));
  return document.parse(z.object({ [key]: schema }))[key] as Given;
}
