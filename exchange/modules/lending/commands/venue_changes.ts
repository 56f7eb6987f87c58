/** UP15: compares the collateral of a venue file with a chain. A later plan leaves listed collateral as it is, so the venue changes it. */

import { succeeded } from "../../../../command/sdk/client.ts";
import { formatPercent } from "../../../../types/assets/units.ts";
import { isActiveVersion } from "../../../../types/modules/version_numbers.ts";
import { formatGrains } from "../../../client/catalog.ts";
import * as changes from "../../../command/sdk/venue_changes.ts";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { lending } from "../api.ts";
import { parseCollateralList } from "../wire/terms.ts";

type Terms = Readonly<Record<"market" | "feed" | "haircutPpm" | "capUnits", number>> & { readonly symbol?: string };

export const compare: changes.Compare = async (context) => {
  const { module, chain, version } = context;
  const own = changes.compareParameters(context, { ignored: ["collateral"] });
  if (!isActiveVersion(version)) return own;
  const present: readonly Terms[] = succeeded(await chain.client.use(lending).lending.collateral({})).value?.assets ?? [];
  const wanted = parseCollateralList(lending.parameters.decode(module.planned.parameters, 0)?.collateral ?? "");
  const listed = wanted.flatMap(({ feed, ...rest }): changes.Difference[] => {
    const terms = { ...rest, feed: chain.names.feeds?.find(({ symbol }) => symbol === feed)?.feed ?? 0 };
    const after = describe(chain, terms);
    const remedy = terms.feed === 0 ? changes.later(`the feed ${feed} must open first`) : after.remedy;
    const found = present.find(({ market }) => market === terms.market);
    if (found === undefined) return [{ sign: "+", key: after.key, text: `haircut ${after.haircut}, cap ${after.cap}`, remedy }];
    const before = describe(chain, found);
    if (before.feed !== feed)
      return changes.changedOf(after.key, { feed: [before.feed, feed] }, changes.fixed("collateral keeps its feed"));
    const caution = terms.capUnits > found.capUnits ? changes.RAISED_CAP : undefined;
    const pairs = {
      feed: [`number ${found.feed}`, `number ${terms.feed}`],
      haircut: [before.haircut, after.haircut],
      cap: [before.cap, after.cap],
    } as const;
    return changes.changedOf(after.key, pairs, remedy).map((each) => ({ ...each, caution }));
  });
  const removed = present
    .filter(({ market, capUnits }) => capUnits > 0 && !wanted.some((each) => each.market === market))
    .map((terms) => describe(chain, { ...terms, capUnits: 0 }))
    .map(({ key, remedy }) => ({ sign: "-" as const, key, text: "its cap becomes 0", remedy }));
  return { differences: [...own.differences, ...listed, ...removed], planned: own.planned && { ...own.planned, collateral: [] } };
};

function describe({ catalog, names }: changes.RunningChain, { market, feed: number, haircutPpm, capUnits, symbol }: Terms) {
  const spot = catalog.markets.find((each) => each.market === market);
  const feed = symbol ?? names.feeds?.find((each) => each.feed === number)?.symbol ?? "";
  const haircut = formatPercent(haircutPpm);
  const cap = spot === undefined ? `${capUnits}` : formatGrains(spot.quote, BigInt(capUnits) * BigInt(spot.quote.unit));
  const words = ["lend", "collateral", "set", `${market}`, "--feed", feed, "--haircut", haircut, "--cap", cap];
  const remedy = changes.announcing(words, announcementOf(lending, "setCollateral", { market, feed: number, haircutPpm, capUnits }));
  return { key: `modules.lending.collateral.${spot?.symbol ?? market}`, feed, haircut, cap, remedy };
}
