/** A block builder that backruns. A large limit order empties the book up to its limit, and its remainder then rests at that price. This
 *  builder trades with the remainder in the same block. The order gets no worse a price than it has asked for.
 *
 *  The profit is counted at the prices before the order, so the builder keeps a position until you close it. */

import { type BlockToBuild, defineBuilder, type MarketOperation, type PlacedOrder } from "../scripts/entries/engine.ts";

/** As a share of the price: the taker fees of opening and closing. */
const COSTS = 0.002;
/** In percent: what the proposer gets of the block's fees, and of the expected profit. */
const FEES_BID = 80n;
const PROFIT_BID = 25n;

export const builder = defineBuilder({
  name: "backrun",
  build(block) {
    const plain = block.pack();
    const chances = plain.transactions
      .flatMap((target) => target.orders.flatMap((order) => backrunOf(block, order) ?? []).map((backrun) => ({ target, ...backrun })))
      .sort((left, right) => Number(right.profit - left.profit));
    const [best] = chances;
    if (best === undefined || !block.takesGroups) return plain;

    const candidate = {
      groups: [...plain.groups, [best.target, block.sign(best.operations)]],
      transactions: plain.transactions.filter((transaction) => transaction !== best.target),
    };
    // The group fails if the builder's account lacks the funds.
    if (block.simulate(candidate).groups.some(({ error }) => error !== undefined)) return plain;
    const bid = (FEES_BID * block.simulate(plain).gain + PROFIT_BID * best.profit) / 100n + 1n;
    return { ...candidate, bid: bid < block.spendable ? bid : block.spendable };
  },
});

/** The operations that take what `order` leaves in the book, and their profit in the fee asset. */
function backrunOf(block: BlockToBuild, order: PlacedOrder): { operations: MarketOperation[]; profit: bigint } | undefined {
  if (order.mode !== "limit") return undefined;
  const market = block.market(order.market);
  if (market === undefined || market.clearing !== undefined || market.quote !== block.feeAsset) return undefined;
  const isBuy = order.side === "buy";
  const levels = block.book(order.market)?.[isBuy ? "asks" : "bids"] ?? [];
  const taken = levels.filter(({ price }) => (isBuy ? price <= order.price : price >= order.price));
  const size = order.size - taken.reduce((sum, level) => sum + level.size, 0);
  const edge = Math.abs(order.price - (taken[0]?.price ?? order.price)) - COSTS * order.price;
  if (size <= 0 || edge <= 0) return undefined;

  const asset = isBuy ? market.base : market.quote;
  const needed = isBuy ? size * market.lot : Math.ceil(size * order.price * market.tickValue * (1 + COSTS));
  const own = block.subaccount(0);
  const missing = needed - (own?.holdings.find((holding) => holding.asset === asset)?.free ?? 0);
  if (!Number.isSafeInteger(needed)) return undefined;
  const operations: MarketOperation[] = [];
  if (own === undefined) operations.push({ type: "subaccountOpen", subaccount: 0 });
  if (missing > 0) operations.push({ type: "deposit", subaccount: 0, asset, grains: missing });
  operations.push({ ...order, subaccount: 0, side: isBuy ? "sell" : "buy", mode: "immediateOrCancel", size, tillMs: 0, id: block.height });
  return { operations, profit: BigInt(Math.floor(edge * size * market.tickValue)) * market.quoteGrain };
}
