/** A chain in which nothing but work takes time, for tests of admission control: every validator has it, clients offer more than fits and
 *  come again when they were told to, and blocks take what is in the pool when a view begins. Time is simulated. */

import { type AdmissionControl, createAdmissionControl } from "../../../node/ingress/admission_control.ts";
import { workOf } from "../../../node/ingress/pooled_backlog.ts";
import { ADMISSION_LIMITS, SEALED_ADMISSION_LIMITS } from "../../../node/limits.ts";
import type { TransactionHash } from "../../../types/ids.ts";
import { hashNamed } from "../../support/named_hash.ts";

export interface ModelOptions {
  readonly validators: number;
  /** A view takes so long, and so much more for each transaction of its block. */
  readonly viewMs: number;
  readonly transactionMs: number;
  /** From one validator's pool to the others'. */
  readonly spreadMs: number;
  /** By validator. */
  readonly offeredPerSecond: readonly number[];
  readonly durationMs: number;
  /** Nothing becomes final in between. */
  readonly standstill?: { readonly fromMs: number; readonly toMs: number };
  /** The load is sealed transactions. The first client of each validator begins with one request of `firstRequest`. */
  readonly sealed?: { readonly firstRequest: number };
  /** Views take three times as long until then. */
  readonly coldMs?: number;
}

export interface ModelResult {
  readonly finalPerSecond: number;
  readonly medianMs: number;
  readonly refused: number;
  /** Of each validator's clients, how many became final. */
  readonly shares: readonly number[];
}

interface Waiting {
  readonly hash: TransactionHash;
  readonly by: number;
  readonly atMs: number;
}

const BYTES = 230;
/** Of each validator. */
const CLIENTS = 50;
const TICK_MS = 5;
/** A block is final two views after it was proposed. */
const VIEWS_TO_FINAL = 2;

export function runModel(options: ModelOptions): ModelResult {
  const { validators, viewMs, transactionMs, spreadMs, offeredPerSecond, durationMs, standstill, sealed, coldMs = 0 } = options;
  let now = 0;
  let seed = 1;
  /** Equal in every run. */
  const random = (): number => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed / 2_147_483_647;
  };
  let number = 0;
  let refused = 0;
  const pools = Array.from({ length: validators }, () => new Set<Waiting>());
  const spreading: { readonly atMs: number; readonly waiting: Waiting }[] = [];
  const underWay: (readonly Waiting[])[] = [];
  const proposed = new Set<Waiting>();
  const latencies: number[] = [];
  const shares = Array.from({ length: validators }, () => 0);
  const controls = pools.map((pool) =>
    createAdmissionControl({
      lane: sealed === undefined ? "open" : "sealed",
      limits: sealed === undefined ? ADMISSION_LIMITS : SEALED_ADMISSION_LIMITS,
      waiting: () => ({ count: pool.size, bytes: pool.size * BYTES }),
      validatorCount: validators,
      deltaMs: () => Math.max(100, lastViewMs),
      whyNotFinal: () => "v1 is silent",
      nowMs: () => now,
      random,
    }),
  );
  const clients = offeredPerSecond.flatMap((perSecond, by) =>
    Array.from({ length: CLIENTS }, () => ({ by, perSecond: perSecond / CLIENTS, due: random(), againAtMs: 0 })),
  );
  let viewEndsMs = viewMs;
  let lastViewMs = viewMs;
  let opening: readonly Waiting[] = [];

  function offer(client: (typeof clients)[number]): void {
    const { by } = client;
    const admissionControl = controls[by] as AdmissionControl;
    const admissionRequest = admissionControl.admissionRequest();
    while (client.due >= 1) {
      const submission = {
        client: `${by} ${number % 500}`,
        work: workOf(sealed === undefined ? ADMISSION_LIMITS : SEALED_ADMISSION_LIMITS, { count: 1, bytes: BYTES }),
        offer: 1,
      };
      const refusal = admissionRequest.enter(submission);
      if (refusal !== undefined) {
        refused++;
        client.againAtMs = now + (refusal.retryAfterMs ?? 0);
        return;
      }
      client.due -= 1;
      const waiting = { hash: hashNamed(`${number++}`), by, atMs: now };
      pools[by]?.add(waiting);
      spreading.push({ atMs: now + spreadMs, waiting });
      admissionControl.leave(submission, waiting.hash);
    }
  }

  function endView(): void {
    const [ordered = []] = underWay.length < VIEWS_TO_FINAL ? [] : underWay.splice(0, 1);
    // A sealed lane is final when it is ordered, and leaves the pools a view later, when it is opened.
    const final = sealed === undefined ? ordered : opening;
    opening = ordered;
    for (const pool of pools) for (const each of final) pool.delete(each);
    for (const { by, atMs } of ordered) {
      latencies.push(now - atMs);
      shares[by] = (shares[by] as number) + 1;
    }
    const header = {
      transactionCount: final.length,
      sealedCount: sealed === undefined ? 0 : final.length,
      bodyBytes: final.length * BYTES,
    };
    if (underWay.length > 0 || final.length > 0)
      for (const admissionControl of controls) admissionControl.noteFinal([{ header, receipts: final }]);
    const leader = pools[number % validators] as Set<Waiting>;
    const block = [...leader].filter((each) => !proposed.has(each));
    for (const each of block) proposed.add(each);
    underWay.push(block);
    lastViewMs = (now < coldMs ? 3 : 1) * (viewMs + transactionMs * block.length);
    viewEndsMs = now + lastViewMs;
  }

  for (const [index, client] of clients.entries()) {
    if (sealed === undefined || index % CLIENTS > 0 || client.perSecond === 0) continue;
    client.due = sealed.firstRequest;
    offer(client);
  }
  for (; now < durationMs; now += TICK_MS) {
    for (let next = spreading[0]; next !== undefined && next.atMs <= now; next = spreading[0]) {
      spreading.shift();
      if (!proposed.has(next.waiting)) for (const pool of pools) pool.add(next.waiting);
      else for (const block of underWay) if (block.includes(next.waiting)) for (const pool of pools) pool.add(next.waiting);
    }
    for (const client of clients) {
      // Clients hold back what they cannot place: half a second's worth at most is due.
      client.due = Math.min(client.due + (client.perSecond * TICK_MS) / 1_000, 1 + client.perSecond / 2);
      if (client.due >= 1 && now >= client.againAtMs) offer(client);
    }
    const isStill = standstill !== undefined && now >= standstill.fromMs && now < standstill.toMs;
    if (!isStill && now >= viewEndsMs) endView();
  }
  return {
    finalPerSecond: (latencies.length * 1_000) / durationMs,
    medianMs: medianOf(latencies),
    refused,
    shares,
  };
}

const medianOf = (values: readonly number[]): number => values.toSorted((left, right) => left - right)[values.length >> 1] ?? 0;
