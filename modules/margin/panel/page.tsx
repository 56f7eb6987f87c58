/** The page of a perpetual: its mark and funding, candles, order book and trades, the order form and the margin account. */

import { useState } from "preact/hooks";
import { type Catalog, formatPrice } from "../../../client/catalog.ts";
import { Nothing } from "../../../client/dashboard/explorer/facts.tsx";
import { useResponse } from "../../../client/dashboard/explorer/use_response.ts";
import type { Feed } from "../../../client/dashboard/feed/feed.ts";
import type { PageProps } from "../../../client/dashboard/lazy_panel.tsx";
import { useStore } from "../../../client/dashboard/store.ts";
import { useCatalog } from "../../../client/dashboard/use_catalog.ts";
import { useQuery } from "../../../client/dashboard/use_query.ts";
import { grouped } from "../../../client/dashboard/words.ts";
import { Book } from "../../markets/panel/book.tsx";
import { Candles } from "../../markets/panel/candles.tsx";
import type { Draft } from "../../markets/panel/order_words.ts";
import { bookOf } from "../../markets/panel/responses.ts";
import { Tape } from "../../markets/panel/tape.tsx";
import { type ContractView, contractViewOf, type StoredContract } from "../client/views.ts";
import { Risk } from "./risk.tsx";
import { Figures, type Listed, orDash, readContracts } from "./shown.tsx";
import { Trade } from "./trade.tsx";

const BOOK_EVERY_MS = 500;

const WARNINGS: Readonly<Record<ContractView["status"], string>> = {
  live: "",
  auctions: "Many positions were liquidated, so the contract trades in an auction every 5 s.",
  stale: "The index is not valid. The mark stays, and orders may only reduce a position.",
  grace: "Grace period: nothing trades or is liquidated. You can deposit, cancel and place reducing orders.",
  halted: "The market is halted.",
  settling: "The contract is being settled at its last mark.",
};

export function Page({ feed, node, route: { page, name } }: PageProps) {
  const { verdict } = useStore(feed.state);
  const catalog = useCatalog(node);
  const answer = useQuery(node, "margin/queries/contracts", readContracts);
  // The last response stays while the node is down, so that the form keeps what was typed.
  const [known] = useState<{ contracts?: readonly StoredContract[] }>({});
  if (answer) known.contracts = answer.contracts;
  if (catalog === undefined || known.contracts === undefined)
    return <Nothing answer={answer === null ? null : undefined} what="perpetuals" />;
  const listed = known.contracts.flatMap((stored): Listed[] => {
    const market = catalog.markets.find((each) => each.market === stored.market);
    return market === undefined ? [] : [{ market, stored, view: contractViewOf(market, stored) }];
  });
  const chosen = page === "risk" ? undefined : listed.find(({ market }) => name === "" || name === `${market.market}`);
  if (listed.length === 0 || (page !== "risk" && chosen === undefined)) return <Nothing answer={null} what="such perpetual" />;
  return (
    <>
      <header class="market-head">
        {chosen === undefined ? <h1>Risk</h1> : <Head view={chosen.view} />}
        <nav class="market-list" aria-label="Perpetuals">
          {listed.map((each) => (
            <a key={each.view.market} href={`#/perpetuals/${each.view.market}`} aria-current={each === chosen ? "page" : undefined}>
              {each.view.symbol}
            </a>
          ))}
          <a href="#/risk" aria-current={chosen === undefined ? "page" : undefined}>
            Risk
          </a>
        </nav>
      </header>
      <p role="status" class="stalled">
        {verdict.state === "final" ? chosen && (WARNINGS[chosen.view.status] || undefined) : `${verdict.word}. ${verdict.sentence}`}
      </p>
      {chosen === undefined ? (
        [...Map.groupBy(listed, ({ stored }) => stored.asset)].map(([asset, contracts]) => (
          <Risk key={asset} node={node} catalog={catalog} quote={(contracts[0] as Listed).market.quote} contracts={contracts} />
        ))
      ) : (
        <Contract key={chosen.view.market} feed={feed} node={node} catalog={catalog} contract={chosen} />
      )}
    </>
  );
}

function Head({ view }: { readonly view: ContractView }) {
  return (
    <>
      <h1>
        {view.symbol}{" "}
        <span class="last-price" title="Mark price">
          {orDash(view.mark)}
        </span>
      </h1>
      <Figures
        figures={[
          ["Funding per 8 h", view.fundingRate],
          ["Open interest", `${grouped(view.openInterest)} ${view.base}`],
          ["Initial margin", view.currentInitialRate],
          ["Maintenance margin", view.maintenanceRate],
        ]}
      />
    </>
  );
}

function Contract({ feed, node, catalog, contract }: Readonly<{ feed: Feed; node: string; catalog: Catalog; contract: Listed }>) {
  const { market } = contract;
  const { bands, nodes } = useStore(feed.state);
  const book = useResponse(`${node}/v1/markets/${market.market}/book?depth=100`, bookOf, BOOK_EVERY_MS) ?? undefined;
  const [draft, setDraft] = useState<Draft>({ side: "buy", mode: "market", size: "", price: "" });
  const edit = (change: Partial<Draft>): void => setDraft((known) => ({ ...known, ...change }));
  const choosePrice = (ticks: number): void =>
    edit({ price: formatPrice(market, ticks), mode: draft.mode === "market" ? "limit" : draft.mode });
  const chainId = nodes.find(({ status }) => status !== undefined)?.status?.chainId;
  const testnetId = feed.site.testnet && chainId && `${chainId}-${feed.site.startedMs}`;
  return (
    <div class="venue">
      <Candles node={node} market={market} bands={bands} />
      <Book market={market} book={book} choosePrice={choosePrice} />
      <Trade node={node} catalog={catalog} contract={contract} book={book} draft={draft} edit={edit} testnetId={testnetId} />
      <Tape key={node} node={node} market={market} />
    </div>
  );
}
