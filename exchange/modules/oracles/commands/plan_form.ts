/** UP13: the reporters and feeds of a plan, as lists. */

import { strict } from "../../../../node/config/named_modules.ts";
import { accountsField, feedSymbol, listField, type PlanForm, percent, requireRange, whole } from "../../../../node/config/plan_values.ts";
import { InputError } from "../../../../types/assets/units.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import type { oracles } from "../api.ts";
import * as limits from "../wire/feeds.ts";

const feed = strict({
  symbol: feedSymbol,
  decimals: whole.max(limits.FEED_DECIMALS_MAX),
  jumpLimit: percent.default(limits.JUMP_PPM_DEFAULT),
});

export const planForm: PlanForm<Values<typeof oracles.parameters.fields>> = {
  fields: {
    reporters: accountsField({ example: ["ACCOUNT1", "ACCOUNT2", "ACCOUNT3", "ACCOUNT4"], max: limits.REPORTERS_MAX }),
    feeds: listField({
      example: [{ symbol: "ETH/USD", decimals: 2, jumpLimit: "5%" }],
      itemOf: () => feed.transform(({ jumpLimit, ...rest }) => ({ ...rest, jumpPpm: jumpLimit })),
      format: limits.formatFeedList,
    }),
  },
  check({ reporters, feeds }, names) {
    for (const { symbol, decimals, jumpPpm } of limits.parseFeedList(feeds)) {
      if (!limits.isFeedSymbol(symbol)) throw new InputError(`the symbol of a feed must be ${limits.FEED_SYMBOL_RULE}, not ${symbol}`);
      requireRange(decimals, { name: `the decimals of ${symbol}`, min: 0, max: limits.FEED_DECIMALS_MAX });
      if (jumpPpm < limits.JUMP_PPM_MIN) throw new InputError(`the jump limit of ${symbol} must be at least 0.1%`);
      const present = names.feeds?.find((each) => each.symbol === symbol)?.decimals ?? decimals;
      if (present !== decimals) throw new InputError(`the feed ${symbol} has ${present} decimals, and they cannot change`);
      if (limits.decodeReporters(reporters) === undefined)
        throw new InputError(`feeds need ${limits.REPORTERS_MIN} to ${limits.REPORTERS_MAX} different accounts in "reporters"`);
    }
  },
  extendNames(values, names) {
    if (names.feeds === undefined) return names;
    const feeds = [...names.feeds];
    for (const { symbol, decimals } of limits.parseFeedList(values.feeds))
      if (!feeds.some((each) => each.symbol === symbol)) feeds.push({ feed: feeds.length + 1, symbol, decimals });
    return { ...names, feeds };
  },
};
