/** OR24 to OR26: a sequencer. It runs calls at once, gives signed receipts, and posts them in batches. A verifier in the same process must
 *  advance its follower. */

import { sha256 } from "../../../../../crypto/hashes.ts";
import { createRateLimiter, type RateLimiter } from "../../../../../p2p/rate_limiter.ts";
import { toHex } from "../../../../../types/bytes.ts";
import { createBoundedMap } from "../../../../../types/collections/bounded_map.ts";
import { nonceOf, signerOf } from "../../crypto/keys.ts";
import { hasRoom, type StepResult } from "../../replica/step.ts";
import { callSigningBytes, declaredFuelOf, decodeCall, type InboxEntry, type RollupCall } from "../../wire/entries.ts";
import { receiptSigningBytes } from "../../wire/receipts.ts";
import type { CallRefusal, SequencerReceipt } from "../../wire/routes.ts";
import { BATCH_ENTRIES_MAX, CALL_FUEL_MAX, FUEL_BURST_MS, fuelDrawnBy } from "../../wire/terms.ts";
import { ChainError, type ChainView } from "./chain.ts";
import { InFlight } from "./in_flight.ts";
import { dataOf, type Head, type Plan, Plans } from "./plans.ts";
import type { Folder } from "./record_file.ts";
import type { VerifierParts } from "./verifier.ts";

export interface SequencerParts extends VerifierParts {
  readonly folder: Folder;
  /** With the key of the rollup's sequencer. */
  sign(message: Uint8Array): Uint8Array;
  /** How long a batch that is not full waits for more calls. */
  readonly batchMs: number;
}

/** `after`: so many inbox entries must have run. */
export interface CallRequest {
  readonly calls: readonly Uint8Array[];
  readonly after: number;
}

export type CallResult = SequencerReceipt | CallRefusal;
type Promised = Omit<SequencerReceipt, "signature">;

const PLANS_MAX = 64;
/** A batch takes several blocks to get its result, so one at a time would limit the rate. */
const IN_FLIGHT_MAX = 4;
const RECEIPTS_MAX = 4 * PLANS_MAX * BATCH_ENTRIES_MAX;
const SENDERS_MAX = 65_536;
/** OR25: one sender gets this part of the rollup's fuel, and so do all first calls together. */
const SENDER_SHARE = 1 / 8;
/** No receipt is given once the chain has not been read for so long, or for half of `forceMs`. */
const VIEW_AGE_MS_MAX = 30_000;
/** OR33: how often the balance is read. */
const FUNDED_MS = 1_000;
const [PAUSE_MS, IDLE_MS] = [25, 100];
/** The chain will never take the batch as it is. */
const VOIDING = ["badTime", "badBatch", "inboxOverdue"];

const refused = (reason: CallRefusal["reason"]): CallRefusal => ({ status: "refused", reason });

export class Sequencer {
  readonly #parts: SequencerParts;
  readonly #plans: Plans;
  readonly #inFlight: InFlight<Plan>;
  #seen: { readonly view: ChainView; readonly atMs: number } | undefined;
  /** Inbox entries that no plan has, from the number `from` on. */
  #waiting: { readonly from: number; readonly entries: InboxEntry[] } = { from: 0, entries: [] };
  #openedMs = 0;
  #fundedUntilMs = 0;
  readonly #promised = createBoundedMap<string, Promised>(RECEIPTS_MAX);
  readonly #limiters = createBoundedMap<string, RateLimiter>(SENDERS_MAX);
  /** After a failed write, memory has calls that the log may lack. */
  #failure: { readonly error: unknown } | undefined;

  constructor(parts: SequencerParts) {
    const { follower, folder } = parts;
    this.#parts = parts;
    this.#inFlight = new InFlight(parts.clock);
    const plans = new Plans(follower.replica.machine, folder, follower.replica.last);
    this.#plans = plans;
    for (const plan of plans.list) for (const index of plan.calls.keys()) this.#promise(plan, index);
    follower.listener = {
      expected: (batch) => (plans.list[0]?.batch === batch ? { data: dataOf(plans.list[0]), results: plans.list[0].results } : undefined),
      onApplied: (_before, _data, results) => plans.rebase(follower.replica.last, results),
      onCorrected: () => plans.rebase(follower.replica.last, []),
    };
  }

  /** The state after all calls that have receipts. Undefined while it catches up, or lacks one of the first `after` inbox entries. */
  head(after = 0): Head | undefined {
    const [{ head, open, orphans }, seen] = [this.#plans, this.#failure === undefined ? this.#seen : undefined];
    if (seen === undefined || this.#parts.follower.final === undefined || orphans.length > 0 || head.taken < after) return undefined;
    const isFresh = this.#parts.clock.nowMs() - seen.atMs <= Math.min(VIEW_AGE_MS_MAX, Math.max(1_000, seen.view.forceMs / 2));
    return isFresh && (open?.batch ?? head.batches) >= seen.view.batches ? head : undefined;
  }

  /** The calls that have receipts and are not proven posted. */
  get waiting(): number {
    return this.#plans.list.reduce((sum, { calls }) => sum + calls.length, this.#plans.orphans.length);
  }

  /** Runs the requests in order, and writes their calls to the log before it returns any receipt. Throws if that fails, and from then on. */
  accept(requests: readonly CallRequest[]): readonly (readonly CallResult[])[] {
    const { follower, sign } = this.#parts;
    const results = this.#saved(() =>
      requests.map(({ calls, after }) => calls.map((call) => ({ call, result: this.#admit(call, after) }))),
    );
    const signed = ({ call, result }: (typeof results)[number][number]): CallResult =>
      result.status === "refused" ? result : { ...result, signature: sign(receiptSigningBytes(follower.replica.machine, call, result)) };
    return results.map((ofRequest) => ofRequest.map(signed));
  }

  /** Reads the chain, and posts the next batch if it is due. Returns how long to pause. Throws ChainError. */
  async round(): Promise<number> {
    const [{ chain, clock, follower }, plans] = [this.#parts, this.#plans];
    if (this.#failure !== undefined) throw this.#failure.error;
    this.#inFlight.check();
    const sent = this.#inFlight.labels();
    const view = await chain.view();
    this.#seen = { view, atMs: clock.nowMs() };
    if (follower.final === undefined) return PAUSE_MS;
    await this.#readInbox(view);
    if (plans.head.batches >= view.batches) this.#saved(() => this.#planWaiting());
    if (plans.list.length === 0) return IDLE_MS;
    const plan = this.#nextToPost(sent);
    if (plan === undefined) return PAUSE_MS;
    await this.#keepDefenceFee(view);
    // The verifier's loop may have voided it meanwhile.
    if (!plans.list.includes(plan)) return 0;
    plan.isSealed = true;
    await this.#inFlight.add(plan, this.#post(plan));
    return 0;
  }

  close(): void {
    this.#plans.close();
  }

  /** OR33: batches do not spend what the defence of an open claim may cost. */
  async #keepDefenceFee({ claims }: ChainView): Promise<void> {
    const { chain, clock } = this.#parts;
    if (clock.nowMs() < this.#fundedUntilMs || !claims.some(({ claimant }) => claimant === chain.account)) return;
    const [balance, fee] = await Promise.all([chain.balance(), chain.defenceFee()]);
    if (balance < fee)
      throw new ChainError(
        "feesReserved",
        `No batch is posted while the account has a claim and less than ${fee} smallest units for its defence.`,
      );
    this.#fundedUntilMs = clock.nowMs() + FUNDED_MS;
  }

  /** `sent` were in flight when the view was read. */
  #nextToPost(sent: readonly Plan[]): Plan | undefined {
    const [{ clock, batchMs }, unposted, view] = [this.#parts, this.#unposted, this.#view];
    const at = unposted.findIndex((each) => !sent.includes(each));
    const plan = unposted[at];
    if (plan?.batch !== view.batches + at || sent.length >= IN_FLIGHT_MAX) return undefined;
    // After a refusal the batches behind it fail too, and so would all that follow them without a gap.
    if (unposted.slice(at).some((each) => sent.includes(each))) return undefined;
    if (unposted.slice(0, at + 1).reduce((sum, { fuel }) => sum + fuelDrawnBy(fuel, view.fuelPerSecond), 0) > view.fuel) return undefined;
    const isFull = plan.isSealed || plan.calls.length === BATCH_ENTRIES_MAX;
    return isFull || (at === 0 && clock.nowMs() >= this.#openedMs + batchMs) ? plan : undefined;
  }

  async #post(plan: Plan): Promise<void> {
    const [{ chain, report }, plans] = [this.#parts, this.#plans];
    const { batch, timeMs, inbox } = plan;
    const input = { rollup: this.#view.rollup, batch, timeMs, inbox: inbox.length, calls: dataOf(plan).calls };
    const [result = "notExecuted"] = await chain.send([{ operation: "batch", input }]);
    if (result === "ok") report({ type: "sent", operation: "batch", number: batch });
    if (result === "ok" || result === "wrongBatch") return;
    if (VOIDING.includes(result) && plans.list.includes(plan)) plans.void();
    throw new ChainError(result, `Batch ${batch} was not taken (${result}).`);
  }

  #saved<Result>(change: () => Result): Result {
    if (this.#failure !== undefined) throw this.#failure.error;
    try {
      const result = change();
      if (this.#plans.orphans.length === 0) this.#plans.save();
      return result;
    } catch (error) {
      this.#failure = { error };
      throw error;
    }
  }

  #admit(bytes: Uint8Array, after: number): Promised | CallRefusal {
    const [call, head, { machine }] = [decodeCall(bytes), this.head(after), this.#parts.follower.replica];
    if (call === undefined) return refused("malformed");
    if (head === undefined) return refused("behind");
    const nonce = nonceOf(head.tree, call.sender);
    if (call.nonce < nonce) return this.#promised.get(toHex(sha256(bytes))) ?? refused("nonceUsed");
    if (call.nonce > nonce) return refused("nonceAhead");
    // OR15: a first call that cannot use its nonce would stay valid, and could run later.
    if (this.#isFull(call.fuel) || (nonce === 0 && !hasRoom(machine, head.tree))) return refused("busy");
    // Before the sender's limit, which a forged call must not use up.
    const key = signerOf(head.tree, call.sender);
    if (!machine.verifyEd25519(key, callSigningBytes(machine, bytes), call.signature)) return refused("badSignature");
    return this.#takeShare(call) ? this.#plan(bytes, key) : refused("rateExceeded");
  }

  get #view(): ChainView {
    return (this.#seen as { readonly view: ChainView }).view;
  }

  get #unposted(): readonly Plan[] {
    return this.#plans.list.filter(({ batch }) => batch >= this.#view.batches);
  }

  /** OR25: what is not posted fits one full bucket of the rollup, and is far from being too old for the chain. */
  #isFull(fuel: number): boolean {
    const [unposted, { fuelPerSecond, blockTimeMs, forceMs }] = [this.#unposted, this.#view];
    const drawn = unposted.reduce((sum, plan) => sum + fuelDrawnBy(plan.fuel, fuelPerSecond), fuel);
    const isLate = unposted.length > 2 && blockTimeMs - (unposted[0] as Plan).timeMs > forceMs / 4;
    return this.#plans.list.length >= PLANS_MAX || drawn > (fuelPerSecond * FUEL_BURST_MS) / 1_000 || isLate;
  }

  #takeShare({ sender, nonce, fuel }: RollupCall): boolean {
    const [key, nowMs, perSecond] = [nonce === 0 ? "first" : sender, this.#parts.clock.nowMs(), SENDER_SHARE * this.#view.fuelPerSecond];
    const limiter = this.#limiters.get(key) ?? createRateLimiter({ perSecond, burst: Math.max(CALL_FUEL_MAX, perSecond), nowMs });
    this.#limiters.set(key, limiter);
    return limiter.take(fuel, nowMs);
  }

  /** The inbox entries that come before the call may change its sender's key, so the step is told which key was verified (OR30). */
  #plan(call: Uint8Array, verifiedKey?: Uint8Array): Promised {
    const plans = this.#plans;
    const fits = ({ calls, fuel }: Plan): boolean => calls.length < BATCH_ENTRIES_MAX && fuel + declaredFuelOf(call) <= this.#batchFuelMax;
    if (plans.open === undefined || !fits(plans.open)) this.#planInbox();
    if (plans.open !== undefined && fits(plans.open)) plans.add(plans.open, call, { verifiedKey });
    else this.#begin({ inbox: [], call, verifiedKey });
    const plan = plans.open as Plan;
    return this.#promise(plan, plan.calls.length - 1);
  }

  get #batchFuelMax(): number {
    return Math.max(CALL_FUEL_MAX, this.#view.fuelPerSecond);
  }

  /** Begins as many plans as the waiting inbox entries need. */
  #planInbox(): void {
    const { from, entries } = this.#waiting;
    if (from !== this.#plans.head.taken) return;
    while (entries.length > 0) {
      let fuel = 0;
      const beyond = entries.findIndex((entry, at) => {
        fuel += entry.fuel;
        return at === BATCH_ENTRIES_MAX || fuel > this.#batchFuelMax;
      });
      this.#begin({ inbox: entries.splice(0, beyond > 0 ? beyond : entries.length) });
    }
  }

  /** A batch has the time of the newest block that the sequencer has seen, since no later block has an earlier one. */
  #begin(entries: Parameters<Plans["begin"]>[1]): void {
    this.#openedMs = this.#parts.clock.nowMs();
    this.#plans.begin(Math.max(this.#plans.head.timeMs, this.#view.blockTimeMs), entries);
  }

  #promise({ batch, inbox, calls, results }: Plan, index: number): Promised {
    const { outcome, output, message } = results[inbox.length + index] as StepResult;
    const promised = { status: "sequenced", batch, index, outcome: outcome === "ok" ? "ok" : "failed", output, message } as const;
    this.#promised.set(toHex(sha256(calls[index] as Uint8Array)), promised);
    return promised;
  }

  async #readInbox(view: ChainView): Promise<void> {
    const from = this.#plans.head.taken;
    if (from >= view.queued || from < view.taken || this.#isFull(0)) return;
    this.#waiting = { from, entries: [...(await this.#parts.chain.inbox(from))] };
  }

  /** OR26: inbox entries come first. Then the calls whose plans were void get new ones in their old order, unless they have run. They get
   *  them one batch at a time, or a long backlog would be too old again before it is posted. */
  #planWaiting(): void {
    const plans = this.#plans;
    if (plans.open === undefined) this.#planInbox();
    if (this.#unposted.some(({ isSealed }) => isSealed)) return;
    let calls = 0;
    for (const bytes of plans.orphans.splice(0, BATCH_ENTRIES_MAX - (plans.open?.calls.length ?? 0))) {
      const { sender, nonce } = decodeCall(bytes) as RollupCall;
      // OR15, as in `#admit`.
      if (nonce === nonceOf(plans.head.tree, sender) && (nonce > 0 || hasRoom(this.#parts.follower.replica.machine, plans.head.tree))) {
        this.#plan(bytes);
        calls++;
      } else this.#promised.delete(toHex(sha256(bytes)));
    }
    if (calls > 0) this.#parts.report({ type: "resequenced", calls });
  }
}
