/** Sends the transactions of a relayer or a watcher. CU38: it stores nothing. Each batch begins at the nonce of the latest block, so it
 *  replaces whatever an earlier batch or process has left unmined. The contract refuses a repeat.
 *  CU80: its offers depend on whether that nonce has moved, and never on the words of an error. */

import { formatUnits } from "../../../../../types/assets/units.ts";
import type { EvmProvider } from "../../client/contract.ts";
import { EvmError } from "../../client/evm_error.ts";
import { gasFor, poll } from "../../client/wallet.ts";
import type { Deployment } from "../../wire/typed_data.ts";
import { type EvmSigner, type Fees, feesOf, nonceOf, submit, weiOf } from "./signer.ts";

export interface BatchSender {
  /** Resolves when all are mined, with the error of each call that was not sent. Throws EvmError if the node takes or mines none. */
  send(to: Deployment, calls: readonly string[], signal: AbortSignal): Promise<readonly (EvmError | undefined)[]>;
}

export interface BatchSenderOptions {
  readonly evm: EvmProvider;
  readonly signer: EvmSigner;
  /** How long a batch may stay unmined before the next one offers more. Default: one minute. */
  readonly minedMsMax?: number | undefined;
  /** The most that it offers for one gas on that chain, in wei. */
  readonly gasPriceMaxOn?: (evmChainId: number) => bigint | undefined;
}

/** Nodes keep this many transactions of one sender. */
export const BATCH_MAX = 16;
export const GWEI = 10n ** 9n;
const MINED_MS_MAX = 60_000;
/** An offer is at most so many times the usual one. */
const FACTOR_MAX = 20n;
/** A usual offer below this counts as this, since no factor raises a fee of 0. */
const USUAL_MIN = GWEI / 10n;

/** For `catch`: the error as one item's result. A rate limit is no item's fault, and ends the pass. */
export function asItemError(error: unknown): EvmError {
  if (error instanceof EvmError && error.code !== "rateLimited") return error;
  throw error;
}

export function createBatchSender({ evm, signer, minedMsMax = MINED_MS_MAX, gasPriceMaxOn }: BatchSenderOptions): BatchSender {
  /** The last transaction that was offered to the node, whatever it responded. */
  let last: { readonly nonce: number; readonly offer: Fees } | undefined;
  return {
    async send({ contract: to, evmChainId: chainId }, calls, signal) {
      const first = await nonceOf(evm, signer, "latest");
      const usual = await feesOf(evm);
      const baseFee = (usual.maxFeePerGas - usual.maxPriorityFeePerGas) / 2n;
      const cap = gasPriceMaxOn?.(chainId);
      if (cap !== undefined && baseFee > cap)
        throw new EvmError(
          "underpriced",
          `Gas costs ${formatUnits(baseFee, 9)} gwei, and the cap is ${formatUnits(cap, 9)}. It waits; see --gas-price-max.`,
        );
      const offer = last === undefined || first > last.nonce ? usual : offerAfter(last.offer, usual);
      let balance = await weiOf(evm, signer);
      let nonce = first;

      async function offerCall(data: string, gas: bigint): Promise<undefined> {
        const fees = cappedAt(cappedAt(offer, cap), balance / gas);
        if (fees.maxFeePerGas < baseFee) throw new EvmError("fundsTooLow", `${signer.address} has too little ether for gas.`);
        last = { nonce, offer };
        await submit(evm, await signer.signTransaction({ type: "eip1559", chainId, nonce, gas, ...fees, to, data }));
        balance -= gas * fees.maxFeePerGas;
        nonce++;
        return undefined;
      }

      const errors: (EvmError | undefined)[] = [];
      let rejection: EvmError | undefined;
      for (const data of calls) {
        signal.throwIfAborted();
        const gas = await gasFor(evm, { from: signer.address, to, data }).catch(asItemError);
        // The next call takes the nonce of one that has failed, since a node may reject a call for its recipient.
        const error = gas instanceof EvmError ? gas : await offerCall(data, gas).catch(asItemError);
        if (error !== gas) rejection ??= error;
        errors.push(error);
      }
      if (nonce === first) return rejection === undefined ? errors : Promise.reject(rejection);
      const isMined = await poll(async () => (await nonceOf(evm, signer, "latest")) >= nonce || undefined, { msMax: minedMsMax, signal });
      if (isMined === undefined) throw new EvmError("underpriced", "A transaction was not mined in time, and will be replaced.");
      last = undefined;
      return errors;
    },
  };
}

/** Half as much again in both fees; nodes replace for 10% more. Beyond the ceiling it starts over, since a node also refuses a high fee. */
function offerAfter(last: Fees, usual: Fees): Fees {
  const scale = largest(usual.maxFeePerGas, USUAL_MIN);
  const tip = largest((3n * last.maxPriorityFeePerGas) / 2n, usual.maxPriorityFeePerGas, scale / FACTOR_MAX);
  const maxFeePerGas = largest((3n * last.maxFeePerGas) / 2n, usual.maxFeePerGas - usual.maxPriorityFeePerGas + tip);
  return maxFeePerGas > FACTOR_MAX * scale ? usual : { maxFeePerGas, maxPriorityFeePerGas: tip };
}

function cappedAt(fees: Fees, cap: bigint | undefined): Fees {
  if (cap === undefined || fees.maxFeePerGas <= cap) return fees;
  return { maxFeePerGas: cap, maxPriorityFeePerGas: fees.maxPriorityFeePerGas < cap ? fees.maxPriorityFeePerGas : cap };
}

const largest = (...values: readonly bigint[]): bigint => values.reduce((left: bigint, right: bigint) => (left > right ? left : right));
