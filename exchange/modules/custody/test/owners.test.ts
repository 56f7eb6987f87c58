/** CU71: money that a module locks counts for whoever has paid it. Cold money is in wind_down.test.ts. */

import t from "tap";
import { pend } from "../../../../client/operations.ts";
import { openModuleChain } from "../../../../ledger/modules/test_chain.ts";
import { builderFixture, register } from "../../../../modules/builders/test/builder_fixture.ts";
import { MemberChain, idOf as memberOf } from "../../../../modules/members/test/member_chain.ts";
import { BOB, FEE_ASSET as BOND_ASSET } from "../../../../test/ledger/ledger_fixture.ts";
import { revision } from "../../../../types/modules/revision.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { MEMBER_BOND_ACCOUNT } from "../../../../types/transactions/transaction.ts";
import { TERMS as CHANNEL, openLedger, RECORD_DEPOSIT } from "../../channels/sim/ledger_chain.ts";
import { LendingFixture, supply } from "../../lending/sim/fixture.ts";
import { BTC, DOLLAR, idOf, MarginFixture, op } from "../../margin/sim/fixture.ts";
import { steps } from "../../programs/sim/script.ts";
import { PARAMETERS, ProgramsFixture, SCRIPT } from "../../programs/test/fixture.ts";
import { TERMS as ROLLUP, ASSET as ROLLUP_ASSET, Fixture as RollupFixture } from "../../rollups/test/fixture.ts";
import { ACME, DEPOSIT, openFixture, USD } from "../../settlement/test/fixture.ts";
import { state as statements } from "../../statements/state/index.ts";
import { windDownOf } from "../client/claims.ts";
import { exposedAccountsOf } from "../commands/earlier/exposure.ts";
import { Amounts, sumOf } from "../commands/wind_down/amounts.ts";
import { holdingsOf } from "../commands/wind_down/holdings.ts";
import { keylessClaimsOf } from "../commands/wind_down/keyless.ts";
import { caveatsOf, describeCaveats } from "../commands/wind_down/report.ts";
import { FEE_ASSET } from "../sim/chain.ts";
import { isReserved } from "../wire/books.ts";
import { ANN, fundedFixture } from "./support.ts";

/** What a wind-down gives each account beyond its balance. */
function lockedOf(ledger, accounts, asset = FEE_ASSET) {
  const holdings = holdingsOf(ledger, asset);
  return accounts.map((account) => (holdings.get(account) ?? 0n) - (ledger.query("account", { account, asset }).record?.available ?? 0n));
}

t.test("CU27, CU71: a builder's bond is its own, and not its fee recipient's, and its bids put it at risk", async (t) => {
  const { ledger } = builderFixture();
  t.same(lockedOf(ledger, [BOB], BOND_ASSET), [register().amount]);
  t.same([...exposedAccountsOf(ledger, BOND_ASSET)], [BOB]);
});

t.test("CU71: a member's bond is its owner's, also while it unbonds", async (t) => {
  const chain = new MemberChain({ bondMin: 1_000n });
  t.same([chain.ask(1, { type: "bond", amount: 700n }), chain.ask(1, { type: "unbond", amount: 200n })], ["ok", "ok"]);
  t.same(lockedOf(chain.ledger, [memberOf(1), memberOf(2), MEMBER_BOND_ACCOUNT], BOND_ASSET), [1_700n, 1_000n, -5_700n]);
});

t.test("CU27, CU71: each party of a channel has its own shares, which are at risk", async (t) => {
  const chain = openLedger();
  const parties = ["client", "provider"].map(chain.account);
  const keys = { clientKey: "1".repeat(64), providerKey: "2".repeat(64) };
  t.equal(chain.as("client").channelOpen({ ...CHANNEL, ...keys, provider: parties[1], amount0: 1n, amount1: 20n }), "ok");
  chain.as("provider").channelJoin({ channel: 1, amount0: 300n, amount1: 400n });
  t.same(
    [FEE_ASSET, CHANNEL.asset0, CHANNEL.asset1].flatMap((asset) => lockedOf(chain.ledger, parties, asset)),
    [RECORD_DEPOSIT, 0n, 1n, 300n, 20n, 400n],
  );
  t.same([...exposedAccountsOf(chain.ledger, CHANNEL.asset0)], parties);
});

t.test("CU27, CU71: an offer is its maker's and a pending transfer its payer's, and both are at risk", async (t) => {
  const { chain, offer, must } = openFixture();
  const [ann, bob, cat] = ["ann", "bob", "cat"].map(chain.account);
  offer("ann", "bob", { giveAsset: USD, giveAmount: 2_500n, wantAsset: ACME, wantAmount: 100n });
  must("cat", pend({ to: bob, asset: USD, amount: 50n, timeToLiveMs: 0 }));
  t.same(
    [USD, FEE_ASSET].flatMap((asset) => lockedOf(chain.ledger, [ann, bob, cat], asset)),
    [2_500n, 0n, 50n, DEPOSIT, 0n, 0n],
  );
  t.same([...exposedAccountsOf(chain.ledger, USD)], [cat, ann]);
});

t.test("CU71: the deposits of a program are its deployer's, and that of a storage slot its caller's", async (t) => {
  const fixture = new ProgramsFixture();
  fixture.play("bob", [steps.put(1, 1)]);
  const { deposit, byteDeposit, cellDeposit } = PARAMETERS;
  t.same(lockedOf(fixture.ledger, ["alice", "bob"].map(idOf)), [2n * deposit + byteDeposit * BigInt(SCRIPT.length), cellDeposit]);
});

t.test("CU71: a rollup's bond is its claimant's, and a stake its challenger's", async (t) => {
  const fixture = new RollupFixture();
  const { chain } = fixture;
  fixture.post();
  const claim = fixture.claim("claimant");
  const before = chain.balanceOf("liar");
  fixture.must("liar", "dispute", { claim, step: 1, root: "7".repeat(64) });
  t.ok(chain.balanceOf("liar") < before);
  t.same(lockedOf(chain.ledger, ["claimant", "liar"].map(chain.account)), [ROLLUP.bond, before - chain.balanceOf("liar")]);
});

t.test("CU122: the draft names a rollup's escrow, which has no known holder, and channels, whose payments it lacks", async (t) => {
  function caveatsIn(ledger, asset) {
    const leaves = Array.from(holdingsOf(ledger, asset), ([account, amount]) => ({ account, amount, to: `0x${"1".repeat(40)}` }));
    return caveatsOf(ledger, { file: windDownOf({ decimals: 0 }, leaves), asset, withheld: [] });
  }
  const rollup = new RollupFixture();
  rollup.send("claimant", "deposit", { amount: 70_000n });
  const escrow = caveatsIn(rollup.chain.ledger, ROLLUP_ASSET);
  t.match(escrow, { inModules: [{ module: "rollups", amount: /^70\d{3}$/ }], inChannels: /^0$/ }, "with its fees");
  t.match(describeCaveats(escrow), { length: 1, 0: /rollups +70.*no command lets a holder prove/s });
  const chain = openLedger();
  const keys = { clientKey: "1".repeat(64), providerKey: "2".repeat(64) };
  chain.as("client").channelOpen({ ...CHANNEL, ...keys, provider: chain.account("provider"), amount0: 25n, amount1: 0n });
  t.match(describeCaveats(caveatsIn(chain.ledger, CHANNEL.asset0)), { length: 1, 0: /^Channels hold 25\. .*without the payments/ });
});

/** The sums that the owner and the trustee get of the modules' money. */
function keylessSumsOf(ledger, asset, trustee) {
  const keyless = new Amounts([...holdingsOf(ledger, asset)].filter(([account]) => isReserved(account)));
  const { leaves } = keylessClaimsOf(ledger, keyless, { asset, owner: "owner", trustee });
  t.equal(sumOf(leaves), sumOf(keyless.holders));
  return ["owner", "trustee"].map((name) => sumOf(leaves.filter(({ to }) => to === name)));
}

t.test("CU141: a rollup's escrow stops the draft until a trustee is named, and so does a module that states no liabilities", async (t) => {
  const rollup = new RollupFixture();
  const { ledger } = rollup.chain;
  const [venues, burnt] = keylessSumsOf(ledger, ROLLUP_ASSET, "trustee");
  rollup.send("claimant", "deposit", { amount: 70_000n });
  t.throws(() => keylessSumsOf(ledger, ROLLUP_ASSET), { code: "badInput", message: /module rollups +70\d{3}.*--trustee/s });
  const [toOwner, toTrustee] = keylessSumsOf(ledger, ROLLUP_ASSET, "trustee");
  t.same([toOwner - venues < 1_000n, (toTrustee - burnt) / 1_000n], [true, 70n], "fees come on top");

  const account = moduleAccountOf(200);
  const owners = { balances: [{ account, amount: 9n }], owed: new Map([[account, undefined]]) };
  const silent = { modules: { active: [] }, query: () => owners };
  t.throws(() => keylessClaimsOf(silent, new Amounts([[account, 9n]]), { asset: FEE_ASSET, owner: "owner" }), /--trustee/);
});

t.test("CU141: insurance funds and fees need no trustee, and neither do positions and loans", async (t) => {
  const perpetuals = new MarginFixture({ revision: 2 }).open("alice", 500).open("bob", 500);
  perpetuals.trade("alice", "bob", 1_000);
  const [before] = keylessSumsOf(perpetuals.ledger, FEE_ASSET);
  perpetuals.must(["venue", op("giveToFund", { market: BTC, grains: 100 * DOLLAR })]);
  t.same(keylessSumsOf(perpetuals.ledger, FEE_ASSET), [before + BigInt(100 * DOLLAR), 0n]);
  const pool = new LendingFixture();
  pool.must(["carol", supply(3_001)]);
  pool.second();
  pool.borrow("alice", { lots: 2_000, dollars: 400 });
  t.equal(keylessSumsOf(pool.ledger, FEE_ASSET)[1], 0n);
});

t.test("CU71: the deposit of a watched account is its own", async (t) => {
  const chain = openModuleChain([{ state: statements, parameters: { watchDeposit: 7n } }]);
  chain.as("ann").watch({ asset: FEE_ASSET });
  t.same(lockedOf(chain.ledger, [chain.account("ann")]), [7n]);
});

t.test("CU71: the deposit of a row is its payer's", async (t) => {
  const fixture = fundedFixture();
  fixture.send(ANN, "setExit", { address: new Uint8Array(20).fill(7) });
  const deposit = fixture.chain.balanceOf(moduleAccountOf(revision.id));
  t.ok(deposit > 0n);
  t.same(lockedOf(fixture.chain.ledger, [ANN]), [deposit]);
  t.same([...exposedAccountsOf(fixture.chain.ledger, FEE_ASSET)], [], "CU27: it is not at risk");
});
