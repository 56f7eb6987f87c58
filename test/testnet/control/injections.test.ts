/** Which fault a command replaces, and whose handle may still end one. */

import t from "tap";
import { createInjections } from "../../../testnet/control/injections.ts";
import { createLiveFaults } from "../../../testnet/control/live_faults.ts";
import { commandOf } from "../../../testnet/control/words.ts";

const typed = (line: string) => commandOf(line.split(" "), { validators: 4, kinds: [] });

t.test("TN53: an injection is current until a command that succeeds takes its place", async (t) => {
  const cases = [
    ["delay 0-3 1s", "delay 0-3 2s", false],
    ["delay 0-3 1s", "delay 0-2 2s", true],
    ["slowDisk 1 1s", "diskFull 1", true],
    ["freeze 0:3", "freeze 0:3", false],
    ["byzantine 3 doubleVote", "byzantine 3 amnesia", false],
    ["kill 1", "restart 1", false],
    ["kill 1", "wipe 1", true],
    ["kill 1", "kill 2", true],
    ["pause 1", "kill 1", false],
  ];
  for (const [first, second, isCurrent] of cases) {
    const [injections, own] = [createInjections(), Symbol()];
    await injections.track(typed(first), own, async () => undefined);
    await t.rejects(injections.track(typed(second), Symbol(), () => Promise.reject(new Error("refused"))));
    t.ok(injections.isCurrent(own), `${first}, and a refused ${second}`);
    await injections.track(typed(second), undefined, async () => undefined);
    t.equal(injections.isCurrent(own), isCurrent, `${first}, ${second}`);
  }
});

t.test("TN53: the faults of one disk stand beside each other", async (t) => {
  const faults = createLiveFaults({ count: 4, seed: 0, begin: [], nowMs: () => 0 });
  const lines = ["diskFull 1", "diskFull 1 only=index", "diskError 1", "diskError 1 operation=read", "diskFull 2", "clockSkew 1 1s"];
  const after = (...more) => {
    for (const line of more) faults.set(typed(line));
    return faults.all.map(({ label }) => label);
  };
  t.same(after(...lines, "slowDisk 1 1s", "slowDisk 1 2s"), [...lines, "slowDisk 1 2s"]);
  t.same(after("slowDisk 1 0"), lines);
});
