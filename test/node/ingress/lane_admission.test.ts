/** Admission control for both lanes of a validator on a clock that stands still, and for sealed transactions in a model of a chain. */

import t from "tap";
import { type AdmissionControlOptions, createAdmissionControl } from "../../../node/ingress/admission_control.ts";
import { joinAdmissionControls } from "../../../node/ingress/lane_admission.ts";
import { ADMISSION_LIMITS, SEALED_ADMISSION_LIMITS } from "../../../node/limits.ts";
import type { TransactionHash } from "../../../types/ids.ts";
import { hashNamed } from "../../support/named_hash.ts";
import { runModel } from "./admission_model.ts";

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
  t.equal(fill(), FULL / VALIDATORS);
  t.equal(enter("sealed"), "busy");
  t.equal(enter("open"), undefined);
  t.equal(admissionControl.refusal, undefined);
  t.equal(enter("sealed", 2), undefined);
});

t.test("W6: a full open lane keeps no sealed transaction out", async (t) => {
  const { state, enter, fill } = bench();
  state.open = 100_000;
  t.equal(enter("open"), "busy");
  t.equal(fill(), FULL / VALIDATORS);
});

t.test("W6: on an idle chain, one request of sealed transactions gets no more than our share", async (t) => {
  const request = bench().admissionControl.admissionRequest();
  const refusals = Array.from({ length: FULL }, () => request.enter({ client: "a", work: 1, offer: 1, isSealed: true }));
  t.equal(refusals.filter((refusal) => refusal === undefined).length, FULL / VALIDATORS);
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

/** 500 sealed transactions a second are offered, beginning with a large request at each validator that has clients. */
const OVERLOAD = { validators: VALIDATORS, offeredPerSecond: [125, 125, 125, 125], durationMs: 10_000, sealed: { firstRequest: 120 } };
const CHAINS = [
  { title: "room for 330 a second", chain: { viewMs: 30, transactionMs: 3, spreadMs: 100 }, finalPerSecondMin: 230 },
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
  t.test(`W6: too many sealed transactions for a chain with ${title}, the median is below a second from the start`, async (t) => {
    const { finalPerSecond, medianMs, earlyMedianMs } = runModel({ ...OVERLOAD, ...chain });
    t.ok(finalPerSecond >= finalPerSecondMin, `${finalPerSecond} final a second`);
    t.ok(medianMs < 1_000, `median ${medianMs} ms`);
    t.ok(earlyMedianMs < 1_000, `median of the first seconds ${earlyMedianMs} ms`);
  });
}

t.test("W6: a chain with few sealed transactions refuses none", async (t) => {
  const chain = { viewMs: 30, transactionMs: 3, spreadMs: 20, offeredPerSecond: [10, 10, 10, 10], sealed: { firstRequest: 1 } };
  t.match(runModel({ ...OVERLOAD, ...chain }), { refused: 0 });
});
