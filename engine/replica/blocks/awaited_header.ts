/** A requested header is work (MK31, CL32). A header names only a proven height (SP14), so an empty block is of use only after the commit
 *  votes were checked. A chain with other work checks nothing for it: its next blocks prove the height anyway. */

import { armTimer, type Context } from "../context.ts";

/** Call it when there is no other work. The check gets a step of its own, so that the block's results leave first. */
export function isHeaderDue(context: Context): boolean {
  const { work, execution, checkedForHeader } = context.blocks;
  const { awaitedHeight } = work;
  if (awaitedHeight === undefined) return false;
  const isUnproven = awaitedHeight > execution.proven.height && awaitedHeight <= execution.final.height;
  // After wrong signatures only a further block proves the height.
  if (!isUnproven || checkedForHeader === execution.final.height) return true;
  armTimer(context, "header", 0);
  return false;
}

export function proveForHeader(context: Context): void {
  const { height } = context.blocks.execution.final;
  context.blocks.checkedForHeader = height;
  context.feed({ type: "prove", height });
}
