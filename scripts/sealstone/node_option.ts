/** Which node a command asks, and how its answers fail. */

import { Option } from "commander";
import {
  type Answer,
  type ChainId,
  createLightClient,
  createRpc,
  type LightClient,
  type Rpc,
  type RpcFailure,
} from "../../client/index.ts";
import { CommandFailure } from "../../command/failure.ts";

export interface NodeChoice {
  readonly node: string;
}

const REQUEST_DEADLINE_MS = 10_000;

/** Made anew for each command: an option belongs to one. */
export const nodeOption = (): Option =>
  new Option("--node <url>", "address of a validator, builder or full node").env("SEALSTONE_NODE").default("http://127.0.0.1:8080");

/** Throws CommandFailure "usage" for what is no address. */
export function rpcOf({ node }: NodeChoice): Rpc {
  return createRpc({ baseUrl: baseUrlOf(node), deadlineMs: REQUEST_DEADLINE_MS });
}

/** Follows the validator sets of the chain that the node has named. Its word was taken for the chain id, so no checkpoint would add anything. */
export const lightClientOf = (rpc: Rpc, chainId: ChainId): LightClient => createLightClient({ rpc, chainId, checkpoint: "genesis" });

/** People leave out the protocol, or paste an address with its path. */
export function baseUrlOf(text: string): string {
  const url = URL.parse(/^https?:\/\//i.test(text) ? text : `http://${text}`);
  if (url === null || url.hostname === "")
    throw new CommandFailure("usage", `--node must be an address such as http://127.0.0.1:8080, not ${JSON.stringify(text)}`);
  return url.origin;
}

/** The value, or CommandFailure with what the node or the network said. */
export function answered<T>(answer: Answer<T>, { node }: NodeChoice): T {
  if (answer.ok) return answer.value;
  throw new CommandFailure(answer.failure.type === "refused" ? "usage" : "environment", describeFailure(answer.failure, node));
}

export function describeFailure(failure: RpcFailure, node: string): string {
  return `${node}: ${"message" in failure ? failure.message : failure.type}`;
}
