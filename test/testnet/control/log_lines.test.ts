/** Log lines for people. */

import t from "tap";
import { readableLine } from "../../../testnet/control/log_lines.ts";
import { describeExit } from "../../../testnet/processes/processes.ts";

t.test("readableLine: time, level, message and details; of an error what it says; other text as it is", async (t) => {
  const line = {
    level: 60,
    time: 1_000,
    node: "/keys.json",
    err: { type: "E", message: "no room", stack: "at x" },
    height: 3,
    msg: "ends",
  };
  t.equal(readableLine(JSON.stringify(line)), "00:00:01.000 fatal ends err=no room height=3");
  for (const other of ["Killed", '{"level":30,"cut o']) t.equal(readableLine(other), other);
});

t.test("DB9: the account of a crash has the stack of the fatal line, and of no other", async (t) => {
  const lineOf = (level: number, file: string): string =>
    JSON.stringify({ level, msg: "crashed", err: { message: "no room", stack: `Error: no room\n    at locate (${file}:1:2)` } });
  const logTail = [lineOf(40, "earlier.ts"), lineOf(60, "store.ts")];
  const text = describeExit({ index: 0, name: "validator 0", pid: 1, exitCode: 127, signal: null, logTail });
  t.match(text, /fatal crashed err=no room\n {4}at locate \(store\.ts:1:2\)$/);
  t.notMatch(text, "earlier.ts");
});
