/** CF23: what a scenario makes of a validator's exit under the fault `diskError`. */

import t from "tap";
import { describeEnded, performProcessAct } from "../../../testnet/control/process_acts.ts";

const exitWith = (exitCode: number, ...logTail: string[]) => ({ index: 0, name: "validator 0", exitCode, signal: null, logTail });
const NAMED = exitWith(2, "EIO: i/o error, fdatasync");

/** Ends the fault. Returns whether the validator was started. */
async function endFault(state: string, exit = NAMED): Promise<boolean> {
  let isStarted = false;
  const restart = async () => {
    isStarted = true;
    return { height: 1 };
  };
  const context = { cluster: { end: async () => undefined, restart }, monitor: { restarted: () => undefined }, directory: "", count: 1 };
  const command = { type: "process", act: "restart", validator: 0, afterDiskError: true };
  await performProcessAct(command, { ...context, states: [state], ends: new Map([[0, exit]]) });
  return isStarted;
}

t.test("CF23: the end of the fault starts the validator again, unless another fault holds it", async (t) => {
  t.same(await Promise.all(["up", "ended", "killed", "paused"].map((state) => endFault(state))), [true, true, false, false]);
});

t.test("CF23: an exit with another code, or without the error in the last line, is a crash", async (t) => {
  for (const exit of [exitWith(127, "EIO"), exitWith(2, "EIO", "ended")])
    await t.rejects(endFault("ended", exit), { code: "crash", message: /must exit with code 2 and name the error/ });
});

t.test("CF23: a fault that stays excuses only the exit of its own validator that names the error", async (t) => {
  const countOf = (exit, validator: number): number =>
    describeEnded(new Map([[0, exit]]), { states: ["ended"], excusing: [{ id: 0, action: { type: "diskError", validator } }] }).length;
  t.same([countOf(NAMED, 0), countOf(NAMED, 1), countOf(exitWith(127, "EIO"), 0)], [0, 1, 1]);
});
