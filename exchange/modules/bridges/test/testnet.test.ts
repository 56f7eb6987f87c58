/** The bridges' part of the testnet: its options, its checks, and one short run on real processes. */

import t from "tap";
import { loadModules } from "../../../../chaos/module_sim.ts";
import { purposeIn } from "../../../../chaos/scenario/library.ts";
import { readScenario } from "../../../../cli/chaos/cases.ts";
import { MODULES } from "../../../../modules/index.ts";
import { parseOptions } from "../../../../test/support/testnet.ts";
import { runTestnet } from "../../../../test/testnet/run_testnet.ts";
import { planProcesses } from "../../../../testnet/scenarios/plan.ts";
import { testnet } from "../sim/testnet/index.ts";
import { type Books, findImbalance } from "../sim/testnet/link.ts";

t.setTimeout(180_000);

t.test("BR60: bridges need several clusters, and a testnet that stays up opens them unasked", async (t) => {
  t.throws(() => parseOptions(["--workload", "bridges:packets=5"], "node"), {
    code: "usage",
    message: /^bridges:packets needs --clusters 2/,
  });
  t.match(parseOptions(["--clusters", "2"], "node"), { options: { load: 20, modulePlans: { length: 0 } } });
  const network = { application: "ledger", kept: undefined, staysUp: true } as const;
  t.match(testnet.plan({}, { ...network, clusters: 2 }), { activates: true });
  t.equal(testnet.plan({}, network), undefined);
});

t.test("BR61: findImbalance: a packet that was paid twice, or vouchers without escrow, do not add up", async (t) => {
  const books: Books = { before: [[100n, 0n]], after: [[70n, 20n]], held: [30n, 30n], elsewhere: 10n };
  t.equal(findImbalance(books), undefined);
  t.match(findImbalance({ ...books, after: [[70n, 50n]], held: [30n, 60n] }), /own 130 on both chains/);
  t.match(findImbalance({ ...books, held: [20n, 30n] }), /locked 20 for 30 vouchers/);
});

t.test("BR63, BR64: the scenarios of bridges have plans for real processes, also by their names with hyphens", async (t) => {
  const modules = await loadModules(MODULES);
  for (const name of ["relayers", "peer-epochs", "peer-forks", "home-down"]) {
    t.match(planProcesses(readScenario(name, modules), modules), { ok: true, others: { length: 1 } }, name);
    t.not(purposeIn(name, modules), "");
  }
});

t.test("BR60, BR62: two clusters deliver payments, and a pledge is seized while its source chain is suspended", async (t) => {
  const { exitCode, summary, stderr } = await runTestnet(
    "--clusters 2 --validators 1 --workload bridges:packets=20,pledges=1 --duration 1".split(" "),
  );
  t.equal(exitCode, 0, stderr);
  t.match(summary, { bridges: { refunded: 0, conserved: true }, pledges: { seized: 1, released: 1, backed: true } });
  t.notMatch(summary, { bridges: { delivered: 0 } });
});
