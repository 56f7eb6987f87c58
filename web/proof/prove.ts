/** Has what a node says checked in this browser, and orders signed. The thread for that is started when it is first needed. */

import { useEffect, useState } from "preact/hooks";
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

export const prove = <Type extends Question["type"]>(
  path: string,
  question: Extract<Question, { readonly type: Type }>,
): Promise<Checked<Type>> => send(path, question) as Promise<Checked<Type>>;

export const act = (path: string, what: Act): Promise<Done> => send(path, what) as Promise<Done>;

/** Undefined while it is being checked; checked anew whenever `key` changes. */
export function useProof<Type extends Question["type"]>(
  path: string,
  question: Extract<Question, { readonly type: Type }> | undefined,
  key: string,
): Checked<Type> | undefined {
  const [checked, setChecked] = useState<{ readonly key: string; readonly value: Checked<Type> } | undefined>(undefined);
  useEffect(() => {
    let isWanted = question !== undefined;
    if (question !== undefined) void prove(path, question).then((value) => isWanted && setChecked({ key, value }));
    return () => {
      isWanted = false;
    };
  }, [path, key]);
  return checked?.key === key ? checked.value : undefined;
}
