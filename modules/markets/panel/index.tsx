/** The markets' panel of the dashboard. Its page, with the chart library, is loaded when it is first opened. */

import { useEffect, useState } from "preact/hooks";
import type { Feed } from "../../../client/dashboard/feed/feed.ts";
import type { Panel } from "../../../client/dashboard/panel.ts";
import { integerOf, objectOf } from "../../../client/json.ts";

export const panel: Panel = {
  name: "Markets",
  pages: ["markets"],
  show: (feed, { name }) => <LazyMarketPage feed={feed} name={name} />,
  isActive: (status) =>
    (integerOf(status.finalHeight) ?? 0) >= (integerOf(objectOf(status.markets)?.fromHeight) ?? Number.POSITIVE_INFINITY),
};

function LazyMarketPage({ feed, name }: { readonly feed: Feed; readonly name: string }) {
  const [loaded, setLoaded] = useState<typeof import("./market.tsx") | "failed" | undefined>(undefined);
  useEffect(() => void import("./market.tsx").then(setLoaded, () => setLoaded("failed")), []);
  if (typeof loaded === "object") return <loaded.MarketPage feed={feed} name={name} />;
  return (
    <p role="status" class="panel">
      {loaded === undefined ? "Loading…" : "The market page could not be loaded. Reload to try again."}
    </p>
  );
}
