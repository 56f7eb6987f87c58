/** Reads the template from which `genesis` makes a genesis. */

import type { z } from "zod";
import { genesisTemplateSchema } from "./genesis_file.ts";
import { readJsonFile, type Warn } from "./json_file.ts";

/** Throws CommandFailure "usage" naming every mistake by its path. Calls `warn` for a time that is valid but probably has the wrong unit. */
export async function readTemplate(path: string, warn: Warn): Promise<z.output<typeof genesisTemplateSchema>> {
  const template = await readJsonFile(path, "template", genesisTemplateSchema, warn);
  const { timeMs = 0 } = template;
  for (const { unit, ms } of OTHER_UNITS) {
    const meantMs = Math.floor(timeMs * ms);
    if (meantMs < LIKELY_MS.min || meantMs >= LIKELY_MS.max) continue;
    warn(
      `template ${path}: timeMs counts milliseconds, and ${timeMs} looks like ${unit}; for ${new Date(meantMs).toISOString()} write ${meantMs}`,
    );
  }
  return template;
}

const OTHER_UNITS = [
  { unit: "seconds", ms: 1_000 },
  { unit: "microseconds", ms: 1 / 1_000 },
] as const;
/** From 2001 to 2286. */
const LIKELY_MS = { min: 1e12, max: 1e13 } as const;
