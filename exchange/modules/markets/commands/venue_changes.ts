/** UP15: compares the section `spot` of a venue file with a chain. */

import { succeeded } from "../../../../command/sdk/client.ts";
import { fetchAs } from "../../../../command/sdk/node_option.ts";
import { formatPercent, InputError, trimZeros } from "../../../../types/assets/units.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { Admission, FeeLevel } from "../../../../types/markets/parameters.ts";
import { isActiveVersion } from "../../../../types/modules/version_numbers.ts";
import { formatGrains, type MarketInfo } from "../../../client/catalog.ts";
import * as changes from "../../../command/sdk/venue_changes.ts";
import { encodeFeeLevels, formatFeeLevel } from "../../../types/markets/fee_levels.ts";
import { planListings, quoteAdmissionOf } from "../../../types/markets/listing.ts";
import { marketsRoute } from "../../../types/markets/routes.ts";
import { announcementOf, venueAnnouncementOf } from "../../../types/venue/announcement.ts";
import { venue as venueApi } from "../../../types/venue/venue.ts";
import { findTickObstacle, spotTickInputOf } from "../../venue/client/terms.ts";
import { canChangeTerms } from "../../venue/versions.ts";
import { announcedAdmissionsOf } from "../../venue/wire/description.ts";
import { STATE_WORDS } from "./text.ts";
import type { SpotDetails, SpotMarket } from "./venue_section.ts";

type Difference = changes.Difference;
type Rules = Parameters<typeof planListings>[1];

const NEVER = changes.fixed("no plan changes the parameters of the markets");
const NEW_MARKET = "A new tick or lot ends all orders of the market, and gives it a new number.";
const AFTER_PLAN = changes.later("the plan must activate the markets first");

export const compare: changes.Compare = async ({ venue, module, chain, version }) => {
  const details = module.details as SpotDetails;
  const wanted = details.parameters;
  const present = isActiveVersion(version) ? { ...wanted, ...(await fetchAs(chain, "markets", marketsRoute.response)) } : wanted;
  const { venue: account = wanted.venue, subaccountFee = 0n, orderUnitsMin = 0, bandPpm = 0, feeLevels } = present;
  const pairs = {
    priceBand: [formatPercent(bandPpm), formatPercent(wanted.bandPpm)],
    subaccountFee: [changes.feeAmountText(chain, subaccountFee), changes.feeAmountText(chain, wanted.subaccountFee)],
  } as const;
  const listing = { chain, rules: { orderUnitsMin, feeLevels }, admitted: [...chain.catalog.traded] as Admission[] };
  const listed = compareQuotes(details, listing);
  for (const market of details.markets) listed.push(...(await compareMarket(market, listing)));
  const accounts = [changes.accountText(venue, account), changes.accountText(venue, wanted.venue)] as const;
  const differences = [
    ...(account === wanted.venue ? [] : changes.changedOf("spot", { account: accounts }, await settingAccount(chain, wanted.venue))),
    ...changes.changedOf("spot", { fees: [tiersText(feeLevels), tiersText(wanted.feeLevels)] }, settingFees(chain, wanted.feeLevels)),
    ...changes.changedOf("spot", pairs, NEVER),
    ...listed.map((each) => (isActiveVersion(version) ? each : { ...each, remedy: AFTER_PLAN })),
    ...(await closedOf(details, chain)),
  ];
  // UP11: a plan that upgrades the markets repeats the chain's parameters.
  const planned = { venue: account, subaccountFee: `${subaccountFee}`, orderUnitsMin, bandPpm, feeLevels };
  return { differences, planned: version < module.api.version ? planned : undefined };
};

interface Listing {
  readonly chain: changes.RunningChain;
  readonly rules: Rules;
  /** Those of the chain, and those that the commands so far announce. */
  readonly admitted: Admission[];
}

const tiersText = (levels: readonly FeeLevel[]): string =>
  `[${levels.map(({ fromUnits, takerPpm, makerPpm }) => `from ${fromUnits}: ${formatPercent(takerPpm)} and ${formatPercent(makerPpm)}`).join(", ")}]`;

const admissionOf = ({ asset, grainDigits, unit }: Admission) => venueAnnouncementOf({ type: "assetAdmit", asset, grainDigits, unit });

/** The file is valid by itself, and may still not fit what the chain has fixed. */
function unlessFixed(remedyOf: () => changes.Remedy): changes.Remedy {
  try {
    return remedyOf();
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return changes.fixed(error.message);
  }
}

function compareQuotes({ quotes }: SpotDetails, { chain, rules, admitted }: Listing): Difference[] {
  return quotes.flatMap((quote): Difference[] => {
    const { asset, symbol, minimum } = quote;
    const present = chain.catalog.traded.find((each) => each.asset === asset);
    if (present !== undefined) {
      const pair = [formatGrains(present, BigInt(present.unit) * BigInt(rules.orderUnitsMin)), minimum] as const;
      return changes.changedOf("spot.minimumOrders", { [symbol]: pair }, changes.fixed("it was fixed when the markets admitted the asset"));
    }
    const remedy = unlessFixed(() => {
      const admission = quoteAdmissionOf(quote, minimum, rules);
      admitted.push(admission);
      return changes.announcing(["venue", "announce", "asset", symbol, "--minimum", minimum], admissionOf(admission));
    });
    return [{ sign: "+", key: `spot.minimumOrders.${symbol}`, text: minimum, remedy }];
  });
}

const isOf = ({ base, quote }: Pick<SpotMarket, "base" | "quote">, market: MarketInfo): boolean =>
  market.isContract !== true && market.base.asset === base.asset && market.quote.asset === quote.asset;

async function compareMarket(wanted: SpotMarket, listing: Listing): Promise<Difference[]> {
  const { symbol, tick, lot } = wanted;
  const key = `spot.markets.${symbol}`;
  const present = listing.chain.catalog.markets.findLast((each) => isOf(wanted, each));
  const why = "to replace the market, take it out of the file, apply that, and then add it again";
  const sizes = present && ({ tick: [trimZeros(present.tickSize), tick], lot: [trimZeros(present.lotSize), lot] } as const);
  const changed = changes.changedOf(key, sizes ?? {}, changes.fixed(why));
  if (present === undefined || (changed.length > 0 && present.state === "cancelsOnly"))
    return [{ sign: "+", key, text: `tick ${tick}, lot ${lot}`, remedy: unlessFixed(() => opening(wanted, listing)) }];
  const { chain } = listing;
  const reopening = reopeningOf(present, key);
  if (changed.length === 0 || !canChangeTerms(changes.versionOf(chain, venueApi))) return [...changed, ...reopening];
  const remedy = reopening.length > 0 ? changes.later("the market must open first") : await settingTick(chain, present, wanted);
  return [...changed.map((each) => ({ ...each, remedy, caution: NEW_MARKET })), ...reopening];
}

async function settingTick(chain: changes.RunningChain, present: MarketInfo, { tick, lot }: SpotMarket): Promise<changes.Remedy> {
  const obstacle = await findTickObstacle(chain.client, present);
  if (obstacle !== undefined) return changes.fixed(obstacle);
  const words = ["venue", "announce", "tick", `${present.market}`, tick, "--lot", lot];
  return unlessFixed(() =>
    changes.announcing(words, announcementOf(venueApi, "setSpotTick", spotTickInputOf(chain.catalog, present, { tick, lot }))),
  );
}

async function settingAccount(chain: changes.RunningChain, account: AccountId): Promise<changes.Remedy> {
  const setting = changes.announcing(["venue", "announce", "fee-account", account], announcementOf(venueApi, "setFeeAccount", { account }));
  const remedy = changes.fromVersion2(chain, venueApi, setting);
  if (remedy !== setting || succeeded(await chain.client.use(venueApi).venue.canTakeFees({ account })).value?.isSo) return remedy;
  return { type: "manual", why: venueApi.errors.badFeeAccount.advice };
}

function settingFees(chain: changes.RunningChain, levels: readonly FeeLevel[]): changes.Remedy {
  const announced = announcementOf(venueApi, "setSpotFees", { tiers: encodeFeeLevels(levels) });
  return changes.fromVersion2(
    chain,
    venueApi,
    changes.announcing(["venue", "announce", "spot-fees", ...levels.map(formatFeeLevel)], announced),
  );
}

function opening(wanted: SpotMarket, { chain, rules, admitted }: Listing): changes.Remedy {
  const { symbol, tick, lot } = wanted;
  const request = { base: wanted.base, quote: wanted.quote, tick, lot };
  const { assets } = planListings([request], rules, admitted);
  admitted.push(...assets);
  // As the command does it: the first admission of an asset counts, whoever has announced it.
  const counting = [...chain.catalog.traded, ...announcedAdmissionsOf(chain.announced), ...admitted].reverse();
  const opened = planListings([request], rules, counting).markets.map((terms) =>
    venueAnnouncementOf({ type: "marketOpen", market: 0, ...terms }),
  );
  return changes.announcing(["venue", "announce", "market", symbol, "--tick", tick, "--lot", lot], ...assets.map(admissionOf), ...opened);
}

export function settingState({ market }: Pick<MarketInfo, "market">, state: "open" | "cancelsOnly"): changes.Remedy {
  const words = ["venue", "announce", "state", `${market}`, STATE_WORDS[state]];
  return changes.announcing(words, venueAnnouncementOf({ type: "marketSet", market, state }));
}

/** A market that stands in the file is meant to be open. */
export function reopeningOf(present: MarketInfo, key: string): Difference[] {
  const caution = "If the guardian or a failed check has halted it, find out why before you open it.";
  const changed = changes.changedOf(key, { state: [STATE_WORDS[present.state], STATE_WORDS.open] }, settingState(present, "open"));
  return changed.map((each) => ({ ...each, caution }));
}

/** A spot market is never deleted. One that takes only cancels counts as closed. */
async function closedOf({ markets }: SpotDetails, chain: changes.RunningChain): Promise<Difference[]> {
  const { catalog } = chain;
  const kept = markets.map((wanted) => catalog.markets.findLast((each) => isOf(wanted, each)));
  // Collateral is still sold in its own market when a second one has taken the symbol.
  const relied: MarketInfo[] = [];
  for (const each of catalog.markets.filter((market) => !kept.includes(market) && markets.some((wanted) => isOf(wanted, market))))
    if (canChangeTerms(changes.versionOf(chain, venueApi)) && (await findTickObstacle(chain.client, each)) !== undefined) relied.push(each);
  return catalog.markets
    .filter((each) => each.isContract !== true && each.state !== "cancelsOnly" && !kept.includes(each) && !relied.includes(each))
    .map((each) => ({
      sign: "-",
      key: `spot.markets.${each.symbol}`,
      text: "becomes cancel-only",
      remedy: settingState(each, "cancelsOnly"),
    }));
}
