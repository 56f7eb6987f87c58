/** Lets a scenario's script wait for a state of the chain. */

import { setTimeout as sleep } from "node:timers/promises";
import { CommandFailure } from "../../../command/failure.ts";
import { isLateRead } from "../../modules/checks.ts";

/** A step takes seconds. This is for a machine that is overloaded many times over. */
export const WAIT_MS_MAX = 240_000;
const LOOK_MS = 100;

/** False on a timeout. A read that gets no response in time is repeated (CF19). */
export async function isSoon(isSo: () => Promise<boolean>, waitMsMax = WAIT_MS_MAX): Promise<boolean> {
  const look = (): Promise<boolean> =>
    Promise.resolve(isSo()).catch((error: unknown) => (isLateRead(error) ? false : Promise.reject(error)));
  for (const untilMs = performance.now() + waitMsMax; !(await look()); await sleep(LOOK_MS)) if (performance.now() > untilMs) return false;
  return true;
}

/** Throws CommandFailure "liveness" on a timeout. */
export async function until(what: string, isSo: () => Promise<boolean>, waitMsMax = WAIT_MS_MAX): Promise<void> {
  if (!(await isSoon(isSo, waitMsMax))) throw new CommandFailure("liveness", `not within ${waitMsMax / 1_000} s: ${what}`);
}
