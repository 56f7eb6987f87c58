/** CL61: sizes that follow from a value, a share or a leverage, for a client that does not trust its node. A node's figures can then only
 *  make an order smaller. */

import { asInput } from "../../../../client/modules/assets.ts";
import { orThrow } from "../../../../client/modules/errors.ts";
import { formatPrice, formatSize, type MarketInfo } from "../../../client/catalog.ts";
import { markIn, provenMarks } from "../../../client/markets/proven_marks.ts";
import type { ProvenMarks } from "../../../client/terms_proof.ts";
import type { MarginContext } from "./context.ts";
import {
  initialMarginOf,
  lotsMaxOf,
  lotsOf,
  type MarginState,
  type PositionPreview,
  type PositionTerms,
  previewPosition,
} from "./preview.ts";
import { subaccountFor } from "./subaccounts.ts";
import type { MarginAccountId } from "./views.ts";

const WHAT = { what: "The margin account could not be proven" };
/** Funding counts in 2^-32 scaled base units. */
const FUNDING_BITS = 32n;

/** `previewPosition`, with a size that the proven state allows too. Throws ClientError. */
export async function provenPreview(
  context: MarginContext,
  reported: MarginState,
  { terms, account }: { readonly terms: PositionTerms; readonly account: MarginAccountId | undefined },
): Promise<PositionPreview> {
  const { market } = reported;
  const { size, value, price, leverage } = terms;
  const isShare = size?.includes("%") === true;
  const needsAccount = account !== undefined && (isShare || leverage !== undefined);
  if (!context.client.provesTerms || !(needsAccount || (value !== undefined && price === undefined)))
    return asInput(() => previewPosition(reported, terms));
  const marks = await provenMarks(context.client);
  const mark = markIn(marks, market);
  const proven = needsAccount ? await provenStateOf(context, reported, { account, marks }) : reported;
  return asInput(() => {
    const lots = isShare
      ? Math.min(lotsOf(reported, terms), lotsOf(proven, terms))
      : lotsOf(reported, { ...terms, price: price ?? formatPrice(market, mark) });
    const preview = previewPosition(
      { ...reported, proven: marks.prices.get(market.market) },
      { ...terms, size: formatSize(market, lots), value: undefined },
    );
    const lotsMax = Math.min(lotsMaxOf(reported, terms), lotsMaxOf(proven, terms));
    const isCovered = preview.isCovered && (terms.reduceOnly === true || lots <= lotsMax);
    return { ...preview, sizeMax: formatSize(market, lotsMax), isCovered };
  });
}

/** The account's cash and perpetuals at the proven marks, with the lowest initial rates, no fees, and a book that fills all at the mark. */
async function provenStateOf(
  context: MarginContext,
  { market, contract }: MarginState,
  { account, marks }: { readonly account: MarginAccountId; readonly marks: ProvenMarks },
): Promise<MarginState> {
  function stateIn(each: MarketInfo): MarginState {
    const { mark = 0, initialPpm = 0 } = marks.perpetuals.get(each.market) ?? {};
    const terms = { ...contract, mark, initialPpm, currentInitialPpm: initialPpm, takerPpm: 0 };
    return { market: { ...each, feeLevels: [] }, contract: terms, health: undefined };
  }
  const { cash, rows } = await provenRowsOf(context, account, marks);
  const held = rows.map(({ info, long, short, cost, buys, sells, fundingSum }) => {
    const [state, size] = [stateIn(info), long - short];
    const { mark } = state.contract;
    const accrued = BigInt.asIntN(128, (marks.perpetuals.get(info.market)?.fundingSum ?? fundingSum) - fundingSum);
    const fundingOwed = Number((BigInt(size) * accrued) >> FUNDING_BITS);
    const worth = size * mark * info.tickValue;
    const position = { market: info.market, size, cost, mark, profit: worth - Math.sign(size) * cost, fundingOwed, buys, sells };
    return { position, worth, initial: Number(initialMarginOf(state, Math.max(size + buys, sells - size))) };
  });
  const sumOf = (amountOf: (each: (typeof held)[number]) => number): number => held.reduce((sum, each) => sum + amountOf(each), 0);
  const health = {
    cash,
    equity: cash + sumOf(({ position, worth }) => worth - position.fundingOwed),
    value: sumOf(({ worth }) => Math.abs(worth)),
    initial: sumOf(({ initial }) => initial),
    maintenance: 0,
    positions: held.map(({ position }) => ({ ...position, fundingPaid: 0, liquidationPrice: 0 })),
  };
  const levels = [{ price: markIn(marks, market), size: Number.POSITIVE_INFINITY, orders: 1 }];
  return { ...stateIn(market), health, book: { bids: levels, asks: levels } };
}

/** CL47: it proves the position in every perpetual. Where the subaccount would show the market, each is read in its own. */
async function provenRowsOf(context: MarginContext, { owner, subaccount }: MarginAccountId, { perpetuals }: ProvenMarks) {
  const { accounts, positions } = context.module;
  const all = await context.lookUp(({ markets }) => markets.filter(({ market }) => perpetuals.has(market)));
  const isHidden = await context.showsMarket(subaccount);
  const homeOf = (info: MarketInfo): number => (isHidden ? subaccountFor(info) : subaccount);
  const numbers = [...new Set(all.map(homeOf))];
  const [owned, held] = await Promise.all([
    Promise.all(numbers.map((number) => accounts.prove({ owner, subaccount: number }))),
    Promise.all(all.map((info) => positions.prove({ owner, subaccount: homeOf(info), market: info.market }))),
  ]);
  const { cash = 0, debt = 0 } = owned.map((each) => orThrow(each, WHAT).value)[numbers.indexOf(subaccount)] ?? {};
  const values = held.map((each) => orThrow(each, WHAT).value);
  const rows = all.flatMap((info, at) => (values[at] === undefined || homeOf(info) !== subaccount ? [] : { ...values[at], info }));
  return { cash: cash - debt, rows };
}
