/** The two doors of a validator, on a clock that stands still. */

import t from "tap";
import { createDoor, type DoorOptions } from "../../../node/ingress/door.ts";
import { joinDoors } from "../../../node/ingress/lane_doors.ts";
import { DOOR_LIMITS, SEALED_DOOR_LIMITS } from "../../../node/limits.ts";
import type { TransactionHash } from "../../../types/ids.ts";

const VALIDATORS = 4;
/** Sealed transactions that are ahead for exactly the bound, before anything was measured. */
const FULL = (SEALED_DOOR_LIMITS.waitMsMax * SEALED_DOOR_LIMITS.workPerSecondMin) / 1_000;

function bench() {
  const state = { open: 0, sealed: 0, nowMs: 0 };
  const doorOf = (lane: DoorOptions["lane"], limits: DoorOptions["limits"]) =>
    createDoor({
      ...{ lane, limits, validatorCount: VALIDATORS, waiting: () => ({ count: state[lane], bytes: 0 }) },
      ...{ deltaMs: () => 1_000, whyNotFinal: () => null, nowMs: () => state.nowMs, random: () => 0.5 },
    });
  const door = joinDoors({ open: doorOf("open", DOOR_LIMITS), sealed: doorOf("sealed", SEALED_DOOR_LIMITS) });
  const taken: { readonly hash: TransactionHash }[] = [];
  let number = 0;

  /** The code of the refusal. */
  function enter(lane: "open" | "sealed", offer = 1): string | undefined {
    const entrant = { client: `${number}`, work: 1, offer, isSealed: lane === "sealed" };
    const refusal = door.visit().enter(entrant);
    if (refusal !== undefined) return refusal.code;
    const hash = `${number++}` as TransactionHash;
    door.leave(entrant, hash);
    taken.push({ hash });
    state[lane]++;
    return undefined;
  }

  /** How many sealed ones get in, one after the other. */
  function fill(): number {
    let count = 0;
    while (count < 100 * FULL && enter("sealed") === undefined) count++;
    return count;
  }

  /** All that was taken, in one block of sealed transactions. */
  function finish(ms: number): void {
    const receipts = taken.splice(0);
    state.nowMs += ms;
    state.sealed -= receipts.length;
    door.noteFinal([{ header: { transactionCount: receipts.length, sealedCount: receipts.length, bodyBytes: 0 }, receipts }]);
  }
  return { door, state, taken, enter, fill, finish };
}

t.test("W6: a full sealed lane refuses sealed transactions only, unless they pay a higher fee class", async (t) => {
  const { door, enter, fill } = bench();
  t.equal(fill(), FULL);
  t.equal(enter("sealed"), "busy");
  t.equal(enter("open"), undefined);
  t.equal(door.refusal, undefined);
  t.equal(enter("sealed", 2), undefined);
});

t.test("W6: a full open lane keeps no sealed transaction out", async (t) => {
  const { state, enter, fill } = bench();
  state.open = 100_000;
  t.equal(enter("open"), "busy");
  t.equal(fill(), FULL);
});

t.test("W6: what peers have put into the pool leaves our clients their part, and it grows with what they get through", async (t) => {
  const { state, fill, finish } = bench();
  state.sealed = 10_000;
  t.equal(fill(), FULL / VALIDATORS);
  finish(1_000);
  t.equal(fill(), FULL);
});

t.test("W6: what was dropped makes room, and a chain that opens more lets in more", async (t) => {
  const { door, state, taken, fill, finish } = bench();
  state.sealed = 10_000;
  fill();
  door.noteDropped((taken.pop() as (typeof taken)[number]).hash);
  t.equal(fill(), 1);
  finish(10);
  t.ok(fill() > 10 * FULL);
});
