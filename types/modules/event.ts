/** What executing a block reports about declared modules: their events, and their failures for the node's log. */

import type { TransactionHash } from "../ids.ts";

/** MK13. The payload is laid out as the module's declaration says. Later versions of a module keep the numbers of its events. */
export interface ModuleEvent {
  readonly module: number;
  /** The version of the module that emitted it. */
  readonly version: number;
  /** The position of the event in the declaration. */
  readonly event: number;
  /** Undefined if a hook emitted it. */
  readonly transaction: TransactionHash | undefined;
  readonly payload: Uint8Array;
  /** MK26: bytes for the module's node part. No root covers them. */
  readonly attachment?: Uint8Array;
}

/** MK8: a handler or hook threw, or a hook was rolled back. It is no part of the state, and differs between runtimes. */
export interface ModuleFailure {
  readonly module: string;
  /** The name of the operation or hook. */
  readonly handler: string;
  readonly transaction: TransactionHash | undefined;
  /** What went wrong, with the stack if there is one. */
  readonly message: string;
  /** Set if nothing threw: the part that was aborted, and the name of its result code. */
  readonly abort?: { readonly part: "hook" | "callback" | "step"; readonly result: string };
  /** Set if the kernel dropped an upgrade plan. Without `error`, the failure before this one is the cause (UP14). */
  readonly droppedPlan?: { readonly error?: string };
}
