/** A ledger with the markets and settlement. After every block the model checks it, and a twin that was restored from a snapshot before
 *  that block must reach the same root. */

import { strict as assert } from "node:assert";
import { postedOf } from "../../../../chaos/modules/posted.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { pairHasher } from "../../../../chaos/workload/pair_hasher.ts";
import { openAccount, registerAsset, transfer } from "../../../../client/operations.ts";
import { createLedger } from "../../../../ledger/ledger.ts";
import { openModuleChain } from "../../../../ledger/modules/test_chain.ts";
import { revisionStateOf } from "../../../../modules/revision/state/index.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { admitAsset, openMarket, openSubaccount } from "../../../client/market_operations.ts";
import { planListings } from "../../../types/markets/listing.ts";
import { marketsOf, state as marketsState } from "../../markets/state/index.ts";
import { settlement } from "../api.ts";
import { SETTLEMENT_LIMITS } from "../limits.ts";
import { createTestOracle, eventsOf } from "../sim/test_oracle.ts";
import { settlementWithLimits } from "../state/index.ts";

export const [FEE, ACME, USD] = [1, 2, 3];
export const DEPOSIT = 7n;
export const NOTICE_MS = 86_400_000;
export const PARAMETERS = { offerDeposit: DEPOSIT, noticeSeconds: NOTICE_MS / 1_000, allowsShortNotice: false };
export const PEOPLE = ["ann", "bob", "cat", "dan"];
export const CASH = 10n ** 9n;

/** The issuer has given each of PEOPLE 1,000 ACME and CASH. A scaled base unit of USD is 10 units, and a lot of ACME 1.
 *  ACME is listed as `spot market open` does it. */
export function openFixture({ limits = {}, earlier = [], hasTwin = false, parameters = {}, revision = LATEST_REVISION } = {}) {
  const state = settlementWithLimits({ ...SETTLEMENT_LIMITS, ...limits });
  const revised = revision === 0 ? [] : [{ state: revisionStateOf(revision) }];
  const modules = [{ state: marketsState }, ...revised, ...earlier, { state, parameters: { ...PARAMETERS, ...parameters } }];
  const chain = openModuleChain(modules, { hasher: pairHasher, revision });
  const { ledger, account } = chain;
  const testOracle = createTestOracle({ ledger, feeAsset: FEE }, ["venue", "issuer", ...PEOPLE].map(account));
  const fixture = { chain, account, events: [], isModelled: true };
  const execute = ledger.execute;
  const twin = hasTwin
    ? createLedger({ genesis: chain.genesis, chainId: ledger.chainId, modules: modules.map((each) => each.state), hasher: pairHasher })
    : undefined;
  ledger.execute = (block) => {
    if (twin !== undefined && ledger.height > 0) assert.ok(twin.restore(ledger.snapshot()));
    const result = execute(block);
    twin?.execute(block);
    assert.equal(twin?.root ?? ledger.root, ledger.root);
    if (fixture.isModelled) assert.equal(testOracle.follow(block, result), undefined);
    fixture.events.push(...eventsOf(result.moduleEvents));
    return result;
  };
  const must = (name, ...operations) => {
    for (const operation of operations) assert.equal(chain.send(name, [operation]), "ok");
  };
  must("issuer", registerAsset({ asset: ACME, decimals: 0 }), registerAsset({ asset: USD, decimals: 0 }));
  const cash = { asset: USD, grainDigits: 1, unit: 1 };
  const request = { base: { asset: ACME, symbol: "ACME", decimals: 0 }, quote: { asset: USD, symbol: "USD", decimals: 0 } };
  const { assets, markets } = planListings([{ ...request, lot: "1", tick: "10" }], { feeLevels: [], orderUnitsMin: 1 }, [cash]);
  must("venue", ...[...assets, cash].map(admitAsset), openMarket({ market: 1, ...markets[0] }));
  for (const name of PEOPLE) {
    const to = account(name);
    const gifts = [transfer({ to, asset: ACME, amount: 1_000n }), transfer({ to, asset: USD, amount: CASH })];
    chain.send("issuer", [...[ACME, USD].map((asset) => openAccount({ account: to, asset })), ...gifts]);
    must(name, openSubaccount());
  }
  return Object.assign(fixture, {
    must,
    slots: (name, input) => slotsOf(settlement, name, input),
    markets: () => marketsOf(ledger),
    has: (name, asset) => postedOf(ledger, account(name), asset),
    holds: (name, asset) => marketsOf(ledger).holding({ owner: account(name), number: 0, asset })?.free ?? 0,
    offer: (maker, taker, legs, validMs = 1_000) =>
      chain.as(maker).offer({ ...legs, taker: account(taker), expiryMs: chain.timeMs + validMs }),
    /** `chain.advance(NOTICE_MS)` then takes the record. */
    announce: (amount, changes = {}, sender = "issuer") =>
      chain
        .as(sender)
        .dividend({ asset: ACME, payAsset: USD, amount, recordMs: chain.timeMs + 1 + NOTICE_MS, isPartial: false, ...changes }),
    payOut() {
      for (let left = 100; chain.tables.payouts.count > 0; left--) {
        assert.ok(left > 0, "a payout ends");
        chain.advance(1);
      }
    },
    paidTo: (name) =>
      fixture.events.filter((each) => each.name === "dividendPaid" && each.account === account(name)).map(({ amount }) => amount),
  });
}
