/** CL9: how long a client believes a validator set. The node hides every end of an epoch and shows headers of the moment, as whoever holds retired keys
 *  would. Real certificates, a clock of the test's own. */

import t from "tap";
import {
  type Checkpoint,
  createLightClient,
  createTrader,
  type LightClientOptions,
  placeOrder,
  type Rpc,
  validatorsOf,
} from "../../client/index.ts";
import { createValidatorSets } from "../../client/validator_sets.ts";
import { chainIdOf, validatorSetContext } from "../../crypto/hashes.ts";
import { type BlockHeader, blockHeaderCodec } from "../../types/blocks/block.ts";
import { boundaryCodec } from "../../types/blocks/boundary.ts";
import type { Genesis } from "../../types/genesis.ts";
import { Epoch, Height, TimestampMs, ZERO_HASH } from "../../types/ids.ts";
import { ANY_STORE } from "../../types/members/members.ts";
import type { KeyId } from "../../types/sealing/sealing.ts";
import { certificateCodec } from "../../types/votes/vote.ts";
import { certify, genesisWith, header, keyProof } from "./fake_node.ts";
import { payer } from "./shown_chain.ts";

const DAY_MS = 86_400_000;
const SIGNERS = [0, 1, 2];
const FIXED = genesisWith([payer.id]);
const times = { epochMsMin: 1, answerMs: 1, absentMs: 1, voiceMs: 1, evidenceMs: 1, jailMs: 1 };
const WITH_MEMBERS: Genesis = { ...FIXED, members: { ...times, seatsMax: 8, finePercent: 5, absenceHeights: 1_024 } };
const UNDATED: Checkpoint = { epoch: FIXED.epoch, validatorSetHash: validatorsOf(FIXED).hash };
const ok = async <Value>(value: Value) => ({ ok: true, value }) as const;

function start(genesis: Genesis, checkpoint?: LightClientOptions["checkpoint"]) {
  const now = { day: 0, change: {} as Partial<BlockHeader>, signers: SIGNERS };
  const nowMs = (): number => genesis.timeMs + now.day * DAY_MS;
  const height = (): Height => Height.of(100 + Math.floor(now.day));
  const newest = () => {
    const named = header({ height: height(), timeMs: TimestampMs.of(nowMs()), ...now.change });
    return {
      header: blockHeaderCodec.encode(named),
      certificate: certificateCodec.encode(certify(genesis, named, { signers: now.signers })),
    };
  };
  const chainId = chainIdOf(genesis);
  const rpc = {
    genesis: () => ok({ chainId, genesis }),
    status: () => ok({ finalHeight: height() }),
    certificate: () => ok(newest()),
    account: () => ok({ certified: newest() }),
    sealing: () => ok({ type: "live", proof: keyProof(genesis) }),
    submit: async () => ({ ok: false, failure: { type: "aborted" } }),
  } as unknown as Rpc;
  const options = { rpc, chainId, checkpoint, nowMs };
  const light = createLightClient(options);
  async function headsOn(days: readonly number[]): Promise<string> {
    const verdicts: string[] = [];
    for (now.day of days) {
      const head = await light.head();
      verdicts.push(head.ok ? "ok" : head.reason);
    }
    return verdicts.join(" ");
  }
  return { now, options, light, newest, headsOn };
}

t.test("CL9: a set is believed for ten days after it was last known to be active", async (t) => {
  const dated = (day: number): Checkpoint => ({ ...UNDATED, timeMs: FIXED.timeMs + day * DAY_MS });
  for (const [title, genesis, checkpoint, days, verdicts] of [
    ["a young genesis", WITH_MEMBERS, undefined, [10], "ok"],
    ["an old genesis", WITH_MEMBERS, undefined, [11, 12], "checkpointNeeded checkpointNeeded"],
    ["following an unchanged set", WITH_MEMBERS, undefined, [9, 18, 27, 38], "ok ok ok checkpointNeeded"],
    ["a young checkpoint", WITH_MEMBERS, dated(360), [365], "ok"],
    ["an old checkpoint", WITH_MEMBERS, dated(354), [365], "checkpointNeeded"],
    ["an old checkpoint, members from a later height", FIXED, dated(0), [365], "checkpointNeeded"],
    ["a time in the future counts as now", WITH_MEMBERS, dated(999), [365, 376], "ok checkpointNeeded"],
    ["a time that is no number", WITH_MEMBERS, dated(Number.NaN), [1], "checkpointNeeded"],
    ["no time counts as the first use", WITH_MEMBERS, UNDATED, [365, 374, 385], "ok ok checkpointNeeded"],
    ["no members", FIXED, undefined, [365, 730], "ok ok"],
    ["no members, a checkpoint without a time", FIXED, UNDATED, [365, 730], "ok ok"],
    ["the opt-out", WITH_MEMBERS, "genesis", [365, 730], "ok ok"],
    ["an epoch that is none", WITH_MEMBERS, { ...UNDATED, epoch: 2.5 }, [1], "otherCheckpoint"],
  ] as const)
    t.equal(await start(genesis, checkpoint).headsOn(days), verdicts, title);
});

t.test("CL9: only a valid certificate renews the trust, up to its header's time and the client's clock", async (t) => {
  for (const [title, onDayNine, verdict] of [
    ["a valid one", {}, "ok"],
    ["too few signers", { signers: [0, 1] }, "checkpointNeeded"],
    ["an old header", { change: { timeMs: TimestampMs.of(FIXED.timeMs + DAY_MS) } }, "checkpointNeeded"],
  ] as const) {
    const { now, light, newest, headsOn } = start(WITH_MEMBERS);
    Object.assign(now, { day: 9 }, onDayNine);
    await light.trustOf(newest());
    Object.assign(now, { change: {}, signers: SIGNERS });
    t.equal(await headsOn([15]), verdict, title);
  }
  const { now, light, newest, headsOn } = start(WITH_MEMBERS);
  Object.assign(now, { day: 1, change: { timeMs: TimestampMs.of(999 * DAY_MS) } });
  await light.trustOf(newest());
  now.change = {};
  t.equal(await headsOn([12]), "checkpointNeeded", "a header of the future");
});

const members = FIXED.validators.map((each) => ({ ...each, seat: { member: each.ed25519PublicKey as never, store: ANY_STORE } }));
const setOf = (epoch: number, weight = 1) =>
  validatorSetContext({ epoch: Epoch.of(epoch), validators: members.map((each) => ({ ...each, weight })) });

/** Certified by the set of genesis. */
function endBefore(next: ReturnType<typeof setOf>, timeMs: number): Uint8Array {
  const end = { nextSetHash: next.hash, closingHash: ZERO_HASH };
  const closing = header({ epoch: Epoch.of(next.set.epoch - 1), timeMs: TimestampMs.of(timeMs), end });
  return boundaryCodec.encode({ closing, nextSet: next.set, certificate: certify(FIXED, closing, { signers: SIGNERS }), tail: undefined });
}

const trust = { chainId: chainIdOf(FIXED), validators: validatorsOf(FIXED) };

t.test("CL9: an expired set cannot end its epoch with the time of today, and a chain that gets members begins to expire", async (t) => {
  let nowMs = 365 * DAY_MS;
  const options = { genesis: trust, checkpoint: undefined, ask: () => ok([endBefore(setOf(3), 365 * DAY_MS)]), nowMs: () => nowMs };
  t.match(await createValidatorSets({ ...options, membersSinceMs: 0 }).at(Epoch.of(3)), { reason: "checkpointNeeded" });
  const sets = createValidatorSets(options);
  t.match(await sets.at(Epoch.of(3)), { ok: true });
  nowMs += 11 * DAY_MS;
  t.match(await sets.at(Epoch.of(3)), { reason: "checkpointNeeded" });
});

t.test("CL10: what retired keys sign below a checkpoint is not kept, so the next node can show the true set", async (t) => {
  const checkpoint = { epoch: 4, validatorSetHash: setOf(4).hash };
  for (const forged of [endBefore(setOf(3, 2), 0), endBefore(setOf(4, 2), 0)]) {
    const sets = createValidatorSets({ genesis: trust, checkpoint, ask: () => ok([forged]), nowMs: () => 0 });
    t.match(await sets.at(Epoch.of(4)), { ok: false });
    const honest = sets.through((from) => ok(from === 3 ? [endBefore(setOf(4), 0)] : []));
    t.match(await honest.at(Epoch.of(4)), { trust: { validators: { hash: checkpoint.validatorSetHash } } });
  }
});

const ORDER = { market: 1, side: "buy", price: 100, size: 10, id: 1 } as const;
/** The node of these tests breaks off every submission. */
const SENT = { type: "aborted" };

t.test("CL1: createTrader: where validators can change, it seals only to the key of a recent header", async (t) => {
  for (const [genesis, change, expected] of [
    [WITH_MEMBERS, {}, SENT],
    [WITH_MEMBERS, { keyId: "77".repeat(32) as KeyId }, { type: "notSent", reason: "replacedKey" }],
    [WITH_MEMBERS, { timeMs: TimestampMs.of(DAY_MS / 2) }, { type: "notSent", reason: "stale" }],
    [FIXED, { timeMs: TimestampMs.of(DAY_MS / 2) }, SENT],
  ] as const) {
    const { now, options } = start(genesis);
    Object.assign(now, { day: 1, change });
    t.match(await createTrader({ ...options, account: payer }).send([placeOrder(ORDER)]), expected);
  }
});

t.test("CL1: createTrader: a newer header with another key is noticed on every chain and with every checkpoint", async (t) => {
  const replaced = { keyId: "77".repeat(32) as KeyId };
  for (const [genesis, checkpoint, change, reason] of [
    [WITH_MEMBERS, "genesis", replaced, "replacedKey"],
    [FIXED, undefined, replaced, "replacedKey"],
    [FIXED, UNDATED, replaced, "replacedKey"],
  ] as const) {
    const { now, options } = start(genesis, checkpoint);
    Object.assign(now, { day: 5, change });
    t.match(await createTrader({ ...options, account: payer }).send([placeOrder(ORDER)]), { type: "notSent", reason });
  }
});

t.test("CL1: createTrader: without a sign of members, an `rpc` that shows no certificates will do", async (t) => {
  for (const certificate of [undefined, () => Promise.reject(new Error("not used")), async () => ({ ok: false, failure: SENT })]) {
    const { now, options } = start(FIXED);
    now.day = 5;
    const rpc = { ...options.rpc, certificate } as unknown as Rpc;
    t.match(await createTrader({ ...options, rpc, account: payer }).send([placeOrder(ORDER)]), SENT);
  }
});

t.test("CL1: sealingKey: a newest block whose certificate is not shown yet is asked for again", async (t) => {
  const { options, newest } = start(WITH_MEMBERS);
  const later = certify(WITH_MEMBERS, header({ height: Height.of(101) }), { signers: SIGNERS });
  const answers = [
    ok({ ...newest(), certificate: certificateCodec.encode(later) }),
    Promise.resolve({ ok: false, failure: { type: "refused", code: "notFound" } }),
  ];
  const rpc = { ...options.rpc, certificate: () => answers.shift() ?? ok(newest()) } as unknown as Rpc;
  t.match(await createLightClient({ ...options, rpc }).sealingKey(keyProof(WITH_MEMBERS)), { ok: true });
  t.equal(answers.length, 0);
});

t.test("CL9: createTrader: open orders keep its trust alive", async (t) => {
  const { now, options } = start(WITH_MEMBERS);
  const trader = createTrader({ ...options, account: payer });
  for (now.day of [0, 8, 16]) await trader.send([placeOrder(ORDER)], { isSealed: false });
  t.match(await trader.send([placeOrder(ORDER)]), SENT);
  t.match(await createTrader({ ...options, account: payer }).send([placeOrder(ORDER)]), { reason: "checkpointNeeded" }, "a new one");
});
