/** `createClient(…).use(rekey)`: moves an account to a new key. The methods throw ClientError. */

import "../codecs.ts";

import type { AccountId } from "../../types/ids.ts";
import { rekey as api, keyChangeSigningBytes } from "../../types/modules/rekey.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import { type Client, type ClientExtension, createClient } from "../modules/client.ts";
import { ClientError, checkKeys, inputError, orThrow } from "../modules/errors.ts";
import type { ModuleOperation, OperationOptions, ReadOptions } from "../modules/interface.ts";
import { accountOf, idOf, type Session, signerOf } from "../modules/session.ts";
import { type Signer, signatureOf } from "../signer.ts";
import { UNREAD } from "./present_key.ts";

/** Each key is given like `account` of `createClient`. */
export interface KeyChangeRequest {
  /** A key that has never had an account. Store it first. */
  readonly to: Signer | Uint8Array | string;
  /** Needed if guards protect the account. */
  readonly secondKey?: Signer | Uint8Array | string | undefined;
  /** The second key sends the change and pays for it. A thief cannot prevent that by emptying the main account. */
  readonly secondKeyPays?: boolean | undefined;
  /** Changes the key in spite of the reason "oldKeyNeeded". So a thief cannot hold the change up by opening a private account. */
  readonly force?: boolean | undefined;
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
  /** The agents that this call has revoked. From revision 5 the chain ends all others too. */
  readonly endedAgents: readonly AccountId[];
  /** The rollups whose inbox got the new key. */
  readonly rollups: readonly number[];
}

/** The methods of `client.rekey`. */
export interface RekeyClient {
  /** Gives the account a new key, and ends all its agents. Its id and all that it has stay. After an error, call it again with the
   *  same key: it sends only what is missing. After the reason "agentsRemain" the key has already changed.
   *  The chain removes the exit address of custody, so set that again with the new key. A builder is unbonded.
   *  With the reason "oldKeyNeeded" it refuses a change that would lock the owner out of private money, or leave the old key in power. */
  change(request: KeyChangeRequest, options?: OperationOptions): Promise<ChangedKey>;
  /** Ends the rights of all agents that a node lists, and returns their ids. It also works on a chain without the module. */
  endAgents(options?: ReadOptions): Promise<readonly AccountId[]>;
  /** Whether the account has hidden accounts or private transfers. A new key then needs the present one among its `earlierSeeds`. */
  hasPrivateAccounts(options?: ReadOptions): Promise<boolean>;
  /** The proven key of an account, by default the client's. */
  keyOf(options?: ReadOptions & { readonly account?: string | undefined }): Promise<AccountKey>;
  /** The proven account of a public key. A retired key can no longer sign for it. */
  accountOf(key: string, options?: ReadOptions): Promise<AccountKey & { readonly isRetired: boolean }>;
}

/** What other modules do with an account's key, which a change must end or carry over (AK6, AK13, AK14). All throw ClientError. */
export interface KeyUses {
  /** Refuses a change that would lock the owner out, or leave the old key in power. */
  checkChange(client: Client, keys: Readonly<Record<"from" | "to", Signer>>, options: ReadOptions): Promise<void>;
  privateAccountsOf(client: Client, owner: AccountId, options: ReadOptions): Promise<readonly unknown[]>;
  /** What is sent along with the change. */
  revocationsOf(
    client: Client,
    id: AccountId,
    options: ReadOptions,
  ): Promise<{ agents: readonly AccountId[]; operations: readonly Operation[] }>;
  endAgents(client: Client, options?: ReadOptions): Promise<readonly AccountId[]>;
  /** Operations that end the account's own roles. */
  leavingOf(client: Client, id: AccountId, options: ReadOptions): Promise<readonly Operation[]>;
  /** Operations that give the new key to the rollups with these numbers. */
  keyEntriesOf(
    client: Client & { readonly account: AccountId },
    options: ReadOptions,
  ): Promise<{ numbers: readonly number[]; operations: readonly ModuleOperation[] }>;
}

export const rekeyWith = (uses: KeyUses): ClientExtension<"rekey", RekeyClient> => ({
  name: "rekey",
  extend(client, session) {
    const raw = client.use(api).rekey;
    return {
      change: (request, options) => change({ client, session, uses }, request, options),
      endAgents: (options) => uses.endAgents(client, options),
      hasPrivateAccounts: async (options = {}) => (await uses.privateAccountsOf(client, accountOf(session, undefined), options)).length > 0,
      async keyOf(options) {
        const account = accountOf(session, options?.account);
        return { account, key: orThrow(await raw.accounts.prove({ account }, options), UNREAD).value?.key ?? account };
      },
      async accountOf(given, options) {
        const key = idOf(given, "key");
        const { account = key, isRetired = false } = orThrow(await raw.keys.prove({ key }, options), UNREAD).value ?? {};
        return { key, account, isRetired };
      },
    };
  },
});

async function change(
  { client, session, uses }: { readonly client: Client; readonly session: Session; readonly uses: KeyUses },
  request: KeyChangeRequest,
  options: OperationOptions = {},
): Promise<ChangedKey> {
  checkKeys(request, ["to", "secondKey", "secondKeyPays", "force"], "change({ to: newSeed })");
  const { signal } = options;
  const account = accountOf(session, undefined);
  const next = signerOf(request.to);
  const secondKey = signerOf(request.secondKey);
  if (next === undefined) throw inputError("Give the new key as `to`.");
  if (request.secondKeyPays === true && secondKey === undefined) throw inputError("Give the second key that is to pay.");
  const payer = request.secondKeyPays === true ? secondKey : undefined;
  const key = next.signingKey ?? next.id;
  if (key === (session.signer?.signingKey ?? account)) throw inputError("That is the key that you sign with. Take a new one.");
  const raw = client.use(api).rekey;
  const { chainId } = await client.chain();
  const { checkpoint = session.options.chainId === undefined ? "genesis" : undefined } = session.options;
  const clientFor = (signer: Signer) => createClient({ ...session.options, chainId, checkpoint, account: signer });

  async function send(signer: Signer) {
    // AK19: such a key is mostly the wrong seed, and below revision 5 nobody could reach that money afterwards.
    const { units, cold } = await client.balance({ account: key, signal });
    if (units !== 0n || cold !== undefined) throw inputError(api.errors.keyInUse.advice);
    const from = session.signer as Signer;
    if (request.force !== true) await uses.checkChange(client, { from, to: signer }, { signal });
    const message = new Uint8Array(keyChangeSigningBytes({ chainId, account, key }));
    const consent = new Uint8Array(await signatureOf(signer, message));
    const approver = payer === undefined ? secondKey : session.signer;
    const approval = approver === undefined ? new Uint8Array(0) : new Uint8Array(await signatureOf(approver, message));
    const operation = raw.operations.change({ account, key, consent, approval });
    if (payer !== undefined) return { height: (await clientFor(payer).send([operation], options)).height, agents: [] };
    const { agents, operations } = await uses.revocationsOf(client, account, { signal });
    try {
      return { height: (await client.send([operation, ...operations], options)).height, agents };
    } catch (error) {
      // AK6: an agent that leaves meanwhile fails its revocation. That must not save the old key.
      // A second change to the same key does no harm, so a rejection needs no proof.
      const hasFailed = error instanceof ClientError && (error.mayHappenUntil === "never" || error.isRejected);
      const mayRepeat = hasFailed && !Object.hasOwn(api.errors, error.reason);
      if (!mayRepeat || operations.length === 0) throw error;
      return { height: (await client.send([operation], options)).height, agents: [] };
    }
  }

  const before = orThrow(await raw.accounts.prove({ account }, { signal }), UNREAD);
  const { height, agents } = before.value?.key === key ? { height: before.height, agents: [] } : await send(next);
  const signer = { ...next, id: account, signingKey: key };
  const rest = await endRemaining(clientFor(signer), uses, { minHeight: height, signal });
  return { account, key, signer, endedAgents: [...agents, ...rest.agents], rollups: rest.rollups };
}

/** Ends the agents that a chain before revision 5 has left (AK6), and gives rollups the new key (AK13). Only after the change is the list
 *  of agents final, since the old key can add none. */
async function endRemaining(client: Client & { readonly account: AccountId }, uses: KeyUses, options: ReadOptions) {
  try {
    const agents = await uses.endAgents(client, options);
    const leaving = await uses.leavingOf(client, client.account, options);
    if (leaving.length > 0) await client.send(leaving, { sealed: false, signal: options.signal });
    const { numbers, operations } = await uses.keyEntriesOf(client, options);
    if (operations.length > 0) await client.send(operations, { atomic: false, sealed: false, signal: options.signal });
    return { agents, rollups: numbers };
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    const advice = "Keep the new key, see that the main account can pay fees, and repeat the change with the same keys.";
    const message = `The account has its new key, but agents may remain, and rollups may still take the old key (${error.reason}). ${advice}`;
    throw new ClientError(message, { type: "read", reason: "agentsRemain", advice, cause: error });
  }
}
