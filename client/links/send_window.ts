/** OL10: how many transactions of one lane a link has at its node, and those that wait their turn. When the node is busy, the window
 *  shrinks to what it has admitted. It grows again by an eighth with each round of results. */

const WINDOW_MIN = 8;
const GROWTH = 1 / 8;

export class SendWindow<Item extends { readonly isSettled: boolean }> {
  /** Those that the node has refused as busy go first, so that the order of nonces is kept. */
  readonly #refused: Item[] = [];
  readonly #fresh: Item[] = [];
  #sentCount = 0;
  #size = Number.POSITIVE_INFINITY;
  #heldUntilMs = 0;

  add(item: Item): void {
    this.#fresh.push(item);
  }

  /** The next item, if it may be sent now. It then counts as sent. */
  take(nowMs: number): Item | undefined {
    if (this.#sentCount >= this.#size || nowMs < this.#heldUntilMs) return undefined;
    for (;;) {
      const item = this.#refused.shift() ?? this.#fresh.shift();
      if (item?.isSettled === true) continue;
      if (item !== undefined) this.#sentCount += 1;
      return item;
    }
  }

  noteAnswered(): void {
    this.#sentCount -= 1;
    this.#size += GROWTH;
  }

  noteBusy(item: Item, { untilMs }: { readonly untilMs: number }): void {
    this.#sentCount -= 1;
    this.#size = Math.max(WINDOW_MIN, Math.min(this.#size, this.#sentCount));
    this.#heldUntilMs = Math.max(this.#heldUntilMs, untilMs);
    this.#refused.push(item);
  }

  /** Forgets all that waits. */
  clear(): void {
    this.#fresh.length = 0;
    this.#refused.length = 0;
  }

  /** Forgets settled items, which a window that stays closed would keep. */
  prune(): void {
    for (const items of [this.#refused, this.#fresh]) while (items[0]?.isSettled === true) items.shift();
  }
}
