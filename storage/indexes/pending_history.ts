/** The part of an account history that is not in a run yet: whole heights, held in memory. */

import { fromHex } from "../../types/bytes.ts";
import { type AccountId, type BlockHash, Height } from "../../types/ids.ts";

export type HistoryRow = readonly [key: Uint8Array, position: number];

export class PendingHistory {
  /** Bucketed by the account's first byte, so that one piece of work sorts at most one bucket. */
  readonly #positions = Array.from({ length: 256 }, () => new Map<AccountId, number[]>());
  end = { height: Height.ZERO, blockHash: "" as BlockHash };
  first = 0;
  count = 0;
  heightCount = 0;

  add(position: number, accounts: Iterable<AccountId>): void {
    if (this.count === 0) this.first = position;
    for (const account of accounts) {
      const group = this.#groupOf(account);
      const positions = group?.get(account);
      if (positions === undefined) group?.set(account, [position]);
      else positions.push(position);
      this.count += 1;
    }
  }

  finish(height: Height, blockHash: BlockHash): void {
    this.end = { height, blockHash };
    this.heightCount += 1;
  }

  /** Ascending. */
  positionsOf(account: AccountId): readonly number[] {
    return this.#groupOf(account)?.get(account) ?? [];
  }

  /** In the order of the table. */
  *rows(): Generator<HistoryRow> {
    for (const group of this.#positions) {
      for (const account of [...group.keys()].sort()) {
        const key = historyKeyOf(account);
        for (const position of this.positionsOf(account)) yield [key, position];
      }
    }
  }

  #groupOf(account: AccountId): Map<AccountId, number[]> | undefined {
    return this.#positions[Number.parseInt(account.slice(0, 2), 16)];
  }
}

export const historyKeyOf = (account: AccountId): Uint8Array => fromHex(account.slice(0, 32));
