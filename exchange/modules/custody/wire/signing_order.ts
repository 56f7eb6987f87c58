/** CU110: which withdrawals a witness signs now. The contract pays signed ones in any order, so only the witnesses can keep a queue. */

export interface QueuedWithdrawal {
  readonly id: string;
  readonly number: number;
  readonly amount: bigint;
}

/** The contract at one block. Amounts are in smallest units. */
export interface PaymentLimits {
  /** What its bucket holds. */
  readonly available: bigint;
  readonly dailyLimit: bigint;
  /** It has paid or voided this id, although the module still has the record. */
  isSettled(id: string): boolean;
  /** It cannot pay this one however long it waits, as when the token refuses the recipient. */
  isUnpayable(id: string): boolean;
}

/** Takes all open records, signed or not, and returns those that may have a signature, oldest first. */
export function signableOf<Queued extends QueuedWithdrawal>(open: readonly Queued[], limits: PaymentLimits): readonly Queued[] {
  const signable: Queued[] = [];
  let left = limits.available;
  for (const record of open.toSorted((one, other) => one.number - other.number)) {
    const { id, amount } = record;
    if (limits.isSettled(id)) continue;
    const holdsPlace = amount <= limits.dailyLimit && !limits.isUnpayable(id);
    if (amount <= left) signable.push(record);
    else if (holdsPlace) break;
    if (holdsPlace) left -= amount;
  }
  return signable;
}
