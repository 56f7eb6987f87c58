/** What the manual promises about transfers, deposits, keys, rent, offers and fees, on the example venue with those modules together. */

import t from "tap";
import { accountFromSeed } from "../../../client/keys.ts";
import {
  closeAccount,
  closeAsset,
  linked,
  openAccount,
  post,
  registerAsset,
  reserve,
  transfer,
  voidPending,
} from "../../../client/operations.ts";
import { keyChangeSigningBytes, rekey } from "../../../modules/rekey/api.ts";
import { rent } from "../../../modules/rent/api.ts";
import { encodeAccountKeys } from "../../../types/rent/leaf.ts";
import { FEE_ACCOUNT } from "../../../types/transactions/transaction.ts";
import { cancelAllOrders, deposit, openSubaccount } from "../../client/market_operations.ts";
import { VALIDATOR_KEY } from "../../modules/margin/sim/fixture.ts";
import { settlement } from "../../modules/settlement/api.ts";
import { statements } from "../../modules/statements/api.ts";
import { DAY_MS, DOLLAR, idOf, openExampleVenue, slotsOf } from "../support/example_venue.ts";

t.setTimeout(120_000);

const ETHER = 10n ** 18n;
const RECORD_DEPOSIT = DOLLAR / 1_000n;

async function open() {
  const venue = await openExampleVenue({ people: ["ann", "bob", "cat", "dan"], modules: ["rent", "settlement", "statements"] });
  const { ledger, usd, eth } = venue;
  // Rent counts its days from the first block.
  venue.run();
  return {
    venue,
    balanceOf: (account) => ledger.query("account", { account, asset: usd }).record.available,
    evict: (account, asset = usd) => venue.send("dan", slotsOf(rent, "evict", { accounts: encodeAccountKeys([{ account, asset }]) })),
    /** Ann reserves ETH for Bob. */
    reserveForBob(amount, timeToLiveMs = DAY_MS) {
      const nonce = venue.nextNonce("ann");
      venue.must("ann", reserve({ to: idOf("bob"), asset: eth, amount, timeToLiveMs }));
      return { payer: idOf("ann"), nonce, index: 0, amount };
    },
    changeKey(name) {
      const { id: key, sign } = accountFromSeed(new Uint8Array(32).fill(name.charCodeAt(0)));
      const consent = sign(keyChangeSigningBytes({ chainId: ledger.chainId, account: idOf(name), key }));
      venue.must(name, slotsOf(rekey, "change", { account: idOf(name), key, consent, approval: new Uint8Array(0) }));
      venue.changedKeys.set(name, key);
      return key;
    },
  };
}

t.test("L6: linked operations leave nothing but their fee if the last one fails", async (t) => {
  const { venue } = await open();
  const toBob = (amount) => ({ to: idOf("bob"), asset: venue.eth, amount, timeToLiveMs: DAY_MS });
  const chain = (last) => linked([transfer(toBob(1n)), reserve(toBob(ETHER)), transfer(toBob(last))]);
  const books = () => [venue.available("ann", venue.eth), venue.available("bob", venue.eth)];
  for (const last of [0n, 999n * ETHER, 2n ** 128n - 1n]) {
    const dollars = venue.available("ann");
    t.equal(venue.send("ann", chain(last)), "linkedOperationFailed");
    const paid = dollars - venue.available("ann");
    t.same([books(), paid > 0n && paid < RECORD_DEPOSIT], [[1_000n * ETHER, 1_000n * ETHER], true]);
  }
  t.equal(venue.send("ann", chain(999n * ETHER - 1n)), "ok");
  t.same(books(), [0n, 1_999n * ETHER]);
});

t.test("L8: reservations expire also in a halt, none can be posted after that, and a block releases 1,024", async (t) => {
  const { venue, reserveForBob } = await open();
  const holds = Array.from({ length: 2 }, () => reserve({ to: idOf("bob"), asset: venue.eth, amount: 1n, timeToLiveMs: 1_000 }));
  venue.must("ann", ...new Array(512).fill(holds));
  const last = reserveForBob(ETHER, 1_000);
  t.same(venue.run([["bob", post(last)]], DAY_MS), ["pendingExpired"]);
  t.equal(venue.available("ann", venue.eth), 999n * ETHER);
  venue.run();
  t.equal(venue.available("ann", venue.eth), 1_000n * ETHER);
});

t.test("RW4: a reservation's deposit goes back to its payer whoever ends it, and to the fee account if the payer is cold", async (t) => {
  const { venue, reserveForBob, evict, balanceOf } = await open();
  for (const end of [
    (hold) => venue.must("bob", post(hold)),
    (hold) => venue.must("bob", voidPending(hold)),
    () => venue.run([], DAY_MS),
  ]) {
    const hold = reserveForBob(1n);
    const before = venue.available("ann");
    end(hold);
    t.equal(venue.available("ann") - before, RECORD_DEPOSIT);
  }
  venue.run([], 80 * DAY_MS);
  reserveForBob(1n, 0);
  venue.run([], 100 * DAY_MS);
  t.equal(evict(idOf("ann")), "ok");
  const before = balanceOf(FEE_ACCOUNT);
  venue.run([], 80 * DAY_MS);
  t.equal(balanceOf(FEE_ACCOUNT) - before, RECORD_DEPOSIT);
});

t.test("AK1, AK19: a new key has the account's reservations, and nothing is paid to the key itself", async (t) => {
  const { venue, reserveForBob, changeKey } = await open();
  const hold = reserveForBob(ETHER);
  const [, key] = ["ann", "bob"].map(changeKey);
  t.equal(venue.send("ann", post({ ...hold, amount: 1n })), "onlyPayeeVoids");
  t.equal(venue.send("cat", openAccount({ account: key, asset: venue.usd })), "payeeNotFound");
  venue.changedKeys.delete("bob");
  t.equal(venue.send("bob", voidPending(hold)), "unknownSender");
  venue.changedKeys.set("bob", key);
  t.same([venue.send("bob", post(hold)), venue.available("bob", venue.eth)], ["ok", 1_001n * ETHER]);
});

t.test("CS2, BR18: the venue's own, issuing, watched and pending accounts are never evicted", async (t) => {
  const { venue, evict, balanceOf } = await open();
  const own = 77;
  venue.must("ann", registerAsset({ asset: own, decimals: 0 }));
  venue.must("bob", slotsOf(statements, "watch", { asset: venue.usd }));
  venue.run([], 80 * DAY_MS);
  venue.must("cat", reserve({ to: idOf("maker"), asset: venue.usd, amount: 1n, timeToLiveMs: 0 }));
  venue.run([], 179 * DAY_MS);
  const names = ["issuer", "venue", "signer-1", "guardian", "bob", "cat", "maker"];
  for (const account of [...names.map(idOf), VALIDATOR_KEY, FEE_ACCOUNT])
    t.same([evict(account), typeof balanceOf(account)], ["nothingToEvict", "bigint"], account);
  t.same([evict(idOf("ann"), own), evict(idOf("ann"))], ["nothingToEvict", "ok"], "an issuer's other accounts lapse");
  t.equal(venue.send("bob", closeAccount({ asset: venue.usd, to: idOf("dan") })), "vetoed");
  venue.run([], DAY_MS);
  t.same([evict(idOf("cat")), evict(idOf("maker"))], ["ok", "ok"], "a pending transfer lives for 180 days");
});

t.test("CS3, CS5: a saved proof revives the whole balance after ten years, other evictions and a change of keys", async (t) => {
  const { venue, evict, changeKey } = await open();
  changeKey("ann");
  const before = venue.available("ann");
  venue.run([], 180 * DAY_MS);
  evict(idOf("ann"));
  const [leaf] = venue.query("rent", "cold", { account: idOf("ann"), from: 0 }).leaves;
  venue.run([], 3_650 * DAY_MS);
  t.same([evict(idOf("bob")), evict(idOf("cat"))], ["ok", "ok"]);
  t.equal(venue.send("dan", slotsOf(rent, "revive", { ...leaf, amount: before + 1n })), "badProof");
  t.same([leaf.amount, venue.send("ann", slotsOf(rent, "revive", leaf))], [before, "ok"]);
  t.ok(before - venue.available("ann") < DOLLAR / 1_000n, "the fee, and the rent of 180 days");
});

t.test("X51, X116: a maker cannot take an offer back by declining it, changing its key or closing its accounts", async (t) => {
  const { venue, changeKey } = await open();
  const legs = { giveAsset: venue.eth, giveAmount: 1_000n * ETHER, wantAsset: venue.usd, wantAmount: 1n };
  venue.must("ann", slotsOf(settlement, "offer", { ...legs, taker: idOf("bob"), expiryMs: venue.timeMs + 30 * DAY_MS }));
  changeKey("ann");
  venue.run([], 29 * DAY_MS);
  t.equal(venue.send("ann", slotsOf(settlement, "decline", { offer: 1 })), "offerFirm");
  for (const asset of [venue.eth, venue.usd]) venue.must("ann", closeAccount({ asset, to: idOf("cat") }));
  t.equal(venue.send("bob", slotsOf(settlement, "accept", { offer: 1, ...legs })), "ok");
  t.equal(venue.available("bob", venue.eth), 2_000n * ETHER);
});

t.test("X53, X119: the issuer cannot take a dividend back, and a holder whose dollars are cold collects its part", async (t) => {
  const { venue, evict, reserveForBob } = await open();
  venue.run([], 180 * DAY_MS);
  evict(idOf("cat"));
  reserveForBob(1_000n * ETHER, 0);
  // Four holders have 1,000 ETH each, and the maker has 10.
  const terms = { asset: venue.eth, payAsset: venue.usd, amount: 4_010n * DOLLAR, recordMs: venue.timeMs + 2 * DAY_MS, isPartial: false };
  venue.must("issuer", slotsOf(settlement, "dividend", terms));
  t.equal(venue.send("issuer", slotsOf(settlement, "dividend", { ...terms, amount: 100n * DOLLAR })), "dividendPending");
  t.equal(venue.send("issuer", slotsOf(settlement, "collect", { asset: venue.usd })), "nothingOwed");
  t.not(venue.send("issuer", closeAsset({ asset: venue.eth })), "ok");
  const before = venue.available("ann");
  for (const afterMs of [3 * DAY_MS, 1, 1, 1, 1]) venue.run([], afterMs);
  t.equal(venue.available("ann") - before, 1_000n * DOLLAR, "reserved shares are still the payer's");
  const [leaf] = venue.query("rent", "cold", { account: idOf("cat"), from: 0 }).leaves;
  venue.must("cat", slotsOf(rent, "revive", leaf));
  venue.must("cat", slotsOf(settlement, "collect", { asset: venue.usd }));
  t.equal((venue.available("cat") - leaf.amount + DOLLAR / 2n) / DOLLAR, 1_000n);
});

t.test("L4: the fee of a cancel comes from the balance, and never from a subaccount", async (t) => {
  const { venue } = await open();
  venue.must("ann", openSubaccount(), deposit({ asset: venue.usd, grains: 1_000_000_000 }));
  const before = venue.available("ann");
  venue.must("ann", cancelAllOrders());
  t.ok(venue.available("ann") < before);
  venue.must("ann", transfer({ to: idOf("bob"), asset: venue.usd, amount: venue.available("ann") - (before - venue.available("ann")) }));
  t.same([venue.available("ann"), venue.send("ann", cancelAllOrders())], [0n, "insufficientForFee"]);
});
