/** What the kernel gives a declared module: its tables, the bank, its events, and the block and operation under way.
 *
 *  Most things come in two forms. The word form reads and writes 32-bit words at the offsets of the declaration and allocates nothing.
 *  The object form takes and returns decoded values. A call that cannot go on (the table is full, the funds are short, the work is
 *  spent) ends the handler, and the kernel rolls the operation back with that code (MK6). */

import type { VerifyEd25519 } from "../../types/backends.ts";
import type { AccountId, ChainId } from "../../types/ids.ts";
import type { PageTable } from "../../types/modules/database.ts";
import type { Fields, ModuleApi, Values } from "../../types/modules/declaration.ts";
import type { Changes } from "../../types/revisions.ts";
import type { KeySharing } from "../../types/sealing/key_holder.ts";
import type { ValidatorSetContext } from "../../types/votes/validator_set.ts";
import type { UndoLog } from "../tables/undo_log.ts";
import type { Work } from "../work/interface.ts";

/** The codes with which a movement of money can fail. */
export type BankCodeName =
  | "assetNotFound"
  | "sameAccount"
  | "payerNotFound"
  | "payeeNotFound"
  | "insufficientFunds"
  | "debitsOverflow"
  | "creditsOverflow"
  | "accountTableFull";

export interface PageRequest<K = Values> {
  /** From 1 to PAGE_ENTRIES_MAX. */
  readonly limit: number;
  /** Ordered tables only: start at this key, or at the next one above it. */
  readonly from?: K | undefined;
  /** Ordered tables only: the values of the key's first fields, such as `{ owner }`. Only the entries that have them are listed. */
  readonly prefix?: Partial<K> | undefined;
  /** The cursor of the previous page. */
  readonly cursor?: string | undefined;
}

export interface Page<K = Values, V = Values> {
  /** In key order if the table is ordered, otherwise in slot order. A page may be short, or empty, and still have a cursor. */
  readonly entries: readonly { readonly key: K; readonly value: V }[];
  /** Undefined: this is the last page. */
  readonly cursor: string | undefined;
}

/** Each method throws a TypeError for a key or value that does not fit the declaration. */
export interface TableReader<K = Values, V = Values> {
  /** How many entries it has. */
  readonly count: number;
  get(key: K): V | undefined;
  has(key: K): boolean;
  list(request: PageRequest<K>): Page<K, V>;
}

export interface ObjectTable<K = Values, V = Values> extends TableReader<K, V> {
  put(key: K, value: V): void;
  /** Returns false if there was no such entry. */
  delete(key: K): boolean;
}

/** An entry is named by its slot, which stays valid until the entry is removed. Slot 0 means none. */
export interface WordTable {
  find(key: Uint32Array, at: number): number;
  /** The slot of the key. If the key is new, its value is all zero. */
  insert(key: Uint32Array, at: number): number;
  remove(slot: number): void;
  /** One word of the value. */
  word(slot: number, word: number): number;
  setWord(slot: number, word: number, value: number): void;
  readKey(slot: number, target: Uint32Array, at: number): void;
  readValue(slot: number, target: Uint32Array, at: number): void;
  /** The words must be a canonical encoding of the value. */
  writeValue(slot: number, source: Uint32Array, at: number): void;
  /** Ordered tables only: the entry with this key or the next one above it. */
  seek(key: Uint32Array, at: number): number;
  /** Ordered tables only: the entry with the next key. `next(0)` is the first. */
  next(slot: number): number;
}

/** MK12. An amount of zero moves nothing and always succeeds. `asset` left out is the fee asset. */
export interface ObjectBank {
  /** The module's own account. Nobody can sign for it. */
  readonly account: AccountId;
  readonly feeAsset: number;
  /** Moves money from the sender to the module. Only in an operation. */
  take(movement: { readonly amount: bigint; readonly asset?: number }): void;
  /** Moves money from the module to an open account. */
  pay(movement: { readonly to: AccountId; readonly amount: bigint; readonly asset?: number }): void;
  /** `pay` that returns the code of a failure and lets the handler go on: for a payout to an account that may have been closed. */
  tryPay(movement: { readonly to: AccountId; readonly amount: bigint; readonly asset?: number }): "ok" | BankCodeName;
  /** Opens the module's account in an asset unless it is open, and returns the asset's decimals. The issuer can no longer close the
   *  asset then (L24). */
  open(account: { readonly asset: number }): { readonly decimals: number };
  /** What an account can spend; 0 if it is not open. */
  balanceOf(query: { readonly account: AccountId; readonly asset?: number }): bigint;
}

export interface KeyBank {
  /** AK19: the account for which this key signs or has signed. Any other id is its own account. */
  accountOf(id: AccountId): AccountId;
}

export interface Holder {
  readonly account: AccountId;
  readonly amount: bigint;
}

/** MK50: what the account of a declared module has of an asset. */
export interface Custody extends Holder {
  /** Undefined: the module does not say whose it is. */
  readonly owners: (() => readonly Holder[]) | undefined;
}

/** MK21: who has an asset, by posted balances. The asset must exist. Its issuer has none of it. */
export interface HolderBank {
  issuerOf(asset: number): AccountId;
  /** All that is issued. */
  supplyOf(asset: number): bigint;
  /** The holders from an id on, in the order of ids. A page ends before the id `next`, once it has `limit` holders or has read
   *  `accountsMax` accounts of any asset. Both are at least 1. */
  holdersOf(
    asset: number,
    page: { readonly from: AccountId; readonly limit: number; readonly accountsMax: number },
  ): { readonly holders: readonly Holder[]; readonly next: AccountId | undefined };
  /** The other active modules that have some of it, by id. */
  custodyOf(asset: number): readonly Custody[];
  /** What holders have gained, or below 0 lost, since the last block, by asset and id. It is complete in `afterBlock`. */
  changesOf(assets: readonly number[]): readonly (Holder & { readonly asset: number })[];
}

/** An amount is four words, and an account id eight. */
export interface WordBank {
  takeWords(asset: number, amount: Uint32Array, at: number): void;
  /** Returns a result code: 0, or the number of a BankCodeName. */
  tryPayWords(to: Uint32Array, toAt: number, asset: number, amount: Uint32Array, at: number): number;
}

/** The block that is being executed. In a query, the last executed one. */
export interface BlockInfo {
  readonly height: number;
  readonly timeMs: number;
}

/** Valid only while an operation runs. */
export interface Sender {
  readonly id: AccountId;
  /** The id as eight words. Do not write to them. */
  readonly words: Uint32Array;
  /** RE1: the first slot of the operation in its transaction. */
  readonly slot: number;
  /** MK30: a program or another chain acts as this account, which may have no key. */
  readonly isInCall: boolean;
}

export interface Organisation {
  /** The member's permanent id: the account of its first validator key. */
  readonly id: AccountId;
  /** The account that acts for it now. */
  readonly owner: AccountId;
}

/** MK90: the organisations in the validator set, without those that a vote has expelled. */
export interface Members {
  /** Ascending by id. */
  list(): readonly Organisation[];
  /** The id of the member for which this account acts, as its owner or as a writer that it has added. */
  of(account: AccountId): AccountId | undefined;
}

type FieldsOf<L> = L extends { readonly fields: infer F extends Fields } ? F : never;
export type ValuesOf<L> = Values<FieldsOf<L>>;
export type ObjectTableOf<T> = T extends { readonly key: infer K; readonly value: infer V } ? ObjectTable<ValuesOf<K>, ValuesOf<V>> : never;

export interface EncodedOperation {
  readonly module: number;
  readonly operation: number;
  readonly payload: Uint8Array;
}

export interface ModuleContext<A extends ModuleApi = ModuleApi> {
  /** MK71: the declaration that the handlers were written for, with the `version` that the chain runs. */
  readonly api: A;
  readonly tables: { readonly [K in keyof A["tables"]]: ObjectTableOf<A["tables"][K]> & WordTable };
  /** QL1: the last table of an application with a database. */
  readonly pages?: PageTable;
  readonly bank: ObjectBank & WordBank & HolderBank & KeyBank;
  /** MK26: the attachment reaches the module's node part as it is, so do not change it afterwards. */
  readonly emit: { readonly [K in keyof A["events"]]: (event: ValuesOf<A["events"][K]>, attachment?: Uint8Array) => void };
  readonly emitWords: { readonly [K in keyof A["events"]]: (words: Uint32Array, at: number) => void };
  /** From the plan that activated this version. */
  readonly parameters: ValuesOf<A["parameters"]>;
  /** MK32: the validators of the block under way, and between blocks those of the next one. It costs no work. */
  readonly validators: () => ValidatorSetContext;
  readonly members: Members;
  /** MK40: the sealing key of the block under way. Undefined while there is none, and in any call but the hook `beginBlock`. */
  readonly keySharing: () => KeySharing | undefined;
  /** What a word-form handler returns. */
  readonly codes: Readonly<
    Record<"ok" | (keyof A["errors"] & string) | BankCodeName, ResultCode<(keyof A["errors"] & string) | BankCodeName>>
  >;
  readonly block: BlockInfo;
  readonly sender: Sender;
  readonly chainId: ChainId;
  /** RV2: the changes of the chain's revision. Every plan builds all handlers anew, so a module may keep them. */
  readonly changes: Changes;
  /** MK28: the result of the running operation's hook `verify`. It may take milliseconds, so ask after the cheap checks. */
  readonly isVerified: () => boolean;
  /** Verifies a signature with the ledger's suite. From revision 1 on it costs 64 work (GW4). */
  readonly verifyEd25519: VerifyEd25519;
  /** AK11: the public key that signs for an account now. Verify an account's signature against this, never against its id. */
  readonly keyOf: (account: AccountId) => AccountId;
  /** MK44: whether `job`, a statement with its proof, holds. Ask once, after the cheap checks. `charge` records that the module's budget
   *  for verifying was used. It runs first, and again after the rollback if the operation fails. GW8: it may also run in place of
   *  the operation, on a later state than the handler saw, so it must read what it changes. */
  readonly isProven: (job: Uint8Array, charge: () => void) => boolean;
  /** MK29: whether the module that issues this asset has stopped redeeming it. It costs no work. */
  readonly isSuspended: (asset: number) => boolean;
  readonly work: Work;
  /** For an index that the module keeps in memory: an action saved here is undone when the operation is rolled back. */
  readonly undo: Pick<UndoLog, "saveAction">;
  /** MK72: while a plan creates the module again, returns the `service` of the handlers that have run so far. */
  readonly runningService?: () => unknown;
  /** MK19: runs a step in an undo scope of its own. If it returns false, aborts or throws, it is taken back, the result is false, and the
   *  handler or hook goes on. Its work stays spent. GW9: a hook starts no step once `work.canStep` is false, unless it is a part of
   *  another step or `cannotWait`. */
  readonly attempt: (step: () => boolean, how?: { readonly cannotWait: boolean }) => boolean;
  /** MK19: operations of declared modules, which a hook can run with this module's account as their sender. */
  readonly operations: {
    /** Whether the operation passes the checks of MK4 up to `malformedArguments`. */
    isWellFormed(operation: EncodedOperation): boolean;
    /** Returns the result code. The operation has its own undo scope and its own bound of work. */
    execute(operation: EncodedOperation): number;
  };
}

declare const CODE_NAME: unique symbol;
/** A number from `codes`. The brand keeps a handler from returning a code that its module does not declare. */
export type ResultCode<Name extends string = string> = number & { readonly [CODE_NAME]: Name };
