/** The restored twins on a small chain. With one of their planted bugs, the first test still passes and the second fails. */

import t from "tap";
import { runTogether } from "./small_chain.ts";

const NAMES = ["rent", "programs", "channels"];

t.test("CM2, CM6: without consensus, clients and scripts reach their operations, and the models agree", async (t) => {
  const { detail, results } = runTogether(NAMES, { faultsMs: 5_000, testOracles: NAMES });
  t.equal(detail, undefined);
  for (const name of ["ledger.closeAsset", "markets.agentSet", "rent.revive", "programs.call", "channels.channelOpen"])
    t.ok(results[name]?.ok > 0, name);
  t.ok(results["rent.evict"].nothingToEvict > 10, "a program's account is never evicted");
});

t.test("CM3, CM4: a chain and its successor equal their twins that are restored from snapshots", async (t) => {
  t.equal(runTogether(NAMES, { faultsMs: 5_000, testOracles: ["combined"] }).detail, undefined);
});
