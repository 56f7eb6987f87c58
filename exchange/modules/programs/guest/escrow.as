/** An escrow. The buyer creates it with the payment. The buyer or the arbiter releases the money to the seller; the seller or the arbiter
 *  refunds it. At the deadline a timer refunds it. */

import { Account, Amount, caller, cancelTimer, check, get, input, key, now, output, outputText, payment, put } from "./sealstone";
import { refusePayment, remove, setTimer, transfer, U128, Writer } from "./sealstone";

const TIMER_FUEL = 200_000;

class Escrow {
  constructor(readonly buyer: Account, readonly held: Amount, readonly deadlineMs: u64, readonly seller: Account, readonly arbiter: Account) {}

  static load(): Escrow {
    const terms = get(key("terms"));
    const parties = get(key("parties"));
    return new Escrow(terms.bytes32(), terms.amount(), terms.u64(), parties.bytes32(), parties.bytes32());
  }

  /** If the payee has no account, the call fails and the escrow stays open. */
  close(payee: Account): void {
    check(!this.held.units.isZero, "the escrow is closed");
    transfer(payee, this.held);
    remove(key("terms"));
    remove(key("parties"));
    cancelTimer();
  }
}

export function describe(): void {
  refusePayment();
  outputText(`init(seller: account, arbiter: account, deadline: time)
release()
refund()
status() -> (isOpen: bool, held: amount, deadline: time, buyer: account, seller: account, arbiter: account)`);
}

export function init(): void {
  const given = input();
  put(key("parties"), new Writer().bytes32(given.bytes32()).bytes32(given.bytes32()));
  const deadlineMs = given.u64();
  check(deadlineMs > now(), "the deadline has passed");
  check(!payment().units.isZero, "pay what the escrow shall hold");
  put(key("terms"), new Writer().bytes32(caller()).amount(payment()).u64(deadlineMs));
  check(setTimer(deadlineMs, TIMER_FUEL), "the timer cannot be paid for");
}

export function release(): void {
  refusePayment();
  const escrow = Escrow.load();
  const isArbiter = caller() == escrow.arbiter && now() < escrow.deadlineMs;
  check(escrow.held.units.isZero || caller() == escrow.buyer || isArbiter, "only the buyer, or the arbiter before the deadline, may release");
  escrow.close(escrow.seller);
}

/** A timer may be late or fail, so after the deadline anybody may call this. */
export function refund(): void {
  refusePayment();
  const escrow = Escrow.load();
  const isAllowed = caller() == escrow.seller || caller() == escrow.arbiter || now() >= escrow.deadlineMs;
  check(isAllowed, "only the seller or the arbiter may refund before the deadline");
  escrow.close(escrow.buyer);
}

export function onTimer(): void {
  refund();
}

export function status(): void {
  refusePayment();
  const escrow = Escrow.load();
  const terms = new Writer(128).bool(escrow.held.units > new U128()).amount(escrow.held).u64(escrow.deadlineMs);
  output(terms.bytes32(escrow.buyer).bytes32(escrow.seller).bytes32(escrow.arbiter));
}
