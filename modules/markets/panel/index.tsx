/** The markets' panel of the dashboard. */

import type { Panel } from "../../../client/dashboard/panel.ts";
import { integerOf, objectOf } from "../../../client/json.ts";
import { MarketPage } from "./market.tsx";

export const panel: Panel = {
  name: "Markets",
  pages: ["markets"],
  show: (feed, { name }) => <MarketPage feed={feed} name={name} />,
  isActive: (status) =>
    (integerOf(status.finalHeight) ?? 0) >= (integerOf(objectOf(status.markets)?.fromHeight) ?? Number.POSITIVE_INFINITY),
};
