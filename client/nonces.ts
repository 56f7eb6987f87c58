/** Nonces that this program has handed out and the chain has not seen used yet, so that two payments of one account at once do not take the same one.
 *  Who asks a node for an account gets the nonces of others that are under way among the used ones, whichever function or node they went through.
 *
 *  Nothing is lost when a nonce is never used: a sender may leave gaps (L3). So what was handed out and not signed is free again after a while, and
 *  what lies far from where the chain stands, as of another chain, does not count. */

import { type BoundedMap, createBoundedMap } from "../types/collections/bounded_map.ts";
import type { AccountId } from "../types/ids.ts";

export interface NonceWindow {
  /** The lowest nonce that may be unused. */
  readonly base: number;
  /** Above it, ascending. */
  readonly used: readonly number[];
}

/** An interactive program may ask its user between looking up the account and signing. */
const HANDED_MS = 10_000;
/** What was signed may be on its way for as long as anybody follows it. */
const SIGNED_MS = 600_000;
/** Half of what the chain takes ahead of the highest nonce used: the rest is for other programs. */
const AHEAD_MAX = 128;
const ACCOUNTS_MAX = 4_096;

interface Taken {
  readonly untilMs: number;
  readonly isSigned: boolean;
}

/** Of one account, the nonce handed out first first. */
type TakenNonces = BoundedMap<number, Taken>;

const takenBy = createBoundedMap<AccountId, TakenNonces>(ACCOUNTS_MAX);

const takenOf = (account: AccountId): TakenNonces => takenBy.get(account) ?? createBoundedMap(2 * AHEAD_MAX);

/** The window as whoever asked should see it; the next `count` nonces after it are theirs. */
export function handOutNonces(account: AccountId, { base, used }: NonceWindow, count: number): NonceWindow {
  const nowMs = performance.now();
  const taken = takenOf(account);
  const inOrder = (): (readonly [number, Taken])[] => [...taken.rkeys()].map((nonce) => [nonce, taken.peek(nonce) as Taken]);
  for (const [nonce, { untilMs }] of inOrder()) if (untilMs <= nowMs) taken.delete(nonce);
  const first = (used.at(-1) ?? base - 1) + 1;
  const nextAfter = (nonces: Iterable<readonly [number, Taken]>): number => {
    let next = first;
    for (const [nonce] of nonces) if (nonce >= next && nonce < first + AHEAD_MAX) next = nonce + 1;
    return next;
  };
  let next = nextAfter(inOrder());
  // Somebody looks at balances all the time: only what was signed counts.
  if (next + count > first + AHEAD_MAX) next = nextAfter(inOrder().filter(([, { isSigned }]) => isSigned));
  if (next + count > first + AHEAD_MAX) next = first;
  for (let nonce = next; nonce < next + count; nonce++) taken.set(nonce, { untilMs: nowMs + HANDED_MS, isSigned: false });
  takenBy.set(account, taken);
  return { base, used: [...used, ...Array.from({ length: next - first }, (_, index) => first + index)] };
}

export function noteSigned(account: AccountId, nonce: number): void {
  const taken = takenOf(account);
  taken.set(nonce, { untilMs: performance.now() + SIGNED_MS, isSigned: true });
  takenBy.set(account, taken);
}
