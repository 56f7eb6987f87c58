/** Traffic that tests fee handling in the pool: one balance that backs many transactions, and offers far above the required fee. */

import { type Client, FEE_ASSET, feeOf } from "./genesis.ts";
import { type SealedTraffic, sealOperations } from "./sealed_traffic.ts";
import { compose, operation, send, type Traffic, transferTo } from "./traffic.ts";
import { freshAccount } from "./valid_traffic.ts";

/** The number of transactions that one balance backs. */
const PROMISES = 12;
/** A high-fee transaction offers this multiple of the fee. */
const OFFER = 1_000;

/** Funds a poor account for many transactions and sends them, preceded by one that spends the money. That one is sealed half of the
 *  time, where possible, so that nobody can read it while the others are ordered. */
export function sendPromised(
  traffic: Traffic,
  client: Client,
  { atUs, sealed }: { readonly atUs: number; readonly sealed: SealedTraffic | undefined },
): void {
  const { poor, wild } = client;
  const sum = BigInt((PROMISES + 1) * feeOf(1));
  const refill = operation("transfer", { asset: FEE_ASSET, account: poor.account, amount: sum });
  send(traffic, client, compose(traffic, wild, [refill]), {
    atUs,
    onDone: (outcome) => {
      if (outcome.type !== "final" || outcome.atUs >= traffic.stopsAtUs) return;
      const validator = traffic.simulatedClient.pickValidator(outcome.atUs);
      const at = { atUs: outcome.atUs, validator };
      const back = operation("transfer", { asset: FEE_ASSET, account: wild.account, amount: sum - BigInt(feeOf(1)) });
      const isSealed = sealed?.key !== undefined && sealed.stream.chance(0.5);
      if (isSealed) sealOperations(sealed, [back], { ...at, client: client.index, actor: poor, fee: feeOf(1) });
      else send(traffic, client, compose(traffic, poor, [back]), at);
      for (let count = 0; count < PROMISES; count++) {
        const open = operation("openAccount", { asset: FEE_ASSET, account: freshAccount(traffic) });
        send(traffic, client, compose(traffic, poor, [open]), at);
      }
    },
  });
}

/** An ordinary transfer whose sender would pay far more than the fee. */
export function sendHighFee(traffic: Traffic, client: Client, atUs: number): void {
  const operations = [transferTo(traffic, client.wild)];
  send(traffic, client, compose(traffic, client.main, operations, { feeMax: BigInt(OFFER * feeOf(1)) }), { atUs });
}
