/** CL61: the state has no proof of a best price. So a client that does not trust its node keeps a market order in a contract near the
 *  proven mark. No request here names a market, and none is repeated because of one (CL47). */

import { formatPrice, type MarketInfo } from "../../../client/catalog.ts";
import { isUnavailable } from "../../../client/http.ts";
import type { Client } from "../../../client/modules/client.ts";
import { fail, withAdvice } from "../../../client/modules/failures.ts";
import type { Side } from "../../../types/markets/terms.ts";
import { marksProofRoute } from "../../types/markets/terms_proof.ts";
import { bestPriceFor, type PreviewedOrder, priceBeyond, SLIPPAGE_PPM } from "../market_preview.ts";
import type { ProvenMarks } from "../terms_proof.ts";
import { notSent } from "./funding.ts";

/** How much worse than the mark a best price may be and still count, in millionths of the perpetual's mark. */
const SPREAD_PPM = 20_000;
const REUSED_MS = 1_000;
const NO_PROOF = "The node cannot prove the marks. Give a price and a size, or use a node of a release after 0.7.0.";

const lastReads = /* @__PURE__ */ new WeakMap<Client, { readonly atMs: number; readonly marks: Promise<ProvenMarks> }>();

/** Of all contracts, from a state that is at most as old as that of any proven read. Throws ClientError. */
export function provenMarks(client: Client): Promise<ProvenMarks> {
  const [last, atMs] = [lastReads.get(client), performance.now()];
  if (last !== undefined && atMs - last.atMs < REUSED_MS) return last.marks;
  const marks = client.read<ProvenMarks>(async (_, call, light) => {
    const [shown, { provenMarksOf }] = await Promise.all([call(marksProofRoute, { fast: 1 }), import("../terms_proof.ts")]);
    if (!shown.ok) return isUnavailable(shown) ? fail("unprovenTerms", NO_PROOF) : shown;
    const root = await light.verifyStateRoot(shown.value);
    if (!root.ok) return withAdvice(root);
    const value = provenMarksOf(shown.value, root.value);
    return value === undefined ? fail("wrongRoot") : { ok: true, value };
  });
  lastReads.set(client, { atMs, marks });
  return marks;
}

/** In ticks. Throws ClientError if the contract has none. */
export function markIn({ perpetuals, series }: ProvenMarks, { market, symbol }: Pick<MarketInfo, "market" | "symbol">): number {
  const mark = (perpetuals.get(market) ?? series.get(market))?.mark ?? 0;
  if (mark === 0) throw notSent("noMark", `${symbol} has no certified mark. Give a price and a size, or try again.`);
  return mark;
}

/** The limit to sign, for an order whose limit by the node's book is `ticks`. A named price stays. Throws ClientError. */
export async function provenLimit(
  client: Client,
  market: MarketInfo,
  { side, price, book, slippagePpm = SLIPPAGE_PPM, ticks }: Omit<PreviewedOrder, "size"> & { readonly ticks: number },
): Promise<number> {
  if (price !== undefined || !market.isContract || !client.provesTerms) return ticks;
  const marks = await provenMarks(client);
  const mark = markIn(marks, market);
  // An option's spread is wide compared with its own price.
  const underlying = marks.perpetuals.get(market.series?.perpetual ?? market.market)?.mark ?? mark;
  const worst = priceBeyond(side, Math.max(1, mark + signOf(side) * Math.ceil((underlying * SPREAD_PPM) / 1_000_000)), slippagePpm);
  const best = bestPriceFor(side, book) ?? ticks;
  if (signOf(side) * (best - worst) <= 0) return side === "buy" ? Math.min(ticks, worst) : Math.max(ticks, worst);
  const prices = `${formatPrice(market, best)}, is far from the proven mark, ${formatPrice(market, mark)}`;
  throw notSent("farFromMark", `The node's best price in ${market.symbol}, ${prices}. Give a price or more slippage, or use another node.`);
}

const signOf = (side: Side): number => (side === "buy" ? 1 : -1);
