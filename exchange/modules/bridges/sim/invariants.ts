/** What must hold across both chains after every block of either. It reads events and ledger accounts, and neither the model nor the
 *  module's own counters.
 *  BR55 What the source chain has locked equals the vouchers, pledged ones included, plus claims and transfers on their way.
 *  BR56 A packet is delivered or refunded, never both and never twice.
 *  BR57 A fork costs the bucket at most. */

import type { AccountId } from "../../../../types/ids.ts";
import { isDelivery, type PacketResult } from "../wire/packet.ts";
import { counterpartOf, OWN_ASSET, VOUCHER } from "./cast.ts";
import type { ChainView } from "./chain_view.ts";
import type { BridgeEvent } from "./events.ts";

interface Entry {
  /** On the sending chain. */
  readonly asset: number;
  readonly amount: bigint;
  /** Its result at the receiver. */
  result?: PacketResult;
  isSettled?: true;
}

/** What one end has reported. */
export class EndBooks {
  readonly packets: Entry[] = [];
  /** By asset. */
  readonly claimed = new Map<number, bigint>();
  /** What forged packets have taken from the escrow, and how much of that has been paid. */
  readonly forged = { taken: 0n, paid: 0n };
  /** How many events there were of each name and result, such as "settled expired". */
  readonly counts = new Map<string, number>();
  #received = 0;

  /** `thief` is paid only by forged packets. Describes a violation of BR56. */
  note(event: BridgeEvent, { peer, thief }: { readonly peer: EndBooks; readonly thief: AccountId }): string | undefined {
    const name = "result" in event ? `${event.name} ${event.kind} ${event.result}` : event.name;
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
    if (event.name === "sent") this.packets.push({ asset: event.asset, amount: event.amount });
    if (event.name === "claimOpened" || event.name === "claimPaid") {
      const change = event.name === "claimOpened" ? event.amount : -event.amount;
      this.claimed.set(event.asset, (this.claimed.get(event.asset) ?? 0n) + change);
      if (event.name === "claimPaid" && event.to === thief) this.forged.paid += event.amount;
    }
    if (event.name === "settled") return this.#settle(event);
    if (event.name !== "received") return undefined;
    const entry = peer.packets[event.packet];
    if (event.packet !== this.#received++) return `BR56: packet ${event.packet} runs after ${this.#received - 1} packets`;
    if (event.to === thief) {
      if (isDelivery(event.result)) this.forged.taken += event.amount;
      if (event.result === "delivered") this.forged.paid += event.amount;
      return undefined;
    }
    if (entry?.amount !== event.amount)
      return `BR56: packet ${event.packet} arrives with ${event.amount}, and was sent with ${entry?.amount}`;
    entry.result = event.result;
    return undefined;
  }

  #settle({ packet, result }: BridgeEvent & { readonly name: "settled" }): string | undefined {
    const entry = this.packets[packet];
    if (entry === undefined || entry.isSettled === true) return `BR56: packet ${packet} is settled twice, or was never sent`;
    entry.isSettled = true;
    if (entry.result === result) return undefined;
    const what = isDelivery(result) ? "counts as delivered" : `is refunded as ${result}`;
    return `BR56: packet ${packet} ${what}, and its result at the receiver is ${entry.result ?? "still open"}`;
  }

  /** What has left the senders of this asset, and has neither arrived nor been refunded. */
  underWay(asset: number): bigint {
    const isOpen = ({ result, isSettled }: Entry): boolean => isSettled !== true && (result === undefined || !isDelivery(result));
    return this.packets.reduce((sum, entry) => (entry.asset === asset && isOpen(entry) ? sum + entry.amount : sum), 0n);
  }
}

export interface AuditedEnd {
  readonly view: ChainView;
  readonly books: EndBooks;
}

/** BR55 and BR57 for the asset whose source chain is `home`. The module's account issues the vouchers, so its debt is all that exist,
 *  wherever they are. */
export function findImbalance(home: AuditedEnd, peer: AuditedEnd, bucket: bigint): string | undefined {
  const held = ({ view }: AuditedEnd, asset: number): bigint => (view.module && view.balanceOf(view.module.account, asset)) ?? 0n;
  const [locked, vouchers] = [held(home, OWN_ASSET), -held(peer, VOUCHER)];
  const claims = (home.books.claimed.get(OWN_ASSET) ?? 0n) + (peer.books.claimed.get(VOUCHER) ?? 0n);
  const underWay = home.books.underWay(OWN_ASSET) + peer.books.underWay(counterpartOf(OWN_ASSET));
  const { taken, paid } = home.books.forged;
  if (paid > bucket) return `BR57: forged packets have been paid ${paid}, and the bucket holds ${bucket}`;
  if (locked + taken === vouchers + claims + underWay) return undefined;
  const owed = `${vouchers} vouchers, ${claims} in claims and ${underWay} on their way`;
  return `BR55: cluster ${home.view.fixture.scenario.cluster ?? 0} has locked ${locked} for ${owed}${taken === 0n ? "" : `, less ${taken} forged`}`;
}
