/** UP15: compares the section `perpetuals` of a venue file with a chain. */

import { digitsOf, formatPercent, formatUnits, parseDecimal, parseUnits } from "../../../../types/assets/units.ts";
import { isActiveVersion } from "../../../../types/modules/version_numbers.ts";
import { formatGrains, type MarketInfo, type TradedAsset } from "../../../client/catalog.ts";
import { REOPENING_BATCH_MS } from "../../../client/markets/venue.ts";
import * as changes from "../../../command/sdk/venue_changes.ts";
import { announcementOf, venueAnnouncementOf, venueOperationOf } from "../../../types/venue/announcement.ts";
import { reopeningOf, settingState } from "../../markets/commands/venue_changes.ts";
import { oracles } from "../../oracles/api.ts";
import { contractsOf, feedsOf } from "../../oracles/commands/venue_changes.ts";
import { margin } from "../api.ts";
import { settingTick, settling } from "./delisting_changes.ts";
import { awaitingUpgrade, compareMargin } from "./segregation_changes.ts";
import { compareTiers } from "./tier_changes.ts";
import type { PerpetualsDetails } from "./venue_section.ts";

type Wanted = PerpetualsDetails["contracts"][number] & PerpetualsDetails["fees"];
type Present = Awaited<ReturnType<typeof contractsOf>>[number];
type Feed = Awaited<ReturnType<typeof feedsOf>>[number];
type Terms = Pick<Wanted, "initialPpm" | "capUnits" | "takerPpm" | "makerPpm" | "rebatePpm">;

const REPLACE = changes.fixed("to replace the contract, take it out of the file, apply that, and then add it again");
const NEW_MARKET = "A new tick ends all orders of the contract, and gives it a new market number.";
const JUMP_FIRST = changes.later("the jump limit of its feed must fall first");
const BOOK_FIRST = "Due stops and liquidations trade when it opens, so its makers must be back by then.";

export const compare: changes.Compare = async ({ module, chain, version }) => {
  const details = module.details as PerpetualsDetails;
  const { contracts, settlements, defaultLots, fees, tiers } = details;
  const [present, feeds] = await Promise.all([contractsOf(chain), feedsOf(chain)]);
  const isOf = (wanted: Pick<Wanted, "feed" | "asset">, each: Present): boolean =>
    each.symbol === wanted.feed && each.asset === wanted.asset;
  const planned: object[] = [];
  const listed = contracts.flatMap((contract): changes.Difference[] => {
    const wanted = { ...contract, ...fees };
    const { feed: symbol, asset, lot, tick, initialPpm, capUnits, isIsolated } = wanted;
    const key = `perpetuals.contracts.${symbol}`;
    const feed = feeds.find((each) => each.symbol === symbol);
    const quote = chain.catalog.traded.find((each) => each.asset === asset);
    const own = present.findLast((each) => isOf(wanted, each));
    if (own !== undefined)
      return compareContract(defaultLots.includes(symbol) ? withPresentLot(wanted, own, chain) : wanted, { own, chain, feed, key });
    const initialMargin = formatPercent(initialPpm);
    const added = (remedy: changes.Remedy) => [
      {
        sign: "+" as const,
        key,
        text: `tick ${tick}, lot ${lot}, initial margin ${initialMargin}${isIsolated ? ", isolated" : ""}`,
        remedy,
      },
    ];
    if (quote === undefined) return added(changes.later("the markets must admit its asset first"));
    if (feed === undefined && isActiveVersion(changes.versionOf(chain, oracles))) return added(changes.later("its feed must open first"));
    if (feed !== undefined && feed.jumpPpm > initialPpm) return added(JUMP_FIRST);
    if (isActiveVersion(version) && feed !== undefined)
      return added((isIsolated ? awaitingUpgrade(chain, 0) : undefined) ?? opening(wanted, { feed, quote }));
    planned.push({
      feed: symbol,
      quote: quote.isNamed ? quote.symbol : asset,
      lot,
      tick,
      initialMargin,
      capUnits,
      ...(isIsolated && { isolated: true }),
    });
    return added(changes.BY_PLAN);
  });
  const removed = present
    .filter((each) => !contracts.some((wanted) => isOf(wanted, each)))
    .map((each) => removalOf(each, marketOf(chain, each), settlements.get(each.symbol)));
  const [taker, maker, rebate] = [fees.takerPpm, fees.makerPpm, fees.rebatePpm].map(formatPercent);
  const kind = details.margin === "segregated" && { margin: details.margin };
  return {
    differences: [
      ...(isActiveVersion(version) ? await compareMargin(chain, details) : []),
      ...listed,
      ...removed,
      ...(await compareTiers(chain, tiers)),
    ],
    planned: isActiveVersion(version) ? undefined : { contracts: planned, taker, maker, rebate, ...kind },
  };
};

const marketOf = ({ catalog }: changes.RunningChain, { market }: Present): MarketInfo | undefined =>
  catalog.markets.find((each) => each.market === market);

const termsOf = ({ initialPpm, capUnits, takerPpm, makerPpm, rebatePpm }: Terms): Terms => ({
  initialPpm,
  capUnits,
  takerPpm,
  makerPpm,
  rebatePpm,
});

const textsOf = (terms: Terms, quote: TradedAsset) => ({
  initialMargin: formatPercent(terms.initialPpm),
  openInterestCap: formatGrains(quote, BigInt(terms.capUnits) * BigInt(quote.unit)),
  takerFee: formatPercent(terms.takerPpm),
  makerFee: formatPercent(terms.makerPpm - terms.rebatePpm),
});

function flagsOf(terms: Terms, quote: TradedAsset): readonly string[] {
  const { initialMargin, openInterestCap, takerFee, makerFee } = textsOf(terms, quote);
  return ["--initial-rate", initialMargin, "--cap", openInterestCap, "--taker-fee", takerFee, `--maker-fee=${makerFee}`];
}

function opening(wanted: Wanted, { feed, quote }: { readonly feed: Feed; readonly quote: TradedAsset }): changes.Remedy {
  if (digitsOf(parseDecimal(wanted.tick, "the tick")) > feed.decimals) return changes.fixed(`its feed has only ${feed.decimals} decimals`);
  const sizeDecimals = digitsOf(parseDecimal(wanted.lot, "the lot"));
  const steps = { lot: Number(parseUnits(wanted.lot, sizeDecimals)), tick: Number(parseUnits(wanted.tick, feed.decimals)) };
  const input = { feed: feed.feed, asset: quote.asset, sizeDecimals, ...steps, ...termsOf(wanted) };
  const asset = quote.isNamed ? quote.symbol : `${quote.asset}`;
  const words = [
    "perp",
    "contract",
    "open",
    feed.symbol,
    "--asset",
    asset,
    "--tick",
    wanted.tick,
    "--lot",
    wanted.lot,
    ...flagsOf(wanted, quote),
    ...(wanted.isIsolated ? ["--isolated"] : []),
  ];
  return changes.announcing(words, announcementOf(margin, wanted.isIsolated ? "openIsolatedContract" : "openContract", input));
}

/** VF36: the default lot follows the feed's decimals, but new decimals must not change a lot, which can never shrink again. */
function withPresentLot(wanted: Wanted, own: Present, chain: changes.RunningChain): Wanted {
  const kept = { ...wanted, lot: formatUnits(own.lot, own.sizeDecimals) };
  const market = marketOf(chain, own);
  if (market === undefined || formatUnits(own.tick, own.feedDecimals) === wanted.tick) return kept;
  return settingTick(chain, { market, stored: own }, { ...kept, feedDecimals: own.feedDecimals }).type === "fixed" ? wanted : kept;
}

function compareContract(
  wanted: Wanted,
  {
    own,
    chain,
    feed,
    key,
  }: { readonly own: Present; readonly chain: changes.RunningChain; readonly feed: Feed | undefined; readonly key: string },
): changes.Difference[] {
  const market = marketOf(chain, own);
  if (market === undefined || own.status === "settling")
    return [{ sign: "+", key, text: "a new contract", remedy: changes.later("the present one must be settled first") }];
  const sizes = {
    tick: [formatUnits(own.tick, own.feedDecimals), wanted.tick],
    lot: [formatUnits(own.lot, own.sizeDecimals), wanted.lot],
  } as const;
  const before = textsOf(own, market.quote);
  const after = textsOf(wanted, market.quote);
  const pairs = Object.fromEntries(
    Object.entries(before).map(([name, text]) => [name, [text, after[name as keyof typeof after]] as const]),
  );
  const words = ["perp", "contract", "set", `${own.market}`, ...flagsOf(wanted, market.quote)];
  const setting = changes.announcing(words, announcementOf(margin, "setTerms", { market: own.market, ...termsOf(wanted) }));
  const caution = wanted.capUnits > own.capUnits ? changes.RAISED_CAP : undefined;
  const others = [
    ...changes.changedOf(key, pairs, (feed?.jumpPpm ?? 0) > wanted.initialPpm ? JUMP_FIRST : setting).map((each) => ({ ...each, caution })),
    ...reopeningInSteps(chain, market, key),
  ];
  const isolation = changes.changedOf(key, { isolated: [`${own.isIsolated === true}`, `${wanted.isIsolated === true}`] }, REPLACE);
  if (sizes.tick[0] === wanted.tick) return [...changes.changedOf(key, sizes, REPLACE), ...isolation, ...others];
  const ticking = settingTick(chain, { market, stored: own }, { ...wanted, feedDecimals: feed?.decimals ?? 0 });
  // The other announcements name the market's number, which a new tick replaces.
  const remedy = others.length > 0 && ticking.type !== "fixed" ? changes.later("its other changes must run first") : ticking;
  return [...changes.changedOf(key, sizes, remedy).map((each) => ({ ...each, caution: NEW_MARKET })), ...isolation, ...others];
}

/** A halted contract first collects orders for an auction. Behind a reopening that waits already, that step would stop it again. */
function reopeningInSteps(chain: changes.RunningChain, present: MarketInfo, key: string): changes.Difference[] {
  const { market, state } = present;
  const waiting = chain.announced
    .map(venueOperationOf)
    .flatMap((each) => (each?.type === "marketSet" && each.market === market ? each : []));
  const isAnnounced = waiting.some((each) => each.state === "noTakers" && each.batchMs === REOPENING_BATCH_MS);
  const needsBook = state === "cancelsOnly" && (isAnnounced || waiting.every((each) => each.state !== "open"));
  const collecting = changes.announcing(
    ["venue", "announce", "state", `${market}`, "post-only"],
    venueAnnouncementOf({ type: "marketSet", market, state: "noTakers", batchMs: REOPENING_BATCH_MS }),
  );
  return reopeningOf(present, key).map((each) => ({
    ...each,
    ...(needsBook && { text: "cancel-only -> post-only, and then open", remedy: collecting }),
    caution: `${each.caution} ${BOOK_FIRST}`,
  }));
}

/** A contract is halted, and then settled. */
function removalOf(own: Present, market: MarketInfo | undefined, price: string | undefined): changes.Difference {
  const key = `perpetuals.contracts.${own.symbol}`;
  if (own.status === "settling")
    return { sign: "-", key, text: "is being settled", remedy: { type: "underWay", why: "its positions are being closed" } };
  const caution = `Settling closes all positions in it at ${price ?? "the last mark"}. Afterwards, "perp contract withdraw-fund" takes out its fund.`;
  if (market?.state !== "cancelsOnly")
    return { sign: "-", key, text: "becomes cancel-only, and is then settled", remedy: settingState(own, "cancelsOnly"), caution };
  const remedy = settling({ market, stored: own }, price);
  return { sign: "-", key, text: "is settled", remedy, caution };
}
