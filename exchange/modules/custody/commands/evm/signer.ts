/** A secp256k1 key for the EVM chain, and the transactions that it signs (EIP-1559). */

import { ask, type EvmProvider, quantityOf } from "../../client/contract.ts";
import { EvmError } from "../../client/evm_error.ts";
import { gasFor } from "../../client/wallet.ts";
import type { EvmAddress } from "../../wire/terms.ts";
import { loadLibrary, type ViemAccount } from "./libraries.ts";

/** A local account of viem will do too, such as one whose key is in a hardware module. */
export type EvmSigner = ViemAccount;

/** Without `to`, it creates a contract. */
export interface EvmCall {
  readonly to?: string | undefined;
  readonly data: string;
}

export interface Fees {
  readonly maxFeePerGas: bigint;
  readonly maxPriorityFeePerGas: bigint;
}

/** The order of secp256k1. */
export const CURVE_ORDER = 0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141n;

/** The signer of a private key of 64 hex digits, with or without 0x. Throws EvmError "badInput", which never repeats the key. */
export function evmSigner(privateKey: string): EvmSigner {
  const [, digits = "0"] = /^(?:0x)?([0-9a-f]{64})$/i.exec(String(privateKey).trim()) ?? [];
  if (BigInt(`0x${digits}`) === 0n || BigInt(`0x${digits}`) >= CURVE_ORDER)
    throw new EvmError("badInput", "An EVM key is a secp256k1 private key in 64 hex digits.");
  return loadLibrary("viem/accounts").privateKeyToAccount(`0x${digits}`);
}

export const addressOfSigner = ({ address }: EvmSigner): EvmAddress => address.toLowerCase() as EvmAddress;

/** A provider that signs `eth_sendTransaction` with this key, as a wallet would. Send one transaction at a time. */
export function withEvmSigner(provider: EvmProvider, signer: EvmSigner): EvmProvider {
  let nextNonce = 0;
  return {
    async request({ method, params = [] }) {
      if (method !== "eth_sendTransaction") return provider.request({ method, params });
      const { to, data, chainId } = params[0] as EvmCall & { readonly chainId: string };
      // A node behind a load balancer may not have seen our last transaction.
      const nonce = Math.max(nextNonce, await nonceOf(provider, signer, "pending"));
      const terms = { nonce, chainId: Number(chainId), fees: await feesOf(provider) };
      const hash = await submit(provider, await signCall(provider, signer, { to, data }, terms));
      nextNonce = nonce + 1;
      return hash;
    },
  };
}

export const nonceOf = async (provider: EvmProvider, { address }: EvmSigner, at: "latest" | "pending"): Promise<number> =>
  Number(quantityOf(await ask(provider, "eth_getTransactionCount", address, at)));

export const weiOf = async (provider: EvmProvider, { address }: EvmSigner): Promise<bigint> =>
  quantityOf(await ask(provider, "eth_getBalance", address, "latest"));

export const etherOf = async (provider: EvmProvider, signer: EvmSigner): Promise<number> => Number(await weiOf(provider, signer)) / 1e18;

/** Twice the base fee lasts through six full blocks. */
export async function feesOf(provider: EvmProvider): Promise<Fees> {
  const tip = quantityOf(await ask(provider, "eth_maxPriorityFeePerGas"));
  const base = quantityOf(Object(await ask(provider, "eth_getBlockByNumber", "latest", false)).baseFeePerGas);
  return { maxFeePerGas: 2n * base + tip, maxPriorityFeePerGas: tip };
}

/** Throws the contract's refusal before anything is signed, since the estimate runs the call. */
async function signCall(
  provider: EvmProvider,
  signer: EvmSigner,
  call: EvmCall,
  { nonce, chainId, fees }: { readonly nonce: number; readonly chainId: number; readonly fees: Fees },
): Promise<string> {
  const gas = await gasFor(provider, { from: signer.address, ...call });
  return signer.signTransaction({ type: "eip1559", chainId, nonce, gas, ...fees, ...call });
}

/** Returns the transaction's hash. An error after which it may still be mined names that hash. */
export async function submit(provider: EvmProvider, signed: string): Promise<string> {
  const hash = loadLibrary("viem/utils").keccak256(signed);
  try {
    await ask(provider, "eth_sendRawTransaction", signed);
  } catch (error) {
    if (!(error instanceof EvmError) || error.code !== "unanswered") throw error;
    throw new EvmError("unanswered", `${error.message} Transaction ${hash} may have been sent, so look it up before you send another.`);
  }
  return hash;
}
