/** LG4, LG5: how long a browser's agents last, what they get for fees, and which other agents a renewal ends. */

import type { ChainParameters } from "../../../../types/genesis.ts";
import type { AccountId } from "../../../../types/ids.ts";

export const AGENT_LIFE_MS = 7 * 86_400_000;
export const SUBACCOUNTS = { spot: 0, margin: 1 } as const;

/** The most agents that can have rights in one subaccount (X11). */
const AGENTS_MAX = 16;
const TRANSACTIONS = 500n;
const GAS = 64n;
/** Each trigger locks one until it ends. */
const DEPOSITS = 32n;

type Fees = Pick<ChainParameters, "feePerTransaction" | "feePerOperation" | "accountDeposit">;

/** In smallest units of the fee asset. It follows from the genesis, so no node can raise it. */
export const feeMoneyOf = ({ feePerTransaction, feePerOperation, accountDeposit }: Fees): bigint =>
  TRANSACTIONS * (BigInt(feePerTransaction) + GAS * BigInt(feePerOperation)) + DEPOSITS * accountDeposit;

/** `named` are the agents with rights in a subaccount. Returns the expired ones. If `own` would still not fit, it adds the one that ends
 *  first, unless that lasts longer than a browser's: such an agent is a bot's. */
export function agentsToEnd(
  named: readonly { readonly key: AccountId; readonly tillMs: number }[],
  { own, nowMs }: { readonly own: AccountId; readonly nowMs: number },
): readonly AccountId[] {
  const others = named.filter(({ key }) => key !== own);
  const ending = others.filter(({ tillMs }) => tillMs !== 0 && tillMs <= nowMs + AGENT_LIFE_MS).toSorted((a, b) => a.tillMs - b.tillMs);
  const count = Math.max(ending.filter(({ tillMs }) => tillMs <= nowMs).length, others.length + 1 - AGENTS_MAX);
  return ending.slice(0, Math.min(count, AGENTS_MAX)).map(({ key }) => key);
}

/** One entry for each browser or bot whose rights last, this browser first. A browser's agents end at the same millisecond. */
export function sessionsOf(
  named: readonly { readonly key: AccountId; readonly tillMs: number }[],
  { own, nowMs }: { readonly own: readonly AccountId[]; readonly nowMs: number },
): readonly { readonly key: AccountId; readonly tillMs: number; readonly isOwn: boolean }[] {
  const live = named
    .filter(({ tillMs }) => tillMs === 0 || tillMs > nowMs)
    .map(({ key, tillMs }) => ({ key, tillMs, isOwn: own.includes(key) }));
  const sessions = new Map(live.map((each) => [each.isOwn ? "own" : each.tillMs || each.key, each]));
  return [...sessions.values()].toSorted((left, right) => Number(right.isOwn) - Number(left.isOwn));
}
