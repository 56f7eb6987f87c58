/** The live display of a chaos run: its progress, the final height, the active faults, and the validators that lag or are down. */

import { nameOf } from "../../chaos/report/words.ts";
import type { LiveStatus } from "../../testnet/control/status.ts";

export interface LiveView {
  readonly elapsedMs: number;
  /** The length of the fault phase, with the delays so far (CF3). Undefined if it is not known yet. */
  readonly wholeMs: number | undefined;
  /** A slow machine heals later than `wholeMs`. */
  readonly isHealed: boolean;
  readonly status: LiveStatus;
  /** Short labels of the active faults. */
  readonly faults: readonly string[];
}

/** Validators are polled one after another, so a difference of one block is not lag. */
const BEHIND_MIN = 2;
/** The clock shows whole seconds. */
const SHOWN_MS = 1_000;

/** Renders two lines. */
export function renderLiveView({ elapsedMs, wholeMs, isHealed, status, faults }: LiveView): string {
  const { finalHeight, quietMs, finalityMs, validators } = status;
  const latency = finalityMs === null ? "" : `, latency ${finalityMs} ms`;
  const isOverdue = wholeMs !== undefined && elapsedMs + SHOWN_MS > wholeMs;
  const rest = isHealed ? ", settling" : isOverdue ? ", ending the faults" : wholeMs === undefined ? "" : ` of ${clock(wholeMs)}`;
  const time = `${clock(elapsedMs)}${rest}`;
  const apart = validators.flatMap(({ validator, state, behind }) => {
    if (state !== "up") return [`${nameOf(validator)} ${state}`];
    return behind !== null && behind >= BEHIND_MIN ? [`${nameOf(validator)} ${behind} behind`] : [];
  });
  const inForce = faults.length > 0 ? faults.join(", ") : isHealed ? "all faults over" : "no fault";
  return [
    `${time}  height ${finalHeight}, last block ${(quietMs / 1_000).toFixed(1)} s ago${latency}`,
    `  ${inForce}  |  ${apart.length === 0 ? "all caught up" : apart.join(", ")}`,
  ].join("\n");
}

function clock(ms: number): string {
  const seconds = Math.floor(ms / 1_000);
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
}
