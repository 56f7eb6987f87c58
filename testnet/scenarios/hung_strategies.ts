/** EF5 Finds the users' strategies that never return on real processes. No other check would, since a Byzantine validator may be silent. */

import type { Scenario } from "../../chaos/scenario/manifest.ts";
import { isStrategyFile, strategyNameOf } from "../../chaos/scenario/strategies.ts";
import type { LiveStatus } from "../control/status.ts";
import { sleepUntil } from "./waiting.ts";

const SILENT_MS_MAX = 20_000;
const LOOK_INTERVAL_MS = 100;

interface Parts {
  readonly look: () => Promise<LiveStatus>;
  readonly signal: AbortSignal;
}

export const fileRolesOf = ({ byzantine }: Pick<Scenario, "byzantine">, node: number): Scenario["byzantine"] =>
  byzantine.filter(({ validator, strategy }) => validator === node && isStrategyFile(strategy));

/** Returns a message for each validator that runs a strategy's file, is up, and does not respond once within the limit. */
export async function findHungStrategies(roles: Scenario["byzantine"], { look, signal }: Parts): Promise<readonly string[]> {
  let silent = roles.filter(({ strategy }) => isStrategyFile(strategy));
  const untilMs = performance.now() + SILENT_MS_MAX;
  while (silent.length > 0 && performance.now() < untilMs) {
    const { validators } = await look();
    silent = silent.filter(({ validator }) => validators[validator]?.state === "byzantine" && validators[validator].finalHeight === null);
    if (silent.length > 0) await sleepUntil(performance.now() + LOOK_INTERVAL_MS, signal);
  }
  return silent.map(
    ({ validator, strategy }) =>
      `validator ${validator} has not responded for ${SILENT_MS_MAX / 1_000} s; ` +
      `look for a loop that never ends in the strategy ${strategyNameOf(strategy)}`,
  );
}
