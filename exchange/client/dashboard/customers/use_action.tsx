/** The state of a button's action: it runs once at a time, and its outcome is announced. */

import { useRef, useState } from "preact/hooks";
import type { Done } from "../../../../client/dashboard/session.ts";
import { useFresh } from "../../../../client/dashboard/use_fresh.ts";
import { messageOf } from "./login_error.ts";

/** With `expires`, a success is shown only for a while, because the page goes on to show what follows from it. */
export function useAction({ expires = false } = {}) {
  const [state, setState] = useState<Done | "running" | undefined>(undefined);
  const isRunning = useRef(false);
  async function start(action: () => Promise<Done>): Promise<void> {
    if (isRunning.current) return;
    isRunning.current = true;
    setState("running");
    setState(await action().catch((error: unknown) => ({ isDone: false, text: messageOf(error) })));
    isRunning.current = false;
  }
  const done = typeof state === "object" ? state : undefined;
  const isShown = useFresh(done) || !expires || !done?.isDone;
  const outcome = (
    <p role="status" class={done?.isDone === false ? "outcome failed" : "outcome"}>
      {isShown && done?.text}
    </p>
  );
  return { isBusy: state === "running", outcome, run: (action: () => Promise<Done>): void => void start(action) };
}
