/** MK45: verifiers of one run of a node, whose validation results take a seeded time. So nodes execute a block with a proof at different
 *  times. */

import type { VerifyLater } from "../../chaos/workload/fixture.ts";
import type { Scheduler } from "../../chaos/workload/scheduler.ts";
import { sha256 } from "../../crypto/hashes.ts";
import type { ReplicaInput } from "../../engine/replica/interface.ts";
import type { ModuleState } from "../../ledger/modules/interface.ts";
import type { ProofVerifiers } from "../../ledger/modules/proofs.ts";
import { assert } from "../../types/assert.ts";
import { toHex } from "../../types/bytes.ts";

const DELAY_US_MAX = 128_000;

/** After a restart the input is needless, and harmless. */
export const verifyLaterOf =
  (node: { input(input: ReplicaInput): void }, scheduler: Pick<Scheduler, "after">): VerifyLater =>
  (delayUs, finish) =>
    scheduler.after(delayUs, () => {
      finish();
      node.input({ type: "proofsVerified" });
    });

export function createProofVerifiers(states: readonly ModuleState[], node: number, later: VerifyLater): ProofVerifiers {
  /** Undefined while the job runs. */
  const results = new Map<string, boolean | undefined>();

  function wait(module: string, job: Uint8Array): boolean {
    const verifyProof = states.findLast(({ api }) => api.name === module)?.verifyProof;
    assert(verifyProof !== undefined, `MK44: the simulator was given the verifier of ${module}`);
    return verifyProof(job);
  }

  function poll(module: string, job: Uint8Array): boolean | undefined {
    const hash = sha256(job);
    const key = `${module} ${toHex(hash)}`;
    if (results.has(key)) return results.get(key);
    const result = wait(module, job);
    results.set(key, undefined);
    later(((hash[node % hash.length] as number) * DELAY_US_MAX) / 256, () => results.set(key, result));
    return undefined;
  }

  return { poll, wait };
}
