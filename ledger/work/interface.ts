/** What a module sees of the work meter. */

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
}

/** For code that runs outside a handler, and so cannot be aborted. */
export interface LegacyWork extends Pick<Work, "canStep"> {
  /** Counts the work, for the running transaction or else for the module's hooks. Returns false once the transaction has exceeded its
   *  allowance: an operation that has changed nothing yet then returns `workExceeded`. */
  charge(work: number): boolean;
  /** Like `charge`, but counts nothing if the allowance does not cover the work. For work that is then left undone. */
  take(work: number): boolean;
}
