/** Composes the fullest blocks that a faulty leader can propose, and times all that a validator does for one: parsing, signatures,
 *  decrypting with four validators, and execution up to the state root. */

import { ed25519PublicKeyOf, signEd25519, verifyEd25519 } from "../../../crypto/ed25519_sodium.ts";
import type { ExecutableBlock, ParsedTransaction } from "../../../types/application.ts";
import { BLOCK_GAS_MAX } from "../../../types/fees/prices.ts";
import { gasSlot, LANE_SEALED_MAX, TRANSACTION_GAS } from "../../../types/fees/work.ts";
import { ValidatorIndex } from "../../../types/ids.ts";
import { encodeContent } from "../../../types/sealing/envelope.ts";
import type { SealingBackend } from "../../../types/sealing/sealing.ts";
import { TRANSACTION_CODES } from "../../../types/transactions/result_codes.ts";
import { idOf, type MarginFixture, type Plan } from "../../modules/margin/sim/fixture.ts";

export interface Timed {
  readonly ms: number;
  /** Without the threads on which the runtime collects garbage and compiles. */
  readonly threadMs: number;
  /** Of 2,000 signature checks just before the block. They count as 128 ms, and take longer on a slow or busy machine. */
  readonly calibrationMs: number;
  /** GW13: the block's counted work, in thousands. */
  readonly counted: number;
  /** GW15: the transactions that it had no work for. */
  readonly blockFull: number;
}

export interface Filling {
  /** Given: the block has a full sealed lane, from `LANE_SENDER`. */
  readonly suite?: SealingBackend;
  readonly afterMs?: number;
  readonly built?: ExecutableBlock["built"];
}

const LANE_SENDER = "erin";
export const OPEN_MAX = Math.floor(BLOCK_GAS_MAX / (1 + TRANSACTION_GAS));
export const range = (length: number): number[] => Array.from({ length }, (_, index) => index);

const SEED = new Uint8Array(32).fill(7);
/** The shares that decrypt with four validators. */
const THRESHOLD = 3;
const laneNonces = new WeakMap<MarginFixture, number>();

/** As many plans as the gas of a block holds, if each has so many slots of 1 gas. */
export const fullOf = (slots: number, planOf: (index: number) => Plan): Plan[] =>
  range(Math.floor(BLOCK_GAS_MAX / (slots + TRANSACTION_GAS))).map(planOf);

export function timeBlock(fixture: MarginFixture, plans: readonly Plan[], { suite, afterMs = 1, built }: Filling = {}): Timed {
  const open = fixture.block(plans, afterMs);
  const lane = suite === undefined ? [] : laneOf(fixture);
  const message = encodeContent({ operations: [gasSlot(1)] });
  const opened = lane.map(() => ({ ok: true, message }) as const);
  const transactions = [...lane, ...open.transactions.slice(0, plans.length)];
  const block: ExecutableBlock = { ...open, transactions, opened, ...(built && { built }) };
  // The fixture's transactions have no signatures, so each is checked with a true one over bytes of its length.
  const signatures = new Map<number, Uint8Array>();
  for (const { bytes } of transactions)
    if (!signatures.has(bytes.length)) signatures.set(bytes.length, signEd25519(SEED, new Uint8Array(bytes.length)));
  const [publicKey, zeros] = [ed25519PublicKeyOf(SEED), new Uint8Array(2 ** 17)];
  const decrypt = suite && decrypterOf(suite);
  const calibrationMs = calibrate(publicKey);
  const [start, threadStart] = [process.cpuUsage(), process.threadCpuUsage()];
  for (const { bytes, sealed } of transactions) {
    if (sealed === undefined) fixture.ledger.parse(bytes);
    const signature = signatures.get(bytes.length) as Uint8Array;
    if (!verifyEd25519(publicKey, zeros.subarray(0, bytes.length), signature)) throw new Error("a signature is refused");
  }
  decrypt?.();
  const { receipts, moduleFailures = [] } = fixture.ledger.execute(block);
  const [ms, threadMs] = [msOf(process.cpuUsage(start)), msOf(process.threadCpuUsage(threadStart))];
  if (moduleFailures.length > 0) throw new Error(`a handler failed: ${moduleFailures[0]?.message}`);
  const codes = receipts.map(({ code }) => code);
  const failed = receipts.find(({ code }) => code !== TRANSACTION_CODES.ok && code !== TRANSACTION_CODES.blockFull);
  if (failed !== undefined)
    throw new Error(`a transaction failed: ${fixture.ledger.describeCode(Math.max(0, ...failed.operationCodes) || failed.code)}`);
  return {
    ms,
    threadMs,
    calibrationMs,
    counted: Math.round(fixture.ledger.query("work").total / 1_000),
    blockFull: codes.filter((code) => code === TRANSACTION_CODES.blockFull).length,
  };
}

function calibrate(publicKey: Uint8Array): number {
  const message = new Uint8Array(128);
  const signature = signEd25519(SEED, message);
  const start = process.threadCpuUsage();
  for (let count = 0; count < 2_000; count++) verifyEd25519(publicKey, message, signature);
  return msOf(process.threadCpuUsage(start));
}

const msOf = ({ user, system }: NodeJS.CpuUsage): number => Math.round((user + system) / 1_000);

/** The ledger never reads a ciphertext. */
function laneOf(fixture: MarginFixture): ParsedTransaction[] {
  // The sender may have sent one open transaction.
  const first = laneNonces.get(fixture) ?? 1;
  laneNonces.set(fixture, first + LANE_SEALED_MAX);
  return range(LANE_SEALED_MAX).map((at) => {
    const common = { sender: idOf(LANE_SENDER), nonce: first + at, expiryHeight: 2 ** 40 };
    const sealed = { ...common, chainId: fixture.ledger.chainId, gasLimit: 3, fee: Number(fixture.feeMax) };
    const transaction = { ...common, hash: idOf(`sealed ${first + at}`), bytes: new Uint8Array(512), operationCount: 3, sealed };
    return transaction as unknown as ParsedTransaction;
  });
}

/** Returns a function that does a validator's part for a full lane: the check, its own share, combining, and opening. */
function decrypterOf(suite: SealingBackend): () => void {
  const secret = suite.deriveSecretKey(SEED);
  const [publicKey, label] = [suite.publicKeyOf(secret), new Uint8Array(150)];
  const sealed = suite.seal({ publicKey, label, message: new Uint8Array(256), randomness: new Uint8Array(64) });
  const given = { publicKey, label, sealed };
  return () => {
    for (let count = 0; count < LANE_SEALED_MAX; count++) {
      const isSound = suite.check(given);
      // The shares of a constant polynomial are all equal.
      const share = suite.shareOf(secret, sealed);
      suite.combine({ ...given, shares: range(THRESHOLD).map((index) => ({ validator: ValidatorIndex.of(index), share })) });
      if (!isSound || !suite.open({ ...given, seed: new Uint8Array(32) }).ok) throw new Error("the lane does not open");
    }
  };
}
