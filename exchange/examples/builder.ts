/** A block builder that backruns. A large limit order empties the book up to its limit, and its remainder then rests at that price. This
 *  builder trades with the remainder in the same block. The order gets no worse a price than it has asked for.
 *
 *  The builder keeps a position until you close it, and takes the best price before the order as fair. A trader can have placed that
 *  price itself, and can then take up to NOTIONAL_MAX in each block. Use a price from elsewhere before you run this with real funds. */

import { type BlockToBuild, defineBuilder, type MarketOperation, type PlacedOrder } from "../../scripts/entries/engine.ts";

/** As a share of the price: the taker fees of opening and closing. */
const COSTS = 0.002;
/** The largest trade of a block, in the smallest unit of the fee asset: 100 USD on a testnet. */
const NOTIONAL_MAX = 100_000_000n;
/** In percent: what the proposer gets of the block's fees. The plain builder bids as much. */
const FEES_BID = 80n;
/** The most that a bid exceeds the simulated gain. Anybody can make the group fail, and this much is paid even then. */
const TIP_MAX = 100n;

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
    const { groups, gain } = block.simulate(candidate);
    // The group fails if the builder's account lacks the funds.
    if (groups.some(({ error }) => error !== undefined)) return plain;
    // The expected profit stays out of the bid, since the order may be cancelled. A deposit of the fee asset makes the gain negative.
    const abovePlain = (FEES_BID * atLeastZero(block.simulate(plain).gain)) / 100n + 1n;
    const bid = least(abovePlain, atLeastZero(gain) + TIP_MAX);
    return { ...candidate, bid: least(bid, block.spendable) };
  },
});

const atLeastZero = (amount: bigint): bigint => (amount > 0n ? amount : 0n);
const least = (left: bigint, right: bigint): bigint => (left < right ? left : right);

/** The operations that take what `order` leaves in the book, and their profit in the fee asset. */
function backrunOf(block: BlockToBuild, order: PlacedOrder): { operations: MarketOperation[]; profit: bigint } | undefined {
  if (order.mode !== "limit") return undefined;
  const market = block.market(order.market);
  if (market === undefined || market.clearing !== undefined || market.quote !== block.feeAsset) return undefined;
  const isBuy = order.side === "buy";
  const levels = block.book(order.market)?.[isBuy ? "asks" : "bids"] ?? [];
  const taken = levels.filter(({ price }) => (isBuy ? price <= order.price : price >= order.price));
  const [fair] = taken;
  if (fair === undefined) return undefined;
  const remainder = order.size - taken.reduce((sum, level) => sum + level.size, 0);
  const lotNotional = BigInt(Math.max(order.price, fair.price)) * BigInt(market.tickValue) * market.quoteGrain;
  // A price says nothing about more lots than were offered at it.
  const size = Math.min(remainder, fair.size, Number(NOTIONAL_MAX / lotNotional));
  const edge = Math.abs(order.price - fair.price) - COSTS * order.price;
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
