/** What the transfers page learns about the EVM chain. It asks only through the customer's wallet, and never opens a prompt for it. */

import { usePolled } from "../../../../../client/dashboard/use_polled.ts";
import { tryFromHex } from "../../../../../types/bytes.ts";
import type { Wallet } from "../../../../client/dashboard/customers/wallets.ts";
import type { CustodyTerms } from "../../../../client/venue_site.ts";
import type { ContractSummary } from "../../client/contract.ts";
import { custodyWallet } from "../../client/wallet.ts";
import { calldataOf } from "../../crypto/abi.ts";

/** A connected wallet with the address that pays. */
export interface Payer {
  readonly wallet: Wallet;
  readonly address: string;
}

export interface EvmTimes {
  readonly finalityMs: number;
  readonly payDelayMs: number;
}

export interface EvmSide extends EvmTimes, Pick<ContractSummary, "phase" | "exitAtMs" | "heldUntilMs" | "available"> {
  /** The token's symbol, or else its address. */
  readonly token: string;
  readonly tokenAddress: string;
  readonly balance: bigint;
  readonly depositMin: bigint;
  readonly isPaused: boolean;
}

/** Ethereum's finality and the contract's default delay, until a wallet shows the true ones. */
export const USUAL_TIMES: EvmTimes = { finalityMs: 15 * 60_000, payDelayMs: 20 * 60_000 };

export async function readEvmSide({ wallet: { provider }, address }: Payer, terms: CustodyTerms): Promise<EvmSide> {
  const contract = custodyWallet(provider, terms);
  const [summary, balance] = await Promise.all([contract.terms(), contract.balanceOf(address)]);
  const { token, timeMs } = summary;
  const block = await provider.request({ method: "eth_getBlockByNumber", params: ["finalized", false] }).catch(() => undefined);
  const lagMs = timeMs - 1_000 * Number((block as { readonly timestamp?: string } | undefined)?.timestamp);
  return {
    ...summary,
    tokenAddress: token,
    token: (await symbolOf(provider, token)) ?? token,
    balance,
    finalityMs: lagMs >= 0 ? lagMs : USUAL_TIMES.finalityMs,
  };
}

/** ERC-20 makes the symbol optional, and some tokens return it without a length. So this takes the first run of letters in the result. */
async function symbolOf(provider: Wallet["provider"], token: string): Promise<string | undefined> {
  const result = await provider
    .request({ method: "eth_call", params: [{ to: token, data: calldataOf("symbol()") }, "latest"] })
    .catch(() => "");
  return /[A-Za-z][\w.]{1,11}/.exec(new TextDecoder().decode(tryFromHex(String(result).slice(2))))?.[0];
}

/** Polls `read` while `key` is defined. Its last result for that key stays while it rejects, as on another chain, or has none. */
export function useLatest<Value>(key: string | undefined, read: () => Promise<Value | undefined>, everyMs: number): Value | undefined {
  return usePolled(key, () => read().catch(() => undefined), everyMs).value ?? undefined;
}
