/** ZK12: what an operator knows of each account, which sheets it takes, and which go into the next batch. It makes no request. */

import { tagOf, unmaskBalance } from "../../crypto/validity/accounts.ts";
import type { Member } from "../../crypto/validity/batch_builder.ts";
import {
  type HashedSheet,
  hashedSheetOf,
  isSignedBy,
  isWellFormed,
  type SheetScope,
  spendingOf,
  splitSheets,
} from "../../crypto/validity/sheets.ts";
import type { RollupScope } from "../../crypto/validity/statement.ts";
import { t } from "../../types/schema/index.ts";
import { elementOfHex, hexOfElement, isElement, numberOfBytes } from "../../types/validity/elements.ts";
import { EXPIRY_MARGIN_MS, KEPT_MAX, PENDING_MAX, type Refusal, type Sheet, sheetSchema } from "../../types/validity/operator.ts";
import { SALT_BYTES, SHAPES } from "../../types/validity/shapes.ts";
import type { AccountRecord } from "../../types/validity/validity.ts";
import { inputError } from "../modules/errors.ts";
import { randomBytes } from "./context.ts";

/** Where an operator keeps view keys and sheets, as a secret text for each account. `set` must be durable when it returns. A Map is one
 *  that forgets. */
export interface OperatorStore {
  entries(): Iterable<readonly [id: number, text: string]>;
  set(id: number, text: string): unknown;
}

/** Accounts as the chain has them. Undefined: it has exited. */
export type Records = ReadonlyMap<number, AccountRecord | undefined>;

interface Entry {
  readonly key: bigint;
  /** The chain's, when it was last read. */
  lastSheet: string;
  sheets: readonly HashedSheet[];
  /** The link of the last sheet that may be in a proof, and so cannot be replaced. */
  frozen: string | undefined;
}

const storedSchema = t.object({ chainId: t.hash, rollup: t.u32, key: t.hash, lastSheet: t.hash, sheets: t.list(sheetSchema, KEPT_MAX) });

export const isOpen = (record: AccountRecord | undefined): record is AccountRecord => record !== undefined && !record.isExiting;

export class SheetBook {
  readonly #scope: RollupScope;
  readonly #store: OperatorStore;
  readonly #entries = new Map<number, Entry>();
  /** Since when each account with pending sheets waits, the longest first. */
  readonly #waiting = new Map<number, number>();

  constructor(scope: RollupScope, store: OperatorStore) {
    this.#scope = scope;
    this.#store = store;
    for (const [id, text] of store.entries()) {
      const stored = storedSchema.read(parseJson(text));
      if (stored === undefined) throw inputError(`The operator's record of account ${id} is damaged. Delete it; its wallet renews it.`);
      if (stored.chainId !== scope.chainId || stored.rollup !== scope.rollup)
        throw inputError("The operator's store is that of another rollup or chain. Give each its own.");
      const sheets = stored.sheets.map((sheet) => hashedSheetOf(this.#scopeOf(id), sheet));
      this.#entries.set(id, { key: elementOfHex(stored.key), lastSheet: stored.lastSheet, sheets, frozen: sheets.at(-1)?.link });
      if (this.#pending(id).length > 0) this.#waiting.set(id, 0);
    }
  }

  /** Infinity if no sheet waits. */
  get waitingSinceMs(): number {
    return this.#waiting.values().next().value ?? Number.POSITIVE_INFINITY;
  }

  has = (id: number): boolean => this.#entries.has(id);
  sheetsOf = (id: number): readonly Sheet[] => this.#entries.get(id)?.sheets ?? [];

  /** Returns false unless this is the account's view key. */
  register(id: number, record: AccountRecord, keyHex: string): boolean {
    const key = elementOfHex(keyHex);
    if (!isElement(keyHex) || tagOf(key) !== record.tag) return false;
    if (this.#entries.get(id)?.key !== key) this.#save(id, { key, lastSheet: record.lastSheet, sheets: [], frozen: undefined });
    return true;
  }

  /** For a registered account. The sheet follows its last one, or replaces that if it keeps all its payments. */
  accept(id: number, record: AccountRecord, given: Sheet, nowMs: number): "ok" | Refusal {
    const [entry, scope] = [this.#entries.get(id) as Entry, this.#scopeOf(id)];
    if (!isWellFormed(scope, given)) return "badSheet";
    const sheet = hashedSheetOf(scope, given);
    if (entry.sheets.some(({ link }) => link === sheet.link)) return "ok";
    if (sheet.expiresAtMs <= nowMs + EXPIRY_MARGIN_MS || !isSignedBy(record.owner, scope, sheet)) return "badSheet";
    const { settled, pending } = splitSheets(entry.sheets, record.lastSheet);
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

  /** The accounts to read for a batch: payers in the order of waiting with their payees, and then idle ones at random. */
  choose(): readonly number[] {
    const { places } = SHAPES[this.#scope.shape];
    let chosen = new Set<number>();
    for (const id of this.#waiting.keys()) {
      const joined = new Set([...chosen, id, ...(this.#pending(id)[0]?.transfers.map(({ payee }) => payee) ?? [])]);
      if (joined.size <= places) chosen = joined;
    }
    const idle = [...this.#entries.keys()].filter((id) => !chosen.has(id));
    while (chosen.size < places && idle.length > 0)
      chosen.add(idle.splice(Number(numberOfBytes(randomBytes(6))) % idle.length, 1)[0] as number);
    return [...chosen];
  }

  /** The members of a batch among these accounts, whose sheets are frozen by this. It forgets accounts that are leaving, and drops sheets
   *  that can never be settled. */
  take(records: Records, nowMs: number): { readonly members: readonly Member[]; readonly dropped: readonly number[] } {
    for (const [id, record] of records) {
      const entry = this.#entries.get(id);
      // A new testnet has the chain id of the last one, and so may meet its store.
      if (!isOpen(record) || entry === undefined || tagOf(entry.key) !== record.tag) this.#entries.delete(id);
      else entry.lastSheet = record.lastSheet;
    }
    const [members, dropped]: [Member[], number[]] = [[], []];
    for (const [id, account] of records) {
      const [entry, [first]] = [this.#entries.get(id), this.#pending(id)];
      const isDead = entry !== undefined && first !== undefined && !this.#canSettle(entry, account as AccountRecord, first, nowMs);
      if (isDead) this.#save(id, { ...entry, sheets: splitSheets(entry.sheets, entry.lastSheet).settled });
      if (isDead) dropped.push(id);
      if (isDead || first === undefined) this.#waiting.delete(id);
      if (entry === undefined || account === undefined) continue;
      const sheet = !isDead && first?.transfers.every(({ payee }) => records.has(payee)) === true ? first : undefined;
      if (sheet !== undefined && this.#pending(id).length === 1) entry.frozen = sheet.link;
      members.push({ id, account, key: entry.key, newSalt: numberOfBytes(randomBytes(SALT_BYTES)) | 1n, sheet });
    }
    return { members, dropped };
  }

  /** After a batch is settled, its payers go to the end of the line. */
  noteSettled(members: readonly Member[], nowMs: number): void {
    for (const { id, sheet } of members) {
      const entry = this.#entries.get(id);
      if (entry === undefined || sheet === undefined) continue;
      entry.lastSheet = (sheet as HashedSheet).link;
      this.#waiting.delete(id);
      if (this.#pending(id).length > 0) this.#waiting.set(id, nowMs);
    }
  }

  #canSettle({ key }: Entry, record: AccountRecord, sheet: HashedSheet, nowMs: number): boolean {
    const isCovered = spendingOf([sheet]) <= unmaskBalance(key, record) + record.waiting;
    return isCovered && sheet.expiresAtMs > nowMs + EXPIRY_MARGIN_MS && sheet.transfers.every(({ payee }) => this.has(payee));
  }

  #scopeOf = (id: number): SheetScope => ({ ...this.#scope, id });

  #pending(id: number): readonly HashedSheet[] {
    const entry = this.#entries.get(id);
    return entry === undefined ? [] : splitSheets(entry.sheets, entry.lastSheet).pending;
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
