/** LT6: the round trip that this node's timeouts allow for. It is the operator's setting, or else measured from the pings of the links.
 *  A peer can delay its pongs, so the measure follows only a distance that over a third of the weight has. A validator that is further
 *  away than that causes a warning. */

import { NEAR_ROUND_TRIP_MS, PLANNED_ROUND_TRIP_MS_MAX } from "../../consensus/distance.ts";
import type { PeerInfo } from "../../p2p/interface.ts";
import type { Logger } from "../operator/logger.ts";

/** Links send a ping this often. */
const SAMPLE_MS = 5_000;
/** Load and starts lengthen pings, so the least of a validator's last five minutes counts, once there are a few. */
const SAMPLES = { min: 3, max: 60 };
const TOLERANCE = 1.2;

/** The active validators, and the peers by their indices. */
export interface DistanceSample {
  readonly validators: readonly { readonly ed25519PublicKey: string; readonly weight: number }[];
  readonly peers: readonly Pick<PeerInfo, "validator" | "roundTripMs">[];
}

export interface Distance {
  readonly roundTripMs: number;
  note(sample: DistanceSample): void;
}

/** Returns the function that ends the watch. */
export function watchDistance(distance: Distance, sample: () => DistanceSample): () => void {
  const timer = setInterval(() => distance.note(sample()), SAMPLE_MS);
  return () => clearInterval(timer);
}

export function createDistance(settingMs: number | undefined, log: Pick<Logger, "warn">): Distance {
  let roundTripMs = settingMs ?? 0;
  let warnedMs = NEAR_ROUND_TRIP_MS;
  /** By key, since epochs renumber the validators. A validator that is down keeps its pings, as its distance has not changed. */
  let pings = new Map<string, readonly number[]>();

  /** Warns again only of a distance that is clearly longer than the last. */
  function warnIfFurther(measuredMs: number): void {
    if (measuredMs <= TOLERANCE * Math.max(warnedMs, roundTripMs)) return;
    warnedMs = measuredMs;
    log.warn(
      { measuredMs, roundTripMs },
      "a validator is further away than roundTripMs; if it is meant to be, raise that on all validators",
    );
  }

  return {
    get roundTripMs() {
      return roundTripMs;
    },
    note({ validators, peers }) {
      pings = new Map(
        validators.map(({ ed25519PublicKey: key }, index) => {
          const latest = peers.find(({ validator }) => validator === index)?.roundTripMs ?? [];
          return [key, (pings.get(key) ?? []).concat(latest).slice(-SAMPLES.max)];
        }),
      );
      const distances = validators.map(({ ed25519PublicKey, weight }) => {
        const own = pings.get(ed25519PublicKey) ?? [];
        return { weight, ms: own.length < SAMPLES.min ? 0 : Math.min(...own) };
      });
      const sharedMs = reachedByThirdMs(distances);
      roundTripMs = settingMs ?? (sharedMs > NEAR_ROUND_TRIP_MS ? Math.min(sharedMs, PLANNED_ROUND_TRIP_MS_MAX) : 0);
      warnIfFurther(Math.max(0, ...distances.map(({ ms }) => ms)));
    },
  };
}

/** The longest distance that more than a third of the weight has, so that an honest validator is at least that far away. */
function reachedByThirdMs(distances: readonly { readonly weight: number; readonly ms: number }[]): number {
  const total = distances.reduce((sum, { weight }) => sum + weight, 0);
  let reaching = 0;
  for (const { weight, ms } of distances.toSorted((left, right) => right.ms - left.ms)) {
    reaching += weight;
    if (3 * reaching > total) return ms;
  }
  return 0;
}
