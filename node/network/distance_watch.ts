/** LT6: warns when a validator is further away than `roundTripMs` allows for. It changes nothing, since a peer can delay its pongs. */

import { NEAR_ROUND_TRIP_MS } from "../../consensus/distance.ts";
import type { Network, PeerInfo } from "../../p2p/interface.ts";
import type { Logger } from "../operator/logger.ts";

const SAMPLE_MS = 10_000;
/** Load lengthens single pings, so the least of this many in a row counts. */
const SAMPLES = 6;
const TOLERANCE = 1.2;

type MeasuredPeer = Pick<PeerInfo, "validator" | "roundTripMs">;

/** Returns the function that ends the watch. */
export function watchDistance(roundTripMs: number, network: Pick<Network, "peers">, log: Pick<Logger, "warn">): () => void {
  const sample = createDistanceWatch(roundTripMs, log);
  const timer = setInterval(() => sample(network.peers), SAMPLE_MS);
  return () => clearInterval(timer);
}

/** The result takes each sample. It warns again only of a distance that is clearly longer than the last. */
export function createDistanceWatch(roundTripMs: number, log: Pick<Logger, "warn">): (peers: readonly MeasuredPeer[]) => void {
  let knownMs = Math.max(NEAR_ROUND_TRIP_MS, roundTripMs);
  let samples: readonly (readonly MeasuredPeer[])[] = [];
  return (peers) => {
    const linked = peers.filter((peer) => peer.validator !== undefined && peer.roundTripMs !== undefined);
    samples = [...samples, linked].slice(-SAMPLES);
    if (samples.length < SAMPLES) return;
    const leastMsOf = ({ validator }: MeasuredPeer): number =>
      Math.min(...samples.map((sample) => sample.find((peer) => peer.validator === validator)?.roundTripMs ?? 0));
    const measuredMs = Math.max(0, ...linked.map(leastMsOf));
    if (measuredMs <= TOLERANCE * knownMs) return;
    knownMs = measuredMs;
    log.warn(
      { measuredMs, roundTripMs },
      "a validator is further away than roundTripMs; if it is meant to be, raise that on all validators",
    );
  };
}
