/** Which node a command asks, and how a failed request becomes an error message. */

import { type Command, Option } from "commander";
import { type Answer, type HttpAnswer, type RpcFailure, request } from "../../client/http.ts";
import { createLightClient, type LightClient } from "../../client/light_client.ts";
import { runtimeFetch } from "../../client/loopback.ts";
import { httpUrlOf, withoutCredentials } from "../../client/node_address.ts";
import { createRpc, type Rpc } from "../../client/rpc.ts";
import { DEFAULT_URL } from "../../client/testnet.ts";
import type { Checkpoint } from "../../client/validator_sets.ts";
import type { ChainId } from "../../types/ids.ts";
import type { Schema } from "../../types/schema/index.ts";
import { CommandFailure, usageFailure } from "../failure.ts";
import { defaultNodeUrl } from "../testnet_registry.ts";

export interface NodeChoice {
  readonly node: string;
}

export const REQUEST_DEADLINE_MS = 10_000;

/** Each command needs its own instance, because a Commander option belongs to one command. */
export const nodeOption = (): Option =>
  new Option("--node <url>", "address of a validator, builder or full node")
    .env("SEALSTONE_NODE")
    .default(DEFAULT_URL, `the running testnet, or else ${DEFAULT_URL}`);

/** Looks for the node of a command that has `nodeOption` and was given no address. Call it before the command's action. */
export async function findNode(command: Command): Promise<void> {
  if (command.getOptionValueSource("node") === "default") command.setOptionValue("node", await defaultNodeUrl());
}

/** Throws CommandFailure "usage" for an invalid address. */
export function rpcOf({ node }: NodeChoice): Rpc {
  return createRpc({ baseUrl: baseUrlOf(node), deadlineMs: REQUEST_DEADLINE_MS });
}

/** A light client for the chain that the node reports. The node is already trusted for the chain id, so a checkpoint would add nothing. */
export const lightClientOf = (rpc: Rpc, chainId: ChainId): LightClient => createLightClient({ rpc, chainId, checkpoint: "genesis" });

/** Matches an RPC route that a user pasted along with the node's address. */
const ROUTE =
  /\/(v1(\/(accounts|blocks|boundaries|builder|bundles|certificates|events|genesis|markets|members|modules|openapi\.json|sealing|status|transactions|views)(\/.*)?)?|health|ready|metrics|index\.html)\/*$/;

/** Accepts addresses without a protocol, or with a route appended. Any other path is kept, and so are user and password, so print the
 *  result only through `nameOf`. */
export function baseUrlOf(text: string, option = "--node"): string {
  const url = httpUrlOf(/^[a-z]+:\/\//i.test(text) ? text : `http://${text}`);
  // An @ after the host ends a password that contains an unencoded /, ? or #.
  if (url === undefined || /:[^/?#]*[/?#].*@/.test(text.replace(/^[a-z]+:\/\//i, ""))) {
    const encoding = text.includes("@") ? "; percent-encode / ? # in a password" : "";
    throw new CommandFailure(
      "usage",
      `${option} must be an address such as http://127.0.0.1:8080, not ${JSON.stringify(nameOf(text))}${encoding}`,
    );
  }
  url.search = "";
  url.hash = "";
  url.pathname = url.pathname.replace(ROUTE, "");
  return url.href.replace(/\/+$/, "");
}

/** A node's address for messages (CL12). */
export const nameOf = withoutCredentials;

/** Fetches `/v1/PATH`. Throws CommandFailure; `advice` is shown if the node does not respond. */
export async function requestJson(node: string, { path, advice }: { readonly path: string; readonly advice: string }): Promise<HttpAnswer> {
  const url = `${baseUrlOf(node)}/v1/${path}`;
  const answer = await request(runtimeFetch, { url, body: undefined, deadlineMs: REQUEST_DEADLINE_MS, signal: undefined });
  if (answer.ok && answer.value.json !== undefined) return answer.value;
  const why = answer.ok ? `HTTP ${answer.value.httpStatus}` : reasonOf(answer.failure);
  throw new CommandFailure("environment", `${nameOf(url)} does not answer; ${advice} (${why})`);
}

/** Returns the value, or throws CommandFailure with the node's or the network's error. */
export function answered<T>(answer: Answer<T>, { node }: NodeChoice): T {
  if (answer.ok) return answer.value;
  throw new CommandFailure(answer.failure.type === "refused" ? "usage" : "environment", describeFailure(answer.failure, node));
}

export function describeFailure(failure: RpcFailure, node: string): string {
  return `${nameOf(node)}: ${reasonOf(failure)}${failure.type === "unreachable" ? `. ${NO_NODE_HINT}` : ""}`;
}

export const NO_NODE_HINT = "Start a local network with `sealstone testnet up`, or name a running node with --node.";

const reasonOf = (failure: RpcFailure): string => ("message" in failure ? failure.message : failure.type);

/** The response at `/v1/PATH`, read by `schema`. Throws CommandFailure. */
export async function fetchAs<T>(choice: NodeChoice, path: string, schema: Schema<T>): Promise<T> {
  return readAs(await fetchJson(choice, path), schema, { ...choice, path });
}

export function readAs<T>(json: unknown, schema: Schema<T>, { node, path }: NodeChoice & { readonly path: string }): T {
  const value = schema.read(json);
  if (value !== undefined) return value;
  throw new CommandFailure("environment", `${nameOf(node)} does not answer /v1/${path} as a node does; is --node right?`);
}

export async function fetchJson({ node }: NodeChoice, path: string): Promise<unknown> {
  const { httpStatus, json } = await requestJson(node, {
    path,
    advice: "is a node running there, and is --node right? `sealstone testnet up` starts one",
  });
  if (httpStatus < 300) return json;
  const said = typeof json === "object" && json !== null && "error" in json ? JSON.stringify(json.error) : `HTTP ${httpStatus}`;
  throw new CommandFailure("usage", `${nameOf(baseUrlOf(node))}/v1/${path}: ${said}`);
}

/** E25: a user who names no chain already trusts the node's genesis, and loses nothing by also trusting all later validator sets. */
export function checkpointOf({
  chain,
  checkpoint = chain === undefined ? "genesis" : undefined,
}: {
  readonly chain?: string | undefined;
  readonly checkpoint?: string | undefined;
}): Checkpoint | "genesis" | undefined {
  if (checkpoint === undefined || checkpoint === "genesis") return checkpoint;
  const [, epoch, validatorSetHash, timeMs] = /^(\d{1,15}):([0-9a-f]{64})(?::(\d{1,15}))?$/.exec(checkpoint) ?? [];
  if (validatorSetHash === undefined) throw usageFailure(`--checkpoint must be ${CHECKPOINT}, not ${JSON.stringify(checkpoint)}`);
  return { epoch: Number(epoch), validatorSetHash, timeMs: timeMs === undefined ? undefined : Number(timeMs) };
}

export const CHECKPOINT = 'EPOCH:HASH[:TIME_MS], as `sealstone checkpoint --client` shows them for a node that you trust, or "genesis"';
