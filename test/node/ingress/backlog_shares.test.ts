/** What one peer can do to admission control and to the queue of signature checks. */

import t from "tap";
import { createAdmissionControl } from "../../../node/ingress/admission_control.ts";
import { createSignatureWorkers, SIGNATURE_WORKER_FILE } from "../../../node/ingress/signature_workers.ts";
import { createWorkRate } from "../../../node/ingress/work_rate.ts";
import { ADMISSION_LIMITS } from "../../../node/limits.ts";
import { hashNamed } from "../../support/named_hash.ts";

/** The work that fills the bound before anything is measured. */
const FULL = (ADMISSION_LIMITS.waitMsMax * ADMISSION_LIMITS.workPerSecondMin) / 1_000;
const of = (count) => ({ count, bytes: 0 });

/** The result for a new client's transaction, after our clients have brought `own` of what waits. */
function codeWith(waiting, own = 0) {
  const control = createAdmissionControl({
    lane: "open",
    limits: ADMISSION_LIMITS,
    validatorCount: 4,
    deltaMs: () => 100,
    whyNotFinal: () => null,
    waiting: () => waiting,
    nowMs: () => 0,
    random: () => 0.5,
  });
  if (own > 0) control.leave({ client: "earlier", work: own, offer: 1 }, hashNamed("earlier"));
  control.admissionRequest();
  return control.admissionRequest().enter({ client: "new", work: 1, offer: 1 })?.code;
}

t.test("W9: deferred transactions are no backlog, and one peer counts for a share of the bound", async (t) => {
  const many = 20 * FULL;
  const cases = [
    ["our clients' deferred ones", { ...of(many + 80), deferred: of(many), ownDeferred: of(many), peers: [of(70)] }, many + 10, undefined],
    ["one validator's batches", { ...of(many), peers: [of(many)] }, 0, undefined],
    ["gossip", { ...of(many), peers: [] }, 0, undefined],
    ["both, beside a few of our own", { ...of(2 * many + 20), peers: [of(many)] }, 20, undefined],
    ["our clients' ready ones", { ...of(FULL), peers: [] }, FULL, "busy"],
    ["all validators' shares with ours", { ...of(FULL), peers: [of(FULL / 4), of(FULL / 4), of(FULL / 4)] }, FULL / 4, "busy"],
    ["a pool that counts in full", of(FULL), 0, "busy"],
    ["deferred gossip at a full node", { ...of(many), deferred: of(many), peers: [], isFullNode: true }, 0, undefined],
  ];
  for (const [title, waiting, own, code] of cases) t.equal(codeWith(waiting, own), code, title);
});

t.test("W3: one huge offer does not stop others from outbidding, and twice the common offer is still needed", async (t) => {
  function codeFor(offer, pending) {
    const control = createAdmissionControl({
      lane: "open",
      limits: ADMISSION_LIMITS,
      validatorCount: 1,
      deltaMs: () => 100,
      whyNotFinal: () => null,
      waiting: () => of(FULL),
      nowMs: () => 0,
      random: () => 0.5,
    });
    for (const [index, each] of pending.entries()) control.leave({ client: `${index}`, work: 1, offer: each }, hashNamed(`${index}`));
    return control.admissionRequest().enter({ client: "new", work: 1, offer })?.code;
  }
  const all = (offer) => new Array(FULL).fill(offer);
  t.equal(codeFor(3, [2 ** 100, ...all(1)]), undefined);
  t.same([codeFor(5, all(3)), codeFor(6, all(3))], ["busy", undefined]);
});

/** `turns` are the milliseconds and the work of each proposer's block in a round. */
function rateOf(turns, shares = turns.map(() => 1 / turns.length)) {
  const rate = createWorkRate({ windowMs: 2_000, perSecondMin: 1, blocksAveraged: 1, weightShareOf: (proposer) => shares[proposer] });
  for (let round = 0; round < 30; round++)
    for (const [proposer, [ms, work]] of turns.entries()) rate.note({ count: 1, work, ownWork: 0, ms, proposer });
  return rate.perMs;
}

t.test("W10: less than a third of the weight cannot lower the measured rate, and more than a third does", async (t) => {
  const [usual, slow] = [
    [40, 100],
    [400, 100],
  ];
  const honest = rateOf([usual, usual, usual, usual]);
  // The window ends within a round.
  const isKept = (rate) => rate > 0.9 * honest;
  t.ok(isKept(rateOf([usual, usual, usual, slow])), "a slow leader");
  t.ok(isKept(rateOf([[40, 200], usual, usual, [400, 0]])), "a slow leader with empty blocks");
  t.ok(isKept(rateOf([[40, 200], usual, usual, [1, 0]])), "quick empty blocks");
  t.ok(isKept(rateOf([usual, usual, slow, slow], [0.4, 0.4, 0.1, 0.1])), "two light ones");
  t.ok(rateOf([usual, usual, slow, slow]) < honest / 4, "half of the weight");
  t.ok(rateOf([usual, usual, usual, slow], [0.2, 0.2, 0.2, 0.4]) < honest / 2, "a heavy one");
});

t.test(
  "W11: a source with thousands of checks delays another's by one window, keeps its order, and leaves half of the queue",
  async (t) => {
    let checkedCount = 0;
    const workers = createSignatureWorkers({
      count: 0,
      checksMax: 7_700,
      bytesMax: 1 << 24,
      batchDeadlineMs: 1_000,
      workerFile: SIGNATURE_WORKER_FILE,
      verifyEd25519: () => ++checkedCount > 0,
      checkSeal: undefined,
      onEvent: () => undefined,
    });
    t.teardown(() => workers.stop());
    const check = { publicKey: new Uint8Array(32), message: new Uint8Array(8), signature: new Uint8Array(64) };
    const checkedWhenDone = (count, source) =>
      new Promise((resolve) => workers.verify(new Array(count).fill(check), () => resolve(checkedCount), source) || resolve("busy"));
    const flood = Array.from({ length: 64 }, () => checkedWhenDone(64, "flooder"));
    const beyond = checkedWhenDone(64, "flooder");
    const others = [checkedWhenDone(1, "honest"), checkedWhenDone(1, undefined), checkedWhenDone(3_603, "late")];
    t.equal(workers.waitingChecks, 4_098);
    t.same(await Promise.all([beyond, ...others]), ["busy", 513, 514, "busy"]);
    const ends = await Promise.all(flood);
    t.same(
      ends,
      ends.toSorted((left, right) => left - right),
    );
    t.same([checkedCount, workers.waitingChecks], [4_098, 0]);
  },
);
