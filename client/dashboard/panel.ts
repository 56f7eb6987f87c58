/** One entry of the dashboard's navigation. A module adds one, or a list of them, by exporting `panel` from its `panel/index.tsx`. */

import type { JsonObject } from "../json.ts";
import type { CallRoute } from "../route_caller.ts";
import type { Feed } from "./feed/feed.ts";
import type { Route } from "./route.ts";
import type { ModuleWording } from "./units.ts";

/** The menus of the navigation, in their order. */
export const PANEL_GROUPS = ["Trading", "Venue", "Network", "Apps", "Modules", "Testnet"] as const;

export interface Panel {
  readonly name: string;
  /** The menu that lists it. Only the user's application, the overview and the explorer stand outside the menus. */
  readonly group: (typeof PANEL_GROUPS)[number] | undefined;
  /** The routes (`#/PAGE` or `#/PAGE/NAME`) that the panel shows. Its link leads to the first. */
  readonly pages: readonly string[];
  readonly show: (feed: Feed, route: Route, panels: readonly Panel[]) => preact.JSX.Element;
  /** The panel is shown once a node's status lists this module, which then gets no page derived from its declaration. */
  readonly module?: string;
  /** Decides by a node's `/v1/status` in place of `module`. */
  readonly isActive?: (status: JsonObject) => boolean;
  /** How the explorer describes the module's operations, while the panel is shown. Undefined if the node does not respond. */
  readonly fetchWording?: (call: CallRoute, signal: AbortSignal) => Promise<ModuleWording | undefined>;
}
