/** Two chains on which the periods of trading have begun: one with options, and one with lending and a bridge. */

import { equal } from "node:assert/strict";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { op as bridgeOp, openPair, relay, VOUCHER } from "../../modules/bridges/test/fixture.ts";
import { guards } from "../../modules/guards/api.ts";
import { encodeDailyLimits } from "../../modules/guards/wire/limits.ts";
import { supply } from "../../modules/lending/sim/fixture.ts";
import { activeOf, BTC, DOLLAR, ETH, idOf, op, order, SPOT, slotsOf, USD } from "../../modules/margin/sim/fixture.ts";
import { options } from "../../modules/options/api.ts";
import { OptionsFixture, optionsOp } from "../../modules/options/test/options_fixture.ts";
import { oracles } from "../../modules/oracles/api.ts";
import { announcementOf } from "../../types/venue/announcement.ts";
import { venue } from "../../types/venue/venue.ts";
import { pass } from "./circumstances.ts";

const HOUR_SECONDS = 3_600;

export function openOptionsChain({ revision, beside }) {
  const chain = new OptionsFixture({ revision, later: beside });
  for (const name of ["alice", "bob", "carol", "dave", "erin"]) chain.open(name, 20_000);
  // The vault and profit come last, because their parties need time.
  const [rest, margin] = [vaultPeriod(chain), marginPeriods(chain)];
  const periods = [guardPeriods, holdPeriod, announcementPeriod].map((each) => each(chain));
  return { chain, periods: Object.assign({}, ...periods, rest, margin) };
}

/** The vault sells puts on ETH, where no position is left afterwards, so that no grace period protects its shareholders. */
function vaultPeriod(chain) {
  chain.upgrade(plannedModuleOf(options, { ...activeOf(chain.ledger, options).parameters, restSeconds: HOUR_SECONDS }));
  const open = optionsOp("openVault", { subaccount: 1, from: 0, perpetual: ETH, tenorDays: 7, grains: 1_100 * DOLLAR });
  chain.must(["alice", { type: "subaccountOpen", subaccount: 1 }, open]);
  chain.must(["bob", optionsOp("joinVault", { subaccount: 0, vault: 1, grains: 9_000 * DOLLAR })]);
  const expiryMs = 1_000 * Math.floor(chain.timeMs / 1_000) + 12_000;
  const terms = { perpetual: ETH, hasFuture: false, kinds: "puts", strikes: [10_100], batchMs: 2_000 };
  const [[first], [next]] = [expiryMs, expiryMs + 6 * 86_400_000].map((each) => chain.list({ ...terms, expiryMs: each }));
  /** A vault sells only in the first half of the time between auctions. */
  function sell(market, price) {
    const sale = () => chain.run([["alice", order("sell", 1_000, price, { subaccount: 1, market })]], 600).codes[0];
    return [1, 2, 3, 4].some(() => sale() === "ok");
  }
  equal(sell(first, 110), true);
  chain.must(["carol", order("buy", 1_000, 110, { market: first })]);
  chain.until(expiryMs + 1_000);
  equal(chain.ask("vault", { vault: 1, owner: idOf("bob") }).rounds, 1);
  const leave = optionsOp("leaveVault", { subaccount: 0, vault: 1, shares: 9_000 * DOLLAR });
  return { "options: a vault's rest": () => !sell(next, 1_000) && chain.send("bob", leave) === "ok" };
}

/** Dave has won 50 USD from Erin. */
function marginPeriods(chain) {
  chain.trade("erin", "dave", 1_000);
  chain.second({ [BTC]: 9_500 });
  return {
    "margin: the marks after an outage": () =>
      chain.send("erin", op("deposit", { asset: USD, grains: DOLLAR })) === "ok" && chain.contract(BTC).mark === 9_500,
    "margin: pending or frozen profit"() {
      const code = chain.send("guardian", op("freezeProfits", { seconds: HOUR_SECONDS }));
      for (let count = 0; count < 4; count++) chain.run([], 20_000);
      return code === "ok" && chain.tables.accounts.get({ owner: idOf("dave"), subaccount: 0 }).paidIn === 20_000 * DOLLAR;
    },
  };
}

/** A thief has Carol's key. It has asked to become her second key, and her subaccount 2 is paused. */
function guardPeriods(chain) {
  const daily = encodeDailyLimits([{ asset: USD, grains: DOLLAR }]);
  const protect = (name) => slotsOf(guards, "protect", { secondKey: idOf(name), safeAccount: idOf(name), daily });
  const pause = slotsOf(guards, "pause", { owner: idOf("carol"), subaccount: 2, reason: "" });
  const funds = { type: "deposit", subaccount: 2, asset: USD, grains: 1_000 * DOLLAR };
  chain.must(["carol", { type: "subaccountOpen", subaccount: 2 }, funds], ["carol", protect("bob"), protect("dave"), pause]);
  return {
    "guards: a pause": () =>
      chain.send("carol", order("buy", 100, 10_000, { subaccount: 2, market: SPOT })) === "subaccountPaused" &&
      chain.send("bob", pause) === "ok",
    "guards: a change of protection": () => chain.send("bob", slotsOf(guards, "strikeChange", { owner: idOf("carol") })) === "ok",
  };
}

function holdPeriod(chain) {
  const hold = slotsOf(oracles, "holdFeed", { feed: ETH - SPOT, seconds: 70 });
  chain.must(["guardian", hold]);
  const isHeld = () =>
    activeOf(chain.ledger, oracles)
      .query("doubted", {})
      .output.feeds.some(({ heldSeconds }) => heldSeconds > 0);
  return { "oracles: a hold": () => isHeld() && chain.send("guardian", hold) === "ok" };
}

function announcementPeriod(chain) {
  chain.upgrade(plannedModuleOf(venue, { ...activeOf(chain.ledger, venue).parameters, delayMs: 1_000 * HOUR_SECONDS }));
  chain.must(["venue", slotsOf(venue, "announce", announcementOf(venue, "setFeeAccount", { account: idOf("dave") }))]);
  return { "venue: an announcement": () => chain.send("guardian", slotsOf(venue, "strike", { announcement: 1 })) === "ok" };
}

/** The chain is the peer of a bridge, whose bucket is too small for Alice's transfer. */
export function openBridgeChain({ revision, beside }) {
  const lendingLimits = { staleSecondsMax: 20, writeOffSeconds: 5 };
  const pair = openPair({ size: 100n, home: { revision }, peer: { revision, later: beside, lendingLimits } });
  const { home, peer: chain } = pair;
  chain.upgrade(plannedModuleOf(chain.module.api, { ...chain.module.parameters, holdMs: 30_000 }));
  chain.must(["alice", supply(10_000)]);
  chain.borrow("bob", { lots: 2_000, dollars: 100 });
  home.reach(chain.timeMs);
  equal([pair.send(home, "alice", "alice", 1_000n), relay(home, chain)].join(), "ok,ok");
  const limit = (size) => bridgeOp("limit", { asset: VOUCHER, size, ratePerSecond: 0n });
  chain.must(["venue", limit(10n ** 9n)]);
  const [{ claim }] = chain.read("claimsOf").claims;
  const periods = {
    "bridges: a raise of a limit": () => chain.route(VOUCHER).size === 100n && chain.send("guardian", limit(100n)) === "ok",
    "bridges: a held claim": () =>
      chain.send("alice", bridgeOp("claim", { claim })) === "claimNotDue" && chain.send("guardian", bridgeOp("pause")) === "ok",
    "lending: stale collateral": () =>
      chain.listing.lotValue > 0 && chain.send("bob", op("deposit", { asset: USD, grains: 200 * DOLLAR })) === "ok",
  };
  return { chain, periods, neglect: () => pass(chain, 1, { [ETH]: 0 }) };
}
