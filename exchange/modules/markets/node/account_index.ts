/** X230: indexes the ends of orders by account and by subaccount, fills by subaccount, and the events of orders that the chain sent. It has
 *  files of its own, so that the index of orders of an earlier release stays in use while this one is built from the stored events. */

import { hash } from "node:crypto";
import type { HistoryRanges } from "../../../../storage/indexes/history_ranges.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { MARKET_EVENT_BYTES } from "../../../../types/markets/root_limits.ts";
import { EVENT, MARKET_EVENT_TYPES } from "../../../types/markets/market_event.ts";
import { ORDER_ID_MAX, SENT_ORDER_ID_FIRST } from "../../../types/markets/markets.ts";
import type { MarketBlock } from "./event_store.ts";
import { EVENTS_MAX, type EventIndex, type IndexOptions, keyOfOrder, startEventIndex } from "./order_index.ts";

export interface AccountIndex extends EventIndex, Pick<HistoryRanges, "find"> {}

export interface AccountName {
  readonly owner: AccountId;
  /** Undefined: all subaccounts. */
  readonly number: number | undefined;
}

export const keyOfEnds = ({ owner, number }: AccountName): AccountId =>
  number === undefined ? owner : (hash("sha256", `ends/${owner}/${number}`, "hex") as AccountId);
export const keyOfFills = ({ owner, number }: AccountName): AccountId => hash("sha256", `fills/${owner}/${number}`, "hex") as AccountId;

export function startAccountIndex(options: IndexOptions): AccountIndex {
  const index = startEventIndex(options, (block) => noteBlock(block, options));
  return Object.assign(index, { find: options.places.find.bind(options.places) });
}

/** Decodes nothing, and hashes once for each subaccount of the block. */
function noteBlock({ height, events }: MarketBlock, { places, recorder }: IndexOptions): void {
  const view = new DataView(events.buffer, events.byteOffset, events.byteLength);
  const wordAt = (at: number, word: number): number => view.getUint32(at + 4 * word, true);
  const idAt = (at: number, word: number): number => wordAt(at, word) + 2 ** 32 * wordAt(at, word + 1);
  const parties = new Map<number, { readonly name: ReturnType<typeof recorder.nameOf>; ends?: AccountId; fills?: AccountId }>();
  const keys = new Set<AccountId>();

  function add(slot: number, id: number, isFill: boolean, isEnd: boolean): void {
    const isSent = id >= SENT_ORDER_ID_FIRST;
    const isListed = isEnd && (isSent || id < ORDER_ID_MAX);
    if (!isFill && !isSent && !isListed) return;
    const party = parties.get(slot) ?? { name: recorder.nameOf(slot, height) };
    parties.set(slot, party);
    const { name } = party;
    if (name === undefined) return;
    if (isFill) {
      party.fills ??= keyOfFills(name);
      keys.add(party.fills);
    }
    if (isListed) {
      party.ends ??= keyOfEnds(name);
      keys.add(name.owner).add(party.ends);
    }
    if (isSent) keys.add(keyOfOrder({ ...name, id }));
  }

  for (let index = 0; index < Math.min(EVENTS_MAX, events.length / MARKET_EVENT_BYTES); index++) {
    const at = index * MARKET_EVENT_BYTES;
    if (events[at] === MARKET_EVENT_TYPES.fill) {
      add(wordAt(at, EVENT.buyer), idAt(at, EVENT.buyerId), true, wordAt(at, EVENT.buyerLeft) === 0);
      add(wordAt(at, EVENT.seller), idAt(at, EVENT.sellerId), true, wordAt(at, EVENT.sellerLeft) === 0);
    } else if (events[at] !== MARKET_EVENT_TYPES.market) {
      add(wordAt(at, EVENT.subaccount), idAt(at, EVENT.id), false, events[at] === MARKET_EVENT_TYPES.gone);
    }
    if (keys.size === 0) continue;
    places.note({ height, index }, keys);
    keys.clear();
  }
}
