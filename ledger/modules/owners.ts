/** Lists who has an asset, in accounts and in modules (MK50). It reads the whole state, so only offline tools call it. */

import { assert } from "../../types/assert.ts";
import type { AccountId } from "../../types/ids.ts";
import { moduleAccountOf } from "../../types/modules/table_layout.ts";
import { STORAGE_DEPOSIT_ACCOUNT } from "../../types/transactions/transaction.ts";
import { readAmount, readInteger } from "../bank/amounts.ts";
import type { BlockExecutor } from "../block_executor.ts";
import type { LedgerState } from "../ledger_state.ts";
import { idText, PENDING, PENDING_STATES } from "../tables/record_layout.ts";
import { recordOffset } from "../tables/record_table.ts";
import type { Holder } from "./context.ts";
import type { Funds } from "./funds.ts";
import { pageOfHolders } from "./holder_bank.ts";

export interface AssetOwners {
  /** Posted balances above 0, those of modules included. */
  readonly balances: readonly Holder[];
  /** By a module's account, the owners that it names. */
  readonly inModules: ReadonlyMap<AccountId, readonly Holder[]>;
  /** By a module's account, its liabilities, or undefined if it does not say. For the deposit account it is an upper bound, without the
   *  deposits of subaccounts and cold accounts. */
  readonly owed: ReadonlyMap<AccountId, bigint | undefined>;
  /** What each subaccount may have in the deposit account. */
  readonly subaccountDeposit: bigint;
}

/** L8: the first three fields name the transfer. */
export interface OpenPending {
  readonly payer: AccountId;
  readonly nonce: number;
  readonly index: number;
  readonly amount: bigint;
}

const READING = { module: "kernel", name: "owners", access: "read", workMax: Number.MAX_SAFE_INTEGER } as const;
const ALL = { from: "0".repeat(64) as AccountId, limit: Number.MAX_SAFE_INTEGER, accountsMax: Number.MAX_SAFE_INTEGER };

export function listOwners(state: LedgerState, { runtime, dispatch }: BlockExecutor, asset: number): AssetOwners {
  const { feeAsset, accountDeposit, assetDeposit } = state.options.genesis.parameters;
  const inModules = new Map<AccountId, readonly Holder[]>();
  const ownersIn = (funds: Funds | undefined): readonly Holder[] =>
    funds?.ownersOf?.(asset) ??
    [...(funds?.liabilities() ?? [])].flatMap(({ owner, amount, asset: held = feeAsset }) =>
      held === asset && isAccount(owner) && amount > 0n ? [{ account: owner, amount }] : [],
    );
  const deposits = 2n * accountDeposit * BigInt(state.accounts.table.count) + assetDeposit * BigInt(state.assets.table.count);
  const owed = new Map<AccountId, bigint | undefined>(asset === feeAsset ? [[STORAGE_DEPOSIT_ACCOUNT, deposits]] : []);
  function add(account: AccountId, funds: Funds | undefined): void {
    inModules.set(account, ownersIn(funds));
    const all = funds === undefined ? [] : funds.liabilities();
    owed.set(account, all && [...all].reduce((sum, each) => ((each.asset ?? feeAsset) === asset ? sum + each.amount : sum), 0n));
  }
  function run(): void {
    for (const { reservedAccount, funds } of dispatch.hooks) if (reservedAccount !== undefined) add(reservedAccount, funds);
    for (const { stored, funds } of runtime.instances) add(moduleAccountOf(stored.api.id), funds);
  }
  runtime.setBlock(state.meta);
  runtime.frame.call({ ...READING, run }, undefined, undefined);
  assert(runtime.frame.code === 0, `each module lists its liabilities: ${runtime.frame.stack}`);
  return {
    balances: pageOfHolders(state.accounts, asset, ALL).holders,
    inModules,
    owed,
    subaccountDeposit: asset === feeAsset ? accountDeposit : 0n,
  };
}

/** An application may yield whole rows, in which `owner` is something else. */
const isAccount = (owner: unknown): owner is AccountId => typeof owner === "string" && /^[0-9a-f]{64}$/.test(owner);

export function listOpenPendings({ pendings }: LedgerState): readonly OpenPending[] {
  const open: OpenPending[] = [];
  for (let slot = 1; slot < pendings.table.count; slot++) {
    if (pendings.field(slot, PENDING.state) !== PENDING_STATES.pending) continue;
    const words = pendings.table.words(slot);
    const at = recordOffset(slot);
    open.push({
      payer: idText<AccountId>(words, at + PENDING.payer),
      nonce: readInteger(words, at + PENDING.nonce),
      index: pendings.field(slot, PENDING.index),
      amount: readAmount(words, at + PENDING.amount),
    });
  }
  return open;
}
