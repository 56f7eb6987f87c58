/** The pages of the customers' site. Trading and the portfolio are the dashboard's own components. */

import { findAsset } from "../../../../client/catalog.ts";
import type { MarketInfo, TradedAsset } from "../../../client/catalog.ts";
import type { InboxProps, SitePage, SitePageProps } from "../../../client/dashboard/customers/shell.tsx";
import { moneyOf, type Source } from "../../../modules/custody/panel/transfers/context.ts";
import { TransfersPage } from "../../../modules/custody/panel/transfers/page.tsx";
import { useTransferNotifications } from "../../../modules/custody/panel/transfers/use_notifications.ts";
import { useCollateralNotifications } from "../../../modules/lending/panel/use_notifications.ts";
import type { OwnedAccount } from "../../../modules/margin/client/context.ts";
import { purposeOfSubaccount } from "../../../modules/margin/client/subaccounts.ts";
import { useInbox } from "../../../modules/margin/panel/notifications/inbox.tsx";
import { useTradeNotifications } from "../../../modules/margin/panel/notifications/use_trades.ts";
import { useStaleText } from "../../../modules/margin/panel/screen/notice.tsx";
import { holdingOf, movableOf, type Own, POCKET_NAMES } from "../../../modules/margin/panel/screen/own.ts";
import { Portfolio } from "../../../modules/margin/panel/screen/portfolio.tsx";
import { TradingScreen } from "../../../modules/margin/panel/screen/screen.tsx";
import { senderOf } from "../../../modules/margin/panel/screen/send.tsx";
import { TransferButton } from "../../../modules/margin/panel/screen/transfer.tsx";
import { useAccounts } from "../../../modules/margin/panel/screen/use_accounts.ts";
import { useOwn } from "../../../modules/margin/panel/screen/use_own.ts";
import { hasMargin, useAnyBook } from "../../../modules/margin/panel/screen/use_venue.ts";
import type { Pocket } from "../../../modules/margin/panel/tasks.ts";
import { cashText } from "../../../modules/markets/panel/numbers.ts";

const linkOf = ({ symbol }: MarketInfo): string => `#/trade/${symbol.replace("/", "-")}`;
const screenOf = ({ node, trouble }: SitePageProps) => ({ node, trouble, linkOf, depositLink: "#/transfers" });

/** Custody does not know the markets, so they are joined here. */
function Transfers(props: SitePageProps) {
  const { venue, node } = props;
  const { catalog } = venue;
  const number = venue.custody?.asset ?? catalog.feeAsset;
  const asset = catalog.traded.find((each) => each.asset === number);
  const { own } = useOwn({ node, catalog }, []);
  const trouble = useStaleText(props, [useAnyBook({ node, catalog })]);
  const pockets = own?.health === undefined ? (["spot"] as const) : (["spot", "margin"] as const);
  const accounts = useAccounts(node, hasMargin({ catalog }) ? own?.owner : undefined);
  const sources =
    own === undefined || asset === undefined
      ? []
      : [...pockets.map((from) => sourceOf(props, { own, asset, from })), ...otherSourcesOf(props, { own, asset, accounts })];
  const balanceText = (units: bigint): string =>
    asset === undefined ? moneyOf(findAsset(catalog, number), units) : cashText(asset, units / 10n ** BigInt(asset.grainDigits));
  return (
    <TransfersPage
      {...props}
      trouble={trouble}
      sources={sources}
      areSourcesKnown={own !== undefined || asset === undefined}
      balanceText={balanceText}
    >
      <TransferButton node={node} asset={asset} />
    </TransfersPage>
  );
}

/** X461: the margin accounts that products have to themselves. To withdraw from that of collateral would be to borrow. */
function otherSourcesOf(
  props: SitePageProps,
  { own, asset, accounts }: Readonly<{ own: Own; asset: TradedAsset; accounts: readonly OwnedAccount[] }>,
): readonly Source[] {
  return accounts.flatMap(({ subaccount, health }) => {
    if (subaccount === own.subaccount || health.asset !== asset.asset) return [];
    const source = sourceOf(props, { own: { ...own, subaccount, health }, asset, from: "margin" });
    const name = `Margin for ${purposeOfSubaccount(subaccount, props.venue.catalog.markets) ?? `subaccount ${subaccount}`}`;
    return { ...source, name, available: health.products?.includes("collateral") ? 0n : source.available };
  });
}

function sourceOf(
  { venue, node, session }: SitePageProps,
  { own, asset, from }: Readonly<{ own: Own; asset: TradedAsset; from: Pocket }>,
): Source {
  const grain = 10n ** BigInt(asset.grainDigits);
  const { free = 0, reserved = 0 } = holdingOf(own, asset) ?? {};
  const equity = own.health?.asset === asset.asset ? own.health.equity : 0;
  return {
    name: POCKET_NAMES[from],
    total: BigInt(from === "spot" ? free + reserved : equity) * grain,
    available: BigInt(movableOf(own, from, asset, venue.catalog)) * grain,
    move(seed, amount) {
      // The customer has answered the prompt already.
      const sender = senderOf({ ...session, asOwner: (_, send) => send({ type: "seed", seed }) }, { node, subaccount: own.subaccount });
      return sender.move({ from, to: "main", asset, grains: Number((amount + grain - 1n) / grain) });
    },
  };
}

/** One list for trades, collateral and transfers. The file's catalog also has the markets that were settled since it was written. */
export function Inbox({ venue, node, account }: InboxProps) {
  const trades = useTradeNotifications({ node, catalog: venue.catalog }, account);
  const collateral = useCollateralNotifications(venue, node, account);
  const { bell, alerts } = useInbox(account, [...trades, ...collateral, ...useTransferNotifications(venue, node, account)]);
  return (
    <>
      {bell}
      {alerts}
    </>
  );
}

export const PAGES: readonly [SitePage, ...SitePage[]] = [
  { title: "Trade", path: "trade", Page: (props) => <TradingScreen {...screenOf(props)} market={props.name} /> },
  { title: "Portfolio", path: "portfolio", Page: (props) => <Portfolio {...screenOf(props)} /> },
  { title: "Transfers", path: "transfers", Page: Transfers },
];
