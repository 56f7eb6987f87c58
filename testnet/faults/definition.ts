/** `defineFault`: a fault of the user's own system, such as a replica or a database. */

import type { Stream } from "../../chaos/trace/streams.ts";
import { meantHint } from "../../types/near.ts";

export interface CustomFaultContext {
  /** Call it for each thing that the fault has really done, such as a refused request, at any time until the verdict. Without an effect
   *  the run is inconclusive. */
  readonly countEffect: (count?: number) => void;
  /** Follows from the scenario's seed. */
  readonly random: Stream;
  /** Aborts if this call has not returned after a minute. */
  readonly signal: AbortSignal;
}

/** The scenario's clock stands still during both calls. A throw fails the run. */
export interface CustomFault<Begun = unknown> {
  /** What its effects are counted in, as a plural. Defaults to "effects". */
  readonly unit?: string | undefined;
  begin(context: CustomFaultContext): Begun | Promise<Begun>;
  /** Gets what `begin` has returned. It is called once for each `begin` that has returned, also if the run ends early. */
  end(context: CustomFaultContext, begun: Begun): unknown;
}

const KEYS = ["begin", "end", "unit"];

/** Throws a TypeError that names the mistake. */
export function defineFault<Begun>(fault: CustomFault<Begun>): CustomFault {
  const mistake = findFaultMistake(fault);
  if (mistake !== undefined) throw new TypeError(`defineFault: ${mistake}`);
  return fault;
}

export function findFaultMistake(given: unknown): string | undefined {
  const fault = Object(given) as Partial<CustomFault>;
  const unknown = Object.keys(fault).find((key) => !KEYS.includes(key));
  if (unknown !== undefined) return `${unknown} is not one of ${KEYS.join(", ")}${meantHint(unknown, KEYS)}`;
  if (typeof fault.begin !== "function" || typeof fault.end !== "function") return "it needs the functions begin and end";
  const isUnit = fault.unit === undefined || (typeof fault.unit === "string" && /^\P{C}{1,80}$/u.test(fault.unit));
  return isUnit ? undefined : 'unit must be a few words, such as "requests refused"';
}
