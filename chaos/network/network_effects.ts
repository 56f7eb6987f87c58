/** EF2: counts the messages that each network fault affects. Partitions, cuts and stalls are counted by link, so a message costs the same
 *  however many of them overlap, and counts for each. */

type Fate = "dropped" | "held";

export class NetworkEffects {
  readonly #byLink: Readonly<Record<Fate, Uint32Array>>;
  readonly #byFault = new Map<number, number>();
  /** For each fault that is under way, the messages on its links since it began. */
  readonly #watched = new Map<number, () => number>();

  constructor(nodes: number) {
    this.#byLink = { dropped: new Uint32Array(nodes * nodes), held: new Uint32Array(nodes * nodes) };
  }

  add(fault: number): void {
    this.#byFault.set(fault, (this.#byFault.get(fault) ?? 0) + 1);
  }

  addOnLink(fate: Fate, link: number): void {
    const counts = this.#byLink[fate];
    counts[link] = (counts[link] as number) + 1;
  }

  /** From now until `settle`, messages with this fate on these links count for the fault. */
  watch(fault: number, fate: Fate, links: readonly number[]): void {
    const total = (): number => links.reduce((sum, link) => sum + (this.#byLink[fate][link] as number), 0);
    const before = total();
    this.#watched.set(fault, () => total() - before);
  }

  settle(fault: number): void {
    this.#byFault.set(fault, this.of(fault));
    this.#watched.delete(fault);
  }

  of(fault: number): number {
    return (this.#byFault.get(fault) ?? 0) + (this.#watched.get(fault)?.() ?? 0);
  }
}
