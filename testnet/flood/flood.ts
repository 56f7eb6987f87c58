/** TN30: spam that keeps every validator's admission control closed. It offers valid transfers in the largest requests that a node always
 *  reads (W2), ignores the pauses that refusals ask for, and holds back only at ten times what was accepted.
 *  TN31: on a chain with a fee target it is ten times the target, and offers 64 floors. */

import { setTimeout as sleep } from "node:timers/promises";
import { chainIdOf } from "../../crypto/hashes.ts";
import type { Genesis } from "../../types/genesis.ts";
import { ALWAYS_READ_BYTES_MAX } from "../../types/rpc/transactions.ts";
import { feeParametersOf, offerOf } from "../load/offers.ts";
import { createTransferSource, type FundedAccount } from "../load/transactions.ts";
import { createRpcClient, RpcUnreachable } from "../monitor/rpc_client.ts";
import { watchSink } from "./sink.ts";

export interface FloodContext {
  readonly files: { readonly genesis: Genesis };
  readonly accounts: readonly FundedAccount[];
  /** The validators that serve now. */
  readonly targets: () => readonly { readonly validator: number; readonly rpc: string }[];
  readonly nowMs: () => number;
}

export interface FloodSummary {
  /** Transactions that got a verdict. One that is refused and offered again counts again. */
  readonly offered: number;
  readonly accepted: number;
  readonly acceptedPerSecond: number;
  /** Offered over accepted. It stays below ten where this machine cannot send more. */
  readonly factor: number;
}

export interface Flood {
  openTransactions(): number;
  stop(): Promise<void>;
  conclude(): Promise<{ readonly summary: FloodSummary; readonly text: string }>;
}

export const FLOOD_FACTOR = 10;
/** Requests in flight to one validator. Together they are more than its admission control takes. */
const REQUESTS_MAX = 16;
const OFFERED_FLOORS = 64;
/** To one validator, of a flood with a fixed rate. */
const PRICED_REQUESTS_MAX = 4;
const PRICED_REQUESTS_PER_SECOND = 20;
const REQUEST_DEADLINE_MS = 10_000;
const PAUSE_MS = 10;
/** One request is sent after this long even beyond the factor, or the flood would end with the first pause of the chain. */
const PROBE_MS = 100;

export function startFlood({ files: { genesis }, accounts, targets, nowMs }: FloodContext): Flood {
  const lanes = genesis.validators.length;
  const { source, count, perSecond, sink } = spamOf({ genesis, accounts, targets });
  const client = createRpcClient();
  const totals = { offered: 0, accepted: 0 };
  const startMs = nowMs();
  let endMs: number | undefined;
  /** What was offered after each lane's first requests, answered or not, and when last. */
  let [allowed, allowedAtMs] = [0, startMs];

  /** Returns the response, or undefined if no validator gave one for each transaction. */
  async function offer(lane: number, batch: Uint8Array): Promise<string | undefined> {
    const serving = targets();
    const target = serving.find(({ validator }) => validator === lane) ?? serving[lane % serving.length];
    try {
      const response = target && (await client.post(target.rpc, "/v1/transactions/batch", batch, REQUEST_DEADLINE_MS));
      return response?.status === 200 ? response.text : undefined;
    } catch (error) {
      if (error instanceof RpcUnreachable) return undefined;
      throw error;
    }
  }

  function mayOffer(more: number): boolean {
    if (perSecond !== undefined && 1_000 * (allowed + more) > perSecond * (nowMs() - startMs)) return false;
    if (perSecond === undefined && allowed + more > FLOOD_FACTOR * totals.accepted && nowMs() - allowedAtMs < PROBE_MS) return false;
    allowed += more;
    allowedAtMs = nowMs();
    return true;
  }

  /** Offers one batch again and again until nothing in it can be retried or waits for lower prices, and then the next. */
  async function keepOffering(lane: number): Promise<void> {
    let batch = source.batch(lane, count);
    let accepted = 0;
    await sink?.ready;
    while (endMs === undefined) {
      const text = await offer(lane, batch);
      if (text === undefined) await sleep(PROBE_MS);
      else {
        // A transaction that was accepted before is accepted again (W2), and is not counted again.
        const fresh = Math.max(0, occurrencesOf(text, '"status":"accepted"') - accepted);
        totals.offered += count - accepted;
        totals.accepted += fresh;
        accepted += fresh;
        if (!text.includes('"canRetry":true') && !text.includes('"feeTooLow"')) [batch, accepted] = [source.batch(lane, count), 0];
      }
      while (endMs === undefined && !mayOffer(count - accepted)) await sleep(PAUSE_MS);
    }
  }

  // L3: what is in flight must stay within its senders' nonce windows.
  const requests = Math.max(
    1,
    Math.min(sink === undefined ? REQUESTS_MAX : PRICED_REQUESTS_MAX, Math.floor(source.unfinishedMax / lanes / count)),
  );
  const running = Promise.all(Array.from({ length: lanes * requests }, (_, index) => keepOffering(index % lanes)));
  return {
    openTransactions: () => sink?.received ?? totals.accepted,
    async stop() {
      endMs ??= nowMs();
      await running;
      client.close();
      await sink?.stop();
    },
    conclude() {
      const { offered, accepted } = totals;
      const acceptedPerSecond = Math.round((1_000 * accepted) / Math.max(1, (endMs ?? nowMs()) - startMs));
      const factor = Math.round((10 * offered) / Math.max(1, accepted)) / 10;
      const text = `${offered} transfers offered, ${factor} times the ${accepted} that were accepted (${acceptedPerSecond}/s)`;
      return Promise.resolve({ summary: { offered, accepted, acceptedPerSecond, factor }, text });
    },
  };
}

/** The transfers, and how many go into one request. `perSecond` and `sink` are set where the chain has a fee target. */
function spamOf({ genesis, accounts, targets }: Pick<FloodContext, "accounts" | "targets"> & { readonly genesis: Genesis }) {
  const lanes = genesis.validators.length;
  const planned = feeParametersOf(genesis);
  const target = Math.min(planned?.transactionTarget || Number.POSITIVE_INFINITY, planned?.gasTarget || Number.POSITIVE_INFINITY);
  const perSecond = Number.isFinite(target) ? FLOOD_FACTOR * target : undefined;
  const sink = perSecond === undefined ? undefined : accounts[0]?.account;
  const source = createTransferSource({
    chainId: chainIdOf(genesis),
    accounts: accounts.filter(({ account }) => account !== sink),
    lanes,
    operationsPerTransaction: 1,
    offer: offerOf(genesis, { slots: 1, floors: OFFERED_FLOORS }),
    sink,
  });
  const fitting = Math.floor((ALWAYS_READ_BYTES_MAX - 1) / (source.transactionBytes + 4));
  const count = perSecond === undefined ? fitting : Math.min(fitting, Math.ceil(perSecond / lanes / PRICED_REQUESTS_PER_SECOND));
  return { source, count, perSecond, sink: sink === undefined ? undefined : watchSink(sink, targets) };
}

function occurrencesOf(text: string, part: string): number {
  let count = 0;
  for (let at = text.indexOf(part); at >= 0; at = text.indexOf(part, at + part.length)) count++;
  return count;
}
