/** CU7: the EIP-712 message that a witness signs, in the form that `eth_signTypedData_v4` and viem take. */

import type { LogHead } from "./log.ts";
import type { EvmAddress } from "./terms.ts";

export const WITHDRAWAL_TYPES = {
  Withdrawal: [
    { name: "id", type: "bytes32" },
    { name: "to", type: "address" },
    { name: "amount", type: "uint256" },
    { name: "count", type: "uint64" },
    { name: "logHash", type: "bytes32" },
  ],
} as const;

/** Where the contract is. */
export interface Deployment {
  readonly evmChainId: number;
  readonly contract: EvmAddress;
}

/** The part of a withdrawal's record that is signed. */
export interface SignedWithdrawal extends LogHead {
  /** 64 hex digits without "0x". */
  readonly id: string;
  readonly to: EvmAddress;
  readonly amount: bigint;
}

/** Both contracts have the version "1" here, since their addresses tell them apart. */
const domainOf = ({ evmChainId, contract }: Deployment) =>
  ({ name: "Sealstone custody", version: "1", chainId: evmChainId, verifyingContract: contract }) as const;

export const typedDataOf = (deployment: Deployment, { id, to, amount, count, logHash }: SignedWithdrawal) =>
  ({
    domain: domainOf(deployment),
    types: WITHDRAWAL_TYPES,
    primaryType: "Withdrawal",
    message: { id: `0x${id}`, to, amount, count: BigInt(count), logHash: `0x${logHash}` },
  }) as const;

/** CU61: the message by which a witness agrees that this withdrawal is never paid. */
export const voidTypedDataOf = (deployment: Deployment, id: string) =>
  ({
    domain: domainOf(deployment),
    types: { Void: [{ name: "id", type: "bytes32" }] },
    primaryType: "Void",
    message: { id: `0x${id}` },
  }) as const;
