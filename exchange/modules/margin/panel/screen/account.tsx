/** The panel beside the screen with the account's equity and margin. */

import { usePolled } from "../../../../../client/dashboard/use_polled.ts";
import { dateText } from "../../../../../client/dashboard/words.ts";
import { t } from "../../../../../types/schema/index.ts";
import { findTradedAsset, type TradedAsset } from "../../../../client/catalog.ts";
import { cashText, orDash, percentText, signed, toneOf } from "../../../markets/panel/numbers.ts";
import type { OwnedAccount } from "../../client/context.ts";
import { needsPortfolioMargin, purposeOfSubaccount } from "../../client/subaccounts.ts";
import { ratioOf } from "../../client/view_parts.ts";
import { withdrawalsOutput } from "../../wire/query_outputs.ts";
import type { Pocket } from "../tasks.ts";
import { type Figure, Figures } from "./controls.tsx";
import { holdingOf, mainGrainsOf, type Own, POCKET_NAMES, waitingOf } from "./own.ts";
import type { ScreenProps } from "./props.ts";
import { TransferButton } from "./transfer.tsx";
import { loadQuery, useContracts } from "./use_venue.ts";

interface AccountProps {
  readonly screen: ScreenProps;
  readonly own: Own | undefined;
  /** The owner's margin accounts. Those that `own` does not describe are listed. */
  readonly accounts: readonly OwnedAccount[];
  /** Shows one of them in place of `own`. */
  readonly choose?: (subaccount: number) => void;
  readonly quote: TradedAsset;
  /** Where a transfer goes by default. */
  readonly pocket: Pocket;
}

const EVERY_MS = 5_000;
const readWithdrawals = t.object(withdrawalsOutput).read;

export function Account({ screen, own, accounts, choose, quote, pocket }: AccountProps) {
  const spot = holdingOf(own, quote);
  const balances: readonly Figure[] = [
    [POCKET_NAMES.main, own ? cashText(quote, mainGrainsOf(own, quote)) : "–"],
    [POCKET_NAMES.spot, own ? cashText(quote, (spot?.free ?? 0) + (spot?.reserved ?? 0)) : "–"],
  ];
  const others = accounts.flatMap(({ subaccount, health }): Figure[] => {
    const asset = screen.catalog.traded.find((each) => each.asset === health.asset);
    if (asset === undefined || subaccount === own?.subaccount) return [];
    const name = `Margin for ${purposeOfSubaccount(subaccount, screen.catalog.markets) ?? `subaccount ${subaccount}`}`;
    const equity = cashText(asset, health.equity);
    const shown = choose ? (
      <button type="button" onClick={() => choose(subaccount)}>
        {equity}
      </button>
    ) : (
      equity
    );
    return [[name, shown, health.isCalled ? "sell" : ""]];
  });
  return (
    <section class="panel funds" aria-label="Account">
      <header>
        <h2>Account</h2>
        {screen.bell}
        {own && screen.depositLink && <a href={screen.depositLink}>Deposit</a>}
        {own && <TransferButton {...screen} asset={quote} to={pocket} />}
      </header>
      {own?.health && <Margin screen={screen} own={own} />}
      <Figures look="estimate" figures={[...others, ...balances]} />
      {screen.identity}
    </section>
  );
}

function Margin({ screen: { node, catalog }, own }: { readonly screen: ScreenProps; readonly own: Own }) {
  const { owner, subaccount, health } = own;
  const path = `margin/queries/withdrawals?owner=${owner}&subaccount=${subaccount}`;
  const { value: withdrawals } = usePolled(path, loadQuery(node, path, readWithdrawals), EVERY_MS);
  const lastDayMs = useContracts(node, { isWanted: needsPortfolioMargin(health?.products) }).value?.segregation?.lastDayMs;
  if (health === undefined || !catalog.traded.some(({ asset }) => asset === health.asset)) return null;
  const asset = findTradedAsset(catalog, health.asset);
  const profit = own.positions.reduce((sum, each) => sum + each.profit, 0);
  const { equity, initial, maintenance } = health;
  const leverage = ratioOf(health.value, equity);
  const ratio = maintenance === 0 ? "0.00%" : equity <= 0 ? "–" : percentText(maintenance / equity, 2);
  const figures: Figure[] = [
    ["Perpetuals equity", cashText(asset, equity), "strong"],
    ["Unrealized profit", signed(cashText(asset, profit)), toneOf(profit)],
    ["Initial margin", cashText(asset, initial)],
    ["Maintenance margin", cashText(asset, maintenance)],
    ["Margin ratio", ratio, 2 * maintenance > equity ? "sell" : "", "Maintenance margin divided by equity. Liquidation starts at 100%."],
    [`Leverage, ${health.mode}`, leverage ? `${orDash(leverage)}×` : "–"],
    ["Withdrawable", cashText(asset, health.withdrawable)],
  ];
  if (health.products)
    figures.push(["Kind of margin", "Segregated", "", "Perpetuals, options and collateral each have their own account."]);
  const releases = waitingOf(health, withdrawals?.releases ?? []).filter(({ grains }) => grains >= asset.unit / 100);
  const waiting = withdrawals?.frozenUntilMs ? "Frozen profit" : "Profit";
  return (
    <>
      {(health.isCalled || equity < maintenance) && (
        <p role="alert" class="failed">
          This account is {equity < maintenance ? "being liquidated" : "close to liquidation"}. Add margin, or reduce a position.
        </p>
      )}
      {lastDayMs && (
        <p class="warn">
          From {dateText(lastDayMs)}, the venue settles this account's futures and options, and closes positions that stand beside
          collateral.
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
