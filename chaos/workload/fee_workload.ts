/** Traffic that tests fee handling in the pool: one balance that backs many transactions, and offers far above the required fee. */

import { type Client, FEE_ASSET, feeOf } from "./genesis.ts";
import { type SealedWorkload, sealOperations } from "./sealed_workload.ts";
import { compose, operation, send, transferTo, type WorkloadBase } from "./sending.ts";
import { freshAccount } from "./valid_workload.ts";

/** The number of transactions that one balance backs. */
const PROMISES = 12;
/** A high-fee transaction offers this multiple of the fee. */
const OFFER = 1_000;

/** Funds a poor account for many transactions and sends them, preceded by one that spends the money. That one is sealed half of the
 *  time, where possible, so that nobody can read it while the others are ordered. */
export function sendPromised(
  workload: WorkloadBase,
  client: Client,
  { atUs, sealed }: { readonly atUs: number; readonly sealed: SealedWorkload | undefined },
): void {
  const { poor, wild } = client;
  const sum = BigInt((PROMISES + 1) * feeOf(1));
  const refill = operation("transfer", { asset: FEE_ASSET, account: poor.account, amount: sum });
  send(workload, client, compose(workload, wild, [refill]), {
    atUs,
    onDone: (outcome) => {
      if (outcome.type !== "final" || outcome.atUs >= workload.stopsAtUs) return;
      const validator = workload.simulatedClient.pickValidator(outcome.atUs);
      const at = { atUs: outcome.atUs, validator };
      const back = operation("transfer", { asset: FEE_ASSET, account: wild.account, amount: sum - BigInt(feeOf(1)) });
      const isSealed = sealed?.key !== undefined && sealed.stream.chance(0.5);
      if (isSealed) sealOperations(sealed, [back], { ...at, client: client.index, actor: poor, fee: feeOf(1) });
      else send(workload, client, compose(workload, poor, [back]), at);
      for (let count = 0; count < PROMISES; count++) {
        const open = operation("openAccount", { asset: FEE_ASSET, account: freshAccount(workload) });
        send(workload, client, compose(workload, poor, [open]), at);
      }
    },
  });
}

/** An ordinary transfer whose sender would pay far more than the fee. */
export function sendHighFee(workload: WorkloadBase, client: Client, atUs: number): void {
  const operations = [transferTo(workload, client.wild)];
  send(workload, client, compose(workload, client.main, operations, { feeMax: BigInt(OFFER * feeOf(1)) }), { atUs });
}
