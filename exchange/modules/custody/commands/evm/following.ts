/** CU85: which contract a watcher guards. Only the contracts themselves show a move, since stolen keys can report a false one. */

import { type ContractReader, type ContractSummary, type EvmProvider, readContract } from "../../client/contract.ts";
import { EvmError } from "../../client/evm_error.ts";
import { hasPhases } from "../../versions.ts";
import { moveIdOf } from "../../wire/log.ts";
import type { EvmAddress } from "../../wire/terms.ts";
import type { Deployment } from "../../wire/typed_data.ts";

export interface Guarded {
  readonly deployment: Deployment;
  readonly reader: ContractReader;
  readonly summary: ContractSummary;
}

/** The contract that has the funds. It is found anew in each pass, since a reorganisation may undo a move. The first contract names no
 *  successor, so `successors` are those to try. Throws EvmError. */
export async function followMoves(
  evm: EvmProvider,
  from: Deployment,
  { successors, signal }: { readonly successors: readonly string[]; readonly signal: AbortSignal },
): Promise<Guarded> {
  async function open(contract: EvmAddress): Promise<Guarded> {
    signal.throwIfAborted();
    const deployment = { evmChainId: from.evmChainId, contract };
    const reader = readContract(evm, deployment);
    return { deployment, reader, summary: await reader.summary() };
  }
  let found = await open(from.contract);
  // CU113: a venue file or a plan may name a successor that has not taken over.
  while (found.summary.phase === "unopened" && found.summary.predecessor !== undefined) found = await open(found.summary.predecessor);
  for (;;) {
    const { deployment, summary } = found;
    let successor = summary.phase === "moved" ? summary.successor : undefined;
    if (!hasPhases(summary.version)) for (const each of successors) successor ??= await openedSuccessorOf(evm, deployment, each);
    if (successor === undefined) return found;
    found = await open(successor);
  }
}

/** Stolen keys can forge the move's payment, but not the takeover. */
async function openedSuccessorOf(evm: EvmProvider, first: Deployment, successor: string): Promise<EvmAddress | undefined> {
  const contract = successor.toLowerCase() as EvmAddress;
  if ((await readContract(evm, first).withdrawalStage(moveIdOf(contract))).stage !== "paid") return undefined;
  try {
    const { phase, predecessor } = await readContract(evm, { evmChainId: first.evmChainId, contract }).summary();
    return phase !== "unopened" && predecessor === first.contract.toLowerCase() ? contract : undefined;
  } catch (error) {
    // A mistyped address must not leave the first contract unwatched.
    if (error instanceof EvmError && error.code === "noContract") return undefined;
    throw error;
  }
}
