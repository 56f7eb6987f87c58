/** OL7: the limits of order links. Times in ms, sizes in bytes. */

const KIB = 1024;
const MIB = 1024 * KIB;

export interface OrderLinkLimits {
  /** Links of one node. Z4 may lower it. */
  readonly linksMax: number;
  /** Transactions of one link without an outcome. */
  readonly openMax: number;
  /** While all links together have `allOpenMax`, each may have only `openMin`. So some links cannot keep out the others. */
  readonly allOpenMax: number;
  readonly openMin: number;
  /** A link is not read while so much of it waits for a validation result. */
  readonly uncheckedBytesMax: number;
  /** Above this many unsent bytes a link is not read, and gets no events. */
  readonly backlogBytes: number;
  /** Above this many it is disconnected. So is one with a backlog, while all links together have `allUnsentBytesMax`. */
  readonly unsentBytesMax: number;
  readonly allUnsentBytesMax: number;
  /** The interval of pings, and of the search for transactions whose outcome was missed. */
  readonly keepAliveMs: number;
  /** OL4: the interval of heights and prices. It is half of the time for which the SDK relies on them. */
  readonly pricesMs: number;
  /** A link that answers no ping for this long is disconnected. */
  readonly silenceMsMax: number;
}

export const ORDER_LINK_LIMITS: OrderLinkLimits = {
  linksMax: 512,
  openMax: 2_048,
  allOpenMax: 65_536,
  openMin: 128,
  uncheckedBytesMax: 256 * KIB,
  backlogBytes: 256 * KIB,
  unsentBytesMax: 4 * MIB,
  allUnsentBytesMax: 64 * MIB,
  keepAliveMs: 5_000,
  pricesMs: 500,
  silenceMsMax: 30_000,
};
