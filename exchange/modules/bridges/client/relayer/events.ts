/** What a relayer reports, and the loop that keeps each of its tasks going. */

import { pause } from "../../../../../client/events.ts";
import { ClientError } from "../../../../../client/modules/errors.ts";
import type { BridgeState } from "../../wire/terms.ts";
import type { End } from "../end.ts";

/** What a relayer has done or seen at the end that it sends to. */
export type RelayerUpdate =
  /** The end was found in this state, or has changed to it. */
  | { readonly type: "state"; readonly state: BridgeState }
  /** `packets` and `results` count what the end lacked when the relay was made. Another relayer may have been faster. */
  | { readonly type: "relayed"; readonly height: number; readonly packets: number; readonly results: number }
  | { readonly type: "advanced"; readonly height: number; readonly epoch: number }
  | { readonly type: "claimed"; readonly height: number; readonly claims: number }
  /** The end had accepted a header at `peerHeight` that its peer's chain does not have. It is frozen now. */
  | { readonly type: "fork"; readonly height: number; readonly peerHeight: number }
  /** The task goes on after a pause. An error that repeats is reported once. */
  | { readonly type: "error"; readonly reason: string; readonly message: string };

/** `end` is the index in `ends`. `bridge` is empty in an error of the search for bridges. */
export type RelayerEvent = RelayerUpdate & { readonly bridge: string; readonly end: 0 | 1 };

/** One direction of one bridge. */
export interface Direction {
  readonly source: End;
  readonly target: End;
  readonly delayMs: number;
  readonly signal: AbortSignal;
  /** Whether this relayer has seen a header on the source's chain, by its hash. */
  readonly knownHeaders: { has(hash: string): boolean; set(hash: string, value: true): unknown };
  report(update: RelayerUpdate): void;
}

/** Relays go alone and open (BR3). BR50 bounds what a lie about their results costs. */
export const RELAYING = { sealed: false, prove: false } as const;

const PAUSE_MS = { min: 100, max: 2_000, maxAfterFee: 30_000 } as const;

/** After so many earlier operations in a row that cost a fee and had no effect. */
export const pauseAfterFees = (count: number): number => Math.min(PAUSE_MS.min * 2 ** count, PAUSE_MS.maxAfterFee);

/** Repeats `step` until the signal aborts. It returns how long to pause. Pauses after errors double, and grow longer if they may cost fees. */
export async function repeat({ signal, report }: Pick<Direction, "signal" | "report">, step: () => Promise<number>): Promise<void> {
  let failures = 0;
  let reported: string | undefined;
  while (!signal.aborted) {
    let pauseMs: number;
    try {
      pauseMs = await step();
      [failures, reported] = [0, undefined];
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      if (!signal.aborted && reported !== error.reason) report({ type: "error", reason: error.reason, message: error.message });
      reported = error.reason;
      pauseMs = pauseAfterFees(failures++);
      if (error.type !== "executed" && error.type !== "unfinished") pauseMs = Math.min(pauseMs, PAUSE_MS.max);
    }
    if (pauseMs > 0) await pause(pauseMs, signal);
  }
}
