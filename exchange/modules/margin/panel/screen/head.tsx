/** The head of the screen: the market's figures, and the searchable list of all markets. */

import { useState } from "preact/hooks";
import { Table } from "../../../../../client/dashboard/look/table.tsx";
import { usePolled } from "../../../../../client/dashboard/use_polled.ts";
import { numberText } from "../../../../../client/dashboard/words.ts";
import { formatPercent, formatUnits } from "../../../../../client/units.ts";
import { t } from "../../../../../types/schema/index.ts";
import type { MarketInfo } from "../../../../client/catalog.ts";
import { MARKET_STATE_WORDS, priceText, sizeText } from "../../../../client/dashboard/units.ts";
import { grainsIn, percentText, priceIn, signed, toneOf } from "../../../markets/panel/numbers.ts";
import type { Ticker } from "../../../markets/panel/responses.ts";
import { leverageMaxOf } from "../../client/preview.ts";
import type { StoredContract } from "../../client/views.ts";
import { Choice, Dialog, type Figure, Figures } from "./controls.tsx";
import type { ScreenProps } from "./props.ts";
import { loadQuery, type Venue } from "./use_venue.ts";

interface HeadProps {
  readonly screen: ScreenProps;
  readonly venue: Venue;
  readonly market: MarketInfo;
  readonly contract: StoredContract | undefined;
}

const HOUR_MS = 3_600_000;
const LISTED_MAX = 100;
const KINDS = ["All", "Perpetuals", "Spot"] as const;
const readFeed = t.object({ timeMs: t.u64, price: t.u64, decimals: t.u8 }).read;

const priceOrDash = (market: MarketInfo, ticks: number | null | undefined): string => (ticks ? priceText(market, ticks) : "–");
const percentOf = ({ change, open }: Partial<Ticker> = {}): string => (open ? signed(percentText((change ?? 0) / open, 2)) : "–");
/** X32: the chain quotes the rate for 8 hours. */
const hourlyRateOf = ({ fundingPpm }: StoredContract): string => percentText(fundingPpm / 8e6, 4);

/** A sum of ticks · lots, in whole units of the quote asset if it is large. */
function valueText({ quote, tickValue }: MarketInfo, sum: bigint): string {
  return `${grainsIn(quote, sum * BigInt(tickValue)).replace(/(,\d{3})\.\d+$/, "$1")} ${quote.symbol}`;
}

const volumeText = (market: MarketInfo, ticker: Ticker | undefined): string =>
  ticker?.value !== undefined ? valueText(market, ticker.value) : ticker ? `${sizeText(market, ticker.volume)} ${market.base.symbol}` : "–";

const interestText = (market: MarketInfo, { openInterest, mark }: StoredContract): string =>
  valueText(market, BigInt(openInterest) * BigInt(mark));

export function Head({ screen, venue, market, contract }: HeadProps) {
  const [isListing, setListing] = useState(false);
  const ticker = venue.tickers.get(market.market);
  const change = ticker?.open ? `${signed(priceText(market, ticker.change ?? 0))} / ${percentOf(ticker)}` : "–";
  const day: Figure[] = [
    ["24h change", change, toneOf(ticker?.change ?? 0)],
    ["24h volume", volumeText(market, ticker)],
  ];
  const ofContract = useContractFigures(screen.node, market, contract);
  const ofSpot: Figure[] = [
    ["24h high", priceOrDash(market, ticker?.high)],
    ["24h low", priceOrDash(market, ticker?.low)],
    ["24h trades", ticker ? numberText(ticker.trades) : "–"],
  ];
  const price: Figure = [contract ? "Mark" : "Last price", priceOrDash(market, contract ? contract.mark : ticker?.last), "strong"];
  return (
    <header class="panel market-bar">
      <h1>
        <button type="button" aria-haspopup="dialog" title="Choose a market" onClick={() => setListing(true)}>
          {market.symbol}
        </button>
      </h1>
      {contract && <span class="tag">{leverageMaxOf(contract)}×</span>}
      {contract?.isIsolated && (
        <span class="tag" title="It has a margin account of its own">
          Isolated
        </span>
      )}
      {market.state !== "open" && <b class="warn">{MARKET_STATE_WORDS[market.state]}</b>}
      {ticker?.conditions?.isHalted && <b class="warn">halted by a failed check</b>}
      {ticker?.conditions?.auction && <b class="warn">batch auction</b>}
      <Figures
        look="stats"
        figures={contract ? [price, ...ofContract.slice(0, 1), ...day, ...ofContract.slice(1)] : [price, ...day, ...ofSpot]}
      />
      {isListing && (
        <Dialog title="Markets" look="markets" close={() => setListing(false)}>
          <MarketList screen={screen} venue={venue} market={market} close={() => setListing(false)} />
        </Dialog>
      )}
    </header>
  );
}

/** The countdown runs on the chain's time, so it stops with the chain. */
function useContractFigures(node: string, market: MarketInfo, contract: StoredContract | undefined): readonly Figure[] {
  const path = contract && `oracles/queries/feed?symbol=${encodeURIComponent(contract.symbol)}`;
  const { value: feed } = usePolled(path, loadQuery(node, path ?? "", readFeed), 1_000);
  if (contract === undefined) return [];
  const countdown = feed ? new Date(HOUR_MS - (feed.timeMs % HOUR_MS)).toISOString().slice(14, 19) : "–";
  const { fundingPpm, openInterest } = contract;
  const funding = `${formatPercent(fundingPpm)} for 8 hours; longs pay if it is positive. Funding accrues every second, and the history sums it when the hour ends.`;
  return [
    ["Index", feed?.price ? priceIn(market, formatUnits(feed.price, feed.decimals)) : "–", "", "The median of the reporters' prices"],
    ["Open interest", interestText(market, contract), "", `${sizeText(market, openInterest)} ${market.base.symbol}`],
    [
      "Funding 1h / Countdown",
      <>
        <span class={toneOf(fundingPpm)}>{hourlyRateOf(contract)}</span> {countdown}
      </>,
      "",
      funding,
    ],
  ];
}

/** Enter in the search field opens the first match, and the arrow keys move through the list. */
function MarketList({ screen, venue, market: open, close }: Omit<HeadProps, "contract"> & { readonly close: () => void }) {
  const [search, setSearch] = useState("");
  const [kind, setKind] = useState<(typeof KINDS)[number]>("All");
  const plain = (text: string): string => text.toUpperCase().replace(/[\s/-]/g, "");
  const listed = screen.catalog.markets
    .map((market) => ({ market, contract: venue.contracts?.find((each) => each.market === market.market) }))
    .filter(({ market, contract }) => (contract ? kind !== "Spot" : !market.isContract && kind !== "Perpetuals"))
    .filter(({ market }) => plain(market.symbol).includes(plain(search)));
  const rows = listed.slice(0, LISTED_MAX).map(({ market, contract }) => {
    const ticker = venue.tickers.get(market.market);
    return [
      <a key="name" href={screen.linkOf(market)} aria-current={market.market === open.market || undefined} onClick={close}>
        {market.symbol}
      </a>,
      priceOrDash(market, ticker?.last ?? contract?.mark),
      <span key="change" class={toneOf(ticker?.change ?? 0)}>
        {percentOf(ticker)}
      </span>,
      volumeText(market, ticker),
      contract && hourlyRateOf(contract),
      contract && interestText(market, contract),
    ];
  });
  const onKeyDown = (event: KeyboardEvent): void => {
    const stops = [...(event.currentTarget as Element).querySelectorAll<HTMLElement>("input, a")];
    const at = stops.indexOf(event.target as HTMLElement);
    if (event.key === "Enter" && at === 0) stops[1]?.click();
    else if (event.key === "ArrowDown" || event.key === "ArrowUp") stops[at + (event.key === "ArrowUp" ? -1 : 1)]?.focus();
    else return;
    event.preventDefault();
  };
  return (
    <search onKeyDown={onKeyDown}>
      <input
        type="search"
        aria-label="Search markets"
        placeholder="Search"
        value={search}
        onInput={(event) => setSearch(event.currentTarget.value)}
      />
      <Choice label="Kind of market" names={KINDS} chosen={kind} choose={setKind} />
      <Table
        label="Markets"
        heads={["Market", "Last price", "24h change", "24h volume", "Funding 1h", "Open interest"]}
        rows={rows}
        keys={listed.map(({ market }) => market.market)}
      />
      {rows.length === 0 && <p class="empty">No market matches.</p>}
      {listed.length > LISTED_MAX && <p class="empty">Search to find the other {numberText(listed.length - LISTED_MAX)}.</p>}
    </search>
  );
}
