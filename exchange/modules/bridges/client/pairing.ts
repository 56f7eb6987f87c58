/** BR1, BR47: checks that two ends belong together before anything is sent. A venue that opened its end with a checkpoint of its own
 *  making could forge every packet. */

import { ClientError } from "../../../../client/modules/errors.ts";
import type { BridgeRecord, RouteRecord } from "../api.ts";
import { type End, type ProvenEnd, proveEnd, readRecord, refusal, validatorsAt } from "./end.ts";

export interface Ends<T = End> {
  readonly here: T;
  readonly peer: T;
}

/** A route at both ends. `asset` is each chain's own number. */
export type RoutePair = Ends<RouteRecord & { readonly asset: number }>;

export interface Pairing extends Ends {
  /** Proves and checks both ends with their routes. `isLatest` waits until all that the nodes have executed is certified. */
  prove(options: { readonly isLatest: boolean; readonly signal?: AbortSignal | undefined }): Promise<Ends<ProvenEnd>>;
  /** As `prove`, but only once. */
  checked(): Promise<Ends<ProvenEnd>>;
  /** The route of an asset of `here`. Routes never change their pairing, so it is proven once. */
  routeOf(asset: { readonly asset: number; readonly symbol: string }): Promise<RoutePair>;
}

export function createPairing(ends: Ends): Pairing {
  const { here, peer } = ends;
  let known: Promise<Ends<ProvenEnd>> | undefined;

  const prove: Pairing["prove"] = async ({ isLatest, signal }) => {
    const proveOne = async (end: End, other: End): Promise<ProvenEnd> => {
      const { at } = await readRecord(end, signal);
      const proven = await proveEnd(end, { routes: true, height: isLatest ? at : 0, signal });
      await checkPeer({ end, record: proven.record, other }, signal);
      return proven;
    };
    const [ours, theirs] = await Promise.all([proveOne(here, peer), proveOne(peer, here)]);
    return { here: ours, peer: theirs };
  };

  function remember(options: { readonly isLatest: boolean }): Promise<Ends<ProvenEnd>> {
    known = prove(options).catch((error: unknown) => {
      known = undefined;
      throw error;
    });
    return known;
  }

  const checked = () => known ?? remember({ isLatest: false });
  return {
    ...ends,
    prove,
    checked,
    async routeOf({ asset, symbol }) {
      const first = pairOf(await checked(), asset);
      const pair = typeof first === "string" ? pairOf(await remember({ isLatest: true }), asset) : first;
      if (typeof pair !== "string") return pair;
      throw refusal("routeNotFound", `The bridge "${here.bridge}" ${pair} for ${symbol}. See \`sealstone bridge show ${here.bridge}\`.`);
    },
  };
}

/** The same bridge, seen from its other end. */
export const reverseOf = ({ here, peer }: Ends): Ends => ({ here: peer, peer: here });

/** The route that pairs with this one among those of the other end. */
export function counterpartOf(route: RouteRecord, others: ProvenEnd["routes"]): RoutePair["peer"] | undefined {
  const found = [...others].find(([, other]) => other.homeAsset === route.homeAsset && other.isHome !== route.isHome);
  return found && { asset: found[0], ...found[1] };
}

function pairOf({ here, peer }: Ends<ProvenEnd>, asset: number): RoutePair | string {
  const route = here.routes.get(asset);
  if (route === undefined) return "has no route";
  const other = counterpartOf(route, peer.routes);
  if (other === undefined) return "has no route at its other end";
  return other.decimals === route.decimals ? { here: { asset, ...route }, peer: other } : "has ends that disagree about the decimals";
}

/** The end must name the other chain, and its first and its newest validator set must be that chain's. */
async function checkPeer(
  { end, record, other }: { readonly end: End; readonly record: BridgeRecord; readonly other: End },
  signal: AbortSignal | undefined,
): Promise<void> {
  const [own, { chainId }] = await Promise.all([end.client.chain(), other.client.chain()]);
  const name = `The bridge "${end.bridge}" of chain ${own.chainId.slice(0, 8)}…`;
  if (record.peerChain !== chainId)
    throw refusal("otherPeer", `${name} leads to chain ${record.peerChain}, not to ${chainId}. Name a node of that chain as the peer.`);
  const sets = [
    [record.checkpointEpoch, record.checkpointSetHash],
    [record.epoch, record.setHash],
  ] as const;
  for (const [epoch, hash] of sets) {
    if ((await validatorsAt(other.client, epoch, signal))?.validators.hash === hash) continue;
    const advice = "Send nothing over it, and tell its venue. If the peer's node is only behind, use another one.";
    const message = `${name} trusts validators that its peer did not have in epoch ${epoch}. ${advice}`;
    throw new ClientError(message, { type: "notSent", reason: "falseCheckpoint", advice });
  }
}
