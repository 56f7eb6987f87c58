/** What a sender must not take from a node's word before it seals: the key (CL1), the floors of the fee (FE19), and prices far above them
 *  (FE16). */

import "./codecs.ts";

import { FEE_DIMENSIONS, fixedPrices, type PerDimension } from "../types/fees/prices.ts";
import type { FeeQuote } from "../types/fees/routes.ts";
import type { SealingKey } from "../types/sealing/sealing.ts";
import { capFloorsOf, genesisFloorsOf, type OfferRequest, UNPROVEN_MULTIPLE_MAX } from "./fees.ts";
import type { LightClient, NodeLightClient } from "./light_client.ts";
import type { Rpc } from "./rpc.ts";

/** Validators may change their key, and a plan may change the floors. */
const LIFETIME_MS = 60_000;

/** Prices halve in four idle seconds. */
const PRICES_LIFETIME_MS = 4_000;
/** A certified state is a few blocks old, and prices may have risen since. */
const PRICE_PROOFS = { countMax: 4, pauseMs: 250 } as const;

type Light = LightClient & Partial<Pick<NodeLightClient, "verifyStateRoot">>;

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
export function createFloorCache(rpc: Pick<Rpc, "call">, light: Light) {
  let first: PerDimension | undefined;
  let proven: { readonly floors: Promise<PerDimension | undefined>; readonly untilMs: number } | undefined;

  return async (genesis: OfferRequest["genesis"], quote: FeeQuote | undefined): Promise<PerDimension> => {
    first ??= genesisFloorsOf(genesis);
    const floors = first;
    const prices = quote?.prices ?? fixedPrices(genesis.parameters);
    if (FEE_DIMENSIONS.every((dimension) => prices[dimension] >= floors[dimension])) return floors;
    if (proven === undefined || performance.now() >= proven.untilMs)
      proven = { floors: prove("proveFloors", rpc, light), untilMs: performance.now() + LIFETIME_MS };
    return (await proven.floors) ?? floors;
  };
}

/** Gives proven prices if the node quotes more than a sealed offer may pay on its word, and otherwise makes no request. It looks at no
 *  operation, so its requests show nothing about an order (CL47). */
export function createPriceCache(rpc: Pick<Rpc, "call">, light: Light) {
  let floors: PerDimension | undefined;
  let last: { readonly prices: PerDimension | undefined; readonly untilMs: number } | undefined;
  const renew = shareInFlight(async () => {
    last = { prices: await prove("provePrices", rpc, light), untilMs: performance.now() + PRICES_LIFETIME_MS };
    return last.prices;
  });

  return async (genesis: OfferRequest["genesis"], quote: FeeQuote | undefined): Promise<PerDimension | undefined> => {
    floors ??= capFloorsOf(genesis);
    const lowest = floors;
    const allows = (proven: PerDimension | undefined, quoted: PerDimension): boolean =>
      FEE_DIMENSIONS.every((each) => quoted[each] <= UNPROVEN_MULTIPLE_MAX * Math.max(lowest[each], proven?.[each] ?? 0));
    let prices = last !== undefined && performance.now() < last.untilMs ? last.prices : undefined;
    if (quote === undefined || (allows(prices, quote.prices) && allows(prices, quote.advisedSealed))) return prices;
    for (let count = 1; ; count++) {
      prices = await renew();
      if (allows(prices, quote.prices) || count === PRICE_PROOFS.countMax) return prices;
      await new Promise((resolve) => setTimeout(resolve, PRICE_PROOFS.pauseMs));
    }
  };
}

async function prove(
  name: "proveFloors" | "provePrices",
  rpc: Pick<Rpc, "call">,
  { verifyStateRoot }: Light,
): Promise<PerDimension | undefined> {
  // A page may fail to load the chunk.
  const loaded = await import("./floor_proof.ts").catch(() => undefined);
  return verifyStateRoot && loaded?.[name](rpc, { verifyStateRoot });
}
