/** What the module and its clients both derive from the rows `log` and `controls`. */

import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { type CustodyControls, type CustodyLog, type CustodyParameters, custody } from "../api.ts";
import { NOBODY } from "./terms.ts";

export type BooksAndSupply = CustodyLog & CustodyControls & { readonly supply: bigint };

const { value: layout } = custody.tables.controls;
/** Every field is zero. */
export const NO_CONTROLS = layout.decode(new Uint8Array(layout.bytes), 0) as CustodyControls;

export const smallerOf = (left: bigint, right: bigint): bigint => (left < right ? left : right);
export const positivePartOf = (amount: bigint): bigint => (amount > 0n ? amount : 0n);

/** CU22: the money on this chain that the contract does not back. Below 0 it is the venue's reserve. */
export const deficitOf = ({
  owed,
  unmatched,
  unbacked,
  forgiven,
  charged,
  reclaimed,
  covered,
  burnt,
}: CustodyLog & CustodyControls): bigint => owed + unmatched + unbacked + forgiven - charged + reclaimed - covered - burnt;

/** The deficit, less the money that was transferred to the module's account, which nobody can withdraw. */
export const uncoveredOf = (state: BooksAndSupply): bigint => positivePartOf(deficitOf(state) - (state.issued - state.supply));

/** CU101: what forged payments have taken, and nobody has replaced. */
export const missingOf = (state: BooksAndSupply): bigint => smallerOf(state.unmatched, uncoveredOf(state));

/** CU101: the part of a deposit that replaces missing money. `limit` is the contract's daily limit. */
export const withheldOf = (amount: bigint, { missing, limit }: Readonly<Record<"missing" | "limit", bigint>>): bigint =>
  smallerOf(amount, positivePartOf(missing - limit));

export const isStopped = ({ stoppingGuardian, stoppingWitnesses }: CustodyControls): boolean =>
  stoppingGuardian !== NOBODY || stoppingWitnesses !== 0;

/** CU19: the quoted fee, within the bounds of the plan. */
export function presentFeeOf(bounds: Pick<CustodyParameters, "withdrawalFee" | "withdrawalFeeMax">, quotedFee: bigint): bigint {
  const capped = smallerOf(quotedFee, bounds.withdrawalFeeMax);
  return bounds.withdrawalFee + positivePartOf(capped - bounds.withdrawalFee);
}

/** The ids of the kernel's and the modules' accounts begin with the text "sealstone ". */
const RESERVED_PREFIX = moduleAccountOf(0).slice(0, 20);

/** Such an account has no key, and holds the money of others. */
export const isReserved = (account: string): boolean => account.startsWith(RESERVED_PREFIX);
