/** X64: the SDK sends the guardian's measures with priority. */

import t from "tap";
import { testnetAccount } from "../../../../client/index.ts";
import { FAST, openVenue } from "../../../test/integrations/ccxt/local_venue.ts";
import { oracles } from "../../oracles/client/index.ts";
import { margin } from "../client/index.ts";

t.test("X64: a freeze, a hold and a lower cap are urgent, and succeed on earlier chains too", async (t) => {
  for (const version of [2, 3]) {
    const client = openVenue(t, { revision: version, version, signers: { guardian: testnetAccount(2).id } }).clientOf(2);
    const urgencies = [];
    function send(operations, options) {
      urgencies.push(options.urgent);
      return client.send(operations, options);
    }
    // This node certifies nothing, so the feed's proofs are mocks.
    const table = { prove: async () => ({ ok: true, value: { feed: 1, decimals: 2 } }) };
    const use = (api) => ({ oracles: { ...client.use(api).oracles, numbers: table, terms: table } });
    const [perps, feeds] = [margin.extend({ ...client, send }), oracles.extend({ ...client, send, use })];
    await perps.lowerCap({ market: "BTC-PERP", cap: "1000", ...FAST });
    for (const seconds of [60, 0]) {
      await perps.freezeProfits({ seconds, ...FAST });
      await feeds.hold({ symbol: "BTC/USD", seconds }, FAST);
    }
    t.same(urgencies, [true, true, true, false, false], "ending a freeze or a hold has no priority");
  }
});
