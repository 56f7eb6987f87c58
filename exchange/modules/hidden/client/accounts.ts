/** An owner's view of a hidden account, and the public moves into and out of it (HO2). */

import { checkKeys, inputError, show } from "../../../../client/modules/errors.ts";
import type { Receipt } from "../../../../client/modules/interface.ts";
import { ownOpening } from "../../../../client/modules/own_opening.ts";
import { checkKeyCounts } from "../../../../client/rekey/deposits.ts";
import { formatGrains, formatPrice, formatSize, type TradedAsset } from "../../../client/catalog.ts";
import { grainsOf } from "../../margin/client/context.ts";
import { auctionPricesOf, collarAround, edgesOf } from "../wire/terms.ts";
import { bandOf, type HiddenContext, type HiddenOptions, type OwnState, type PoolName, refusal, SEND_KEYS } from "./context.ts";
import { closingOf, depositOf, type Movement, withdrawalOf } from "./operations.ts";
import { type HiddenMemberView, memberViewOf } from "./views.ts";
import { equityAt, leastEquity } from "./wallet.ts";

/** What only the owner sees. Sizes are decimals in `base`, and money and prices in `quote`. */
export interface HiddenAccountView extends HiddenMemberView {
  readonly pool: number;
  readonly base: string;
  readonly quote: string;
  /** In a margin pool it is the position, and negative if short. */
  readonly size: string;
  /** In a margin pool it includes the price of the position, so it may be negative. */
  readonly cash: string;
  /** Cash and position at the pool's value. Undefined in an auction pool. */
  readonly equity: string | undefined;
  /** What it has ordered in the running auction. */
  readonly order: readonly { readonly side: "buy" | "sell"; readonly size: string; readonly price: string }[];
  /** What the chain has added since the owner's last operation: an order's fill, or the closing of a position. */
  readonly change: { readonly type: "filled" | "closed"; readonly size: string; readonly cash: string } | undefined;
}

export interface HiddenMove extends HiddenOptions {
  readonly pool: PoolName;
  readonly direction: "in" | "out";
  /** A decimal. "all" moves out as much as can leave. It is public. */
  readonly amount: string;
  /** The symbol of one of the pool's assets. A margin pool needs none. */
  readonly asset?: string | undefined;
}

export function accountViewOf({ stored, market, member, wallet: { held, added, lots } }: OwnState): HiddenAccountView | undefined {
  if (member === undefined) return undefined;
  const { base, quote } = market;
  const isMargin = stored.kind === "margin";
  const sizeOf = (amount: bigint): string => (isMargin ? formatSize(market, Number(amount)) : formatGrains(base, amount));
  const limits = member.status === "locked" ? limitsOf(stored) : [];
  const order = limits.flatMap((ticks, level) => {
    const [side, count] = [level < limits.length / 2 ? "buy" : "sell", lots[level] ?? 0] as const;
    return count === 0 ? [] : [{ side, size: formatSize(market, count), price: formatPrice(market, ticks) }];
  });
  return {
    ...memberViewOf(market, member),
    pool: stored.pool,
    base: base.symbol,
    quote: quote.symbol,
    size: sizeOf(held.size.amount),
    cash: formatGrains(quote, held.cash.amount),
    equity: isMargin ? formatGrains(quote, equityAt(held, stored.value)) : undefined,
    order,
    change: member.change === "none" ? undefined : { type: member.change, size: sizeOf(added.size), cash: formatGrains(quote, added.cash) },
  };
}

/** The worst price of each level in the running auction. */
function limitsOf(stored: OwnState["stored"]): number[] {
  const { auction } = stored;
  if (auction === null) return [];
  const [prices, { low, high }] = [auctionPricesOf(stored, auction.mid), collarAround(auction.mid)];
  return stored.hasIndex && !auction.isClosed ? [high, low] : [...prices, ...prices];
}

export async function move(context: HiddenContext, request: HiddenMove): Promise<Receipt & { readonly amount: string }> {
  checkKeys(
    request,
    ["pool", "direction", "amount", "asset", ...SEND_KEYS],
    'move({ pool: "ETH/USD", direction: "in", amount: "5", asset: "ETH" })',
  );
  const { pool: name, direction, amount, asset: symbol, ...how } = request;
  if (direction !== "in" && direction !== "out") throw inputError(`The direction must be "in" or "out", not ${show(direction)}.`);
  const pool = await context.numberOf(name);
  return context.submit(how, async () => {
    const state = await (direction === "in" ? context.readOwn(pool) : context.readUnpaused(pool, { signal: how.signal }));
    const { asset, traded } = assetOf(state, symbol);
    if (state.member?.status === "locked") throw refusal("locked");
    const textOf = (grains: number): string => `${formatGrains(traded, grains)} ${traded.symbol}`;
    if (direction === "in") {
      if (!state.stored.isLive) throw refusal("poolRetired");
      // AK9: an account that exists may need the money to stay solvent.
      if (state.stored.kind === "margin" && state.member === undefined) await checkKeyCounts(context.client, context.signer);
      const grains = grainsOf(traded, amount, "amount");
      const operation = context.module.operations.deposit(depositOf(state.wallet, { asset, grains }));
      return { operation, debits: [traded.asset], amount: textOf(grains) };
    }
    const { band, free } = withdrawable(state, asset);
    const grains = amount === "all" ? free : grainsOf(traded, amount, "amount");
    if (grains === 0 || grains > free) throw inputError(`At most ${textOf(free)} can leave this account.`);
    // An operation with a proof is alone in its transaction.
    const opening = await ownOpening(context.client, { asset: traded.asset, signal: how.signal });
    if (opening.length > 0)
      await context.client.send(opening, { sealed: false, prove: false, signal: how.signal, fee: how.fee, feeCap: how.feeCap });
    return { operation: context.module.operations.withdraw(withdrawalOf(state.wallet, { asset, grains }, band)), amount: textOf(grains) };
  });
}

export async function close(context: HiddenContext, request: { readonly pool: PoolName } & HiddenOptions): Promise<Receipt> {
  checkKeys(request, ["pool", ...SEND_KEYS], 'close({ pool: "ETH/USD" })');
  const { pool: name, ...how } = request;
  const pool = await context.numberOf(name);
  return context.submit(how, async () => {
    const { wallet } = await context.readFunded(pool);
    // The operation shows the blindings, which would open an account that is not empty.
    if (wallet.held.size.amount !== 0n || wallet.held.cash.amount !== 0n) throw refusal("notEmpty", "Move everything out first.");
    return { operation: context.module.operations.close(closingOf(wallet)) };
  });
}

function withdrawable(state: OwnState, asset: Movement["asset"]) {
  const { member, wallet } = state;
  const band = member?.band ? bandOf(state) : undefined;
  const free = band === undefined ? wallet.held[asset].amount : leastEquity(wallet.held, edgesOf(band));
  return { band, free: Math.max(0, Number(free)) };
}

function assetOf(
  { stored, market: { base, quote } }: OwnState,
  symbol: string | undefined,
): { asset: Movement["asset"]; traded: TradedAsset } {
  const isMargin = stored.kind === "margin";
  const names = (traded: TradedAsset): boolean =>
    [traded.symbol.toUpperCase(), `${traded.asset}`].includes(String(symbol).trim().toUpperCase());
  if (symbol === undefined ? isMargin : names(quote)) return { asset: "cash", traded: quote };
  if (!isMargin && names(base)) return { asset: "size", traded: base };
  throw inputError(`Name an asset of this pool: ${isMargin ? "" : `${base.symbol} or `}${quote.symbol}.`);
}
