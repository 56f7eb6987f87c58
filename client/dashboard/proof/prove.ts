/** Has what a node says checked in this browser, and orders signed. The thread for that is started when it is first needed. */

import { useEffect, useState } from "preact/hooks";
import { after, whileSeen } from "../attention.ts";
import type { Act, Asked, Checked, Done, Question, Told } from "./questions.ts";

const waiting = new Map<number, (answer: Told["answer"]) => void>();
let worker: Worker | undefined;
let asked = 0;

function start(): Worker {
  const made = new Worker(new URL("./worker.ts", import.meta.url), { type: "module" });
  made.onmessage = ({ data }: MessageEvent<Told>) => {
    waiting.get(data.id)?.(data.answer);
    waiting.delete(data.id);
  };
  return made;
}

function send(path: string, message: Question | Act): Promise<Told["answer"]> {
  worker ??= start();
  const id = asked++;
  // Relative paths count from the page, and the thread's file stands elsewhere.
  worker.postMessage({ id, path: new URL(path, document.baseURI).href, message } satisfies Asked);
  return new Promise((resolve) => waiting.set(id, resolve));
}

export const prove = <Type extends Question["type"]>(path: string, question: Question & { readonly type: Type }): Promise<Checked<Type>> =>
  send(path, question) as Promise<Checked<Type>>;

export const act = (path: string, what: Act): Promise<Done> => send(path, what) as Promise<Done>;

const AGAIN_MS = 1_000;
/** Why there is no proof now, and may be one soon. */
const PASSING: ReadonlySet<string> = new Set(["unanswered", "notCertified", "notFinal", "stale"]);

/** Undefined while it is first checked; checked anew whenever `key` changes, until there is a verdict, and every `everyMs` where that is given. */
export function useProof<Type extends Question["type"]>(
  path: string,
  question: Extract<Question, { readonly type: Type }> | undefined,
  key: string,
  everyMs?: number,
): Checked<Type> | undefined {
  const [checked, setChecked] = useState<{ readonly key: string; readonly value: Checked<Type> } | undefined>(undefined);
  useEffect(() => {
    if (question === undefined) return undefined;
    let isWanted = true;
    let callOff: (() => void) | undefined;
    const check = async (): Promise<void> => {
      const value = await prove<Type>(path, question);
      if (!isWanted) return;
      setChecked({ key, value });
      const againMs = !value.ok && PASSING.has(value.reason) ? AGAIN_MS : everyMs;
      if (againMs !== undefined) callOff = after(whileSeen(againMs), () => void check());
    };
    void check();
    return () => {
      isWanted = false;
      callOff?.();
    };
  }, [path, key]);
  return checked?.key === key ? checked.value : undefined;
}
