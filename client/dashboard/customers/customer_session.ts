/** The session of the customers' site. Agents sign orders. The seed is derived with one prompt whenever the owner must sign, and is
 *  dropped afterwards (LG4). All tabs share one login. */

import { toHex } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";
import type { VenueJson } from "../../venue_site.ts";
import { after, whileSeen } from "../attention.ts";
import { prove, runTask } from "../proof/prove.ts";
import type { Desk, Done, Session, Signed } from "../session.ts";
import { createStore, type Store } from "../store.ts";
import type { AgentsTask, Renewal, RenewalTask } from "./agent_tasks.ts";
import { type Connection, chosenNode } from "./connection.ts";
import { LoginError, messageOf } from "./login_error.ts";
import { createPrompts, type Prompt } from "./prompts.ts";
import { firstSecret, type LoginChoice, seedAgain } from "./secrets.ts";
import { type Agent, changeLogin, type Login, readLogin } from "./stored_login.ts";

export interface CustomerSession extends Session {
  readonly login: Store<Login | undefined>;
  readonly isLoginOpen: Store<boolean>;
  readonly prompt: Store<Prompt | undefined>;
  logInWith(choice: LoginChoice): Promise<Done>;
  /** Names or renews the agents, with one prompt. */
  enableTrading(): Promise<Done>;
  /** `asOwner` without renewing the agents afterwards. */
  withSeed<Result extends Done>(purpose: string, use: (seed: string) => Promise<Result>): Promise<Result | Done>;
  noteSeedSaved(): Promise<void>;
  logOut(): Promise<void>;
}

const CHECK_EVERY_MS = 15_000;
/** A prompt for another purpose also renews agents that end within this time. */
const RENEWAL_AHEAD_MS = 86_400_000;
/** An order must reach a block before its agent's rights end. */
const ORDER_AHEAD_MS = 60_000;

export const canTrade = (login: Login): boolean => login.tillMs > Date.now() + ORDER_AHEAD_MS;

export async function openSession(venue: VenueJson, connection: Store<Connection>): Promise<CustomerSession> {
  const { login, account, change } = await shareLogin(venue);
  const { prompt, ask } = createPrompts();
  const isLoginOpen = createStore(false);
  const run = async <Result>(task: AgentsTask | RenewalTask) => runTask<Result>(await chosenNode(connection), task);
  /** One tab at a time changes the agents, and other transactions wait for it. */
  const inTurn = <Result>(work: () => Promise<Result>): Promise<Result> => navigator.locks.request("agents", work);
  const settled = (): Promise<void> => inTurn(async () => undefined);

  /** Another tab may have logged out meanwhile. */
  const amend = ({ agents }: Login, fields: Partial<Login>) =>
    change((stored) => (stored !== undefined && stored.agents[0]?.id === agents[0]?.id ? { ...stored, ...fields } : stored));

  const renew = (own: Login, seed: string): Promise<Done> =>
    inTurn(async () => {
      const result = await run<Renewal>({ type: "renewAgents", owner: own.account, agents: own.agents, seed });
      if (!("isDone" in result)) return { isDone: false, text: `Failed: ${result.text}.` };
      if (result.tillMs !== undefined) await amend(own, { tillMs: result.tillMs });
      return result;
    });

  async function withLogin<Result extends Done>(purpose: string, use: (own: Login, seed: string) => Promise<Result>) {
    const own = login.value;
    if (own === undefined) return { isDone: false, text: "Log in first." };
    const text = own.method.type === "wallet" ? `Sign the login text in ${own.method.name}.` : "Confirm with your passkey.";
    const seed = await ask({ purpose, text }, (signal) => seedAgain(own, { venue, signal }));
    return seed instanceof LoginError ? { isDone: false, text: seed.message } : use(own, seed);
  }

  const asOwner = <Result extends Done>(purpose: string, send: Signed<Result>) =>
    withLogin(purpose, async (own, seed) => {
      await settled();
      const result = await send({ type: "seed", seed });
      if ((login.value ?? own).tillMs < Date.now() + RENEWAL_AHEAD_MS) void renew(own, seed);
      return result;
    });

  async function isKnown(id: AccountId): Promise<boolean> {
    const balance = await prove(await chosenNode(connection), { type: "balance", account: id, asset: venue.catalog.feeAsset });
    return balance.ok && balance.value !== undefined;
  }

  async function logInWith(choice: LoginChoice): Promise<Done> {
    const made = await ask({ purpose: "Log in", text: "" }, async (signal, say) => {
      const agents = await Promise.all((venue.modules.includes("margin") ? DESKS : DESKS.slice(0, 1)).map(createAgent));
      return { agents, ...(await firstSecret(choice, { venue, signal, say, isKnown })) };
    });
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

  async function checkAgents(): Promise<void> {
    const own = login.value;
    const areFit =
      own === undefined || own.tillMs === 0 || (await run<boolean>({ type: "checkAgents", owner: own.account, agents: own.agents }));
    if (areFit === false && own?.tillMs === login.value?.tillMs && own !== undefined) await amend(own, { tillMs: 0 });
    after(whileSeen(CHECK_EVERY_MS), () => void checkAgents());
  }

  void checkAgents();
  return {
    account,
    login,
    isLoginOpen,
    prompt,
    logInWith,
    asOwner,
    logIn: () => isLoginOpen.set(true),
    enableTrading: () => withLogin("Enable trading", renew),
    withSeed: (purpose, use) => withLogin(purpose, (_, seed) => use(seed)),
    noteSeedSaved: async () => login.value && amend(login.value, { mustSaveSeed: false }),
    async trade(desk, send) {
      if (login.value !== undefined && !canTrade(login.value)) await settled();
      const own = login.value;
      const agent = own?.agents.find((each) => each.desk === desk);
      // The owner signs this order, so that a position can be closed even if the agents cannot be renewed.
      if (own === undefined || agent === undefined || !canTrade(own)) return asOwner("Send this order, and enable trading", send);
      return send({ type: "agent", id: agent.id, key: agent.key, owner: own.account });
    },
    async logOut() {
      const own = login.value;
      // LG5: the stored keys go first, also if no node responds.
      await change(() => undefined);
      if (own !== undefined) await inTurn(() => run({ type: "retireAgents", owner: own.account, agents: own.agents }));
    },
  };
}

const DESKS: readonly Desk[] = ["spot", "margin"];

async function createAgent(desk: Desk): Promise<Agent> {
  try {
    const { publicKey, privateKey } = (await crypto.subtle.generateKey("Ed25519", false, ["sign", "verify"])) as CryptoKeyPair;
    return { desk, id: toHex<AccountId>(new Uint8Array(await crypto.subtle.exportKey("raw", publicKey))), key: privateKey };
  } catch {
    throw new LoginError("This browser cannot make Ed25519 keys. Update it, and try again.");
  }
}

/** The stored login as stores, which follow the changes of other tabs. */
async function shareLogin({ chainId }: VenueJson) {
  const login = createStore(await readLogin(chainId).catch(() => undefined));
  const account = createStore(login.value?.account);
  const tabs = new BroadcastChannel("login");
  async function reread(): Promise<void> {
    login.set(await readLogin(chainId));
    if (account.value !== login.value?.account) account.set(login.value?.account);
  }
  tabs.onmessage = () => void reread();
  async function change(to: (stored: Login | undefined) => Login | undefined): Promise<void> {
    await changeLogin(chainId, to);
    tabs.postMessage(undefined);
    await reread();
  }
  return { login, account, change };
}
