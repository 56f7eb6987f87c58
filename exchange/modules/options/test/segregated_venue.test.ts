/** A venue that was founded with segregated margin, under the random operations of the comparison. V8 counts the calls of each function. */

import { Session } from "node:inspector/promises";
import t from "tap";
import { OWN_RUNTIME } from "../../../../command/runtimes.ts";
import { compareOptions } from "../sim/comparison.ts";

/** The functions of the folder of portfolio margin that ran since the last call. */
async function takeCalls(session: Session): Promise<string[]> {
  const { result } = await session.post("Profiler.takePreciseCoverage");
  const scripts = result.filter(({ url }) => url.includes("/modules/options/portfolio/"));
  return scripts.flatMap(({ functions }) => functions.filter(({ ranges }) => ranges[0].count > 0).map(({ functionName }) => functionName));
}

t.test("X440: a segregated venue never calls into the folder of portfolio margin", { skip: OWN_RUNTIME === "deno" }, async (t) => {
  const session = new Session();
  session.connect();
  t.teardown(() => session.disconnect());
  await session.post("Profiler.enable");
  await session.post("Profiler.startPreciseCoverage", { callCount: true });
  const { difference, reached } = compareOptions({ seed: 52, operations: 4_000 });
  t.equal(difference, undefined);
  t.hasOwnProps(Object.fromEntries(reached), ["X442 order refused", "X95 settling goes on", "openVault: ok"]);
  t.same(await takeCalls(session), []);
  compareOptions({ seed: 12, operations: 600 });
  t.match(await takeCalls(session), [String], "the same count sees the calls under portfolio margin");
});
