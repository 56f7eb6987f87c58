/** OL9: which RPC clients may use an order link. The link's code is loaded when the first transaction needs it. */

import type { ChainId } from "../../types/ids.ts";
import type { RpcOptions } from "../route_caller.ts";
import type { OrderLink } from "./order_link.ts";

/** What `createRpc` knows of its node's link. */
export interface LinkOffer {
  readonly connection: RpcOptions;
  /** The client's own method. A caller that replaces it, or `submit`, must go on seeing every call. */
  readonly transaction: unknown;
  /** The chain of the node's last status. Undefined if that offered no link. */
  chainId?: ChainId | undefined;
  link?: OrderLink;
  loading?: Promise<OrderLink | undefined>;
}

/** By the `submit` of each client, which survives when a caller copies the client. */
export const linkOffers = new WeakMap<object, LinkOffer>();
