/** The object that describes each trade of a step to its clearing. */

import type { Writable } from "../../../../types/writable.ts";
import type { Trade } from "./service.ts";

export const createTrade = (): Writable<Trade> => ({
  market: 0,
  price: 0,
  size: 0,
  taker: 0,
  buyerFee: 0,
  sellerFee: 0,
  isUnrewarded: false,
  weight: 1,
  buyer: 0,
  buyerFlags: 0,
  buyerOpen: 0,
  seller: 0,
  sellerFlags: 0,
  sellerOpen: 0,
  buyerVolume: 0,
  sellerVolume: 0,
  volumePrice: 0,
  buyerId: 0,
  sellerId: 0,
  hasBuyerClosed: false,
  hasSellerClosed: false,
});
