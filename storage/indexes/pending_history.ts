/** The part of an account history that stands in no run yet: whole heights, found at once in memory. */

import { fromHex } from "../../types/bytes.ts";
import { type AccountId, type BlockHash, Height } from "../../types/ids.ts";

export type HistoryRow = readonly [key: Uint8Array, place: number];

export class PendingHistory {
  /** By the first byte of the account, so that no piece of the work sorts more than one of them. */
  readonly #places = Array.from({ length: 256 }, () => new Map<AccountId, number[]>());
  end = { height: Height.ZERO, blockHash: "" as BlockHash };
  first = 0;
  count = 0;
  heightCount = 0;

  add(place: number, accounts: Iterable<AccountId>): void {
    if (this.count === 0) this.first = place;
    for (const account of accounts) {
      const group = this.#groupOf(account);
      const places = group?.get(account);
      if (places === undefined) group?.set(account, [place]);
      else places.push(place);
      this.count += 1;
    }
  }

  finish(height: Height, blockHash: BlockHash): void {
    this.end = { height, blockHash };
    this.heightCount += 1;
  }

  /** Ascending. */
  placesOf(account: AccountId): readonly number[] {
    return this.#groupOf(account)?.get(account) ?? [];
  }

  /** In the order of the table. */
  *rows(): Generator<HistoryRow> {
    for (const group of this.#places) {
      for (const account of [...group.keys()].sort()) {
        const key = historyKeyOf(account);
        for (const place of this.placesOf(account)) yield [key, place];
      }
    }
  }

  #groupOf(account: AccountId): Map<AccountId, number[]> | undefined {
    return this.#places[Number.parseInt(account.slice(0, 2), 16)];
  }
}

export const historyKeyOf = (account: AccountId): Uint8Array => fromHex(account.slice(0, 32));
