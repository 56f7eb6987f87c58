/** Switches a wallet to the contract's chain, and first adds a chain that the wallet does not know (EIP-3326, EIP-3085). */

import { ask, type EvmProvider } from "./contract.ts";
import { EvmError, evmErrorOf } from "./evm_error.ts";

/** `url` is the public node of the chain's own operator. Only the wallet asks it. Each chain that has one pays gas in ether. */
const CHAINS: Readonly<Record<number, { readonly name: string; readonly url?: string }>> = {
  1: { name: "Ethereum" },
  10: { name: "OP Mainnet", url: "https://mainnet.optimism.io" },
  137: { name: "Polygon" },
  8453: { name: "Base", url: "https://mainnet.base.org" },
  31337: { name: "Anvil" },
  42161: { name: "Arbitrum One", url: "https://arb1.arbitrum.io/rpc" },
  11155111: { name: "Sepolia" },
};
const UNKNOWN_CHAIN = 4_902;
const ETHER = { name: "Ether", symbol: "ETH", decimals: 18 } as const;

export const chainNameOf = ({ evmChainId }: { readonly evmChainId: number }): string =>
  CHAINS[evmChainId]?.name ?? `EVM chain ${evmChainId}`;

/** Throws EvmError. */
export async function switchWallet(provider: EvmProvider, evmChainId: number): Promise<void> {
  const chainId = `0x${evmChainId.toString(16)}`;
  try {
    await provider.request({ method: "wallet_switchEthereumChain", params: [{ chainId }] });
    return;
  } catch (error) {
    // Mobile wallets wrap the code in another error.
    const { code, data } = Object(error) as { code?: unknown; data?: { originalError?: { code?: unknown } } };
    if (code !== UNKNOWN_CHAIN && data?.originalError?.code !== UNKNOWN_CHAIN) throw evmErrorOf(error);
  }
  const chainName = chainNameOf({ evmChainId });
  const url = CHAINS[evmChainId]?.url;
  if (url === undefined)
    throw new EvmError("wrongChain", `Your wallet does not know ${chainName}. Add the network with the chain id ${evmChainId} there.`);
  await ask(provider, "wallet_addEthereumChain", { chainId, chainName, rpcUrls: [url], nativeCurrency: ETHER });
  await ask(provider, "wallet_switchEthereumChain", { chainId });
}
