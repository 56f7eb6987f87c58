/** VF32, for deployments of release 0.5.0: carries the settings that no venue file can express into a reporter's new file. */

import { isDeepStrictEqual } from "node:util";
import { readJson } from "../../../../node/config/json_text.ts";
import { fileSchema, type GivenFile } from "../node/reporter/config_schema.ts";

/** Both texts are those of a `sources.json`. It keeps `presets`, `frozen`, and the options of the remaining feeds with their sources.
 *  Nothing is kept of a malformed file. */
export function withOwnSettings({ present, wanted }: Readonly<Record<"present" | "wanted", string>>): string {
  const json = readJson(present);
  if (!json.ok) return wanted;
  const before = fileSchema.safeParse(json.value).data;
  if (before === undefined) return wanted;
  // As they are written, without the schema's defaults.
  const own = json.value as Partial<GivenFile>;
  const next = JSON.parse(wanted) as { readonly sources?: object; readonly feeds: object; readonly sourcesMin: number };
  const options = Object.entries(own.options ?? {}).filter(([symbol]) => Object.hasOwn(next.feeds, symbol.toUpperCase()));
  const sources = Object.entries(Array.isArray(before.sources) ? {} : before.sources).filter(([name]) =>
    options.some(([, uses]) => Object.hasOwn(uses, name)),
  );
  const forOptions = {
    sources: { ...Object.fromEntries(sources), ...next.sources },
    options: Object.fromEntries(options),
    // Its default is `sourcesMin`, and a reporter with fewer sources of options would not start.
    optionSourcesMin: own.optionSourcesMin ?? (next.sourcesMin === before.sourcesMin ? undefined : before.sourcesMin),
  };
  const text = JSON.stringify({ ...next, presets: own.presets, frozen: own.frozen, ...(options.length > 0 && forOptions) }, undefined, 2);
  return isDeepStrictEqual(fileSchema.parse(JSON.parse(text)), before) ? present : `${text}\n`;
}
