/** What `chaos --kernel` plans, refuses and finds missing. Nothing here needs Linux or root. */

import t from "tap";
import type { Scenario } from "../../../chaos/scenario/manifest.ts";
import { parseScenario } from "../../../chaos/scenario/schema.ts";
import { writeFault } from "../../../chaos/scenario/write_fault.ts";
import { readCases } from "../../../cli/chaos/cases.ts";
import { parseChaosOptions } from "../../../cli/chaos/options.ts";
import { ScenarioError } from "../../../simulator/run.ts";
import { pairsOf } from "../../../testnet/kernel/hosts.ts";
import { findMissing, type Machine, requireKernel } from "../../../testnet/kernel/requirements.ts";
import { planProcesses } from "../../../testnet/scenarios/plan.ts";
import { modules, runScenario } from "../../support/simulator.ts";

const scenarioOf = (...faults: readonly object[]): Scenario =>
  (parseScenario({ version: 1, faults }) as { readonly scenario: Scenario }).scenario;
const planOf = (...faults: readonly object[]) => planProcesses(scenarioOf(...faults), [], { isKernel: true });

function casesOf(line: string) {
  const parsed = parseChaosOptions(line.split(" "), "node");
  if (parsed.type !== "run") throw new Error("these run something");
  return readCases({ ...parsed.options, modules, chosen: [] });
}

const LINK = { from: 0, to: 1 };

t.test("KN4: the kernel makes what acts on all packets or sockets, and the other faults stay as they are", async (t) => {
  const rows: readonly (readonly [object, object | undefined])[] = [
    [
      { type: "partition", groups: [[0], [1, 2, 3]] },
      { type: "drop", chance: 1 },
    ],
    ...["cut", "freeze"].map(
      (type) =>
        [
          { type, ...LINK },
          { type: "drop", chance: 1 },
        ] as const,
    ),
    [
      { type: "drop", ...LINK, chance: "30%" },
      { type: "drop", chance: 0.3 },
    ],
    ...["reset", "halfOpen"].map((type) => [{ type, ...LINK }, { type }] as const),
    [
      { type: "powerCut", validator: 2 },
      { type: "isolate", node: 2 },
    ],
    [
      { type: "deadName", validator: 2 },
      { type: "deadName", node: 2 },
    ],
    [{ type: "drop", ...LINK, chance: "30%", kinds: "vote" }, undefined],
    [{ type: "link", ...LINK, loss: 0.3, duplicate: 0.1 }, undefined],
    [{ type: "stall", ...LINK }, undefined],
    [{ type: "kill", validator: 2 }, undefined],
  ];
  for (const [fault, action] of rows) {
    const planned = planOf(fault);
    const first = planned.ok ? planned.plan.faults[0]?.begin[0] : undefined;
    t.match(first, action === undefined ? { type: /^(fault|process)$/ } : { type: "kernel", action }, JSON.stringify(fault));
  }
});

t.test("KN4: pairsOf: a partition spares those who share a group, and isolates a node in none", async (t) => {
  const text = (links: Parameters<typeof pairsOf>[0]): string =>
    pairsOf(links, [0, 1, 2])
      .map(({ from, to }) => `${from}>${to}`)
      .join(" ");
  t.equal(text({ groups: [[0, 1]] }), "0>2 1>2 2>0 2>1");
  t.equal(text({ groups: [0, 2].map((end) => [end, 1]) }), "0>2 2>0");
  t.equal(text({ from: [0, 1], to: [1] }), "0>1");
});

t.test("KN5: a power cut and a dead name are written as they were read, and need --kernel", async (t) => {
  for (const type of ["powerCut", "deadName"]) {
    const scenario = scenarioOf({ type, validator: 1 });
    t.same(JSON.parse(JSON.stringify(scenario.faults.map((fault) => writeFault(fault, 4)))), [{ type, validator: 1 }]);
    t.same(planProcesses(scenario, []), { ok: false, obstacles: [`faults[0]: ${type} needs --kernel`] });
  }
  t.match(scenarioOf({ type: "powerCut", validator: 1 }).faults, [{ action: { type: "crash", unsynced: "lost" } }]);
  t.throws(() => runScenario(scenarioOf({ type: "deadName", validator: 1 })), ScenarioError);
});

t.test("TN10: --kernel refuses a start on a disk that may be full", async (t) => {
  const full = { type: "diskFull", validator: 1, at: "1s", for: "2s" };
  const refused = { ok: false, obstacles: ["faults[1]: its validator cannot start while faults[0] may fill the disk"] };
  t.same(planOf(full, { type: "kill", validator: 1, for: "2s" }), refused);
  t.same(planOf(full, { type: "restart", validator: "leader", at: "2s" }), refused);
  t.same(planOf(full, { type: "kill", validator: 1, when: { on: "height", height: 9 }, for: "1s" }), refused);
  t.ok(planOf(full, { type: "kill", validator: 1, at: "2s", for: "2s" }).ok, "it starts later");
  t.ok(planOf(full, { type: "kill", validator: 2, for: "2s" }).ok, "another validator");
});

t.test("TN10: --kernel is used or refused", async (t) => {
  t.match(casesOf("--kernel --scenario power_cut --scenario dead_name"), [{ replayCommand: / --kernel/ }, { plan: { ok: true } }]);
  t.match(casesOf("--kernel --soak --minutes 1 --seed 5"), [{ replayCommand: / --kernel/, plan: { ok: true } }]);
  const refused = {
    "--kernel --scenario halves --driver simulated": /--kernel goes with a run on real processes/,
    "--kernel --list": /--kernel goes with a run on real processes/,
    "--kernel --schema": /--kernel goes with a run on real processes/,
    "--kernel --scenario one_key_twice": /--kernel runs only scenario files/,
    "--kernel --scenario relayers": /clusters: --kernel runs one cluster/,
    "--kernel --scenario clocks_apart": /clockDrift exists only in the simulator/,
    "--scenario power_cut": /faults\[0\]: powerCut needs --kernel/,
    "--scenario dead_name --driver simulated": /faults\[0\]: deadName needs chaos --kernel/,
  };
  for (const [line, message] of Object.entries(refused)) t.throws(() => casesOf(line), { code: "usage", message }, line);
});

t.test("KN3: each thing that is missing is named, with what to do", async (t) => {
  const whole: Machine = { platform: "linux", hasProgram: () => true, tryNamespaces() {}, tryLoopDevices() {} };
  const deny = (): never => {
    throw new Error("Operation not permitted");
  };
  const lacking = (...names: readonly string[]) => ({ hasProgram: (name: string) => !names.includes(name) });
  const rows: readonly (readonly [Partial<Machine>, readonly RegExp[]])[] = [
    [{}, []],
    [{ platform: "darwin", hasProgram: () => false }, [/^Linux: this is darwin/]],
    [lacking("nft", "mkfs.ext4"), [/nft, .* its package is nftables/, /mkfs.ext4, .* its package is e2fsprogs/]],
    [{ ...lacking("ip"), tryNamespaces: deny }, [/ip, .* its package is iproute2/]],
    [{ tryNamespaces: deny }, [/namespaces: run it as root.*Operation not permitted/]],
    [{ tryLoopDevices: deny }, [/^loop devices/]],
  ];
  for (const [change, lines] of rows) {
    const missing = findMissing({ ...whole, ...change });
    t.match([missing.length, ...missing], [lines.length, ...lines]);
  }
  t.throws(() => requireKernel({ ...whole, ...lacking("nft") }), { code: "environment", message: /^--kernel needs\n {2}the program nft/ });
});
