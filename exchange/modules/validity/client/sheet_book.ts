/** ZK12: what an operator knows of each account, which transfer batches it takes, and which go into the next batch. It makes no request. */

import { inputError } from "../../../../client/modules/errors.ts";
import { t } from "../../../../types/schema/index.ts";
import type { AccountRecord } from "../api.ts";
import { tagOf, unmaskBalance } from "../crypto/accounts.ts";
import type { Member } from "../crypto/batch_builder.ts";
import type { RollupScope } from "../crypto/statement.ts";
import {
  fitsBatch,
  type HashedSheet,
  hashedTransferBatchOf,
  isSignedBy,
  isWellFormed,
  spendingOf,
  splitTransferBatches,
  type TransferBatchScope,
} from "../crypto/transfer_batches.ts";
import { commitsBalances } from "../versions.ts";
import { elementOfHex, hexOfElement, isElement, numberOfBytes } from "../wire/elements.ts";
import { groupsOf, idsOfGroup, placesFor } from "../wire/groups.ts";
import { EXPIRY_MARGIN_MS, KEPT_MAX, PENDING_MAX, type Refusal, type TransferBatch, transferBatchSchema } from "../wire/operator.ts";
import { ID_MAX, SALT_BYTES, SHAPES } from "../wire/shapes.ts";
import { randomBytes } from "./context.ts";
import { coverOrderOf, sampleAccounts } from "./cover.ts";

/** Where an operator keeps view keys and transfer batches, as a secret text for each account. `set` must be durable when it returns. A Map
 *  is one that forgets. */
export interface OperatorStore {
  entries(): Iterable<readonly [id: number, text: string]>;
  set(id: number, text: string): unknown;
}

/** AK11: `signingKey` is the owner's present key. Default: its id. */
export type KeyedRecord = AccountRecord & { readonly signingKey?: string | undefined };

/** Accounts as the chain has them. Undefined: it has exited. */
export type Records = ReadonlyMap<number, KeyedRecord | undefined>;

interface Entry {
  readonly key: bigint;
  /** The chain's, when it was last read. */
  lastSheet: string;
  sheets: readonly HashedSheet[];
  /** The link of the last transfer batch that may be in a proof, and so cannot be replaced. */
  frozen: string | undefined;
  /** ZK19: it is known that the account can exit without its key. */
  readonly isCommitted?: boolean | undefined;
}

const storedSchema = t.object({
  chainId: t.hash,
  rollup: t.u32,
  key: t.hash,
  lastSheet: t.hash,
  sheets: t.list(transferBatchSchema, KEPT_MAX),
  isCommitted: t.optional(t.bool),
});

export const isOpen = (record: AccountRecord | undefined): record is AccountRecord => record !== undefined && !record.isExiting;

export class SheetBook {
  #scope: RollupScope;
  readonly #store: OperatorStore;
  readonly #entries = new Map<number, Entry>();
  /** Since when each account with pending transfer batches waits, the longest first. */
  readonly #waiting = new Map<number, number>();
  /** AK17: the accounts whose change of keys has spoilt a proof. */
  readonly #barred = new Set<number>();

  constructor(scope: RollupScope, store: OperatorStore) {
    this.#scope = scope;
    this.#store = store;
    for (const [id, text] of store.entries()) {
      const stored = storedSchema.read(parseJson(text));
      if (stored === undefined) throw inputError(`The operator's record of account ${id} is damaged. Delete it; its wallet renews it.`);
      if (stored.chainId !== scope.chainId || stored.rollup !== scope.rollup)
        throw inputError("The operator's store is that of another rollup or chain. Give each its own.");
      const sheets = stored.sheets.map((sheet) => hashedTransferBatchOf(this.#scopeOf(id), sheet));
      this.#entries.set(id, { ...stored, key: elementOfHex(stored.key), sheets, frozen: sheets.at(-1)?.link });
      if (this.#pending(id).length > 0) this.#waiting.set(id, 0);
    }
  }

  /** Infinity if no transfer batch waits. */
  get waitingSinceMs(): number {
    return this.#waiting.values().next().value ?? Number.POSITIVE_INFINITY;
  }

  get scope(): RollupScope {
    return this.#scope;
  }

  /** ZK19: the accounts that may have no commitment yet. */
  get uncommitted(): readonly number[] {
    return commitsBalances(this.#scope.version)
      ? [...this.#entries].flatMap(([id, { isCommitted }]) => (isCommitted === true ? [] : [id]))
      : [];
  }

  hasKey = (id: number, keyHex: string): boolean => this.#entries.get(id)?.key === elementOfHex(keyHex);
  has = (id: number): boolean => this.#entries.has(id);
  sheetsOf = (id: number): readonly TransferBatch[] => this.#entries.get(id)?.sheets ?? [];

  /** Takes what an upgrade or a retirement has changed. Returns the accounts whose waiting transfer batches this has made impossible. */
  follow({ version, isRetired }: Pick<RollupScope, "version" | "isRetired">): readonly number[] {
    this.#scope = { ...this.#scope, version, isRetired };
    return [...this.#waiting.keys()].filter((id) => {
      const [entry, pending] = [this.#entries.get(id) as Entry, this.#pending(id)];
      const at = pending.findIndex((sheet) => !this.#canCarry(id, sheet));
      if (at >= 0) this.#save(id, { ...entry, sheets: entry.sheets.filter((sheet) => !pending.includes(sheet, at)) });
      if (at === 0) this.#waiting.delete(id);
      return at >= 0;
    });
  }

  /** Returns false unless this is the account's view key. */
  register(id: number, record: AccountRecord, keyHex: string): boolean {
    const key = elementOfHex(keyHex);
    if (!isElement(keyHex) || tagOf(key) !== record.tag) return false;
    const isCommitted = commitsBalances(this.#scope.version) && record.salt === 0n;
    if (!this.hasKey(id, keyHex)) this.#save(id, { key, lastSheet: record.lastSheet, sheets: [], frozen: undefined, isCommitted });
    return true;
  }

  /** For a registered account. The transfer batch follows its last one, or replaces that if it keeps all its payments. */
  accept(id: number, record: KeyedRecord, given: TransferBatch, nowMs: number): "ok" | Refusal {
    const [entry, scope] = [this.#entries.get(id) as Entry, this.#scopeOf(id)];
    if (this.#barred.has(id) || !isWellFormed(scope, given) || !this.#canCarry(id, given)) return "badSheet";
    const sheet = hashedTransferBatchOf(scope, given);
    if (entry.sheets.some(({ link }) => link === sheet.link)) return "ok";
    if (sheet.expiresAtMs <= nowMs + EXPIRY_MARGIN_MS || !isSignedBy(record.signingKey ?? record.owner, scope, sheet)) return "badSheet";
    const { settled, pending } = splitTransferBatches(entry.sheets, record.lastSheet);
    const last = pending.at(-1);
    const isReplacing =
      last?.previous === sheet.previous && last.link !== entry.frozen && last.payments.every((each, at) => sheet.payments[at] === each);
    if (!isReplacing && sheet.previous !== (last?.link ?? record.lastSheet)) return "conflict";
    const queue = [...pending.slice(0, isReplacing ? -1 : undefined), sheet];
    if (queue.length > PENDING_MAX) return "queueFull";
    if (spendingOf(queue) > unmaskBalance(entry.key, record) + record.waiting) return "insufficientFunds";
    this.#save(id, { ...entry, lastSheet: record.lastSheet, sheets: [...settled, ...queue].slice(-KEPT_MAX) });
    if (!this.#waiting.has(id)) this.#waiting.set(id, nowMs);
    return "ok";
  }

  /** AK17: drops the account's waiting transfer batches if an earlier key has signed them. Returns whether it has. */
  dropIfKeyChanged(id: number, record: KeyedRecord): boolean {
    const entry = this.#entries.get(id);
    if (entry === undefined) return false;
    const { settled, pending } = splitTransferBatches(entry.sheets, record.lastSheet);
    if (!pending.some((sheet) => this.#hasOldKey(id, record, sheet))) return false;
    this.#save(id, { ...entry, lastSheet: record.lastSheet, sheets: settled });
    this.#waiting.delete(id);
    return true;
  }

  /** AK17: after the chain has refused a signature in a batch of these members. `records` were read since. */
  barSpoilers(members: readonly Member[], records: Records): void {
    for (const { id, sheet } of members) {
      const record = records.get(id);
      if (record !== undefined && sheet !== undefined && this.#hasOldKey(id, record, sheet as HashedSheet)) this.#barred.add(id);
    }
  }

  /** The accounts to read for a batch: payers in the order of waiting with their payees, and then idle ones. ZK20: from version 2 on, a
   *  payee comes with its group, and nothing depends on which member it is. */
  choose(): readonly number[] {
    const { places } = SHAPES[this.#scope.shape];
    const chosen = new Set<number>();
    const addAllOrNone = (ids: readonly number[]): void => {
      const added = ids.filter((id) => !chosen.has(id) && this.has(id));
      if (chosen.size + added.length <= places) for (const id of added) chosen.add(id);
    };
    for (const id of this.#waiting.keys()) addAllOrNone(this.#needed(id));
    for (const ids of this.#cover()) {
      if (chosen.size === places) break;
      addAllOrNone(ids);
    }
    return [...chosen];
  }

  /** The members of a batch among these accounts, whose transfer batches are frozen by this. It forgets accounts that are leaving, and
   *  drops transfer batches that can never be settled. */
  take(records: Records, nowMs: number): { readonly members: readonly Member[]; readonly dropped: readonly number[] } {
    for (const [id, record] of records) {
      const entry = this.#entries.get(id);
      // A new testnet has the chain id of the last one, and so may meet its store.
      if (!isOpen(record) || entry === undefined || tagOf(entry.key) !== record.tag) this.#entries.delete(id);
      else entry.lastSheet = record.lastSheet;
    }
    const [members, dropped]: [Member[], number[]] = [[], []];
    for (const [id, account] of records) {
      if (account !== undefined && this.dropIfKeyChanged(id, account)) dropped.push(id);
      const [entry, [first]] = [this.#entries.get(id), this.#pending(id)];
      const isDead = entry !== undefined && first !== undefined && !this.#canSettle(entry, account as AccountRecord, first, nowMs);
      if (isDead) this.#save(id, { ...entry, sheets: splitTransferBatches(entry.sheets, entry.lastSheet).settled });
      if (isDead) dropped.push(id);
      if (isDead || first === undefined) this.#waiting.delete(id);
      if (entry === undefined || account === undefined) continue;
      // ZK20: a payee that is here only because it has signed does not bring its group.
      const sheet = !isDead && this.#needed(id).every((each) => records.has(each)) ? first : undefined;
      if (sheet !== undefined && this.#pending(id).length === 1) entry.frozen = sheet.link;
      members.push({ id, account, key: entry.key, newSalt: numberOfBytes(randomBytes(SALT_BYTES)) | 1n, sheet });
    }
    return { members, dropped };
  }

  /** After a batch is settled, its payers go to the end of the line. */
  noteSettled(members: readonly Member[], nowMs: number): void {
    for (const { id, sheet } of members) {
      const entry = this.#entries.get(id);
      if (entry === undefined) continue;
      if (sheet !== undefined) entry.lastSheet = (sheet as HashedSheet).link;
      if (commitsBalances(this.#scope.version) && entry.isCommitted !== true) this.#save(id, { ...entry, isCommitted: true });
      if (sheet === undefined) continue;
      this.#waiting.delete(id);
      if (this.#pending(id).length > 0) this.#waiting.set(id, nowMs);
    }
  }

  /** The known accounts that a batch must name to carry this account's next transfer batch. */
  #needed(id: number): readonly number[] {
    return [...placesFor(this.#scope, id, this.#pending(id)[0]?.transfers ?? [])].filter(this.has);
  }

  /** What fills spare places, in its order. Accounts without a commitment come first (ZK19). */
  #cover(): Iterable<readonly number[]> {
    const [shape, ids, [payer = 0]] = [SHAPES[this.#scope.shape], [...this.#entries.keys()], this.#waiting.keys()];
    if (!commitsBalances(this.#scope.version)) return sampleAccounts(ids);
    const { transfers = [], withdrawal = 0n } = this.#pending(payer)[0] ?? {};
    const payees = transfers.map(({ payee }) => payee);
    // ZK21: a withdrawal is public, so it must not show the cover of an empty payment. No group has the number ID_MAX.
    const groups = payees.length === 0 && withdrawal > 0n ? [ID_MAX] : groupsOf(shape, payees);
    const sheet = { key: this.#entries.get(payer)?.key ?? 0n, groups };
    return [...groupsOf(shape, this.uncommitted), ...coverOrderOf(groupsOf(shape, ids), sheet)].map((group) => idsOfGroup(shape, group));
  }

  /** Whether the next batch names the groups of all payees. A retired rollup carries no transfers (ZK17, ZK20). */
  #canCarry(id: number, { transfers }: TransferBatch): boolean {
    return fitsBatch(this.#scope, id, transfers) && !(this.#scope.isRetired && transfers.length > 0);
  }

  #canSettle({ key }: Entry, record: AccountRecord, sheet: HashedSheet, nowMs: number): boolean {
    const isCovered = spendingOf([sheet]) <= unmaskBalance(key, record) + record.waiting;
    return isCovered && sheet.expiresAtMs > nowMs + EXPIRY_MARGIN_MS && sheet.transfers.every(({ payee }) => this.has(payee));
  }

  /** A first key never comes back, so under it `accept` has verified the transfer batch already. */
  #hasOldKey(id: number, { owner, signingKey = owner }: KeyedRecord, sheet: HashedSheet): boolean {
    return signingKey !== owner && !isSignedBy(signingKey, this.#scopeOf(id), sheet);
  }

  #scopeOf = (id: number): TransferBatchScope => ({ ...this.#scope, id });

  #pending(id: number): readonly HashedSheet[] {
    const entry = this.#entries.get(id);
    return entry === undefined ? [] : splitTransferBatches(entry.sheets, entry.lastSheet).pending;
  }

  #save(id: number, entry: Entry): void {
    this.#store.set(id, JSON.stringify(storedSchema.write({ ...this.#scope, ...entry, key: hexOfElement(entry.key) })));
    this.#entries.set(id, entry);
  }
}

export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
