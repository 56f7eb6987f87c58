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

export const typedDataOf = ({ evmChainId, contract }: Deployment, { id, to, amount, count, logHash }: SignedWithdrawal) =>
  ({
    domain: { name: "Sealstone custody", version: "1", chainId: evmChainId, verifyingContract: contract },
    types: WITHDRAWAL_TYPES,
    primaryType: "Withdrawal",
    message: { id: `0x${id}`, to, amount, count: BigInt(count), logHash: `0x${logHash}` },
  }) as const;
