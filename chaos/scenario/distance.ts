/** SC14: topologies with round trips of up to 300 ms. They come from a random stream of their own, so they change no other draw. */

import { createStream, type Stream } from "../trace/streams.ts";
import type { Scenario, Topology } from "./manifest.ts";

export const SHAPES = ["oneDistant", "twoContinents", "allApart"] as const;

export interface Distance {
  readonly shape: (typeof SHAPES)[number];
  /** Between any two sites. */
  readonly roundTripMs: number;
}

export const DISTANT_MS_MAX = 300;
const DISTANT_MS_MIN = 40;
const SITE_ROUND_TRIP_MS = 2;
const JITTER = 0.02;
/** TCP, the encryption, the multiplexer, and the handshake of validators. */
export const CONNECT_ROUND_TRIPS = 8;
/** Tests and planted bugs rely on what the seeds up to this one do. */
export const PINNED_SEED_MAX = 50;
const DISTANT_SEED_CHANCE = 0.3;

export const sampleRoundTripMs = (stream: Stream): number => stream.between(DISTANT_MS_MIN, DISTANT_MS_MAX);

export const sampleDistance = (stream: Stream): Distance => ({ shape: stream.pick(SHAPES), roundTripMs: sampleRoundTripMs(stream) });

/** The seed decides which validators share a site. */
export function topologyAt(
  { shape, roundTripMs }: Distance,
  { seed, validators }: { readonly seed: number; readonly validators: number },
): Topology {
  const abroad = shape === "oneDistant" ? 1 : Math.floor(validators / 2);
  const order = createStream(seed, "expand/sites").shuffled([...Array(validators).keys()]);
  const regions = order.map((position, validator) => (shape === "allApart" ? `site${validator}` : position < abroad ? "far" : "near"));
  const sites = [...new Set(regions)];
  const matrix = { regions: sites, roundTripMs: sites.map((from) => sites.map((to) => (from === to ? SITE_ROUND_TRIP_MS : roundTripMs))) };
  return { type: "regions", regions, matrix, jitter: JITTER, connectRoundTrips: CONNECT_ROUND_TRIPS };
}

/** Moves the validators of some seeds apart. On half of these chains the nodes lack the setting for that distance (LT6). */
export function seedWithDistance(scenario: Scenario): Scenario {
  const { seed, weights, protocol, members } = scenario;
  const stream = createStream(seed, "expand/distance");
  if (seed <= PINNED_SEED_MAX || !stream.chance(DISTANT_SEED_CHANCE)) return scenario;
  const distance = sampleDistance(stream);
  const { roundTripMs } = distance;
  // A readiness proof may have to wait for a connection, and then for a few views.
  const answerMs = Math.max(members?.parameters.answerMs ?? 0, 2 * CONNECT_ROUND_TRIPS * roundTripMs);
  return {
    ...scenario,
    topology: topologyAt(distance, { seed, validators: weights.length }),
    protocol: {
      ...protocol,
      deltaMsMax: Math.max(protocol.deltaMsMax, 3 * roundTripMs),
      resendMs: Math.max(protocol.resendMs, 2 * roundTripMs),
      ...(stream.chance(0.5) && { roundTripMs }),
    },
    ...(members && { members: { ...members, parameters: { ...members.parameters, answerMs } } }),
  };
}
