/** What happens on the chain, as events: of each executed height its receipts, what happened in the markets, its commit certificate, then the block. Made
 *  once from the store, for all who follow, however they are connected. */

import { eventJson, ownersOf, type StreamedEvent } from "../../modules/markets/node/event_json.ts";
import type { EventPosition } from "../../modules/markets/node/market_history.ts";
import type { TransactionReceipt } from "../../types/application.ts";
import { blockHeaderCodec } from "../../types/blocks/block.ts";
import { toHex } from "../../types/bytes.ts";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import type { AccountId, Height } from "../../types/ids.ts";
import { certificateCodec } from "../../types/votes/vote.ts";
import { accountsOf } from "../history/contents.ts";
import type { NodeCore, StoredBlock } from "../rpc/core.ts";
import { summaryJson } from "../rpc/routes/chain.ts";

export const MARKET_EVENTS = ["fill", "rested", "gone", "market"] as const;
export const EVENT_TYPES = ["block", "receipt", "finality", ...MARKET_EVENTS] as const;
export type EventType = (typeof EVENT_TYPES)[number];

export interface ChainEvent {
  readonly type: EventType;
  readonly height: Height;
  /** An object. */
  readonly json: string;
  /** Whoever names it goes on behind this event. */
  readonly id?: string;
}

export interface Wish {
  readonly types: readonly EventType[];
  /** Only receipts of what it sent or what names it, and what happened to its orders; undefined: all. */
  readonly account: AccountId | undefined;
  /** Of the markets only what happened in this one; undefined: in all. */
  readonly market: number | undefined;
  /** Of its height only what stands behind this event of the markets. */
  readonly after: EventPosition | undefined;
}

export interface EventSource {
  /** Undefined: not executed here yet, or no longer held. */
  eventsAt(height: Height, wish: Wish): readonly ChainEvent[] | undefined;
}

interface HeightEvents {
  readonly receipts: readonly ChainEvent[];
  readonly finality: ChainEvent;
  readonly block: ChainEvent;
  /** Receipts by whom they concern; made when somebody asks. */
  readonly byAccount: () => ReadonlyMap<AccountId, readonly ChainEvent[]>;
  /** Made when somebody asks. */
  readonly ofMarkets: (type: (typeof MARKET_EVENTS)[number]) => readonly MarketChainEvent[];
}

interface MarketChainEvent extends ChainEvent {
  readonly told: StreamedEvent;
}

/** Heights whose events are kept, for all who follow the newest blocks. */
const HEIGHTS_MAX = 64;
const NONE: readonly ChainEvent[] = [];

export function createEventSource(core: NodeCore): EventSource {
  const heights = createBoundedMap<Height, HeightEvents>(HEIGHTS_MAX);

  function made(height: Height): HeightEvents | undefined {
    const known = heights.get(height);
    if (known !== undefined) return known;
    const stored = height > core.replica.executedHeight ? undefined : core.blockAt(height);
    if (stored?.operation === undefined) return undefined;
    const events = eventsOf(core, { ...stored, operation: stored.operation });
    heights.set(height, events);
    return events;
  }

  return {
    eventsAt(height, wish) {
      const events = made(height);
      if (events === undefined) return undefined;
      const { types, account } = wish;
      const isAfter = wish.after?.height === height;
      const receipts =
        isAfter || !types.includes("receipt") ? NONE : account === undefined ? events.receipts : (events.byAccount().get(account) ?? NONE);
      const ofMarkets = MARKET_EVENTS.filter((type) => types.includes(type)).flatMap((type) =>
        events.ofMarkets(type).filter((event) => isWanted(event, wish)),
      );
      return [
        ...receipts,
        ...ofMarkets.sort((left, right) => left.told.index - right.told.index),
        ...(types.includes("finality") ? [events.finality] : NONE),
        ...(types.includes("block") ? [events.block] : NONE),
      ];
    },
  };
}

function isWanted({ height, told }: MarketChainEvent, { account, market, after }: Wish): boolean {
  if (market !== undefined && told.event.market !== market) return false;
  if (after?.height === height && told.index <= after.index) return false;
  return account === undefined || ownersOf(told).includes(account);
}

type ExecutedBlock = StoredBlock & { readonly operation: NonNullable<StoredBlock["operation"]> };

function eventsOf(core: NodeCore, stored: ExecutedBlock): HeightEvents {
  const { block, operation, blockHash, finality } = stored;
  const { height } = block.header;
  const contents = core.contents?.(stored);
  const event = (type: EventType, value: object): ChainEvent => ({ type, height, json: JSON.stringify(value) });
  const receiptEvent = (receipt: TransactionReceipt, index: number): ChainEvent => {
    const sender = contents?.(index)?.sender ?? null;
    return event("receipt", { height, blockHash, index, sender, ...receipt, codeName: core.describeCode(receipt.code) });
  };
  const receipts = [...operation.receipts, ...operation.bundleReceipts].map(receiptEvent);
  const proof = { header: toHex(blockHeaderCodec.encode(block.header)), certificate: toHex(certificateCodec.encode(finality.certificate)) };
  let byAccount: Map<AccountId, ChainEvent[]> | undefined;
  const ofMarkets = new Map<EventType, readonly MarketChainEvent[]>();
  const marketEvent = (told: StreamedEvent): MarketChainEvent => ({
    ...event(told.event.type, eventJson(told)),
    ...{ id: `${height}.${told.index}`, told },
  });
  return {
    receipts,
    finality: event("finality", { height, blockHash, ...proof }),
    block: event("block", summaryJson(stored, core)),
    ofMarkets(type) {
      const made = ofMarkets.get(type) ?? (core.markets?.history?.eventsAt(height, type) ?? []).map(marketEvent);
      ofMarkets.set(type, made);
      return made;
    },
    byAccount() {
      if (byAccount !== undefined) return byAccount;
      byAccount = new Map();
      for (const [index, receipt] of receipts.entries()) {
        const content = contents?.(index);
        for (const account of content === undefined ? [] : accountsOf(content)) {
          const known = byAccount.get(account);
          if (known === undefined) byAccount.set(account, [receipt]);
          else known.push(receipt);
        }
      }
      return byAccount;
    },
  };
}
