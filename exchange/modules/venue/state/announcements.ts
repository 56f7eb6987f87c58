/** X64, X86: the announcements that wait, from their first approval until they run or are dropped. */

import type { ModuleContext, ValuesOf } from "../../../../ledger/modules/interface.ts";
import { MARKET_OPERATION_KINDS } from "../../../../types/markets/market_operation.ts";
import { type Announced, isVenueSlot } from "../../../types/venue/announcement.ts";
import { APPROVAL_WINDOW_MS, BLOCK_ENACTMENTS_MAX, KEY_ANNOUNCEMENTS_MAX, VENUE_KEYS_MAX } from "../../../types/venue/venue.ts";
import type { MarketsService } from "../../markets/state/service.ts";
import type { venue } from "../api.ts";
import type { WaitCondition } from "./service.ts";

type Context = ModuleContext<typeof venue> & { readonly markets: MarketsService };
type Announcement = ValuesOf<typeof venue.tables.announcements.value>;
type DropReason = ValuesOf<typeof venue.events.dropped>["why"];

/** X501: a far jump, a grace period and its auctions take eight minutes. The rest is for reporters that return late. */
const WAIT_MS_MAX = 3_600_000;

export class Announcements {
  readonly waitConditions: WaitCondition[] = [];
  readonly #context: Context;
  readonly #table: Context["tables"]["announcements"];

  constructor(context: Context) {
    this.#context = context;
    this.#table = context.tables.announcements;
  }

  get(announcement: number): Announcement | undefined {
    return this.#table.get({ announcement });
  }

  all(): readonly (Announcement & { readonly announcement: number })[] {
    return this.#table.list({ limit: VENUE_KEYS_MAX * KEY_ANNOUNCEMENTS_MAX }).entries.map(({ key, value }) => ({ ...key, ...value }));
  }

  countOf(announcer: number): number {
    const offset = this.#context.api.tables.announcements.value.offsets.announcer;
    return this.#numbersWhere((slot) => ((this.#table.word(slot, offset >> 2) >>> (8 * (offset & 3))) & 0xff) === announcer).length;
  }

  /** A new announcement without approvals. `approve` stores it. */
  create(announcement: number, announcer: number, { module, operation, payload }: Announced): Announcement {
    const { emit, sender, block, tables } = this.#context;
    const market = marketSetBy({ module, operation, payload });
    if (!this.#isHalted(market)) tables.halts.delete({ market });
    else if (!tables.halts.has({ market })) tables.halts.put({ market }, { since: announcement });
    emit.announced({ announcement, by: sender.id, module, operation });
    return { dueMs: block.timeMs + APPROVAL_WINDOW_MS, isApproved: false, announcer, approvals: 0, module, operation, payload };
  }

  /** The delay starts with the approval that reaches the threshold. */
  approve(
    announcement: number,
    found: Announcement,
    { position, threshold }: { readonly position: number; readonly threshold: number },
  ): void {
    const { emit, sender, block, parameters } = this.#context;
    const approvals = found.approvals | (1 << position);
    const isApproved = approvals.toString(2).replaceAll("0", "").length >= threshold;
    const dueMs = isApproved ? block.timeMs + parameters.delayMs : found.dueMs;
    this.#table.put({ announcement }, { ...found, approvals, isApproved, dueMs });
    emit.approved({ announcement, by: sender.id, dueMs: isApproved ? dueMs : 0 });
  }

  drop(announcement: number, why: DropReason): void {
    this.#table.delete({ announcement });
    this.#context.emit.dropped({ announcement, why });
  }

  dropAll(why: DropReason): void {
    for (const announcement of this.#numbersWhere(() => true)) this.drop(announcement, why);
  }

  /** Runs the operation once. The announcement ends whatever the result is. */
  enact(announcement: number, found: Announcement): void {
    const { markets, operations, emit, tables } = this.#context;
    const market = marketSetBy(found);
    const wasHalted = this.#isHalted(market);
    this.#table.delete({ announcement });
    const code = isVenueSlot(found) ? markets.executeAsVenue(slotWordsOf(found)) : operations.execute(found);
    if (!this.#isHalted(market)) tables.halts.delete({ market });
    // The venue's own halt overtakes nothing, so it can announce a pause and its end.
    else if (!wasHalted) tables.halts.put({ market }, { since: 0 });
    emit.enacted({ announcement, module: found.module, operation: found.operation, code });
  }

  runDue(): void {
    const table = this.#table;
    if (table.count === 0) return;
    const timeMs = this.#context.markets.deadlineTimeMs();
    const dueWord = this.#context.api.tables.announcements.value.offsets.dueMs / 4;
    let left = BLOCK_ENACTMENTS_MAX;
    let isBlocked = false;
    for (const announcement of this.#numbersWhere(
      (slot) => table.word(slot, dueWord) + 2 ** 32 * table.word(slot, dueWord + 1) <= timeMs,
    )) {
      // A change of signers ends the announcements behind it.
      const found = this.get(announcement);
      if (found === undefined) continue;
      if (!found.isApproved) this.drop(announcement, "expired");
      else if (this.#undoesHalt(announcement, found)) this.drop(announcement, "overtaken");
      // X501: those behind a waiting announcement may rely on it, so they wait too.
      else if (left > 0 && this.#mayWait(found) && (isBlocked || this.waitConditions.some((mustWait) => mustWait(found)))) isBlocked = true;
      else if (left-- > 0) this.enact(announcement, found);
    }
  }

  /** X501: the wait is bounded, since a price may never return. A halt of the chain does not use it up. */
  #mayWait({ dueMs }: Announcement): boolean {
    const { changes, block, markets, parameters } = this.#context;
    const waitMs = Math.min(WAIT_MS_MAX, parameters.delayMs);
    return changes.announcementsWaitForPrices && block.timeMs < Math.max(dueMs, markets.resumesAtMs()) + waitMs;
  }

  /** The markets halt by themselves too (X47), so this is found out when the announcement is due. */
  #undoesHalt(announcement: number, found: Announced): boolean {
    const market = marketSetBy(found);
    return this.#isHalted(market) && announcement < (this.#context.tables.halts.get({ market })?.since ?? Number.POSITIVE_INFINITY);
  }

  #isHalted(market: number): boolean {
    return market !== 0 && this.#context.markets.market(market)?.state === "cancelsOnly";
  }

  /** In ascending order. It reads single words, because an entry has nine records. */
  #numbersWhere(isMeant: (slot: number) => boolean): readonly number[] {
    const numbers: number[] = [];
    const key = new Uint32Array(1);
    for (let slot = this.#table.next(0); slot !== 0; slot = this.#table.next(slot)) {
      if (!isMeant(slot)) continue;
      this.#table.readKey(slot, key, 0);
      numbers.push(key[0] as number);
    }
    return numbers;
  }
}

/** The payload of an operation on markets as 16 words. */
const slotWordsOf = ({ payload }: Announced): Uint32Array => new Uint32Array(Uint8Array.from(payload).buffer);

/** The market that a `marketSet` names; 0 for any other announcement. */
export const marketSetBy = (announced: Announced): number =>
  isVenueSlot(announced) && announced.operation === MARKET_OPERATION_KINDS.marketSet ? (slotWordsOf(announced)[1] as number) : 0;
