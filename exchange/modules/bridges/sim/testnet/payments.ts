/** A payer that pays itself over a bridge, half each way, and times each payment until the other chain has proven it (BR60). */

import type { Client } from "../../../../../client/modules/client.ts";
import { endOf, proveEnd, readRecord, WAIT_MS } from "../../client/end.ts";
import { VALID_MS_DEFAULT } from "../../wire/terms.ts";
import { type Both, isDrained, type Link, orUndefined, otherOf, type Route, requireSoon, SIDES } from "./link.ts";

export interface Payer {
  readonly link: Link;
  readonly route: Route;
  readonly clients: Both<Client>;
}

const AMOUNT = 1_000n;
/** The vouchers with which the payer begins, so that it can pay both ways. */
const FLOAT = 1_000_000n * AMOUNT;
const BATCH_MAX = 200;
const EVERY_MS = 50;
const TIMED_MAX = 1_000_000;

export function paymentOf({ link, route, clients }: Payer, side: 0 | 1, terms: { readonly amount: bigint; readonly validMs: number }) {
  const { bridge, ends } = link;
  return ends[side].raw.operations.send({ bridge, asset: route.assets[side], to: clients[side].account ?? "", ...terms });
}

export async function fund(payer: Payer): Promise<void> {
  const { link, clients } = payer;
  await link.senders[0].require(clients[0], [paymentOf(payer, 0, { amount: FLOAT, validMs: VALID_MS_DEFAULT })]);
  await requireSoon("the first payment has no result", () => isDrained(link), link.senders[0].signal);
}

/** Returns the list to which each payment's milliseconds are added. */
export function startPayments(payer: Payer, perSecond: number): readonly number[] {
  const { link, clients } = payer;
  const delays: number[] = [];
  for (const side of SIDES) {
    const senders = link.senders[side];
    const waiting: { readonly sent: number; readonly count: number; readonly atMs: number }[] = [];
    const fromMs = performance.now();
    let made = 0;
    senders.repeat(EVERY_MS, async () => {
      const atMs = performance.now();
      const due = Math.ceil((perSecond * (atMs - fromMs)) / 2_000) - made;
      made += due;
      if (due === 0) return;
      const payment = paymentOf(payer, side, { amount: AMOUNT, validMs: VALID_MS_DEFAULT });
      const receipt = await senders.send(clients[side], new Array(Math.min(BATCH_MAX, due)).fill(payment));
      const count = receipt?.results.filter((result) => result === "ok").length ?? 0;
      const record = count > 0 ? await orUndefined(readRecord(endOf(clients[side], link.bridge), senders.signal)) : undefined;
      if (record !== undefined && delays.length < TIMED_MAX) waiting.push({ sent: record.sent, count, atMs });
    });
    senders.repeat(EVERY_MS / 5, async () => {
      if (waiting[0] === undefined) return;
      const question = { received: waiting[0].sent, waitMs: WAIT_MS, signal: senders.signal };
      const received = (await orUndefined(proveEnd(link.ends[otherOf(side)], question)))?.record.received ?? 0;
      for (const { count, atMs } of waiting.splice(0, waiting.findLastIndex(({ sent }) => sent <= received) + 1))
        delays.push(...new Array<number>(count).fill(Math.round(performance.now() - atMs)));
    });
  }
  return delays;
}
