/** One entry of the dashboard's navigation. A module adds one, or a list of them, by exporting `panel` from its `panel/index.tsx`. */

import type { JsonObject } from "../json.ts";
import type { CallRoute } from "../route_caller.ts";
import type { Feed } from "./feed/feed.ts";
import type { Route } from "./route.ts";
import type { ModuleWording } from "./units.ts";

/** The menus of the navigation, in their order. */
export const PANEL_GROUPS = ["Trading", "Venue", "Network", "Apps", "Testnet"] as const;

export interface Panel {
  readonly name: string;
  /** The menu that lists it. Only the overview and the explorer stand outside the menus. */
  readonly group: (typeof PANEL_GROUPS)[number] | undefined;
  /** The routes (`#/PAGE`) that the panel shows. Its link leads to the first. */
  readonly pages: readonly string[];
  readonly show: (feed: Feed, route: Route) => preact.JSX.Element;
  /** Whether a node's `/v1/status` says that the chain has the module. Once true, the panel stays. Left out: the panel is always shown. */
  readonly isActive?: (status: JsonObject) => boolean;
  /** How the explorer describes the module's operations, while the panel is shown. Undefined if the node does not respond. */
  readonly fetchWording?: (call: CallRoute, signal: AbortSignal) => Promise<ModuleWording | undefined>;
}
