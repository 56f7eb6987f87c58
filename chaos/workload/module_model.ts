/** The hooks by which a module extends the auditor's two independent computations: the ledger model, which predicts results and roots, and
 *  the receipt ledger, which recomputes balances from reported receipts. Neither may use the module's `state/`. */

import type { Keygen } from "../../engine/sealing/keygen/interface.ts";
import type { Ledger, LedgerOptions } from "../../ledger/ledger.ts";
import type { ModuleState } from "../../ledger/modules/interface.ts";
import type { ExecutableBlock, ExecutionResult } from "../../types/application.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import type { BuiltBlock } from "../../types/blocks/builder.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { Member } from "../../types/members/members.ts";
import type { PlannedModule } from "../../types/modules/upgrade_plan.ts";
import type { Changes } from "../../types/revisions.ts";
import type { Operation, TransactionPayload } from "../../types/transactions/transaction.ts";
import type { Validator } from "../../types/votes/validator_set.ts";
import type { CheckedCluster } from "../checks/checker.ts";
import type { DeclaredHooks } from "../modules/declared.ts";
import type { ModelDeposits } from "../modules/model_deposits.ts";
import type { Tally } from "../modules/tally.ts";
import type { Scenario } from "../scenario/manifest.ts";
import type { Actions, ModelAccount, ModelLimits, ModelReceipt, Parties } from "./ledger_model_records.ts";
import type { RootParts } from "./ledger_model_root.ts";

export interface ModelHooks extends DeclaredHooks {
  /** Returns undefined if the chain does not use the module. */
  createModel?(context: ModelContext): ModuleModel | undefined;
  /** Returns undefined if the chain does not use the module. */
  createReceiptRules?(genesis: Genesis, bank: ReceiptBank): ReceiptRules | undefined;
  /** DM8: called in place of the two above, if the scenario uses the module. */
  createTestOracle?(context: TestOracleContext): TestOracle | undefined;
  /** DM8: replaces the module in each ledger that runs a model. It may read the auditor's ledger, which executes each block first. */
  besideModel?(own: ModuleState, ledger: Ledger): ModuleState;
  /** Decodes a transaction in an encoding of the module's own. Returns undefined for all other bytes. */
  readTransaction?(bytes: Uint8Array, scenario: Scenario): ModuleTransaction | undefined;
}

export interface TestOracleContext {
  /** The auditor's ledger. Only read it. */
  readonly ledger: Ledger;
  /** Opens another ledger of the same chain at genesis, with these implementations in place of their modules' own. */
  openLedger(...replacements: readonly ModuleState[]): Ledger;
  /** What the ledger was created with. */
  readonly options: LedgerOptions;
  readonly scenario: Scenario;
  /** The names of the modules that the scenario uses. */
  readonly used: readonly string[];
  /** The run's signature backend. */
  readonly verifyEd25519: CheckedCluster["verifyEd25519"];
  /** The signatures that the auditor's ledger has found valid while it executed the last block. */
  readonly accepted: readonly { readonly publicKey: Uint8Array; readonly message: Uint8Array }[];
}

export interface TestOracle {
  /** Called before the auditor's ledger executes the block. */
  prepare?(block: ExecutableBlock): void;
  /** Called after the auditor's ledger has executed the block. Describes the first violated invariant or difference from a model. */
  follow(block: ExecutableBlock, result: ExecutionResult): string | undefined;
}

export interface ModuleTransaction {
  /** Gives the sender, nonce and fee. */
  readonly payload: TransactionPayload;
  readonly signature: Uint8Array;
  /** The signed bytes. */
  readonly message: Uint8Array;
}

/** The run that a model audits. */
export interface AuditedRun {
  readonly scenario: Scenario;
  readonly cluster: Pick<CheckedCluster, "bls" | "verifyEd25519" | "chainId">;
  /** An observer's key generation, on a chain that seals and changes its validator set. */
  readonly keygen: Keygen | undefined;
  /** Counts the results of declared modules' operations. */
  readonly tally?: Tally | undefined;
}

/** What a module's model may use of the ledger model. */
export interface ModelContext {
  readonly genesis: Genesis;
  readonly limits: ModelLimits;
  /** Undefined when a ledger is compared with the model without a cluster. */
  readonly run: AuditedRun | undefined;
  readonly storage: {
    account(id: string, asset: number): ModelAccount | undefined;
    hasAsset(asset: number): boolean;
    decimalsOf(asset: number): number | undefined;
    open(account: { readonly id: string; readonly asset: number }): ModelAccount;
  };
  /** Posts a transfer without checking it. A rollback undoes it. */
  move(parties: Parties, amount: bigint): void;
  /** RW4. Call it during a block only. */
  deposits(): ModelDeposits;
  /** RV2, GW4. Call it during a block only. */
  kernel(): {
    changes(): Changes;
    takeWork(work: number): boolean;
    readonly members: { writesFor(account: string): string | undefined };
  };
  /** Runs `act`, and undoes what it did unless it returns true. */
  attempt(act: () => boolean): void;
  /** Registers what to do if the current linked chain or group is rolled back. */
  onUndo(undo: () => void): void;
}

export interface ModelBlock {
  readonly height: number;
  readonly timeMs: number;
  /** Undefined if the proposer built the block. */
  readonly built?: BuiltBlock | undefined;
}

export interface OperationContext extends Actions {
  /** Position of the operation in `operations`. */
  readonly index: number;
  /** True in a linked chain or a group, where a later failure rolls the operation back. */
  readonly isUndoable: boolean;
}

/** A builder's bond, as the check of bids needs it. */
export interface ModelBond {
  readonly id: string;
  readonly bond: bigint;
  /** Height at which the builder began to unbond, or 0. */
  readonly unbondingAt: number;
  /** Last height of its suspension, or 0. */
  readonly boxedUntil: number;
}

export type ModelMember = Pick<Member, "id" | "owner" | "isSeated" | "isAdmitted">;

/** Hooks for a block, in the order in which they are called, and then what is read after a block. */
export interface ModuleModel {
  /** UP11: a plan names a later version of a module with a legacy placement. Returns true if that is this module, and it has switched.
   *  A rollback undoes the switch. */
  upgrade?(planned: PlannedModule, block: ModelBlock): boolean;
  beginBlock?(block: ModelBlock): void;
  /** The account that takes the fees of this block's open lane in place of the fee account. */
  feeRecipient?(): string | undefined;
  /** Called after the sealed lane and before the bundle. */
  beginOpenLane?(): void;
  /** Returns the codes of all conditions that fail; the lowest is the result. An empty list means that the operation was executed.
   *  Returns undefined for an operation that is not the module's. */
  execute?(operation: Operation, context: OperationContext): readonly number[] | undefined;
  /** Replaces the receipts of open transactions that have an encoding of the module's own. */
  completeReceipts?(
    block: { readonly header: BlockHeader; readonly transactions: readonly { readonly bytes: Uint8Array }[] },
    receipts: readonly ModelReceipt[],
  ): readonly ModelReceipt[];
  endBlock?(block: ModelBlock): void;
  /** The encoded events of the last block. A chain has a receipt history if one of its models has this hook. */
  events?(): readonly Uint8Array[];
  /** What the last block paid its proposer. */
  proposerPayment?(): bigint;
  /** The validators of the next block, if they may differ from those of genesis. */
  validators?(): readonly Validator[];
  /** MK90: the table of members as the last block's transactions left it. Empty before the first block with members. */
  members?(): readonly ModelMember[];
  bonds?(): readonly ModelBond[];
  rootParts?(): RootParts;
  /** Describes the first of the module's invariants that is violated. */
  findError?(): string | undefined;
}

export interface Transfer {
  readonly payer: string;
  readonly payee: string;
  readonly asset: number;
  readonly amount: bigint;
}

/** What a module's receipt rules may use of the receipt ledger. */
export interface ReceiptBank {
  /** Returns an error if the payer is overdrawn afterwards. */
  move(transfer: Transfer): string | undefined;
  hasFeeAccount(id: string): boolean;
  /** RW4: whether the operation has paid or returned the deposit of a row, which the receipt ledger moves by itself. */
  hasRowDeposit(operation: Operation): boolean;
  /** All credits in the fee asset since the account was opened. */
  creditsOf(id: string): bigint;
}

/** Moves the money that successful operations of a module imply. The hooks return a message if a receipt cannot be true. */
export interface ReceiptRules {
  owns(operation: Operation): boolean;
  apply(operation: Operation, sender: string): string | undefined;
  beginBlock?(built: BuiltBlock | undefined): string | undefined;
  feeRecipient?(): string | undefined;
  beginOpenLane?(): void;
  endBlock?(built: BuiltBlock | undefined): string | undefined;
}

/** Calls `ask` for each item in order, and returns the first defined result. */
export function firstDefined<Item, Result>(items: readonly Item[], ask: (item: Item) => Result | undefined): Result | undefined {
  for (const item of items) {
    const result = ask(item);
    if (result !== undefined) return result;
  }
  return undefined;
}
