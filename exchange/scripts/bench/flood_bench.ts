/** Reserved capacity (FE6): how long cancels take on one testnet, calm and under tenfold spam (TN30), beside ordinary transfers. The spam
 *  comes from this process, which shares the machine with four validators. */

import { setTimeout as sleep } from "node:timers/promises";
import { signOpen } from "../../../client/open.ts";
import { transfer } from "../../../client/operations.ts";
import { createRpc, type Rpc } from "../../../client/rpc.ts";
import { feeFor } from "../../../client/seal.ts";
import type { ClusterBench } from "../../../scripts/bench/cluster.ts";
import { untilInterrupted } from "../../../scripts/bench/harness.ts";
import { type Figure, figure, quotient } from "../../../scripts/bench/report.ts";
import { readViews, type WarmUpPlan, warmUpBy } from "../../../scripts/bench/warm_ups.ts";
import { startTestnet } from "../../../scripts/entries/testnet.ts";
import type { Testnet, TestnetAccount } from "../../../testnet/embedded.ts";
import { startFlood } from "../../../testnet/flood/flood.ts";
import { FEE_ASSET } from "../../../testnet/network/parameters.ts";
import type { Genesis } from "../../../types/genesis.ts";
import { Height } from "../../../types/ids.ts";
import type { Operation } from "../../../types/transactions/transaction.ts";
import { cancelOrder, deposit, openSubaccount, placeOrder } from "../../client/market_operations.ts";
import { DEPOSIT, FIRST_PRICE } from "../../testnet/market_parameters.ts";

export const FLOOD_BENCH: ClusterBench = {
  name: "flood",
  about: "cancels and transfers from submission to finality, calm and under tenfold spam",
  run: (seconds, _, warmUps) => untilInterrupted((signal) => benchFlood(seconds, warmUps, signal)),
};

const INTERVAL_MS = 100;
/** The warm-up runs under the spam, and uses up orders to cancel. */
const WARM_UP_MS_MAX = 90_000;
const DRAIN_MS = 1_000;
const DEADLINE_MS = 30_000;
const PROBERS = 4;
/** Each prober's orders fit one transaction. */
const ORDERS_MAX = 1_000;
const ORDER = { market: 1, side: "buy", price: FIRST_PRICE / 2, size: 20_000 } as const;

interface Phase {
  readonly cancelsMs: readonly number[];
  readonly transfersMs: readonly number[];
  readonly refusedCancels: number;
}

async function benchFlood(seconds: number, warmUps: WarmUpPlan, signal: AbortSignal): Promise<Figure[]> {
  const testnet = await startTestnet({ markets: 1, makers: 0, takers: 0 });
  try {
    const chain = await createRpc({ baseUrl: testnet.url, deadlineMs: DEADLINE_MS }).genesis();
    if (!chain.ok) throw new Error("the testnet does not show its genesis");
    const { genesis } = chain.value;
    const probe = await startProbing(testnet, genesis, signal);
    const ms = Math.min(1_000 * seconds, (PROBERS * ORDERS_MAX * INTERVAL_MS - WARM_UP_MS_MAX) / 2);
    const accounts = testnet.accounts.slice(1 + 2 * PROBERS).map(({ id, seed }) => ({ account: id, seed, firstNonce: 0 }));
    const targets = () => testnet.urls.map((rpc, validator) => ({ validator, rpc }));
    const flood = startFlood({ files: { genesis }, accounts, targets, nowMs: () => performance.now() });
    const bounded = { ...warmUps, msMax: Math.min(warmUps.msMax, WARM_UP_MS_MAX) };
    const flooded = await warmUpBy(bounded, { pause: probe, read: () => readViews(testnet.urls) })
      .then(() => probe(ms))
      .finally(() => flood.stop());
    const { summary } = await flood.conclude();
    await sleep(DRAIN_MS);
    const calm = await probe(ms);
    const ratioAt = (share: number) => quotient(quantileOf(flooded.cancelsMs, share), quantileOf(calm.cancelsMs, share));
    return [
      figure("spam offered over accepted", summary.factor, "×"),
      figure("spam accepted", summary.acceptedPerSecond, "tx/s"),
      ...figuresOf("calm", calm),
      ...figuresOf("flood", flooded),
      figure("cancels refused in the flood", flooded.refusedCancels, "", "0"),
      figure("cancel p50, flood over calm", ratioAt(0.5), "×", "≤ 2"),
      figure("cancel p95, flood over calm", ratioAt(0.95), "×"),
    ];
  } finally {
    await testnet.stop();
  }
}

/** Gives the probers open orders. The result sends cancels and transfers, each kind from accounts of its own, for so many ms. */
async function startProbing(testnet: Testnet, genesis: Genesis, signal: AbortSignal): Promise<(ms: number) => Promise<Phase>> {
  const senders = testnet.accounts.slice(1, 1 + 2 * PROBERS).map((account, index) => {
    const rpc = createRpc({ baseUrl: testnet.urls[index % testnet.urls.length] as string, deadlineMs: DEADLINE_MS });
    return createProber(account, { rpc, genesis, chainId: testnet.chainId, signal });
  });
  const orders = Array.from({ length: ORDERS_MAX }, (_, id) => placeOrder({ ...ORDER, id: id + 1 }));
  for (const send of senders.slice(0, PROBERS)) await send([openSubaccount(), deposit({ asset: FEE_ASSET, grains: DEPOSIT }), ...orders]);
  const payment = transfer({ to: (testnet.accounts[0] as TestnetAccount).id, asset: FEE_ASSET, amount: 1n });
  let turn = 0;
  return async (ms) => {
    const cancels: ReturnType<Prober>[] = [];
    const transfers: ReturnType<Prober>[] = [];
    for (const endMs = performance.now() + ms; performance.now() < endMs; turn++) {
      cancels.push((senders[turn % PROBERS] as Prober)([cancelOrder({ market: ORDER.market, id: 1 + Math.floor(turn / PROBERS) })]));
      transfers.push((senders[PROBERS + (turn % PROBERS)] as Prober)([payment]));
      // A failure is thrown below.
      for (const sent of [cancels.at(-1), transfers.at(-1)]) sent?.catch(() => undefined);
      await sleep(INTERVAL_MS, undefined, { signal });
    }
    const [cancelled, paid] = await Promise.all([Promise.all(cancels), Promise.all(transfers)]);
    return {
      cancelsMs: cancelled.map(({ ms }) => ms),
      transfersMs: paid.map(({ ms }) => ms),
      refusedCancels: cancelled.filter(({ wasRefused }) => wasRefused).length,
    };
  };
}

type Prober = (operations: readonly Operation[]) => Promise<{ readonly ms: number; readonly wasRefused: boolean }>;

/** Submits as a polite client does, and waits for the result. Throws unless all operations succeed. */
function createProber(
  account: TestnetAccount,
  {
    rpc,
    genesis,
    chainId,
    signal,
  }: Pick<Testnet, "chainId"> & { readonly rpc: Rpc; readonly genesis: Genesis; readonly signal: AbortSignal },
): Prober {
  let nonce = 0;
  return async (operations) => {
    const feeMax = BigInt(feeFor(genesis.parameters, { gasLimit: operations.length }));
    const signed = signOpen({ account, chainId, nonce: nonce++, expiryHeight: Height.of(Number.MAX_SAFE_INTEGER), operations, feeMax });
    if (!signed.ok) throw new Error(`a probe cannot be signed: ${signed.reason}`);
    const { bytes, hash } = signed.transaction;
    const startMs = performance.now();
    let wasRefused = false;
    for (let answer = await rpc.submit(bytes, { signal }); !answer.ok; answer = await rpc.submit(bytes, { signal })) {
      const { failure } = answer;
      if (failure.type !== "refused" || !failure.canRetry) throw new Error(`a probe was not accepted: ${JSON.stringify(failure)}`);
      wasRefused = true;
      await sleep(failure.retryAfterMs, undefined, { signal });
    }
    const status = await rpc.transaction(hash, { waitMs: DEADLINE_MS / 2, signal });
    if (!status.ok || status.value.type !== "executed" || status.value.operationCodeNames.some((name) => name !== "ok"))
      throw new Error(`a probe did not succeed: ${JSON.stringify(status).slice(0, 400)}`);
    return { ms: performance.now() - startMs, wasRefused };
  };
}

const figuresOf = (when: string, { cancelsMs, transfersMs }: Phase): Figure[] => [
  figure(`cancel p50, ${when}`, quantileOf(cancelsMs, 0.5), "ms"),
  figure(`cancel p95, ${when}`, quantileOf(cancelsMs, 0.95), "ms"),
  figure(`transfer p50, ${when}`, quantileOf(transfersMs, 0.5), "ms"),
];

const quantileOf = (values: readonly number[], share: number): number | null =>
  values.toSorted((left, right) => left - right)[Math.floor(share * values.length)] ?? null;
