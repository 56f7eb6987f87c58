/** The account that trades in this tab. A seed that the user has entered is kept only in memory. An account that a testnet has lent holds
 *  test funds, so it is also kept in the tab's session storage and survives a reload. */

import type { Done, Session, Signed } from "../../../../client/dashboard/session.ts";
import { createStore } from "../../../../client/dashboard/store.ts";
import { objectOf, textOf } from "../../../../client/json.ts";
import type { AccountId } from "../../../../types/ids.ts";

export interface Trader {
  readonly account: AccountId;
  readonly seed: string;
}

const BORROWED = "sealstone-borrowed-account";

export const trader = createStore<Trader | undefined>(undefined);

const owner = createStore<AccountId | undefined>(undefined);
trader.follow(() => owner.set(trader.value?.account));

async function signWithSeed<Result extends Done>(_: string, send: Signed<Result>): Promise<Result | Done> {
  return trader.value === undefined ? { isDone: false, text: "Enter a seed first." } : send({ type: "seed", seed: trader.value.seed });
}

/** The dashboard's session: the seed signs everything, without a prompt. */
export const seedSession: Session = {
  account: owner,
  logIn: () => document.querySelector<HTMLElement>("input[name=seed]")?.focus(),
  trade: signWithSeed,
  asOwner: signWithSeed,
};

/** Restores the account that this tab has borrowed from this testnet. */
export function restoreTrader(testnetId: string): void {
  const [lender, account, seed] = sessionStorage.getItem(BORROWED)?.split(" ") ?? [];
  if (trader.value === undefined && lender === testnetId && seed !== undefined) trader.set({ account: account as AccountId, seed });
}

export function forgetTrader(): void {
  sessionStorage.removeItem(BORROWED);
  trader.set(undefined);
}

/** Resolves with the account, or with the reason why the testnet lends none. */
export async function borrowTrader(testnetId: string): Promise<Trader | string> {
  const response = await fetch("account", { method: "POST" }).catch(() => undefined);
  const json = objectOf(await response?.json().catch(() => undefined));
  const account = textOf(json?.account);
  const seed = textOf(json?.seed);
  if (account === undefined || seed === undefined) return textOf(objectOf(json?.error)?.message) ?? "the testnet does not respond";
  sessionStorage.setItem(BORROWED, `${testnetId} ${account} ${seed}`);
  return { account: account as AccountId, seed };
}
