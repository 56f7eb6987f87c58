/** LG4: what this browser keeps of a login, in IndexedDB. It holds neither the seed nor anything from which the seed follows. */

import type { Desk } from "../../../../client/dashboard/session.ts";
import type { AccountId, ChainId } from "../../../../types/ids.ts";

export type LoginMethod =
  | { readonly type: "wallet"; readonly rdns: string; readonly name: string; readonly address: string }
  | { readonly type: "passkey"; readonly credential: string }
  | { readonly type: "recoveryKey" };

export interface Agent {
  readonly desk: Desk;
  readonly id: AccountId;
  /** Not extractable. */
  readonly key: CryptoKey;
}

export interface Login {
  readonly account: AccountId;
  /** The public key of the login's seed. Left out, it is the account's id. */
  readonly signingKey?: AccountId;
  readonly method: LoginMethod;
  /** The address from which this browser has last deposited. */
  readonly payer?: string;
  /** They are stored before they get money or rights, so that a reload loses neither. */
  readonly agents: readonly Agent[];
  /** When the agents' rights end; 0 while they have none. */
  readonly tillMs: number;
  /** LG8: a new account takes no deposit yet. */
  readonly mustSaveSeed: boolean;
}

const DATABASE = "sealstone";
const LOGINS = "logins";

export const readLogin = (chainId: ChainId): Promise<Login | undefined> =>
  inStore((logins) => logins.get(chainId) as IDBRequest<Login | undefined>);

/** Replaces the login by what `change` makes of it, in one transaction, since other tabs write too. Undefined deletes it. */
export async function changeLogin(chainId: ChainId, change: (login: Login | undefined) => Login | undefined): Promise<void> {
  await inStore((logins) => {
    const reading = logins.get(chainId) as IDBRequest<Login | undefined>;
    reading.onsuccess = () => {
      const changed = change(reading.result);
      if (changed === undefined) logins.delete(chainId);
      else logins.put(changed, chainId);
    };
    return reading;
  });
}

async function inStore<Value>(use: (logins: IDBObjectStore) => IDBRequest<Value>): Promise<Value> {
  const database = await new Promise<IDBDatabase>((resolve, reject) => {
    const opening = indexedDB.open(DATABASE, 1);
    opening.onupgradeneeded = () => opening.result.createObjectStore(LOGINS);
    opening.onsuccess = () => resolve(opening.result);
    opening.onerror = () => reject(opening.error ?? new Error("IndexedDB cannot be opened"));
  });
  try {
    return await new Promise((resolve, reject) => {
      const transaction = database.transaction(LOGINS, "readwrite");
      const request = use(transaction.objectStore(LOGINS));
      transaction.oncomplete = () => resolve(request.result);
      transaction.onabort = () => reject(transaction.error ?? new Error("IndexedDB cannot be written"));
    });
  } finally {
    database.close();
  }
}
