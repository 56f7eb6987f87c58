/** E25: a client that follows the validator sets believes each end of an epoch only as far as the set before it, and old ones only below a checkpoint. */

import t from "tap";
import type { ChainTrust } from "../../client/certified_header.ts";
import { verifyKeyProof } from "../../client/key_proof.ts";
import { type Checkpoint, createValidatorSets } from "../../client/validator_sets.ts";
import { chainIdOf, hashHeader, validatorSetContext } from "../../crypto/hashes.ts";
import { boundaryCodec } from "../../types/blocks/boundary.ts";
import { Epoch, Height, TimestampMs, ZERO_HASH } from "../../types/ids.ts";
import { ANY_STORE } from "../../types/members/members.ts";
import type { ValidatorSet } from "../../types/votes/validator_set.ts";
import { certify, genesisWith, header, keyProof } from "./fake_node.ts";

const genesis = genesisWith([]);
const trust: ChainTrust = {
  chainId: chainIdOf(genesis),
  validators: validatorSetContext({ epoch: genesis.epoch, validators: genesis.validators }),
};
const NOW_MS = 50 * 86_400_000;

/** The same validators go on, in another order of names. */
const nextSet: ValidatorSet = {
  epoch: Epoch.next(genesis.epoch),
  validators: genesis.validators.map((validator) => ({
    ...validator,
    seat: { member: validator.ed25519PublicKey as never, store: ANY_STORE },
  })),
};
const next = validatorSetContext(nextSet);

function proof(signers: readonly number[], ageMs = 1_000): Uint8Array {
  const closing = header({
    height: Height.of(12),
    timeMs: TimestampMs.of(NOW_MS - ageMs),
    end: { nextSetHash: next.hash, closingHash: ZERO_HASH },
  });
  return boundaryCodec.encode({ closing, nextSet, certificate: certify(genesis, closing, { signers }), tail: undefined });
}

async function follow(bytes: Uint8Array, checkpoint?: Checkpoint | "genesis") {
  const ask = async () => ({ ok: true, value: [bytes] }) as const;
  const answer = await createValidatorSets({ genesis: trust, checkpoint, ask, nowMs: () => NOW_MS }).at(nextSet.epoch);
  return answer.ok ? answer.trust.validators.hash : answer.reason;
}

t.test("E25: createValidatorSets: a quorum of the set before ends its epoch, and nobody else", async (t) => {
  t.equal(await follow(proof([0, 1, 2])), next.hash);
  t.equal(await follow(proof([0, 1])), "noQuorum");
  t.equal(await follow(Uint8Array.of(1, 2)), "malformedBoundary");
});

t.test("E25: an end of long ago needs a checkpoint above it, and that has to fit", async (t) => {
  const old = proof([0, 1, 2], 11 * 86_400_000);
  t.equal(await follow(old), "checkpointNeeded");
  t.equal(await follow(old, { epoch: genesis.epoch, validatorSetHash: trust.validators.hash }), "checkpointNeeded");
  t.equal(await follow(old, { epoch: nextSet.epoch, validatorSetHash: trust.validators.hash }), "otherCheckpoint");
  t.equal(await follow(old, { epoch: nextSet.epoch, validatorSetHash: next.hash }), next.hash);
  t.equal(await follow(old, "genesis"), next.hash);
});

t.test("E25: questions at the same time follow each end once", async (t) => {
  const ask = async () => ({ ok: true, value: [proof([0, 1, 2])] }) as const;
  const sets = createValidatorSets({ genesis: trust, checkpoint: undefined, ask, nowMs: () => NOW_MS });
  t.match(await Promise.all([sets.at(nextSet.epoch), sets.at(nextSet.epoch)]), [{ ok: true }, { ok: true }]);
});

const CHECKPOINT = { epoch: nextSet.epoch, validatorSetHash: next.hash };
const setsWith = (proofs: readonly Uint8Array[], checkpoint: Checkpoint | undefined) =>
  createValidatorSets({ genesis: trust, checkpoint, ask: async () => ({ ok: true, value: proofs }), nowMs: () => NOW_MS });

t.test("E25: old keys end their epoch with the time of today, or never: a checkpoint shows both", async (t) => {
  t.equal(await follow(proof([0, 1, 2]), { ...CHECKPOINT, validatorSetHash: trust.validators.hash }), "otherCheckpoint");
  t.match(await setsWith([], CHECKPOINT).at(genesis.epoch), { reason: "wrongEpoch" });
});

t.test("E19, E25: verifyKeyProof: validators that are known to be replaced vouch for no sealing key", async (t) => {
  const before = header({ timeMs: TimestampMs.of(NOW_MS - 3_600_000) });
  async function verdictOf(sets: ReturnType<typeof setsWith>): Promise<string> {
    const known = await sets.of(before);
    const proven = known.ok ? verifyKeyProof(keyProof(genesis, before), known.trust) : known;
    return proven.ok ? "ok" : proven.reason;
  }
  t.equal(await verdictOf(setsWith([proof([0, 1, 2])], CHECKPOINT)), "retiredSet", "below a checkpoint, however young the end");
  for (const [ageMs, verdict] of [
    [1_000, "ok"],
    [61_000, "replacedValidators"],
  ] as const) {
    const sets = setsWith([proof([0, 1, 2], ageMs)], undefined);
    t.equal(await verdictOf(sets), "ok", "nothing is known of the end");
    await sets.at(nextSet.epoch);
    t.equal(await verdictOf(sets), verdict, `${ageMs} ms after it`);
  }
});

t.test(
  "E6, E25: createValidatorSets: a set certifies nothing that is higher or later than the end of its epoch, and no tail block",
  async (t) => {
    const sets = setsWith([proof([0, 1, 2])], undefined);
    await sets.at(nextSet.epoch);
    const before = header({ height: Height.of(11), timeMs: TimestampMs.of(NOW_MS - 2_000) });
    t.match(await sets.of(before), { ok: true });
    t.match(await sets.of({ ...before, height: Height.of(13) }), { reason: "wrongEpoch" });
    t.match(await sets.of({ ...before, timeMs: TimestampMs.of(NOW_MS) }), { reason: "wrongEpoch" });
    const tail = { ...before, end: { nextSetHash: next.hash, closingHash: hashHeader(before) } };
    t.match(await setsWith([], undefined).of(tail), { reason: "wrongEpoch" });
  },
);

t.test("E25: old keys sign another end that leads to the checkpoint: they certify nothing below it", async (t) => {
  const forged = header({ height: Height.of(11), timeMs: TimestampMs.of(NOW_MS - 2_000) });
  const sets = setsWith([proof([0, 1, 2])], CHECKPOINT);
  t.match(await sets.of(forged), { reason: "retiredSet" });
  t.match(await sets.of({ ...forged, epoch: nextSet.epoch }), { ok: true });
});

t.test("E25: a client that runs for long stops believing a set ten days after its end, unless it believes all", async (t) => {
  const old = header({ height: Height.of(11), timeMs: TimestampMs.of(NOW_MS - 2_000) });
  for (const [checkpoint, later] of [
    [undefined, { reason: "retiredSet" }],
    ["genesis", { ok: true }],
  ] as const) {
    let nowMs = NOW_MS;
    const ask = async () => ({ ok: true, value: [proof([0, 1, 2])] }) as const;
    const sets = createValidatorSets({ genesis: trust, checkpoint, ask, nowMs: () => nowMs });
    await sets.at(nextSet.epoch);
    t.match(await sets.of(old), { ok: true });
    nowMs += 6 * 86_400_000;
    const seen = header({ epoch: nextSet.epoch, height: Height.of(99), timeMs: TimestampMs.of(nowMs) });
    await sets.of(seen, certify(genesis, seen, { signers: [0, 1, 2], set: next }));
    nowMs += 5 * 86_400_000;
    t.match(await sets.of(old), later);
    t.match(await sets.of({ ...old, epoch: nextSet.epoch }), { ok: true }, "the present set is believed as before");
  }
});
