/** A block builder that sandwiches unencrypted buy orders. Ahead of the order it buys what the order would have got, and offers the same
 *  size at a higher price. The order then buys from the builder, whose position ends where it began. sandwich.ts runs it. */

import { type BlockToBuild, defineBuilder, type MarketOperation, type PlacedOrder } from "../../scripts/entries/engine.ts";

export const builder = defineBuilder({
  name: "sandwich",
  build(block) {
    const plain = block.pack();
    for (const victim of block.takesGroups ? plain.transactions : []) {
      const operations = victim.orders.flatMap((order) => sandwichOf(block, order));
      if (operations.length === 0) continue;
      const candidate = {
        groups: [...plain.groups, [block.sign(operations), victim]],
        transactions: plain.transactions.filter((transaction) => transaction !== victim),
      };
      if (block.simulate(candidate).groups.some(({ error }) => error !== undefined)) continue;
      return { ...candidate, bid: (block.previous?.value ?? 0n) + 1n };
    }
    return plain;
  },
});

function sandwichOf(block: BlockToBuild, order: PlacedOrder): MarketOperation[] {
  const market = block.market(order.market);
  if (market === undefined || order.side !== "buy" || order.mode === "postOnly") return [];
  // The order would fill up to the ask `last`, and `next` is the first that it leaves.
  const asks = block.book(order.market)?.asks ?? [];
  const depthTo = (index: number): number => asks.slice(0, index + 1).reduce((sum, { size }) => sum + size, 0);
  const last = asks.find((_, index) => depthTo(index) >= order.size);
  const next = asks.find((_, index) => depthTo(index) > order.size);
  const price = Math.min(order.price, (next?.price ?? Number.POSITIVE_INFINITY) - 1);
  if (last === undefined || price <= last.price) return [];

  // A trade's proceeds can be used only in the next block, so both legs need funds of their own.
  const own = block.subaccount(0);
  const deposit = (asset: number, needed: number): MarketOperation[] => {
    const grains = needed - (own?.holdings.find((holding) => holding.asset === asset)?.free ?? 0);
    return grains > 0 ? [{ type: "deposit", subaccount: 0, asset, grains }] : [];
  };
  const leg = { type: "place", subaccount: 0, market: order.market, size: order.size, tillMs: 0 } as const;
  return [
    ...(own === undefined ? [{ type: "subaccountOpen", subaccount: 0 } as const] : []),
    ...deposit(market.quote, 2 * order.size * last.price * market.tickValue),
    ...deposit(market.base, order.size * market.lot),
    { ...leg, id: 2 * block.height, side: "buy", mode: "immediateOrCancel", price: last.price },
    { ...leg, id: 2 * block.height + 1, side: "sell", mode: "limit", price },
  ];
}
