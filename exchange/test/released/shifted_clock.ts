/** Shifts `Date.now` by the ms that stand in a file, so that a test moves the clocks of its processes together. A child preloads this. */

import { readFileSync } from "node:fs";
import process from "node:process";

export function followClockFile(file: string): void {
  const systemNow = Date.now.bind(Date);
  const read = (): number => Number(readFileSync(file, "utf8"));
  let offsetMs = read();
  const timer = setInterval(() => {
    try {
      offsetMs = read() || offsetMs;
    } catch {
      // The test has removed its folder.
      clearInterval(timer);
    }
  }, 50).unref();
  Date.now = () => systemNow() + offsetMs;
}

if (process.env.TEST_CLOCK_FILE !== undefined) followClockFile(process.env.TEST_CLOCK_FILE);
