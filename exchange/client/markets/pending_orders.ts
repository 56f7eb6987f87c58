/** CL21: the money that a client's spot orders will take, until a state that it reads includes them. It makes no request. */

export interface Hold {
  readonly subaccount: number;
  readonly asset: number;
  readonly shard: number;
  /** In grains: what the order takes of the subaccount's free money, and what it deposits. */
  readonly taken: number;
  readonly deposited: number;
  /** It opens the subaccount. */
  readonly opens: boolean;
}

interface Entry extends Hold {
  /** Counts the holds. */
  readonly number: number;
  readonly ended: PromiseWithResolvers<void>;
  /** A state of this height includes the order, or no later one will. */
  height: number;
  /** Nothing is known: it has no result, or a node may not have told it. */
  isInDoubt: boolean;
  isEnded: boolean;
}

/** What one read before an order may lack. */
export interface Unseen {
  /** The state may lack these. */
  readonly possible: readonly Hold[];
  /** It does lack these: they began after the read, or ran in a later block. */
  readonly certain: readonly Hold[];
  /** Resolves when the order that is opening the subaccount has ended. */
  readonly opening: Promise<void> | undefined;
}

export class PendingOrders {
  readonly #entries = new Set<Entry>();
  /** The reads that are under way, the oldest first, with the highest state that was read before each. */
  readonly #reads = new Set<{ readonly height: number }>();
  #height = 0;
  #count = 0;

  /** Calls `plan` with the state that `read` gives. `plan` must add its hold before it awaits anything. */
  async withState<State extends { readonly height: number }, Planned>(
    read: () => Promise<State>,
    plan: (state: State, unseenIn: (subaccount: number) => Unseen) => Planned,
  ): Promise<Planned> {
    const [own, countBefore] = [{ height: this.#height }, this.#count];
    const wasOpening = new Set([...this.#entries].filter(({ opens, isEnded }) => opens && !isEnded));
    this.#reads.add(own);
    try {
      const state = await read();
      this.#height = Math.max(this.#height, state.height);
      return plan(state, (subaccount) => {
        const possible = [...this.#entries].filter(({ height }) => height > state.height);
        const isOpening = (each: Entry): boolean =>
          each.opens && each.subaccount === subaccount && (each.number > countBefore || wasOpening.has(each));
        return {
          possible,
          certain: possible.filter(({ number, isInDoubt }) => number > countBefore || !isInDoubt),
          opening: possible.find(isOpening)?.ended.promise,
        };
      });
    } finally {
      this.#reads.delete(own);
      const [{ height } = { height: this.#height }] = this.#reads;
      for (const entry of this.#entries) if (entry.height <= height) this.#entries.delete(entry);
    }
  }

  /** Returns what ends the hold. Call that with the order's block, with the last block in which it may still run, or with nothing if it
   *  took no money. */
  add(hold: Hold): (end?: { readonly height: number; readonly isInDoubt: boolean }) => void {
    const ended = Promise.withResolvers<void>();
    const entry: Entry = { ...hold, number: ++this.#count, ended, height: Number.POSITIVE_INFINITY, isInDoubt: true, isEnded: false };
    this.#entries.add(entry);
    return (end) => {
      Object.assign(entry, end, { isEnded: true });
      if (end === undefined) this.#entries.delete(entry);
      ended.resolve();
    };
  }
}
