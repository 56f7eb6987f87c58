/** What the commands of hidden accounts print for people. */

import type { HiddenAccountView, HiddenKeeperEvent, HiddenPoolDetails, HiddenPoolView, HiddenPosition } from "../../../../client/index.ts";
import { table, timeOf } from "../../margin/commands/text.ts";

const RESULTS_SHOWN = 5;

export function describePools(pools: readonly HiddenPoolView[]): string {
  if (pools.length === 0)
    return "The chain has no hidden pool. The venue opens one with: sealstone hidden open ETH/USD --feed ETH/USD --lot 0.1";
  const rows = pools.map((each) => [
    each.pool,
    each.market,
    each.pricing === "midpoint" ? "midpoint auction" : each.kind,
    each.status,
    each.lot,
    each.fee,
    each.accounts,
    `${each.cash} ${each.quote}`,
  ]);
  return table(["pool", "market", "kind", "status", "lot", "fee", "accounts", "cash"], rows, 4);
}

export function describePool(pool: HiddenPoolDetails): string {
  return [describePools([pool]), ...(pool.kind === "auction" ? auctionLines(pool) : marginLines(pool))].join("\n");
}

export function describeAccount(account: HiddenAccountView | undefined): string {
  if (account === undefined) return "You have no account in this pool. `sealstone hidden move` opens one.";
  const { base, quote, size, cash, equity, band, status, order } = account;
  const held =
    equity === undefined
      ? `You hold ${size} ${base} and ${cash} ${quote}`
      : `Your position is ${size} ${base}, and your equity ${equity} ${quote}`;
  return [
    `${held}.`,
    ...(band === undefined ? [] : [`Your band is ${band.low} to ${band.high} (${band.rate}).`]),
    ...(band === undefined && cash.startsWith("-") ? ["Your last position lost more than the account had."] : []),
    ...(status === "lapsed" || status === "opened" ? ["It has lapsed: move money in if needed, and run `sealstone hidden keep`."] : []),
    ...order.map((limit) => `You ${limit.side} up to ${limit.size} ${base} at ${limit.price} in this auction.`),
    ...(account.change === undefined ? [] : [describeChange(account)]),
  ].join("\n");
}

export function describeChange({ change, base, quote }: HiddenAccountView): string {
  if (change === undefined) return "The auction was void, and nothing traded.";
  if (change.type === "closed") return "Your last position was closed by a takeover, or when the pool was wound up.";
  if (change.size === "0" && change.cash === "0") return "Your order did not fill.";
  const signed = (amount: string): string => (amount.startsWith("-") ? amount : `+${amount}`);
  return `Your order filled: ${signed(change.size)} ${base}, ${signed(change.cash)} ${quote}.`;
}

export const describePositions = (positions: readonly HiddenPosition[]): string =>
  `took over ${positions.map(({ size, price, owner }) => `${size} at ${price} from ${owner.slice(0, 8)}…`).join(", ")}`;

export function describeEvent(event: HiddenKeeperEvent): string {
  if (event.type === "error") return event.message;
  return `Block ${event.height}: ${event.type === "renewed" ? `renewed the band at ${event.rate}` : describePositions(event.positions)}`;
}

function auctionLines({ auction, results, status, pricing, feed }: HiddenPoolDetails): string[] {
  const state = auction?.isClosed === true ? "is being opened" : `closes at ${timeOf(auction?.closesAtMs ?? 0)}`;
  const [needed, prices] =
    pricing === "midpoint"
      ? [
          `the feed ${feed} needs a valid index, and the market must be open`,
          `It crosses at the index of ${feed}: ${auction?.prices.join(" to ")}`,
        ]
      : ["the market's book needs a bid and an ask", `Its prices: ${auction?.prices.join(" ")}`];
  const running =
    auction === undefined
      ? [`No auction runs: ${needed}.`]
      : [`Auction ${auction.number} has ${auction.orders} orders, and ${state}.`, prices];
  const rows = results.slice(0, RESULTS_SHOWN).map((each) => [each.number, each.outcome, each.orders, each.price, each.volume]);
  return [
    ...(status === "retired" ? [] : running),
    ...(rows.length === 0 ? [] : [table(["auction", "outcome", "orders", "price", "volume"], rows, 2)]),
  ];
}

function marginLines({ mark, members, claims, quote }: HiddenPoolDetails): string[] {
  const rows = members.map(({ owner, status, band, openedSize }) => [owner, status, band?.low, band?.high, openedSize ?? "hidden"]);
  return [
    ...(mark === undefined ? [] : [`The mark is ${mark}.`]),
    ...(rows.length === 0 ? [] : [table(["account", "status", "low", "high", "size"], rows, 2)]),
    ...claims.map(({ debtor, creditor, amount }) => `${creditor} gets ${amount} ${quote} once ${debtor} proves that it is solvent.`),
  ];
}
