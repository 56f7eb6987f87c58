/** The processor time of one validator's thread in a DKG with the real suite, in steps like the replica's (KG10). All messages of a phase
 *  come in one block, which is the worst case. The other validators check nothing, to keep the run short. */

import process from "node:process";
import { ed25519PublicKeyOf, signEd25519, verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import { sha256 } from "../../crypto/hashes.ts";
import { dealtKey } from "../../engine/sealing/keygen/dealer.ts";
import type { Keygen, KeygenOptions } from "../../engine/sealing/keygen/interface.ts";
import { createKeygen } from "../../engine/sealing/keygen/keygen.ts";
import { withPauses } from "../../engine/sealing/keygen/pauses.ts";
import { loadSealingBackend } from "../../node/machine/sealing_backend.ts";
import { assert } from "../../types/assert.ts";
import { toHex } from "../../types/bytes.ts";
import { type ChainId, Epoch, Height, TimestampMs, ValidatorIndex, type ValidatorSetHash } from "../../types/ids.ts";
import type { Pieces } from "../../types/pieces.ts";
import type { SealingBackend } from "../../types/sealing/sealing.ts";

export interface KeygenTimes {
  readonly totalMs: number;
  /** A start from the snapshot of the live key. */
  readonly restartMs: number;
  /** Of both. */
  readonly longestStepMs: number;
}

interface KeygenPlan {
  readonly count: number;
  readonly absent: number;
  readonly isResharing: boolean;
}

const BLOCKS_MAX = 8;

export async function benchKeygen(plan: KeygenPlan): Promise<KeygenTimes> {
  const suite = await loadSealingBackend();
  const create = validatorsOf(suite, plan);
  const anyShare = new Uint8Array(32);
  const unchecking = { ...suite, isPublicKey: () => true, isDealWellFormed: () => true, receiveShare: () => anyShare };
  // The absent are spread over the set, since the Lagrange coefficients of consecutive dealers are small and cheap.
  const present = Array.from({ length: plan.count }, (_, index) => index).filter((index) => index % 3 !== 1 || index > 3 * plan.absent);
  const [last, ...rest] = present.toReversed() as [number, ...number[]];
  const others = rest.map((index) => create(index, { suite: unchecking, verify: () => true }));
  const checking = { suite, verify: verifyEd25519 };
  const own = create(last, checking);
  const steps = timeSteps(deal(own));
  for (let height = 1; own.live === undefined; height++) {
    assert(height <= BLOCKS_MAX, "each phase ends with its window");
    const messages = [...others, own].flatMap((each) => each.due()?.message ?? []);
    const block = { height: Height.of(height), timeMs: TimestampMs.of(10 * height), rules: 2, messages } as const;
    const { phase } = own.status;
    steps.push(...timeSteps(take(own, block)));
    if (phase !== "revealing" && own.status.phase !== "live") for (const each of others) each.apply(block);
  }
  const restarted = create(last, checking);
  const restart = timeSteps(restarted.restoreInPieces(own.encode(), "trusted"));
  assert(restarted.secretShare !== undefined, "the restarted validator has its share");
  return { totalMs: sum(steps), restartMs: sum(restart), longestStepMs: Math.max(...steps, ...restart) };
}

function* deal(keygen: Keygen): Pieces<void> {
  keygen.due();
  yield 0;
}

function* take(keygen: Keygen, block: Parameters<Keygen["apply"]>[0]): Pieces<unknown> {
  yield* keygen.prepare(block);
  return [keygen.apply(block), keygen.encode(), keygen.due(), keygen.secretShare];
}

function timeSteps(pieces: Pieces<unknown>): number[] {
  const steps = withPauses(pieces);
  const times: number[] = [];
  for (let isDone = false; !isDone;) {
    const before = process.threadCpuUsage();
    isDone = steps.next().done === true;
    const { user, system } = process.threadCpuUsage(before);
    times.push((user + system) / 1_000);
  }
  return times;
}

function validatorsOf(
  suite: SealingBackend,
  { count, isResharing }: KeygenPlan,
): (index: number, backends: Pick<KeygenOptions, "suite" | "verify">) => Keygen {
  const seeds = Array.from({ length: count }, (_, index) => sha256(Uint8Array.of(index)));
  const validators = seeds.map((seed) => ({
    ed25519PublicKey: toHex(ed25519PublicKeyOf(seed)),
    sealingPublicKey: suite.publicKeyOf(suite.deriveSecretKey(seed)),
  }));
  const threshold = count - Math.floor((count - 1) / 3);
  const domain = { chainId: "11".repeat(32) as ChainId, epoch: Epoch.ZERO, validatorSetHash: "22".repeat(32) as ValidatorSetHash };
  const previous = isResharing ? dealtKey({ suite, seed: new Uint8Array(32), validatorCount: count, threshold, isTest: true }) : undefined;
  assert(previous?.ok !== false, "a test may deal a key");
  const resharing = previous && { previousKey: previous.key, holders: validators };
  return (position, backends) => {
    const [index, seed] = [ValidatorIndex.of(position), seeds[position] as Uint8Array];
    const holder = previous && { index, secretShare: previous.secretShares[position] as Uint8Array };
    const self = { index, sealingSecretKey: suite.deriveSecretKey(seed), sign: (bytes: Uint8Array) => signEd25519(seed, bytes), holder };
    return createKeygen({ ...backends, domain, validators, threshold, windowMs: 1, resharing, self });
  };
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
