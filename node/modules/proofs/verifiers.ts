/** NM9: the verifiers of all modules that have one. A chain without such a module starts no thread and no process. */

import type { ProofVerifiers } from "../../../ledger/modules/proofs.ts";
import type { ModulesReader } from "../../../ledger/modules/reader.ts";
import { assert } from "../../../types/assert.ts";
import { isActiveOrPlanned, type NodePart } from "../host.ts";
import { Verifier } from "./verifier.ts";

export interface NodeVerifiers extends ProofVerifiers {
  /** Starts the verifiers of active and planned modules, so that they are warm for their first proof. */
  startDue(modules: ModulesReader): void;
  /** Resolves when a verifier has failed. The node must stop then. */
  readonly failed: Promise<Error>;
  /** Registers the one consumer of validation results that arrive in the background. */
  onResult(wake: () => void): void;
  stop(): Promise<void>;
}

/** The caller may replace elements of `parts` later. */
export function createVerifiers(parts: readonly NodePart[]): NodeVerifiers {
  const running = new Map<string, Verifier>();
  const { promise: failed, resolve: onFailure } = Promise.withResolvers<Error>();
  let wake = (): void => undefined;

  function verifierOf(module: string): Verifier {
    const file = parts.find(({ api }) => api.name === module)?.node.proofVerifier;
    assert(file !== undefined, `NM9: the node part of ${module} names its verifier`);
    const verifier = running.get(module) ?? new Verifier({ module, file, onFailure, onResult: () => wake() });
    running.set(module, verifier);
    return verifier;
  }

  return {
    poll: (module, job) => verifierOf(module).poll(job),
    wait: (module, job) => verifierOf(module).wait(job),
    startDue(modules) {
      for (const { api, node } of parts)
        if (node.proofVerifier !== undefined && !running.has(api.name) && isActiveOrPlanned(api, modules)) verifierOf(api.name);
    },
    failed,
    onResult(consumer) {
      wake = consumer;
    },
    stop: async () => void (await Promise.all([...running.values()].map((verifier) => verifier.stop()))),
  };
}
