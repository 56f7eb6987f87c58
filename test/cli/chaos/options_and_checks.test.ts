/** The command line of `npm run chaos`, and what a run on real processes is checked by. */

import t from "tap";
import { createRecovery } from "../../../chaos/report/summary/recovery.ts";
import { parseChaosOptions } from "../../../cli/chaos/options.ts";
import { createPartitionCheck } from "../../../testnet/scenarios/partition_check.ts";

const parse = (...args: readonly string[]) => parseChaosOptions(args, "node");

t.test("parseChaosOptions: defaults, several scenarios, and each option", async (t) => {
  t.match(parse("--scenario", "halves"), {
    options: {
      scenarios: ["halves"],
      driver: "process",
      seed: undefined,
      runtime: "node",
      junitFile: undefined,
      reportFile: undefined,
      json: false,
    },
  });
  const all = parse(
    "--scenario",
    "a",
    "--scenario",
    "b.yaml",
    "--driver",
    "simulated",
    "--seed",
    "7",
    "--junit",
    "x.xml",
    "--report",
    "x.html",
    "--json",
  );
  t.match(all, {
    options: { scenarios: ["a", "b.yaml"], driver: "simulated", seed: 7, junitFile: "x.xml", reportFile: "x.html", json: true },
  });
  t.same(parse("--list", "--json"), { type: "list", json: true, all: false });
  t.same(parse("--list", "--all"), { type: "list", json: false, all: true });
  t.same(parse("--schema"), { type: "schema" });
  t.match(parse("--soak", "--minutes", "90s"), { options: { soak: { lastsMs: 90_000 } } });
  t.same(parse("--help"), { type: "help" });
  t.match(parse("--soak"), { options: { scenarios: { length: 0 }, soak: { lastsMs: 1_800_000, validators: 4 } } });
  t.match(parse("--soak", "--minutes", "2", "--validators", "7"), { options: { soak: { lastsMs: 120_000, validators: 7 } } });
});

t.test("parseChaosOptions: mistakes, each with what is allowed", async (t) => {
  const refused: readonly (readonly [readonly string[], RegExp])[] = [
    [[], /--scenario is needed/],
    [["--scenario", "halves", "--list"], /exclude each other/],
    [["--scenario", "halves", "--driver", "real"], /--driver must be one of process, simulated/],
    [["--scenario", "halves", "--seed", "-1"], /--seed/],
    [["--scenario", "halves", "--seed", "4294967296"], /--seed takes a whole number from 0 to 4294967295/],
    [["--scenario", "halves", "--driver", "simulated", "--runtime", "deno"], /--runtime goes with --driver process/],
    [["halves"], /is no command or option/],
    [["--scenario", "halves", "--minutes", "2"], /--minutes goes with --soak/],
    [["--soak", "--minutes", "0"], /--minutes must be a duration from 1m to 1h/],
    [["--all"], /--all goes with --list/],
    [["--list", "--seed", "3"], /--list and --seed exclude each other/],
    [["--schema", "--report", "run.html"], /give it alone/],
    [["--schema", "--scenario", "halves"], /give it alone/],
    [["--soak", "--scenario", "halves", "--validators", "7"], /--validators goes with drawn faults/],
  ];
  for (const [args, message] of refused) t.throws(() => parse(...args), { code: "usage", message });
});

t.test("createRecovery: from the end of the last fault in force to the next final block, the longest counts", async (t) => {
  const recovery = createRecovery();
  recovery.observe(5, 0);
  recovery.begin(0);
  recovery.begin(0);
  recovery.end(100);
  recovery.observe(6, 150);
  t.equal(recovery.longestMs, undefined, "one fault is still in force");
  recovery.end(200);
  recovery.observe(6, 250);
  t.equal(recovery.isOver, false);
  recovery.observe(7, 500);
  t.equal(recovery.longestMs, 300);
  recovery.begin(900);
  recovery.end(1_000);
  recovery.observe(8, 1_010);
  recovery.require(2_000);
  t.match(recovery, { isOver: true, longestMs: 300 });
  recovery.begin(2_000);
  recovery.end(3_000);
  recovery.begin(9_000);
  t.equal(recovery.longestMs, 6_000, "CF15: a wait that the next fault interrupts");
});

t.test("createPartitionCheck: a new final block without a quorum, found after the grace, and never where there is a quorum", async (t) => {
  const check = createPartitionCheck(1_000);
  const observe = (canDecide: boolean, finalHeight: number, nowMs: number, state: "killed" | "up" = "killed"): void =>
    check.observe({ canDecide, finalHeight, validators: [{ state, finalHeight: null }] }, nowMs);
  observe(false, 5, 0);
  observe(false, 6, 900);
  observe(false, 6, 3_000);
  observe(false, 7, 3_050, "up");
  observe(true, 8, 3_100);
  observe(false, 9, 3_200);
  t.same(check.findings, [], "who comes back may show what was final before");
  observe(false, 10, 4_300);
  t.match(check.findings, [{ invariant: "noProgressWhenCut", kind: "safety", detail: /^height 10 became final 1100 ms after/ }]);
  const slow = createPartitionCheck(1_000);
  const answer = (finalHeight: number, nowMs: number, shown: number | null): void =>
    slow.observe({ canDecide: false, finalHeight, validators: [{ state: "up", finalHeight: shown }] }, nowMs);
  answer(5, 0, null);
  answer(6, 3_000, 6);
  t.same(slow.findings, [], "nor is one that answers late to blame");
  answer(6, 3_500, null);
  answer(7, 4_100, 7);
  t.match(slow.findings, [{ detail: /^height 7 became final 1100 ms after/ }]);
});
