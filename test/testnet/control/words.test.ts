/** Commands as people type them, and that each mistake is answered with what is allowed. */

import t from "tap";
import { checkCommand, type LiveCommand } from "../../../testnet/control/commands.ts";
import { outcomeOf } from "../../../testnet/control/live_faults.ts";
import { isLiveCommand, refuseNearCommand } from "../../../testnet/control/names.ts";
import { commandOf } from "../../../testnet/control/words.ts";
import { overviewOf } from "../../../testnet/help/overview.ts";

const typed = (text: string, kinds: readonly string[] = []): LiveCommand => commandOf(text.split(" "), { validators: 7, kinds });
const NONE = { kinds: [], loss: 0, duplicate: 0, reorder: 0, reorderMs: 0, extraDelayMs: [0, 0] };

t.test("commandOf: every command, the faults of scenario files", async (t) => {
  const [there, back] = [
    { from: [0], to: [3] },
    { from: [3], to: [0] },
  ];
  const faults: readonly (readonly [string, readonly object[]])[] = [
    [
      "partition 0,1,2/3,4,5,6",
      [
        {
          type: "partition",
          groups: [
            [0, 1, 2],
            [3, 4, 5, 6],
          ],
        },
      ],
    ],
    ["delay 0-3 200ms", [there, back].map((way) => ({ type: "link", ...NONE, ...way, extraDelayMs: [200, 200] }))],
    ["delay 0:3 0.1..1s", [{ type: "link", ...NONE, ...there, extraDelayMs: [0.1, 1_000] }]],
    ["drop 0>3 30%", [{ type: "link", ...NONE, ...there, loss: 0.3 }]],
    ["duplicate 0:3 10%", [{ type: "link", ...NONE, ...there, duplicate: 0.1 }]],
    ["reorder 0:3 20% 100ms", [{ type: "link", ...NONE, ...there, reorder: 0.2, reorderMs: 100 }]],
    ["bandwidth 0:3 100kB", [{ type: "bandwidth", ...there, bytesPerSecond: 100_000 }]],
    ["stall 0,1:3", [{ type: "stall", from: [0, 1], to: [3] }]],
    ["cut 0-3", [there, back].map((way) => ({ type: "cut", ...way }))],
    ["drop 0-3 0%", []],
    ["partition 0,1,2,3,4,5,6", []],
    ["byzantine 3 silent", [{ type: "byzantine", validator: 3, strategy: "silentLeader", chance: 1 }]],
    ["byzantine 3 honest", []],
  ];
  for (const [text, actions] of faults) {
    const command = typed(text);
    t.match(command, { type: "fault", actions }, text);
    t.same(checkCommand(command, 7), command, `${text}: the running testnet takes it`);
  }
  t.same(typed("kill 2"), { type: "process", act: "kill", validator: 2 });
  t.same(typed("load 500"), { type: "load", perSecond: 500 });
  t.same(typed("heal"), { type: "heal" });
});

t.test("outcomeOf: what is over is over, but for the distrust that misconduct leaves", async (t) => {
  const reported = (text: string): string => {
    const command = typed(text);
    return command.type === "fault" ? outcomeOf(command) : "";
  };
  t.match(reported("byzantine 3 silent"), /in force$/);
  t.match(reported("byzantine 3 honest"), /is over; validators that it has wronged take little from it for up to 60 s more$/);
  t.match(reported("drop 0-3 0%"), /is over$/);
});

t.test("commandOf: the same fault on the same link takes the earlier one's place, on others it does not", async (t) => {
  const slotOf = (text: string, kinds: readonly string[] = []): string => {
    const command = typed(text, kinds);
    return command.type === "fault" ? command.slot : "";
  };
  t.equal(slotOf("delay 0-3 200ms"), slotOf("delay 0-3 0ms"));
  t.equal(slotOf("partition 0/1"), slotOf("partition 0,1/2"));
  const others = ["delay 0-3 1ms", "delay 0:3 1ms", "drop 0-3 1%", "delay 0-4 1ms"].map((text) => slotOf(text));
  t.equal(new Set([...others, slotOf("delay 0-3 1ms", ["vote"])]).size, 5);
});

t.test("commandOf: mistakes, each with what is allowed", async (t) => {
  const mistakes: readonly (readonly [string, RegExp])[] = [
    ["kill 9", /no validator "9"; there are 0 to 6/],
    ["kill", /needs one more word: kill 2/],
    ["kill 1 2", /takes one word after it: kill 2/],
    ["heal 1", /takes nothing after it: heal/],
    ["partition 0,1", /two groups or more/],
    ["partition 0,1,1/2", /names a validator twice/],
    ["drop 30%", /a shell takes a bare > for itself: write 0:3/],
    ["drop 0:3 130%", /chance: must be a number from 0 to 1, or 0% to 100%. Example: drop 0:3 30%/],
    ["delay 0:3 soon", /by: must be a duration from 0ms to 10m/],
    ["delay 0:3 2..1ms", /shorter one first/],
    ["delay 0~3 1ms", /no link: a link is 0-3 \(both ways\)/],
    ["cut 0,1-1", /both sides/],
    ["bandwidth 0:3 0B", /1B to 1000MB a second/],
    ["load many", /whole number from 0 to 5000/],
  ];
  for (const [text, message] of mistakes) t.throws(() => typed(text), { name: "CommandFailure", code: "usage", message }, text);
  t.throws(() => typed("drop 0:3 1%", ["votes"]), { message: /unknown "votes" \(did you mean "vote"\?\); must be one of proposal, vote/ });
  t.throws(() => typed("cut 0:3", ["vote"]), { message: /--kind goes with delay, drop/ });
});

t.test("checkCommand: what no person types, a fault of no link or of no validator is refused", async (t) => {
  const fault = (action: object): object => ({ type: "fault", slot: "x", label: "x", actions: [action] });
  t.throws(() => checkCommand(fault({ type: "crash", validator: 0 }), 4), { message: /must be one of partition, cut/ });
  t.throws(() => checkCommand(fault({ type: "cut", from: [0], to: [4] }), 4), { message: "there is no validator 4; there are 0 to 3" });
  t.throws(() => checkCommand("down", 4), { code: "usage" });
});

t.test("overviewOf: every command is in the help, and every one there is a command", async (t) => {
  for (const name of [
    "up",
    "status",
    "logs",
    "kill",
    "restart",
    "pause",
    "resume",
    "load",
    "backup",
    "wipe",
    "rollback",
    "down",
    "heal",
    "partition",
    "stall",
  ]) {
    t.ok(isLiveCommand(name));
    t.match(overviewOf({ showsAll: false }), new RegExp(`\\b${name}\\b`));
  }
  t.notOk(isLiveCommand("--load"));
  t.notOk(isLiveCommand(undefined));
  t.throws(() => refuseNearCommand("partitoin"), { code: "usage", message: /did you mean "partition"/ });
  for (const value of ["--load", "null", "deno", "mixed", "4", undefined]) t.doesNotThrow(() => refuseNearCommand(value));
});

t.test("commandOf: connections, reset for both ends, lost by one, frozen one way", async (t) => {
  const reported = (text: string) => commandOf(text.split(" "), { validators: 4, kinds: [] });
  const both = [
    { from: [0], to: [3] },
    { from: [3], to: [0] },
  ];
  t.same(reported("reset 0-3"), { type: "connections", act: "reset", label: "reset 0-3", ways: both });
  t.match(reported("half-open 0:3"), { act: "halfOpen", ways: [{ from: [0], to: [3] }] });
  t.match(reported("freeze 0:1,2"), { act: "freeze", ways: [{ from: [0], to: [1, 2] }] });
  t.throws(() => reported("reset"), { code: "usage", message: /reset 0-3/ });
  t.throws(() => reported("freeze 0:9"), { code: "usage", message: /there is no validator/ });
  t.same(checkCommand(reported("reset 0-3"), 4), reported("reset 0-3"));
});

t.test("commandOf: processes that join", async (t) => {
  t.same(commandOf(["add"], { validators: 4, kinds: [] }), { type: "add" });
  t.same(commandOf(["twin", "3"], { validators: 4, kinds: [] }), { type: "twin", validator: 3 });
  t.throws(() => commandOf(["add", "2"], { validators: 4, kinds: [] }), { code: "usage" });
});
