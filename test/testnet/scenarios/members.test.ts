/** Chaos scenarios whose validator set changes, without starting a process: their plans, and the set that is read from trace events. The
 *  gate runs `members_partition` on real processes. */

import t from "tap";
import type { FaultAction, Scenario } from "../../../chaos/scenario/manifest.ts";
import { readScenario } from "../../../cli/chaos/cases.ts";
import { clusterMismatch } from "../../../cli/chaos/soak_mistakes.ts";
import { planProcesses } from "../../../testnet/scenarios/plan.ts";
import { createPresentSet } from "../../../testnet/scenarios/present_set.ts";
import { createGoOnCheck } from "../../../testnet/scenarios/whole_quorum.ts";
import { createFixture, modules, runScenario } from "../../support/simulator.ts";

const SCENARIO = readScenario("members_partition", modules);

t.test("planProcesses: with members, the first nodes are the validators of genesis", async (t) => {
  for (const name of ["members_partition_sealed", "members_halves", "members_restarts"])
    t.ok(planProcesses(readScenario(name, modules), modules).ok, name);
  const result = planProcesses(SCENARIO, modules);
  const chain = result.ok ? result.plan.chaos.chain : undefined;
  t.strictSame([chain?.weights, chain?.members?.seats, chain?.members?.seeds.length], [[1, 1, 1, 1, 0, 0], 4, 6]);
  const { members: _, ...fixed } = SCENARIO;
  t.match(clusterMismatch([SCENARIO, fixed]), /need different clusters/);
});

t.test("TN10: planProcesses: with members, what real processes cannot do is named", async (t) => {
  const obstaclesOf = (change: Partial<Scenario>): string => {
    const result = planProcesses({ ...SCENARIO, ...change }, modules);
    return result.ok ? "" : result.obstacles.join("\n");
  };
  const withFaults = (...actions: readonly FaultAction[]): string =>
    obstaclesOf({ faults: actions.map((action) => ({ when: { on: "time", atMs: 0 }, action, forMs: 500 })) });
  const late = (validator: number): FaultAction => ({ type: "lateStart", validator });
  t.match(withFaults(late(4)), /^faults\[0\]: a request names the store of 4/);
  t.match(withFaults(late(5)), /^faults\[0\]: a request names the store of 5/);
  t.equal(withFaults(late(1)), "");
  t.match(withFaults(late(2), late(3)), /there is no first final block/);
  t.match(withFaults({ type: "reset", from: [0], to: [4] }), /^faults\[0\]: reset reaches only connections between validators of genesis/);
  t.equal(withFaults({ type: "reset", from: [0], to: [3] }), "");
  const [role] = readScenario("equivocating_leader", modules).byzantine;
  const byzantineOf = (validator: number) => ({ byzantine: role === undefined ? [] : [{ ...role, validator }] });
  t.match(obstaclesOf(byzantineOf(4)), /^byzantine\[0\].validator: /);
  t.equal(obstaclesOf(byzantineOf(3)), "");
});

for (const name of ["members_partition", "members_partition_sealed"]) {
  t.test(
    `createPresentSet: in ${name}, all changes come about during the partition, and the node that is cut off learns of them after it`,
    async (t) => {
      const scenario = readScenario(name, modules);
      let isCut = false;
      const changes: { readonly isCut: boolean; readonly hasFinalized: boolean; readonly isKnownToNode0: boolean }[] = [];
      const present = createPresentSet(scenario, {
        keys: createFixture(scenario, "fast").storeKeys,
        onChange: () => void changes.push({ isCut, hasFinalized: present.hasFinalized, isKnownToNode0: present.isKnownAmong([0]) }),
      });
      t.strictSame(present.weights, [1, 1, 1, 1, 0, 0]);
      let isKnownAtHeal: readonly boolean[] = [];
      const { violation } = runScenario(scenario, {
        observers: [
          present.observe,
          (event) => {
            if (event.type !== "fault") return;
            isCut = event.edge === "begin";
            isKnownAtHeal = [0, 4].map((node) => present.isKnownAmong([node]));
          },
        ],
      });
      t.equal(violation, undefined);
      t.ok(changes.length >= 2);
      t.strictSame(
        changes,
        changes.map(() => ({ isCut: true, hasFinalized: false, isKnownToNode0: false })),
      );
      t.strictSame(isKnownAtHeal, [false, true]);
      t.strictSame([present.weights, present.hasFinalized, present.isKnownAmong([0])], [[0, 0, 1, 1, 1, 1], true, true]);
    },
  );
}

t.test("createGoOnCheck: a quorum of the present set owes blocks only if one of its nodes knows that set", async (t) => {
  const view = { states: ["killed", "killed", "up", "up", "up"], weights: [0, 1, 1, 1, 1], faults: [] } as const;
  for (const knows of [true, false]) {
    const check = createGoOnCheck({ stillMsMax: 1_000, settleMsMax: 5_000 }, () => knows);
    for (const [finalHeight, nowMs] of [
      [1, 0],
      [2, 100],
      [2, 5_000],
    ] as const)
      check.observe({ ...view, finalHeight }, nowMs);
    t.equal(check.findings.length, knows ? 1 : 0);
  }
});
