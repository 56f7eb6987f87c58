/** CL43: the headers by which every response says how far its node is. Nothing proves them. */

export interface Progress {
  /** The last block that the node had executed when the request came. */
  readonly height: number;
  /** Whether that block is older than `lateAfterMs`. */
  readonly isLate: boolean;
}

const [HEIGHT, LATE] = ["sealstone-height", "sealstone-late"];
export const PROGRESS_HEADERS: readonly string[] = [HEIGHT, LATE];

/** For a block to become final and reach the node, and for clocks that differ. */
const GRACE_MS = 2_000;

/** A working chain makes a block at least every `heartbeatMs`. */
export const lateAfterMs = (heartbeatMs: number): number => heartbeatMs + GRACE_MS;

export function writeProgress(headers: { set(name: string, value: string): void }, { height, isLate }: Progress): void {
  headers.set(HEIGHT, String(height));
  if (isLate) headers.set(LATE, "1");
}

/** Undefined for a response of a proxy. */
export function readProgress(headers: { get(name: string): string | null }): Progress | undefined {
  const text = headers.get(HEIGHT) ?? "";
  return /^\d{1,15}$/.test(text) ? { height: Number(text), isLate: headers.get(LATE) === "1" } : undefined;
}
