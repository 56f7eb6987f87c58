/** The account's state while a perpetual gets a new tick, against a node in this process. */

import t from "tap";
import { findTradedAsset } from "../../../client/catalog.ts";
import { clearinghouseState } from "../../../integrations/hyperliquid/account_info.ts";
import { chainOf } from "../../../integrations/hyperliquid/chain.ts";
import { Leverages } from "../../../integrations/hyperliquid/leverage.ts";
import { Listing } from "../../../integrations/hyperliquid/listing.ts";
import { openStore } from "../../../integrations/hyperliquid/store.ts";
import { BTC, op } from "../../../modules/margin/test/margin_fixture.ts";
import { FAST, openVenue } from "../ccxt/local_venue.ts";

t.setTimeout(120_000);

for (const settledMax of [1, 100])
  t.test(`HG5: a position keeps its coin in each block of a move of ${settledMax} accounts a block`, async (t) => {
    const { fixture, clientOf } = openVenue(t, { revision: 2, version: 2, limits: { settledMax } });
    const [trader, maker] = [1, 2].map(clientOf);
    for (const each of [trader, maker]) await each.margin.deposit({ amount: "1000", ...FAST });
    const order = { market: "BTC-PERP", size: "2", price: "99.99", sealed: false, ...FAST };
    await trader.margin.buy(order);
    await maker.margin.sell(order);
    const store = openStore(t.testdir(), {});
    t.teardown(() => store.close());
    const listing = new Listing(store, findTradedAsset(await trader.read((rpc) => rpc.catalog()), "USD"));
    const chain = chainOf(trader, { owner: trader.account, subaccounts: { spot: 0, perp: 1 }, listing, store });
    const context = { chain, listing, leverages: new Leverages(store, listing) };
    const read = async () => (await clearinghouseState(context)).assetPositions;
    const expected = [{ position: { coin: "BTC", szi: "2.0", entryPx: "99.99" } }];
    t.hasStrict(await read(), expected);
    fixture.must(["venue", op("setTick", { market: BTC, tick: 5, priceDecimals: 2, lot: 1, sizeDecimals: 2 })]);
    for (let block = 0; block < 4; block++) {
      fixture.run();
      t.hasStrict(await read(), expected);
    }
  });
