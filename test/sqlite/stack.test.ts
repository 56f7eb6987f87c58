/** QL7: the deepest statements leave half of the runtime's stack free. Frames differ between V8's two compilers, so each gets a process. */

import { execFileSync } from "node:child_process";
import { join } from "node:path";
import t from "tap";
import { OWN_RUNTIME, scriptArgs } from "../../command/runtimes.ts";

t.setTimeout(300_000);

const TIERS = { cold: "--liftoff-only", optimized: "--no-liftoff" };
const TOO_DEEP = "SqlError: the statement or a value is nested too deeply";

/** For each kind of statement, the ways in which it has ended. */
function endsOf(flag: string, thread: string, fraction: number): Record<string, string[]> {
  const args = scriptArgs(OWN_RUNTIME, join(import.meta.dirname, "deep_statements.ts"), [thread, `${fraction}`]);
  // Our own flags plant a bug, if there is one.
  const flagged = OWN_RUNTIME === "deno" ? args.toSpliced(1, 0, `--v8-flags=${flag}`) : [...process.execArgv, flag, ...args];
  return JSON.parse(execFileSync(process.execPath, flagged, { encoding: "utf8", timeout: 120_000 }));
}

for (const [tier, flag] of Object.entries(TIERS)) {
  for (const thread of ["main", "worker"]) {
    t.test(`QL7: with half of the stack, the deepest statements fail as SqlError (${tier}, ${thread} thread)`, async (t) => {
      const ends = endsOf(flag, thread, 0.5);
      const others = Object.values(ends).flatMap((all) => all.filter((end) => end !== "ok" && !end.startsWith("SqlError: ")));
      t.same(others, []);
      for (const name of ["unionAll", "union", "ordered", "sums", "calls"]) t.same(ends[name], ["ok", TOO_DEEP], `${name} meets the bound`);
      t.same(ends.json, ["ok"]);
    });
  }
}

t.test("QL7: with a tenth of the stack they do reach its end", async (t) => {
  t.match(endsOf(TIERS.cold, "main", 0.1).ordered.join(), /RangeError/);
});
