/** The check of costs must find the faults that revision 1 mends, on a chain that lacks it. */

import t from "tap";
import { loadModules } from "../../../chaos/module_sim.ts";
import { MODULES } from "../../../modules/index.ts";
import { checkCosts } from "../../../simulator/costs/check.ts";

t.setTimeout(600_000);

const KNOWN = [
  ["time", "margin.setBackstop"],
  ["time", "programs.upload"],
  ["time", "ledger.transfer"],
  ["time", "channels.channelSubmit"],
  ["time", "settlement.offer"],
  ["price", "ledger.pendings"],
  ["price", "margin.accounts"],
  ["time", "rollups.batch"],
  ["time", "hidden.deposit"],
  // CO6: the exceptions rely on places that only revision 1 reserves.
  ["price", "programs.codes"],
  ["price", "programs.uploads"],
];

t.test("CO2, CO3, CO6: at revision 0 it finds the known slow operations and cheap tables", async (t) => {
  const { findings } = checkCosts({ modules: await loadModules(MODULES), chosen: [], revision: 0, seeds: [1], bls: undefined });
  const detailOf = (kind, subject) => findings.find((each) => each.kind === kind && each.subject === subject)?.detail;
  for (const [kind, subject] of KNOWN) t.ok(detailOf(kind, subject), `${subject}: ${detailOf(kind, subject)}`);
  t.match(detailOf("time", "ledger.transfer"), "after a crowd of statements.watch");
  t.match(detailOf("time", "margin.setBackstop"), "after a crowd of margin.setBackstop");
  for (const subject of ["ledger.pend", "markets.cancelAfter", "ledger.accounts"])
    t.notOk(
      findings.some((each) => each.subject === subject),
      `${subject} is sound`,
    );
});
