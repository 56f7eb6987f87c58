/** A thief puts false money where a repair might not reach it: behind guards, into an insurance fund, or into accounts without a key. */

import t from "tap";
import { query } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { MARKETS_ACCOUNT } from "../../../../types/markets/parameters.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { FEE_ACCOUNT, STORAGE_DEPOSIT_ACCOUNT } from "../../../../types/transactions/transaction.ts";
import { channels } from "../../channels/api.ts";
import { state as channelsState } from "../../channels/state/index.ts";
import { guards } from "../../guards/api.ts";
import { margin } from "../../margin/api.ts";
import { programs } from "../../programs/api.ts";
import { state as programsState } from "../../programs/state/index.ts";
import { rollups } from "../../rollups/api.ts";
import { state as rollupsState } from "../../rollups/state/index.ts";
import { BLANK_STEP } from "../commands/earlier/collection.ts";
import { burnsOf } from "../commands/earlier/unowned.ts";
import { DOLLAR, FEE_ASSET } from "../sim/chain.ts";
import { COIN, COIN_PRICE, COINS, Exchange, FAIR_PRICE, PERPETUAL, SPOT } from "../sim/exchange.ts";
import { CLAWBACK, VENUE } from "../sim/fixture.ts";
import { THIEF } from "../sim/theft_actors.ts";
import { uncoveredOf } from "../wire/books.ts";
import { ANN, BOB, depositOf, fundedFixture } from "./support.ts";

t.setTimeout(240_000);

const MILLION = 1_000_000n * DOLLAR;
const MARGIN_ACCOUNT = moduleAccountOf(margin.id);
const LIMIT_OF_ZERO = slotsOf(guards, "protect", { secondKey: BOB, safeAccount: BOB, daily: new Uint8Array(0) });
const dollars = (units) => Math.round(Number(units) / 1e6);

/** A repair has begun. Of 3,000 false dollars, the thief has 900 in coins and the rest in subaccounts, all behind a daily limit of 0. */
function guardedTheft() {
  const exchange = new Exchange([ANN, BOB, THIEF], { ...CLAWBACK, hasGuards: true });
  exchange.gather(THIEF);
  exchange.transfer(THIEF, BOB, exchange.chain.balanceOf(THIEF) - DOLLAR / 10n);
  exchange.inMarkets(THIEF, { type: "deposit", subaccount: SPOT, asset: COIN, grains: Number(COINS) });
  exchange.mislead([depositOf(THIEF, 3_000n * DOLLAR)]);
  for (const subaccount of [SPOT, PERPETUAL]) exchange.fund(THIEF, subaccount, 1_500n * DOLLAR);
  exchange.trade({ market: SPOT, buyer: THIEF, seller: ANN, size: 900, price: FAIR_PRICE });
  for (const owner of [THIEF, ANN]) exchange.chain.send(owner, LIMIT_OF_ZERO);
  exchange.beginRepair();
  return exchange;
}

t.test("MK79: no daily limit holds a list back, and the limits hold again afterwards", async (t) => {
  const exchange = guardedTheft();
  exchange.apply(exchange.draft({ prices: [COIN_PRICE] }).list);
  const coins = exchange.chain.balanceOf(VENUE, COIN) * COIN_PRICE.value;
  t.same([exchange.state.owed, coins, exchange.cover()].map(dollars), [0, 900, 900]);
  t.equal(exchange.reopen(), "ok");
  t.equal(exchange.inMarkets(ANN, { type: "withdraw", subaccount: SPOT, asset: FEE_ASSET, grains: 1 }), "withdrawalLimit");
});

t.test("CU24, CU25: coins that are not handed over pay no debt, and the debtor's second key cannot rescue them", async (t) => {
  const exchange = guardedTheft();
  const { list } = exchange.draft({ prices: [COIN_PRICE] });
  // The venue has no account for the coins, so their transfer fails.
  t.equal(exchange.apply({ ...list, openings: [], deficitMax: MILLION }), "ok");
  t.equal(dollars(exchange.state.owed), 900);
  const rescue = (owner) => exchange.chain.send(BOB, slotsOf(guards, "rescue", { owner, subaccount: SPOT, asset: COIN, grains: 1 }));
  t.same([THIEF, ANN].map(rescue), ["vetoed", "ok"]);
});

t.test("CU27: false millions in a fund and in accounts without a key are burnt, and the fund keeps its own money", async (t) => {
  const exchange = new Exchange([ANN, THIEF], CLAWBACK);
  const { chain } = exchange;
  const give = (from, amount) => chain.send(from, slotsOf(margin, "giveToFund", { market: PERPETUAL, grains: Number(amount) }));
  give(ANN, 400n * DOLLAR);
  exchange.mislead([depositOf(THIEF, 5n * MILLION)]);
  t.equal(give(THIEF, MILLION), "ok");
  for (const to of [MARGIN_ACCOUNT, MARKETS_ACCOUNT, FEE_ACCOUNT, STORAGE_DEPOSIT_ACCOUNT])
    t.equal(exchange.transfer(THIEF, to, MILLION), "ok");
  exchange.haltMarkets();
  exchange.beginRepair();
  const states = { before: chain.ledgerAt(exchange.state.sinceHeight - 1), now: chain.ledger };
  const unbounded = burnsOf(states, new Map([[MARGIN_ACCOUNT, 9n * MILLION]]), 9n * MILLION);
  t.same(
    unbounded.map(({ amount }) => amount),
    [MILLION, MILLION],
    "neither traders' money nor the fund's earlier equity is in reach",
  );
  const { list, burnt, loss } = exchange.draft();
  exchange.apply(list);
  t.same([dollars(burnt), dollars(loss), uncoveredOf(exchange.state)], [5_000_000, 0, loss]);
  chain.restart();
  const [{ fund }] = query(chain.ledger, margin, "contracts", {}).contracts;
  t.same([fund.equity, fund.floor].map(dollars), [400, 300]);
  exchange.cover();
  exchange.reopen();
  exchange.gather(ANN);
  t.same([exchange.withdraw(ANN, 2_598n * DOLLAR), exchange.relay()], ["ok", ["ok"]]);
  exchange.check();
});

t.test("CU25, MK51: a burn takes nothing from a customer or an empty fund, and the audit notices one beyond a surplus", async (t) => {
  const exchange = new Exchange([ANN], CLAWBACK);
  exchange.mislead([depositOf(THIEF, MILLION)]);
  exchange.beginRepair();
  const [{ fund }] = query(exchange.chain.ledger, margin, "contracts", {}).contracts;
  const apply = (step) => exchange.apply({ ...exchange.draft().list, steps: [{ ...BLANK_STEP, amount: DOLLAR, ...step }] });
  apply({ action: "burn", account: ANN });
  for (const number of [fund.subaccount, 999]) apply({ action: "burnFund", account: MARGIN_ACCOUNT, fund: number });
  t.equal(exchange.state.burnt, 0n);
  t.throws(() => apply({ action: "burn", account: MARGIN_ACCOUNT }), /margin holds .* more than its tables allow/);
});

t.test("CU27: what the venue has covered on this chain forgives no debt in the next list", async (t) => {
  const exchange = new Exchange([ANN], CLAWBACK);
  exchange.deposit(VENUE, 1_000n * DOLLAR);
  exchange.mislead([depositOf(THIEF, 1_001n * DOLLAR)]);
  exchange.inMarkets(THIEF, { type: "subaccountOpen", subaccount: PERPETUAL });
  exchange.fund(THIEF, PERPETUAL, 1_000n * DOLLAR);
  exchange.beginRepair();
  // Only the charge is made, as if the steps that collect it had failed.
  const { list } = exchange.draft();
  exchange.apply({ ...list, steps: list.steps.slice(0, 1) });
  t.equal(exchange.send(VENUE, "cover", { amount: 600n * DOLLAR }), "ok");
  const next = exchange.draft();
  t.same([dollars(next.burnt), exchange.apply(next.list), exchange.send(VENUE, "reclaim", {})], [1_000, "ok", "ok"]);
  t.same([exchange.chain.balanceOf(VENUE), exchange.chain.balanceOf(THIEF)].map(dollars), [1_100, 0]);
  exchange.check();
});

t.test("CU24: a debtor stakes no money on a dispute, and others still can", async (t) => {
  const planned = plannedModuleOf(rollups, { bondMin: DOLLAR, periodMsMin: 60_000, recordFee: 1n, gasFee: 1n });
  const host = plannedModuleOf(programs, { deposit: 1n, byteDeposit: 1n, cellDeposit: 1n, isOpen: true, deployers: new Uint8Array(0) });
  const fixture = fundedFixture({ ...CLAWBACK, states: [programsState, rollupsState], others: [host, planned] });
  fixture.mislead([depositOf(THIEF, MILLION)]);
  fixture.beginRepair();
  const dispute = (account) => fixture.chain.send(account, slotsOf(rollups, "dispute", { rollup: 1, claim: 1, step: 1, root: ANN }));
  t.same([THIEF, ANN].map(dispute), ["vetoed", "claimNotFound"]);
});

t.test("CU27: coins that a thief has bought and put into a channel are at risk, so withdrawals do not reopen on them", async (t) => {
  const others = [plannedModuleOf(channels, { deposit: 50n, periodMsMin: 10_000 })];
  const exchange = new Exchange([ANN, BOB, THIEF], { ...CLAWBACK, states: [channelsState], others });
  const { chain } = exchange;
  exchange.gather(THIEF);
  exchange.transfer(THIEF, BOB, chain.balanceOf(THIEF) - DOLLAR / 10n);
  exchange.mislead([depositOf(THIEF, 1_000n * DOLLAR)]);
  exchange.fund(THIEF, SPOT, 1_000n * DOLLAR);
  t.ok(exchange.trade({ market: SPOT, buyer: THIEF, seller: ANN, size: 900, price: FAIR_PRICE }));
  exchange.gather(THIEF);
  // The client pays the channel's deposit, so the thief has no dollar in it.
  const terms = { provider: THIEF, asset0: FEE_ASSET, asset1: COIN, periodMs: 10_000, clientKey: BOB, providerKey: THIEF };
  t.equal(chain.send(BOB, slotsOf(channels, "channelOpen", { ...terms, amount0: 1n, amount1: 0n })), "ok");
  t.equal(chain.send(THIEF, slotsOf(channels, "channelJoin", { channel: 1, amount0: 0n, amount1: chain.balanceOf(THIEF, COIN) })), "ok");
  exchange.beginRepair();
  const { held, atRisk } = exchange.draft({ prices: [COIN_PRICE] });
  t.same([held, atRisk].map(dollars), [900, 900]);
  t.throws(() => exchange.draft({ prices: [COIN_PRICE], deficitAllowed: held }), /cover the rest/);
});
