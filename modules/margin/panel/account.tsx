/** A margin account: equity and margin, positions with their proofs, open orders and triggers. */

import { type Catalog, findMarket, findTradedAsset, formatGrains, type MarketInfo } from "../../../client/catalog.ts";
import { useVerdict } from "../../../client/dashboard/proof/prove.ts";
import { Seal } from "../../../client/dashboard/proof/seal.tsx";
import { priceText, sizeText } from "../../../client/dashboard/units.ts";
import { useQuery } from "../../../client/dashboard/use_query.ts";
import { capitalized, dateText, grouped, numberText } from "../../../client/dashboard/words.ts";
import { priceBeyond, SLIPPAGE_PPM } from "../../../client/market_preview.ts";
import type { Held } from "../../markets/panel/responses.ts";
import { HEALTH_WORDS, healthViewOf, type MarginAccountId, type Output, TRIGGER_WORDS } from "../client/views.ts";
import { Figures, fundsIn, orDash, readWithdrawals, Table } from "./shown.tsx";
import type { MarginAct, PositionQuestion } from "./tasks.ts";

interface AccountProps {
  readonly node: string;
  readonly catalog: Catalog;
  readonly id: MarginAccountId;
  readonly stored: Output<"health">;
  readonly held: Held | null | undefined;
  readonly send: (actOf: () => MarginAct) => void;
}

type Stored = Output<"health">["positions"][number];

const PROOF_EVERY_MS = 2_000;

/** A market order that trades within 1 % of the mark. */
function closingOf({ market, size, mark }: Stored): MarginAct {
  const side = size > 0 ? "sell" : "buy";
  const price = priceBeyond(side, mark, SLIPPAGE_PPM);
  return {
    type: "place",
    order: { market, side, price, size: Math.abs(size), mode: "immediateOrCancel", isReduceOnly: true, id: Date.now() },
  };
}

export function Account({ node, catalog, id, stored, held, send }: AccountProps) {
  const orders = held?.orders ?? [];
  const withdrawals = useQuery(node, `margin/queries/withdrawals?owner=${id.owner}&subaccount=${id.subaccount}`, readWithdrawals);
  // The catalog is read less often than the account, and may lack a new contract for a moment.
  const named = [...stored.positions, ...stored.triggers, ...orders];
  if (!named.every(({ market }) => catalog.markets.some((each) => each.market === market))) return null;
  const health = healthViewOf(catalog, id, stored);
  const asset = findTradedAsset(catalog, stored.asset);
  const money = (amount: string): string => fundsIn(asset, amount);
  const releases = (withdrawals?.releases ?? []).map(({ grains, atMs }) => [money(formatGrains(asset, grains)), dateText(atMs)]);
  const button = (verb: string, what: string, actOf: () => MarginAct) => (
    <button type="button" aria-label={`${verb} ${what}`} onClick={() => send(actOf)}>
      {verb}
    </button>
  );
  const positions = health.positions.map((each) => {
    const position = stored.positions.find(({ market }) => market === each.market) as Stored;
    return [
      `${capitalized(each.side)} ${grouped(each.size)} ${each.symbol}`,
      grouped(each.entryPrice),
      orDash(each.liquidationPrice),
      <span key="profit" class={position.profit < 0 ? "sell" : "buy"}>
        {money(each.profit)}
      </span>,
      money(each.fundingPaid),
      <Proof key={each.market} node={node} id={id} market={findMarket(catalog, each.market)} lots={position.size} />,
      button("Close", each.symbol, () => closingOf(position)),
    ];
  });
  const waiting = [
    ...orders.map(({ market: number, id: order, side, size, price }) => {
      const market = findMarket(catalog, number);
      const text = `${capitalized(side)} ${sizeText(market, size)} ${market.symbol}`;
      return [text, "limit", priceText(market, price), button("Cancel", text, () => ({ type: "cancel", market: number, id: order }))];
    }),
    ...health.triggers.map(({ id: trigger, market, kind, side, size, symbol, triggerPrice, limit }) => {
      const type = `${TRIGGER_WORDS[kind]} at ${grouped(triggerPrice)}`;
      const cancel = button("Cancel", type, () => ({ type: "cancelTrigger", fields: { id: trigger, market } }));
      return [`${capitalized(side)} ${grouped(size)} ${symbol}`, type, grouped(limit), cancel];
    }),
  ];
  return (
    <>
      <Figures
        figures={[
          ["Equity", `${money(health.equity)} ${health.asset}`],
          ["Initial margin", money(health.initialMargin)],
          ["Maintenance margin", money(health.maintenanceMargin)],
          ["Available", money(health.available)],
          ["Withdrawable", money(health.withdrawable)],
          ["Leverage", orDash(health.leverage)],
          ["Health", orDash(health.health)],
          [
            `${capitalized(health.mode)} margin`,
            <b key="status" class={health.status === "healthy" ? "good" : "failed"}>
              {HEALTH_WORDS[health.status]}
            </b>,
          ],
        ]}
      />
      {releases.length > 0 && (
        <Table
          title={withdrawals?.frozenUntilMs ? "Frozen profit" : "Profit that waits"}
          heads="Amount|Withdrawable from"
          rows={releases}
        />
      )}
      <Table title="Positions" heads="Position|Entry price|Liquidation price|Profit|Funding paid|Size proven|Action" rows={positions} />
      <Table title="Orders and triggers" heads="Order|Type|Limit|Action" rows={waiting} />
    </>
  );
}

/** The certified state is a few blocks behind, so another size in it is no sign of a lie. It is shown in place of the seal. */
function Proof({ node, id, market, lots }: Pick<AccountProps, "node" | "id"> & { readonly market: MarketInfo; readonly lots: number }) {
  const question: PositionQuestion = { type: "position", ...id, market: market.market };
  const checked = useVerdict<number>(node, question, `${id.owner} ${id.subaccount} ${lots}`, PROOF_EVERY_MS);
  if (checked?.ok !== true || checked.value === lots) return <Seal checked={checked} what="The size of this position" />;
  return (
    <span class="seal open">
      not proven: it was {sizeText(market, checked.value)} in block {numberText(checked.header.executedHeight)}
    </span>
  );
}
