/** CF18 Prints what goes wrong in a run on real processes as soon as it is seen, with its time. */

import type { Output } from "../../command/output.ts";
import type { Finding } from "../control/conclusion.ts";

export interface Announcer {
  /** Starts the clock that the lines of the faults use too. */
  start(): void;
  onFinding(finding: Finding): void;
  onEnded(description: string): void;
}

/** `timeMs` gives the time since 1970. */
export function createAnnouncer(output: Pick<Output, "say" | "event">, timeMs: () => number = Date.now): Announcer {
  let startMs = timeMs();
  const sinceStart = (atMs = timeMs()): number => Math.max(0, Math.round(atMs - startMs));
  const say = (atMs: number, text: string): void => output.say(`${(atMs / 1_000).toFixed(1)} s: ${text}`);
  return {
    start() {
      startMs = timeMs();
    },
    onFinding({ invariant, kind, validators, detail, timeMs: seenMs }) {
      const atMs = sinceStart(seenMs);
      say(atMs, `VIOLATION of ${invariant} (${kind}): ${detail}`);
      output.event({ type: "violation", invariant, kind, validators, detail, atMs });
    },
    onEnded: (description) => say(sinceStart(), description.split("\n")[0] ?? ""),
  };
}
