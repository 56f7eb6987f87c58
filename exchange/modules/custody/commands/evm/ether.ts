/** Reads and tops up the ether with which relayers and watchers pay for gas. */

import { formatUnits } from "../../../../../types/assets/units.ts";
import { ask, type EvmProvider, quantityOf } from "../../client/contract.ts";
import { EvmError } from "../../client/evm_error.ts";
import { gasFor, untilMined } from "../../client/wallet.ts";
import { addressOfSigner, type EvmSigner, feesOf, nonceOf, submit, weiOf } from "./signer.ts";

export const ETHER_DECIMALS = 18;

/** Amounts are in wei. */
export interface EtherRole {
  readonly name: string;
  readonly address: string;
  readonly balance: bigint;
  readonly lacking: bigint;
}

interface EtherTargets {
  /** By name, in lower case. */
  readonly addresses: ReadonlyMap<string, string>;
  readonly wei: bigint;
  readonly evmChainId: number;
  /** Without one, nothing is paid. */
  readonly payer: EvmSigner | undefined;
}

/** Returns the balances from before the payments, once these are mined. Throws EvmError. */
export async function topUpEther(evm: EvmProvider, { addresses, wei, evmChainId, payer }: EtherTargets): Promise<readonly EtherRole[]> {
  const chainId = Number(quantityOf(await ask(evm, "eth_chainId")));
  if (chainId !== evmChainId) throw new EvmError("badInput", `The EVM node is of chain ${chainId}, and custody is on ${evmChainId}.`);
  const roles: EtherRole[] = [];
  for (const [name, address] of addresses) {
    const balance = quantityOf(await ask(evm, "eth_getBalance", address, "latest"));
    const isServed = address === (payer && addressOfSigner(payer)) || roles.some((each) => each.address === address);
    roles.push({ name, address, balance, lacking: balance < wei && !isServed ? wei - balance : 0n });
  }
  const total = roles.reduce((sum, { lacking }) => sum + lacking, 0n);
  if (payer === undefined || total === 0n) return roles;
  if ((await weiOf(evm, payer)) <= total)
    throw new EvmError("fundsTooLow", `${payer.address} needs ${formatUnits(total, ETHER_DECIMALS)} ETH and gas; nothing was paid.`);
  let nonce = await nonceOf(evm, payer, "latest");
  // It may be a payment of an interrupted run, which the balances do not show yet.
  if ((await nonceOf(evm, payer, "pending")) > nonce)
    throw new EvmError("behind", `${payer.address} has a transaction that is not mined yet; nothing was paid.`);
  for (const { address: to, lacking: value } of roles.filter(({ lacking }) => lacking > 0n)) {
    const gas = await gasFor(evm, { from: payer.address, to, data: "0x" });
    const payment = { type: "eip1559", chainId, nonce: nonce++, gas, ...(await feesOf(evm)), to, value, data: "0x" } as const;
    await untilMined(evm, await submit(evm, await payer.signTransaction(payment)));
  }
  return roles;
}
