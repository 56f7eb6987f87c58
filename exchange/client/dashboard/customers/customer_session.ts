/** The session of the customers' site. Agents sign orders. The seed is derived with one prompt whenever the owner must sign, and is
 *  dropped afterwards (LG4). All tabs share one login. */

import { after, whileSeen } from "../../../../client/dashboard/attention.ts";
import type { Done, Session, Signed } from "../../../../client/dashboard/session.ts";
import { createStore, type Store } from "../../../../client/dashboard/store.ts";
import { watchAccounts } from "../../../../client/dashboard/watch_account.ts";
import type { VenueJson } from "../../venue_site.ts";
import type { Moved } from "./account_tasks.ts";
import type { Renewal } from "./agent_tasks.ts";
import { chainTasksOf } from "./chain_tasks.ts";
import type { Connection } from "./connection.ts";
import { LoginError, messageOf } from "./login_error.ts";
import { type Asking, createPrompts, type Prompt } from "./prompts.ts";
import { checkLogin, firstSecret, type LoginChoice, nextSecret, type Prompting, type Secret, seedAgain } from "./secrets.ts";
import { createAgents, shareLogin } from "./shared_login.ts";
import type { Login } from "./stored_login.ts";

export interface CustomerSession extends Session {
  readonly login: Store<Login | undefined>;
  readonly isLoginOpen: Store<boolean>;
  readonly prompt: Store<Prompt | undefined>;
  /** LG5: a login that has ended while its agents may still have rights. */
  readonly unfinishedLogout: Store<Login | undefined>;
  logInWith(choice: LoginChoice): Promise<Done>;
  /** Names or renews the agents, with one prompt. */
  enableTrading(): Promise<Done>;
  /** LG10: brings cold money back, with one prompt. */
  revive(): Promise<Done>;
  /** `asOwner` without renewing the agents afterwards. */
  withSeed<Result extends Done>(purpose: string, use: (seed: string) => Promise<Result>): Promise<Result | Done>;
  note(fields: Partial<Pick<Login, "mustSaveSeed" | "payer">>): Promise<void>;
  /** LG9: throws LoginError unless the login's key still signs for its account. */
  check(of: Login): Promise<void>;
  logOut(): Promise<void>;
  /** LG5: ends the rights of all agents with one prompt, and logs out. */
  endAllSessions(of: Login): Promise<Done>;
  /** LG9: obtains a new key from the customer. It sends nothing. */
  chooseKey(of: Login, choice: LoginChoice): Promise<Secret | LoginError>;
  /** LG9: one prompt for the present key. */
  moveTo(next: Secret, how?: { readonly force: boolean }): Promise<Moved>;
}

/** What a module sends while the owner's seed is at hand: at each renewal of the agents, and after a move to a new key. */
export type OwnerUpkeep = (
  given: Readonly<{ venue: VenueJson; node: string; login: Login; seed: string; hasMoved: boolean }>,
) => Promise<Done>;

const CHECK_EVERY_MS = 15_000;
/** A prompt for another purpose also renews agents that end within this time. */
const RENEWAL_AHEAD_MS = 86_400_000;
/** An order must reach a block before its agent's rights end. */
const ORDER_AHEAD_MS = 60_000;

export const canTrade = (login: Login): boolean => login.tillMs > Date.now() + ORDER_AHEAD_MS;

/** One tab at a time changes the agents, and other transactions wait for it. */
const inTurn = <Result>(work: () => Promise<Result>): Promise<Result> => navigator.locks.request("agents", work);
const settled = (): Promise<void> => inTurn(async () => undefined);

/** While a login has agents, runs `check` after its account or theirs has changed. */
function watchLogin(login: Store<Login | undefined>, check: (own: Login) => Promise<boolean>): void {
  let end: (() => void) | undefined;
  function start(): void {
    const own = login.value;
    end?.();
    if (own === undefined || own.tillMs === 0) return;
    end = watchAccounts([own.account, ...own.agents.map(({ id }) => id)], () => check(own), CHECK_EVERY_MS);
  }
  login.follow(() => {
    end?.();
    // The page's node may not have executed a renewal yet.
    end = after(whileSeen(CHECK_EVERY_MS), start);
  });
  start();
}

export async function openSession(venue: VenueJson, connection: Store<Connection>, upkeep: OwnerUpkeep): Promise<CustomerSession> {
  const { login, account, change, amend } = await shareLogin(venue);
  const { prompt, ask } = createPrompts();
  const chain = chainTasksOf(venue, connection);
  const isLoginOpen = createStore(false);
  const unfinishedLogout = createStore<Login | undefined>(undefined);
  const promptingOf = (asking: Asking): Prompting => ({ ...asking, venue, isKnown: chain.isKnown, accountOfKey: chain.accountOfKey });
  const retire = ({ account: owner, agents }: Login) => inTurn(() => chain.send({ type: "retireAgents", owner, agents }));

  const renew = (own: Login, seed: string): Promise<Done> =>
    inTurn(async () => {
      await chain.revive(seed);
      const result: Renewal = await chain.send<Renewal>({ type: "renewAgents", owner: own.account, agents: own.agents, seed });
      if (result.tillMs !== undefined) await amend(own, { tillMs: result.tillMs });
      if (result.isDone) await upkeep({ venue, node: await chain.node(), login: own, seed, hasMoved: false });
      return result;
    });

  async function withLogin<Result extends Done>(purpose: string, use: (own: Login, seed: string) => Promise<Result>, own = login.value) {
    if (own === undefined) return { isDone: false, text: "Log in first." };
    const text = own.method.type === "wallet" ? `Sign the login text in ${own.method.name}.` : "Confirm with your passkey.";
    const seed = await ask({ purpose, text }, (asking) => seedAgain(own, promptingOf(asking)));
    return seed instanceof LoginError ? { isDone: false, text: seed.message } : use(own, seed);
  }

  const asOwner = <Result extends Done>(purpose: string, send: Signed<Result>) =>
    withLogin(purpose, async (own, seed) => {
      await inTurn(() => chain.revive(seed));
      const result = await send({ type: "seed", seed });
      if ((login.value ?? own).tillMs < Date.now() + RENEWAL_AHEAD_MS) void renew(own, seed);
      return result;
    });

  async function logInWith(choice: LoginChoice): Promise<Done> {
    const made = await ask({ purpose: "Log in", text: "" }, async (asking) => ({
      agents: await createAgents(venue),
      ...(await firstSecret(choice, promptingOf(asking))),
    }));
    if (made instanceof LoginError) return { isDone: false, text: made.message };
    const { seed, ...fields } = made;
    const own = { ...fields, tillMs: 0 };
    try {
      await change((stored) => stored ?? own);
    } catch (error) {
      return { isDone: false, text: `This browser does not let the site store its keys: ${messageOf(error)}` };
    }
    isLoginOpen.set(false);
    // LG5. It sends nothing for an account without money, whose agents are named at its next prompt.
    if (login.value?.account === own.account) void renew(login.value, seed);
    return { isDone: true, text: "" };
  }

  async function endAll(own: Login, seed: string): Promise<Done> {
    const done = await inTurn(() => chain.send({ type: "endAgents", seed }));
    if (!done.isDone) return done;
    unfinishedLogout.set(undefined);
    await change((stored) => (stored?.account === own.account ? undefined : stored));
    void retire(own);
    return done;
  }

  const moveTo = ({ seed: to, ...fields }: Secret, { force = false } = {}): Promise<Moved> =>
    withLogin("Confirm the move with your present login", async (own, seed) => {
      // Whoever has the old key may have the old agents too.
      const next = { ...fields, agents: await createAgents(venue), tillMs: 0 };
      const done = await inTurn(() => chain.send({ type: "changeKey", seed, to, force }));
      if (!done.isDone) return done;
      await change(() => next);
      const { isDone, text } = await upkeep({ venue, node: await chain.node(), login: next, seed: to, hasMoved: true });
      void retire(own);
      void renew(next, to);
      return { isDone, text: `${done.text} ${text}` };
    });

  watchLogin(login, async (own) => {
    const areFit = await chain.read<boolean>({ type: "checkAgents", owner: own.account, agents: own.agents });
    if (areFit === false && own.tillMs === login.value?.tillMs) await amend(own, { tillMs: 0 });
    return typeof areFit === "boolean";
  });
  return {
    account,
    login,
    isLoginOpen,
    prompt,
    unfinishedLogout,
    logInWith,
    asOwner,
    moveTo,
    logIn: () => isLoginOpen.set(true),
    enableTrading: () => withLogin("Enable trading", renew),
    revive: () => withLogin("Bring your money back", (_, seed) => inTurn(() => chain.revive(seed))),
    withSeed: (purpose, use) => withLogin(purpose, (_, seed) => chain.revive(seed).then(() => use(seed))),
    note: async (fields) => login.value && amend(login.value, fields),
    check: (of) => checkLogin(of, chain),
    endAllSessions: (of) => withLogin("End all sessions", endAll, of),
    chooseKey: (of, choice) =>
      ask({ purpose: "Make the new key", text: "" }, (asking) => nextSecret(choice, of.account, promptingOf(asking))),
    async trade(desk, send) {
      if (login.value !== undefined && !canTrade(login.value)) await settled();
      const own = login.value;
      const agent = own?.agents.find((each) => each.desk === desk);
      // The owner signs this order, so that a position can be closed even if the agents cannot be renewed.
      if (own === undefined || agent === undefined || !canTrade(own)) return asOwner("Send this order, and enable trading", send);
      const done = await send({ type: "agent", id: agent.id, key: agent.key, owner: own.account });
      // LG5: the next order then prompts, and renews the agents.
      if (done.isKeyUnfit) await amend(own, { tillMs: 0 });
      return done;
    },
    async logOut() {
      const own = login.value;
      // LG5: the stored keys go first, also if no node responds.
      await change(() => undefined);
      if (own !== undefined && !(await retire(own)).isDone) unfinishedLogout.set({ ...own, agents: [] });
    },
  };
}
