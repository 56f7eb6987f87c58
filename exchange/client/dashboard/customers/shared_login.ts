/** The stored login as stores, which follow the changes of other tabs, and the agents of a new one. */

import type { Desk } from "../../../../client/dashboard/session.ts";
import { createStore } from "../../../../client/dashboard/store.ts";
import { toHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { VenueJson } from "../../venue_site.ts";
import { LoginError } from "./login_error.ts";
import { type Agent, changeLogin, type Login, readLogin } from "./stored_login.ts";

export async function shareLogin({ chainId }: VenueJson) {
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
  /** Another tab may have logged out meanwhile. */
  const amend = ({ agents }: Login, fields: Partial<Login>): Promise<void> =>
    change((stored) => (stored !== undefined && stored.agents[0]?.id === agents[0]?.id ? { ...stored, ...fields } : stored));
  return { login, account, change, amend };
}

const DESKS: readonly Desk[] = ["spot", "margin"];

/** Throws LoginError. */
export const createAgents = ({ modules }: VenueJson): Promise<readonly Agent[]> =>
  Promise.all((modules.includes("margin") ? DESKS : DESKS.slice(0, 1)).map(createAgent));

async function createAgent(desk: Desk): Promise<Agent> {
  try {
    const { publicKey, privateKey } = (await crypto.subtle.generateKey("Ed25519", false, ["sign", "verify"])) as CryptoKeyPair;
    return { desk, id: toHex<AccountId>(new Uint8Array(await crypto.subtle.exportKey("raw", publicKey))), key: privateKey };
  } catch {
    throw new LoginError("This browser cannot make Ed25519 keys. Update it, and try again.");
  }
}
