/** What scenarios come to on real processes, and what is refused before any of them starts. */

import t from "tap";
import { on, scenario } from "../../../chaos/scenario/build.ts";
import { DEFAULT_MEMBERS, DEFAULT_SEALING } from "../../../chaos/scenario/defaults.ts";
import type { Scenario } from "../../../chaos/scenario/manifest.ts";
import { SMALL_MATRIX } from "../../../chaos/scenario/small_matrix.ts";
import { checkCommand } from "../../../testnet/control/commands.ts";
import { topologyPart } from "../../../testnet/scenarios/parts/topology.ts";
import { type ProcessPlan, planProcesses } from "../../../testnet/scenarios/plan.ts";
import { findScenario, modules } from "../../support/simulator.ts";

const WORKLOAD = { perSecond: 20, mix: { transfer: 1 } };
const quiet = (change: Partial<Scenario> = {}): Scenario => ({
  ...scenario("quiet", { validators: 4, workload: WORKLOAD }).build(),
  ...change,
});

function planOf(given: Scenario): ProcessPlan {
  const result = planProcesses(given, modules);
  if (!result.ok) throw new Error(result.obstacles.join("; "));
  return result.plan;
}

t.test("planProcesses: real nodes get the distances of state sync only from a scenario that has them", async (t) => {
  const stateSync = { commonHeightsApart: 32, joiningLead: 64 };
  t.same(planOf(quiet({ protocol: { ...quiet().protocol, ...stateSync } })).chaos.stateSync, stateSync);
  t.equal(planOf(quiet()).chaos.stateSync, undefined);
  const protocol = { ...quiet().protocol, ...stateSync, prunes: true, snapshotBlocks: 32 };
  t.same(planOf(quiet({ protocol })).chaos.stateSync, { ...stateSync, prunes: true });
  t.throws(() => planOf(quiet({ protocol: { ...protocol, snapshotBlocks: 8 } })), /protocol: snapshotBlocks/);
});

t.test("planProcesses: faults, begun and ended by the commands of a live testnet, over at the heal at the latest", async (t) => {
  const given = quiet({
    faults: [
      { when: { on: "time", atMs: 2_000 }, action: { type: "crash", validator: 1, unsynced: "kept" } },
      {
        when: { on: "time", atMs: 500 },
        action: {
          type: "partition",
          groups: [
            [0, 1],
            [2, 3],
          ],
        },
        forMs: 700,
      },
      { when: { on: "time", atMs: 0 }, action: { type: "lateStart", validator: 3 }, forMs: 900 },
      { when: { on: "time", atMs: 1_000 }, action: { type: "upgrade", validator: 0 } },
    ],
  });
  const plan = planOf(given);
  t.match(plan, { validators: 4, chaos: { late: [3] }, healMs: given.phases.faultsMs });
  t.match(plan.faults, [
    { when: { atMs: 2_000 }, process: 1, begin: [{ act: "kill", validator: 1 }], end: [{ act: "restart", validator: 1 }] },
    {
      lastsMs: 700,
      process: undefined,
      begin: [{ type: "fault", actions: [{ type: "partition" }] }],
      end: [{ type: "fault", actions: { length: 0 } }],
    },
    { lastsMs: 900, begin: { length: 0 }, end: [{ type: "process", act: "restart", validator: 3 }] },
    { lastsMs: 200, begin: [{ act: "stop", validator: 0 }], end: [{ act: "restart", validator: 0 }] },
  ]);
  const commands = [...plan.chaos.begin, ...plan.faults.flatMap(({ begin, end }) => [...begin, ...end])];
  for (const command of commands) t.same(checkCommand(command, 4), command);
});

t.test("planProcesses: the chain has the scenario's weights, and its clients own what they need", async (t) => {
  const { chain } = planOf(quiet({ weights: [4, 3, 3, 2], protocol: { ...quiet().protocol, deltaMsMax: 1_234 } })).chaos;
  t.match(chain, { weights: [4, 3, 3, 2], parameters: { deltaMsMax: 1_234, sealingSuite: 0 } });
  t.ok((chain?.balances.length ?? 0) > 0);
  t.equal(planOf(quiet({ sealing: DEFAULT_SEALING })).chaos.chain?.parameters.sealingSuite, 1);
});

t.test("planProcesses: regions, half the round trip each way and the jitter on top", async (t) => {
  const regions = ["north", "west", "east", "far"];
  const distant = quiet({ topology: { type: "regions", regions, matrix: SMALL_MATRIX, jitter: 0.5 } });
  const { begin, distances } = planOf(distant).chaos;
  t.strictSame({ begin, distances }, { begin: [], distances: distant.topology }, "the relay delays, and nothing is delayed twice");
  const withMembers = { ...distant, members: { ...DEFAULT_MEMBERS, seats: 4 } };
  t.strictSame(topologyPart.chaos?.(withMembers), {});
  const topology = topologyPart.setup?.(withMembers) ?? [];
  t.equal(topology.length, 4);
  t.match(topology[0], { slot: "topology from 0", actions: [{ from: [0], to: [1], extraDelayMs: [12, 18] }, { to: [2] }, { to: [3] }] });
  for (const command of topology) t.same(checkCommand(command, 4), command);
});

t.test("planProcesses: what faults wait for, for the validators to look out for; strategies from the start", async (t) => {
  const when = on.afterSave(1, "vote");
  const given = quiet({
    faults: [{ when, action: { type: "crash", validator: 1, unsynced: "lost" }, forMs: 200 }],
    byzantine: [{ validator: 0, strategy: "silentLeader", chance: 1 }],
  });
  const { watches, begin } = planOf(given).chaos;
  t.same(watches, [{ fault: 0, when }]);
  const role = { type: "byzantine", validator: 0, strategy: "silentLeader" };
  t.match(
    begin.find(({ slot }) => slot === "byzantine 0"),
    { actions: [role] },
  );
  for (const command of begin) t.same(checkCommand(command, 4), command);
});

t.test("planProcesses: a kill with its defaults is a plain kill, and a torn one also damages the store", async (t) => {
  const given = scenario("kills").crash(1, { atMs: 1, forMs: 100 }).crash(2, { atMs: 1, unsynced: "torn" }).build();
  const kill = { type: "process", act: "kill" };
  t.strictSame(
    planOf(given).faults.map(({ begin }) => begin),
    [[{ ...kill, validator: 1 }], [{ ...kill, validator: 2, isTorn: true }]],
  );
});

const REFUSED: readonly (readonly [string, Scenario, RegExp])[] = [
  [
    "a clock that drifts",
    quiet({ faults: [{ when: { on: "time", atMs: 1 }, action: { type: "clockDrift", validator: 1, partsPerMillion: 9 } }] }),
    /^faults\[0\]: clockDrift/,
  ],
  ["a strategy", quiet({ byzantine: [{ validator: 0, strategy: "keygenCheating", chance: 1 }] }), /^byzantine\[0\].*keygenCheating/],
  ["too many clients", quiet({ workload: { ...quiet().workload, perSecond: 9_000 } }), /^workload: /],
  ["nodes that open lanes in their own way", quiet({ sealing: { ...DEFAULT_SEALING, openMs: 7 } }), /^sealing: openMs: /],
  [
    "too few at the start",
    quiet({ faults: [0, 1].map((validator) => ({ when: { on: "time", atMs: 0 }, action: { type: "lateStart", validator } })) }),
    /^faults: .* no first final block/,
  ],
  ["a slow disk for all", quiet({ protocol: { ...quiet().protocol, syncMs: [50, 60] } }), /^protocol: syncMs: /],
  [
    "killed while paused",
    quiet({
      faults: [
        { when: { on: "time", atMs: 100 }, action: { type: "pause", validator: 1 }, forMs: 500 },
        { when: { on: "time", atMs: 300 }, action: { type: "crash", validator: 1, unsynced: "kept" }, forMs: 500 },
      ],
    }),
    /^faults\[1\]: validator 1 is not running then, because of faults\[0\]/,
  ],
];

t.test("TN10: planProcesses: what real processes cannot do, named by its place in the scenario", async (t) => {
  for (const [name, given, message] of REFUSED) {
    const result = planProcesses(given, modules);
    t.match(result, { ok: false }, name);
    t.ok(!result.ok && result.obstacles.some((obstacle) => message.test(obstacle)), `${name}: ${JSON.stringify(result)}`);
  }
});

t.test("planProcesses: a scenario that a name stands for, planned; another one, refused with all reasons at once", async (t) => {
  const halves = findScenario("halves");
  if (!halves.ok) throw new Error("it is there");
  t.equal(planProcesses(halves.scenario, modules).ok, true);
  const faults = quiet({ faults: [{ when: on.time(1), action: { type: "clockDrift", validator: 1, partsPerMillion: 9 } }] });
  const refused = planProcesses({ ...faults, sealing: { ...DEFAULT_SEALING, openMs: 7 } }, modules);
  t.equal(refused.ok ? 0 : refused.obstacles.length, 2);
});

t.test("planProcesses: connections that break are led through the relay; reset and halfOpen are over at once, freeze ends", async (t) => {
  const read = findScenario("dead_connections");
  if (!read.ok) throw new Error("it is a scenario");
  const [frozen, lost] = read.scenario.faults;
  const reset = { when: { on: "time", atMs: 9 }, action: { type: "reset", from: [0], to: [1] } } as const;
  const plan = planOf({ ...read.scenario, faults: [reset, lost, frozen].flatMap((fault) => fault ?? []) });
  t.match(plan, {
    chaos: { breaksConnections: true },
    faults: [
      { when: { atMs: 9 }, lastsMs: 0, begin: [{ act: "reset" }], end: { length: 0 } },
      { lastsMs: 0, begin: [{ act: "halfOpen", ways: [{ from: [3], to: [0, 1, 2] }] }], end: { length: 0 } },
      { lastsMs: 8_000, begin: [{ act: "freeze" }], end: [{ act: "thaw" }] },
    ],
  });
  t.equal(plan.faults[2]?.begin.map((command) => "label" in command && command.label).join(), "faults[2] freeze(3>0,1,2)@1000ms+8000ms");
  for (const { begin, end } of plan.faults) for (const command of [...begin, ...end]) t.same(checkCommand(command, 4), command);
  t.equal(planOf(quiet()).chaos.breaksConnections, undefined);
});
