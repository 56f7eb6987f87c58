/** The deposits that this browser has sent and the chain has not credited yet. Only the EVM chain knows them until then, so they are kept
 *  in local storage across reloads. */

import { createStore, type Store } from "../../../../../client/dashboard/store.ts";
import { type Infer, t } from "../../../../../types/schema/index.ts";

const SENT_MAX = 32;
const sentDeposit = t.object({ transaction: t.string, amount: t.u128, rdns: t.string, timeMs: t.u64, entry: t.optional(t.u64) });
const sentList = t.list(sentDeposit, SENT_MAX);

/** `rdns` names the wallet that sent it. `entry` is its number in the contract's log, once it is mined. */
export type SentDeposit = Infer<typeof sentDeposit>;

export interface SentDeposits {
  readonly list: Store<readonly SentDeposit[]>;
  /** Adds it, or replaces the one with its transaction. */
  put(deposit: SentDeposit): void;
  drop(deposit: SentDeposit): void;
}

const opened = new Map<string, SentDeposits>();

/** `owner` names the chain and the account. */
export function sentDepositsOf(owner: string): SentDeposits {
  const deposits = opened.get(owner) ?? open(`sealstone-deposits:${owner}`);
  opened.set(owner, deposits);
  return deposits;
}

function open(key: string): SentDeposits {
  function read(): readonly SentDeposit[] {
    try {
      return sentList.read(JSON.parse(localStorage.getItem(key) ?? "[]")) ?? [];
    } catch {
      return [];
    }
  }
  const list = createStore(read());
  function replace({ transaction }: SentDeposit, by: readonly SentDeposit[]): void {
    const all = [...by, ...read().filter((each) => each.transaction !== transaction)].toSorted((a, b) => b.timeMs - a.timeMs);
    list.set(all.slice(0, SENT_MAX));
    localStorage.setItem(key, JSON.stringify(sentList.write(list.value)));
  }
  addEventListener("storage", (event) => event.key === key && list.set(read()));
  return { list, put: (deposit) => replace(deposit, [deposit]), drop: (deposit) => replace(deposit, []) };
}
