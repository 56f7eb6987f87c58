/** A chain that takes builders, and the operations that the tests of this module send. */

import {
  BOB,
  CAROL,
  FEE_ASSET,
  LedgerWorld,
  operation,
  TEST_LIMITS,
  testGenesis,
  VALIDATOR_ACCOUNT,
} from "../../../test/ledger/ledger_world.ts";
import type { BuiltBlock } from "../../../types/blocks/builder.ts";
import { type AccountId, Height } from "../../../types/ids.ts";
import type { Operation } from "../../../types/transactions/transaction.ts";

export const BOND_MIN = 1_000n;
export const LIMITS = { ...TEST_LIMITS, accountsMax: 20 };
export const newWorld = (genesis = testGenesis({ builderBondMin: BOND_MIN })): LedgerWorld => new LedgerWorld({ genesis, limits: LIMITS });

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
export const available = (world: LedgerWorld, id: AccountId): bigint => world.ledger.query("feeBalance", id);
export const isActiveAt = (world: LedgerWorld, height: number): boolean | undefined =>
  world.ledger.query("bidder", BOB)?.isActiveAt(Height.of(height));

/** Bob is a builder, and Carol, who takes its fees, has an account. */
export function builderWorld(): LedgerWorld {
  const world = newWorld();
  world.run([world.payload(BOB, [register(), operation("openAccount", { asset: FEE_ASSET, account: CAROL })])]);
  return world;
}
