/** All balances, and what has changed them in the present block. The change comes from the state and its causes from events, so a cause
 *  that the index does not know shows as `other`, and never makes a balance wrong (IX4). */

import type { SubaccountId } from "../../../../types/markets/terms.ts";
import type { Batch } from "../database/batch.ts";
import { decimalOf } from "../decimals.ts";
import { type Asset, remember } from "./terms.ts";

export type Book = "wallet" | "spot" | "margin";

/** In the asset's smallest units. */
export interface Change extends Record<"balance" | "transferred" | "traded" | "fees" | "funding", bigint> {
  readonly book: Book;
  readonly holder: SubaccountId;
  readonly asset: Asset;
  readonly before: bigint;
}

export const unexplainedOf = ({ balance, before, transferred, traded, fees, funding }: Change): bigint =>
  balance - before - transferred - traded - fees - funding;

export class Balances {
  /** Without those that are 0. */
  readonly #balances = new Map<string, bigint>();
  readonly #changes = new Map<string, Change>();
  /** Of assets whose number the block has registered again with other decimals. */
  #closed: [string, Change][] = [];

  /** The block's change of one balance, for the caller to add to. */
  change(book: Book, holder: SubaccountId, asset: Asset): Change {
    const key = `${holder.owner} ${book} ${holder.number} ${asset.id}`;
    const found = this.#changes.get(key);
    if (found?.asset.decimals === asset.decimals) return found;
    if (found !== undefined) this.#closed.push([key, found]);
    const before = found?.balance ?? this.#balances.get(key) ?? 0n;
    return remember(this.#changes, key, {
      book,
      holder,
      asset,
      before,
      balance: before,
      transferred: 0n,
      traded: 0n,
      fees: 0n,
      funding: 0n,
    });
  }

  get changes(): Iterable<Change> {
    return this.#changes.values();
  }

  /** Ends the block, and writes its rows. */
  flush(batch: Batch): void {
    for (const [key, change] of [...this.#closed, ...this.#changes]) {
      const { book, holder, asset, before, balance, transferred, traded, fees, funding } = change;
      if (balance === before && transferred === 0n && traded === 0n && fees === 0n && funding === 0n) continue;
      if (balance === 0n) this.#balances.delete(key);
      else this.#balances.set(key, balance);
      const { decimals } = asset;
      const row = {
        account: holder.owner,
        book,
        subaccount: holder.number,
        asset: asset.symbol,
        asset_id: asset.id,
        transferred: decimalOf(transferred, decimals),
        traded: decimalOf(traded, decimals),
        fees: decimalOf(fees, decimals),
        funding: decimalOf(funding, decimals),
        other: decimalOf(unexplainedOf(change), decimals),
        balance: decimalOf(balance, decimals),
      };
      batch.append("balance_changes", row);
      batch.balances.set(key, row);
    }
    this.#changes.clear();
    this.#closed = [];
  }
}
