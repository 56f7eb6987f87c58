/** The response `userFees`: the account's rates, and the venue's tiers. */

import { ratesAt } from "../../modules/margin/wire/fee_tiers.ts";
import { AGES_MS, type Context } from "./context.ts";
import { moneyOf, ratioOf } from "./numbers.ts";

export async function userFees({ chain, listing, subaccounts }: Context) {
  const [held, { rules }] = await Promise.all([chain.subaccount(subaccounts.spot), chain.catalog.within(AGES_MS.terms)]);
  const [contracts, tiered] = await Promise.all([chain.contracts.within(AGES_MS.terms), chain.feeTiers()]);
  const { asset, unit } = listing.quote;
  const { volume = 0, volumeBefore = 0 } = held?.holdings.find((each) => each.asset === asset) ?? {};
  const listed = [...contracts.values()].filter(({ market }) => listing.ofMarket(market) !== undefined);
  const spotTiers = rules?.feeLevels ?? [];
  const perpTiers = tiered?.tiers ?? [];

  /** At a volume of so many units. Contracts may have different rates, and the response has room for one pair, so it has the highest. */
  function ratesOf(units: number, ppmMin = Number.NEGATIVE_INFINITY) {
    const rateOf = (ppm = 0): string => ratioOf(Math.max(ppm, ppmMin), 1_000_000);
    const spot = spotTiers.findLast(({ fromUnits }) => units >= fromUnits);
    const perps = listed.map((contract) => ratesAt(contract, perpTiers, units));
    const highest = (name: "takerPpm" | "makerPpm") => rateOf(perps.map((each) => each[name]).sort((left, right) => right - left)[0]);
    return { cross: highest("takerPpm"), add: highest("makerPpm"), spotCross: rateOf(spot?.takerPpm), spotAdd: rateOf(spot?.makerPpm) };
  }

  // The schedule has no negative rates on Hyperliquid, so only the account's own show a rebate.
  const scheduledAt = (units: number) => ratesOf(units, 0);
  const cutoffs = [...new Set([...spotTiers, ...perpTiers].map(({ fromUnits }) => fromUnits))].filter((units) => units > 0);
  const vip = cutoffs
    .sort((left, right) => left - right)
    .map((units) => ({ ntlCutoff: moneyOf(listing.quote, BigInt(units) * BigInt(unit)), ...scheduledAt(units) }));
  const { cross, add } = ratesOf(Number(tiered?.volume ?? 0) / unit);
  const { spotCross, spotAdd } = ratesOf(Math.max(volume, volumeBefore) / unit);
  return {
    dailyUserVlm: [],
    feeSchedule: { ...scheduledAt(0), tiers: { vip, mm: [] }, referralDiscount: "0.0", stakingDiscountTiers: [] },
    userCrossRate: cross,
    userAddRate: add,
    userSpotCrossRate: spotCross,
    userSpotAddRate: spotAdd,
    activeReferralDiscount: "0.0",
    trial: null,
    feeTrialEscrow: "0.0",
    nextTrialAvailableTimestamp: null,
    stakingLink: null,
    activeStakingDiscount: { bpsOfMaxSupply: "0.0", discount: "0.0" },
  };
}
