/** CL41: what a program trusts while it has `--chain`, but neither a stored checkpoint nor `--checkpoint`. */

import { isIP } from "node:net";
import { createChainKnowledge } from "../../client/chain_knowledge.ts";
import type { GenesisAnswer } from "../../client/genesis.ts";
import type { ChainId, Checkpoint } from "../../client/index.ts";
import { createNodeLightClient } from "../../client/light_client.ts";
import { withAdvice } from "../../client/modules/failures.ts";
import type { CheckpointSource } from "../../client/modules/nodes.ts";
import { proveCheckpoint } from "../../client/proven_checkpoint.ts";
import { BOUNDARY_AGE_MS_MAX } from "../../types/blocks/boundary.ts";
import { isLoopback } from "../hosts.ts";
import { DEV_GENESIS_TIME_MS } from "../testnet_registry.ts";
import { baseUrlOf, type NodeChoice, rpcOf } from "./node_option.ts";

type Genesis = GenesisAnswer["genesis"];

/** A young genesis is itself a recent checkpoint. For an older one, only the user's own node may supply the first checkpoint. With any
 *  other node the client gets none, and fails with `checkpointNeeded` if the validators can change. */
export function firstCheckpointOf(choice: NodeChoice, chainId: ChainId): CheckpointSource {
  const own = isOwnNode(choice)
    ? createNodeLightClient({ rpc: rpcOf(choice), chainId, checkpoint: "genesis" }, createChainKnowledge())
    : undefined;
  let chosen: Awaited<ReturnType<CheckpointSource>> | undefined;
  return async (genesis) => {
    if (isTestnet(genesis)) return { ok: true, checkpoint: "genesis" };
    if (chosen !== undefined) return chosen;
    if (own === undefined || Date.now() - genesis.timeMs <= BOUNDARY_AGE_MS_MAX) return { ok: true, checkpoint: undefined };
    const proven = await proveCheckpoint(own);
    // A chain that began with a fixed set most likely needs no checkpoint, so it does not wait for this node.
    if (!proven.ok) return genesis.members === undefined ? { ok: true, checkpoint: undefined } : withAdvice(proven);
    chosen ??= { ok: true, checkpoint: isFixedSet(genesis, proven.value) ? undefined : proven.value };
    return chosen;
  };
}

/** A testnet's keys are public, and its next start has the same chain id with other epochs. So a checkpoint would protect nothing. */
export const isTestnet = (genesis: Genesis): boolean => genesis.timeMs === DEV_GENESIS_TIME_MS;

/** A dated checkpoint would make such a set expire. */
export const isFixedSet = (genesis: Genesis, { epoch }: Checkpoint): boolean => genesis.members === undefined && epoch === genesis.epoch;

/** A node on this machine, or one whose name has no domain, such as a service of the same Compose project or Kubernetes namespace. */
export function isOwnNode({ node }: NodeChoice): boolean {
  const host = new URL(baseUrlOf(node)).hostname.replace(/^\[|\]$/g, "");
  return isIP(host) === 0 ? !host.includes(".") : isLoopback(host);
}
