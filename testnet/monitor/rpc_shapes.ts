/** What the testnet reads from a validator's RPC. A response that lacks a required field is reported, never guessed at. */

import type { AccountId, Height } from "../../types/ids.ts";
import { builderRoute } from "../../types/rpc/bundles.ts";
import { accountRoute, blockRoute, blocksRoute, LIST_BLOCKS_MAX } from "../../types/rpc/chain.ts";
import { urlOf } from "../../types/rpc/route.ts";
import { statusRoute } from "../../types/rpc/status.ts";
import { latestViewsRoute } from "../../types/rpc/views.ts";
import { Mismatch, type Schema, select } from "../../types/schema/index.ts";
import { type RpcClient, type RpcResponse, RpcUnreachable } from "./rpc_client.ts";

export type ValidatorStatus = Awaited<ReturnType<typeof fetchStatus>>;
export type BlockSummary = Awaited<ReturnType<typeof fetchBlocks>>[number];
export type BuilderShape = Awaited<ReturnType<typeof fetchBuilder>>;

export const BLOCKS_PER_REQUEST_MAX = LIST_BLOCKS_MAX;

/** A validator's response does not match the declaration of its route. */
export class RpcMalformed extends Error {
  override readonly name = "RpcMalformed";
}

const VOTED_VIEWS = 32;
const HISTOGRAM = ["histogram"] as const;
const STATUS = [
  "chainId",
  "view",
  "finalHeight",
  "oldestHeight?",
  "isCatchingUp",
  "hasDiverged",
  "hasStoppedSigning?",
  "equivocations?",
  "waitingFor",
  "whyNotFinal?",
  "memoryBytes",
  "cpuMs",
  "fastFinality?",
  "signer?",
] as const;
const SEALING = [
  "isKeyProven",
  "detail",
  "pool?",
  { unopened: ["height", "positionCount"], finality: HISTOGRAM, opening: HISTOGRAM },
] as const;
const status = select(statusRoute.response, [
  ...STATUS,
  "pool",
  { peers: ["validator?"], finality: HISTOGRAM, sealing: SEALING, builders: [{ bidToProposal: HISTOGRAM }] },
]);
const COUNTS = ["transactionCount", "sealedCount", "keygenCount", "sealedFailed", "bundleTransactions"] as const;
const blocks = select(blocksRoute.response, [{ blocks: ["height", "hash", "stateRoot", "view", "builder?", "paid", ...COUNTS] }]);
const proposers = select(blocksRoute.response, [{ blocks: ["height", "view", "proposer"] }]);
const votes = select(latestViewsRoute.response, [{ views: ["votesMs", "commitVotesMs"] }]);
const ownIndex = select(statusRoute.response, ["validator"]);
const builder = select(builderRoute.response, ["account", { registered: [] }, "links", "bids"]);
const setSize = select(statusRoute.response, ["validators"]);
const nonces = select(accountRoute.response, ["nonces"]);
const hashes = select(blockRoute.response, ["transactions"]);

export async function fetchStatus(client: RpcClient, base: string, deadlineMs: number) {
  const { peers, pool, finality, sealing, builders, ...rest } = await fetchAs(status, { client, base, path: statusRoute.path, deadlineMs });
  return {
    ...rest,
    /** Other validators that it is connected to. */
    linkedValidators: peers.filter(({ validator }) => validator !== undefined).length,
    /** In both of its pools. */
    waitingTransactions: pool.transactions + (sealing?.pool?.transactions ?? 0),
    finality: finality.histogram,
    sealing:
      sealing === null
        ? undefined
        : {
            isKeyProven: sealing.isKeyProven,
            detail: sealing.detail,
            unopened: sealing.unopened.map(({ height, positionCount }) => ({ height, sealedCount: positionCount })),
            finality: sealing.finality.histogram,
            opening: sealing.opening.histogram,
          },
    /** From a bid's arrival to the proposal that uses it; undefined on a chain without builders. */
    bidToProposal: builders?.bidToProposal.histogram,
  };
}

/** Final blocks from `from` on, ascending, at most `count`. `transactionCount` counts only the open transactions of users. */
export async function fetchBlocks(client: RpcClient, base: string, from: number, deadlineMs: number, count = BLOCKS_PER_REQUEST_MAX) {
  const path = urlOf(blocksRoute, { from: from as Height, count });
  const response = await fetchAs(blocks, { client, base, path, deadlineMs });
  return response.blocks.map(({ keygenCount, sealedFailed = 0, bundleTransactions = 0, ...block }) => ({
    ...block,
    transactionCount: block.transactionCount - block.sealedCount - keygenCount,
    sealedFailed,
    bundleTransactions,
  }));
}

/** Who has proposed the final blocks from `from` on. */
export async function fetchProposers(client: RpcClient, base: string, from: number, deadlineMs: number) {
  const path = urlOf(blocksRoute, { from: from as Height, count: BLOCKS_PER_REQUEST_MAX });
  return (await fetchAs(proposers, { client, base, path, deadlineMs })).blocks;
}

/** Whose votes the node has of its latest views, from `from` on. Undefined if its release does not show that. */
export async function fetchVoters(
  client: RpcClient,
  base: string,
  from: number,
  deadlineMs: number,
): Promise<readonly number[] | undefined> {
  const path = urlOf(latestViewsRoute, { from, count: VOTED_VIEWS });
  const response = await client.get(base, path, deadlineMs);
  if (response.status === 404) return undefined;
  return readAs(votes, path, response).views.flatMap(({ votesMs, commitVotesMs }) =>
    Object.keys({ ...votesMs, ...commitVotesMs }).map(Number),
  );
}

/** The node's index in the current validator set, or null. */
export async function fetchOwnIndex(client: RpcClient, base: string, deadlineMs: number): Promise<number | null> {
  return (await fetchAs(ownIndex, { client, base, path: statusRoute.path, deadlineMs })).validator;
}

export async function fetchBuilder(client: RpcClient, base: string, deadlineMs: number) {
  const { registered, ...rest } = await fetchAs(builder, { client, base, path: builderRoute.path, deadlineMs });
  return { ...rest, isRegistered: registered !== null };
}

/** How many validators the current set has. */
export async function fetchSetSize(client: RpcClient, base: string, deadlineMs: number): Promise<number> {
  return (await fetchAs(setSize, { client, base, path: statusRoute.path, deadlineMs })).validators;
}

/** The nonce after the highest that the account has used. */
export async function fetchNextNonce(
  client: RpcClient,
  base: string,
  { account, asset }: { readonly account: string; readonly asset: number },
  deadlineMs: number,
): Promise<number> {
  const path = urlOf(accountRoute, { id: account as AccountId, asset });
  const window = (await fetchAs(nonces, { client, base, path, deadlineMs })).nonces;
  if (window === null) throw new RpcMalformed(`GET ${path}: the account has no nonces`);
  return Math.max(window.base, ...window.used.map((used) => used + 1));
}

/** Hashes of the transactions of the final block at `height`, in order. */
export async function fetchHashes(client: RpcClient, base: string, height: number, deadlineMs: number): Promise<readonly string[]> {
  return (await fetchAs(hashes, { client, base, path: urlOf(blockRoute, { heightOrHash: String(height) }), deadlineMs })).transactions;
}

const accountProof = select(accountRoute.response, ["proof", "height"]);
const PROOF_DEADLINE_MS = 5_000;

/** The proof of an account or of its absence, and the height of its state. */
export function fetchAccountProof(client: RpcClient, base: string, { account: id, asset }: { account: AccountId; asset: number }) {
  return fetchAs(accountProof, { client, base, path: urlOf(accountRoute, { id, asset }), deadlineMs: PROOF_DEADLINE_MS });
}

interface Request {
  readonly client: RpcClient;
  readonly base: string;
  readonly path: string;
  readonly deadlineMs: number;
}

async function fetchAs<T>(schema: Schema<T>, { client, base, path, deadlineMs }: Request): Promise<T> {
  return readAs(schema, path, await client.get(base, path, deadlineMs));
}

function readAs<T>(schema: Schema<T>, path: string, response: RpcResponse): T {
  if (response.status !== 200) throw new RpcUnreachable(`GET ${path}: status ${response.status}: ${response.text.slice(0, 200)}`);
  let value: T | Mismatch;
  try {
    value = schema.match(JSON.parse(response.text));
  } catch (cause) {
    throw new RpcMalformed(`GET ${path} answered with something that is not JSON`, { cause });
  }
  if (value instanceof Mismatch) throw new RpcMalformed(`GET ${path}: ${value.message}`);
  return value;
}
