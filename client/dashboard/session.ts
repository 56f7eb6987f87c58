/** Who trades on this page, and with which keys. The trading components know only this interface. The dashboard implements it with a
 *  seed in memory, and the customers' site with a wallet or a passkey and two agents. */

import { createContext } from "preact";
import { useContext } from "preact/hooks";
import { assert } from "../../types/assert.ts";
import type { AccountId } from "../../types/ids.ts";
import type { SigningKey } from "./proof/signing_key.ts";
import type { Store } from "./store.ts";

/** Spot orders use subaccount 0, and perpetuals subaccount 1. An agent serves only one of them (X10). */
export type Desk = "spot" | "margin";

/** The outcome of an action. */
export interface Done {
  readonly isDone: boolean;
  /** Shown to the user. */
  readonly text: string;
  /** The key that has signed has no rights or no money for fees. */
  readonly isKeyUnfit?: true;
}

/** Sends something with the key, usually as a task of the worker. It must not keep the key. */
export type Signed<Result extends Done> = (key: SigningKey) => Promise<Result>;

export interface Session {
  /** The owner of the funds; undefined while nobody is logged in. */
  readonly account: Store<AccountId | undefined>;
  /** Opens the login. `account` changes if it succeeds. */
  logIn(): void;
  /** For orders, triggers and cancels, which need no prompt. The key may be an agent's, which cannot move funds. If there is no key, as
   *  when the user declines the prompt that first names the agents, `send` is not called and the result says why. */
  trade<Result extends Done>(desk: Desk, send: Signed<Result>): Promise<Result | Done>;
  /** For what only the owner may sign, such as moving funds. It asks the user once, however many transactions `send` makes. `purpose`
   *  is shown meanwhile, as in "Move 500 USDC to perpetuals". */
  asOwner<Result extends Done>(purpose: string, send: Signed<Result>): Promise<Result | Done>;
}

export const SessionContext = createContext<Session | undefined>(undefined);

export function useSession(): Session {
  const session = useContext(SessionContext);
  assert(session !== undefined, "trading components are rendered inside a SessionContext");
  return session;
}

/** For a task that has ended without a result, so that nobody knows whether it has sent something. `check` is where the user can find out. */
export const interrupted = ({ text }: Pick<Done, "text">, check = "your orders and balances"): Done => ({
  isDone: false,
  text: `This was interrupted (${text}). Check ${check} before you try again.`,
});
