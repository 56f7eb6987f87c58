/** `sealstone/node`: runs a validator or a full node inside your program. */

import { fileURLToPath } from "node:url";
import type { ReplicaNetworkOptions } from "../../cli/replica_network.ts";
import type { Account } from "../../client/keys.ts";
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

export interface ConsortiumOptions {
  /** The file of the application that the consortium runs. */
  readonly application: string | URL;
  /** The application's parameters, as JSON. */
  readonly parameters?: Readonly<Record<string, unknown>> | undefined;
  /** The first of eight ports: four for peers, and four for the RPC. Default: 4001 and 8080. */
  readonly port?: number | undefined;
}

/** Does `sealstone consortium init`: writes four members on this machine, as `member0` to `member3` with `config.json` and `passphrase`. */
export async function createConsortium(directory: string, { application, ...options }: ConsortiumOptions): Promise<void> {
  await requireSupportedPlatform();
  const file = `${application}`.startsWith("file:") ? fileURLToPath(application) : `${application}`;
  await (await import("../../cli/consortium/founding.ts")).writeLocalConsortium(directory, { ...options, application: file });
}

/** The own account of a consortium's member, from the key file that its configuration names. The passphrase is found as for `startNode`. */
export async function readMemberAccount(config: string, { passphraseFile }: { readonly passphraseFile?: string } = {}): Promise<Account> {
  await requireSupportedPlatform();
  return (await (await import("../../cli/consortium/member.ts")).readMember({ config, passphraseFile })).account;
}
