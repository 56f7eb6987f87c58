/** One entry of the dashboard's navigation. A module adds one by exporting `panel` from its `panel/index.tsx`. */

import type { JsonObject } from "../json.ts";
import type { Feed } from "./feed/feed.ts";
import type { Route } from "./route.ts";

export interface Panel {
  readonly name: string;
  /** The routes (`#/PAGE`) that the panel shows. Its link leads to the first. */
  readonly pages: readonly string[];
  readonly show: (feed: Feed, route: Route) => preact.JSX.Element;
  /** Whether a node's `/v1/status` says that the chain has the module. Once true, the panel stays. Left out: the panel is always shown. */
  readonly isActive?: (status: JsonObject) => boolean;
}
