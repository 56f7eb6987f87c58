/** Tracks the nonces that this program has reserved and the chain has not used yet, so that concurrent payments of one account get
 *  different ones. An account query reports the reserved nonces as used, whichever function or node reserved them. An unused nonce does
 *  no harm, since a sender may leave gaps (L3). So a reservation that is not signed expires, and one that is far from the chain's window,
 *  such as another chain's, is ignored. */

import { type BoundedMap, createBoundedMap } from "../types/collections/bounded_map.ts";
import type { AccountId } from "../types/ids.ts";

export interface NonceWindow {
  /** The lowest nonce that may be unused. */
  readonly base: number;
  /** The used nonces above `base`, ascending. */
  readonly used: readonly number[];
}

/** An interactive program may ask its user between looking up the account and signing. */
const HANDED_MS = 10_000;
/** A signed transaction may be in flight for as long as somebody follows it. */
const SIGNED_MS = 600_000;
/** L3: a transaction can run only while no nonce that is so much higher has run. */
export const NONCE_WINDOW = 256;
/** Half of the chain's window. A sender can fill all of it, since its account query and `takeNonce` each add this many (CL46). */
const AHEAD_MAX = NONCE_WINDOW / 2;
/** The most nonces that are skipped while a transaction has no result. With `SPAN_MAX` it stays within `AHEAD_MAX`. */
const SKIPPED_MAX = 16;
const ACCOUNTS_MAX = 4_096;

interface Taken {
  readonly untilMs: number;
  readonly isSigned: boolean;
  /** No transaction has it (CL50). */
  readonly isSkipped?: true;
  /** While its transaction has no result: this nonce, or the first that was skipped for it. */
  pendingFrom?: number | undefined;
}

/** One account's reserved nonces, the oldest reservation first. */
type TakenNonces = BoundedMap<number, Taken>;

const takenBy = createBoundedMap<AccountId, TakenNonces>(ACCOUNTS_MAX);
/** The accounts and nonces that were released last. */
const released = createBoundedMap<`${AccountId} ${number}`, true>(ACCOUNTS_MAX);

const takenOf = (account: AccountId): TakenNonces => takenBy.get(account) ?? createBoundedMap(2 * AHEAD_MAX);

/** Returns the nonce window that the caller should see, and reserves the next `count` nonces after it. */
export function handOutNonces(account: AccountId, { base, used }: NonceWindow, count: number): NonceWindow {
  const nowMs = performance.now();
  const taken = takenOf(account);
  const first = (used.at(-1) ?? base - 1) + 1;
  const expired: number[] = [];
  let [next, nextAfterSigned] = [first, first];
  taken.forEach(({ untilMs, isSigned, isSkipped }, nonce) => {
    if (untilMs <= nowMs) expired.push(nonce);
    if (untilMs <= nowMs || isSkipped || nonce >= first + AHEAD_MAX) return;
    next = Math.max(next, nonce + 1);
    if (isSigned) nextAfterSigned = Math.max(nextAfterSigned, nonce + 1);
  });
  for (const nonce of expired) taken.delete(nonce);
  // A program that polls balances reserves nonces without using them, so only signed ones count here.
  if (next + count > first + AHEAD_MAX) next = nextAfterSigned;
  // Skipped nonces above all others lead to that of a rejected order, which is used again (CL17).
  while (taken.peek(next)?.isSkipped) next++;
  if (next + count > first + AHEAD_MAX) next = leastRecent(taken, { first, last: first + AHEAD_MAX - count });
  for (let nonce = next; nonce < next + count; nonce++) taken.set(nonce, { untilMs: nowMs + HANDED_MS, isSigned: false });
  takenBy.set(account, taken);
  return { base, used: [...used, ...Array.from({ length: next - first }, (_, index) => first + index)] };
}

/** CL46: a nonce that is skipped or has no reservation, or else the one that was reserved longest ago. */
function leastRecent(taken: TakenNonces, { first, last }: { readonly first: number; readonly last: number }): number {
  for (let nonce = first; nonce <= last; nonce++) if (!taken.has(nonce) || taken.peek(nonce)?.isSkipped) return nonce;
  const oldest = [...taken.rkeys()].find((nonce) => nonce >= first && nonce <= last);
  return oldest ?? first;
}

export function noteSigned(account: AccountId, nonce: number): void {
  const taken = takenOf(account);
  taken.set(nonce, { untilMs: performance.now() + SIGNED_MS, isSigned: true, pendingFrom: taken.peek(nonce)?.pendingFrom ?? nonce });
  takenBy.set(account, taken);
}

/** Call it when a block has the transaction with this nonce. A node's window does not tell, since it has the waiting ones too. */
export function noteEnded(account: AccountId, nonce: number): void {
  const entry = takenBy.get(account)?.peek(nonce);
  if (entry !== undefined) entry.pendingFrom = undefined;
}

/** Exchanges `next`, which was just reserved, for a nonce at a random distance above it. Another program with the same key takes the next
 *  one, and an encrypted order that met it there would be decrypted and not run (CL50). */
export function skipNonces(account: AccountId, next: number): number {
  // A node may still have the transaction that it refused, so what the caller repeats must get the same nonce (CL17).
  if (released.has(`${account} ${next}`)) return next;
  const taken = takenOf(account);
  const nowMs = performance.now();
  let oldest = next;
  taken.forEach(({ untilMs, pendingFrom = next }) => {
    if (untilMs > nowMs) oldest = Math.min(oldest, pendingFrom);
  });
  const room = SKIPPED_MAX - (next - oldest);
  if (room <= 0) return next;
  const wanted = next + 1 + ((crypto.getRandomValues(new Uint16Array(1))[0] as number) % room);
  const untilMs = nowMs + SIGNED_MS;
  let nonce = next;
  // The skipped nonces stay reserved, so that another sender of this program sees that its count is outdated.
  for (; nonce < wanted && !taken.has(nonce + 1); nonce++) taken.set(nonce, { untilMs, isSigned: true, isSkipped: true });
  taken.set(nonce, { untilMs, isSigned: true, pendingFrom: next });
  return nonce;
}

export const isReserved = (account: AccountId, nonce: number): boolean => takenBy.get(account)?.has(nonce) === true;

/** Reserves the next nonce for a transaction that is about to be signed, however long the signer takes. */
export function takeNonce(account: AccountId, window: NonceWindow): number {
  const { base, used } = handOutNonces(account, window, 1);
  const nonce = (used.at(-1) ?? base - 1) + 1;
  noteSigned(account, nonce);
  return nonce;
}

export function releaseNonce(account: AccountId, nonce: number): void {
  takenBy.get(account)?.delete(nonce);
  released.set(`${account} ${nonce}`, true);
}

/** CL25: reserves the nonce after `last`, without a fresh window. `used` is the highest that is known to be used. Undefined if anything
 *  else in this program has reserved one since, or if too many are unconfirmed. */
export function takeNonceAfter(account: AccountId, { last, used }: { readonly last: number; readonly used: number }): number | undefined {
  const taken = takenBy.get(account);
  if (taken?.has(last) !== true || taken.has(last + 1) || last < used || last - used >= AHEAD_MAX) return undefined;
  noteSigned(account, last + 1);
  return last + 1;
}

/** Below `AHEAD_MAX`, with room for a few reservations of the caller's own. */
export const SPAN_MAX = 112;

/** CL25: runs sends in the order of their calls, and none that is `SPAN_MAX` after one that has not ended. Its nonce would move the
 *  chain's window (L3) towards a point where the earlier transaction can no longer run. */
export function createNonceSpan(): <Result>(send: () => Promise<Result>) => Promise<Result> {
  const waiting = new Map<number, () => void>();
  const ended = new Set<number>();
  let [oldest, next] = [0, 0];
  return async (send) => {
    const turn = next++;
    if (turn >= oldest + SPAN_MAX) await new Promise<void>((resolve) => waiting.set(turn, resolve));
    try {
      return await send();
    } finally {
      for (ended.add(turn); ended.delete(oldest); oldest++) {
        waiting.get(oldest + SPAN_MAX)?.();
        waiting.delete(oldest + SPAN_MAX);
      }
    }
  };
}
