/** The actions that each state of a validator allows. */

import type { ValidatorState } from "../../chaos/report/validator_state.ts";
import { CommandFailure } from "../../command/failure.ts";
import type { ProcessAct } from "./commands.ts";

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
  // If the original is not running, the duplicate would start unopposed and then block the original.
  twin: ["up"],
};

/** Throws CommandFailure "usage" that lists the allowed actions. */
export function requireState(act: keyof typeof ALLOWED, { name, state }: { readonly name: string; readonly state: ValidatorState }): void {
  if (ALLOWED[act].includes(state)) return;
  const can = (Object.keys(ALLOWED) as (keyof typeof ALLOWED)[]).filter((each) => ALLOWED[each].includes(state));
  const instead = can.length === 0 ? "wait until it is up" : `it accepts ${can.join(" or ")}`;
  throw new CommandFailure("usage", `${name} is ${state}: ${instead}`);
}
