/** The hooks through which the kernel drives a module (L27). A module has two parts: its `ModuleStore` holds tables and belongs to one
 *  `LedgerState`; its `ModuleHooks` execute blocks and are created once that state is complete. Hooks run in the order of the module list. */

import type {
  CheckResult,
  ExecutableBlock,
  ExecutionResult,
  ParsedTransaction,
  Queries,
  StateSnapshot,
  TransactionReceipt,
} from "../../types/application.ts";
import type { BuiltBlock } from "../../types/blocks/builder.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { AccountId } from "../../types/ids.ts";
import type { ProtocolRules } from "../../types/protocol_rules.ts";
import type { Priority } from "../../types/transactions/priority.ts";
import type { MetaRecord } from "../tables/meta_record.ts";
import type { RecordTable } from "../tables/record_table.ts";
import type { TableSize } from "../tables/table_sizes.ts";
import type { Router } from "../transactions/routing.ts";
import type { FeeEnvelope, TransactionReader } from "../transactions/transaction_reader.ts";
import type { DeclaredModules } from "./callbacks.ts";
import type { Funds } from "./funds.ts";
import type { Partitions } from "./partitions.ts";

/** The height, time and protocol rules of the block or dry run that is being executed. */
export interface BlockContext {
  readonly height: number;
  readonly timeMs: number;
  readonly rules: ProtocolRules;
}

/** The final state of the chain that a new genesis names as its origin (E16). */
export interface Inheritance extends Pick<StateSnapshot, "manifest" | "chunks"> {
  /** The encoded candidate table, if the validator set of that chain could change. */
  readonly candidates?: Uint8Array | undefined;
}

/** The inherited state is not the one that genesis names as its origin. */
export class WrongInheritance extends Error {
  override readonly name = "WrongInheritance";
}

export interface ModuleStore {
  /** In the order of the state root and of snapshots. */
  readonly tables: readonly RecordTable[];
  /** A record beside the tables. Its first 32 bytes are the hash of the module's parameters. */
  readonly meta?: MetaRecord | undefined;
  /** MK34: only beside `meta`. */
  readonly partitions?: Partitions | undefined;
  tableSizes?(): readonly TableSize[];
  /** Writes the module's first records. Called once per chain, at genesis or before the block of the activation height. */
  activate?(): void;
  /** Rebuilds the indexes after the tables were loaded from a snapshot. Returns false if the tables are inconsistent. */
  rebuild?(): boolean;
  /** Returns false if a restored snapshot was made under another configuration of this module. */
  matchesConfiguration?(): boolean;
  /** Adapts records of the origin chain, which ended at `lastHeight`, to a chain that counts from 0. May throw WrongInheritance. */
  inherit?(inheritance: Inheritance, lastHeight: number): void;
  /** Captures the tables for proofs against the current root. The result is what `FrozenAccounts.service` returns; `count` is the
   *  number of records that it holds. */
  freeze?(): { readonly count: number };
  /** UP9: why a plan cannot give this open module the parameters in `planned`. Left out: it is active already. */
  findPlanError?(planned: Genesis): string | undefined;
  /** UP11: why a plan cannot take this open module to its next version with the parameters in `planned`. */
  findUpgradeError?(planned: Genesis): string | undefined;
  /** `reader` holds the transaction that is being executed. Called again when a plan names the module, and when that plan is dropped. */
  start(reader: TransactionReader, declared: DeclaredModules): ModuleHooks;
}

export interface ModuleHooks {
  /** What `Ledger.service` returns: the module's own read interface. */
  readonly service?: unknown;
  /** What the declared module with this id finds in its context if it needs this one. Left out: `service`. */
  serviceFor?(id: number): unknown;
  /** The account that holds the module's funds. It cannot send transactions. */
  readonly reservedAccount?: AccountId | undefined;
  /** MK50: of `reservedAccount`. */
  readonly funds?: Pick<Funds, "liabilities"> | undefined;
  /** CS2: the ids whose accounts must not be evicted. */
  pinnedIds?(): readonly AccountId[];
  /** Executes the operation kinds that the module's declaration claims. */
  readonly operations?: OperationHandler | undefined;
  /** MK35: asked before each block and each dry run. At most one module of a chain has it. */
  router?(): Router | undefined;
  /** By the first byte of a transaction. */
  readonly transactions?: ReadonlyMap<number, TransactionHandler> | undefined;
  /** At most one module of a chain has it. */
  readonly fees?: FeeHandler | undefined;
  /** The engine's queries that this module answers. */
  readonly queries?: Partial<Queries> | undefined;
  /** AK6: ends the rights that the account's old key has granted. It runs inside the change, which may be rolled back, and never fails. */
  onKeyChange?(account: AccountId): void;
  /** Runs before the first transaction of a block. */
  beginBlock?(block: ExecutableBlock): void;
  /** Runs after every module's `beginBlock`. It must not change the state. */
  reserveWork?(): void;
  /** Runs after `beginBlock`, and before a dry run. It must not change the state. */
  setContext?(context: BlockContext): void;
  /** Runs after the last transaction of a block. */
  endBlock?(block: ExecutableBlock): void;
  /** Returns the block's events for the history (X59), 64 bytes each. At most one module of a chain has it. */
  takeEvents?(): Uint8Array;
}

/** Operations of one 64-byte slot. No method allocates on the path of execution. */
export interface OperationHandler {
  /** Executes the operation at word `at` of the reader and returns its result code. The kernel has checked the flags. */
  execute(kind: number, at: number): number;
  /** Drops cached lookups. Called when a transaction begins and after a rollback. */
  forget?(): void;
  /** The most of the fee asset that the operation at byte `at` takes from its sender. */
  spendingOf(view: DataView, at: number): bigint;
  /** MK20: the kinds that can have priority, and the priority of such an operation at word `at` of the reader. Read-only; it may
   *  allocate. */
  readonly urgent?: { readonly kinds: readonly number[]; of(kind: number, at: number): Priority | undefined } | undefined;
}

/** A transaction kind with its own encoding. */
export interface TransactionHandler {
  /** Left out for a free kind, which has no sender and no nonce. */
  envelopeOf?(transaction: ParsedTransaction): FeeEnvelope;
  /** Decides whether a transaction of a free kind is worth ordering. Returns the refusal if it is not. */
  check?(transaction: ParsedTransaction): CheckResult;
  /** Runs after the kernel has taken the fee. */
  execute(transaction: ParsedTransaction, context: BlockContext): Omit<TransactionReceipt, "hash">;
  /** The most of the fee asset that the transaction takes from its sender beside the fee. Left out: nothing. */
  spendingOf?(transaction: ParsedTransaction): bigint;
}

/** The fee step of a block that its proposer bought from somebody else (L19, L26). */
export interface FeeHandler {
  /** Runs before the sealed lane. Returns the key of the account that receives the fees of open transactions. */
  beginBuilt(built: BuiltBlock, block: ExecutableBlock): Uint32Array;
  /** Runs after the sealed lane. */
  beginOpen(): void;
  /** Runs after the last transaction and before `endBlock`. Returns what the proposer was paid in all. */
  endBuilt(): bigint;
  /** The bidders whose records the last block changed. */
  changes(): NonNullable<ExecutionResult["bidders"]>;
}
