/** The pages of the customers' site. Trading and the portfolio are the dashboard's own components. */

import type { MarketInfo, TradedAsset } from "../../../client/catalog.ts";
import type { SitePage, SitePageProps } from "../../../client/dashboard/customers/shell.tsx";
import type { Source } from "../../../modules/custody/panel/transfers/context.ts";
import { TransfersPage } from "../../../modules/custody/panel/transfers/page.tsx";
import { movableOf, type Own, POCKET_NAMES } from "../../../modules/margin/panel/screen/own.ts";
import { Portfolio } from "../../../modules/margin/panel/screen/portfolio.tsx";
import { TradingScreen } from "../../../modules/margin/panel/screen/screen.tsx";
import { senderOf } from "../../../modules/margin/panel/screen/send.tsx";
import { TransferButton } from "../../../modules/margin/panel/screen/transfer.tsx";
import { useOwn } from "../../../modules/margin/panel/screen/use_own.ts";
import type { Pocket } from "../../../modules/margin/panel/tasks.ts";

const linkOf = ({ symbol }: MarketInfo): string => `#/trade/${symbol.replace("/", "-")}`;
const screenOf = ({ node, trouble }: SitePageProps) => ({ node, trouble, linkOf, depositLink: "#/transfers" });

/** Custody does not know the markets, so they are joined here. */
function Transfers(props: SitePageProps) {
  const { venue, node } = props;
  const { catalog } = venue;
  const asset = catalog.traded.find((each) => each.asset === (venue.custody?.asset ?? catalog.feeAsset));
  const { own } = useOwn({ node, catalog }, []);
  const pockets = own?.health === undefined ? (["spot"] as const) : (["spot", "margin"] as const);
  const sources = own === undefined || asset === undefined ? [] : pockets.map((from) => sourceOf(props, { own, asset, from }));
  return (
    <TransfersPage {...props} sources={sources}>
      <TransferButton node={node} asset={asset} />
    </TransfersPage>
  );
}

function sourceOf(
  { venue, node, session }: SitePageProps,
  { own, asset, from }: Readonly<{ own: Own; asset: TradedAsset; from: Pocket }>,
): Source {
  const grain = 10n ** BigInt(asset.grainDigits);
  return {
    name: POCKET_NAMES[from],
    available: BigInt(movableOf(own, from, asset, venue.catalog)) * grain,
    move(seed, amount) {
      // The customer has answered the prompt already.
      const sender = senderOf({ ...session, asOwner: (_, send) => send({ type: "seed", seed }) }, { node });
      return sender.move({ from, to: "main", asset, grains: Number((amount + grain - 1n) / grain) });
    },
  };
}

export const PAGES: readonly [SitePage, ...SitePage[]] = [
  { title: "Trade", path: "trade", Page: (props) => <TradingScreen {...screenOf(props)} market={props.name} /> },
  { title: "Portfolio", path: "portfolio", Page: (props) => <Portfolio {...screenOf(props)} /> },
  { title: "Transfers", path: "transfers", Page: Transfers },
];
