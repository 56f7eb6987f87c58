/** Sends proofs to the worker that checks them. The worker starts when it is first needed. */

import { useEffect, useState } from "preact/hooks";
import { assert } from "../../../types/assert.ts";
import { after, whileSeen } from "../attention.ts";
import type { Checked, Question, Task, Trust, Unanswered, Verdict, WorkerRequest, WorkerResponse } from "./questions.ts";

const waiting = new Map<number, (result: unknown) => void>();
let createWorker: (() => Worker) | undefined;
let worker: Worker | undefined;
let trust: Trust | undefined;
let nextId = 0;

/** Without `trusted`, the worker trusts the first genesis that it sees. */
export function setWorkerFactory(factory: () => Worker, trusted?: Trust): void {
  createWorker = factory;
  trust = trusted;
}

function start(): Worker {
  assert(createWorker !== undefined, "the dashboard was started with a worker");
  const started = createWorker();
  started.onmessage = ({ data }: MessageEvent<WorkerResponse>) => {
    waiting.get(data.id)?.(data.result);
    waiting.delete(data.id);
  };
  return started;
}

/** Runs a task in the worker, against the node at `path`. */
export function runTask<Result>(path: string, task: Task): Promise<Result | Unanswered> {
  worker ??= start();
  const id = nextId++;
  // The worker's file has another base URL than the page.
  worker.postMessage({ id, path: new URL(path, document.baseURI).href, task, trust } satisfies WorkerRequest);
  return new Promise((resolve) => waiting.set(id, (result) => resolve(result as Result | Unanswered)));
}

export const prove = <Type extends Question["type"]>(path: string, question: Question & { readonly type: Type }): Promise<Checked<Type>> =>
  runTask<Checked<Type>>(path, question);

const AGAIN_MS = 1_000;
/** Reasons for a missing proof that are transient. */
const PASSING: ReadonlySet<string> = new Set(["unanswered", "notCertified", "notFinal", "stale", "behind", "changed"]);

/** `useVerdict` for the questions that every chain answers. */
export const useProof = <Type extends Question["type"]>(
  path: string,
  question: Extract<Question, { readonly type: Type }> | undefined,
  key: string,
  everyMs?: number,
): Checked<Type> | undefined => useVerdict(path, question, key, everyMs);

/** Undefined during the first check. Checks again when `key` changes, while the reason of a failure may pass, and every `everyMs` if given. */
export function useVerdict<Value>(path: string, question: Task | undefined, key: string, everyMs?: number): Verdict<Value> | undefined {
  const [checked, setChecked] = useState<{ readonly key: string; readonly value: Verdict<Value> } | undefined>(undefined);
  useEffect(() => {
    if (question === undefined) return undefined;
    let isWanted = true;
    let callOff: (() => void) | undefined;
    const check = async (): Promise<void> => {
      const value = await runTask<Verdict<Value>>(path, question);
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
