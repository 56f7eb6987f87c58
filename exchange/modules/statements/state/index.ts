/** The handlers of statements. BR14 each movement of a watched account is an event. BR18 watching begins at once and ends with its block.
 *  BR19 the events of an account form a hash chain, whose head is in the state. */

import type { Movement } from "../../../../ledger/bank/movement_journal.ts";
import { decoded, type Handlers, implement, type ModuleContext, type ModuleState } from "../../../../ledger/modules/interface.ts";
import type { WatchAccess } from "../../../../ledger/modules/watch_access.ts";
import type { Writable } from "../../../../types/writable.ts";
import { type Head, LISTED_MAX, statements, ZERO_HASH } from "../api.ts";
import { digestOfPayload } from "../crypto/movement_digest.ts";
import { fundsOf } from "./funds.ts";

type Context = ModuleContext<typeof statements> & { readonly watching: WatchAccess };

/** A movement is encoded here once, for both its event and its digest. */
const movedWords = new Uint32Array(statements.events.moved.words);
const movedPayload = new Uint8Array(movedWords.buffer, 0, statements.events.moved.bytes);

export const state: ModuleState = { ...implement(statements, create), recordsMovements: true };

function create(context: Context): Handlers<typeof statements> {
  const { tables, bank, block, sender, parameters, watching, emit } = context;
  return {
    record(movements) {
      appendAll(context, movements);
      endWatching(context);
    },
    funds: fundsOf(context),
    operations: {
      watch: decoded(context, "watch", ({ asset }) => {
        const key = { account: sender.id, asset };
        if (tables.watched.has(key)) return "alreadyWatched";
        bank.take({ amount: parameters.watchDeposit });
        const totals = watching.totalsOf(key);
        if (totals === undefined) return "accountNotOpen";
        tables.watched.put(key, {
          deposit: parameters.watchDeposit,
          sinceMs: block.timeMs,
          count: 0,
          lastMs: 0,
          digest: ZERO_HASH,
          ...totals,
        });
        watching.mark({ ...key, isWatched: true });
        emit.watchBegan({ ...key, ...totals });
        return "ok";
      }),
      unwatch: decoded(context, "unwatch", ({ asset }) => {
        const key = { account: sender.id, asset };
        const head = tables.watched.get(key);
        if (head === undefined || tables.endings.has(key)) return "notWatched";
        bank.pay({ to: sender.id, amount: head.deposit });
        tables.endings.put(key, {});
        return "ok";
      }),
    },
    queries: {
      status: () => ({ watchDeposit: parameters.watchDeposit, count: tables.watched.count }),
      accounts: (from) => ({
        accounts: tables.watched.list({ limit: LISTED_MAX, from }).entries.map(({ key, value }) => ({ ...key, ...value })),
      }),
    },
  };
}

/** Each head is read and written once, however many movements its account has in the block. */
function appendAll(context: Context, movements: readonly Movement[]): void {
  const { watched } = context.tables;
  const heads = new Map<string, { readonly key: Pick<Movement, "account" | "asset">; readonly head: Writable<Head> }>();
  for (const movement of movements) {
    const key = { account: movement.account, asset: movement.asset };
    const id = `${key.asset} ${key.account}`;
    const entry = heads.get(id) ?? { key, head: { ...(watched.get(key) as Head) } };
    heads.set(id, entry);
    append(context, entry.head, movement);
  }
  for (const { key, head } of heads.values()) watched.put(key, head);
}

function append({ block, emitWords }: Context, head: Writable<Head>, movement: Movement): void {
  const { account, asset, counterparty, isCredit, amount, kind, reference, transaction = ZERO_HASH } = movement;
  const { height, timeMs } = block;
  const { digest: previous, lastMs: previousMs } = head;
  const sequence = ++head.count;
  const event = {
    account,
    asset,
    counterparty,
    isCredit,
    amount,
    kind,
    reference,
    transaction,
    sequence,
    height,
    timeMs,
    previous,
    previousMs,
  };
  statements.events.moved.encode(event, movedPayload, 0);
  emitWords.moved(movedWords, 0);
  if (isCredit) head.credits += amount;
  else head.debits += amount;
  head.lastMs = timeMs;
  head.digest = digestOfPayload(movedPayload);
}

function endWatching({ tables, watching, emit }: Context): void {
  while (tables.endings.count > 0) {
    for (const { key } of tables.endings.list({ limit: LISTED_MAX }).entries) {
      const { debits, credits } = tables.watched.get(key) as Head;
      tables.endings.delete(key);
      tables.watched.delete(key);
      watching.mark({ ...key, isWatched: false });
      emit.watchEnded({ ...key, debits, credits });
    }
  }
}
