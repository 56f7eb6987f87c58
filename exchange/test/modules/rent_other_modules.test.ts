/** Eviction beside the markets and settlement, which keep some accounts from it. */

import t from "tap";
import { openAccount, registerAsset } from "../../../client/operations.ts";
import { plannedMarketsOf } from "../../../crypto/planned_markets.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { ISSUER } from "../../../modules/rent/sim/chain.ts";
import { ask, evict } from "../../../modules/rent/sim/slots.ts";
import { ANN, BOB, CAT, feeKey, KEEPER, openFixture } from "../../../modules/rent/test/fixture.ts";
import { state as markets } from "../../modules/markets/state/index.ts";
import { PARAMETERS } from "../../modules/markets/test/market_fixture.ts";
import { settlement } from "../../modules/settlement/api.ts";
import { state as settlementState } from "../../modules/settlement/state/index.ts";

const MARKETS = { ...PARAMETERS, venue: BOB };

function fixtureWithMarkets() {
  const switches = { markets: { fromHeight: 1, parameters: MARKETS } };
  const chain = openFixture({ others: [markets, settlementState], switches });
  chain.onBlock = undefined;
  return chain;
}

t.test("CS2: the venue stays also where the configuration has activated the markets", async (t) => {
  const chain = fixtureWithMarkets();
  chain.passDays(180);
  t.equal(chain.send(KEEPER, evict([feeKey(BOB)])), "nothingToEvict");
});

t.test("CS2: an eviction has the work to ask about 512 assets", async (t) => {
  const chain = fixtureWithMarkets();
  const terms = { offerDeposit: 1n, noticeSeconds: 1, allowsShortNotice: true };
  chain.upgrade(ANN, [plannedMarketsOf(MARKETS), plannedModuleOf(settlement, terms)]);
  const keys = Array.from({ length: 512 }, (_, index) => ({ account: CAT, asset: 100 + index }));
  const opening = ({ account, asset }) => chain.sign(ISSUER, [registerAsset({ asset, decimals: 0 }), openAccount({ account, asset })]);
  chain.execute(keys.map(opening));
  chain.passDays(180);
  t.equal(chain.send(KEEPER, evict(keys)), "ok");
  t.equal(ask(chain.ledger, "status", {}).evicted, 512);
});
