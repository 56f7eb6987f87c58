/** What a module adds to a testnet that runs a venue file, and the mock prices that all modules share there. */

import type { Client } from "../../client/modules/client.ts";
import type { ModuleNeeds } from "../../testnet/modules/module_testnet.ts";
import type { Venue } from "../venue_file/venue.ts";

/** Further fields of a module's `ModuleTestnet`. */
export interface VenueHooks {
  /** VF5: its workload under `testnet up --venue`, loaded when a venue has the module. */
  readonly venue?: () => Promise<{ readonly traffic: VenueWorkload }>;
  /** Its plan on a testnet whose venue file has the module, unless the options make one. */
  readonly venueNeeds?: ModuleNeeds;
}

export interface VenueWorkload {
  /** Where the file lets prices start, by symbols such as "BTC/USD". A later module's replaces an earlier one's. */
  mockPrices?(venue: Venue): readonly (readonly [symbol: string, price: string | undefined])[];
  /** Called if the venue has the module. Resolves when the workload runs. Throws CommandFailure. */
  start(venue: Venue, context: VenueContext): Promise<void>;
}

export interface VenueContext {
  /** Aborts when the testnet ends. */
  readonly signal: AbortSignal;
  /** Two accounts that own plenty of every asset, and that only this module uses. */
  readonly maker: Client;
  readonly taker: Client;
  /** Signs for the venue's account of this name. */
  clientOf(name: string): Client;
  /** The mock price of a symbol. It starts at `fallback`, unless the file or an earlier call has said where. */
  priceOf(symbol: string, fallback: number): () => number;
  /** The end of the testnet waits for this work, and throws what it throws. */
  own(work: Promise<unknown>): void;
  /** Resolves once `isReached` does with true. Throws CommandFailure "liveness" if `what` takes too long. */
  until(what: string, isReached: () => Promise<boolean>): Promise<void>;
}

/** A step stays below the least jump limit of a feed, and the price returns toward its start. */
const STEP_MAX = 0.0003;
const PULL = 0.002;

/** A random walk with one step a second. */
export function walkFrom(first: number): () => number {
  let [deviation, second] = [0, Math.floor(performance.now() / 1_000)];
  return () => {
    for (; second < Math.floor(performance.now() / 1_000); second++) deviation += STEP_MAX * (2 * Math.random() - 1) - PULL * deviation;
    return first * Math.exp(deviation);
  };
}
