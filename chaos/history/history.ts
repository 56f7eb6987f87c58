/** HC1 What clients have asked and were told, in the order of real time. */

import { escapeControls } from "../../command/failure.ts";
import { nameOf } from "../report/words.ts";
import { nodeUtil } from "./node_util.ts";

export interface Call<Input = unknown, Output = unknown> {
  /** The index of the client that made it. */
  readonly client: number;
  /** What the client called it, such as "read". */
  readonly name: string;
  readonly input: Input;
  /** ok: it took effect, and returned `output`. failed: it had no effect, and never will. unknown: it may take effect at any time after it
   *  was invoked, or never. */
  readonly outcome: "ok" | "failed" | "unknown";
  /** Undefined if the outcome is unknown. */
  readonly output: Output | undefined;
  /** Why it failed, or why its outcome is unknown. */
  readonly error: string | undefined;
  /** All invocations and ends are numbered in the order of real time. A call precedes another if it ended before that was invoked. */
  readonly invoked: number;
  readonly ended: number;
  /** Since the scenario began. */
  readonly invokedMs: number;
  readonly endedMs: number;
  /** It was invoked after all faults had ended. */
  readonly isAfterHeal: boolean;
  /** The validators that responded to its own HTTP requests, in the order of their last responses. Absent if none did. */
  readonly validators?: readonly number[];
}

/** In the order of invocation. */
export type History<Input = unknown, Output = unknown> = readonly Call<Input, Output>[];

const VALUE_LENGTH_MAX = 70;

/** As in `read('x') → 3 from V2`, on one line. */
export function describeCall({ name, input, outcome, output, error = "", validators }: Call): string {
  const result = outcome === "ok" ? describeValue(output) : `${outcome} (${shortened(error)})`;
  const source = validators === undefined ? "" : ` from ${validators.map(nameOf).join(", then ")}`;
  return `${name}(${input === undefined ? "" : describeValue(input)}) → ${result}${source}`;
}

export const describeSpan = ({ invokedMs, endedMs }: Call): string =>
  `${(invokedMs / 1_000).toFixed(3)} to ${(endedMs / 1_000).toFixed(3)} s`;

export const describeValue = (value: unknown): string =>
  shortened(nodeUtil().inspect(value, { breakLength: Number.POSITIVE_INFINITY, compact: true }));

function shortened(text: string): string {
  const line = escapeControls(text.slice(0, 2 * VALUE_LENGTH_MAX).replaceAll(/\s+/g, " "));
  return line.length > VALUE_LENGTH_MAX ? `${line.slice(0, VALUE_LENGTH_MAX)}…` : line;
}
