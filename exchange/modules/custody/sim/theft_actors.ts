/** The customers and thieves of a seeded theft. They keep their own accounts of what each is worth, without reading the repair's. */

import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { Stream } from "../../../../chaos/trace/streams.ts";
import { operation } from "../../../../chaos/workload/sending.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { lending } from "../../lending/api.ts";
import { linkSteps } from "../crypto/hashes.ts";
import { type LogEntry, ZERO_ADDRESS } from "../wire/log.ts";
import type { Witness } from "../wire/terms.ts";
import { DOLLAR, FEE_ASSET, idOf } from "./chain.ts";
import { signatureOf } from "./contract.ts";
import { type Exchange, FAIR_PRICE, PERPETUAL, SPOT, type Trade } from "./exchange.ts";
import { addressNamed } from "./fixture.ts";

export const TRADERS = ["ann", "bob", "cat"].map(idOf);
/** The last one does nothing but wait for its money. */
export const HONEST = [...TRADERS, idOf("dan")];
export const THIEF = idOf("thief");
export const THIEVES = [THIEF, idOf("accomplice 1"), idOf("accomplice 2")];
export const BLACKLISTED = addressNamed("blacklisted");
/** The dollars and the coins with which everybody begins. */
export const STAKE = 4_000n * DOLLAR;

export class Actors {
  /** What each would get out if the false money were true. */
  readonly worth = new Map([...HONEST, ...THIEVES].map((account) => [account, STAKE]));
  /** From transfers and trades, since it was last cleared. */
  readonly gains = new Map<AccountId, bigint>();
  /** By id, whose withdrawal it is. A forged payment removes it. */
  readonly owners = new Map<string, AccountId>();
  /** What stolen keys have had the contract pay. */
  forged = 0n;
  stolen: readonly Witness[] = [];
  readonly #exchange: Exchange;
  readonly #stream: Stream;

  constructor(exchange: Exchange, stream: Stream) {
    this.#exchange = exchange;
    this.#stream = stream;
  }

  honestStep(): void {
    const exchange = this.#exchange;
    const stream = this.#stream;
    const [account, other] = stream.shuffled(TRADERS) as [AccountId, AccountId];
    const amount = BigInt(stream.between(5, 200)) * DOLLAR;
    stream.pick([
      () => this.#deposit(account, amount),
      () => this.#transfer(account, other, amount),
      () => this.#trade(account, other),
      () => this.withdraw(account, amount),
      () => this.withdraw(account, amount, BLACKLISTED),
      () => this.cancelAll(account),
      () => exchange.relay(),
      () => exchange.chain.restart(),
    ])();
  }

  thiefStep(): void {
    const exchange = this.#exchange;
    const stream = this.#stream;
    const { chain } = exchange;
    const [account, other] = (stream.chance(0.5) ? THIEVES : stream.shuffled(THIEVES)) as [AccountId, AccountId];
    const part = ((chain.balanceOf(account) ?? 0n) * BigInt(stream.between(3, 9))) / 10n;
    if (this.stolen.length > 0 && stream.chance(0.15)) this.#forge();
    const bid = { market: SPOT, side: "buy", mode: "postOnly", price: FAIR_PRICE * 0.97, size: stream.between(100, 900) } as const;
    stream.pick([
      () => this.#transfer(account, other, part),
      () => this.#transfer(account, stream.pick(TRADERS), 50n * DOLLAR),
      () => exchange.fund(account, SPOT, part),
      () => exchange.fund(account, PERPETUAL, part),
      () => chain.send(account, slotsOf(lending, "supply", { asset: FEE_ASSET, grains: Number(part) })),
      () => chain.send(account, [operation("pend", { account: other, asset: FEE_ASSET, amount: part })]),
      () => exchange.place(account, bid),
      () => this.#trade(account, stream.pick(TRADERS)),
      () => this.#trade(account, other),
      () => this.withdraw(account, part % (9_000n * DOLLAR)),
      () => exchange.gather(account),
      () => exchange.relay(),
      () => this.lie(this.stolen, 700n * DOLLAR),
    ])();
  }

  /** These witnesses report a deposit for the thief, and perhaps that a withdrawal was paid or voided. */
  lie(witnesses: readonly Witness[], amount: bigint): void {
    const exchange = this.#exchange;
    const address = exchange.contract.version === 1 ? undefined : ZERO_ADDRESS;
    const record = this.#stream.pick([...exchange.open, undefined]);
    const entries: LogEntry[] = [{ kind: "deposit", subject: THIEF, amount, address }];
    const kind = address !== undefined && this.#stream.chance(0.5) ? "void" : "payment";
    if (record !== undefined) entries.push({ kind, subject: record.id, amount: record.amount, address });
    exchange.mislead(entries, witnesses);
  }

  /** Stolen keys approve an empty list that allows any deficit. */
  reopenEarly(): void {
    const exchange = this.#exchange;
    const { chainId, progress } = exchange.state;
    const list = { chainId, progress, deficitMax: 2n ** 100n, unbacked: 0n, openings: [], steps: [] };
    exchange.approve(list, this.stolen);
    for (const account of THIEVES) {
      exchange.send(account, "confirm", linkSteps(list).approval);
      exchange.send(account, "reopen", {});
    }
  }

  withdraw(account: AccountId, amount: bigint, to = addressNamed(account)): void {
    const exchange = this.#exchange;
    if (exchange.withdraw(account, amount, to) !== "ok") return;
    const { lastWithdrawal } = exchange.state;
    for (const { id, number } of exchange.open) if (number === lastWithdrawal) this.owners.set(id, account);
    this.#gain(account, -exchange.settings.withdrawalFee);
  }

  cancelAll(account: AccountId): void {
    for (const record of this.#exchange.open) if (record.account === account) this.#exchange.send(account, "cancel", record);
  }

  #deposit(account: AccountId, amount: bigint): void {
    this.#exchange.deposit(account, amount);
    this.worth.set(account, (this.worth.get(account) ?? 0n) + amount);
  }

  #transfer(from: AccountId, to: AccountId, amount: bigint): void {
    if (this.#exchange.transfer(from, to, amount) !== "ok") return;
    this.#gain(from, -amount);
    this.#gain(to, amount);
  }

  /** The buyer pays up to 2 % too much. In the perpetual it sells again at the fair price, so the seller's profit has to wait. */
  #trade(buyer: AccountId, seller: AccountId): void {
    const stream = this.#stream;
    const market = stream.pick([SPOT, PERPETUAL]);
    const size = stream.between(100, market === SPOT ? 600 : 3_000);
    const trade: Trade = { market, buyer, seller, size, price: FAIR_PRICE + stream.between(0, 200) };
    if (!this.#exchange.trade(trade)) return;
    this.#exchange.chain.seen.add(market === SPOT ? "spotTrade" : "perpetualTrade");
    if (market === PERPETUAL) this.#exchange.trade({ ...trade, buyer: seller, seller: buyer, price: FAIR_PRICE });
    const premium = (BigInt(size * (trade.price - FAIR_PRICE)) * DOLLAR) / BigInt(FAIR_PRICE);
    this.#gain(buyer, -premium);
    this.#gain(seller, premium);
  }

  /** No watcher acts. The payment uses up the id of a true withdrawal, and has its amount unless the contract logs no recipient. */
  #forge(): void {
    const { contract, open, chain } = this.#exchange;
    const victim = open.find(({ account, id }) => HONEST.includes(account) && !contract.pending.has(id));
    const amount = (victim?.amount ?? 40n * DOLLAR) + (contract.version === 1 ? 1n : 0n);
    const head = { count: contract.log.length, logHash: contract.hashes.at(-1) as string };
    const forgery = { id: victim?.id ?? idOf(`forgery ${chain.ledger.height}`), to: addressNamed(THIEF), amount, ...head };
    const signatures = this.stolen.map(({ address }) => signatureOf(address, forgery));
    if (contract.request(forgery, signatures) !== "ok" || contract.pay(forgery.id) !== "ok") return;
    this.forged += amount;
    this.owners.delete(forgery.id);
  }

  #gain(account: AccountId, amount: bigint): void {
    for (const book of [this.worth, this.gains]) book.set(account, (book.get(account) ?? 0n) + amount);
  }
}
