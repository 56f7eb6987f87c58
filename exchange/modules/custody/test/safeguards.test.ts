/** Voids, forged payments, exit addresses, the fee, stops and moves, against the models of module and contract. */

import t from "tap";
import { rowsOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { custody } from "../api.ts";
import { withdrawalIdOf } from "../crypto/hashes.ts";
import { DOLLAR } from "../sim/chain.ts";
import { signatureOf, voidSignatureOf } from "../sim/contract.ts";
import { Exchange, GUARDIAN } from "../sim/exchange.ts";
import { addressesOf, addressNamed, SETTINGS, VENUE, witnessNamed } from "../sim/fixture.ts";
import { messageOf, voidsOf } from "../sim/reads.ts";
import { deficitOf } from "../wire/books.ts";
import { moveIdOf, returnIdOf } from "../wire/log.ts";
import { addressBytesOf, QUOTE_INTERVAL_MS } from "../wire/terms.ts";
import { quoteSequenceOf, resumeSequenceOf, stopSequenceOf, voidSequenceOf } from "../wire/votes.ts";
import { ANN, BOB, depositOf, free, fundedFixture, W1, W2, W3, W4 } from "./support.ts";

t.setTimeout(240_000);

const OTHER = addressNamed("other");
const dollarsOf = ({ chain }, account) => Math.round(Number(chain.balanceOf(account)) / 1e6);

/** A quorum's keys have the contract pay this. */
function pay(fixture, message) {
  const signatures = [W1, W2, W3].map(({ address }) => signatureOf(address, message));
  fixture.contract.request(message, signatures);
  fixture.contract.pay(message.id);
  fixture.catchUp();
}

t.test("CU16: a withdrawal that the token refuses is refunded by its void's entry, and one that is paid first is not", async (t) => {
  const fixture = fundedFixture();
  fixture.contract.blacklist.add(OTHER);
  fixture.withdraw(ANN, 40n * DOLLAR, OTHER);
  fixture.withdraw(ANN, 10n * DOLLAR);
  for (const { id } of fixture.open)
    t.same(
      [VENUE, ANN, ANN].map((sender) => fixture.send(sender, "cancel", { id })),
      ["notOwner", "ok", "nothingNew"],
    );
  fixture.sign();
  t.equal(dollarsOf(fixture, ANN), 48, "signatures alone refund nothing");
  const [{ id, number, signatures }] = voidsOf(fixture.chain.ledger);
  const again = slotsOf(custody, "signVoid", { id, round: 1, signature: signatures[0].signature });
  t.equal(fixture.chain.send(W1.account, again, free(voidSequenceOf(number))), "feeTooLow");
  fixture.setWitnesses([W4, witnessNamed("new")]);
  t.same(voidsOf(fixture.chain.ledger)[0], { id, number, isCancelled: true, signatures: [] });
  t.same(fixture.relay().toSorted(), ["blacklisted", "ok"]);
  t.equal(dollarsOf(fixture, ANN), 88);
  t.match(fixture.state, { unpaid: 0n, alarms: 0, supply: fixture.contract.balance });
});

t.test("CU13, CU16: a void that is reverted and then paid leaves the account paid once", async (t) => {
  const fixture = fundedFixture({ version: 2 });
  fixture.withdraw(ANN, 40n * DOLLAR);
  fixture.send(ANN, "cancel", fixture.open[0]);
  fixture.sign();
  const [record] = fixture.open;
  fixture.sendVoids();
  fixture.catchUp();
  fixture.contract.reorganise(2);
  t.same([dollarsOf(fixture, ANN), fixture.request(record), fixture.pay(record.id)], [99, "ok", "ok"]);
  fixture.repair();
  t.equal(dollarsOf(fixture, ANN), 59);
  t.match(fixture.state, { unpaid: 0n, alarms: 0, owed: 0n, covered: 0n });
});

t.test("CU17, CU22: a forged payment raises an alarm and refunds the true withdrawal, and a cover ends the deficit", async (t) => {
  for (const [contractVersion, forgery, stolen] of [
    [2, { to: OTHER }, 40n * DOLLAR],
    [2, { amount: 5n }, 5n],
    [1, { amount: 5n }, 5n],
  ]) {
    const fixture = fundedFixture({ contractVersion });
    fixture.withdraw(ANN, 40n * DOLLAR);
    pay(fixture, { ...messageOf(fixture.open[0]), ...forgery });
    t.same([dollarsOf(fixture, ANN), fixture.state.alarms, deficitOf(fixture.state)], [99, 1, stolen]);
    fixture.cover();
    t.same([deficitOf(fixture.state), fixture.state.supply], [0n, fixture.contract.balance]);
  }
});

t.test("CU6: stolen keys cannot use up the id of a later withdrawal", async (t) => {
  const fixture = fundedFixture();
  for (const logHash of [undefined, fixture.state.logHash]) {
    const id = withdrawalIdOf(fixture.chain.ledger.chainId, 1, logHash);
    t.equal(
      fixture.contract.void(
        id,
        [W1, W2, W3].map(({ address }) => voidSignatureOf(address, id)),
      ),
      "ok",
    );
  }
  fixture.catchUp();
  fixture.withdraw(ANN, DOLLAR);
  t.same(fixture.relay(), ["ok"]);
});

t.test("CU22: a returned transfer leaves the books alone, and only the fee account reclaims a reserve, once", async (t) => {
  const fixture = fundedFixture();
  fixture.contract.transfer(7n);
  pay(fixture, { id: returnIdOf(ANN), to: OTHER, amount: 7n, count: 2, logHash: fixture.state.logHash });
  t.match(fixture.state, { count: 3, paid: 0n, alarms: 0, supply: fixture.contract.balance });
  fixture.contract.cover(30n * DOLLAR);
  fixture.catchUp();
  t.same(
    [ANN, VENUE, VENUE].map((sender) => fixture.send(sender, "reclaim", {})),
    ["notOwner", "ok", "noReserve"],
  );
  t.equal(dollarsOf(fixture, VENUE), 130);
});

t.test("CU6, CU18: the token's address is neither a recipient nor an exit", async (t) => {
  const token = addressNamed("token");
  const fixture = fundedFixture({ settings: { token } });
  const setExit = (address) => fixture.send(ANN, "setExit", { address: addressBytesOf(address) });
  t.equal(fixture.withdraw(ANN, DOLLAR, token), "badAddress");
  t.same([token, SETTINGS.contract, "0x12", OTHER].map(setExit), ["badAddress", "badAddress", "badAddress", "ok"]);
  t.same(rowsOf(fixture.chain.ledger, custody, "exits"), [{ account: ANN, address: addressBytesOf(OTHER) }]);
  t.same([setExit("0x"), rowsOf(fixture.chain.ledger, custody, "exits")], ["ok", []]);
});

t.test("CU19: the fee follows the median quote within its bounds, and never exceeds what the customer has allowed", async (t) => {
  const fixture = fundedFixture({ settings: { withdrawalFeeMax: 5n * DOLLAR } });
  const input = { to: addressBytesOf(OTHER), amount: 1n };
  function quote(dollars, position) {
    const { account, quotedAtMs } = fixture.state.witnesses[position];
    return fixture.chain.send(account, slotsOf(custody, "quoteFee", { fee: dollars * DOLLAR }), free(quoteSequenceOf(quotedAtMs)));
  }
  for (const [quotes, fee] of [
    [[900n], 1],
    [[900n, 4n, 3n, 2n], 3],
    [[9n, 9n, 9n, 0n], 5],
  ]) {
    fixture.chain.timeMs += QUOTE_INTERVAL_MS;
    t.same(new Set(quotes.map(quote)), new Set(["ok"]));
    const before = dollarsOf(fixture, ANN);
    t.equal(fixture.send(ANN, "withdrawWithin", { ...input, feeMax: BigInt(fee) * DOLLAR - 1n }), "feeAboveMax");
    t.equal(fixture.send(ANN, "withdrawWithin", { ...input, feeMax: 50n * DOLLAR }), "ok");
    t.equal(before - dollarsOf(fixture, ANN), fee);
  }
  t.equal(fixture.send(ANN, "withdraw", input), "feeAboveMax", "without a limit it pays only the lowest fee");
  t.equal(quote(1n, 0), "feeTooLow", "the next free quote is not due");
});

t.test("CU21: a witness stops credits once in a round and the guardian always, and no other witness lifts that", async (t) => {
  const fixture = new Exchange([ANN]);
  const stopFree = ({ account }) => fixture.chain.send(account, slotsOf(custody, "stop", {}), free(stopSequenceOf(fixture.state.round)));
  function credits() {
    fixture.deposit(BOB, 5n * DOLLAR);
    return fixture.state.count === fixture.contract.log.length;
  }
  fixture.deposit(W2.account, 5n * DOLLAR);
  t.same([fixture.send(ANN, "stop", {}), stopFree(W1), credits()], ["mayNotStop", "ok", false]);
  t.same([stopFree(W2), fixture.send(W2.account, "resume", {}), credits()], ["ok", "ok", false]);
  t.same([fixture.send(GUARDIAN, "resume", {}), fixture.send(W2.account, "stop", {}), credits()], ["ok", "mayNotStop", true]);
  const { bytes } = fixture.chain.sign(GUARDIAN, slotsOf(custody, "stop", {}));
  t.equal(fixture.chain.ledger.plain.priorityClaims(bytes, 0, bytes.length)?.length, 1, "CU15: it has priority");
  t.same([fixture.send(GUARDIAN, "stop", {}), fixture.send(W2.account, "resume", {})], ["ok", "notStopped"]);
  fixture.plan({ withdrawalFee: 0n });
  t.notOk(credits());
  fixture.setWitnesses([W1, witnessNamed("new")]);
  t.same([credits(), stopFree(W1)], [true, "ok"], "a new list reports from its plan's height on");
  const resumeFree = () => fixture.chain.send(W1.account, slotsOf(custody, "resume", {}), free(resumeSequenceOf(fixture.state.round)));
  t.same([resumeFree(), resumeFree(), credits()], ["ok", "feeTooLow", true]);
});

t.test("CU20: a chain of version 1 moves from the first contract, where a refused withdrawal had no way out", async (t) => {
  const fixture = fundedFixture({ version: 1 });
  fixture.contract.blacklist.add(OTHER);
  fixture.withdraw(ANN, 40n * DOLLAR, OTHER);
  const [refused] = fixture.open;
  fixture.withdraw(ANN, 10n * DOLLAR);
  fixture.sign();
  fixture.version = 2;
  fixture.plan({});
  t.equal(fixture.send(ANN, "cancel", refused), "cannotVoid");
  for (const name of ["second", "third"]) t.equal(fixture.move(addressNamed(name)), undefined);
  t.equal(fixture.send(ANN, "cancel", refused), "ok");
  t.same(fixture.relay().toSorted(), ["blacklisted", "ok"]);
  t.match(fixture.state, { alarms: 0, unmatched: 0n, unpaid: 0n, paid: 10n * DOLLAR, supply: fixture.contract.balance });
  t.equal(dollarsOf(fixture, ANN), 88);
});

t.test("CU20: only the contract to which the funds have moved can follow, and no repair undoes the move", async (t) => {
  const fixture = fundedFixture({ isModelled: false });
  const next = { ...SETTINGS, contract: addressNamed("second") };
  fixture.deposit(moveIdOf(OTHER), 5n * DOLLAR);
  t.match(fixture.plan({ contract: OTHER }), /unless the log's last entry has moved/);
  fixture.contract = fixture.contract.moveTo(next, []);
  fixture.catchUp();
  t.match(fixture.plan({ contract: OTHER }), /unless the log's last entry has moved/);
  t.equal(fixture.plan(next), undefined);
  t.match(fixture.plan({ repair: { number: 1, count: 3, logHash: fixture.contract.hashes[3] } }), /cannot undo the move/);
});

for (const contractVersion of [1, 2])
  t.test(`CU20: a repair undoes a false copy of the move from contract ${contractVersion}, which a plan has followed`, async (t) => {
    const fixture = fundedFixture({ version: 2, contractVersion });
    const next = { ...SETTINGS, contract: addressNamed("second") };
    fixture.withdraw(ANN, 40n * DOLLAR);
    fixture.contract = fixture.contract.moveTo(next, addressesOf(SETTINGS.witnesses));
    fixture.catchUp();
    fixture.mislead([depositOf(BOB, 90n * DOLLAR), fixture.contract.log.at(-1)]);
    fixture.withdraw(BOB, 80n * DOLLAR);
    t.same([fixture.plan(next), fixture.state.movedAt], [undefined, 5]);
    fixture.repair();
    t.same([fixture.relay(), dollarsOf(fixture, BOB)], [["ok"], 0]);
    t.hasStrict(fixture.state, { movedAt: 3, alarms: 0, unmatched: 0n, paid: 40n * DOLLAR, supply: fixture.contract.balance });
  });

t.test("CU16: an account that has kept only the fee of a transaction can cancel", async (t) => {
  const fixture = fundedFixture();
  // The record's deposit and the withdrawal's gas take 2,330 units.
  t.equal(fixture.withdraw(ANN, fixture.chain.balanceOf(ANN) - DOLLAR - 3_000n), "ok");
  t.equal(fixture.send(ANN, "cancel", fixture.open[0]), "ok");
});
