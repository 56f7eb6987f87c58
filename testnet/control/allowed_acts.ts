/** What can be done to a validator, by how it stands. */

import { CommandFailure } from "../../node/command/failure.ts";
import type { ProcessAct } from "./commands.ts";
import type { ValidatorState } from "./status.ts";

const GONE = ["stopped", "killed", "ended", "refused"] as const satisfies readonly ValidatorState[];

const ALLOWED: Readonly<Record<ProcessAct | "damage" | "twin", readonly ValidatorState[]>> = {
  stop: ["up", "paused"],
  kill: ["up", "paused"],
  pause: ["up"],
  resume: ["paused"],
  restart: ["up", "paused", "absent", ...GONE],
  backup: ["up", "paused", ...GONE],
  wipe: GONE,
  rollback: GONE,
  damage: GONE,
  // Alone, a second process would have nobody who is in its way, and then be in the way of the first.
  twin: ["up"],
};

/** Throws CommandFailure "usage" that says what can be done instead. */
export function requireState(act: keyof typeof ALLOWED, { name, state }: { readonly name: string; readonly state: ValidatorState }): void {
  if (ALLOWED[act].includes(state)) return;
  const can = (Object.keys(ALLOWED) as (keyof typeof ALLOWED)[]).filter((each) => ALLOWED[each].includes(state));
  const instead = can.length === 0 ? "wait until it is up" : `it can be told to ${can.join(" or ")}`;
  throw new CommandFailure("usage", `${name} is ${state}: ${instead}`);
}
