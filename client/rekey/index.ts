/** `createClient(…).use(rekey)`: moves an account to a new key. The methods throw ClientError. */

import "../codecs.ts";

import type { AccountId } from "../../types/ids.ts";
import { rekey as api, keyChangeSigningBytes } from "../../types/modules/rekey.ts";
import { type Client, type ClientExtension, createClient } from "../modules/client.ts";
import { checkKeys, inputError, orThrow } from "../modules/errors.ts";
import type { OperationOptions, ReadOptions } from "../modules/interface.ts";
import { accountOf, idOf, type Session, signerOf } from "../modules/session.ts";
import { type Signer, signatureOf } from "../signer.ts";
import { endAgents } from "./agents.ts";

/** Each key is given like `account` of `createClient`. */
export interface KeyChangeRequest {
  /** A key that has never had an account. Store it first. */
  readonly to: Signer | Uint8Array | string;
  /** Needed if guards protect the account. */
  readonly secondKey?: Signer | Uint8Array | string | undefined;
}

/** An account's id, and the public key that signs for it. */
export interface AccountKey {
  readonly account: AccountId;
  readonly key: AccountId;
}

/** The result of a change of keys. */
export interface ChangedKey extends AccountKey {
  /** The `account` for further clients. This one can no longer send. */
  readonly signer: Signer;
  readonly endedAgents: readonly AccountId[];
}

/** The methods of `client.rekey`. */
export interface RekeyClient {
  /** Gives the account a new key, and then ends all its agents. Its id and all that it has stay. After an error, call it again with the
   *  same key: it sends only what is missing. */
  change(request: KeyChangeRequest, options?: OperationOptions): Promise<ChangedKey>;
  /** Ends the rights of all agents that a node lists, and returns their ids. It also works on a chain without the module. */
  endAgents(options?: ReadOptions): Promise<readonly AccountId[]>;
  /** The proven key of an account, by default the client's. */
  keyOf(options?: ReadOptions & { readonly account?: string | undefined }): Promise<AccountKey>;
  /** The proven account of a public key. A retired key can no longer sign for it. */
  accountOf(key: string, options?: ReadOptions): Promise<AccountKey & { readonly isRetired: boolean }>;
}

const UNREAD = { what: "The account's key could not be proven" } as const;

/** The extension that moves an account to a new key: `createClient(options).use(rekey)`. */
export const rekey: ClientExtension<"rekey", RekeyClient> = {
  name: "rekey",
  extend(client, session) {
    const raw = client.use(api).rekey;
    return {
      change: (request, options) => change({ client, session }, request, options),
      endAgents: (options) => endAgents(client, options),
      async keyOf(options) {
        const account = accountOf(session, options?.account);
        return { account, key: orThrow(await raw.accounts.prove({ account }, options), UNREAD).value?.key ?? account };
      },
      async accountOf(given, options) {
        const key = idOf(given, "key");
        return { key, account: key, isRetired: false, ...orThrow(await raw.keys.prove({ key }, options), UNREAD).value };
      },
    };
  },
};

async function change(
  { client, session }: { readonly client: Client; readonly session: Session },
  request: KeyChangeRequest,
  options: OperationOptions = {},
): Promise<ChangedKey> {
  checkKeys(request, ["to", "secondKey"], "change({ to: newSeed })");
  const { signal } = options;
  const account = accountOf(session, undefined);
  const next = signerOf(request.to);
  const secondKey = signerOf(request.secondKey);
  if (next === undefined) throw inputError("Give the new key as `to`.");
  const key = next.signingKey ?? next.id;
  if (key === (session.signer?.signingKey ?? account)) throw inputError("That is the key that you sign with. Take a new one.");
  const raw = client.use(api).rekey;
  const { chainId } = await client.chain();

  async function send(signer: Signer) {
    // AK3: nobody could reach that money afterwards.
    const { units, cold } = await client.balance({ account: key, signal });
    if (units !== 0n || cold !== undefined) throw inputError(api.errors.keyInUse.advice);
    const message = new Uint8Array(keyChangeSigningBytes({ chainId, account, key }));
    const consent = new Uint8Array(await signatureOf(signer, message));
    const approval = secondKey === undefined ? new Uint8Array(0) : new Uint8Array(await signatureOf(secondKey, message));
    return client.send([raw.operations.change({ key, consent, approval })], options);
  }

  const before = orThrow(await raw.accounts.prove({ account }, { signal }), UNREAD);
  const { height } = before.value?.key === key ? before : await send(next);
  const signer = { ...next, id: account, signingKey: key };
  const { checkpoint = session.options.chainId === undefined ? "genesis" : undefined } = session.options;
  const successor = createClient({ ...session.options, chainId, checkpoint, account: signer });
  // AK6: only now is the list final, since the old key can add no agent.
  return { account, key, signer, endedAgents: await endAgents(successor, { minHeight: height, signal }) };
}
