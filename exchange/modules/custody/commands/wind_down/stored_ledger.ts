/** The ledger of a node's data, at its last final block or an earlier one. It needs no key and no peer. */

import { CommandFailure } from "../../../../../command/failure.ts";
import { readConfig } from "../../../../../node/config/config.ts";
import { readGenesis } from "../../../../../node/config/genesis_file.ts";
import { chainOf, type NodeApplication } from "../../../../../node/machine/application.ts";
import type { NodeModuleEntry } from "../../../../../node/modules/entry.ts";
import { loadNodeParts } from "../../../../../node/modules/host.ts";
import { createVerifiers } from "../../../../../node/modules/proofs/verifiers.ts";
import type { LedgerReader } from "../../../../../node/modules/service.ts";
import { openStopped, replay } from "../../../../../node/operator/successor.ts";
import type { ExecutionResult, StateSnapshot } from "../../../../../types/application.ts";
import { assert } from "../../../../../types/assert.ts";
import { Height } from "../../../../../types/ids.ts";

export interface ReplayListeners {
  /** Gets each state from the replay's snapshot up to the wanted one. */
  readonly onState?: (ledger: LedgerReader) => void;
  /** Gets the result of each later block. */
  readonly onLater?: (result: ExecutionResult) => void;
}

/** The node has pruned the wanted state. */
export class StateNotKept extends CommandFailure {}

/** The node must be stopped. Throws CommandFailure. */
export async function ledgerAt(
  configFile: string,
  modules: readonly NodeModuleEntry[],
  height?: number,
  { onState, onLater }: ReplayListeners = {},
): Promise<LedgerReader> {
  const config = await readConfig(configFile);
  const chain = chainOf(await readGenesis(config.genesis), config, modules);
  const proofVerifiers = createVerifiers(await loadNodeParts(modules));
  const store = await openStopped(config, chain.chainId);
  try {
    const wanted = height ?? store.finalHeight;
    if (wanted > store.finalHeight)
      throw new CommandFailure("usage", `${config.dataDirectory} ends at height ${store.finalHeight}; name a node that has got further`);
    store.recoverBelow(Height.of(wanted));
    let earlier: StateSnapshot | undefined;
    const observe = ({ application, ledger, listen }: NodeApplication): void =>
      listen({
        beforeBlock(next) {
          if (next <= wanted && ledger !== undefined) onState?.(ledger);
          if (next === wanted + 1) earlier = application.snapshot();
        },
        onExecuted(block, result) {
          if (block.height > wanted) onLater?.(result);
        },
      });
    const { application, ledger } = await replay(store, config, { ...chain, proofVerifiers }, observe);
    if (ledger === undefined) throw new CommandFailure("usage", "this chain has no ledger, and so no custody");
    if (earlier !== undefined) assert(application.restore(earlier), "a ledger restores its own snapshot");
    if (ledger.height !== wanted)
      throw new StateNotKept("usage", `${config.dataDirectory} has no state at height ${wanted}; use an older backup, or an unpruned node`);
    onState?.(ledger);
    return ledger;
  } finally {
    await proofVerifiers.stop();
    await store.close();
  }
}
