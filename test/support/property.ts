/** Runs a fast-check property as one assertion whose message carries the seed, or the counterexample when it fails. */

import type { Test } from "tap";
import { fc } from "./seeded.ts";

/** A counterexample of some hundred bytes says little beyond its beginning; the seed stands in front. */
const REPORT_CHARACTERS_MAX = 4_000;

export async function holds<Values>(t: Test, property: fc.Property<Values>, numRuns: number): Promise<void> {
  const report = await fc
    .assert(property, { numRuns, noDefaultPlugins: true, plugins: [fc.defaultReporter({ includeErrorInReport: true })] })
    .then(
      () => undefined,
      (error: Error) => error.message.slice(0, REPORT_CHARACTERS_MAX),
    );
  t.ok(report === undefined, report ?? `${numRuns} runs from seed ${fc.readConfigureGlobal().seed}`);
}
