/** The traders of a venue's testnet: a maker that quotes around the mock price, and a taker that trades with it. */

import { setTimeout as wait } from "node:timers/promises";
import type { Client } from "../../client/modules/client.ts";
import { ClientError } from "../../client/modules/errors.ts";
import { CommandFailure } from "../../command/failure.ts";
import { placeOrder, quoteLayer } from "../client/market_operations.ts";
import type { VenueContext } from "./workload.ts";

export interface Book {
  readonly market: number;
  /** The mock price now. */
  ticks(): number;
  /** The lots of the least order at that price, not rounded. */
  lotsMin(): number;
}

type Operations = Parameters<Client["send"]>[0];

/** In least orders. With a minimum of 10 USD, each layer has 10,000 USD, and a market's funds are a million. */
export const SIZES = { take: 5, quote: 1_000, funds: 100_000 } as const;
/** The most that a trader deposits of one asset. The markets can hold 2^52 scaled base units. */
export const GRAINS_MAX = 2 ** 48;

const SPREADS = [0.0005, 0.002] as const;
const EVERY_MS = 1_000;
const RESULT_MS_MAX = 5_000;
const OPERATIONS_MAX = 16;
const OPEN = { sealed: false, prove: false } as const;

/** Resolves when both have sent `deposits` and the maker's first quotes are out. With `isQuoted`, another maker quotes these books, and
 *  only the taker trades. Throws CommandFailure. */
export async function startTraders(
  context: VenueContext,
  { books, deposits, isQuoted }: { readonly books: readonly Book[]; readonly deposits: Operations; readonly isQuoted?: true },
): Promise<void> {
  const { maker, taker, signal } = context;
  const [error] = (await Promise.all((isQuoted ? [taker] : [maker, taker]).map((trader) => sendAll(trader, deposits, signal)))).flat();
  if (error !== undefined) throw new CommandFailure("liveness", `the traders cannot deposit: ${error.message}`);
  // An order that the venue's terms refuse, as under a small cap, is no failure of the testnet.
  const send = (trader: Client, operations: Operations) =>
    sendAll(trader, operations, AbortSignal.any([signal, AbortSignal.timeout(RESULT_MS_MAX)]));
  const quote = () => send(maker, books.flatMap(quotesOf));
  async function repeat(act: () => Promise<unknown>): Promise<void> {
    while (await wait(EVERY_MS, true, { signal }).catch(() => false)) await act();
  }
  if (!isQuoted) {
    await quote();
    context.own(repeat(quote));
  }
  context.own(repeat(() => send(taker, books.map(takeOf))));
}

/** One transaction after the other. Returns their errors. */
async function sendAll(trader: Client, operations: Operations, signal: AbortSignal): Promise<readonly ClientError[]> {
  const errors: ClientError[] = [];
  for (let at = 0; at < operations.length; at += OPERATIONS_MAX) {
    await trader.send(operations.slice(at, at + OPERATIONS_MAX), { ...OPEN, signal }).catch((error: unknown) => {
      if (!(error instanceof ClientError)) throw error;
      errors.push(error);
    });
  }
  return errors;
}

function quotesOf({ market, ticks, lotsMin }: Book): Operations {
  const size = Math.ceil(SIZES.quote * lotsMin());
  return SPREADS.map((spread, layer) => {
    const bid = Math.max(1, Math.floor(ticks() * (1 - spread)));
    const ask = Math.max(bid + 1, Math.ceil(ticks() * (1 + spread)));
    return quoteLayer({ market, layer, bid: { price: bid, size }, ask: { price: ask, size }, number: 1_000 * Date.now() });
  });
}

function takeOf({ market, ticks, lotsMin }: Book): Operations[number] {
  const side = Math.random() < 0.5 ? "buy" : "sell";
  const price = side === "buy" ? Math.ceil(ticks() * (1 + SPREADS[1])) : Math.max(1, Math.floor(ticks() * (1 - SPREADS[1])));
  const size = Math.ceil((1.1 + Math.random() * (SIZES.take - 1.1)) * lotsMin());
  return placeOrder({ market, side, price, size, id: market, mode: "immediateOrCancel" });
}
