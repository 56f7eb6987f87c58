/** Registered assets: number → issuer and decimals. Few and rarely changed; a Map of numbers finds their slots. A closed asset leaves a record of
 *  zeroes, and the lowest of those is taken first (L24). */

import type { GenesisAsset } from "../../types/genesis.ts";
import { TABLE_DEPTHS } from "../limits.ts";
import type { HashBatch } from "../tables/hash_batch.ts";
import { ASSET, ID_WORDS, idText, RECORD_WORDS } from "../tables/record_layout.ts";
import { RecordTable, recordOffset } from "../tables/record_table.ts";
import type { Undoable, UndoLog } from "../tables/undo_log.ts";
import { copyWords } from "./amounts.ts";
import { ExpiryQueue } from "./expiry_queue.ts";

const ACTION_APPENDED = 1;
const ACTION_TAKEN = 2;
const ACTION_ADDED = 3;
const ACTION_CLOSED = 4;

export class AssetStore implements Undoable {
  readonly table: RecordTable;
  readonly #slots = new Map<number, number>();
  readonly #undo: UndoLog;
  /** The slots of closed assets, lowest first. */
  readonly #free = new ExpiryQueue();

  constructor(options: { readonly batch: HashBatch; readonly undo: UndoLog }) {
    this.table = new RecordTable({ depth: TABLE_DEPTHS.assets, batch: options.batch, keepsBefore: false });
    this.#undo = options.undo;
  }

  has(asset: number): boolean {
    return this.#slots.has(asset);
  }

  /** Number of registered assets. */
  get count(): number {
    return this.#slots.size;
  }

  slotOf(asset: number): number {
    return this.#slots.get(asset) ?? 0;
  }

  /** The asset must be registered. */
  describe(asset: number): GenesisAsset {
    const slot = this.slotOf(asset);
    const issuer = idText<GenesisAsset["issuer"]>(this.table.words(slot), recordOffset(slot) + ASSET.issuer);
    return { asset, decimals: this.#field(slot, ASSET.decimals), issuer };
  }

  /** Up to `count` assets by ascending number, from the number `from` on. */
  list({ from, count }: { readonly from: number; readonly count: number }): readonly GenesisAsset[] {
    const numbers = Uint32Array.from(this.#slots.keys()).filter((asset) => asset >= from);
    return Array.from(numbers.sort().subarray(0, count), (asset) => this.describe(asset));
  }

  /** CS9: the issuer's account has moved. */
  setIssuerSlot(asset: number, issuerSlot: number): void {
    const slot = this.slotOf(asset);
    this.#undo.saveRecord(this.table, slot);
    this.table.prepare(slot)[recordOffset(slot) + ASSET.issuerSlot] = issuerSlot;
  }

  setIssuer(asset: number, issuer: Uint32Array, issuerSlot: number): void {
    this.setIssuerSlot(asset, issuerSlot);
    const slot = this.slotOf(asset);
    copyWords(this.table.prepare(slot), recordOffset(slot) + ASSET.issuer, issuer, 0, ID_WORDS);
  }

  add(options: { readonly asset: number; readonly decimals: number; readonly issuer: Uint32Array; readonly issuerSlot: number }): void {
    const slot = this.#takeSlot();
    const words = this.table.prepare(slot);
    const at = recordOffset(slot);
    copyWords(words, at + ASSET.issuer, options.issuer, 0, ID_WORDS);
    words[at + ASSET.asset] = options.asset;
    words[at + ASSET.decimals] = options.decimals;
    words[at + ASSET.issuerSlot] = options.issuerSlot;
    this.#slots.set(options.asset, slot);
    this.#undo.saveAction(this, ACTION_ADDED, slot);
  }

  close(asset: number): void {
    const slot = this.slotOf(asset);
    this.#slots.delete(asset);
    this.#free.insert(slot, 0);
    this.#undo.saveAction(this, ACTION_CLOSED, slot);
    this.#undo.saveRecord(this.table, slot);
    const at = recordOffset(slot);
    this.table.prepare(slot).fill(0, at, at + RECORD_WORDS);
  }

  undo(action: number, slot: number): void {
    if (action === ACTION_APPENDED) this.table.removeNewest();
    else if (action === ACTION_TAKEN) this.#free.insert(slot, 0);
    else if (action === ACTION_ADDED) this.#slots.delete(this.#field(slot, ASSET.asset));
    else {
      this.#free.remove(slot);
      this.#slots.set(this.#field(slot, ASSET.asset), slot);
    }
  }

  /** Rebuilds the index of a loaded table. Returns false if an asset number appears twice. */
  rebuild(): boolean {
    for (let slot = 1; slot < this.table.count; slot++) {
      if (this.#isFree(slot)) this.#free.insert(slot, 0);
      else this.#slots.set(this.#field(slot, ASSET.asset), slot);
    }
    return this.#slots.size + this.#free.count === this.table.count - 1;
  }

  #takeSlot(): number {
    const free = this.#free.due(0);
    if (free === 0) {
      const slot = this.table.append();
      this.#undo.saveAction(this, ACTION_APPENDED, slot);
      return slot;
    }
    this.#free.remove(free);
    this.#undo.saveAction(this, ACTION_TAKEN, free);
    this.#undo.saveRecord(this.table, free);
    return free;
  }

  /** No issuer has the zero id. */
  #isFree(slot: number): boolean {
    for (let word = 0; word < ID_WORDS; word++) if (this.#field(slot, ASSET.issuer + word) !== 0) return false;
    return true;
  }

  #field(slot: number, word: number): number {
    return this.table.words(slot)[recordOffset(slot) + word] as number;
  }
}
