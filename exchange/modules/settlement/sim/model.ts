/** The model of settlement, in BigInt. It keeps offers and debts from the module's events, and computes a dividend for everybody at once,
 *  from all balances before the record's block. It shares no code with `state/`, and knows nothing of notes and turns. */

import type { ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { settlement } from "../api.ts";

type Events = typeof settlement.events;
export type SettlementEvent = { [K in keyof Events]: { readonly name: K } & ValuesOf<Events[K]> }[keyof Events];
type Named<K> = Extract<SettlementEvent, { readonly name: K }>;

/** Who has an asset after a block, in smallest units. `accounts` has those that the test oracle knows, with their part of the escrow. */
export interface Register {
  readonly supply: bigint;
  readonly accounts: ReadonlyMap<AccountId, bigint>;
  readonly holdings: readonly { readonly owner: AccountId; readonly held: bigint }[];
  /** The smallest units in a scaled base unit of the paying asset. */
  readonly payGrain: bigint;
}

interface ModelDividend extends Named<"dividendAnnounced"> {
  register: Register | undefined;
  /** Undefined before the record. */
  due: string[] | undefined;
  paid: bigint;
}

const LEGS = ["giveAsset", "giveAmount", "wantAsset", "wantAmount", "maker", "taker"] as const;

export class SettlementModel {
  readonly offers = new Map<number, Named<"offered"> & { isLapsed: boolean }>();
  readonly dividends = new Map<number, ModelDividend>();
  #lastOffer = 0;

  /** Describes the rule that the event breaks. */
  apply(event: SettlementEvent, timeMs: number): string | undefined {
    if (event.name === "offered") {
      this.offers.set(event.offer, { ...event, isLapsed: false });
      return event.offer === ++this.#lastOffer ? undefined : `X51: offer ${event.offer} has a number out of turn`;
    }
    if (event.name === "swapped" || event.name === "offerEnded") return this.#end(event, timeMs);
    if (event.name === "owing") return undefined;
    if (event.name === "dividendAnnounced") {
      if (this.dividends.has(event.asset)) return `X53: asset ${event.asset} has two dividends at once`;
      this.dividends.set(event.asset, { ...event, register: undefined, due: undefined, paid: 0n });
      return undefined;
    }
    const dividend = this.dividends.get(event.asset);
    if (dividend === undefined) return `X53: ${event.name} without a dividend`;
    if (event.name === "recorded") return timeMs < dividend.recordMs ? "X53: a record came early" : this.#record(dividend, event.supply);
    if (event.name === "recordMoved") {
      this.dividends.set(event.asset, { ...dividend, recordMs: event.recordMs });
      return timeMs < event.recordMs && event.recordMs < dividend.recordMs
        ? undefined
        : "X550: a record was put off, or moved into the past";
    }
    if (event.name === "dividendPaid") return pay(dividend, event);
    if (event.name === "dividendMissed") return `X119: ${event.account} has missed ${event.amount}`;
    this.dividends.delete(event.asset);
    if (dividend.due?.length !== 0) return `X118: a dividend has ended without paying ${dividend.due?.join(", ")}`;
    const isWhole = event.paid === dividend.paid && event.paid + event.returned === dividend.amount;
    return isWhole ? undefined : `X53: of ${dividend.amount}, ${dividend.paid} were paid and ${event.returned} returned`;
  }

  /** By asset: what the module must have for offers and dividends, without deposits. */
  locked(): Map<number, bigint> {
    const sums = new Map<number, bigint>();
    const add = (asset: number, amount: bigint) => sums.set(asset, (sums.get(asset) ?? 0n) + amount);
    for (const { giveAsset, giveAmount } of this.offers.values()) add(giveAsset, giveAmount);
    for (const { payAsset, amount, paid } of this.dividends.values()) add(payAsset, amount - paid);
    return sums;
  }

  #end(event: Named<"swapped" | "offerEnded">, timeMs: number): string | undefined {
    const offer = this.offers.get(event.offer);
    if (offer === undefined) return `X51: offer ${event.offer} has ended twice`;
    this.offers.delete(event.offer);
    const isFirm = timeMs < offer.expiryMs && !offer.isLapsed;
    if (event.name === "offerEnded")
      return isFirm && event.reason !== "declined" ? `X51: the firm offer ${event.offer} has ended` : undefined;
    if (!isFirm) return `X117: offer ${event.offer} was accepted after its expiry or a record`;
    return LEGS.every((field) => event[field] === offer[field]) ? undefined : `X51: offer ${event.offer} was accepted on other terms`;
  }

  #record(dividend: ModelDividend, supply: bigint): string | undefined {
    const { asset, amount, register } = dividend;
    if (register?.supply !== supply) return `X53: the record counts ${supply}, and ${register?.supply} are issued`;
    for (const offer of this.offers.values()) offer.isLapsed ||= offer.giveAsset === asset || offer.wantAsset === asset;
    const partOf = (held: bigint): bigint => (held <= 0n ? 0n : (amount * held) / supply);
    const parts = [
      ...Array.from(register.accounts, ([owner, held]) => ({ owner, held, part: partOf(held) })),
      ...register.holdings.map(({ owner, held }) => ({ owner, held, part: partOf(held) - (partOf(held) % register.payGrain) })),
    ];
    dividend.due = parts.filter(({ part }) => part > 0n).map(({ owner, held, part }) => `${part} for ${held} of ${owner}`);
    return undefined;
  }
}

function pay(dividend: ModelDividend, { account, amount, held }: Named<"dividendPaid">): string | undefined {
  const { due, register } = dividend;
  if (due === undefined || register === undefined) return "X53: a dividend was paid before its record";
  dividend.paid += amount;
  const at = due.indexOf(`${amount} for ${held} of ${account}`);
  if (at >= 0) return void due.splice(at, 1);
  const isStrangersPart = !register.accounts.has(account) && amount === (dividend.amount * held) / register.supply;
  return isStrangersPart ? undefined : `X118: ${account} got ${amount} for ${held}, which it did not hold or was paid for already`;
}
