/** What rollbacks have taken back, until the `Store` has read it again. An order or a cancel changes one position, and only that one is read
 *  again. So its rollback takes no longer for a large account, which matters because cancels run without gas to spare (GW2). */

import type { MarginContext } from "./context.ts";
import type { Keys } from "./keys.ts";
import { type Account, type Contract, Position } from "./records.ts";
import type { SeriesList } from "./series.ts";
import type { WatchList } from "./watch_list.ts";

/** In the order in which they are read again, since each refers to those before it. `account` is all that an account has, and `balance`
 *  only its own row and its collateral. The kind of a position is `position` plus its market. */
export const KIND = { pool: 0, contract: 1, account: 2, balance: 3, position: 4 } as const;

export class Undone {
  isEmpty = true;
  readonly pools = new Set<number>();
  readonly contracts = new Set<number>();
  readonly accounts = new Set<number>();
  readonly balances = new Set<number>();
  /** By the slot of an account, the markets of its positions. */
  readonly positions = new Map<number, Set<number>>();
  readonly #byKind = [this.pools, this.contracts, this.accounts, this.balances];

  add(kind: number, id: number): void {
    this.isEmpty = false;
    if (kind < KIND.position) this.#byKind[kind]?.add(id);
    else this.positions.set(id, (this.positions.get(id) ?? new Set<number>()).add(kind - KIND.position));
  }

  clear(): void {
    this.isEmpty = true;
    for (const ids of this.#byKind) if (ids.size > 0) ids.clear();
    this.positions.clear();
  }
}

interface Cache {
  readonly context: MarginContext;
  readonly series: SeriesList;
  readonly watch: WatchList;
  cleared(market: number): Contract | undefined;
}

const words = new Uint32Array(32);

/** Replaces the account's position in this market by what the table has. */
export function reloadPosition(store: Cache, keys: Keys, account: Account, market: number): void {
  const found = account.positions.findIndex(({ contract }) => contract.market >= market);
  const at = found < 0 ? account.positions.length : found;
  const known = account.positions[at]?.contract.market === market ? account.positions[at] : undefined;
  known?.contract.holders.delete(known);
  const entry = store.context.tables.positions.find(keys.below(account, market), 0);
  const loaded = entry === 0 ? [] : loadPosition(store, account, { at: entry, market });
  account.positions = account.positions.toSpliced(at, known === undefined ? 0 : 1, ...loaded);
  store.series.noteHolder(account);
  store.watch.noteAccount(account.slot);
}

/** Reads the position in the entry `at`. The result is empty for a series that has not been read yet. */
export function loadPosition(store: Cache, account: Account, { at, market }: { readonly at: number; readonly market: number }): Position[] {
  const contract = store.cleared(market);
  if (contract === undefined) store.series.unread.add(account.slot);
  if (contract === undefined) return [];
  const position = new Position(account, contract);
  store.context.tables.positions.readValue(at, words, 0);
  position.entry = at;
  position.read(words);
  contract.holders.add(position);
  return [position];
}
