/** The wait for a wallet or a passkey. There is one at a time, and the customer can cancel it, since a wallet may never answer. */

import { createStore } from "../store.ts";
import { LoginError, messageOf } from "./login_error.ts";

export interface Prompt {
  /** What the answer will be used for. */
  readonly purpose: string;
  /** What the customer must do. */
  readonly text: string;
  readonly cancel: () => void;
}

type Work<Value> = (signal: AbortSignal, say: (text: string) => void) => Promise<Value>;

export function createPrompts() {
  const prompt = createStore<Prompt | undefined>(undefined);

  /** An answer that comes after a cancel is dropped. */
  async function ask<Value>({ purpose, text }: Omit<Prompt, "cancel">, work: Work<Value>): Promise<Value | LoginError> {
    if (prompt.value !== undefined) return new LoginError("Answer the open request first.");
    const ending = new AbortController();
    const cancelled = new Promise<LoginError>((resolve) => {
      ending.signal.onabort = () => resolve(new LoginError("You cancelled it."));
    });
    const say = (now: string): void => {
      if (!ending.signal.aborted) prompt.set({ purpose, text: now, cancel: () => ending.abort() });
    };
    say(text);
    try {
      return await Promise.race([cancelled, work(ending.signal, say)]);
    } catch (error) {
      return error instanceof LoginError ? error : new LoginError(`Failed: ${messageOf(error)}`);
    } finally {
      prompt.set(undefined);
    }
  }

  return { prompt, ask };
}
