/** The book and the order form of a series, and the trader's portfolio. */

import { useEffect, useState } from "preact/hooks";
import { type Catalog, formatPrice, type MarketInfo } from "../../../client/catalog.ts";
import { useResponse } from "../../../client/dashboard/explorer/use_response.ts";
import { useStore } from "../../../client/dashboard/store.ts";
import { useQuery } from "../../../client/dashboard/use_query.ts";
import { capitalized } from "../../../client/dashboard/words.ts";
import { formatPercent } from "../../../client/units.ts";
import { MARGIN_SUBACCOUNT, termsFor } from "../../margin/client/terms.ts";
import { readHealth } from "../../margin/panel/shown.tsx";
import type { MarginAct } from "../../margin/panel/tasks.ts";
import { borrow, FirstMargin, perform } from "../../margin/panel/trade.tsx";
import { Book } from "../../markets/panel/book.tsx";
import { OrderForm } from "../../markets/panel/order_form.tsx";
import { type Draft, type Estimate, estimateOf, outcomeText } from "../../markets/panel/order_words.ts";
import { bookOf, outcomeOf } from "../../markets/panel/responses.ts";
import { AccountTitle, SeedForm, Status, useActivity } from "../../markets/panel/trade.tsx";
import { restoreTrader, trader } from "../../markets/panel/trader.ts";
import { Portfolio } from "./portfolio.tsx";

interface TradeProps {
  readonly node: string;
  readonly catalog: Catalog;
  readonly market: MarketInfo;
  /** Identifies this run of a testnet. Undefined on other chains, which lend no accounts. */
  readonly testnetId: string | undefined;
}

const EVERY_MS = 1_000;
const EMPTY: Draft = { side: "buy", mode: "market", size: "", price: "" };

export function Trade({ node, catalog, market, testnetId }: TradeProps) {
  const who = useStore(trader);
  useEffect(() => (testnetId === undefined ? undefined : restoreTrader(testnetId)), [testnetId]);
  const [subaccount, choose] = useState(MARGIN_SUBACCOUNT);
  const managing = useActivity();
  const send = (act: MarginAct) => who && managing.run("Sending…", () => perform(node, { seed: who.seed, subaccount }, () => act));
  return (
    <>
      <Order key={market.market} node={node} market={market} testnetId={testnetId} subaccount={subaccount} />
      <section class="panel account" aria-labelledby="account-title">
        <AccountTitle who={who} />
        <Portfolio node={node} catalog={catalog} own={who?.account} subaccount={subaccount} choose={choose} send={send} />
        {who === undefined && <SeedForm node={node} activity={managing} />}
        <Status done={managing.done} />
      </section>
    </>
  );
}

/** X97: the estimate takes the fee from the order's value, but that of an option is on its forward. */
function withFeeRule({ series, feeLevels: [fees] }: MarketInfo, estimate: Estimate): Estimate {
  if (series?.kind === "future" || fees === undefined || estimate.rows.length === 0) return estimate;
  const rule = `${formatPercent(fees.takerPpm)} of the forward, at most ⅛ of the premium`;
  return { ...estimate, rows: [...estimate.rows.filter(([name]) => !/fee|rebate/i.test(name)), ["Taker fee", rule]] };
}

/** What was typed for one series is not kept for the next. */
function Order({ node, market, testnetId, subaccount }: Omit<TradeProps, "catalog"> & { readonly subaccount: number }) {
  const who = useStore(trader);
  const [[draft, setDraft], [isReduceOnly, setReduceOnly], ordering] = [useState(EMPTY), useState(false), useActivity()];
  const edit = (change: Partial<Draft>): void => setDraft((known) => ({ ...known, ...change }));
  const choosePrice = (ticks: number): void =>
    edit({ price: formatPrice(market, ticks), mode: draft.mode === "market" ? "limit" : draft.mode });
  const book = useResponse(`${node}/v1/markets/${market.market}/book?depth=100`, bookOf, EVERY_MS) ?? undefined;
  const orderId = ordering.done?.orderId;
  const path = who && orderId !== undefined ? `${node}/v1/accounts/${who.account}/subaccounts/${subaccount}/orders/${orderId}` : undefined;
  const outcome = useResponse(path, outcomeOf, EVERY_MS);
  const estimate = withFeeRule(market, estimateOf(termsFor(market, { reduceOnly: isReduceOnly }), draft, { book }));
  const { order } = estimate;
  const health = useQuery(node, who && `margin/queries/health?owner=${who.account}&subaccount=${subaccount}`, readHealth);
  const send = (actOf: () => MarginAct) => who && ordering.run("Sending…", () => perform(node, { seed: who.seed, subaccount }, actOf));
  const place = () => order && send(() => ({ type: "place", order: { ...order, isReduceOnly, market: market.market, id: Date.now() } }));
  return (
    <>
      <Book market={market} book={book} choosePrice={choosePrice} />
      <section class="panel trade" aria-label="Trade">
        <OrderForm market={market} draft={draft} edit={edit} estimate={estimate} onSubmit={place}>
          <label class="check">
            <input type="checkbox" checked={isReduceOnly} onChange={() => setReduceOnly(!isReduceOnly)} /> Reduce only
          </label>
          {who === undefined && testnetId !== undefined ? (
            <button
              type="button"
              class="main"
              onClick={() => ordering.run("Funding a test account…", () => borrow(node, { market, subaccount }, testnetId))}
            >
              Use a test account
            </button>
          ) : (
            <button type="submit" class={`main ${draft.side}`} aria-disabled={!who || !order || ordering.isBusy}>
              {who === undefined ? "Enter a seed to trade" : `${capitalized(draft.side)} ${market.symbol}`}
            </button>
          )}
        </OrderForm>
        <Status done={ordering.done} more={outcome ? outcomeText(market, outcome) : undefined} />
        {book && <FirstMargin market={market} health={health} subaccount={subaccount} testnetId={testnetId} send={send} />}
      </section>
    </>
  );
}
