/** Connects the detection of a second process with our key (duplicate_nodes.ts) to a running node. */

import { CommandFailure } from "../../command/failure.ts";
import type { Network } from "../../p2p/interface.ts";
import type { Machine } from "../machine/machine.ts";
import type { Logger } from "../operator/logger.ts";
import type { Shutdown } from "../shutdown.ts";
import { createDuplicateNodes, type DuplicateNodes } from "./duplicate_nodes.ts";
import { weightsOfLinks } from "./validator_links.ts";

export function watchForDuplicateNodes(
  { machine, shutdown, log }: { readonly machine: Machine; readonly shutdown: Shutdown; readonly log: Logger },
  network: Network,
): DuplicateNodes {
  const { replica } = machine;
  // RS11: two nodes with one key are expected while the lease moves, and the signer's record keeps them from conflicting.
  if (machine.remoteSigner !== undefined)
    return { onDuplicate: (duplicate) => log.debug(duplicate, "another node has this validator's links"), onLinkUp: () => undefined };
  return createDuplicateNodes({
    weights: () => weightsOfLinks(machine),
    linked: () => network.peers.flatMap(({ validator, isLinked }) => (validator === undefined || !isLinked ? [] : [validator])),
    mayHaveSigned: () => replica.status.waitingFor !== "start",
    elapsedMs: () => performance.now(),
    log,
    onTaken: (message) => shutdown.end(new CommandFailure("safety", message)),
  });
}
