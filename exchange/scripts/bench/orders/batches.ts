/** Signed transfers by the batch route. The client is always that of this checkout, so this step compares the nodes alone. */

import { setTimeout as pause } from "node:timers/promises";
import { createRpc, type PreparedTransaction, type Rpc, signOpen, transfer } from "../../../../client/index.ts";
import { signerOfSeed } from "../../../../client/runtime_ed25519.ts";
import { FEE_ASSET } from "../../../../testnet/network/parameters.ts";
import { Height } from "../../../../types/ids.ts";
import type { SendOrder } from "./load.ts";
import { describeResult, type Key, REQUEST_DEADLINE_MS, type Venue } from "./venue.ts";

const TERMS = { expiryHeight: Height.of(2 ** 31), feeMax: 10_000n } as const;
const BUSY_PAUSE_MS = 50;

/** The calls of one turn become one request, and end together. */
export function batchSenderOf({ chainId, keys, urls }: Venue, key: Key): SendOrder {
  const rpc = createRpc({ baseUrl: urls[key.node] as string, deadlineMs: REQUEST_DEADLINE_MS });
  const account = { id: key.account.id, sign: signerOfSeed(key.seed) };
  const { account: payee } = keys.find((other) => other !== key) as Key;
  const operations = [transfer({ to: payee.id, asset: FEE_ASSET, amount: 1n })];
  let batch: { count: number; readonly done: Promise<void> } | undefined;
  let nextNonce: number | undefined;

  async function sendBatch(): Promise<void> {
    // The other calls of this turn come first.
    await undefined;
    const { count } = batch as NonNullable<typeof batch>;
    batch = undefined;
    const first = nextNonce ?? (await firstNonceOf(rpc, key));
    nextNonce = first + count;
    const signed = Array.from({ length: count }, (_, at) => signOpen({ ...TERMS, account, chainId, operations, nonce: first + at }));
    await execute(
      rpc,
      signed.map((each) => (each.ok ? each.transaction : fail(each))),
    );
  }

  return () => {
    batch ??= { count: 0, done: sendBatch() };
    batch.count++;
    return batch.done;
  };
}

async function firstNonceOf(rpc: Rpc, { account }: Key): Promise<number> {
  const answer = await rpc.account({ account: account.id, asset: FEE_ASSET }, { nonces: 0 });
  const nonces = (answer.ok ? answer.value.nonces : undefined) ?? fail(answer);
  return (nonces.used.at(-1) ?? nonces.base - 1) + 1;
}

/** A node orders the transactions of one sender as they arrived, so only the last is followed. */
async function execute(rpc: Rpc, transactions: readonly PreparedTransaction[]): Promise<void> {
  for (let rest = transactions; rest.length > 0;) {
    const answer = await rpc.submitMany(rest.map(({ bytes }) => bytes));
    const refusals = answer.ok
      ? answer.value.map((outcome) => (outcome.type === "refused" ? outcome.refusal : undefined))
      : rest.map(() => (answer.failure.type === "refused" ? answer.failure : fail(answer)));
    if (refusals.some((refusal) => refusal?.canRetry === false)) fail(refusals);
    rest = rest.filter((_, at) => refusals[at] !== undefined);
    if (rest.length > 0) await pause(BUSY_PAUSE_MS);
  }
  const last = await rpc.transaction((transactions.at(-1) as PreparedTransaction).hash, { waitMs: REQUEST_DEADLINE_MS / 2 });
  if (!last.ok || last.value.type !== "executed" || last.value.code !== 0) fail(last);
}

function fail(result: object): never {
  throw new Error(describeResult(result));
}
