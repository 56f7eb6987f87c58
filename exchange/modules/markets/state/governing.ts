/** What only the governor changes in the markets: the fee account (X330), the spot fees (X332), and a spot market's tick (X333). */

import { MARKET_STATES } from "../../../../types/markets/terms.ts";
import { unitMaxOf } from "../../../types/markets/listing.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { GRAINS_MAX } from "../limits.ts";
import { MARKET, MARKET_ASSET, MARKETS_META, MIRRORED_WORDS, SUBACCOUNT } from "./market_layout.ts";
import { setMarketState } from "./market_mode.ts";
import type { MarketsState } from "./markets_state.ts";
import { storeTiers } from "./present_terms.ts";
import { convertedMeansOf, inheritReference } from "./reference.ts";
import type { Governing, MarketsService } from "./service.ts";
import { addMarket, hasMarketCapacity } from "./venue_executor.ts";

export const createGoverning = (state: MarketsState, service: MarketsService, beforeChange: () => void): Governing => ({
  canTakeFees(account) {
    const slot = service.subaccountOf(account, 0);
    return slot !== 0 && state.subaccounts.get(slot, SUBACCOUNT.claimedBy) === 0;
  },
  isInUse: (market) => service.shards.shardOf(market) !== 0 || service.shards.isMarketPinned(market),
  isClosed: (market) => state.markets.get(market, MARKET.isClosed) !== 0,
  setFeeAccount(account) {
    beforeChange();
    if (!this.canTakeFees(account)) return false;
    state.meta.set(MARKETS_META.feeSubaccount, service.subaccountOf(account, 0));
    return true;
  },
  setFees(feeLevels) {
    beforeChange();
    const { assets, parameters } = state;
    const unitMax = unitMaxOf({ ...parameters, feeLevels });
    for (let slot = 1; slot <= assets.count; slot++) if (assets.getInteger(slot, MARKET_ASSET.unit) > unitMax) return false;
    storeTiers(state, feeLevels);
    return true;
  },
  replaceMarket({ market, lot, tickValue }) {
    beforeChange();
    const { markets } = state;
    const old = service.market(market);
    if (old === undefined || state.isContract(market) || markets.get(market, MARKET.isClosed) !== 0) return "marketNotFound";
    const isSame = lot === old.lot && tickValue === old.tickValue;
    if (isSame || ![lot, tickValue].every((grains) => grains > 0 && grains < GRAINS_MAX) || !hasMarketCapacity(state)) return "badTick";
    if (this.isInUse(market)) return "marketInUse";
    const means = convertedMeansOf(markets, market, { lot, tickValue });
    if (means === undefined) return "badTick";
    const successor = addMarket(state, { ...old, lot, tickValue });
    inheritReference(markets, { market, successor, ...means });
    // A change of tick must not end a halt or auctions.
    for (const word of MIRRORED_WORDS) markets.set(successor, word, markets.get(market, word));
    service.endSpotOrders(market, GONE_REASONS.marketClosed);
    setMarketState(state, market, MARKET_STATES.cancelsOnly);
    markets.set(market, MARKET.isClosed, 1);
    return successor;
  },
});
