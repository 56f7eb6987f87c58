/** DB3 Replays the recorded calls of an application's handlers in a fresh process, which has evaluated every file anew and has other
 *  surroundings. DB4 If that process fails, or has the same time zone or locale, nothing is concluded. */

import process from "node:process";
import type { Divergence } from "../modules/call_log.ts";
import { describeCall, describeDivergence, type HandlerCall } from "../modules/determinism.ts";
import { askFreshProcess } from "./fresh_process.ts";
import { otherSurroundingsVariables, ownSurroundings, type Surroundings } from "./surroundings.ts";
import { type Packed, pack } from "./transport.ts";

export interface ReplayRequest {
  readonly file: string;
  readonly version: number;
  /** The names of the command's environment variables. */
  readonly variables: readonly string[];
  /** Each has `name`, `input` and `call` of a HandlerCall, without the outcome. */
  readonly calls: readonly Packed[];
}

export interface ReplayResponse {
  readonly surroundings: Surroundings;
  /** The earliest call that differs. */
  readonly first?: (Divergence & { readonly index: number }) | undefined;
}

export type FreshReplay =
  | { readonly type: "same" }
  | { readonly type: "differs"; readonly call: HandlerCall; readonly detail: string }
  | { readonly type: "failed"; readonly reason: string };

const SCRIPT = "chaos/replay/replay_process.ts";

export function replayInFreshProcess(
  given: Pick<ReplayRequest, "file" | "version"> & { readonly calls: readonly HandlerCall[] },
): FreshReplay {
  const calls = given.calls.map(({ name, input, call: { outcome: _, ...call } }) => pack({ name, input, call }));
  const request: ReplayRequest = { ...given, variables: Object.keys(process.env), calls };
  const result = askFreshProcess<ReplayResponse>(SCRIPT, request, otherSurroundingsVariables());
  if (!result.ok) return { type: "failed", reason: result.reason };
  const { surroundings, first } = result.response;
  const { timeZone, locale } = surroundings;
  if (first !== undefined) {
    const call = given.calls[first.index] as HandlerCall;
    const detail =
      `${call.module}.${call.name} acts differently in a fresh process, with the time zone ${timeZone}, the locale ${locale} and other ` +
      `environment variables. ${describeDivergence(first)} Validators would disagree. Look for a variable in an imported file, local ` +
      `time such as getHours(), toLocaleString(), Intl or process.${describeCall(call)}`;
    return { type: "differs", call, detail };
  }
  const own = ownSurroundings();
  if (own.timeZone === timeZone) return { type: "failed", reason: "this system gave it no other time zone" };
  return own.locale === locale ? { type: "failed", reason: "this system gave it no other locale" } : { type: "same" };
}
