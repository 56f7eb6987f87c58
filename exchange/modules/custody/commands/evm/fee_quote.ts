/** CU88: a witness quotes what the gas of a withdrawal costs in the custody's asset. */

import { formatUnits, parseUnits } from "../../../../../types/assets/units.ts";
import { callWords, decimalsOf, type EvmProvider } from "../../client/contract.ts";
import { EvmError } from "../../client/evm_error.ts";
import { calldataOf } from "../../crypto/abi.ts";
import { parseAddress } from "../../crypto/address.ts";
import { QUOTE_INTERVAL_MS } from "../../wire/terms.ts";
import type { Locate, ServiceOptions } from "./service.ts";
import { feesOf } from "./signer.ts";

export interface QuotingOptions extends ServiceOptions {
  readonly account: string;
  /** What one ether costs in the asset, such as "3000". Or the address of a Chainlink feed of that price. Left out: it quotes no fee. */
  readonly etherPrice?: string | undefined;
}

type EtherPrice = { readonly feed: string } | Price;

interface Price {
  readonly units: bigint;
  readonly decimals: number;
}

/** Of `request` and `pay` together. */
export const GAS = { base: 360_000n, signature: 9_000n } as const;
const ETHER_DECIMALS = 18;
/** The slowest feeds are updated once a day. */
const FEED_AGE_MS_MAX = 25 * 3_600_000;

/** Throws InputError. */
export const parseEtherPrice = (text: string): EtherPrice =>
  /^\s*0x/i.test(text)
    ? { feed: parseAddress(text, "the price feed") }
    : { units: parseUnits(text, ETHER_DECIMALS), decimals: ETHER_DECIMALS };

export function quoteTask({ custody, evm, account, etherPrice, log }: QuotingOptions, locate: Locate) {
  const source = etherPrice === undefined ? undefined : parseEtherPrice(etherPrice);
  return async (signal: AbortSignal): Promise<void> => {
    const { status } = await locate(signal);
    const { withdrawalFeeMin, withdrawalFeeMax, quorum, decimals } = status;
    const quotedAtMs = status.witnesses.find((each) => each.account === account)?.quotedAtMs ?? 0;
    if (withdrawalFeeMax.units <= withdrawalFeeMin.units || status.timeMs < quotedAtMs + QUOTE_INTERVAL_MS) return;
    if (source === undefined)
      throw new EvmError("badInput", "The withdrawal fee follows the cost of gas, so give this witness --ether-price.");
    const price = "feed" in source ? await readFeed(evm, source.feed) : source;
    const { maxFeePerGas, maxPriorityFeePerGas } = await feesOf(evm);
    // The base fee and the tip.
    const gasPrice = (maxFeePerGas + maxPriorityFeePerGas) / 2n;
    const wei = (GAS.base + BigInt(quorum) * GAS.signature) * gasPrice;
    const cost = (wei * price.units * 10n ** BigInt(decimals)) / 10n ** BigInt(ETHER_DECIMALS + price.decimals);
    const fee = cost < withdrawalFeeMax.units ? cost : withdrawalFeeMax.units;
    if ((await custody.quoteFee(fee, { signal })) !== "known")
      log(`quoted a withdrawal fee of ${formatUnits(fee, decimals)} ${status.symbol}`);
  };
}

async function readFeed(evm: EvmProvider, feed: string): Promise<Price> {
  const { big, number } = await callWords(evm, { to: feed, data: calldataOf("latestRoundData()") });
  const units = BigInt.asIntN(256, big(1));
  const decimals = await decimalsOf(evm, feed);
  if (units <= 0n || decimals > 2 * ETHER_DECIMALS || Date.now() - 1_000 * number(3) > FEED_AGE_MS_MAX)
    throw new EvmError("behind", `The price feed ${feed} has no valid price from the last 25 hours.`);
  return { units, decimals };
}
