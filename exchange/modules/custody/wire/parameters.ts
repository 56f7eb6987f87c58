/** The parameters of a plan or a genesis that activates custody. */

import { ZERO_HASH } from "../../../../types/ids.ts";
import type { CustodyParameters } from "../api.ts";
import type { LogHead } from "./log.ts";
import * as terms from "./terms.ts";
import type { Deployment } from "./typed_data.ts";

export interface CustodySettings
  extends Deployment,
    Pick<CustodyParameters, "asset" | "decimals" | "withdrawalFee" | "feeAccount" | "withdrawalMax"> {
  readonly witnesses: readonly terms.Witness[];
  readonly token?: terms.EvmAddress | undefined;
  /** CU19: left out, the fee is fixed. */
  readonly withdrawalFeeMax?: bigint | undefined;
  /** CU13: `number` is one above the number of repairs so far. */
  readonly repair?: (LogHead & { readonly number: number }) | undefined;
}

export function parametersOf({ contract, witnesses, repair, token, withdrawalFeeMax = 0n, ...rest }: CustodySettings): CustodyParameters {
  return {
    ...rest,
    contract: terms.addressBytesOf(contract),
    witnesses: terms.encodeWitnesses(witnesses),
    repair: repair?.number ?? 0,
    repairCount: repair?.count ?? 0,
    repairHash: repair?.logHash ?? ZERO_HASH,
    token: token === undefined ? new Uint8Array(0) : terms.addressBytesOf(token),
    withdrawalFeeMax,
  };
}

/** Why the module could start with these parameters on no chain. */
export function findParametersError(parameters: CustodyParameters): string | undefined {
  const { evmChainId, contract, witnesses, withdrawalFee, withdrawalMax, feeAccount, token, withdrawalFeeMax } = parameters;
  if (evmChainId === 0) return '"evmChainId" must be the id of the EVM chain, such as 1 for Ethereum';
  if (!terms.isAddress(contract)) return '"contract" must be an address of 20 bytes, and not zero';
  if (terms.decodeWitnesses(witnesses) === undefined)
    return `"witnesses" must name 1 to ${terms.WITNESSES_MAX} witnesses, and no account or address twice`;
  if (withdrawalMax === 0n || withdrawalMax >= terms.AMOUNT_LIMIT) return '"withdrawalMax" must be above 0 and below 2^96 smallest units';
  if (withdrawalFee >= terms.AMOUNT_LIMIT) return '"withdrawalFee" must be below 2^96 smallest units';
  if (token.length > 0 && !terms.isAddress(token)) return '"token" must be an address of 20 bytes, and not zero';
  if (withdrawalFeeMax !== 0n && (withdrawalFeeMax < withdrawalFee || withdrawalFeeMax >= terms.AMOUNT_LIMIT))
    return '"withdrawalFeeMax" must be 0, or at least "withdrawalFee" and below 2^96 smallest units';
  return feeAccount === terms.NOBODY ? '"feeAccount" must be an account, and not zero' : undefined;
}
