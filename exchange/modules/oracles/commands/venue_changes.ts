/** UP15: compares the section `feeds` of a venue file with a chain. */

import { succeeded } from "../../../../command/sdk/client.ts";
import { formatPercent } from "../../../../types/assets/units.ts";
import { isActiveVersion } from "../../../../types/modules/version_numbers.ts";
import * as changes from "../../../command/sdk/venue_changes.ts";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { KeyError } from "../../../venue_file/mistakes.ts";
import type { VenueModule } from "../../../venue_file/venue.ts";
import { margin } from "../../margin/api.ts";
import { oracles } from "../api.ts";
import { hasFixedDecimals } from "../versions.ts";
import { canShiftPrice, encodeReporters } from "../wire/feeds.ts";
import type { FeedsDetails } from "./venue_section.ts";

export async function feedsOf(chain: changes.RunningChain) {
  return isActiveVersion(changes.versionOf(chain, oracles))
    ? (succeeded(await chain.client.use(oracles).oracles.feeds({})).value?.feeds ?? [])
    : [];
}

export async function contractsOf(chain: changes.RunningChain) {
  if (!isActiveVersion(changes.versionOf(chain, margin))) return [];
  return succeeded(await chain.client.use(margin).margin.contracts({})).value?.contracts ?? [];
}

export const compare: changes.Compare = async ({ venue, module, chain, version }) => {
  const { feeds, reporters: named } = module.details as FeedsDetails;
  const reporters = named.map(({ id }) => id);
  const [present, contracts] = await Promise.all([feedsOf(chain), contractsOf(chain)]);
  const listed = feeds.flatMap(({ symbol, decimals, jumpPpm }): changes.Difference[] => {
    const [key, jumpLimit] = [`feeds.prices.${symbol}`, formatPercent(jumpPpm)];
    const feed = present.find((each) => each.symbol === symbol);
    const terms = { symbol, decimals: feed?.decimals ?? decimals, jumpPpm, reporters: encodeReporters(reporters) };
    const words = ["feed", "set", symbol, "--decimals", `${terms.decimals}`, "--jump-limit", jumpLimit, "--reporters", reporters.join(",")];
    const setting = isActiveVersion(version) ? changes.announcing(words, announcementOf(oracles, "setFeed", terms)) : changes.BY_PLAN;
    if (feed === undefined) return [{ sign: "+", key, text: `${decimals} decimals, jump limit ${jumpLimit}`, remedy: setting }];
    const isAbove = contracts.some((each) => each.symbol === symbol && each.initialPpm < jumpPpm);
    const pairs = {
      jumpLimit: [formatPercent(feed.jumpPpm), jumpLimit],
      reporters: [feed.reporters.map(({ reporter }) => reporter), reporters].map((ids) => changes.accountsText(venue, ids)) as [
        string,
        string,
      ],
    } as const;
    const changed = changes.changedOf(key, pairs, isAbove ? changes.later("the initial margin of its contracts must rise first") : setting);
    // An announced `setFeed` names the present decimals, and would fail after their change.
    const shifting = changed.length > 0 ? changes.later("its other changes must run first") : settingDecimals(feed, { decimals, version });
    return [...changes.changedOf(key, { decimals: [`${feed.decimals}`, `${decimals}`] }, shifting), ...changed];
  });
  const removed: changes.Difference[] = [];
  for (const other of present.filter(({ symbol }) => !feeds.some((each) => each.symbol === symbol)))
    removed.push({ sign: "-", key: `feeds.prices.${other.symbol}`, text: `feed ${other.feed}`, remedy: await removing(chain, other) });
  const planned = {
    reporters,
    feeds: feeds.map(({ symbol, decimals, jumpPpm }) => ({ symbol, decimals, jumpLimit: formatPercent(jumpPpm) })),
  };
  const comparison = { differences: [...listed, ...removed], planned: isActiveVersion(version) ? undefined : planned };
  const needed = removed.find(({ remedy }) => remedy.type === "later");
  if (needed === undefined) return { ...comparison, ...reportersOn(present, module) };
  return { ...comparison, whyFilesWait: `${needed.key} still needs its sources; put it back to change the others now` };
};

/** VF32: a reporter of release 0.5.0 does not start with a feed that the chain lacks, so its files name only the open ones. */
function reportersOn(
  open: readonly { readonly symbol: string }[],
  { details, programs }: VenueModule,
): Pick<changes.Comparison, "programs" | "whyFilesWait"> {
  try {
    const files = (details as FeedsDetails).filesOf(open.map(({ symbol }) => symbol));
    return { programs: programs?.map((program) => ({ ...program, files })) };
  } catch (error) {
    if (!(error instanceof KeyError)) throw error;
    return { whyFilesWait: "the feed that converts their prices must open first" };
  }
}

async function removing(chain: changes.RunningChain, { feed, symbol }: { readonly feed: number; readonly symbol: string }) {
  const removal = changes.announcing(["feed", "remove", symbol], announcementOf(oracles, "removeFeed", { symbol }));
  const remedy = changes.fromVersion2(chain, oracles, removal);
  const isInUse = remedy === removal && succeeded(await chain.client.use(oracles).oracles.isInUse({ feed })).value?.isSo;
  return isInUse ? changes.later("a contract, collateral or a hidden pool still uses it") : remedy;
}

function settingDecimals(
  { symbol, price, decimals: before }: Awaited<ReturnType<typeof feedsOf>>[number],
  { decimals, version }: Readonly<Record<"decimals" | "version", number>>,
): changes.Remedy {
  if (hasFixedDecimals(version)) return changes.fixed('a feed keeps its decimals until "upgrade plan --latest" has raised the oracles');
  if (!canShiftPrice(price, decimals - before)) return changes.fixed("its index would have fewer than 6 digits, or 2^48 steps");
  return changes.announcing(["feed", "decimals", symbol, `${decimals}`], announcementOf(oracles, "setDecimals", { symbol, decimals }));
}
