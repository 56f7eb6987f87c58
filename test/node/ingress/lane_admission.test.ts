/** Admission control for both lanes of a validator on a clock that stands still, and for sealed transactions in a model of a chain. */

import t from "tap";
import { type AdmissionControlOptions, createAdmissionControl } from "../../../node/ingress/admission_control.ts";
import { joinAdmissionControls } from "../../../node/ingress/lane_admission.ts";
import { BAD_SIGNATURE } from "../../../node/ingress/refusals.ts";
import { ADMISSION_LIMITS, SEALED_ADMISSION_LIMITS } from "../../../node/limits.ts";
import type { TransactionHash } from "../../../types/ids.ts";
import { hashNamed } from "../../support/named_hash.ts";
import { runModel } from "./admission_model.ts";

const VALIDATORS = 4;
/** The single transactions that an idle chain admits, as release 0.2.0 did. */
const BURST = 80;
/** Sealed transactions that are ahead for exactly the bound under overload, before anything was measured. */
const FULL = (SEALED_ADMISSION_LIMITS.waitMsMax * SEALED_ADMISSION_LIMITS.workPerSecondMin) / 1_000;

function bench() {
  const state = { open: 0, sealed: 0, nowMs: 0 };
  const admissionControlOf = (lane: AdmissionControlOptions["lane"], limits: AdmissionControlOptions["limits"]) =>
    createAdmissionControl({
      lane,
      limits,
      validatorCount: VALIDATORS,
      waiting: () => ({ count: state[lane], bytes: 0 }),
      deltaMs: () => 1_000,
      whyNotFinal: () => null,
      nowMs: () => state.nowMs,
      random: () => 0.5,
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

  function drop(count: number): void {
    for (const { hash } of taken.splice(0, count)) admissionControl.noteDropped(hash);
    state.sealed -= count;
  }
  return { admissionControl, state, enter, fill, finish, drop };
}

t.test("W6: a full sealed lane refuses sealed transactions only, unless they pay a higher fee class", async (t) => {
  const { admissionControl, enter, fill, drop } = bench();
  t.equal(fill(), BURST);
  t.equal(enter("sealed"), "busy");
  t.equal(enter("open"), undefined);
  t.equal(admissionControl.refusalFor(), undefined);
  drop(BURST - FULL / VALIDATORS);
  t.equal(enter("sealed"), "busy");
  t.equal(enter("sealed", 2), undefined);
});

t.test("W6: a full open lane keeps no sealed transaction out", async (t) => {
  const { state, enter, fill } = bench();
  state.open = 100_000;
  t.equal(enter("open"), "busy");
  t.equal(fill(), BURST);
});

t.test("W6: an idle chain admits a request whole, but only our share of it soon after a refusal", async (t) => {
  const { admissionControl, state, fill, drop } = bench();
  const submission = { client: "a", work: 1, offer: 1, isSealed: true };
  function admittedOfOneRequest(): number {
    const request = admissionControl.admissionRequest();
    const admitted = Array.from({ length: 500 }, () => request.enter(submission)).filter((refusal) => refusal === undefined);
    for (const _ of admitted) admissionControl.leave(submission, undefined);
    return admitted.length;
  }
  t.equal(admittedOfOneRequest(), 500);
  drop(fill());
  t.equal(admittedOfOneRequest(), FULL / VALIDATORS);
  state.nowMs += SEALED_ADMISSION_LIMITS.rateWindowMs;
  t.equal(admittedOfOneRequest(), 500);
});

t.test("W12: after a forged request, none is admitted whole for ten times its work, and for a minute at most", async (t) => {
  const cases = [
    { isSealed: false, count: 2_250, bounded: 360, suspendedMs: 20_000 },
    { isSealed: true, count: 240, bounded: BURST, suspendedMs: 30_000 },
    { isSealed: true, count: 4_000, bounded: BURST, suspendedMs: 60_000 },
  ];
  for (const { isSealed, count, bounded, suspendedMs } of cases) {
    const { admissionControl, state } = bench();
    const submission = { client: "a", work: 1, offer: 1, isSealed };
    function admittedAt(nowMs: number, result?: typeof BAD_SIGNATURE): number {
      state.nowMs = nowMs;
      const request = admissionControl.admissionRequest();
      const admitted = Array.from({ length: count }, () => request.enter(submission)).filter((refusal) => refusal === undefined);
      for (const _ of admitted) admissionControl.leave(submission, undefined, result);
      return admitted.length;
    }
    t.equal(admittedAt(0, BAD_SIGNATURE), count);
    const during = admittedAt(suspendedMs - 2_001);
    t.ok(during > 0 && during <= bounded, `${during} of ${count}`);
    t.equal(admittedAt(suspendedMs + 1), count);
  }
});

t.test("W6: what peers have put into the pool leaves our clients their part, and it grows with what they get through", async (t) => {
  const { state, fill, finish } = bench();
  state.sealed = 10_000;
  t.equal(fill(), BURST / VALIDATORS);
  finish(1_000);
  t.equal(fill(), FULL);
});

t.test("W6: what was dropped makes room, and a chain that opens more lets in more", async (t) => {
  const { state, fill, finish, drop } = bench();
  state.sealed = 10_000;
  drop(fill() - FULL / VALIDATORS + 1);
  t.equal(fill(), 1);
  finish(10);
  t.ok(fill() > 10 * FULL);
});

/** 500 sealed transactions a second are offered, beginning with a burst at each validator that has clients. */
const OVERLOAD = { validators: VALIDATORS, offeredPerSecond: [125, 125, 125, 125], durationMs: 10_000, sealed: { firstRequest: 20 } };
const CHAINS = [
  { title: "room for 330 a second", chain: { viewMs: 30, transactionMs: 3, spreadMs: 100 }, finalPerSecondMin: 210 },
  { title: "room for 125 a second", chain: { viewMs: 80, transactionMs: 8, spreadMs: 200 }, finalPerSecondMin: 65 },
  { title: "a cold start", chain: { viewMs: 60, transactionMs: 4, spreadMs: 200, coldMs: 1_500 }, finalPerSecondMin: 110 },
  { title: "validators far apart", chain: { viewMs: 180, transactionMs: 0.5, spreadMs: 100 }, finalPerSecondMin: 270 },
  {
    title: "all clients at one validator",
    chain: { viewMs: 30, transactionMs: 3, spreadMs: 100, offeredPerSecond: [500, 0, 0, 0] },
    finalPerSecondMin: 200,
  },
];

for (const { title, chain, finalPerSecondMin } of CHAINS) {
  t.test(`W6: too many sealed transactions for a chain with ${title}, the median is below a second`, async (t) => {
    const { finalPerSecond, medianMs } = runModel({ ...OVERLOAD, ...chain });
    t.ok(finalPerSecond >= finalPerSecondMin, `${finalPerSecond} final a second`);
    t.ok(medianMs < 1_000, `median ${medianMs} ms`);
  });
}

t.test("W6: a chain with few sealed transactions refuses none", async (t) => {
  const chain = { viewMs: 30, transactionMs: 3, spreadMs: 20, offeredPerSecond: [10, 10, 10, 10], sealed: { firstRequest: 1 } };
  t.match(runModel({ ...OVERLOAD, ...chain }), { refused: 0 });
});
