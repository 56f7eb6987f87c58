/** The venue's view of the contracts in one asset: open interest, funds, and accounts by their distance to liquidation. One node's word. */

import { useEffect, useState } from "preact/hooks";
import { ask } from "../../../../client/dashboard/ask.ts";
import { after, whileSeen } from "../../../../client/dashboard/attention.ts";
import { Nothing } from "../../../../client/dashboard/explorer/facts.tsx";
import type { PageProps } from "../../../../client/dashboard/lazy_panel.tsx";
import { useStore } from "../../../../client/dashboard/store.ts";
import { useQuery } from "../../../../client/dashboard/use_query.ts";
import { dateText, grouped, numberText, shortHash, spanText } from "../../../../client/dashboard/words.ts";
import { objectOf } from "../../../../client/json.ts";
import { t } from "../../../../types/schema/index.ts";
import { type Catalog, formatGrains, type MarketInfo, type TradedAsset } from "../../../client/catalog.ts";
import { useCatalog } from "../../../client/dashboard/use_catalog.ts";
import { margin } from "../api.ts";
import { bandNameOf, type ContractView, contractViewOf, readRisk, type StoredContract } from "../client/views.ts";
import { Figures, fundsIn, orDash, Table } from "./shown.tsx";

interface Listed {
  readonly market: MarketInfo;
  readonly stored: StoredContract;
  readonly view: ContractView;
}

interface RiskProps {
  readonly node: string;
  readonly catalog: Catalog;
  readonly quote: TradedAsset;
  readonly contracts: readonly Listed[];
}

/** The query values every account, so it is asked less often than the others. */
const EVERY_MS = 3_000;
const ACCOUNTS_SHOWN = 15;

const readContracts = t.object(margin.queries.contracts.output).read;
const readProfitTerms = t.object(margin.queries.profitTerms.output).read;
const readAtRisk = t.object(margin.queries.atRisk.output).read;
const readTotals = t.object(margin.queries.totals.output).read;

export function Page({ feed, node }: PageProps) {
  const { verdict } = useStore(feed.state);
  const catalog = useCatalog(node);
  const response = useQuery(node, "margin/queries/contracts", readContracts);
  const listed = (response?.contracts ?? []).flatMap((stored): Listed[] => {
    const market = catalog?.markets.find((each) => each.market === stored.market);
    return market === undefined ? [] : [{ market, stored, view: contractViewOf(market, stored) }];
  });
  return (
    <>
      <header class="market-head">
        <h1>Risk</h1>
      </header>
      <p role="status" class="stalled">
        {verdict.state !== "final" && `${verdict.word}. ${verdict.sentence}`}
      </p>
      {catalog === undefined || listed.length === 0 ? (
        <Nothing answer={catalog && response !== undefined ? null : undefined} what="perpetuals" />
      ) : (
        [...Map.groupBy(listed, ({ stored }) => stored.asset)].map(([asset, contracts]) => (
          <Risk key={asset} node={node} catalog={catalog} quote={(contracts[0] as Listed).market.quote} contracts={contracts} />
        ))
      )}
    </>
  );
}

function useRisk({ node, catalog, quote: { asset } }: RiskProps) {
  const [risk, setRisk] = useState<Awaited<ReturnType<typeof readRisk>> | null>(undefined);
  useEffect(() => {
    const ending = new AbortController();
    const url = `${node}/v1/modules/margin/queries/atRisk?asset=${asset}&count=${ACCOUNTS_SHOWN}&from=`;
    const readPage = async (from: number) => readAtRisk(objectOf(await ask(url + from, ending.signal))?.output);
    const look = async (): Promise<void> => {
      const read = await readRisk({ catalog, asset, count: ACCOUNTS_SHOWN }, readPage);
      if (ending.signal.aborted) return;
      setRisk(read ?? null);
      after(whileSeen(EVERY_MS), () => void look());
    };
    void look();
    return () => ending.abort();
  }, [node, asset]);
  return risk;
}

function Risk(props: RiskProps) {
  const { node, quote, contracts } = props;
  const risk = useRisk(props);
  const totals = useQuery(node, "margin/queries/totals", readTotals)?.assets.find(({ asset }) => asset === quote.asset);
  const terms = useQuery(node, "margin/queries/profitTerms", readProfitTerms);
  const money = (amount: string): string => fundsIn(quote, amount);
  const grains = (amount: number): string => `${money(formatGrains(quote, amount))} ${quote.symbol}`;
  return (
    <section class="panel risk" aria-label={`Risk in ${quote.symbol}`}>
      {totals && (
        <Figures
          figures={[
            ["Margin held", grains(totals.held)],
            terms?.waitSeconds
              ? [
                  "Profit waits",
                  terms.frozenUntilMs ? `frozen until ${dateText(terms.frozenUntilMs)}` : spanText(1_000 * terms.waitSeconds),
                ]
              : ["Withdrawal allowance", grains(totals.allowance)],
            ["Liquidation fills", numberText(totals.liquidated)],
            ["Takeovers", numberText(totals.takenOver)],
            ["Bankruptcies", numberText(totals.bankrupt)],
            ["Paid by the funds", grains(totals.fundPaid)],
            ["Deleveraged positions", numberText(totals.deleveraged)],
          ]}
        />
      )}
      <Table
        title="Contracts"
        heads={`Contract|Status|Mark|Open interest (${quote.symbol})|Cap|Cap used|Initial margin|Insurance fund|Floor|Fund's position`}
        rows={contracts.map(({ view, stored }) => [
          view.symbol,
          <b key="status" class={view.status === "live" ? "good" : "warn"}>
            {view.status}
          </b>,
          orDash(view.mark),
          money(view.openInterestValue),
          grouped(view.cap),
          <meter key="used" aria-label="Cap used" value={capUsedOf(stored, quote.unit)} high={0.5} optimum={0} />,
          view.currentInitialRate,
          money(view.fund.equity),
          money(view.fund.floor),
          `${grouped(view.fund.size)} ${view.base}`,
        ])}
      />
      {risk ? (
        <Accounts risk={risk} quote={quote} />
      ) : (
        <p role="status">{risk === null ? "The node does not list the accounts." : "Loading…"}</p>
      )}
    </section>
  );
}

function Accounts({ risk, quote }: Readonly<{ risk: NonNullable<ReturnType<typeof useRisk>>; quote: TradedAsset }>) {
  const { bands, accounts } = risk;
  const total = bands.reduce((sum, { value }) => sum + Number(value), 0);
  return (
    <div class="own">
      <Table
        title="Distance to liquidation"
        heads={`Adverse move|Accounts|Positions (${quote.symbol})|Share`}
        rows={bands.map((band, at) => [
          bandNameOf(bands, at),
          numberText(band.accounts),
          fundsIn(quote, band.value),
          <meter key="share" aria-label="Share" value={Number(band.value)} max={total} />,
        ])}
      />
      <Table
        title="Least healthy accounts"
        heads="Account|Distance|Health|Equity|Positions"
        rows={accounts.map((each) => [
          <a key="owner" href={`#/account/${each.owner}`}>
            {shortHash(each.owner)}/{each.subaccount}
          </a>,
          each.isOpenToTakeover ? "open to takeover" : `${Number.parseFloat(each.distance).toFixed(2)}%`,
          each.health,
          fundsIn(quote, each.equity),
          fundsIn(quote, each.value),
        ])}
      />
    </div>
  );
}

/** X152: `openInterestMax` is what the series leave of the cap. */
function capUsedOf(stored: Record<"openInterest" | "openInterestMax" | "mark" | "tickValue" | "capUnits", number>, unit: number): number {
  const { openInterest, openInterestMax, mark, tickValue, capUnits } = stored;
  return openInterestMax === 0 ? Math.sign(mark) : 1 - ((openInterestMax - openInterest) * mark * tickValue) / (capUnits * unit);
}
