/** What admission control observes of final blocks. */

import t from "tap";
import type { FinalizedBlock } from "../../../engine/replica/interface.ts";
import { createEffects, type EffectsOptions } from "../../../node/driver/effects.ts";
import { createUnprovenBlocks } from "../../../node/driver/unproven_blocks.ts";
import { createAdmissionControl } from "../../../node/ingress/admission_control.ts";
import { ADMISSION_LIMITS, PROOF_LIMITS } from "../../../node/limits.ts";
import { hashNamed } from "../../support/named_hash.ts";

t.test("W1: what a builder's bundle has executed of our clients' transactions is no longer ahead of anybody", async (t) => {
  const admissionControl = createAdmissionControl({
    lane: "open",
    limits: ADMISSION_LIMITS,
    validatorCount: 4,
    waiting: () => ({ count: 0, bytes: 0 }),
    deltaMs: () => 100,
    whyNotFinal: () => null,
    nowMs: () => 0,
    random: () => 0.5,
  });
  const deaf = { noteFinal: () => undefined };
  const perform = createEffects({
    admissionControl,
    tracker: deaf,
    sealed: deaf,
    views: { noteExecuted: () => undefined },
    unproven: createUnprovenBlocks(PROOF_LIMITS),
    onFinalized: () => undefined,
  } as unknown as EffectsOptions);
  const submission = { client: "a", work: 1, offer: 1 };
  const full = (ADMISSION_LIMITS.waitMsMax * ADMISSION_LIMITS.workPerSecondMin) / 1_000;
  let taken = 0;
  while (taken < 2 * full && admissionControl.admissionRequest().enter(submission) === undefined) {
    const hash = hashNamed(`${taken++}`);
    admissionControl.leave(submission, hash);
    const bundle = [{ hashes: [hash], result: { isIncluded: true, receipts: [{ hash, code: 0, operationCodes: [] }] } }];
    const block = { header: { transactionCount: 0, sealedCount: 0, bodyBytes: 0 }, receipts: [], bundle };
    perform({ type: "finalized", blocks: [block as unknown as FinalizedBlock] });
  }
  t.equal(taken, 2 * full);
});

t.test("R17: a validator that was started with --resume-signing is not told to start with it", async (t) => {
  for (const isResuming of [false, true]) {
    const lines: string[] = [];
    const log = { error: (line: string) => lines.push(line) };
    const perform = createEffects({ log, isResuming: () => isResuming } as unknown as EffectsOptions);
    perform({ type: "signingStop", change: { type: "stopped", stop: { kind: "vote", view: 7 } } });
    t.match(lines, [isResuming ? /it follows, and waits until[^-]*$/ : /start it once with --resume-signing$/]);
  }
});
