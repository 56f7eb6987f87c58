/** What a page that mounts the trading screen or the portfolio gives it. Keys come from `SessionContext`. */

import type { ComponentChildren } from "preact";
import type { Done } from "../../../../../client/dashboard/session.ts";
import type { Catalog, MarketInfo } from "../../../../client/catalog.ts";

export interface ScreenProps {
  /** The URL prefix before `/v1`. */
  readonly node: string;
  /** All prices and sizes are converted with its terms. */
  readonly catalog: Catalog;
  readonly linkOf: (market: MarketInfo) => string;
  /** Where a customer without any money can deposit some. */
  readonly depositLink?: string | undefined;
  /** Why the chain has stopped, if the page knows. It replaces the screen's own notice. */
  readonly trouble?: string | undefined;
  /** The margin account. Default: 1, or that of an isolated contract. */
  readonly subaccount?: number | undefined;
  /** Stands below the account's figures. */
  readonly identity?: ComponentChildren;
  /** Opens the notifications, on a page whose header does not. */
  readonly bell?: ComponentChildren;
  /** Replaces the ticket's button "Log in". */
  readonly login?: { readonly text: string; readonly run: (market: MarketInfo) => Promise<Done> } | undefined;
}

/** Without a catalog, a component reads its own with `useCatalog`. */
export type Mounted<Props> = Omit<Props, "catalog"> & { readonly catalog?: Catalog };
