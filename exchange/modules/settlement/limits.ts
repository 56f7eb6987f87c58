/** Bounds on the module's tables and on its work in a block. They decide results, so validators must agree on them. */

export const SETTLEMENT_LIMITS = {
  offersMax: 2 ** 18,
  /** X116: entries in `owed` from which dividends add none, and from which no offer is made. The open offers can add one each. */
  owedByDividendsMax: 2 ** 20,
  owedMax: 2 ** 21,
  /** Offers that expire in a block. */
  expiriesMax: 1_024,
  /** Records in a block, and payouts that go on in a block. */
  turnsMax: 4,
  payoutsMax: 256,
  /** What one payout does in a block: the holdings, notes or claims that it pays, and the slots that it looks at. */
  holdingsMax: 1_000,
  slotsMax: 2 ** 18,
  /** X119: the ledger accounts of any asset that one payout reads in a block, while it counts up to `holdingsMax` holders. */
  accountsMax: 2 ** 15,
};

export type SettlementLimits = Readonly<typeof SETTLEMENT_LIMITS>;
