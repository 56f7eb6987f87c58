/** The last move of a settling contract's mark, and the range from which the venue may choose it (X275). */

import { MARKET_STATES } from "../../../../types/markets/terms.ts";
import { hasContractStates } from "../versions.ts";
import { type Contract, type NewPrice, type Price, STATUS } from "./records.ts";
import type { Store } from "./store.ts";

export const HOUR_MS = 3_600_000;

/** These moves are tested like all others, so nobody's equity falls below 0 at the final mark. They need no index. */
export const finalMovesOf = ({ contracts }: Store): NewPrice[] =>
  contracts.flatMap((contract) => {
    const mark = contract.state.finalMark;
    return mark === 0 ? [] : { contract, price: { ...contract.price, mark, lotValue: mark * contract.listing.tickValue } };
  });

/** The price at which this market's positions end. Undefined unless it is settling, or this block has settled it. */
export function finalPriceOf(store: Store, market: number): Price | undefined {
  const contract = store.contract(market);
  if (contract === undefined) return store.settledPrices.get(market);
  if (contract.status !== STATUS.settling) return undefined;
  return finalMovesOf(store).find((move) => move.contract === contract)?.price ?? contract.price;
}

/** Call when a contract's new mark has taken effect. */
export function noteMark(store: Store, contract: Contract): void {
  const { api, markets } = store.context;
  if (contract.state.finalMark !== 0) endFinalMove(store, contract);
  else if (hasContractStates(api.version) && markets.stateOf(contract.market) !== MARKET_STATES.cancelsOnly) widenRange(store, contract);
}

function endFinalMove(store: Store, contract: Contract): void {
  store.changeState(contract, { finalMark: 0 });
  const successor = store.contract(contract.state.successor);
  if (successor === undefined) return;
  // The move may have taken their common fund down to this floor.
  store.editContract(successor);
  successor.floor = contract.floor;
}

function widenRange(store: Store, contract: Contract): void {
  const { state, price } = contract;
  const hour = Math.floor(store.context.block.timeMs / HOUR_MS);
  const ofLastHour = state.high !== 0 && hour - state.hour <= 1 ? [state.hourLow, state.hourHigh] : [];
  const isSameHour = state.high !== 0 && hour === state.hour;
  const ofHour = [price.mark, ...(isSameHour ? ofLastHour : [])];
  const ofBoth = [price.mark, ...(isSameHour ? [state.low, state.high] : ofLastHour)];
  store.changeState(contract, {
    hour,
    hourLow: Math.min(...ofHour),
    hourHigh: Math.max(...ofHour),
    low: Math.min(...ofBoth),
    high: Math.max(...ofBoth),
  });
}
