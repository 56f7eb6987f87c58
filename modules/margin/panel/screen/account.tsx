/** The panel beside the screen with the account's equity and margin. */

import { findTradedAsset, type TradedAsset } from "../../../../client/catalog.ts";
import { usePolled } from "../../../../client/dashboard/use_polled.ts";
import { dateText } from "../../../../client/dashboard/words.ts";
import { t } from "../../../../types/schema/index.ts";
import { cashText, orDash, percentText, signed, toneOf } from "../../../markets/panel/numbers.ts";
import { healthViewOf } from "../../client/views.ts";
import { withdrawalsOutput } from "../../wire/query_outputs.ts";
import type { Pocket } from "../tasks.ts";
import { type Figure, Figures } from "./controls.tsx";
import { holdingOf, mainGrainsOf, type Own, POCKET_NAMES, waitingOf } from "./own.ts";
import type { ScreenProps } from "./props.ts";
import { TransferButton } from "./transfer.tsx";
import { loadQuery } from "./use_venue.ts";

interface AccountProps {
  readonly screen: ScreenProps;
  readonly own: Own | undefined;
  readonly quote: TradedAsset;
  /** Where a transfer goes by default. */
  readonly pocket: Pocket;
}

const EVERY_MS = 5_000;
const readWithdrawals = t.object(withdrawalsOutput).read;

export function Account({ screen, own, quote, pocket }: AccountProps) {
  const spot = holdingOf(own, quote);
  const balances: readonly Figure[] = [
    [POCKET_NAMES.main, own ? cashText(quote, mainGrainsOf(own, quote)) : "–"],
    [POCKET_NAMES.spot, own ? cashText(quote, (spot?.free ?? 0) + (spot?.reserved ?? 0)) : "–"],
  ];
  return (
    <section class="panel funds" aria-label="Account">
      <header>
        <h2>Account</h2>
        {screen.bell}
        {own && screen.depositLink && <a href={screen.depositLink}>Deposit</a>}
        {own && <TransferButton {...screen} asset={quote} to={pocket} />}
      </header>
      {own?.health && <Margin screen={screen} own={own} />}
      <Figures look="estimate" figures={balances} />
      {screen.identity}
    </section>
  );
}

function Margin({ screen: { node, catalog }, own }: { readonly screen: ScreenProps; readonly own: Own }) {
  const { owner, subaccount, health } = own;
  const path = `margin/queries/withdrawals?owner=${owner}&subaccount=${subaccount}`;
  const { value: withdrawals } = usePolled(path, loadQuery(node, path, readWithdrawals), EVERY_MS);
  if (health === undefined || !catalog.traded.some(({ asset }) => asset === health.asset)) return null;
  const asset = findTradedAsset(catalog, health.asset);
  const view = healthViewOf(catalog, own, { ...health, positions: [], triggers: [] });
  const profit = own.positions.reduce((sum, each) => sum + each.profit, 0);
  const { equity, initial, maintenance } = health;
  const ratio = maintenance === 0 ? "0.00%" : equity <= 0 ? "–" : percentText(maintenance / equity, 2);
  const figures: Figure[] = [
    ["Perpetuals equity", cashText(asset, equity), "strong"],
    ["Unrealized profit", signed(cashText(asset, profit)), toneOf(profit)],
    ["Initial margin", cashText(asset, initial)],
    ["Maintenance margin", cashText(asset, maintenance)],
    ["Margin ratio", ratio, 2 * maintenance > equity ? "sell" : "", "Maintenance margin divided by equity. Liquidation starts at 100%."],
    [`Leverage, ${view.mode}`, view.leverage ? `${orDash(view.leverage)}×` : "–"],
    ["Withdrawable", cashText(asset, health.withdrawable)],
  ];
  const releases = waitingOf(health, withdrawals?.releases ?? []).filter(({ grains }) => grains >= asset.unit / 100);
  const waiting = withdrawals?.frozenUntilMs ? "Frozen profit" : "Profit";
  return (
    <>
      {view.status !== "healthy" && (
        <p role="alert" class="failed">
          This account is {view.status === "called" ? "close to liquidation" : "being liquidated"}. Add margin, or reduce a position.
        </p>
      )}
      <Figures look="estimate" figures={figures} />
      {releases.map(({ grains, atMs }) => (
        <p key={atMs} class="dim">
          {waiting} of {cashText(asset, grains)} can be withdrawn from {dateText(atMs)}.
        </p>
      ))}
    </>
  );
}
