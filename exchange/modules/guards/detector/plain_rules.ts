/** X129: X54, X56 and X68 on recorded flow, to compare the detector with. They only measure, since a recording cannot be paused.
 *  Prices are in units of the quote asset. Each measure is a part of its rule's limit, so the rule acts from 1 on. */

import type { AccountWindow } from "./features.ts";
import { beyond, type FillMessage, type FlowMessage, MINUTE_MS, References, Reversals, takerOf } from "./flow.ts";

export const MEASURES = { band: 0, loss: 1, wash: 2, frontRunning: 3 } as const;
const BAND = 0.1;
/** X68's least limit. A recording does not say what an account is worth. */
const LOSS_UNITS_MAX = 1_000;
const LOSS_DRAIN_MS = 10 * MINUTE_MS;
const WASH_UNITS_MAX = 100_000;
const WASH_NET_PART = 0.02;
const GAIN_UNITS_MIN = 10;
const REVERSALS_MAX = 3;

class Account {
  /** The losses of fills against the references from when their orders were accepted (X121). */
  netLoss = 0;
  grossLoss = 0;
  lossAtMs = 0;
  reversals = 0;
  /** X56: a majority counter of its counterparties by value, and the net value bought from the leader. */
  leader = "";
  lead = 0;
  net = 0;

  trade(other: string, bought: number): void {
    const value = Math.abs(bought);
    if (other === this.leader) Object.assign(this, { lead: this.lead + value, net: this.net + bought });
    else if (value > this.lead) Object.assign(this, { leader: other, lead: value - this.lead, net: bought });
    else this.lead -= value;
  }
}

/** For each account and minute in which a measure rose, the highest of each. The recording counts as one day of one market. */
export function ruleMeasuresOf(messages: readonly FlowMessage[]): readonly AccountWindow[] {
  const [references, reversals] = [new References(), new Reversals()];
  /** The last trade before the block stands in for the book reference of X120, since a recording has no book. */
  const last = { height: -1, price: 0, before: 0 };
  const accounts = new Map<string, Account>();
  const accountOf = (name: string): Account => accounts.get(name) ?? (accounts.set(name, new Account()).get(name) as Account);
  const rows = new Map<string, AccountWindow & { readonly values: number[] }>();

  function note({ timeMs }: FlowMessage, account: string, measure: keyof typeof MEASURES, value: number): void {
    if (value <= 0) return;
    const startMs = timeMs - (timeMs % MINUTE_MS);
    const row = rows.get(`${account} ${startMs}`) ?? { account, startMs, values: Object.values(MEASURES).map(() => 0) };
    row.values[MEASURES[measure]] = Math.max(value, row.values[MEASURES[measure]] ?? 0);
    rows.set(`${account} ${startMs}`, row);
  }

  function noteLosses(fill: FillMessage, reference: number): void {
    if (fill.height !== last.height) Object.assign(last, { height: fill.height, before: last.price });
    last.price = fill.price;
    for (const [side, name] of [
      ["buy", fill.buyer],
      ["sell", fill.seller],
    ] as const) {
      const lossAt = (price: number): number => beyond(side, { price: fill.price, reference: price }) * price * fill.size;
      const isTaker = name === takerOf(fill);
      const account = accountOf(name);
      const kept = Math.max(0, 1 - (fill.timeMs - account.lossAtMs) / LOSS_DRAIN_MS);
      const gross = isTaker ? Math.max(0, lossAt(last.before || reference)) : 0;
      account.netLoss = kept * account.netLoss + (isTaker ? lossAt(reference) : Math.min(0, lossAt(reference)));
      account.grossLoss = kept * account.grossLoss + gross;
      account.lossAtMs = fill.timeMs;
      if (isTaker) note(fill, name, "band", beyond(side, { price: fill.price, reference }) / BAND);
      if (gross > 0) note(fill, name, "loss", Math.min(account.netLoss, account.grossLoss) / LOSS_UNITS_MAX);
    }
  }

  function notePatterns(fill: FillMessage): void {
    const taker = takerOf(fill) ?? "";
    if (reversals.advance(fill) >= GAIN_UNITS_MIN) note(fill, taker, "frontRunning", ++accountOf(taker).reversals / REVERSALS_MAX);
    const [buyer, seller] = [accountOf(fill.buyer), accountOf(fill.seller)];
    buyer.trade(fill.seller, fill.price * fill.size);
    seller.trade(fill.buyer, -fill.price * fill.size);
    const lead = Math.min(buyer.lead, seller.lead);
    if (buyer.leader !== fill.seller || seller.leader !== fill.buyer || Math.abs(buyer.net) >= WASH_NET_PART * lead) return;
    for (const name of [fill.buyer, fill.seller]) note(fill, name, "wash", lead / WASH_UNITS_MAX);
  }

  for (const message of messages) {
    const reference = references.advance(message);
    if (message.type === "order") note(message, message.account, "band", beyond(message.side, { price: message.price, reference }) / BAND);
    if (message.type !== "fill") continue;
    noteLosses(message, reference);
    notePatterns(message);
  }
  return [...rows.values()];
}
