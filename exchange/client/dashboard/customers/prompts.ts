/** The wait for a wallet, a passkey or a recovery key. There is one at a time, and the customer can cancel it, since a wallet may
 *  never answer. */

import { createStore } from "../../../../client/dashboard/store.ts";
import { LoginError, messageOf } from "./login_error.ts";

export interface Prompt {
  /** What the answer will be used for. */
  readonly purpose: string;
  /** What the customer must do. */
  readonly text: string;
  readonly cancel: () => void;
  /** Set while the customer is asked for a recovery key. */
  readonly onKey?: ((text: string) => void) | undefined;
}

export interface Asking {
  readonly signal: AbortSignal;
  /** Says what the customer is asked for now. */
  readonly say: (text: string) => void;
  /** Resolves with what the customer enters as a recovery key. */
  readonly readKey: () => Promise<string>;
}

type Work<Value> = (asking: Asking) => Promise<Value>;

export function createPrompts() {
  const prompt = createStore<Prompt | undefined>(undefined);

  /** An answer that comes after a cancel is dropped. */
  async function ask<Value>({ purpose, text }: Omit<Prompt, "cancel">, work: Work<Value>): Promise<Value | LoginError> {
    if (prompt.value !== undefined) return new LoginError("Answer the open request first.");
    const ending = new AbortController();
    const cancelled = new Promise<LoginError>((resolve) => {
      ending.signal.onabort = () => resolve(new LoginError("You cancelled it."));
    });
    const say = (now: string, onKey?: Prompt["onKey"]): void => {
      if (!ending.signal.aborted) prompt.set({ purpose, text: now, onKey, cancel: () => ending.abort() });
    };
    const readKey = (): Promise<string> =>
      new Promise<string>((resolve) => say("Enter the key that this site gave you, and never your wallet's.", resolve)).finally(() =>
        say("Checking the key…"),
      );
    say(text);
    try {
      return await Promise.race([cancelled, work({ signal: ending.signal, say, readKey })]);
    } catch (error) {
      return error instanceof LoginError ? error : new LoginError(`Failed: ${messageOf(error)}`);
    } finally {
      prompt.set(undefined);
    }
  }

  return { prompt, ask };
}
