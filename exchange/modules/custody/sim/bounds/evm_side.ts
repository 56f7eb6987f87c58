/** What happens at the contract during a plan: witnesses report and sign, a relayer pays, a watcher pauses, and thieves forge. */

import { rowsOf } from "../../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../../chaos/modules/slots.ts";
import { FREE_NONCE_MIN } from "../../../../../types/sealing/key_holder.ts";
import { custody } from "../../api.ts";
import { isSameWithdrawal } from "../../commands/evm/relayer.ts";
import { isStopped } from "../../wire/books.ts";
import { encodeEntries, type LogEntry } from "../../wire/log.ts";
import { pauseReasonOf, provableFromMsOf } from "../../wire/pausing.ts";
import { signableOf } from "../../wire/signing_order.ts";
import { quorumOf, REPORT_ENTRIES_MAX, type Witness } from "../../wire/terms.ts";
import type { SignedWithdrawal } from "../../wire/typed_data.ts";
import { reportSequenceOf } from "../../wire/votes.ts";
import { signatureOf, voidSignatureOf } from "../contract.ts";
import { addressesOf } from "../fixture.ts";
import { messageOf } from "../reads.ts";
import { type Books, dollarsOf, type SeenRecord } from "./books.ts";
import { THIEVES } from "./steps.ts";
import { CASES, type Threat } from "./threats.ts";
import { VALIDATORS, type Venue } from "./venue.ts";

export class EvmSide {
  /** The contract's list. */
  witnesses: readonly Witness[];
  /** Signatures stay valid, so the thieves keep those of records that a repair has held or changed since. */
  readonly #records: SeenRecord[] = [];
  readonly #venue: Venue;
  readonly #books: Books;
  readonly #threat: Threat;

  constructor(venue: Venue, books: Books, threat: Threat) {
    this.#venue = venue;
    this.#books = books;
    this.#threat = threat;
    this.witnesses = venue.first.witnesses;
  }

  /** Those of a list whose keys the thieves have. */
  stolenOf(witnesses: readonly Witness[]): readonly Witness[] {
    return this.#threat.hasQuorum ? witnesses : witnesses.slice(0, VALIDATORS);
  }

  /** The owner replaces the list, and its delay passes. */
  replaceWitnesses(witnesses: readonly Witness[]): void {
    this.witnesses = witnesses;
    this.#venue.contract.setWitnesses(addressesOf(witnesses));
  }

  /** These witnesses report, in one block, entries that follow the module's log. Returns whether it has applied them. */
  vote(witnesses: readonly Witness[], entries: readonly LogEntry[]): boolean {
    const { chain, state, settings } = this.#venue;
    const last = state.count + entries.length;
    const slots = slotsOf(custody, "report", { count: state.count, logHash: state.logHash, entries: encodeEntries(entries) });
    const highest = new Map(rowsOf(chain.ledger, custody, "votes").map((row) => [row.witness, row.highest]));
    const nonceOf = ({ account }: Witness) => (last > (highest.get(account) ?? 0) ? FREE_NONCE_MIN + reportSequenceOf(last) : undefined);
    const needed = witnesses.slice(-quorumOf(settings.witnesses.length));
    chain.execute(needed.map((witness) => chain.sign(witness.account, slots, nonceOf(witness))));
    return this.#venue.state.count > state.count;
  }

  /** All witnesses report the truth. Returns whether that has changed anything. */
  report(): boolean {
    const { contract, state, settings } = this.#venue;
    if (!this.#books.isTrue(state) || isStopped(state) || state.count === contract.log.length) return false;
    if (!this.vote(settings.witnesses, contract.log.slice(state.count, state.count + REPORT_ENTRIES_MAX))) return false;
    this.report();
    return true;
  }

  /** A quorum signs the open records: a stolen one all of them, and an honest one in order. Call it after each block that may add one. */
  sign(): void {
    const { contract, open, state } = this.#venue;
    const isSettled = (id: string): boolean => contract.isPaid(id) || contract.isVoided(id);
    const { available, dailyLimit } = contract;
    const signable = this.#threat.hasQuorum ? open : signableOf(open, { available, dailyLimit, isSettled, isUnpayable: () => false });
    for (const record of open) {
      const message = messageOf(record);
      let seen = this.#records.find((each) => isSameWithdrawal(each, message));
      if (seen === undefined) {
        seen = { ...message, liabilities: state.supply + state.waiting + state.unpaid, isSigned: false };
        this.#records.push(seen);
      }
      seen.isSigned ||= signable.includes(record);
    }
  }

  /** Requests all that was ever signed, and pays what the contract allows. Returns whether that is anything. */
  relay(): boolean {
    this.sign();
    const books = this.#books;
    const { contract } = this.#venue;
    const unpaid = this.#records.filter(({ id, isSigned }) => isSigned && !contract.isPaid(id));
    const paid = this.#requestAndPay(unpaid, this.witnesses);
    for (const { amount, liabilities, count } of paid) {
      const lacking = liabilities - books.backingAt(count);
      books.require(
        "CU134",
        lacking <= 0n,
        () => `${dollarsOf(amount)} are paid that were withdrawn while ${dollarsOf(lacking)} were missing`,
      );
    }
    return paid.length > 0;
  }

  /** Requests them with the stolen keys. After the delay it pays one by one, and calls `then` after each. Returns whether any was paid. */
  forge(forgeries: readonly SignedWithdrawal[], then?: (paid: SignedWithdrawal) => void): boolean {
    const paid = this.#requestAndPay(forgeries, this.stolenOf(this.witnesses), (forgery) => {
      this.#books.noteForgery(forgery.amount);
      then?.(forgery);
    });
    if (paid.length === 0 && !this.#threat.hasQuorum) this.#books.cases.add(CASES.forgeryFails);
    return paid.length > 0;
  }

  void(id: string, witnesses: readonly Witness[]): string {
    const signatures = witnesses.map(({ address }) => voidSignatureOf(address, id));
    return this.#venue.contract.void(id, signatures);
  }

  /** CU135: what the thieves have taken out of the contract so far, unless forgeries of a quorum are paid. */
  checkLoot(): void {
    const books = this.#books;
    if (this.#threat.hasQuorum && !this.#threat.isWatched) return;
    const loot = books.takenBy(THIEVES) - books.thievesGainMax - books.covers;
    books.require("CU135 loot", loot <= 0n, () => `the thieves have taken ${dollarsOf(loot)} out of the contract that are not theirs`);
    books.require("CU135 forgery", books.forged === 0n, () => `the contract has paid forgeries of ${dollarsOf(books.forged)}`);
  }

  #requestAndPay<Request extends SignedWithdrawal>(requests: readonly Request[], keys: readonly Witness[], then?: (paid: Request) => void) {
    const { contract } = this.#venue;
    const signaturesOf = (request: Request) => keys.map(({ address }) => signatureOf(address, request));
    const requested = requests.filter((each) => contract.request(each, signaturesOf(each)) === "ok");
    if (requested.length === 0) return [];
    if (this.#threat.isWatched) this.#watch();
    contract.timeMs += contract.payDelayMs;
    const paid = requested.filter((request) => {
      const isPaid = contract.pay(request.id) === "ok";
      if (isPaid) then?.(request);
      return isPaid;
    });
    // The owner resumes at once, which leaves the thieves the most room. That drops the requests, as the end of a step does here.
    contract.resume();
    contract.pending.clear();
    return paid;
  }

  /** One pass of a watcher whose node is up. It ignores a deficit, so that the module's own rules must hold without its help. */
  #watch(): void {
    const { contract, open } = this.#venue;
    const { payDelayMs, timeMs } = contract;
    const records = open.map(messageOf).filter((record) => this.#books.isTrue(record));
    const watched = Array.from(contract.pending.values(), (request) => {
      const isGenuine = records.some(({ id, to, amount }) => id === request.id && to === request.to && amount === request.amount);
      return { request, sinceMs: timeMs, verdict: isGenuine ? "genuine" : "forged" } as const;
    });
    const nowMs = provableFromMsOf({ payableAtMs: timeMs + payDelayMs }, payDelayMs);
    if (pauseReasonOf(watched, { nowMs, payDelayMs, graceMs: payDelayMs / 2 }) !== undefined) contract.pause();
  }
}
