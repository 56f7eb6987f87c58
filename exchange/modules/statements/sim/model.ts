/** The model of statements: what a block's events must be, given its transactions and their results. It shares only the declaration with
 *  `state/`, and hashes the payloads that the block returns. */

import { createHash } from "node:crypto";
import type { AccountId } from "../../../../types/ids.ts";
import type { ModuleEvent } from "../../../../types/modules/event.ts";
import { type Moved, statements, ZERO_HASH } from "../api.ts";

export interface ModelAccount {
  readonly account: AccountId;
  readonly asset: number;
  count: number;
  lastMs: number;
  digest: string;
  debits: bigint;
  credits: bigint;
}

/** A successful transfer of an open transaction. */
export interface ModelTransfer {
  readonly transaction: string;
  readonly from: string;
  readonly to: string;
  readonly asset: number;
  readonly amount: bigint;
  readonly reference: number;
}

const { moved, watchBegan, watchEnded } = statements.events;

export class StatementsModel {
  /** By account and asset. */
  readonly watched = new Map<string, ModelAccount>();

  /** Describes the first event that is wrong or absent. */
  apply(
    block: { readonly height: number; readonly timeMs: number; readonly transfers: readonly ModelTransfer[] },
    events: readonly ModuleEvent[],
  ): string | undefined {
    const due = block.transfers.flatMap(({ from, to, ...each }) =>
      [
        { ...each, account: from, counterparty: to, isCredit: false },
        { ...each, account: to, counterparty: from, isCredit: true },
      ].filter(({ account, asset, amount }) => amount > 0n && this.watched.has(account + asset)),
    );
    const seen = new Map<string, number>();
    for (const { module, event, payload } of events) {
      if (module !== statements.id) continue;
      if (event === moved.number) {
        const movement = moved.decode(payload, 0) as Moved;
        if (movement.height !== block.height || movement.timeMs !== block.timeMs) return "BR14: a movement names another block";
        const error = this.#move(movement, payload);
        if (error !== undefined) return error;
        if (movement.kind === "transfer") seen.set(textOf(movement), (seen.get(textOf(movement)) ?? 0) + 1);
        continue;
      }
      const fields = (event === watchBegan.number ? watchBegan : watchEnded).decode(payload, 0) as Omit<ModelAccount, "count">;
      const key = fields.account + fields.asset;
      if (this.watched.has(key) === (event === watchBegan.number)) return "BR18: watching has begun or ended twice";
      if (event === watchBegan.number) this.watched.set(key, { ...fields, count: 0, lastMs: 0, digest: ZERO_HASH });
      else this.watched.delete(key);
    }
    for (const text of due.map(textOf)) {
      if (!seen.get(text)) return `BR14: no event has the transfer ${text}`;
      seen.set(text, (seen.get(text) ?? 0) - 1);
    }
    return undefined;
  }

  #move(movement: Moved, payload: Uint8Array): string | undefined {
    const known = this.watched.get(movement.account + movement.asset);
    if (known === undefined) return "BR14: an account that is not watched has a movement";
    if (movement.sequence !== known.count + 1 || movement.previous !== known.digest || movement.previousMs !== known.lastMs)
      return `BR19: movement ${movement.sequence} does not follow the ${known.count} before it`;
    known[movement.isCredit ? "credits" : "debits"] += movement.amount;
    Object.assign(known, { count: movement.sequence, lastMs: movement.timeMs, digest: createHash("sha256").update(payload).digest("hex") });
    return undefined;
  }
}

const textOf = (each: Omit<ModelTransfer, "from" | "to"> & { account: string; counterparty: string; isCredit: boolean }): string =>
  [each.transaction, each.account, each.isCredit ? "from" : "to", each.counterparty, each.asset, each.amount, each.reference].join(" ");
