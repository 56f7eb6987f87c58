/** HO13, HO35 to HO37: the claims of a margin pool in the clear, and what closing a position must come to for its owner. */

import type { Edges } from "../wire/terms.ts";
import { check, percent } from "./rules.ts";

interface Claim {
  readonly debtor: string;
  readonly creditor: string;
  readonly grains: bigint;
}

/** A position as it is closed. `hasLapsed`: before the wind-up began. */
export interface Closing {
  readonly owner: string;
  readonly size: bigint;
  readonly band: Edges;
  readonly price: number;
  readonly hasLapsed: boolean;
}

export class PlainClaims {
  #open: Claim[] = [];
  /** Those of the takeover or the wind-up under way. */
  #new: Claim[] = [];

  owedBy(owner: string): bigint {
    return sumOf(this.#open, ({ debtor }) => debtor === owner);
  }

  get total(): bigint {
    return sumOf(this.#open, () => true);
  }

  add(claim: Claim): void {
    this.#open.push(claim);
    this.#new.push(claim);
  }

  repay({ debtor, creditor, grains }: Claim, debtorEquity: bigint): void {
    const claim = this.#open.find((each) => each.debtor === debtor && each.creditor === creditor);
    check(claim?.grains === grains && debtorEquity >= 0n, "HO37: a claim was paid that the debtor has not covered");
    this.#open = this.#open.filter((each) => each !== claim);
  }

  /** A debtor pays the market's price, and the discount if it had lapsed. Its claims are what that takes beyond `backedPrice`. */
  checkDebtor({ owner, size, price, hasLapsed }: Closing, market: { value: number; lotValue: number }, backedPrice: number): void {
    const due = Math.max(0, market.value - (hasLapsed ? (size > 0n ? 1 : -1) * percent(market, 2) : 0));
    check(price === due, `HO35, HO36: ${owner} was beyond its band, and is closed at ${price} instead of ${due}`);
    const claimed = sumOf(this.#new, ({ debtor }) => debtor === owner);
    check(claimed === size * BigInt(backedPrice - price), `HO37: the claims on ${owner} are not its loss beyond ${backedPrice}`);
  }

  /** With its claims, every account that is not beyond its band has the market's price, less a scaled base unit for each lot. */
  checkWindUp(closings: readonly Closing[], market: { value: number; lotValue: number }): void {
    for (const closing of closings) {
      const { owner, size, band, price } = closing;
      if (isBeyond(closing, market.value)) this.checkDebtor(closing, market, size > 0n ? band.low : band.high);
      else {
        const short = size * BigInt(market.value - price) - sumOf(this.#new, ({ creditor }) => creditor === owner);
        check(short <= (size < 0n ? -size : size), `HO36: ${owner} gets ${short} too little in a wind-up`);
      }
    }
    this.endStep();
  }

  endStep(): void {
    this.#new = [];
  }
}

export const isBeyond = ({ size, band }: Pick<Closing, "size" | "band">, value: number): boolean =>
  size > 0n ? value < band.low : size < 0n && value > band.high;

const sumOf = (claims: readonly Claim[], isMeant: (claim: Claim) => boolean): bigint =>
  claims.filter(isMeant).reduce((sum, { grains }) => sum + grains, 0n);
