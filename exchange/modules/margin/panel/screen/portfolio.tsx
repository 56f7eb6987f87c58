/** The portfolio: what an account is worth, its margin, its realized profit over time, and the tables of the trading screen. */

import { useState } from "preact/hooks";
import { useSession } from "../../../../../client/dashboard/session.ts";
import { loadOn, usePolled } from "../../../../../client/dashboard/use_polled.ts";
import { watchAudited } from "../../../../../client/dashboard/watch_account.ts";
import { dateText } from "../../../../../client/dashboard/words.ts";
import { type Catalog, formatGrains, type TradedAsset } from "../../../../client/catalog.ts";
import { useCatalog } from "../../../../client/dashboard/use_catalog.ts";
import { cashText, signed, smallFundsIn, toneOf } from "../../../markets/panel/numbers.ts";
import type { OwnedAccount } from "../../client/context.ts";
import { fundingPaymentsRoute, marginFillsRoute } from "../../wire/history_routes.ts";
import { Account } from "./account.tsx";
import { firedTextOf } from "./checks.ts";
import { Choice, type Figure, Figures } from "./controls.tsx";
import { readPages } from "./history.tsx";
import { marginPathOf } from "./history_rows.ts";
import { Holdings } from "./holdings.tsx";
import { Loading, Notice, useStaleText } from "./notice.tsx";
import type { Own } from "./own.ts";
import { type Profit, profitOf, worthOf } from "./profit.ts";
import type { Mounted, ScreenProps } from "./props.ts";
import { useAccounts } from "./use_accounts.ts";
import { useOwn } from "./use_own.ts";
import { hasMargin, useAnyBook, useVenue } from "./use_venue.ts";

const DAY_MS = 86_400_000;
const PERIODS_MS = { "24h": DAY_MS, "7d": 7 * DAY_MS, "30d": 30 * DAY_MS } as const;
type Period = keyof typeof PERIODS_MS;
const EVERY_MS = 10_000;
const PAGES_MAX = 25;
/** The panel Account has the same pockets, in one asset and for one margin account. */
const TOTAL_NAMES = { margin: "All margin accounts", spot: "All assets in Spot", main: "All assets in the main account" } as const;

export function Portfolio(props: Mounted<ScreenProps>) {
  const catalog = useCatalog(props.catalog ? undefined : props.node) ?? props.catalog;
  return catalog === undefined ? <Loading /> : <Overview catalog={catalog} {...props} />;
}

function Overview(props: ScreenProps) {
  const [chosen, choose] = useState<number | undefined>(undefined);
  const screen = { ...props, subaccount: props.subaccount ?? chosen };
  const { catalog } = screen;
  const session = useSession();
  const venue = useVenue(screen);
  const first = (catalog.markets.find(({ isContract }) => isContract) ?? catalog.markets[0])?.quote;
  const trading = useOwn(screen, first === undefined ? [] : [first], venue);
  const { own, isLoggedIn } = trading;
  const accounts = useAccounts(screen.node, hasMargin(screen) && props.subaccount === undefined ? own?.owner : undefined);
  const quote = catalog.traded.find(({ asset }) => asset === own?.health?.asset) ?? first;
  const stale = useStaleText(screen, [useAnyBook(screen), venue, trading]);
  if (quote === undefined) return <Notice text="No market is open yet." />;
  const worth = own && worthOf(own, quote, { catalog, tickers: venue.tickers }, accounts);
  const pockets = hasMargin(screen) ? (["margin", "spot", "main"] as const) : (["spot", "main"] as const);
  return (
    <div class={stale === undefined ? "screen portfolio" : "screen portfolio stale"}>
      <Notice text={stale ?? firedTextOf(catalog, own) ?? elsewhereTextOf(catalog, accounts, own)} />
      <header class="panel market-bar">
        <h1>Portfolio</h1>
        <Figures
          look="stats"
          figures={[
            [
              "Total value",
              worth ? cashText(quote, worth.main + worth.spot + worth.margin) : "–",
              "strong",
              "Spot assets count at their last price",
            ],
            ...pockets.map((pocket): Figure => [TOTAL_NAMES[pocket], worth ? cashText(quote, worth[pocket]) : "–"]),
          ]}
        />
        {worth && worth.unpriced.length > 0 && <p class="dim">Without {worth.unpriced.join(", ")}, for lack of a price.</p>}
        {!isLoggedIn && (
          <button type="button" class="main" onClick={session.logIn}>
            Log in
          </button>
        )}
      </header>
      {hasMargin(screen) && <ProfitPanel screen={screen} own={own} quote={quote} />}
      <Account screen={screen} own={own} accounts={accounts} choose={choose} quote={quote} pocket={pockets[0]} />
      <Holdings screen={screen} own={own} isLoggedIn={isLoggedIn} contracts={venue.contracts} isSpot={!hasMargin(screen)} />
    </div>
  );
}

/** X461: the tables show one account, so they must not be taken for all. */
function elsewhereTextOf({ markets }: Catalog, accounts: readonly OwnedAccount[], own: Own | undefined): string | undefined {
  const held = accounts.flatMap(({ subaccount, health }) => (subaccount === own?.subaccount ? [] : health.positions));
  const symbols = markets.filter(({ market }) => held.some((each) => each.market === market)).map(({ symbol }) => symbol);
  if (symbols.length === 0) return undefined;
  return `You also have positions or orders in ${symbols.join(", ")}. To see them, choose their margin under Account.`;
}

function ProfitPanel({ screen, own, quote }: { readonly screen: ScreenProps; readonly own: Own | undefined; readonly quote: TradedAsset }) {
  const [period, setPeriod] = useState<Period>("24h");
  async function load(signal: AbortSignal) {
    if (own === undefined) return undefined;
    const fromMs = Date.now() - PERIODS_MS[period];
    const urlOf = (name: string): string => `${screen.node}${marginPathOf(own, name)}fromMs=${fromMs}&`;
    const limits = { pagesMax: PAGES_MAX, signal };
    const [fills, payments] = await Promise.all([
      readPages(urlOf("fills"), readFills, limits),
      readPages(urlOf("funding"), readPayments, limits),
    ]);
    if (fills === undefined || payments === undefined) return null;
    const isPart = fills.next !== null || payments.next !== null || Math.max(fills.knownFromMs, payments.knownFromMs) > fromMs;
    return { ...profitOf({ fills: fills.entries, payments: payments.entries }, screen.catalog, Date.now()), isPart };
  }
  const followed =
    own && loadOn(load, (poll, shown) => watchAudited(poll, { account: own.owner, everyMs: EVERY_MS, isDue: () => shown() === null }));
  const { value: profit } = usePolled(own && `${own.owner} ${own.subaccount} ${period}`, followed ?? load, EVERY_MS);
  const gain = (name: string, grains: number | undefined): Figure =>
    grains === undefined
      ? [name, "–"]
      : [name, `${signed(smallFundsIn(quote, formatGrains(quote, grains)))} ${quote.symbol}`, toneOf(grains)];
  const missing = profit === null ? "The node does not send this history." : own && !profit ? "Loading…" : "No trades in this period.";
  return (
    <section class="panel profit" aria-label="Profit">
      <header>
        <h2>Realized profit in perpetuals</h2>
        <Choice label="Period" names={Object.keys(PERIODS_MS) as Period[]} chosen={period} choose={setPeriod} />
      </header>
      <Figures
        look="stats"
        figures={[
          gain("Net profit", profit?.net),
          gain("Closed trades", profit?.realized),
          gain("Fees", profit ? -profit.fees : undefined),
          gain("Funding", profit?.funding),
          ["Volume", profit ? cashText(quote, profit.volume) : "–"],
        ]}
      />
      {profit?.curve.length ? <Curve profit={profit} quote={quote} /> : <p class="empty">{missing}</p>}
      {profit?.isPart && <p class="warn">These figures cover only the newest part of the period.</p>}
    </section>
  );
}

function readFills(json: unknown) {
  const page = marginFillsRoute.response.read(json);
  return page && { ...page, entries: page.fills };
}

function readPayments(json: unknown) {
  const page = fundingPaymentsRoute.response.read(json);
  return page && { ...page, entries: page.payments };
}

/** Net profit as steps, from its first change to its last. */
function Curve({ profit: { curve, net }, quote }: { readonly profit: Profit; readonly quote: TradedAsset }) {
  const fromMs = curve[0]?.timeMs ?? 0;
  const toMs = curve.at(-1)?.timeMs ?? 0;
  const sums = curve.map(({ sum }) => sum);
  const low = Math.min(0, ...sums);
  const high = Math.max(0, ...sums);
  const yOf = (sum: number): string => (97 - (94 * (sum - low)) / (high - low || 1)).toFixed(2);
  const steps = curve.map(({ timeMs, sum }) => `H${(2 + (96 * (timeMs - fromMs)) / (toMs - fromMs || 1)).toFixed(2)}V${yOf(sum)}`);
  const line = `M0 ${yOf(0)}${steps.join("")}H100`;
  return (
    <figure class={net < 0 ? "curve asks" : "curve bids"}>
      <svg viewBox="0 0 100 100" preserveAspectRatio="none" role="img" aria-label="Net profit over time">
        <path d={`${line}V${yOf(0)}z`} stroke="none" />
        <path d={line} class="line" />
      </svg>
      <p>
        <span>{signed(cashText(quote, high))}</span>
        <span>{signed(cashText(quote, low))}</span>
      </p>
      <figcaption>
        <span>{dateText(fromMs)}</span>
        <span>{dateText(toMs)}</span>
      </figcaption>
    </figure>
  );
}
