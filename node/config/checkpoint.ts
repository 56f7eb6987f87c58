/** E25: checks the configured checkpoint against the final blocks that the store already has. */

import { CommandFailure } from "../../command/failure.ts";
import type { BlockHash, Height } from "../../types/ids.ts";
import type { NodeConfig } from "./config.ts";

export const OTHER_CHAIN =
  'the blocks in the data directory are not those of the "checkpoint" in the configuration; compare it with what `sealstone checkpoint` prints for a node that you trust: ' +
  "if it is right, keep the data directory as evidence and start with an empty one";

/** Throws CommandFailure "safety" on a mismatch. `hashAt` returns undefined for heights that are pruned or not final yet. */
export function requireCheckpoint(checkpoint: NodeConfig["checkpoint"], hashAt: (height: Height) => BlockHash | undefined): void {
  if (checkpoint === undefined || checkpoint === "genesis") return;
  const stored = hashAt(checkpoint.height);
  if (stored !== undefined && stored !== checkpoint.hash)
    throw new CommandFailure("safety", `block ${checkpoint.height} is ${stored} here: ${OTHER_CHAIN}`);
}
