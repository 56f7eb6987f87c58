/** The two doors of a validator, on a clock that stands still. */

import t from "tap";
import { type AdmissionControlOptions, createAdmissionControl } from "../../../node/ingress/admission_control.ts";
import { joinAdmissionControls } from "../../../node/ingress/lane_admission.ts";
import { ADMISSION_LIMITS, SEALED_ADMISSION_LIMITS } from "../../../node/limits.ts";
import type { TransactionHash } from "../../../types/ids.ts";
import { hashNamed } from "../../support/named_hash.ts";

const VALIDATORS = 4;
/** Sealed transactions that are ahead for exactly the bound, before anything was measured. */
const FULL = (SEALED_ADMISSION_LIMITS.waitMsMax * SEALED_ADMISSION_LIMITS.workPerSecondMin) / 1_000;

function bench() {
  const state = { open: 0, sealed: 0, nowMs: 0 };
  const admissionControlOf = (lane: AdmissionControlOptions["lane"], limits: AdmissionControlOptions["limits"]) =>
    createAdmissionControl({
      ...{ lane, limits, validatorCount: VALIDATORS, waiting: () => ({ count: state[lane], bytes: 0 }) },
      ...{ deltaMs: () => 1_000, whyNotFinal: () => null, nowMs: () => state.nowMs, random: () => 0.5 },
    });
  const admissionControl = joinAdmissionControls({
    open: admissionControlOf("open", ADMISSION_LIMITS),
    sealed: admissionControlOf("sealed", SEALED_ADMISSION_LIMITS),
  });
  const taken: { readonly hash: TransactionHash }[] = [];
  let number = 0;

  /** The code of the refusal. */
  function enter(lane: "open" | "sealed", offer = 1): string | undefined {
    const submission = { client: `${number}`, work: 1, offer, isSealed: lane === "sealed" };
    const refusal = admissionControl.admissionRequest().enter(submission);
    if (refusal !== undefined) return refusal.code;
    const hash = hashNamed(`${number++}`);
    admissionControl.leave(submission, hash);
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
    admissionControl.noteFinal([{ header: { transactionCount: receipts.length, sealedCount: receipts.length, bodyBytes: 0 }, receipts }]);
  }
  return { admissionControl, state, taken, enter, fill, finish };
}

t.test("W6: a full sealed lane refuses sealed transactions only, unless they pay a higher fee class", async (t) => {
  const { admissionControl, enter, fill } = bench();
  t.equal(fill(), FULL);
  t.equal(enter("sealed"), "busy");
  t.equal(enter("open"), undefined);
  t.equal(admissionControl.refusal, undefined);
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
  const { admissionControl, state, taken, fill, finish } = bench();
  state.sealed = 10_000;
  fill();
  admissionControl.noteDropped((taken.pop() as (typeof taken)[number]).hash);
  t.equal(fill(), 1);
  finish(10);
  t.ok(fill() > 10 * FULL);
});
