/** What the parts of the transfers page share. */

import type { AssetInfo } from "../../../../../client/catalog.ts";
import type { Done } from "../../../../../client/dashboard/session.ts";
import { grouped } from "../../../../../client/dashboard/words.ts";
import { formatUnits, InputError, parseUnits } from "../../../../../types/assets/units.ts";
import type { CustomerSession } from "../../../../client/dashboard/customers/customer_session.ts";
import type { Login } from "../../../../client/dashboard/customers/stored_login.ts";
import type { CustodyTerms } from "../../../../client/venue_site.ts";
import { checksummed, parseAddress } from "../../crypto/address.ts";
import type { EvmSide, EvmTimes, Payer } from "./evm_side.ts";
import type { SentDeposits } from "./sent_deposits.ts";
import type { Transfers } from "./tasks.ts";

/** A subaccount, such as that of perpetuals. Amounts are in smallest units. */
export interface Source {
  readonly name: string;
  /** With what orders and positions use. */
  readonly total: bigint;
  /** What can leave it now, as one node reports it. */
  readonly available: bigint;
  /** Moves at least this much to the main account. */
  readonly move: (seed: string, amount: bigint) => Promise<Done>;
}

export interface TransfersContext {
  readonly sources: readonly Source[];
  /** Cuts a balance as the trading pages do. Amounts that are sent keep all digits. */
  readonly balanceText: (units: bigint) => string;
  readonly node: string;
  readonly session: CustomerSession;
  readonly login: Login;
  /** LG6: from `venue.json`, so that no node can redirect a deposit. */
  readonly terms: CustodyTerms;
  readonly asset: AssetInfo;
  readonly sent: SentDeposits;
  /** The account's verified balance, with its cold money. Each of these is undefined while it is not known. */
  readonly balance: bigint | undefined;
  readonly transfers: Transfers | undefined;
  readonly payer: Payer | undefined;
  readonly evm: EvmSide | undefined;
  readonly times: EvmTimes;
}

/** With at least two decimals, as in "1,250.50 USD". */
export function moneyOf({ decimals, symbol }: AssetInfo, units: bigint): string {
  const [whole = "", fraction = ""] = formatUnits(units, decimals).split(".");
  const digits = fraction.padEnd(Math.min(2, decimals), "0");
  return `${grouped(whole)}${digits === "" ? "" : "."}${digits} ${symbol}`;
}

/** Throws InputError. A comma is refused, since "1,500" means different amounts to different people. */
export function unitsOf({ decimals, symbol }: AssetInfo, typed: string): bigint {
  const text = typed.trim().replace(/^\./, "0.").replace(/\.$/, "");
  if (!/^\d+(\.\d+)?$/.test(text)) throw new InputError("Write the amount with digits and a point, such as 1250.50.");
  if ((text.replace(/0+$/, "").split(".")[1] ?? "").length > decimals) throw new InputError(`${symbol} has only ${decimals} decimals.`);
  const units = parseUnits(text, decimals);
  if (units === 0n) throw new InputError("Enter an amount above 0.");
  return units;
}

/** In EIP-55 form. A chain that does not name its token still has it checked if a wallet is connected. Throws InputError. */
export function recipientOf({ terms, transfers, evm }: Pick<TransfersContext, "terms" | "transfers" | "evm">, typed: string): string {
  const to = parseAddress(typed, "The recipient");
  const is = (address: string | undefined): boolean => address?.toLowerCase() === to;
  if (is(terms.contract)) throw new InputError("That is the address of the venue's contract. Give the address of your wallet.");
  if (is(transfers?.token) || is(evm?.tokenAddress))
    throw new InputError("That is the address of the token. Give the address of your wallet.");
  return checksummed(to);
}

export const shortAddress = (address: string): string => `${address.slice(0, 6)}…${address.slice(-4)}`;
