/** What a sender must not take from a node's word before it seals: the key (CL1), and the floors of the fee (FE19). */

import "./codecs.ts";

import { FEE_DIMENSIONS, fixedPrices, type PerDimension } from "../types/fees/prices.ts";
import type { FeeQuote } from "../types/fees/routes.ts";
import type { SealingKey } from "../types/sealing/sealing.ts";
import { genesisFloorsOf, type OfferRequest } from "./fees.ts";
import type { LightClient, NodeLightClient } from "./light_client.ts";
import type { Rpc } from "./rpc.ts";

/** Validators may change their key, and a plan may change the floors. */
const LIFETIME_MS = 60_000;

/** Calls that overlap share one call of `ask`. */
export function shareInFlight<Value>(ask: () => Promise<Value>): () => Promise<Value> {
  let asking: Promise<Value> | undefined;
  return () => {
    asking ??= ask().finally(() => {
      asking = undefined;
    });
    return asking;
  };
}

/** The sealing key, as the light client verified it. */
export function createKeyCache(rpc: Pick<Rpc, "sealing">, light: Pick<LightClient, "sealingKey">) {
  let key: { readonly value: SealingKey; readonly untilMs: number } | undefined;
  const type = "notSent";
  const fetchKey = shareInFlight(async () => {
    const answer = await rpc.sealing();
    if (!answer.ok) return { type, reason: "unanswered", failure: answer.failure } as const;
    if (answer.value.type === "generating") return { type, reason: "generating" } as const;
    const proven = await light.sealingKey(answer.value.proof);
    if (!proven.ok && proven.reason === "unanswered") return { type, reason: proven.reason, failure: proven.failure } as const;
    if (!proven.ok) return { type, reason: proven.reason } as const;
    key = { value: proven.value, untilMs: performance.now() + LIFETIME_MS };
    return key.value;
  });
  return {
    get: () => (key !== undefined && performance.now() < key.untilMs ? key.value : fetchKey()),
    forget: (): void => {
      key = undefined;
    },
  };
}

/** Gives the floors of genesis, without a request. Only if the node quotes less, it must prove that a plan has lowered them. */
export function createFloorCache(rpc: Pick<Rpc, "call">, light: LightClient & Partial<Pick<NodeLightClient, "verifyStateRoot">>) {
  let first: PerDimension | undefined;
  let proven: { readonly floors: Promise<PerDimension | undefined>; readonly untilMs: number } | undefined;

  async function prove(): Promise<PerDimension | undefined> {
    const { verifyStateRoot } = light;
    // A page may fail to load the chunk.
    const loaded = await import("./floor_proof.ts").catch(() => undefined);
    return verifyStateRoot && loaded?.proveFloors(rpc, { verifyStateRoot });
  }

  return async (genesis: OfferRequest["genesis"], quote: FeeQuote | undefined): Promise<PerDimension> => {
    first ??= genesisFloorsOf(genesis);
    const floors = first;
    const prices = quote?.prices ?? fixedPrices(genesis.parameters);
    if (FEE_DIMENSIONS.every((dimension) => prices[dimension] >= floors[dimension])) return floors;
    if (proven === undefined || performance.now() >= proven.untilMs) proven = { floors: prove(), untilMs: performance.now() + LIFETIME_MS };
    return (await proven.floors) ?? floors;
  };
}
