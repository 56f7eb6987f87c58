/** X128: the detector on a running flow. It learns from the first windows, and from then on only scores, so nobody can teach it later. */

import { type Alarm, Detector, TRAINING_ROWS_MIN, type Training } from "./detector.ts";
import { type AccountWindow, Windows } from "./features.ts";

/** Learning ends early with so many rows. */
const TRAINING_ROWS_MAX = 100_000;

export class Surveillance {
  readonly windows: Windows;
  readonly counts = { learned: 0, scored: 0, alarms: 0 };
  /** Undefined while it learns. */
  detector: Detector | undefined;
  readonly #terms: Training & { readonly learnMs: number };
  #rows: readonly AccountWindow[] = [];

  constructor(terms: Training & Readonly<Record<"learnMs" | "windowMs", number>>) {
    this.#terms = terms;
    this.windows = new Windows(terms.windowMs);
  }

  /** The alarms of the window that has ended by this block time. Call it before a message is added to `windows`. */
  advance(timeMs: number): readonly Alarm[] {
    const rows = this.windows.advance(timeMs);
    const { detector, counts } = this;
    if (rows.length === 0) return [];
    if (detector !== undefined) {
      const alarms = rows.flatMap((row) => detector.alarmOf(row) ?? []);
      counts.scored += rows.length;
      counts.alarms += alarms.length;
      return alarms;
    }
    this.#rows = this.#rows.concat(rows);
    counts.learned = this.#rows.length;
    const isDue = timeMs - (this.#rows[0]?.startMs ?? timeMs) >= this.#terms.learnMs || counts.learned >= TRAINING_ROWS_MAX;
    if (isDue && counts.learned >= TRAINING_ROWS_MIN) [this.detector, this.#rows] = [new Detector(this.#rows, this.#terms), []];
    return [];
  }
}
