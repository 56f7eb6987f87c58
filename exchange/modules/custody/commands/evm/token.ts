/** CU81: asks the token whether it would transfer for the contract. Nodes have no common words for a revert. So a transfer counts as
 *  refused only if it fails twice, and each time a control call succeeds right after it. */

import { ask, type ContractSummary, decimalsOf, type EvmProvider } from "../../client/contract.ts";
import { EvmError } from "../../client/evm_error.ts";
import { calldataOf, keccakOf } from "../../crypto/abi.ts";
import { asItemError } from "./sender.ts";

export type Holder = Pick<ContractSummary, "token" | "balance" | "dailyLimit"> & { readonly contract: string };

interface Transfer {
  readonly to: string;
  readonly amount: bigint;
}

/** Nobody has its key, so no issuer has a reason to blacklist it. */
const CONTROL = `0x${keccakOf("sealstone custody control").slice(24)}`;

/** Why this withdrawal cannot be paid however long it waits, while others can. Throws EvmError if the node cannot tell. */
export async function whyUnpayable(evm: EvmProvider, holder: Holder, { to, amount }: Transfer): Promise<string | undefined> {
  if (to === holder.token || to === holder.contract) return "Its recipient is the token or the contract.";
  if (amount > holder.dailyLimit) return "It exceeds the contract's daily limit.";
  // A deficit is not this withdrawal's fault.
  if (amount > holder.balance) return undefined;
  const refusal = await refusalOf(
    () => transfer(evm, holder, { to, amount }),
    () => transfer(evm, holder, { to: CONTROL, amount }),
  );
  return refusal && `The token refuses its recipient. ${refusal.message}`;
}

/** Whether the token refuses every transfer of the contract. Throws EvmError if the node cannot tell. */
export async function isFrozen(evm: EvmProvider, holder: Holder): Promise<boolean> {
  if (holder.balance === 0n) return false;
  const refusal = await refusalOf(
    () => transfer(evm, holder, { to: CONTROL, amount: 1n }),
    () => decimalsOf(evm, holder.token),
  );
  return refusal !== undefined;
}

async function refusalOf(call: () => Promise<undefined>, control: () => Promise<unknown>): Promise<EvmError | undefined> {
  let error: EvmError | undefined;
  for (let attempt = 0; attempt < 2; attempt++) {
    error = await call().catch(asItemError);
    if (error === undefined) break;
    await control();
  }
  return error;
}

/** Some tokens return nothing, and some return false instead of reverting. */
async function transfer(evm: EvmProvider, { contract, token }: Holder, { to, amount }: Transfer): Promise<undefined> {
  const result = await ask(
    evm,
    "eth_call",
    { from: contract, to: token, data: calldataOf("transfer(address,uint256)", to, amount) },
    "latest",
  );
  if (/^0x0{64}$/.test(String(result))) throw new EvmError("reverted", "The token's transfer returns false.");
  return undefined;
}
