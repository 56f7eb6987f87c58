/** The trading screen of spot markets and perpetuals, which the dashboard and the customers' site share. */

import { useState } from "preact/hooks";
import type { Band } from "../../../../../client/dashboard/feed/testnet.ts";
import { capitalized } from "../../../../../client/dashboard/words.ts";
import type { MarketInfo } from "../../../../client/catalog.ts";
import { sizeText } from "../../../../client/dashboard/units.ts";
import { useCatalog } from "../../../../client/dashboard/use_catalog.ts";
import { Book } from "../../../markets/panel/book.tsx";
import type { PriceLine } from "../../../markets/panel/candle_chart.ts";
import { SPANS_MS, type Span } from "../../../markets/panel/candle_window.ts";
import { Candles } from "../../../markets/panel/candles.tsx";
import { Tape } from "../../../markets/panel/tape.tsx";
import { isolatedIn, subaccountFor } from "../../client/subaccounts.ts";
import type { StoredContract } from "../../client/views.ts";
import { Account } from "./account.tsx";
import { firedTextOf, haltOf } from "./checks.ts";
import { Tabs, useRemembered } from "./controls.tsx";
import { Dock, type Pane } from "./dock.tsx";
import { Head } from "./head.tsx";
import { Holdings } from "./holdings.tsx";
import { Loading, Notice, useStaleText } from "./notice.tsx";
import { type Own, positionOf } from "./own.ts";
import type { Mounted, ScreenProps } from "./props.ts";
import { Ticket, useDraft } from "./ticket.tsx";
import { useAccounts } from "./use_accounts.ts";
import { type Trading, useOwn } from "./use_own.ts";
import { useBook, useVenue, type Venue } from "./use_venue.ts";

export interface TradingScreenProps extends ScreenProps {
  /** A number or a symbol, such as "BTC-PERP" or "ETH-USD". Empty: the first perpetual, or else the first spot market. */
  readonly market: string;
  /** The faults of a testnet, which the chart shows. */
  readonly bands?: readonly Band[];
  /** The candles' interval until the trader chooses one. Default: 15 minutes. */
  readonly span?: Span;
}

const NO_BANDS: readonly Band[] = [];
const LINES_MAX = 40;

const WARNINGS: Readonly<Partial<Record<StoredContract["status"], string>>> = {
  stale: "This market is waiting for a reliable price. The mark stays, and orders may only reduce a position.",
  grace: "Grace period: nothing trades or is liquidated. You can add margin, cancel and place reducing orders.",
};

export function TradingScreen(props: Mounted<TradingScreenProps>) {
  const catalog = useCatalog(props.catalog ? undefined : props.node) ?? props.catalog;
  return catalog === undefined ? <Loading /> : <Screen catalog={catalog} {...props} />;
}

function Screen(props: TradingScreenProps) {
  const venue = useVenue(props);
  const { markets } = props.catalog;
  const name = props.market.toUpperCase().replace("/", "-");
  const isPerpetual = ({ market }: MarketInfo): boolean => venue.contracts?.some((each) => each.market === market) === true;
  const market =
    name === ""
      ? (markets.find(isPerpetual) ?? markets.find(({ isContract }) => !isContract))
      : markets.find((each) => `${each.market}` === name || each.symbol.replace("/", "-") === name);
  const screen = { ...props, subaccount: props.subaccount ?? subaccountFor(market ?? "perpetuals") };
  const trading = useOwn(screen, market === undefined ? [] : [market.quote, market.base], venue);
  if (market !== undefined && venue.contracts !== undefined)
    return <Market key={market.market} screen={screen} venue={venue} market={market} trading={trading} />;
  return <NoMarket screen={screen} venue={venue} name={name} />;
}

function NoMarket({ screen, venue, name }: Pick<MarketProps, "screen" | "venue"> & { readonly name: string }) {
  const stale = useStaleText(screen, [venue]);
  const [first] = screen.catalog.markets;
  const missing = name === "" ? "No market is open yet." : "This venue has no such market.";
  return (
    <p role="status" class="panel">
      {venue.contracts === undefined ? (stale ?? "Loading…") : missing}{" "}
      {venue.contracts && first && name !== "" && <a href={screen.linkOf(first)}>Open {first.symbol}</a>}
    </p>
  );
}

interface MarketProps {
  readonly screen: TradingScreenProps;
  readonly venue: Venue;
  readonly market: MarketInfo;
  readonly trading: Trading;
}

function Market({ screen, venue, market, trading }: MarketProps) {
  const { node } = screen;
  const { own, isLoggedIn } = trading;
  const contract = venue.contracts?.find((each) => each.market === market.market);
  const live = useBook(node, market);
  const draft = useDraft(market);
  const accounts = useAccounts(node, isolatedIn(screen.catalog.markets).length > 0 ? own?.owner : undefined);
  const [depthTab, setDepthTab] = useState<"Order book" | "Trades">("Order book");
  const [chosenSpan = "", setSpan] = useRemembered("candles");
  const span = Object.hasOwn(SPANS_MS, chosenSpan) ? (chosenSpan as Span) : (screen.span ?? "15m");
  const [pane, show] = useState<Pane>("chart");
  const choosePrice = (ticks: number): void => {
    draft.choosePrice(ticks);
    show("ticket");
  };
  const count = own?.positions.length ? ` (${own.positions.length})` : "";
  const stale = useStaleText(screen, [live, venue, trading]);
  const ticket = { screen, draft, isLoggedIn, market, contract, own, book: live.book };
  return (
    <div class={stale === undefined ? "screen" : "screen stale"} data-pane={pane}>
      <Notice text={stale ?? haltOf(market, contract) ?? firedTextOf(screen.catalog, own) ?? (contract && warningOf(contract))} />
      <Head screen={screen} venue={venue} market={market} contract={contract} />
      <Candles node={node} market={market} span={span} setSpan={setSpan} lines={linesOf(market, own)} bands={screen.bands ?? NO_BANDS} />
      <section class="panel depths" aria-label="Order book and trades">
        <Tabs label="Market data" names={["Order book", "Trades"] as const} chosen={depthTab} choose={setDepthTab} />
        <div role="tabpanel" aria-label={depthTab}>
          {depthTab === "Trades" ? (
            <Tape key={node} node={node} market={market} />
          ) : (
            <Book market={market} book={live.book} choosePrice={choosePrice} />
          )}
        </div>
      </section>
      <div class="side">
        <Ticket {...ticket} />
        <Account screen={screen} own={own} accounts={accounts} quote={market.quote} pocket={market.isContract ? "margin" : "spot"} />
      </div>
      <Holdings screen={screen} own={own} isLoggedIn={isLoggedIn} contracts={venue.contracts} isSpot={!market.isContract} />
      <Dock pane={pane} show={show} draft={draft} holdings={market.isContract ? `Positions${count}` : "Balances"} />
    </div>
  );
}

function warningOf({ status, isHalted, breakerUntilMs }: StoredContract): string | undefined {
  if (isHalted) return "The market accepts only post-only orders now.";
  if (status === "live" && breakerUntilMs > 0) return "Many positions were liquidated, so the contract trades in an auction every 5 s.";
  return WARNINGS[status];
}

function linesOf(market: MarketInfo, own: Own | undefined): readonly PriceLine[] {
  const lines: PriceLine[] = [];
  const { size = 0, cost = 0, liquidationPrice = 0 } = positionOf(own, market.market) ?? {};
  if (size !== 0) {
    const title = `${size > 0 ? "Long" : "Short"} ${sizeText(market, Math.abs(size))}`;
    lines.push({ price: Math.round(cost / market.tickValue / Math.abs(size)), title, tone: size > 0 ? "good" : "bad", isDashed: false });
  }
  if (liquidationPrice !== 0) lines.push({ price: liquidationPrice, title: "Liquidation", tone: "wait", isDashed: false });
  for (const { kind, triggerPrice, isReduceOnly } of own?.health?.triggers.filter((each) => each.market === market.market) ?? []) {
    const title = kind === "takeProfit" ? "Take profit" : isReduceOnly ? "Stop loss" : "Stop";
    lines.push({ price: triggerPrice, title, tone: kind === "stop" ? "bad" : "good", isDashed: true });
  }
  for (const order of own?.orders.filter((each) => each.market === market.market) ?? [])
    lines.push({ price: order.price, title: `${capitalized(order.side)} ${sizeText(market, order.size)}`, tone: "soft", isDashed: true });
  return lines.slice(0, LINES_MAX);
}
