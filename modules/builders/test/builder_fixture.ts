/** A chain that takes builders, and the operations that the tests of this module send. */

import {
  BOB,
  CAROL,
  FEE_ASSET,
  LedgerFixture,
  operation,
  TEST_LIMITS,
  testGenesis,
  VALIDATOR_ACCOUNT,
} from "../../../test/ledger/ledger_fixture.ts";
import type { BuiltBlock } from "../../../types/blocks/builder.ts";
import { type AccountId, Height } from "../../../types/ids.ts";
import type { Operation } from "../../../types/transactions/transaction.ts";

export const BOND_MIN = 1_000n;
export const LIMITS = { ...TEST_LIMITS, accountsMax: 20 };
export const newFixture = (genesis = testGenesis({ builderBondMin: BOND_MIN }), revision?: number): LedgerFixture =>
  new LedgerFixture({ genesis, revision, limits: LIMITS });

export const register = (fields: Partial<Operation> = {}): Operation =>
  operation("builderRegister", { account: CAROL, amount: 5_000n, asset: 0xc0a80102, index: 8_080, ...fields });
export const unbond = operation("builderUnbond");
export const withdraw = operation("builderWithdraw");
export const builtBy = (builder: AccountId, fields: Partial<BuiltBlock> = {}): BuiltBlock => ({
  builder,
  value: 0n,
  proposer: VALIDATOR_ACCOUNT,
  failed: false,
  ...fields,
});
export const available = (fixture: LedgerFixture, id: AccountId): bigint => fixture.ledger.query("feeBalance", id);
export const isActiveAt = (fixture: LedgerFixture, height: number): boolean | undefined =>
  fixture.ledger.query("bidder", BOB)?.isActiveAt(Height.of(height));

/** Bob is a builder, and Carol, who takes its fees, has an account. */
export function builderFixture(revision?: number): LedgerFixture {
  const fixture = newFixture(undefined, revision);
  fixture.run([fixture.payload(BOB, [register(), operation("openAccount", { asset: FEE_ASSET, account: CAROL })])]);
  return fixture;
}
