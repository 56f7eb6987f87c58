/** Withheld blocks and transactions among distant validators, and how the simulator draws and compares such chains. */

import t from "tap";
import { parse } from "yaml";
import { seedWithDistance } from "../../chaos/scenario/distance.ts";
import { expandEpochSeed, expandSeed } from "../../chaos/scenario/expand.ts";
import { parseScenario } from "../../chaos/scenario/schema.ts";
import { writeScenario } from "../../chaos/scenario/write.ts";
import { compareSpeed, distantBaselineOf, findSpeedViolation } from "../../chaos/speed/comparison.ts";
import { leastShareOf } from "../../chaos/speed/leader_shares.ts";
import { parseSimulateOptions } from "../../simulator/options.ts";
import { runScenario } from "../../simulator/run.ts";
import { atDistance, NODE_TIMEOUTS, scenarioOfSetup } from "../../simulator/speed/setup.ts";
import { withoutRelays } from "./no_relays.ts";

t.setTimeout(600_000);

/** Validator 3 withholds. With one distant validator, that is validator 0. */
function attacked(shape, rules, { hasSealing = false, faultsMs = 6_000, roundTripMs = 200 } = {}) {
  const near = scenarioOfSetup({ seed: 1, validators: 4, finality: "standard", hasSealing, hasBuilders: false });
  const { expectSpeed: _, ...chain } = atDistance(near, { shape, roundTripMs });
  const byzantine = [{ validator: 3, strategy: "scheduled", chance: 1, schedule: rules.map((rule) => ({ action: "withhold", ...rule })) }];
  return { ...chain, byzantine, application: hasSealing ? "ledger" : "null", phases: { ...chain.phases, faultsMs } };
}

function eventsOf(scenario, type, script = undefined) {
  const events = [];
  const { violation } = runScenario(scenario, { modules: [], script, observers: [(event) => event.type === type && events.push(event)] });
  if (violation !== undefined) throw new Error(violation.detail);
  return events;
}

const NO_BLOCKS = [{ kinds: ["proposal"], peers: [0] }];

t.test("LT4, UA9: a leader whose fetch of each parent takes longer than 2Δ keeps half of its share", async (t) => {
  const scenario = attacked("oneDistant", NO_BLOCKS, { faultsMs: 18_000 });
  const protocol = { ...scenario.protocol, deltaMsMin: 120, roundTripMs: 60, resendMs: 500 };
  const { violation, speed } = runScenario(
    { ...scenario, protocol, expectSpeed: { fromMs: 4_000 } },
    { modules: [], script: withoutRelays },
  );
  t.same([violation, speed.leader.validator], [undefined, 0]);
});

t.test("LT6, UA9: at 300 ms it keeps half of its share on a chain with the default deltaMsMin", async (t) => {
  const scenario = attacked("oneDistant", NO_BLOCKS, { faultsMs: 26_000, roundTripMs: 300 });
  const { violation, speed } = runScenario({ ...scenario, expectSpeed: { fromMs: 6_000 } }, { modules: [], script: withoutRelays });
  t.same([scenario.protocol.deltaMsMin, violation, speed.leader.validator], [50, undefined, 0]);
});

t.test("LT6: with settings for its distance, that leader keeps half of all its turns", async (t) => {
  const blocks = eventsOf(attacked("oneDistant", NO_BLOCKS, { faultsMs: 14_000 }), "finalized", withoutRelays)
    .filter(({ validator, atUs }) => validator === 1 && atUs > 4_000_000)
    .flatMap(({ blocks }) => blocks);
  const own = blocks.filter(({ header }) => header.proposer === 0);
  t.ok(own.length > blocks.length / 8, `${own.length} of ${blocks.length} blocks`);
});

/** With a node's default timeouts, validator 1 is 200 ms away from four others. Counts its blocks in four periods of LT3, and the copies
 *  of proposals that each validator gets. */
function runAtDefaults(byzantine) {
  const roundTripMs = [
    [4, 200],
    [200, 4],
  ];
  const { scenario } = parseScenario({
    version: 1,
    validators: 5,
    application: "null",
    protocol: { ...NODE_TIMEOUTS, heartbeatMs: 15, proposeDelayMs: 15 },
    topology: { type: "regions", regions: ["near", "far", "near", "near", "near"], matrix: { regions: ["near", "far"], roundTripMs } },
    workload: { clients: 0 },
    byzantine,
    phases: { faultsMs: 13_000 },
  });
  const [views, relayedTo] = [[], new Set()];
  function observe({ type, validator, blocks, message, from, to }) {
    if (type === "finalized" && validator === 2) views.push(...blocks.flatMap(({ header }) => (header.proposer === 1 ? header.view : [])));
    if (type === "delivered" && message.type === "proposal" && message.proposal.header.proposer !== from) relayedTo.add(to);
  }
  const { violation } = runScenario(scenario, { modules: [], observers: [observe] });
  return { violation, blocks: views.filter((view) => view >= 80 && view < 400).length, relayedTo: [...relayedTo] };
}

t.test("LT8: withheld proposals cost a distant leader none of the two blocks that its budget allows in a period", async (t) => {
  const schedule = [{ action: "withhold", kinds: "proposal", peers: [1] }];
  const expected = { violation: undefined, blocks: 8, relayedTo: [1] };
  t.same(runAtDefaults([]), expected);
  t.same(runAtDefaults([{ validator: 0, strategy: "scheduled", schedule }]), expected);
});

t.test("LT7: transactions that only one validator was given cost no view a second round trip", async (t) => {
  for (const peers of [
    [0, 2],
    [1, 2],
  ]) {
    const rules = [{ kinds: ["transactions"], peers, as: "follower" }, { kinds: ["list", "vote"] }];
    const entries = eventsOf(attacked("allApart", rules, { hasSealing: true, faultsMs: 14_000 }), "enteredView").filter(
      ({ validator, atUs }) => validator === 1 && atUs > 6_000_000 && atUs < 14_000_000,
    );
    const viewsMs = entries.slice(1).map(({ atUs }, before) => (atUs - entries[before].atUs) / 1_000);
    t.ok(viewsMs.length > 20);
    t.same(
      viewsMs.filter((ms) => ms > 350),
      [],
    );
  }
});

t.test("SIM11: a connection carries nothing for eight round trips, also after a reset", async (t) => {
  const { faults } = parseScenario({ version: 1, faults: [{ type: "reset", from: 0, to: 1, at: 3_000 }] }).scenario;
  const times = eventsOf({ ...attacked("allApart", NO_BLOCKS), faults }, "delivered")
    .filter(({ from, to }) => from === 0 && to === 1)
    .map(({ atUs }) => Math.floor(atUs / 100_000) * 100);
  t.same([times[0], times.find((ms) => ms >= 3_000)], [1_700, 4_700]);
});

t.test("UA9: half of a share passes and less fails; Byzantine leaders and those with few blocks are not compared", async (t) => {
  const speed = { blocksPerSecond: 1, transactionsPerSecond: 1 };
  function violationOf(blocks) {
    const leader = leastShareOf({ byzantine: [{ validator: 3 }] }, { attacked: [blocks, 50 - blocks, 0, 0], calm: [40, 30, 4, 26] });
    return findSpeedViolation(compareSpeed({ attacked: speed, baseline: speed, leader }), 0);
  }
  t.equal(violationOf(10), undefined);
  t.match(violationOf(9), { detail: /honest validator 0 kept less than half of its share/ });
});

t.test("UA10: the baseline moves only the attackers, and no further than the longest round trip", async (t) => {
  t.same(distantBaselineOf(attacked("oneDistant", NO_BLOCKS)).topology.matrix.roundTripMs[1], [200, 2, 2, 200]);
  t.equal(distantBaselineOf(attacked("allApart", NO_BLOCKS)), undefined);
  t.throws(() => parseSimulateOptions(["--search", "--topologies", "far"]), /takes all, near or distant/);
});

t.test("SC14: the first 50 seeds stay, later ones are moved apart, and their files read back", async (t) => {
  const drawn = Array.from({ length: 100 }, (_, seed) => (seed % 2 === 0 ? expandSeed : expandEpochSeed)(seed));
  const moved = drawn.map(seedWithDistance).filter((scenario) => !drawn.includes(scenario));
  t.ok(moved.length >= 8 && moved.every(({ seed }) => seed > 50));
  for (const scenario of moved) t.same(parseScenario(parse(writeScenario(scenario))), { ok: true, scenario });
});
