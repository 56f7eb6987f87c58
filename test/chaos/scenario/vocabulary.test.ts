/** One vocabulary: a fault means the same in a scenario file, on the command line and in code, and in every former spelling. */

import t from "tap";
import type { FaultInput } from "../../../chaos/faults/index.ts";
import type { Scenario } from "../../../chaos/scenario/manifest.ts";
import { mistakesText, readScenario } from "../../../chaos/scenario/read.ts";
import type { LiveCommand } from "../../../testnet/control/commands.ts";
import { FAULT_COMMANDS } from "../../../testnet/control/fault_commands.ts";
import { isLiveCommand } from "../../../testnet/control/names.ts";
import { commandOf } from "../../../testnet/control/words.ts";
import { endOf, liveCommandOf } from "../../../testnet/faults/live_command.ts";

const read = (text: string) => readScenario(`version: 1\n${text}`, { format: "yaml" });

function scenarioOf(text: string): Scenario {
  const result = read(text);
  if (!result.ok) throw new Error(mistakesText(result.mistakes));
  return result.scenario;
}

const actionsIn = (fault: unknown) => scenarioOf(`faults: [${JSON.stringify(fault)}]`).faults.map(({ action }) => action);
const typed = (line: string): LiveCommand => commandOf(line.split(" "), { validators: 4, kinds: [] });
const unlabelled = (command: LiveCommand): object => ({ ...command, label: "" });

const ONE_WAY = { from: 0, to: 3 };
const BOTH_WAYS = { ...ONE_WAY, bothWays: true };

/** The command line, the same fault as an object, and its action as scenario files of earlier releases spell it. */
const FAULTS: readonly (readonly [string, FaultInput, string])[] = [
  ["partition 0,1/2", { type: "partition", groups: [[0, 1], [2]] }, "type: partition, groups: [[0, 1], [2]]"],
  ["cut 0:3", { type: "cut", ...ONE_WAY }, "type: cut, from: [0], to: [3]"],
  ["delay 0-3 1.1s", { type: "delay", ...BOTH_WAYS, by: "1100ms" }, "type: link, from: [0], to: [3], extraDelayMs: [1100, 1100]"],
  [
    "delay 0:all 1s..1m",
    { type: "delay", from: 0, to: "all", by: [1_000, "60s"] },
    "type: link, from: [0], to: [0, 1, 2, 3], extraDelayMs: [1000, 60000]",
  ],
  [
    "drop 0:3 30% kinds=vote",
    { type: "drop", ...ONE_WAY, chance: 0.3, kinds: "vote" },
    "type: link, from: [0], to: [3], loss: 0.3, kinds: [vote]",
  ],
  ["duplicate from=0 to=3 chance=0.07", { type: "duplicate", ...ONE_WAY, chance: "7%" }, "type: link, from: [0], to: [3], duplicate: 0.07"],
  [
    "reorder 0:3 20% 100",
    { type: "reorder", ...ONE_WAY, chance: "20%", by: "0.1s" },
    "type: link, from: [0], to: [3], reorder: 0.2, reorderMs: 100",
  ],
  [
    "bandwidth 0:3 1.5kB",
    { type: "bandwidth", ...ONE_WAY, bytesPerSecond: "1500B" },
    "type: bandwidth, from: [0], to: [3], bytesPerSecond: 1500",
  ],
  ["stall 0:3", { type: "stall", ...ONE_WAY }, "type: stall, from: [0], to: [3]"],
  ["reset 0-3", { type: "reset", ...BOTH_WAYS }, "type: reset, from: [0], to: [3]"],
  ["halfOpen 0:3", { type: "halfOpen", ...ONE_WAY }, "type: halfOpen, from: [0], to: [3]"],
  ["freeze 0:3", { type: "freeze", ...ONE_WAY }, "type: freeze, from: [0], to: [3]"],
  ["kill 2", { type: "kill", validator: 2 }, "type: crash, validator: 2"],
  ["kill 2 unsynced=torn", { type: "kill", validator: 2, unsynced: "torn" }, "type: crash, validator: 2, unsynced: torn"],
  ["stop 2", { type: "stop", validator: 2 }, "type: upgrade, validator: 2"],
  ["restart 2", { type: "restart", validator: 2 }, "type: upgrade, validator: 2"],
  ["clockSkew 2 by=-5s", { type: "clockSkew", validator: 2, by: -5_000 }, "type: clockSkew, validator: 2, offsetMs: -5000"],
  ["slowDisk 2 200ms", { type: "slowDisk", validator: 2, by: 200 }, "type: slowDisk, validator: 2, syncMs: [200, 200]"],
  [
    "diskError 2 operation=read once=true",
    { type: "diskError", validator: 2, operation: "read", once: true },
    "type: diskError, validator: 2, operation: read, once: true",
  ],
  ["rollback 2 saves=20", { type: "rollback", validator: 2, saves: 20 }, "type: rollback, validator: 2, saves: 20"],
  ...(["pause", "diskFull", "wipe", "bitFlip", "truncate"] as const).map(
    (type) => [`${type} 2`, { type, validator: 2 }, `type: ${type}, validator: 2`] as const,
  ),
];

t.test("SC8: every fault: the command line, code, a scenario file and its former spelling agree", async (t) => {
  for (const [line, fault, former] of FAULTS) {
    const command = liveCommandOf(fault, 4);
    t.strictSame(unlabelled(typed(line)), unlabelled(command), line);
    t.strictSame(
      actionsIn(fault)[0],
      scenarioOf(`faults: [{ when: { on: time, atMs: 0 }, action: { ${former} } }]`).faults[0]?.action,
      former,
    );
    if (command.type === "fault") t.strictSame(command.actions, actionsIn(fault), `${line}: the testnet gets the scenario's actions`);
    if ("label" in command && !("kinds" in fault)) t.strictSame(typed(command.label), command, `${command.label}: its label can be typed`);
  }
  t.same(new Set([...FAULTS.map(([, { type }]) => type), "byzantine"]), new Set(Object.keys(FAULT_COMMANDS)), "no fault is left out");
});

t.test("byzantine: the same strategies and fields everywhere, in any spelling", async (t) => {
  const roles = ["equivocatingLeader", "doubleVote"].map((strategy) => ({ validator: 3, strategy, chance: 0.5 }));
  t.strictSame(scenarioOf("byzantine: [{ validator: 3, strategy: [equivocating_leader, double-vote], chance: 50% }]").byzantine, [
    roles[0],
    { ...roles[1], sharesEntry: true },
  ]);
  const command = liveCommandOf({ type: "byzantine", validator: 3, strategy: ["equivocatingLeader", "doubleVote"], chance: 0.5 }, 4);
  t.match(command, { label: "byzantine 3 equivocating_leader,double_vote", actions: roles });
  t.strictSame(typed("byzantine 3 equivocatingLeader double_vote chance=50%"), command);
});

t.test("commandOf: other spellings mean the same", async (t) => {
  const pairs = [
    ["half-open 0:3", "halfOpen 0:3"],
    ["slow_disk 1 2s", "slowDisk 1 2s"],
  ] as const;
  for (const [other, present] of pairs) {
    t.strictSame(unlabelled(typed(other)), unlabelled(typed(present)), other);
    t.ok([other, present].every((line) => isLiveCommand(line.split(" ")[0])));
  }
  t.match(typed("clockSkew 2 by=-5s"), { label: "clockSkew 2 by=-5s", actions: [{ offsetMs: -5_000 }] });
  t.strictSame(typed("rollback 2"), { type: "process", act: "rollback", validator: 2 }, "without saves it restores the backup");
});

t.test("scenario files: every time takes a unit, and a plain number is milliseconds", async (t) => {
  const withUnits = scenarioOf(`
validators: 5
topology: { type: uniform, delayMs: 5ms..0.02s }
protocol: { deltaMsMax: 2s, syncMs: 1ms }
sealing: { keygenWindowMs: 1s }
workload: { burst: { at: 1s, for: 0.5s, perSecond: 9 } }
members: { seats: 4, parameters: { answerMs: 10s }, changes: [{ type: join, validator: 4, at: 2s }] }
modules: { upgrades: [{ at: 3s, modules: [] }, { modules: [] }] }
phases: { faultsMs: 1m30s, settleMsMax: 2m }
faults: [{ type: kill, validator: 1, at: 1m, for: 150ms }, { type: stop, validator: 2 }]`);
  const plain = scenarioOf(`
validators: 5
topology: { type: uniform, delayMs: [5, 20] }
protocol: { deltaMsMax: 2000, syncMs: [1, 1] }
sealing: { keygenWindowMs: 1000 }
workload: { burst: { atMs: 1000, forMs: 500, perSecond: 9 } }
members: { seats: 4, parameters: { answerMs: 10000 }, changes: [{ type: join, validator: 4, atMs: 2000 }] }
modules: { upgrades: [{ atMs: 3000, modules: [] }, { atMs: 0, modules: [] }] }
phases: { faultsMs: 90000, settleMsMax: 120000 }
faults:
  - { when: { on: time, atMs: 60000 }, action: { type: crash, validator: 1 }, forMs: 150 }
  - { when: { on: time, atMs: 0 }, action: { type: upgrade, validator: 2 }, forMs: 90000 }`);
  t.strictSame(withUnits, plain);
  t.match(plain, {
    faults: [{ when: { atMs: 60_000 }, forMs: 150 }, { forMs: 90_000 }],
    modules: { upgrades: [{ atMs: 3_000 }, { atMs: 0 }] },
  });
});

t.test("scenario files: a mistake is named by its place in the file, with what may have been meant", async (t) => {
  const cases = [
    ["{ type: kil, validator: 1 }", /^faults\[0\]\.type: unknown "kil" \(did you mean "kill"\?\); must be one of partition, /],
    ["{ type: clock_scew, validator: 1 }", /did you mean "clockSkew"\?/],
    [
      "{ type: kill, validater: 1 }",
      /unknown "validater" \(did you mean "validator"\?\); allowed here: type, validator, unsynced, at, when, for, every, times, optional$/m,
    ],
    ["{ type: kill, validator: 1, for: 2x }", /^faults\[0\]\.for: must be a duration from 0ms to 1h/],
    ["{ type: kill, validator: 1, at: 7s }", /^faults\[0\]\.at: must lie within the fault phase/],
    ["{ type: kill, validator: 1, at: 1s, atMs: 1000 }", /^faults\[0\]\.at: give either "at" or "atMs", not both$/],
    ["{ type: kill, validator: 1, at: 1s, when: { on: view, view: 2 } }", /^faults\[0\]\.at: give either "at" or "when", not both$/],
    ["{ type: delay, from: 0, to: 1 }", /^faults\[0\]\.by: must be a duration/],
    [
      "{ type: cut, from: 0, to: 5, bothWays: true }, { type: kill, validator: 6 }",
      /^faults\[0\]\.to\[0\]: .*\nfaults\[1\]\.validator: .*$/,
    ],
    ["{ type: cut, from: 0, to: everybody }", /^faults\[0\]\.to: must be a validator, a list of validators, or all; or a role: leader/],
    ["{ type: reset, from: 0, to: 1, for: 1s }", /^faults\[0\]\.for: a reset is over at once/],
    ["{ type: byzantine, validator: 1, strategy: amnesia }", /list it under "byzantine"/],
  ] as const;
  for (const [faults, message] of cases) {
    const result = read(`faults: [${faults}]`);
    t.match(result.ok ? "" : mistakesText(result.mistakes), message, faults);
  }
  t.match(read("byzantine: [{ validator: 0, strategy: equivocate }]"), { mistakes: [{ message: /did you mean "equivocatingLeader"/ }] });
});

t.test("liveCommandOf and commandOf: bad input is refused with the field and what is allowed", async (t) => {
  const objects = [
    [undefined, /must be an object with "type"/],
    [{ type: "dealy" }, /did you mean "delay"/],
    [{ type: "byzantin" }, /did you mean "byzantine"/],
    [{ type: "kill", validator: 4 }, /there is no validator 4/],
    [{ type: "cut", from: 1, to: 1 }, /another validator/],
    [{ type: "lateStart", validator: 1 }, /only in scenario files/],
    [{ type: "drop", ...ONE_WAY, chance: 30 }, /^chance: must be a number from 0 to 1, or 0% to 100%$/],
  ] as const;
  for (const [fault, message] of objects) t.throws(() => liveCommandOf(fault as never, 4), { code: "usage", message });
  const lines = [
    ["drop 0:3 1", /write 1% or 100%/],
    ["delay 0-3 1s bothWays=false", /bothWays is given twice/],
    ["delay 0-3 by=1s by=2s", /by is given twice/],
    ["kill 2 unsinced=torn", /did you mean "unsynced"/],
    ["slowdisk 1 1s", /did you mean "slowDisk"/],
  ] as const;
  for (const [line, message] of lines) t.throws(() => typed(line), { code: "usage", message }, line);
});

t.test("endOf: the command that ends a lasting fault, and none for an instantaneous one", async (t) => {
  t.strictSame(unlabelled(endOf(typed("delay 0-3 1s")) as LiveCommand), unlabelled(typed("delay 0-3 0")));
  t.match(endOf(typed("freeze 0:3")), { act: "thaw", label: "freeze 0:3" });
  t.strictSame(["kill 1", "stop 1", "pause 1"].map(typed).map(endOf), ["restart 1", "restart 1", "resume 1"].map(typed));
  t.strictSame(["reset 0-3", "bitFlip 1", "restart 1"].map(typed).map(endOf), [undefined, undefined, undefined]);
});
