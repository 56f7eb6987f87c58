/** Shared signature checks of one validator, with a clock, workers and peers that the test plays. */

import t from "tap";
import { createStream } from "../../../chaos/trace/streams.ts";
import { ATTESTATIONS_MAX, Attestations, LATE_VIEWS } from "../../../engine/mempool/attestations.ts";
import { type BatchResult, type Forgery, HELD_BATCHES_MAX, SharedChecks } from "../../../engine/mempool/shared_checks.ts";
import { columnOf } from "../../../types/collections/hash_column.ts";
import { type BatchId, Epoch, type TransactionHash, ValidatorIndex, View } from "../../../types/ids.ts";
import type { PeerKey, Sender } from "../../../types/sender.ts";
import type { ValidatorSet } from "../../../types/votes/validator_set.ts";

const hexOf = (number: number): string => number.toString(16).padStart(64, "0");
const setOf = (weights: readonly number[], epoch = 0) => ({ epoch, validators: weights.map((weight) => ({ weight })) }) as ValidatorSet;
const equal = (count: number): number[] => new Array<number>(count).fill(1);
const linkOf = (validator: number): Sender => ({ type: "validator", validator: ValidatorIndex.of(validator), peer: "p" as PeerKey });

/** We are validator 0, so of four we check the batches of 3, and 2 checks those of 1. Δ/4 is 25 ms. Batch n holds transaction n. */
function bench({ count = 4, samplesPerSecond = 0 } = {}) {
  const state = { set: setOf(equal(count)), view: 1, nowMs: 0 };
  const ended: string[] = [];
  const attested: number[] = [];
  const forgeries: Forgery[] = [];
  const checking = new Map<number, (result: BatchResult) => void>();
  const timers = new Set<{ readonly atMs: number; readonly act: () => void }>();
  const checks = new SharedChecks({
    context: () => ({
      set: state.set,
      self: ValidatorIndex.of(0),
      view: View.of(state.view),
      deltaMs: 100,
      indexOf: (sender) => (sender.type === "validator" && sender.validator < count ? sender.validator : undefined),
    }),
    isTrusting: true,
    samplesPerSecond,
    nowMs: () => state.nowMs,
    random: createStream(1, "samples").real,
    after: (ms, act) => void timers.add({ atMs: state.nowMs + ms, act }),
    attest: ({ batchId }) => attested.push(Number.parseInt(batchId, 16)),
    onForgery: (forgery) => forgeries.push(forgery),
  });
  const attest = (from: number | Sender, batch: number, epoch: number = state.set.epoch): void =>
    checks.onAttestation(typeof from === "number" ? linkOf(from) : from, { epoch: Epoch.of(epoch), batchId: hexOf(batch) as BatchId });
  // Everybody has attested something, so everybody is waited for.
  for (let validator = 1; validator < count; validator++) attest(validator, 0);
  return {
    state,
    checks,
    ended,
    attested,
    forgeries,
    attest,
    checking: () => [...checking.keys()],
    send(author: number, batch: number, signatureCount = 1): void {
      checks.take({
        id: hexOf(batch) as BatchId,
        author: linkOf(author),
        hashes: columnOf([hexOf(batch) as TransactionHash]),
        signatureCount,
        check: (done) => void checking.set(batch, done),
        accept: (epoch) => void ended.push(`${batch} ${epoch === undefined ? "checked" : `attested in ${epoch}`}`),
        drop: () => void ended.push(`${batch} dropped`),
      });
    },
    conclude(batch: number, result: BatchResult = "valid"): void {
      const done = checking.get(batch) as (result: BatchResult) => void;
      checking.delete(batch);
      done(result);
    },
    pass(ms: number): void {
      state.nowMs += ms;
      for (const timer of [...timers]) if (timer.atMs <= state.nowMs && timers.delete(timer)) timer.act();
    },
  };
}

t.test("SP11: the checkers are the validators after the author, until all have more than a third of the weight", async (t) => {
  for (const [weights, author, checkers] of [
    [equal(1), 0, []],
    [equal(3), 2, [0]],
    [equal(4), 3, [0]],
    [equal(6), 0, [1, 2]],
    [equal(16), 13, [14, 15, 0, 1, 2]],
    [[4, 1, 1, 3], 0, []],
    [[4, 1, 1, 3], 3, [0]],
    [[4, 1, 1, 3], 1, [2, 3]],
  ] as const)
    t.same(new Attestations(setOf(weights)).checkersAfter(ValidatorIndex.of(author)), checkers, `${author} of ${weights}`);
});

t.test("SP11: a checker attests only what it has found valid itself, whatever others attest", async (t) => {
  const { send, attest, conclude, ended, attested } = bench();
  for (const batch of [1, 2, 3]) attest(1, batch);
  for (const batch of [1, 2, 3]) send(3, batch);
  t.same([ended, attested], [[], []]);
  conclude(1, "busy");
  conclude(2, "valid");
  conclude(3, "forged");
  t.same([ended, attested], [["1 dropped", "2 checked", "3 dropped"], [2]]);
});

t.test("SP11: a batch is good with more than a third, in which the author and every other validator count once", async (t) => {
  const { send, attest, ended, checking, checks, attested } = bench({ count: 6 });
  attest(2, 1);
  send(1, 1, 10);
  for (const from of [1, 2, 6, { type: "relay", peer: "p" as PeerKey } as const]) attest(from, 1);
  attest(3, 1, 1);
  attest(3, 2);
  t.same(ended, [], "nor do outsiders, relays, other epochs or other batches count");
  attest(5, 1);
  t.same([ended, checking(), attested, checks.attested], [["1 attested in 0"], [], [], 10]);
});

t.test("SP11: a batch from outside the set is checked, and its forgery proves nothing about attestations", async (t) => {
  const { send, attest, conclude, ended, checks } = bench();
  for (const from of [1, 2, 3]) attest(from, 1);
  send(4, 1);
  conclude(1, "forged");
  t.same([ended, checks.isTrusting], [["1 dropped"], true]);
});

t.test("SP11: an author's batches leave in their order, and hold up no other author's", async (t) => {
  const { send, attest, ended } = bench();
  for (const [author, batch] of [
    [1, 1],
    [1, 2],
    [2, 3],
  ] as const)
    send(author, batch);
  attest(2, 2);
  attest(3, 3);
  attest(2, 1);
  t.same(ended, ["3 attested in 0", "1 attested in 0", "2 attested in 0"]);
});

t.test("SP11: attestations end with their epoch, also for a batch that waits behind another", async (t) => {
  const { send, attest, conclude, pass, checking, ended, state } = bench();
  send(1, 1);
  send(1, 2);
  attest(2, 2);
  attest(2, 3);
  state.set = setOf(equal(4), 1);
  pass(25);
  send(1, 3);
  t.same([checking(), ended], [[1, 2, 3], []]);
  attest(2, 1);
  t.same(ended, []);
  conclude(1);
  t.same(ended, ["1 checked"]);
});

t.test("SP11: a validator's oldest attestations are forgotten, and an author's batches beyond the limit are dropped", async (t) => {
  const { send, attest, ended } = bench();
  attest(3, 1);
  for (let batch = 2; batch <= 2 + ATTESTATIONS_MAX; batch++) attest(2, batch);
  send(1, 3);
  send(1, 2);
  send(2, 1);
  t.same(ended.splice(0), ["3 attested in 0", "1 attested in 0"]);
  for (let batch = 1; batch <= HELD_BATCHES_MAX; batch++) send(1, 10_000 + batch);
  t.same(ended, [`${10_000 + HELD_BATCHES_MAX} dropped`]);
});

t.test("SP11: an attested batch that waits behind another still ends when its attestation has been forgotten", async (t) => {
  for (const isAttestedFirst of [true, false]) {
    const { send, attest, conclude, pass, ended } = bench();
    send(1, 1);
    if (isAttestedFirst) attest(2, 2);
    send(1, 2);
    attest(2, 2);
    pass(25);
    for (let batch = 3; batch < 3 + ATTESTATIONS_MAX; batch++) attest(2, batch);
    conclude(1);
    t.same(ended, ["1 checked", "2 attested in 0"]);
  }
});

t.test("SP12: a batch is checked when its attestation is Δ/4 later than our own check would be, and either then releases it", async (t) => {
  const { send, attest, conclude, pass, checking, ended } = bench();
  send(3, 1);
  pass(40);
  conclude(1);
  send(1, 2);
  send(2, 3);
  pass(64);
  t.same(checking(), []);
  pass(1);
  t.same(checking(), [2, 3]);
  attest(2, 2);
  conclude(3);
  conclude(2);
  t.same(ended, ["1 checked", "2 attested in 0", "3 checked"]);
});

t.test("SP12: a late checker is not waited for during 64 views, and after them only if it attests again", async (t) => {
  for (const isBack of [true, false]) {
    const { send, attest, pass, checking, state } = bench();
    send(1, 1);
    pass(25);
    pass(25);
    if (isBack) attest(2, 1);
    state.view += LATE_VIEWS;
    send(1, 2);
    send(2, 3);
    state.view += 1;
    send(1, 4);
    t.same(checking(), isBack ? [1, 2] : [1, 2, 4]);
  }
});

t.test("SP12: a proposal that waits has its batch checked, with the unattested ones ahead of it", async (t) => {
  const { send, attest, checking, checks } = bench();
  for (const batch of [1, 2, 3, 4]) send(1, batch);
  send(2, 5);
  attest(2, 2);
  checks.onWanted([hexOf(3), hexOf(9)] as TransactionHash[]);
  t.same([checking(), checks.checked.proposal], [[1, 3], 2]);
});

t.test("SP12: all is sampled at low load, and about 500 signatures a second at high load, attested or not", async (t) => {
  for (const [size, least, most] of [
    [4, 8_000, 8_000],
    [50, 9_000, 12_500],
  ] as const) {
    const { send, attest, conclude, checking, pass, checks, ended } = bench({ samplesPerSecond: 500 });
    for (let batch = 1; batch <= 2_000; batch++) {
      attest(2, batch);
      send(1, batch, size);
      for (const sampled of checking()) conclude(sampled);
      pass(10);
    }
    const { sample } = checks.checked;
    t.ok(sample >= least && sample <= most, `${sample} of ${2_000 * size} in 20 s`);
    t.equal(ended.filter((end) => end.endsWith("checked")).length * size, sample, "a sampled batch waits for its check");
  }
});

t.test("SP12: after a forgery no attestation counts, whether it came earlier or later, but we still attest", async (t) => {
  const { send, attest, conclude, checking, ended, forgeries, attested } = bench();
  send(1, 1);
  send(1, 2);
  attest(2, 2);
  send(3, 3);
  attest(1, 3);
  conclude(3, "forged");
  attest(2, 1);
  attest(3, 4);
  send(2, 4);
  t.same([checking(), ended], [[1, 2, 4], ["3 dropped"]]);
  conclude(4, "forged");
  t.same(forgeries, [{ epoch: 0, batchId: hexOf(3), attesters: [3, 1] }]);
  send(3, 5);
  conclude(5);
  t.same(attested, [5]);
});

t.test("SP12: a forgery that is found after attestations have released its batch ends trust too", async (t) => {
  const { send, attest, conclude, pass, checks, ended } = bench();
  send(1, 1);
  pass(25);
  attest(2, 1);
  conclude(1, "forged");
  t.same([ended, checks.isTrusting], [["1 attested in 0"], false]);
});
