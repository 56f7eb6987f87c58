/** What a module sees of the work meter. */

/** GW13: the budget of the whole block. It is beside the allowance and `hookWork`, and no price depends on it. All amounts must follow
 *  from the state alone. */
export interface BlockShare {
  /** What hooks may still use. */
  readonly left: number;
  /** GW14: call it in a hook, before a pass that cannot be split. Returns false, and counts nothing, if the pass has to wait. */
  take(work: number): boolean;
  /** The same for a pass that the module makes progress without. No block lets it overdraw. */
  takeIfFits(work: number): boolean;
  /** Counts work that cannot wait. In a transaction it leaves less for the later ones. */
  count(work: number): void;
  /** Returns what was taken or counted beforehand and not used. */
  release(work: number): void;
}

/** For a model, and for code that runs without a ledger. */
export const UNBOUNDED_BLOCK: BlockShare = {
  left: Number.POSITIVE_INFINITY,
  take: () => true,
  takeIfFits: () => true,
  count() {},
  release() {},
};

/** A unit of work is about 1 µs. Before revision 1, charges have no effect and every step may start. */
export interface Work {
  /** What the running handler or hook may still do. A loop in a hook stops before it is spent. */
  readonly left: number;
  /** GW9: false once the module's hooks have spent their `hookWork` in this block. Always true in a transaction. */
  readonly canStep: boolean;
  /** GW4: call it before a loop or a hash. It ends the handler with `workExceeded` if too little is left. The amount must follow from the
   *  state and the arguments alone. */
  charge(work: number): void;
  /** Counts work that is done or cannot be refused, such as the reloads after a rollback. It never ends the handler, so an undo action may
   *  call it. */
  chargeAfter(work: number): void;
  readonly block: BlockShare;
}

/** For code that runs outside a handler, and so cannot be aborted. */
export interface LegacyWork extends Pick<Work, "canStep" | "block"> {
  /** Counts the work, for the running transaction or else for the module's hooks. Returns false once the transaction has exceeded its
   *  allowance: an operation that has changed nothing yet then returns `workExceeded`. */
  charge(work: number): boolean;
  /** Like `charge`, but counts nothing if the allowance does not cover the work. For work that is then left undone. */
  take(work: number): boolean;
}
