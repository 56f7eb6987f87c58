/** OL15: the changes of triggers by height, for order links and event streams. The latest come from execution, and older ones from the
 *  history. A block is decoded only when somebody asks for it. */

import type { LedgerReader } from "../../../../node/modules/service.ts";
import type { TriggerEvent } from "../../../../node/orders/interface.ts";
import type { ExecutableBlock, ExecutionResult } from "../../../../types/application.ts";
import { assert } from "../../../../types/assert.ts";
import type { AccountId, Height, TimestampMs } from "../../../../types/ids.ts";
import type { ModuleEvent } from "../../../../types/modules/event.ts";
import { TRIGGERED_ORDER_ID_FIRST } from "../../../types/markets/history_routes.ts";
import { rankOfTrigger, type TriggerFields } from "../../../types/markets/trigger_change.ts";
import { margin } from "../api.ts";
import { hasTriggerEvents } from "../versions.ts";
import { activeMarginOf } from "./block_notes.ts";

/** A block's events `triggerUpdated`, one after the other. */
export interface TriggerUpdates {
  readonly timeMs: number;
  readonly payloads: Uint8Array;
}

interface Block extends TriggerUpdates {
  readonly height: Height;
  all?: readonly TriggerFields[];
  byOwner?: ReadonlyMap<AccountId, readonly TriggerFields[]>;
}

const { triggerUpdated } = margin.events;
/** The newest block stays, whatever its size. */
const RECENT_EVENTS_MAX = 32_768;
const NONE: readonly TriggerFields[] = [];

export class TriggerLog {
  readonly #ledger: Pick<LedgerReader, "height" | "modules">;
  readonly #stored: (height: Height) => TriggerUpdates | undefined;
  readonly #bytesMax: number;
  /** The blocks from `#first` to `#last` that have events, the oldest first. */
  readonly #recent = new Map<Height, Block>();
  #recentBytes = 0;
  #first = 1;
  #last = 0;
  #lastRead: Block | undefined;

  constructor(
    ledger: Pick<LedgerReader, "height" | "modules">,
    stored: (height: Height) => TriggerUpdates | undefined,
    eventsMax = RECENT_EVENTS_MAX,
  ) {
    this.#ledger = ledger;
    this.#stored = stored;
    this.#bytesMax = eventsMax * triggerUpdated.bytes;
    this.#skipTo(ledger.height);
  }

  /** The first height that it has without the history. */
  get first(): number {
    return this.#first;
  }

  /** Call it after each executed block. */
  note({ height, timeMs }: Pick<ExecutableBlock, "height" | "timeMs">, { moduleEvents = [] }: Pick<ExecutionResult, "moduleEvents">): void {
    this.#skipTo(height - 1);
    this.#last = height;
    // An application may have the id of margin on a chain without it.
    const payloads = updatePayloadsOf(activeMarginOf(this.#ledger) === undefined ? [] : moduleEvents);
    if (payloads.length === 0) return;
    this.#recentBytes += payloads.length;
    for (const old of this.#recent.values()) {
      if (this.#recentBytes <= this.#bytesMax) break;
      this.#recent.delete(old.height);
      this.#recentBytes -= old.payloads.length;
      this.#first = old.height + 1;
    }
    this.#recent.set(height, { height, timeMs, payloads });
  }

  /** Those of one account, or else all. Undefined: the node does not have them. */
  readonly at = (height: Height, account: AccountId | undefined): readonly TriggerFields[] | undefined => {
    this.#skipTo(this.#ledger.height);
    const block = height >= this.#first ? this.#recent.get(height) : this.#read(height);
    if (block === undefined) return height >= this.#first ? NONE : undefined;
    block.all ??= triggerChangesOf(block);
    block.byOwner ??= Map.groupBy(block.all, ({ owner }) => owner);
    return account === undefined ? block.all : (block.byOwner.get(account) ?? NONE);
  };

  /** A start or a state sync skips blocks. Before version 3, they had no events. */
  #skipTo(height: number): void {
    if (height === this.#last) return;
    this.#recent.clear();
    this.#recentBytes = 0;
    this.#first = hasTriggerEvents(activeMarginOf(this.#ledger)?.api.version ?? 0) ? height + 1 : 1;
    this.#last = height;
  }

  #read(height: Height): Block | undefined {
    if (this.#lastRead?.height === height) return this.#lastRead;
    const stored = this.#stored(height);
    this.#lastRead = stored && { ...stored, height };
    return this.#lastRead;
  }
}

export const triggerEventOf = (fields: TriggerFields): TriggerEvent => ({ owner: fields.owner, rank: rankOfTrigger(fields), fields });

export function updatePayloadsOf(events: readonly ModuleEvent[]): Uint8Array {
  const updates = events.filter(({ module, event }) => module === margin.id && event === triggerUpdated.number);
  const payloads = new Uint8Array(updates.length * triggerUpdated.bytes);
  for (const [index, { payload }] of updates.entries()) payloads.set(payload, index * triggerUpdated.bytes);
  return payloads;
}

export function triggerChangesOf({ height, timeMs, payloads }: TriggerUpdates & { readonly height: Height }): readonly TriggerFields[] {
  return Array.from({ length: payloads.length / triggerUpdated.bytes }, (_, index) => {
    const event = triggerUpdated.decode(payloads, index * triggerUpdated.bytes);
    assert(event !== undefined, "the ledger has written this event");
    const { sequence, isExit, entryId, why, ...terms } = event;
    const orderId = TRIGGERED_ORDER_ID_FIRST + sequence;
    return {
      height,
      timeMs: timeMs as TimestampMs,
      index,
      ...terms,
      orderId,
      why: why === "none" ? null : why,
      entryId: isExit ? entryId : null,
    };
  });
}
