/** E30: the validators that a scenario names complete a state sync. One has if it starts from a snapshot above all that it had stored. */

import type { Checker } from "./checker.ts";

export function createStateSyncChecker(expected: readonly number[]): Checker {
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
      if (missing.size === 0) return undefined;
      const validators = [...missing];
      const detail = `No state sync was completed by ${validators.map((validator) => `validator ${validator}`).join(", ")} (expectStateSync).`;
      return { invariant: "progress", kind: "liveness", atUs, validators, detail };
    },
  };
}
