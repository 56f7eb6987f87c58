/** Admission control, alone on a clock of the test's own, and in a simulated chain where clients come again when they are told to. */

import t from "tap";
import { type AdmissionControlOptions, createAdmissionControl } from "../../../node/ingress/admission_control.ts";
import type { Submission } from "../../../node/ingress/client_queue.ts";
import { workOf } from "../../../node/ingress/pooled_backlog.ts";
import { createWorkRate } from "../../../node/ingress/work_rate.ts";
import { ADMISSION_LIMITS, PAYLOAD_ADMISSION_LIMITS } from "../../../node/limits.ts";
import type { Refusal } from "../../../types/application.ts";
import type { TransactionHash } from "../../../types/ids.ts";
import { hashNamed } from "../../support/named_hash.ts";
import { type ModelOptions, runModel } from "./admission_model.ts";

/** Work that is ahead for exactly the bound, before anything was measured. */
const FULL = (ADMISSION_LIMITS.waitMsMax * ADMISSION_LIMITS.workPerSecondMin) / 1_000;

function bench(change: Partial<AdmissionControlOptions> = {}) {
  const state = { nowMs: 0, count: 0 };
  let number = 0;
  const admissionControl = createAdmissionControl({
    lane: "open",
    limits: ADMISSION_LIMITS,
    waiting: () => ({ count: state.count, bytes: 0 }),
    validatorCount: 4,
    deltaMs: () => 100,
    whyNotFinal: () => "waiting for v1, v2",
    nowMs: () => state.nowMs,
    random: () => 0.5,
    ...change,
  });
  /** One request with so much work of one client; with its hash where the pool took it. */
  function enter(client: string, work = 1, offer = 1): { readonly refusal: Refusal | undefined; readonly hash: TransactionHash } {
    const submission: Submission = { client, work, offer };
    const hash = hashNamed(`${number++}`);
    const refusal = admissionControl.admissionRequest().enter(submission);
    if (refusal === undefined) {
      admissionControl.leave(submission, hash);
      state.count += work;
    }
    return { refusal, hash };
  }
  return {
    admissionControl,
    state,
    enter,
    codeFor: (client: string, work?: number, offer?: number) => enter(client, work, offer).refusal?.code,
  };
}

t.test("W1: admission control rejects above the backlog bound, and admits again below it", async (t) => {
  const { state, codeFor, admissionControl } = bench();
  state.count = FULL - 1;
  t.equal(codeFor("a"), undefined);
  t.equal(codeFor("b"), "busy");
  t.match(admissionControl.refusalFor(), { code: "busy", canRetry: true });
  state.count = FULL / 4;
  t.equal(codeFor("b"), undefined);
  t.equal(admissionControl.refusalFor(), undefined);
});

t.test("W1: before anything is measured, half as many transactions of 64 transfers get in as single transfers", async (t) => {
  const admitted = (bytes: number): number => {
    const { codeFor } = bench();
    let count = 0;
    while (codeFor(`${count}`, workOf(ADMISSION_LIMITS, { count: 1, bytes })) === undefined) count++;
    return count;
  };
  t.strictSame([admitted(225), admitted(225 + 63 * 64)], [171, 89]);
});

t.test("W1: what has left the pool untold keeps nobody out", async (t) => {
  const { state, codeFor } = bench();
  t.equal(codeFor("a", FULL), undefined);
  t.equal(codeFor("b"), "busy");
  state.count = 0;
  t.equal(codeFor("b"), undefined);
});

t.test("W1: a request on an idle chain gets in whole, whatever its size", async (t) => {
  const { admissionControl } = bench();
  const admissionRequest = admissionControl.admissionRequest();
  const submission = { client: "a", work: 3, offer: 1 };
  for (let index = 0; index < FULL; index++) t.equal(admissionRequest.enter(submission), undefined);
  t.match(admissionControl.admissionRequest().enter(submission), { code: "busy" }, "the next one finds them ahead");
});

t.test("W2: refusals say how long to wait: until half of the queue is gone, within bounds", async (t) => {
  const { state, enter } = bench();
  state.count = FULL;
  t.equal(enter("a").refusal?.retryAfterMs, ADMISSION_LIMITS.waitMsMax / 2);
  state.count = 100 * FULL;
  state.nowMs = 1;
  t.equal(enter("a").refusal?.retryAfterMs, 1_000);
  const { state: early, enter: enterEarly } = bench({ random: () => 0 });
  early.count = FULL;
  t.equal(enterEarly("a").refusal?.retryAfterMs, (ADMISSION_LIMITS.waitMsMax / 2) * 0.75, "spread by a quarter");
});

t.test(
  "W1, W2: two blocks that become final close together do not halve the estimated rate, and a client waits half a block",
  async (t) => {
    const rateAfter = (times: readonly number[]) => {
      const rate = createWorkRate({
        windowMs: 2_000,
        perSecondMin: 1,
        blocksAveraged: PAYLOAD_ADMISSION_LIMITS.blocksAveraged,
        weightShareOf: () => 1,
      });
      for (let round = 0; round < 20; round++) for (const ms of times) rate.note({ count: 1, work: 1_000, ownWork: 0, ms });
      return rate.perMs;
    };
    t.equal(rateAfter([180, 20]), rateAfter([100, 100]));
    let nowMs = 0;
    const control = createAdmissionControl({
      lane: "open",
      limits: ADMISSION_LIMITS,
      validatorCount: 4,
      deltaMs: () => 1_000,
      whyNotFinal: () => null,
      waiting: () => ({ count: FULL / 2 + 5, bytes: 0 }),
      nowMs: () => nowMs,
      random: () => 0.5,
    });
    t.equal(control.refusalFor()?.retryAfterMs, 10);
    nowMs = 200;
    control.noteFinal([{ header: { transactionCount: 1, sealedCount: 0, bodyBytes: 0 }, receipts: [] }]);
    t.equal(control.refusalFor()?.retryAfterMs, 100);
  },
);

t.test("W3: from half the bound on, whoever has most waiting is refused first, until some of that is final", async (t) => {
  const { admissionControl, state, enter, codeFor } = bench();
  const heavy = Array.from({ length: 10 }, () => enter("heavy").hash);
  for (const client of ["a", "b", "c", "d"]) t.equal(codeFor(client), undefined);
  t.equal(codeFor("heavy"), undefined, "nobody waits for long yet");
  state.count = 0.6 * FULL;
  t.equal(codeFor("heavy"), "busy");
  t.equal(codeFor("a"), undefined);
  t.equal(codeFor("new"), undefined);
  admissionControl.noteDropped(heavy[0] as TransactionHash);
  const header = { transactionCount: 9, sealedCount: 0, bodyBytes: 0 };
  admissionControl.noteFinal([{ header, receipts: heavy.slice(1).map((hash) => ({ hash })) }]);
  t.equal(codeFor("heavy"), undefined);
});

t.test("W3: beyond the bound only those get in who offer twice what others do, and only so far", async (t) => {
  const { state, codeFor } = bench();
  t.equal(codeFor("a", 10), undefined);
  state.count = FULL;
  t.equal(codeFor("b", 1, 1), "busy");
  t.equal(codeFor("b", 1, 2), undefined);
  state.count = 1.6 * FULL;
  t.equal(codeFor("c", 1, 1_000), "busy");
});

t.test("W5: without finality one more second's worth gets in, then the refusal says what finality waits for", async (t) => {
  const { state, codeFor, enter, admissionControl } = bench();
  t.equal(codeFor("a"), undefined);
  state.nowMs = 5_000;
  state.count = FULL;
  t.equal(codeFor("b"), undefined);
  state.count = FULL + (ADMISSION_LIMITS.standstillMs * ADMISSION_LIMITS.workPerSecondMin) / 1_000;
  const { refusal } = enter("c");
  t.match(refusal, { code: "standstill", canRetry: true, advice: /nothing has become final for 5 s \(waiting for v1, v2\)/ });
  t.equal(refusal?.retryAfterMs, 1_000);
  admissionControl.noteFinal([{ header: { transactionCount: 0, sealedCount: 0, bodyBytes: 0 }, receipts: [] }]);
  t.equal(codeFor("c"), "busy", "it goes on: now the queue is the reason");
});

/** Two shared cores: 2,700 transfers a second at most. */
const CHAIN = { validators: 4, viewMs: 37, transactionMs: 0.3, spreadMs: 20, durationMs: 10_000 };
const everywhere = (perSecond: number): readonly number[] => [perSecond, perSecond, perSecond, perSecond];

const CASES: readonly {
  readonly title: string;
  readonly given: Partial<ModelOptions> & Pick<ModelOptions, "offeredPerSecond">;
  readonly finalPerSecondMin: number;
  readonly medianMsMax: number;
}[] = [
  { title: "twice what fits", given: { offeredPerSecond: everywhere(1_500) }, finalPerSecondMin: 2_300, medianMsMax: 600 },
  { title: "eight times what fits", given: { offeredPerSecond: everywhere(6_000) }, finalPerSecondMin: 2_300, medianMsMax: 600 },
  { title: "all of it at one validator", given: { offeredPerSecond: [6_000, 0, 0, 0] }, finalPerSecondMin: 2_200, medianMsMax: 600 },
  {
    title: "far apart: what is merely under way keeps nobody out",
    given: { offeredPerSecond: everywhere(2_000), viewMs: 180, transactionMs: 0.05, spreadMs: 100 },
    finalPerSecondMin: 4_000,
    medianMsMax: 1_000,
  },
  {
    title: "a starved machine: slow, and no spiral down",
    given: { offeredPerSecond: everywhere(1_500), viewMs: 150, transactionMs: 0.8, spreadMs: 150 },
    finalPerSecondMin: 400,
    medianMsMax: 1_300,
  },
];

for (const { title, given, finalPerSecondMin, medianMsMax } of CASES) {
  t.test(`W1: a chain with ${title}`, async (t) => {
    const result = runModel({ ...CHAIN, ...given });
    t.ok(result.finalPerSecond >= finalPerSecondMin, `${result.finalPerSecond} final a second`);
    t.ok(result.medianMs <= medianMsMax, `median ${result.medianMs} ms`);
    t.ok(result.refused > 0);
  });
}

t.test("W1: a chain with less than fits refuses nobody, nor a burst", async (t) => {
  t.match(runModel({ ...CHAIN, offeredPerSecond: everywhere(50) }), { refused: 0 });
  t.match(runModel({ ...CHAIN, offeredPerSecond: everywhere(400), durationMs: 300 }), { refused: 0 });
});

t.test("W5: after a standstill the chain goes on as before", async (t) => {
  const offeredPerSecond = everywhere(1_500);
  const result = runModel({ ...CHAIN, offeredPerSecond, standstill: { fromMs: 2_000, toMs: 5_000 } });
  t.ok(result.finalPerSecond >= 1_500, `${result.finalPerSecond} final a second`);
});
