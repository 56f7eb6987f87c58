/** What the proofs of hidden accounts cost, also in decryption shares of sealing, which are one multiplication by libsodium each.
 *  Run: node exchange/modules/hidden/bench/hidden_bench.ts */

import process from "node:process";
import { loadSealingGroup } from "../../../../node/machine/sealing_backend.ts";
import { medianUs } from "../../../../scripts/bench/harness.ts";
import { assert } from "../../../../types/assert.ts";
import { concatBytes } from "../../../../types/bytes.ts";
import { amountPoint, commit, encrypt } from "../crypto/commitments.ts";
import { findAmount } from "../crypto/discrete_log.ts";
import { openingsOf } from "../crypto/notes.ts";
import { encodePoint, pointFromHash } from "../crypto/points.ts";
import { type Holdings, proveBand, proveOrder, proveWithdrawal } from "../crypto/prove.ts";
import type { Statement } from "../crypto/statements.ts";
import { verifyStatement } from "../crypto/verify.ts";

export interface ProofFigures {
  readonly proveMs: number;
  readonly verifyMs: number;
  readonly verifyPerShare: number;
}

export interface HiddenBenchReport {
  readonly shareUs: number;
  /** A deal is two bands. */
  readonly proofs: Readonly<Record<"withdrawal" | "band" | "order", ProofFigures>>;
  /** The slowest search for an opened size (HO4). */
  readonly findMs: number;
}

const msOf = (work: () => unknown): number => Math.round(medianUs({ rounds: 5, calls: 1, work: () => void work() }) / 100) / 10;

export async function benchHidden(): Promise<HiddenBenchReport> {
  const randomness = new Uint8Array(64).fill(7);
  const group = await loadSealingGroup();
  const [point, scalar] = [group.pointFromHash(randomness), group.scalarFromHash(randomness)];
  const shareUs = medianUs({ rounds: 5, calls: 200, work: () => void group.multiply(point, scalar) });
  const key = encodePoint(pointFromHash(randomness));
  const [size, cash, ...lots] = openingsOf([10_000, 10 ** 12, ...new Array<number>(16).fill(500)], randomness);
  const secrets = { held: { size, cash } as Holdings, lots, randomness };
  const account = { owner: "", version: 1, size: commit(key, secrets.held.size), cash: commit(key, secrets.held.cash) };
  const about = { scope: { chainId: "", pool: 1, key }, account };

  function figuresOf<S extends Statement>(statement: S, prove: (statement: S, given: typeof secrets) => Uint8Array): ProofFigures {
    const proof = prove(statement, secrets);
    const verifyMs = msOf(() => assert(verifyStatement(statement, proof), "the proof holds"));
    return { proveMs: msOf(() => prove(statement, secrets)), verifyMs, verifyPerShare: Math.round((1_000 * verifyMs) / shareUs) };
  }

  const order = {
    auction: 1,
    buyCosts: new Array<bigint>(8).fill(10n ** 6n),
    lotSize: 1n,
    ciphertexts: concatBytes(lots.map((each) => encrypt(key, each))),
  };
  const band = { purpose: "renewal", change: { size: 0n, cash: 0n }, edges: { low: 90n, high: 110n } } as const;
  const proofs = {
    withdrawal: figuresOf({ type: "withdrawal", ...about, asset: "cash", amount: 1n }, proveWithdrawal),
    band: figuresOf({ type: "band", ...about, ...band }, proveBand),
    order: figuresOf({ type: "order", ...about, ...order }, proveOrder),
  };
  const limit = 2n ** 23n;
  return { shareUs, proofs, findMs: msOf(() => findAmount(amountPoint(-limit), { min: -limit, max: limit - 1n })) };
}

if (import.meta.main) process.stdout.write(`${JSON.stringify(await benchHidden(), undefined, 2)}\n`);
