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
  loss = 0;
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

/** For each account and minute in which a measure rose, the highest of each. The recording counts as one day. */
export function ruleMeasuresOf(messages: readonly FlowMessage[]): readonly AccountWindow[] {
  const [references, reversals] = [new References(), new Reversals()];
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

  function noteTaker(fill: FillMessage, reference: number): void {
    const name = takerOf(fill);
    const worse = fill.taker === "both" ? 0 : beyond(fill.taker, { price: fill.price, reference });
    if (name === undefined || worse <= 0) return;
    const account = accountOf(name);
    const drained = (LOSS_UNITS_MAX * (fill.timeMs - account.lossAtMs)) / LOSS_DRAIN_MS;
    account.loss = Math.max(0, account.loss - drained) + worse * reference * fill.size;
    account.lossAtMs = fill.timeMs;
    note(fill, name, "band", worse / BAND);
    note(fill, name, "loss", account.loss / LOSS_UNITS_MAX);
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
    noteTaker(message, reference);
    notePatterns(message);
  }
  return [...rows.values()];
}
