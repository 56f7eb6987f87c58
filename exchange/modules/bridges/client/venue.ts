/** What a venue does with its end of a bridge: opening (BR1), routes (BR6), limits (BR7) and the pause (BR8). */

import { fetchAssetCatalog } from "../../../../client/catalog.ts";
import { asInput } from "../../../../client/modules/assets.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { ClientError, checkKeys, inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import { withAdvice } from "../../../../client/modules/failures.ts";
import type { ModuleOperation, OperationOptions } from "../../../../client/modules/interface.ts";
import { proveLatestEntry } from "../../../../client/modules/latest_proof.ts";
import { parseUnits } from "../../../../client/units.ts";
import { isSymbol, SYMBOL_RULE, symbols } from "../../../../types/assets/symbols.ts";
import type { BlockHeader } from "../../../../types/blocks/block.ts";
import { type Governed, govern } from "../../venue/client/govern.ts";
import { venue } from "../../venue/client/index.ts";
import { endOf, READ, readRecord, refusal, validatorsAt } from "./end.ts";

export interface NewEnd {
  readonly name: string;
  readonly peer: Client;
  /** The id of the other chain. It is needed unless `peer` was created with a `chainId`. */
  readonly peerChain?: string | undefined;
}

export interface BridgeLimit {
  readonly bridge: string;
  readonly asset: string | number;
  /** The most that can arrive at once without a hold, as a decimal. A corrupt peer can take this much before a freeze. */
  readonly limit: string;
  /** The time in which an empty bucket fills. Default: a day, but a lower limit never refills faster than the present one. */
  readonly refillMs?: number | undefined;
}

export interface NewRoute extends BridgeLimit {
  /** Left out: this chain is the source chain of `asset`. Otherwise a client of the source chain, where `asset` is looked up; this chain
   *  gets a voucher. */
  readonly home?: Client | undefined;
  /** The voucher's symbol, which only the registrar can give, and its number. Default: no symbol, and the lowest free number. */
  readonly symbol?: string | undefined;
  readonly number?: number | undefined;
  /** The least transfer, as a decimal. Default: the smallest unit. */
  readonly minimum?: string | undefined;
}

export interface Routed extends Governed {
  /** This chain's number for the asset or its voucher. An announced voucher may get another, so read that from `show` once it exists. */
  readonly asset: number;
  /** Why the voucher has not got `symbol` yet. */
  readonly unnamed: string | undefined;
}

const DAY_MS = 86_400_000;

export async function openEnd(client: Client, request: NewEnd, options: OperationOptions = {}) {
  checkKeys(request, ["name", "peer", "peerChain"], 'open({ name: "venue", peer, peerChain })');
  const [{ bridge, raw }, { client: peer }] = [endOf(client, request.name), endOf(request.peer, request.name)];
  const meant = request.peerChain ?? peer.use({ name: "pinned", extend: (_, session) => session.options.chainId }).pinned;
  if (meant === undefined)
    throw inputError(
      "The peer's node would choose whom the bridge trusts for good. Ask the other venue for its chain id, and add --peer-chain ID, or `peerChain` in the SDK.",
    );
  const { chainId: peerChain } = await peer.chain();
  if (peerChain !== String(meant).toLowerCase())
    throw refusal("otherChain", `The peer's node serves chain ${peerChain}, not ${show(meant)}.`);
  if (peerChain === (await client.chain()).chainId) throw inputError("The peer is a node of this same chain. Name one of the other chain.");
  const header = await peer.read<BlockHeader>(async (_rpc, _call, light) => {
    const head = await light.head();
    return head.ok ? { ok: true, value: head.header } : withAdvice(head);
  });
  const trust = await validatorsAt(peer, header.epoch);
  if (trust === undefined) throw refusal("behind", "The peer's validators are changing. Try again.");
  const checkpoint = { peerChain, checkpointEpoch: header.epoch, checkpointSetHash: trust.validators.hash, checkpointMs: header.timeMs };
  return { ...(await govern(client, raw.operations.open({ bridge, ...checkpoint }), options)), peerChain };
}

export async function openRoute(client: Client, request: NewRoute, options: OperationOptions = {}): Promise<Routed> {
  const keys = ["bridge", "asset", "limit", "refillMs", "home", "symbol", "number", "minimum"];
  checkKeys(request, keys, 'route({ bridge: "venue", asset: "USD", limit: "10000" })');
  const { home, symbol, minimum } = request;
  const end = endOf(client, request.bridge);
  if (home === undefined && (symbol ?? request.number) !== undefined) throw inputError("Only a voucher takes a symbol and a number.");
  if (symbol !== undefined && !isSymbol(symbol)) throw inputError(`A symbol has ${SYMBOL_RULE}, unlike ${show(symbol)}.`);
  const reported = await readRecord(end);
  // CL60: the home chain supplies a voucher's decimals, so this chain's node must not choose that chain.
  const isProven = home !== undefined && client.provesTerms;
  const { peerChain } = isProven ? (orThrow(await proveLatestEntry(end.raw.bridges, { bridge: end.bridge }), READ).value ?? {}) : reported;
  if (home !== undefined && (await endOf(home, end.bridge).client.chain()).chainId !== peerChain)
    throw refusal("otherPeer", `The bridge "${end.bridge}" leads to chain ${peerChain}. Name a node of that chain.`);
  const { asset: homeAsset, decimals } = await (home ?? client).asset(request.asset ?? "");
  if (decimals === undefined) throw inputError(`Nothing proves the decimals of asset ${homeAsset}. Give it a symbol at home first.`);
  const amountMin = minimum === undefined ? 1n : unitsOf(minimum, decimals);
  const asset = home === undefined ? homeAsset : (request.number ?? (await freeNumberOf(client)));
  const terms = { bridge: end.bridge, asset, isHome: home === undefined, decimals, homeAsset, amountMin, ...bucketOf(request, decimals) };
  const governed = await govern(client, end.raw.operations.route(terms), options);
  if (symbol === undefined) return { ...governed, asset, unnamed: undefined };
  if (governed.announcement !== undefined) return { ...governed, asset, unnamed: "The voucher exists only when the announcement has run." };
  const named = await client.use(symbols).symbols.nameAsset({ asset, symbol }, options);
  return { ...governed, asset, unnamed: named.ok ? undefined : named.advice };
}

export async function setLimit(client: Client, request: BridgeLimit, options: OperationOptions = {}): Promise<Governed> {
  checkKeys(request, ["bridge", "asset", "limit", "refillMs"], 'limit({ bridge: "venue", asset: "USD", limit: "10000" })');
  const { bridge, raw } = endOf(client, request.bridge);
  const { asset, symbol } = await client.asset(request.asset ?? "");
  const route = orThrow(await raw.routes.prove({ bridge, asset }), READ).value;
  if (route === undefined) throw refusal("routeNotFound", `The bridge "${bridge}" has no route for ${symbol}.`);
  const bucket = bucketOf(request, route.decimals);
  // A guardian may raise nothing, so the default refill must not turn a lower limit into a higher rate (BR7).
  const keepsRate = request.refillMs === undefined && bucket.size < route.size && bucket.ratePerSecond > route.ratePerSecond;
  const ratePerSecond = keepsRate ? route.ratePerSecond : bucket.ratePerSecond;
  return governOrGuard(client, raw.operations.limit({ bridge, asset, size: bucket.size, ratePerSecond }), options);
}

/** The guardian acts at once, and with priority (BR74). One that is also a key announces what a guardian may not do. */
export async function governOrGuard(client: Client, operation: ModuleOperation, options: OperationOptions = {}): Promise<Governed> {
  if ((await client.use(venue).venue.status()).guardian === client.account) {
    try {
      return { receipt: await client.send([operation], { urgent: true, ...options }), announcement: undefined };
    } catch (error) {
      if (!(error instanceof ClientError && error.reason === "notApproved")) throw error;
    }
  }
  return govern(client, operation, options);
}

/** The rate is rounded down, but a bucket that holds anything refills. */
function bucketOf({ limit, refillMs = DAY_MS }: BridgeLimit, decimals: number) {
  if (!(Number.isSafeInteger(refillMs) && refillMs >= 1_000)) throw inputError(`\`refillMs\` is at least 1000, not ${show(refillMs)}.`);
  const size = unitsOf(limit, decimals);
  return { size, ratePerSecond: (1_000n * size) / BigInt(refillMs) || (size > 0n ? 1n : 0n) };
}

function unitsOf(decimal: string, decimals: number): bigint {
  if (typeof decimal !== "string") throw inputError(`An amount is a decimal in a string, such as "10000", not ${show(decimal)}.`);
  return asInput(() => parseUnits(decimal, decimals));
}

async function freeNumberOf(client: Client): Promise<number> {
  const taken = new Set((await client.read((rpc) => fetchAssetCatalog(rpc.call))).assets.map(({ asset }) => asset));
  let asset = 1;
  while (taken.has(asset)) asset++;
  return asset;
}
