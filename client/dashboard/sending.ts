/** LG16: decides whether the page may send. Whatever knows that the page is not live holds it, and every transaction leaves through
 *  `sendTask`. A transaction that was signed during a halt would run when the halt ends, at prices that its sender has never seen. */

import { useLayoutEffect } from "preact/hooks";
import { runTask } from "./proof/prove.ts";
import type { Task } from "./proof/questions.ts";
import { type Done, interrupted } from "./session.ts";
import { createStore, useStore } from "./store.ts";

export const SENDING_IS_OFF = "This is off until the page is live again.";
const NOT_SENT: Done = { isDone: false, text: "Nothing was sent, since the page was not live." };

const holdCount = createStore(0);

/** Keeps the whole page from sending while `trouble` is defined and the component is mounted. */
export function useHold(trouble: string | undefined): void {
  const isHeld = trouble !== undefined;
  useLayoutEffect(() => {
    if (!isHeld) return undefined;
    holdCount.set(holdCount.value + 1);
    return () => holdCount.set(holdCount.value - 1);
  }, [isHeld]);
}

/** For the look of a control. */
export const useMaySend = (): boolean => useStore(holdCount) === 0;

/** Undefined if the page may send now. An action that begins with a prompt asks this first, so that nobody signs in vain. */
export const refusalToSend = (): Done | undefined => (holdCount.value === 0 ? undefined : NOT_SENT);

/** Runs a task that sends something. One that `mayRunLate` is sent also while the page is not live: it neither trades nor moves money,
 *  and a user who cancels an order or ends a thief's session needs it in the first block after a halt. */
export async function sendTask<Result extends Done>(
  node: string,
  task: Task,
  { mayRunLate = false, check }: { readonly mayRunLate?: boolean | undefined; readonly check?: string } = {},
): Promise<Result | Done> {
  const refusal = mayRunLate ? undefined : refusalToSend();
  if (refusal !== undefined) return refusal;
  const result = await runTask<Result>(node, task);
  return "isDone" in result ? result : interrupted(result, check);
}
