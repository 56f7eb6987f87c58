/** Makes `Date.now` follow a file, so that a test moves and stops the clocks of its processes together. A child preloads this. */

import { readFileSync, renameSync, writeFileSync } from "node:fs";
import process from "node:process";

interface Clock {
  readonly offsetMs: number;
  /** The clock stands still once it has reached this time. */
  readonly untilMs?: number;
}

export function writeClockFile(file: string, clock: Clock): void {
  writeFileSync(`${file}.new`, JSON.stringify(clock));
  renameSync(`${file}.new`, file);
}

export function followClockFile(file: string): void {
  const systemNow = Date.now.bind(Date);
  const read = (): Clock => JSON.parse(readFileSync(file, "utf8"));
  let clock = read();
  const timer = setInterval(() => {
    try {
      clock = read();
    } catch {
      // The test has removed its folder.
      clearInterval(timer);
    }
  }, 50).unref();
  Date.now = () => Math.min(systemNow() + clock.offsetMs, clock.untilMs ?? Number.POSITIVE_INFINITY);
}

if (process.env.TEST_CLOCK_FILE !== undefined) followClockFile(process.env.TEST_CLOCK_FILE);
