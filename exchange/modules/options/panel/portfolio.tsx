/** A margin account with its Greeks, positions and orders: the trader's own, or any that is named. */

import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { useResponse } from "../../../../client/dashboard/explorer/use_response.ts";
import { useQuery } from "../../../../client/dashboard/use_query.ts";
import { capitalized, grouped } from "../../../../client/dashboard/words.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { t } from "../../../../types/schema/index.ts";
import { type Catalog, findTradedAsset } from "../../../client/catalog.ts";
import { priceText, sizeText } from "../../../client/dashboard/units.ts";
import type { MarginAccountId } from "../../margin/client/views.ts";
import { Figures, fundsIn, Table } from "../../margin/panel/shown.tsx";
import { priceIn, signed } from "../../markets/panel/numbers.ts";
import { heldOf } from "../../markets/panel/responses.ts";
import { options } from "../api.ts";
import { GREEK_NAMES, greekText, type Output, portfolioViewOf } from "../client/views.ts";
import type { Greeks } from "../wire/greeks.ts";
import { atMarks, type Marks } from "./marks.ts";

export type CloseButtonOf = (position: Output<"portfolio">["positions"][number]) => ComponentChildren;

interface PortfolioProps {
  readonly closeButtonOf: CloseButtonOf;
  readonly marks: Marks;
  readonly node: string;
  readonly catalog: Catalog;
  readonly own: AccountId | undefined;
  readonly subaccount: number;
  readonly cancel: (order: Readonly<Record<"market" | "id", number>>) => void;
}

const EVERY_MS = 1_000;
const readPortfolio = t.object(options.queries.portfolio.output).read;
const greekCells = (greeks: Greeks): string[] => GREEK_NAMES.map((name) => greekText(greeks[name]));

/** Without `id` it reads nothing. */
export const usePortfolio = (node: string, id: { readonly owner: string; readonly subaccount: number } | undefined) =>
  useQuery(node, id && `options/queries/portfolio?owner=${id.owner}&subaccount=${id.subaccount}`, readPortfolio);

export function Portfolio({ node, catalog, own, subaccount, marks, cancel, closeButtonOf }: PortfolioProps) {
  const [typed, setTyped] = useState("");
  const owner = own ?? (/^[\da-f]{64}$/.test(typed) ? (typed as AccountId) : undefined);
  const stored = usePortfolio(node, owner && { owner, subaccount });
  const held = useResponse(own && `${node}/v1/accounts/${own}/subaccounts/${subaccount}`, heldOf, EVERY_MS);
  const orders = (held?.orders ?? []).flatMap(({ market: number, id, side, size, price }) => {
    const market = catalog.markets.find((each) => each.market === number);
    if (market === undefined) return [];
    const text = `${capitalized(side)} ${sizeText(market, size)} ${market.symbol}`;
    const button = (
      <button type="button" aria-label={`Cancel ${text}`} onClick={() => cancel({ market: number, id })}>
        Cancel
      </button>
    );
    return [[text, priceText(market, price), button]];
  });
  return (
    <>
      <div class="fields">
        {own === undefined && (
          <label>
            Account to look at
            <input
              autocomplete="off"
              placeholder="64 hex digits"
              onInput={({ currentTarget }) => setTyped(currentTarget.value.trim().toLowerCase())}
            />
          </label>
        )}
      </div>
      {owner && stored && (
        <Holdings catalog={catalog} id={{ owner, subaccount }} stored={atMarks(stored, marks, catalog)} closeButtonOf={closeButtonOf} />
      )}
      {stored === null && <p class="soft">Subaccount {subaccount} holds no margin.</p>}
      {orders.length > 0 && <Table title="Orders" heads="Order|Limit|Action" rows={orders} />}
    </>
  );
}

type HoldingsProps = Pick<PortfolioProps, "catalog" | "closeButtonOf"> & Readonly<{ id: MarginAccountId; stored: Output<"portfolio"> }>;

function Holdings({ catalog, id, stored, closeButtonOf }: HoldingsProps) {
  // The catalog is read less often than the account, and may lack a new contract for a moment.
  if (!stored.underlyings.every(({ perpetual }) => catalog.markets.some(({ market }) => market === perpetual))) return null;
  if (!catalog.traded.some(({ asset }) => asset === stored.asset)) return null;
  const view = portfolioViewOf(catalog, id, stored);
  const money = (amount: string): string => fundsIn(findTradedAsset(catalog, stored.asset), amount);
  function entryText(number: number, price: string): string {
    const market = catalog.markets.find((each) => each.market === number);
    return market === undefined ? grouped(price) : priceIn(market, price);
  }
  const sums = view.greeks.map((each) => [each.perpetual, ...greekCells(each), each.worstLoss === undefined ? "–" : money(each.worstLoss)]);
  const positions = view.positions.map(({ market, kind, side, size, symbol, entryPrice, mark, profit, greeks, ceiling }) => [
    <a key="name" href={`#/${kind === "perpetual" ? "perpetuals" : "options"}/${market}`}>
      {capitalized(side)} {grouped(size)} {symbol}
      {ceiling !== undefined && `, ceiling ${grouped(ceiling)}`}
    </a>,
    entryText(market, entryPrice),
    grouped(mark),
    signed(money(profit)),
    ...greekCells(greeks),
    stored.positions.filter((each) => each.market === market && each.size !== 0).map(closeButtonOf),
  ]);
  const margins = [
    ["Initial margin", money(view.initialMargin)],
    ["Maintenance margin", money(view.maintenanceMargin)],
  ] as const;
  return (
    <>
      <Figures
        figures={[
          ["Equity", `${money(view.equity)} ${view.asset}`],
          ...(view.cover === undefined ? margins : [["Cash at the worst settlement", money(view.cover)] as const]),
          ["Available", money(view.available)],
        ]}
      />
      <Table title="Greeks" heads="Underlying|Delta|Gamma|Vega|Theta|Worst loss" rows={sums} />
      <Table title="Positions" heads="Position|Entry price|Mark|Profit|Delta|Gamma|Vega|Theta|Action" rows={positions} />
    </>
  );
}
