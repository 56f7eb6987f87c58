/** The dashboard's pages Markets and Perpetuals. Both are the trading screen, and differ only in the market that they open with. */

import type { PageProps } from "../../../../client/dashboard/lazy_panel.tsx";
import { useStore } from "../../../../client/dashboard/store.ts";
import { isSettled } from "../../../client/catalog.ts";
import { Host } from "./host.tsx";
import { TradingScreen } from "./screen/screen.tsx";

export function Page({ feed, node, route: { page, name } }: PageProps) {
  const { bands } = useStore(feed.state);
  const isSpot = page === "markets";
  const isTestnet = feed.site.testnet !== undefined;
  return (
    <Host feed={feed} node={node}>
      {(screen) => {
        const first = screen.catalog.markets.find((each) =>
          isSpot ? !each.isContract : each.isContract && !each.series && !isSettled(each),
        );
        if (first !== undefined || name !== "")
          return <TradingScreen {...screen} market={name || `${first?.market}`} bands={bands} span={isTestnet ? "1s" : "15m"} />;
        if (!isSpot)
          return (
            <p role="status" class="panel">
              No perpetual is listed yet.
            </p>
          );
        return (
          <p role="status" class="panel">
            No market is open yet. The venue opens one with <code>npx sealstone spot market open</code>.
            {isTestnet && (
              <>
                {" "}
                A testnet that is started with <code>--workload markets</code> has two, with simulated traders.
              </>
            )}
          </p>
        );
      }}
    </Host>
  );
}
