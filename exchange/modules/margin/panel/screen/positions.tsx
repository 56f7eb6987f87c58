/** The tables of positions and of balances, each with its proof. */

import type { ComponentChildren } from "preact";
import { Table } from "../../../../../client/dashboard/look/table.tsx";
import { formatPrice, type MarketInfo } from "../../../../client/catalog.ts";
import { priceText, sizeText } from "../../../../client/dashboard/units.ts";
import type { Activity } from "../../../markets/panel/activity.tsx";
import { grainsIn, percentText, priceIn, signed, toneOf, uncut } from "../../../markets/panel/numbers.ts";
import { coveredLotsOf } from "../../client/order_terms.ts";
import { entryPriceOf } from "../../client/view_parts.ts";
import type { StoredContract } from "../../client/views.ts";
import type { Pocket, Sent, Trigger } from "../tasks.ts";
import { protectingOf, protectionOf } from "./changes.ts";
import { CloseButton } from "./closing.tsx";
import type { Edit, TableProps } from "./editing.tsx";
import { type Health, holdingOf, mainGrainsOf, POCKET_NAMES, type Position, returnOf } from "./own.ts";
import { ProofSeal, type Proofs } from "./proofs.tsx";

const HEADS = [
  "Market",
  "Size",
  "Value",
  "Entry price",
  "Mark",
  "Profit (on margin)",
  "Liq. price",
  "Funding",
  "TP / SL",
  "Proof",
  "Action",
];

interface PositionsProps extends TableProps {
  readonly proofs: Proofs;
  readonly contracts: readonly StoredContract[];
  readonly activity: Activity<Sent>;
}

export function Positions({ screen, own, proofs, contracts, activity, edit }: PositionsProps) {
  const { health, positions } = own;
  if (health === undefined || positions.length === 0) return <p class="empty">No open positions.</p>;
  const rows = positions.map((position) => {
    const market = screen.catalog.markets.find((each) => each.market === position.market);
    if (market === undefined) return [`Market ${position.market}, whose terms this page does not have`];
    const contract = contracts.find((each) => each.market === position.market);
    const { symbol, quote } = market;
    const { size, mark, profit, cost, liquidationPrice, fundingPaid } = position;
    const takeProfit = protectionText(market, health, position, "takeProfit");
    const stop = protectionText(market, health, position, "stop");
    return [
      <a key="market" href={screen.linkOf(market)}>
        {symbol}
      </a>,
      <span key="size" class={toneOf(size)}>
        {size > 0 ? "Long" : "Short"} {sizeText(market, Math.abs(size))}
      </span>,
      grainsIn(quote, BigInt(Math.abs(size)) * BigInt(mark) * BigInt(market.tickValue)),
      priceIn(market, entryPriceOf(market, position)),
      priceText(market, mark),
      <span key="profit" class={toneOf(profit)}>
        {signed(grainsIn(quote, profit))}{" "}
        {contract && cost > 0 && `(${signed(percentText(returnOf(position, contract.currentInitialPpm), 2))})`}
      </span>,
      liquidationPrice === 0 ? "–" : priceText(market, liquidationPrice),
      signed(grainsIn(quote, -fundingPaid)),
      <button
        key="protect"
        type="button"
        class="plain"
        aria-label={`TP/SL of ${symbol}`}
        onClick={() => edit(protecting(market, health, position))}
      >
        {takeProfit} / {stop} ✎
      </button>,
      <ProofSeal
        key="proof"
        proof={proofs.get(`position ${market.market}`)}
        what="The size of this position"
        was={(lots: number) => sizeText(market, lots)}
      />,
      <CloseButton key="close" screen={screen} activity={activity} market={market} contract={contract} position={position} />,
    ];
  });
  return <Table label="Positions" heads={HEADS} rows={rows} keys={positions.map(({ market }) => market)} />;
}

/** The nearest trigger, and the number of the others. Triggers for less than the position say so, since the rest has no protection. */
function protectionText(market: MarketInfo, health: Health, position: Position, kind: Trigger["kind"]): string {
  const triggers = protectionOf(health, position, kind);
  const isPart = triggers.reduce((sum, each) => sum + coveredLotsOf(each), 0) < Math.abs(position.size);
  const more = triggers.length > 1 ? ` +${triggers.length - 1}` : "";
  return triggers[0] === undefined ? "–" : `${priceText(market, triggers[0].triggerPrice)}${more}${isPart ? " (part)" : ""}`;
}

function protecting(market: MarketInfo, health: Health, position: Position): Edit {
  const field = (label: string, kind: Trigger["kind"]) => {
    const ticks = protectionOf(health, position, kind)[0]?.triggerPrice;
    return { label, unit: market.quote.symbol, value: ticks === undefined ? "" : formatPrice(market, ticks) };
  };
  return {
    title: `TP/SL of ${market.symbol}`,
    market,
    fields: [field("Take profit", "takeProfit"), field("Stop loss", "stop")],
    note: "Each closes the whole position when the mark reaches its price, at no more than 5% beyond it. An empty field removes it. Those of unfilled orders stay.",
    stepsOf([takeProfit, stop], latest) {
      const now = latest.positions.find((each) => each.market === market.market);
      return now && latest.health && protectingOf(market, { health: latest.health, position: now }, { takeProfit, stop });
    },
  };
}

export function Balances({ screen: { catalog }, own, proofs }: Pick<TableProps, "screen" | "own"> & { readonly proofs: Proofs }) {
  const rows = catalog.traded.flatMap((traded) => {
    const asset = catalog.markets.some(({ quote }) => quote.asset === traded.asset) ? traded : uncut(traded);
    function row(pocket: Pocket, [total, available]: readonly [number, number], proof: ComponentChildren) {
      const amounts = [total, available, total - available].map((grains) => grainsIn(asset, grains));
      return total === 0 ? [] : [[asset.symbol, POCKET_NAMES[pocket], ...amounts, proof]];
    }
    const seal = (name: string) => <ProofSeal key="proof" proof={proofs.get(name)} what="This balance" />;
    const { free = 0, reserved = 0 } = holdingOf(own, asset) ?? {};
    const { equity = 0, initial = 0 } = own.health?.asset === asset.asset ? own.health : {};
    const unproven = (
      <span class="seal open" title="Equity follows from the marks, which this page does not verify">
        not verified
      </span>
    );
    return [
      ...row("main", [mainGrainsOf(own, asset), mainGrainsOf(own, asset)], seal(`main ${asset.asset}`)),
      ...row("spot", [free + reserved, free], seal("spot")),
      ...row("margin", [equity, Math.max(0, equity - initial)], unproven),
    ];
  });
  if (rows.length === 0) return <p class="empty">No balances.</p>;
  return <Table label="Balances" heads={["Asset", "Held in", "Total", "Available", "In use", "Proof"]} rows={rows} />;
}
