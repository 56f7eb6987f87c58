/** The state of a form's actions, and the line that reports the latest. */

import { useRef, useState } from "preact/hooks";
import type { Done } from "../../../../client/dashboard/session.ts";
import { useFresh } from "../../../../client/dashboard/use_fresh.ts";
import { capitalized } from "../../../../client/dashboard/words.ts";
import { InputError } from "../../../../client/units.ts";

export interface Activity<Result extends Done = Done> {
  readonly isBusy: boolean;
  readonly done: Result | Done | undefined;
  /** Shows `doing` until the work ends. Does nothing while work with the same text runs, so a double click sends once. An InputError
   *  becomes the result. */
  run(doing: string, work: () => Promise<Result | Done>): void;
}

export function useActivity<Result extends Done = Done>(): Activity<Result> {
  const [done, setDone] = useState<Result | Done | undefined>(undefined);
  const running = useRef(new Set<string>()).current;
  async function run(doing: string, work: () => Promise<Result | Done>): Promise<void> {
    // Buttons are not disabled meanwhile, because that would take the keyboard's focus away.
    if (running.has(doing)) return;
    running.add(doing);
    setDone({ isDone: true, text: doing });
    try {
      setDone(await work());
    } catch (error) {
      setDone({ isDone: false, text: `${capitalized(error instanceof Error ? error.message : String(error))}.` });
      if (!(error instanceof InputError)) throw error;
    } finally {
      running.delete(doing);
    }
  }
  return { done, isBusy: running.size > 0, run: (doing, work) => void run(doing, work) };
}

/** A success expires. A failure stays until the next action, and work under way, whose text ends with "…", until its result. */
export function Status({ done }: { readonly done: Done | undefined }) {
  const isShown = useFresh(done) || !done?.isDone || done.text.endsWith("…");
  return (
    <p role="status" class={done?.isDone === false ? "failed" : ""}>
      {isShown && done?.text}
    </p>
  );
}

export function fieldsOf(event: SubmitEvent): (name: string) => string {
  event.preventDefault();
  const form = new FormData(event.currentTarget as HTMLFormElement, event.submitter);
  return (name) => String(form.get(name) ?? "").trim();
}
