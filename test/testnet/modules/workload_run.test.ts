/** TN38 A short run of all modules on real validators, of which one is killed. Ctrl-C ends it. */

import process from "node:process";
import t from "tap";
import { runTestnet } from "../run_testnet.ts";

t.setTimeout(900_000);

const above0 = (count: unknown): boolean => typeof count === "number" && count > 0;

/** By module: its field in the summary, figures of which its workload raises one, and what its checks must say. */
const EXPECTED: Readonly<Record<string, readonly [field: string, figure: string, checks: object]>> = {
  markets: ["markets", "fills", { conserved: true, halted: 0, shutOut: 0 }],
  oracles: ["oracles", "validShare", { outliers: 0 }],
  margin: ["margin", "fills", { conserved: true }],
  options: ["options", "held", {}],
  lending: ["lending", "interest", { conserved: true }],
  guards: ["guards", "paused washPairs", { falsePauses: 0 }],
  rent: ["cold", "evicted", { conserved: true }],
  fees: ["fees", "urgentP50Ms", { pricePeak: 1 }],
  settlement: ["settlement", "swapped", { halfDone: 0 }],
  namespaces: ["namespaces", "entries", { complete: true, bundlesSplit: 0 }],
  statements: ["statements", "proven", { proven: 2_000, outside: 2_000 }],
  blobs: ["blobs", "rebuilt", { void: 0 }],
  programs: ["programs", "calls", { conserved: true, failed: 0 }],
  channels: ["channels", "updates", { conserved: true }],
  rollups: ["rollup", "calls", { conserved: true }],
  validity: ["validity", "proofs", { conserved: true }],
  // Its first auction outlasts the run.
  hidden: ["hiddenBook", "", { conserved: true, void: 0 }],
};

t.test("TN38, TV4, TV6: after Ctrl-C every module reports its traffic, the roots are equal, and no check raises an alarm", async (t) => {
  const { exitCode, summary, stderr } = await runTestnet(
    ["--workload", "all", "--duration", "39", "--kill-one"],
    ({ type }, pid) => type === "caughtUp" && process.kill(-pid, "SIGINT"),
    { hasOwnGroup: true },
  );
  t.comment(stderr.slice(stderr.lastIndexOf("  final height")));
  t.equal(exitCode, 0, summary.failure?.message);
  t.match(summary, { stateRootsEqual: true, restarted: 1, reconciled: { invented: 0 }, memoryBytes: { length: 4 } });
  const held = summary.verdict.checks.flatMap(({ name, outcome }) => (outcome === "held" ? name : []));
  const { running = [], leftOut = {} } = summary.workload ?? {};
  t.strictSame(
    running,
    Object.keys(EXPECTED).filter((name) => !/^needs sealstone install/.test(leftOut[name] ?? "")),
  );
  for (const name of running) {
    const [field = "", figure = "", checks] = EXPECTED[name] ?? [];
    const found = (summary as unknown as Record<string, Record<string, unknown>>)[field];
    t.has(found, checks, name);
    if ("conserved" in checks) t.ok(held.includes(`${name}.conserved`), `${name}.conserved is held`);
    if (figure !== "")
      t.ok(
        figure.split(" ").some((each) => above0(found?.[each])),
        `${name} has ${figure}`,
      );
  }
});
