/** CL61: the proven prices behind a client's market orders. No request here names a market, and none is repeated because of one (CL47). */

import type { Client } from "../../../client/modules/client.ts";
import type { MarketInfo } from "../catalog.ts";
import type { ProvenPrice } from "../market_preview.ts";
import { readMarks, sharedRead } from "../marks.ts";
import type { ProvenMarks } from "../terms_proof.ts";
import { notSent } from "./funding.ts";

const readers = /* @__PURE__ */ new WeakMap<Client, () => Promise<ProvenMarks>>();

/** Throws ClientError. */
export function provenMarks(client: Client): Promise<ProvenMarks> {
  const read = readers.get(client) ?? sharedRead(() => client.read<ProvenMarks>((_, call, light) => readMarks(call, light)));
  readers.set(client, read);
  return read();
}

/** Undefined if the order names its price, or the client trusts its node. Throws ClientError. */
export const marksFor = (client: Client, { price }: { readonly price?: unknown }): Promise<ProvenMarks> | undefined =>
  price === undefined && client.provesTerms ? provenMarks(client) : undefined;

/** In ticks. Throws ClientError if the contract has none. */
export function markIn({ prices }: ProvenMarks, { market, symbol }: Pick<MarketInfo, "market" | "symbol">): number {
  const mark = prices.get(market)?.price;
  if (mark === undefined) throw notSent("noMark", `${symbol} has no certified mark. Give a price and a size, or try again.`);
  return mark;
}

/** What `previewOrder` takes as `proven`. Throws ClientError. */
export async function provenPrice(
  client: Client,
  market: MarketInfo,
  order: { readonly price?: unknown },
): Promise<ProvenPrice | undefined> {
  const marks = await marksFor(client, order);
  if (marks !== undefined && market.isContract) markIn(marks, market);
  return marks?.prices.get(market.market);
}
