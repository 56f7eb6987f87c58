/** E30: the validators that a scenario names complete a state sync. One has if it starts from a snapshot above all that it had stored. */

import type { Checker } from "./checker.ts";

/** `excused` are validators whose outage ended before they were far enough behind, so they may rightly catch up by blocks (CF5). */
export function createStateSyncChecker(expected: readonly number[], excused: ReadonlySet<number> = new Set()): Checker {
  const storedHeights = new Map<number, number>();
  const missing = new Set(expected);
  return {
    invariant: "progress",
    interests: ["started", "saved"],
    observe(event) {
      if (event.type === "saved") {
        const height = event.durable.finality.at(-1)?.height;
        if (height !== undefined) storedHeights.set(event.validator, height);
      } else if (event.type === "started") {
        const { validator, restoredHeight = 0, finalHeight } = event;
        if (restoredHeight > (storedHeights.get(validator) ?? 0)) missing.delete(validator);
        // This forgets the height of a store that was wiped.
        storedHeights.set(validator, finalHeight);
      }
      return undefined;
    },
    finish(atUs) {
      const validators = [...missing].filter((validator) => !excused.has(validator));
      if (validators.length === 0) return undefined;
      const detail = `No state sync was completed by ${validators.map((validator) => `validator ${validator}`).join(", ")} (expectStateSync).`;
      return { invariant: "progress", kind: "liveness", atUs, validators, detail };
    },
    observed() {
      const untested = [...missing].filter((validator) => excused.has(validator));
      const incomplete = `the outage of validator ${untested.join(", ")} ended before it needed a state sync (expectStateSync)`;
      return untested.length === 0 ? undefined : { count: 0, incomplete, isRequired: true };
    },
  };
}
