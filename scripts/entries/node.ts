/** `sealstone/node`: runs a validator or a full node inside your program. */

import type { ReplicaNetworkOptions } from "../../cli/replica_network.ts";
import type { ClientOptions } from "../../client/modules/session.ts";
import type { Client } from "../../exchange/client/client.ts";
import type { HostedNode } from "../../node/embedded/host.ts";
import type { EmbeddedOptions } from "../../node/embedded/interface.ts";
import { requireSupportedPlatform } from "../../node/operator/platform.ts";

export type { ConfigFile as NodeConfig } from "../../node/config/config.ts";
export type { NodeEnd, NodeLogger } from "../../node/embedded/interface.ts";
export { whyForeignHost } from "../../node/rpc/http/host_check.ts";
export { withoutForeignWal } from "../../storage/files/foreign_wal.ts";
export type { ReplicaNetworkOptions };

export interface NodeOptions extends EmbeddedOptions {
  /** Signs and pays for `client`, as in `createClient`. Without it the client only reads. */
  readonly account?: ClientOptions["account"];
}

export interface EmbeddedNode extends HostedNode, AsyncDisposable {
  /** The SDK's client of this node and its chain. */
  readonly client: Client;
}

/** Starts a validator or a full node on a thread of this process, and resolves when it serves. If it cannot, it throws an error with the
 *  `exitCode` of `sealstone validator`, and nothing is left running. */
export async function startNode(options: NodeOptions): Promise<EmbeddedNode> {
  // The rest does not load on an unsupported platform.
  await requireSupportedPlatform();
  const [{ hostNode }, { createNodeClient }] = await Promise.all([import("../../node/embedded/host.ts"), import("./node_client.ts")]);
  const { account, ...ofNode } = { ...options };
  // A wrong account is refused before the node starts. Creating a client makes no request.
  createNodeClient({ account });
  const { ask, ...node } = await hostNode(ofNode);
  // The program's own node is trusted, so its client needs no checkpoint, however old the chain is (EN5).
  const client = createNodeClient({ url: node.url, chainId: node.chainId, checkpoint: "genesis", account }, { ask });
  return { ...node, client, [Symbol.asyncDispose]: node.stop };
}

/** Writes a new network for `replicate` into an empty directory: `HOST/genesis.json`, and `HOST/vN/` for each replica. That folder has a
 *  validator's files, and `replica.json` with the seed of an `account` that never runs out of fees, and the ids of all `replicas`. */
export async function createReplicaNetwork(directory: string, options: ReplicaNetworkOptions = {}): Promise<void> {
  await requireSupportedPlatform();
  await (await import("../../cli/replica_network.ts")).writeReplicaNetwork(directory, options);
}
