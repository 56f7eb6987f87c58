/** An independent model of one end of a bridge, from the rules BR1 to BR9. It has no hashes, rings or proofs. It looks into the model of the
 *  other end, and knows two packets to be the same because they are one object. */

import type { BlockHeader } from "../../../../types/blocks/block_header.ts";
import type { Changes } from "../../../../types/revisions.ts";
import { counterpartOf, PARAMETERS, VOUCHER } from "./cast.ts";
import type { Draft, Intent, Relay } from "./intents.ts";

/** The model has its own copy of the limits. */
const OUTBOX_RECORDS = 4_096;
const BLOCK_GAS_MAX = 32_768;
const AHEAD_MS_MAX = 10_000;
const FLOOR_LAG_MS_MAX = 60_000;
const DISPUTE_STEP_MS_MAX = 2_000;

interface Packet extends Draft {
  readonly deadlineMs: number;
}

interface Route {
  readonly amountMin: bigint;
  readonly size: bigint;
  readonly ratePerSecond: bigint;
  level: bigint;
  /** Only on the source chain. */
  escrow: bigint;
}

interface Claim {
  readonly to: string;
  readonly asset: number;
  readonly amount: bigint;
  readonly dueMs: number;
}

/** What only the chain can say about an operation. */
export interface Observed {
  readonly isOk: boolean;
  /** Whether lending has refused to post this pledge. */
  isPledgeRefused(packet: number): boolean;
}

/** BR2: a packet's records, with one for every two operations. */
const recordsOf = ({ payments }: Draft): number => 1 + Math.ceil(payments.length / 2);
const isDelivery = (result: string): boolean => result === "delivered" || result === "claim";
const keyOf = (account: string, asset: number): string => `${account} ${asset}`;

export class EndModel {
  peer: EndModel = this;
  /** By account and asset, for the accounts that are open. */
  readonly balances = new Map<string, bigint>();
  /** The events of the present block, in the words of `describeEvent`. */
  events: string[] = [];
  readonly #sent: Packet[] = [];
  readonly #received: { readonly packet: Packet; readonly result: string }[] = [];
  /** By height, how many packets had been sent and received after it. */
  readonly #history = new Map<number, { readonly sent: number; readonly received: number }>();
  readonly #routes = new Map<number, Route>();
  readonly #claims = new Map<number, Claim>();
  #trust: { epoch: number; readonly checkpointMs: number } | undefined;
  #highest: { readonly header: BlockHeader; readonly isForged: boolean } | undefined;
  #isFrozen = false;
  #settled = 0;
  #claimCount = 0;
  #timeMs = 0;
  #disputeMs = 0;
  #blockGas = 0;
  #hasPricedQueues = false;
  #hasFloor = false;
  /** BR70. Before the change it follows the highest header. */
  #floor: BlockHeader | undefined;

  fund(account: string, asset: number, amount: bigint): void {
    this.balances.set(keyOf(account, asset), amount);
  }

  beginBlock(timeMs: number, { pricedBridgeQueues, recentBridgeHeaders }: Changes): void {
    this.#hasFloor = recentBridgeHeaders;
    this.#hasPricedQueues = pricedBridgeQueues;
    const seconds = BigInt(Math.floor(timeMs / 1_000) - Math.floor(this.#timeMs / 1_000));
    for (const route of this.#routes.values()) refill(route, seconds * route.ratePerSecond);
    this.#disputeMs += Math.min(timeMs - this.#timeMs, DISPUTE_STEP_MS_MAX);
    [this.#timeMs, this.#blockGas, this.events] = [timeMs, 0, []];
  }

  endBlock(height: number): void {
    this.#history.set(height, { sent: this.#sent.length, received: this.#received.length });
  }

  /** Returns why the operation fails, or undefined after it has taken effect. */
  apply(intent: Intent, observed: Observed): string | undefined {
    if (intent.type === "lie") return `it shows ${intent.what}`;
    if (intent.type === "open" || intent.type === "route" || intent.type === "account") return this.#setUp(intent, observed);
    const trust = this.#trust;
    if (trust === undefined) return "the bridge is not open";
    if (intent.type === "fork") return this.#freeze();
    if (this.#isFrozen) return "the bridge is frozen";
    if (intent.type === "send") return this.#send(intent, observed);
    if (intent.type === "claim") return this.#payClaim(intent.claim);
    const { header } = intent;
    if (header.epoch !== trust.epoch) return `its header is of epoch ${header.epoch}, and the newest set is that of ${trust.epoch}`;
    if (header.timeMs < trust.checkpointMs || header.timeMs > this.#timeMs + AHEAD_MS_MAX) return "its header is too old or too new";
    if (intent.type === "relay") return this.#relay(intent, observed);
    if (this.#contradicts(header, { isForged: false })) return this.#freeze();
    this.events.push(`advanced to ${++trust.epoch}`);
    return undefined;
  }

  /** The venue's part is taken as it comes. */
  #setUp(intent: Intent, { isOk }: Observed): string | undefined {
    if (!isOk) return "the chain says so";
    if (intent.type === "open") this.#trust = { ...intent };
    if (intent.type === "route") this.#routes.set(intent.asset, { ...intent, level: intent.size, escrow: 0n });
    if (intent.type === "account") this.fund(intent.account, intent.asset, this.#balanceOf(intent.account, intent.asset) ?? 0n);
    return undefined;
  }

  #balanceOf(account: string, asset: number): bigint | undefined {
    return this.balances.get(keyOf(account, asset));
  }

  #credit(account: string, asset: number, amount: bigint): void {
    if (amount !== 0n) this.fund(account, asset, (this.#balanceOf(account, asset) ?? 0n) + amount);
  }

  #send({ draft, isFromMarkets }: Intent & { readonly type: "send" }, { isOk }: Observed): string | undefined {
    const { sender, asset, amount } = draft;
    if (this.#highest === undefined) return "there has been no relay yet";
    const records = this.#sent.slice(this.#settled).reduce((sum, packet) => sum + recordsOf(packet), recordsOf(draft));
    if (records > OUTBOX_RECORDS) return `the outbox would have ${records} records`;
    const hasSentLately = this.#sent.slice(Math.max(this.#settled, this.#sent.length - 16)).some((packet) => packet.sender === sender);
    if (this.#hasPricedQueues && records > OUTBOX_RECORDS - 128 && hasSentLately) return "the last records are for other senders";
    if (amount > 0n && amount < (this.#routes.get(asset)?.amountMin ?? amount + 1n)) return "no route takes this amount";
    if (isFromMarkets === true ? !isOk : amount > (this.#balanceOf(sender, asset) ?? 0n)) return "the sender lacks the tokens";
    if (isFromMarkets !== true) this.#credit(sender, asset, -amount);
    this.events.push(`sent ${this.#sent.length}: ${draft.kind} of ${amount} to ${draft.to}`);
    this.#sent.push({ ...draft, deadlineMs: this.#timeMs + draft.validMs });
    return undefined;
  }

  #payClaim(number: number): string | undefined {
    const claim = this.#claims.get(number);
    if (claim === undefined || claim.dueMs > this.#disputeMs) return "no such claim is due";
    this.#claims.delete(number);
    this.#credit(claim.to, claim.asset, claim.amount);
    this.events.push(`claimPaid ${number}: ${claim.amount} to ${claim.to}`);
    return undefined;
  }

  #freeze(): undefined {
    this.#isFrozen = true;
    this.events.push("frozen");
  }

  /** BR8: whether this header and the highest accepted one are of two chains, and show it. */
  #contradicts(header: BlockHeader, { isForged }: { readonly isForged: boolean }): boolean {
    if (this.#highest === undefined || !(isForged || this.#highest.isForged)) return false;
    const known = this.#highest.header;
    const [lower, higher] = known.height < header.height ? [known, header] : [header, known];
    return lower.height === higher.height || higher.timeMs <= lower.timeMs || (lower.end !== undefined && lower.epoch === higher.epoch);
  }

  #relay({ header, first, count, forged }: Relay, observed: Observed): string | undefined {
    const known = this.#highest?.header;
    if (known?.end !== undefined && known.epoch === header.epoch && header.height < known.height) return "its set is known to have retired";
    const state = this.peer.#history.get(forged?.base ?? header.executedHeight) ?? { sent: 0, received: 0 };
    const invented = forged?.drafts.map((draft) => ({ ...draft, deadlineMs: forged.timeMs + draft.validMs })) ?? [];
    const outbox = [...this.peer.#sent.slice(0, state.sent), ...invented];
    const results = this.peer.#received.slice(this.#settled, state.received);
    if (results.some(({ packet }, at) => packet !== this.#sent[this.#settled + at])) return "its results are of other packets";
    const next = this.#received.length;
    if (count > 0 && first > next) return `it begins with packet ${first}, and ${next} is next`;
    const packets = outbox.slice(next, first + count);
    if (packets.length > 0 && outbox[next - 1] !== this.#received.at(-1)?.packet) return "its packets follow others than those that ran";
    const isForged = forged !== undefined;
    if (this.#contradicts(header, { isForged })) return this.#freeze();
    const floor = this.#hasFloor ? this.#floor : undefined;
    if (header.height < (floor?.height ?? 0)) return packets.length + results.length > 0 ? "its header is below the floor" : undefined;
    if (header.height > (known?.height ?? 0)) this.#highest = { header, isForged };
    for (const { result } of results) this.#settle(result);
    for (const packet of packets) {
      // BR36. The clients' pledges and gas limits are too small to count, and no relay comes near its work (BR38).
      const gas = this.#hasPricedQueues ? Number(this.#timeMs < packet.deadlineMs) * packet.payments.length : packet.gas;
      if (this.#blockGas + gas > BLOCK_GAS_MAX) break;
      this.#blockGas += gas;
      const result = this.#receive(packet, observed);
      this.events.push(`received ${this.#received.length}: ${result}, ${packet.amount} to ${packet.to}`);
      this.#received.push({ packet, result });
    }
    if (floor === undefined) this.#floor = this.#highest?.header;
    else if (this.#received.length >= outbox.length || header.timeMs - floor.timeMs >= FLOOR_LAG_MS_MAX) this.#floor = header;
    return undefined;
  }

  #settle(result: string): void {
    const { sender, asset, amount } = this.#sent[this.#settled] as Packet;
    this.events.push(`settled ${this.#settled++}: ${result}`);
    const route = this.#routes.get(asset);
    if (!isDelivery(result)) this.#credit(sender, asset, amount);
    else if (route !== undefined) {
      refill(route, amount);
      route.escrow += amount;
    }
  }

  #receive(packet: Packet, { isPledgeRefused }: Observed): string {
    const { kind, to, amount } = packet;
    const asset = counterpartOf(packet.asset);
    if (this.#timeMs >= packet.deadlineMs) return "expired";
    const route = this.#routes.get(asset);
    if (amount === 0n) return this.#call(packet, asset) ? "delivered" : "operationFailed";
    if (route === undefined) return "noRoute";
    if (amount < route.amountMin) return "belowMinimum";
    if (asset !== VOUCHER && amount > route.escrow) return "escrowTooSmall";
    if (this.#balanceOf(to, asset) === undefined) return "noAccount";
    const fits = amount <= route.level;
    if (!fits && kind !== "transfer") return "overLimit";
    if (kind === "pledge" ? isPledgeRefused(this.#received.length) : kind === "call" && !this.#call(packet, asset))
      return "operationFailed";
    route.escrow -= amount;
    if (!fits) return this.#hold({ to, asset, amount, dueMs: this.#disputeMs + PARAMETERS.holdMs });
    route.level -= amount;
    if (kind === "transfer") this.#credit(to, asset, amount);
    return "delivered";
  }

  #hold(claim: Claim): string {
    this.events.push(`claimOpened ${this.#claimCount}: ${claim.amount} to ${claim.to}`);
    this.#claims.set(this.#claimCount++, claim);
    return "claim";
  }

  /** BR9: the tokens and all payments, or nothing. */
  #call({ to: remote, amount, payments }: Packet, asset: number): boolean {
    const balance = this.#balanceOf(remote, asset);
    const spent = payments.reduce((sum, payment) => sum + payment.amount, 0n);
    if (balance === undefined || spent > balance + amount || payments.some(({ to }) => this.#balanceOf(to, asset) === undefined))
      return false;
    this.#credit(remote, asset, amount - spent);
    for (const payment of payments) this.#credit(payment.to, asset, payment.amount);
    return true;
  }
}

function refill(route: Route, amount: bigint): void {
  route.level += amount;
  if (route.level > route.size) route.level = route.size;
}
