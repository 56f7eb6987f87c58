/** Sends the transactions of a relayer or a watcher. CU38: it stores nothing. Each batch begins at the nonce of the latest block, so it
 *  replaces whatever an earlier batch or process has left unmined, at a higher fee if need be. The contract refuses a repeat. */

import type { EvmProvider } from "../../client/contract.ts";
import { EvmError } from "../../client/evm_error.ts";
import { poll } from "../../client/wallet.ts";
import type { Deployment } from "../../wire/typed_data.ts";
import { type EvmSigner, feesOf, nonceOf, signCall, submit } from "./signer.ts";

export interface BatchSender {
  /** Resolves when all are mined, with the contract's refusal for each call that was therefore not sent. Throws EvmError. */
  send(to: Deployment, calls: readonly string[], signal: AbortSignal): Promise<readonly (EvmError | undefined)[]>;
}

export interface BatchSenderOptions {
  readonly evm: EvmProvider;
  readonly signer: EvmSigner;
  /** How long a batch may stay unmined before the next one offers more. Default: one minute. */
  readonly minedMsMax?: number | undefined;
}

/** Nodes keep this many transactions of one sender. */
export const BATCH_MAX = 16;
const MINED_MS_MAX = 60_000;
/** In percent of the node's suggestion. Nodes replace a transaction for 10% more. */
const OFFER = { plain: 100n, step: 150n, max: 2_000n } as const;

/** Whether the contract or the token has refused a call. Any other error is the node's. */
export const isRefusal = (error: unknown): error is EvmError => error instanceof EvmError && ["reverted", "paused"].includes(error.code);

export function createBatchSender({ evm, signer, minedMsMax = MINED_MS_MAX }: BatchSenderOptions): BatchSender {
  let percent: bigint = OFFER.plain;
  function offerMore(): void {
    percent = (percent * OFFER.step) / 100n;
    if (percent > OFFER.max) percent = OFFER.max;
  }
  return {
    async send({ contract: to, evmChainId: chainId }, calls, signal) {
      const [first, { maxFeePerGas, maxPriorityFeePerGas }] = [await nonceOf(evm, signer, "latest"), await feesOf(evm)];
      const fees = { maxFeePerGas: (maxFeePerGas * percent) / 100n, maxPriorityFeePerGas: (maxPriorityFeePerGas * percent) / 100n };
      const refusals: (EvmError | undefined)[] = [];
      let nonce = first;
      for (const data of calls) {
        try {
          await submit(evm, await signCall(evm, signer, { to, data }, { nonce, chainId, fees }));
          nonce++;
          refusals.push(undefined);
        } catch (error) {
          if (error instanceof EvmError && error.code === "underpriced") offerMore();
          if (!isRefusal(error)) throw error;
          refusals.push(error);
        }
      }
      if (nonce === first) return refusals;
      const isMined = await poll(async () => (await nonceOf(evm, signer, "latest")) >= nonce || undefined, { msMax: minedMsMax, signal });
      if (isMined === undefined) {
        offerMore();
        throw new EvmError("underpriced", `A transaction was not mined in time. The next one offers ${percent}% of the usual fee.`);
      }
      percent = OFFER.plain;
      return refusals;
    },
  };
}
