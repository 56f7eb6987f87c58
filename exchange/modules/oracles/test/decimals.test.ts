/** A change of decimals (X276) and the removal of a feed (X334), in the module and in its model. */

import t from "tap";
import { model } from "../sim/model.ts";
import { state } from "../state/index.ts";
import { encodeReporters } from "../wire/feeds.ts";
import { openFeedChain, reporterIds } from "./feed_chain.ts";

const symbol = "BTC/USD";

for (const [name, oracles] of Object.entries({ state, model })) {
  t.test(`X334: in the ${name}, a removed feed takes no reports, others go on, and its symbol can start afresh`, async (t) => {
    const { chain, report, index, second } = openFeedChain({ oracles, feeds: "BTC/USD:2,ETH/USD:2" });
    const venue = chain.as("venue");
    second([10_000, 10_000, 10_000, 10_000]);
    venue.setDecimals({ symbol, decimals: 4 });
    t.equal(chain.as("0").removeFeed({ symbol }), "notApproved");
    t.same([venue.removeFeed({ symbol }), venue.removeFeed({ symbol })], ["ok", "feedNotFound"]);
    t.equal(venue.setDecimals({ symbol, decimals: 5 }), "badDecimals");
    t.equal(venue.setFeed({ symbol, decimals: 6, jumpPpm: 70_000, reporters: encodeReporters(reporterIds(4)) }), "ok");
    t.same([report(0, 10_000), report(0, 10_000, { feed: 3 })], ["notReporter", "notReporter"]);
    for (const reporter of [0, 1, 2]) report(reporter, 500, { feed: 2 });
    second();
    t.same([index(1), index(3)], [undefined, undefined]);
    t.same(
      chain.queries.feeds({}).feeds.map(({ feed, price }) => `${feed}: ${price}`),
      ["2: 500", "4: 0"],
    );
  });

  t.test(`X276: in the ${name}, all numbers of a symbol follow the same reports and terms`, async (t) => {
    const { chain, report, index, second } = openFeedChain({ oracles });
    const venue = chain.as("venue");
    second([10_000, 10_000, 10_000, 10_000]);
    t.equal(chain.as("0").setDecimals({ symbol, decimals: 4 }), "notApproved");
    for (const change of [{ decimals: 2 }, { decimals: 1 }, { decimals: 13 }, { decimals: 19 }, { symbol: "ETH/USD", decimals: 4 }])
      t.equal(venue.setDecimals({ symbol, ...change }), "badDecimals");
    t.equal(venue.setDecimals({ symbol, decimals: 4 }), "ok");
    t.match(index(2), { status: "valid", price: 1_000_000 });
    report(0, 1_010_050, { feed: 2 });
    second([undefined, 10_100, 10_200, 10_200]);
    t.same([index(1).price, index(2).price], [10_101, 1_010_050]);

    t.equal(venue.setDecimals({ symbol, decimals: 3 }), "ok");
    t.same(
      chain.queries.feeds({}).feeds.map(({ feed, price }) => [feed, price]),
      [[3, 101_005]],
    );
    t.equal(venue.setFeed({ symbol, decimals: 3, jumpPpm: 70_000, reporters: encodeReporters(reporterIds(5).slice(1)) }), "ok");
    t.same(chain.tables.terms.get({ feed: 1 }), { symbol, decimals: 2, jumpPpm: 70_000 });
    t.same([report(0, 10_100), report(4, 10_100)], ["notReporter", "ok"]);
    t.same(
      [4, 5, 6, 7, 8, 9].map((decimals) => venue.setDecimals({ symbol, decimals })),
      ["ok", "ok", "ok", "ok", "ok", "tooManyFeeds"],
    );
  });
}
