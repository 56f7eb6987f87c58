/** CL25, CL65: what a sender must know before it signs: the final height, its account and the prices. Most transactions take them from
 *  earlier responses while those are recent, and count their nonces and what they spend. */

import "./codecs.ts";

import type { FeeQuote } from "../types/fees/routes.ts";
import { GAS_KIND, PART_KIND } from "../types/fees/work.ts";
import type { Genesis } from "../types/genesis.ts";
import type { AccountId, Height } from "../types/ids.ts";
import { MARKET_OPERATION_KINDS } from "../types/markets/market_operation.ts";
import { LONG_KINDS } from "../types/modules/long_operation.ts";
import { HEIGHT_MAX } from "../types/rpc/values.ts";
import { OPERATION_CODES } from "../types/transactions/result_codes.ts";
import { OPERATION_KINDS, type Operation } from "../types/transactions/transaction.ts";
import type { AccountStatus } from "./answers.ts";
import type { FollowResult } from "./follow.ts";
import { type Answer, malformed } from "./http.ts";
import { linkOffers } from "./links/offer.ts";
import type { PushedPrices } from "./links/records.ts";
import { isReserved, skipNonces, takeNonce, takeNonceAfter } from "./nonces.ts";
import type { Rpc } from "./rpc.ts";
import { hasRun, isNonceRefused } from "./taken_nonce.ts";

export interface Seen {
  readonly finalHeight: Height;
  readonly own: AccountStatus;
  /** Undefined on a chain with fixed fees. */
  readonly quote: FeeQuote | undefined;
  /** True if `own` was read for an earlier transaction. Its balance then lacks what this sender may have spent since. */
  readonly isRemembered: boolean;
}

export interface SenderState {
  /** Asks the node. */
  read(asset: number): Promise<Answer<Seen>>;
  /** Asks only for what is too old. Calls that overlap share their requests. */
  recall(asset: number): Promise<Answer<Seen>>;
  /** CL65: `recall`, but after a pause it asks for the account, since another program with the same key may have had its turn. */
  recallIfBusy(asset: number): Promise<Answer<Seen>>;
  /** Reserves a nonce. Undefined if a remembered account no longer says which is free. `skips`: when `skipNonces` applies.
   *  "ifContested" is for a nonce that another program may take as well, since it is counted or the key is known to be shared. */
  takeNonce(seen: Seen, how: { readonly firstNonce: number; readonly skips: "always" | "ifContested" | "never" }): number | undefined;
  /** CL65: takes an amount from the remembered balance. Call the result when the transaction has ended, so that later reads include it. */
  spend(amount: bigint): () => void;
  /** Call with the height of any block that a node has just reported as final. */
  noteHeight(height: Height): void;
  /** After anything but a transaction that has run, the next one asks the node. */
  noteResult(result: FollowResult, nonce: number): void;
  /** Makes the next transaction ask the node. */
  forget(): void;
}

/** A transaction lives for 300 blocks, and the fastest chain makes 200 in a second. */
const HEIGHT_MS = 1_000;
const ACCOUNT_MS = 10_000;
/** CL65: a sender has paused if no transaction was drafted or has ended for so long. */
const PAUSE_MS = 1_000;
/** An open offer that is too low is raised (FE17), and a sealed one looks ahead. Fixed prices and declared gas change only with a plan. */
const QUOTE_MS = { dynamic: 1_000, fixed: 5_000 } as const;
/** For this long after another program has used a nonce, every transaction asks the node. */
const SHARED_MS = 600_000;

const { place, quote, deposit, cancel, cancelAll, cancelAfter } = MARKET_OPERATION_KINDS;
const CANCEL_KINDS: readonly number[] = [cancel, cancelAll, cancelAfter];
const TRADING_KINDS: readonly number[] = [place, quote, ...CANCEL_KINDS];
const { openAccount, transfer, pend, reserve, post, void: voidKind } = OPERATION_KINDS;
const DEBIT_KINDS: readonly number[] = [transfer, pend, reserve];
const COUNTABLE_KINDS: readonly number[] = [
  ...TRADING_KINDS,
  ...DEBIT_KINDS,
  openAccount,
  post,
  voidKind,
  LONG_KINDS.head,
  LONG_KINDS.continuation,
  GAS_KIND,
  PART_KIND,
];

/** Such a transaction takes nothing but its fee from the sender's account. */
export const isTrading = (operations: readonly Operation[]): boolean => operations.every((each) => TRADING_KINDS.includes(each?.kind));
export const isCancelling = (operations: readonly Operation[]): boolean => operations.every((each) => CANCEL_KINDS.includes(each?.kind));

/** CL65: false if an operation may take an amount of the fee asset that its slot does not show. A module's own must declare `debits`. */
export const isCountable = (operations: readonly Operation[]): boolean => operations.every((each) => COUNTABLE_KINDS.includes(each?.kind));

/** CL65: the most that the kernel's operations take of the fee asset. A new sender's account has two deposits (L23). */
export function debitOf(operations: readonly Operation[], { feeAsset, accountDeposit }: Genesis["parameters"]): bigint {
  let debit = 0n;
  for (const { kind, asset, amount } of operations) {
    if (kind === openAccount) debit += 2n * accountDeposit;
    else if (asset === feeAsset && DEBIT_KINDS.includes(kind) && typeof amount === "bigint" && amount > 0n) debit += amount;
  }
  return debit;
}

/** CL20: true if nothing is lost when two such transactions are one. An order is named by its id, and its deposits belong to it. */
export function mayBeEqual(operations: readonly Operation[]): boolean {
  const hasOrder = operations.some(({ kind }) => kind === place);
  return isTrading(operations.filter(({ kind }) => kind !== GAS_KIND && !(hasOrder && kind === deposit)));
}

/** A response, and when it was asked for. */
interface Kept<Value> {
  value: Value | undefined;
  sinceMs: number;
  asking: Promise<Answer<Value>> | undefined;
}

/** What does not depend on the account. The senders of one `rpc` share it. */
interface ChainState {
  readonly status: Kept<{ readonly finalHeight: Height; readonly hasDynamicFees?: boolean | undefined }>;
  readonly quote: Kept<FeeQuote>;
}

const nothingKept = <Value>(): Kept<Value> => ({ value: undefined, sinceMs: 0, asking: undefined });
const NONE_RAN = { nonce: -1, height: 0, untilMs: 0 };
const chainStates = new WeakMap<object, ChainState>();

export function createSenderState(rpc: Pick<Rpc, "status" | "account" | "fees" | "submit">, account: AccountId): SenderState {
  const chain = chainStates.get(rpc) ?? { status: nothingKept(), quote: nothingKept() };
  chainStates.set(rpc, chain);
  /** `endedBefore` is `ended` when the account was asked for. */
  let own = nothingKept<{ readonly status: AccountStatus; readonly endedBefore: bigint }>();
  /** CL65: the sums that all drafts may spend, and that those may have spent which have ended. */
  let [drafted, ended] = [0n, 0n];
  let activeMs = 0;
  /** The last nonce that this sender took, and the highest that is known to be used. */
  let [lastNonce, usedNonce] = [-1, -1];
  let sharedUntilMs = 0;
  /** CL35: the highest nonce of recent results, and the height of the last one. A node that reports less lags. */
  let ran = NONE_RAN;
  const lastRan = (): typeof ran => (performance.now() < ran.untilMs ? ran : NONE_RAN);

  async function askAccount(asset: number): Promise<Answer<NonNullable<typeof own.value>>> {
    const endedBefore = ended;
    // The transaction would wait behind the empty block that a recent proof takes (CL32).
    const answer = await rpc.account({ account, asset }, { nonces: 0, mayBeStale: true });
    return answer.ok ? { ok: true, value: { status: answer.value, endedBefore } } : answer;
  }

  async function look(asset: number, { mayRemember }: { readonly mayRemember: boolean }): Promise<Answer<Seen>> {
    const limit = (ageMsMax: number): number => (mayRemember ? ageMsMax : 0);
    // CS14: an account that is not open, or whose lease has lapsed, may have to be revived first.
    const isSettled = own.value?.status.available !== undefined && own.value.status.lease !== "lapsed";
    if (!isSettled) own.value = undefined;
    const before = own.value;
    takePushed(chain, linkOffers.get(rpc.submit)?.link?.prices);
    const [status, mine] = await Promise.all([
      get(chain.status, limit(HEIGHT_MS), () => rpc.status()),
      get(own, limit(ACCOUNT_MS), () => askAccount(asset)),
    ]);
    if (!status.ok) return status;
    if (!mine.ok) return mine;
    const { hasDynamicFees } = status.value;
    const finalHeight = Math.max(status.value.finalHeight, lastRan().height) as Height;
    if (finalHeight > HEIGHT_MAX) return malformed(`the node reports the impossible height ${finalHeight}`);
    const quoteMs = chain.quote.value?.isFixed === true ? QUOTE_MS.fixed : limit(QUOTE_MS.dynamic);
    const prices = hasDynamicFees === true ? await get(chain.quote, quoteMs, () => rpc.fees()) : undefined;
    if (prices?.ok === false) return prices;
    const { status: shown, endedBefore } = mine.value;
    const isRemembered = mine.value === before;
    const left = isRemembered ? { ...shown, available: (shown.available ?? 0n) - (drafted - endedBefore) } : shown;
    return { ok: true, value: { finalHeight, own: left, quote: prices?.value, isRemembered } };
  }

  const state: SenderState = {
    read: (asset) => look(asset, { mayRemember: false }),
    recall: (asset) => look(asset, { mayRemember: performance.now() >= sharedUntilMs }),
    recallIfBusy(asset) {
      if (performance.now() - activeMs >= PAUSE_MS) own.value = undefined;
      return state.recall(asset);
    },
    takeNonce({ own: { nonces }, isRemembered }, { firstNonce, skips }) {
      const shown = nonces ?? { base: firstNonce, used: [] };
      const base = lastRan().nonce + 1;
      const window = base > (shown.used.at(-1) ?? shown.base - 1) + 1 ? { base, used: [] } : shown;
      if (!isRemembered) usedNonce = window.used.at(-1) ?? window.base - 1;
      const isShared = !isRemembered && lastNonce >= 0 && usedNonce > lastNonce && !isReserved(account, usedNonce);
      if (isShared) sharedUntilMs = performance.now() + SHARED_MS;
      const next = isRemembered ? takeNonceAfter(account, { last: lastNonce, used: usedNonce }) : takeNonce(account, window);
      const maySkip = skips === "always" || (skips === "ifContested" && (isRemembered || performance.now() < sharedUntilMs));
      const nonce = maySkip && next !== undefined ? skipNonces(account, next) : next;
      lastNonce = nonce ?? lastNonce;
      return nonce;
    },
    spend(amount) {
      let open = amount;
      drafted += amount;
      activeMs = performance.now();
      return () => {
        activeMs = performance.now();
        ended += open;
        open = 0n;
      };
    },
    noteHeight(finalHeight) {
      const { status } = chain;
      if (status.value === undefined || finalHeight <= status.value.finalHeight || finalHeight > HEIGHT_MAX) return;
      status.value = { finalHeight, hasDynamicFees: status.value.hasDynamicFees };
      status.sinceMs = performance.now();
    },
    noteResult(result, nonce) {
      if (isNonceRefused(result)) sharedUntilMs = performance.now() + SHARED_MS;
      if (result.type !== "executed" || !hasRun(result.status.code)) {
        // Those results may have been false.
        ran = NONE_RAN;
        return state.forget();
      }
      // A module or another program may have spent the balance.
      if (result.status.operationCodes.includes(OPERATION_CODES.insufficientFunds)) own = nothingKept();
      const height = result.status.height > HEIGHT_MAX ? 0 : result.status.height;
      ran = { nonce: Math.max(lastRan().nonce, nonce), height, untilMs: performance.now() + ACCOUNT_MS };
      usedNonce = Math.max(usedNonce, nonce);
      state.noteHeight(result.status.height);
    },
    forget() {
      own = nothingKept();
      chain.status.value = undefined;
      if (chain.quote.value?.isFixed !== true) chain.quote.value = undefined;
    },
  };
  return state;
}

/** OL4: what the link has pushed renews older responses. What was forgotten is asked for. */
function takePushed({ status, quote }: ChainState, pushed: PushedPrices | undefined): void {
  if (pushed === undefined || status.value === undefined) return;
  const { height, atMs: sinceMs } = pushed;
  // Behind a load balancer, the link may lead to a node that lags.
  if (sinceMs > status.sinceMs && height >= status.value.finalHeight && height <= HEIGHT_MAX)
    Object.assign(status, { value: { finalHeight: height, hasDynamicFees: status.value.hasDynamicFees }, sinceMs });
  if (sinceMs > quote.sinceMs && quote.value !== undefined && pushed.quote !== undefined)
    Object.assign(quote, { value: pushed.quote, sinceMs });
}

/** With an `ageMsMax` of 0 it makes a request of its own. */
function get<Value>(kept: Kept<Value>, ageMsMax: number, ask: () => Promise<Answer<Value>>): Answer<Value> | Promise<Answer<Value>> {
  const nowMs = performance.now();
  if (kept.value !== undefined && nowMs - kept.sinceMs < ageMsMax) return { ok: true, value: kept.value };
  if (ageMsMax > 0 && kept.asking !== undefined) return kept.asking;
  const asking = ask()
    .then((answer) => {
      if (answer.ok && nowMs >= kept.sinceMs) Object.assign(kept, { value: answer.value, sinceMs: nowMs });
      return answer;
    })
    .finally(() => {
      if (kept.asking === asking) kept.asking = undefined;
    });
  kept.asking = asking;
  return asking;
}
