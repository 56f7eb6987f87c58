/** Obtains an account's seed from its customer, at the first login and at each later prompt. Seeds are passed on as recovery keys (AK7). */

import { formatRecoveryKey, generateSeed, parseRecoveryKey } from "../../../../client/keys.ts";
import { ed25519PublicKeyOf } from "../../../../crypto/ed25519_noble.ts";
import { fromHex, toHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { VenueJson } from "../../venue_site.ts";
import { LoginError } from "./login_error.ts";
import { createPasskey, seedOfCredential } from "./passkeys.ts";
import type { Asking } from "./prompts.ts";
import type { Login, LoginMethod } from "./stored_login.ts";
import { addressesOf, seedOfWallet, type Wallet, wallets } from "./wallets.ts";

export type LoginChoice = Wallet | "passkey" | "newPasskey" | "recoveryKey" | "newRecoveryKey";

export interface Prompting extends Asking {
  readonly venue: Pick<VenueJson, "name" | "origin">;
  /** Whether the validators have certified that the account is open or cold. */
  readonly isKnown: (account: AccountId) => Promise<boolean>;
  /** The proven account of a key. Undefined on a chain where keys cannot change. */
  readonly accountOfKey?: ((key: AccountId) => Promise<{ readonly account: AccountId; readonly isRetired: boolean }>) | undefined;
}

export interface Secret extends Pick<Login, "account" | "method" | "mustSaveSeed"> {
  readonly signingKey: AccountId;
  readonly seed: string;
}

const publicKeyOf = (seed: Uint8Array): AccountId => toHex<AccountId>(ed25519PublicKeyOf(seed));

/** Throws LoginError. */
export async function firstSecret(choice: LoginChoice, prompting: Prompting): Promise<Secret> {
  const { seed, method } = await derive(choice, prompting);
  const signingKey = publicKeyOf(seed);
  const { account = signingKey, isRetired = false } = (await prompting.accountOfKey?.(signingKey)) ?? {};
  if (isRetired) throw new LoginError("This login's account has moved to a new key. Log in with that one.");
  const isKnown = account !== signingKey || (await prompting.isKnown(account));
  // LG8: a mistyped key is the key of an empty account.
  if (!isKnown && choice === "recoveryKey") throw new LoginError("No node shows an account of this key. Check the key, and try again.");
  if (!isKnown) await checkRepeatable({ method, signingKey }, prompting);
  return { account, signingKey, seed: formatRecoveryKey({ seed, account }), method, mustSaveSeed: !isKnown };
}

/** LG9: the key to which `account` may move. Throws LoginError. */
export async function nextSecret(choice: LoginChoice, account: AccountId, prompting: Prompting): Promise<Secret> {
  const { seed, method } = await derive(choice, prompting);
  const signingKey = publicKeyOf(seed);
  const found = await prompting.accountOfKey?.(signingKey);
  if (found?.isRetired !== false || found.account !== signingKey || (await prompting.isKnown(signingKey)))
    throw new LoginError("This login has an account already, or has had one. Select another address in the wallet, or use a new passkey.");
  await checkRepeatable({ method, signingKey }, prompting);
  return { account, signingKey, seed: formatRecoveryKey({ seed, account }), method, mustSaveSeed: false };
}

/** LG9: another device may have moved this account away from the login's key, or another account to it. Throws LoginError. */
export async function checkLogin(
  { account, signingKey = account }: Login,
  { accountOfKey }: Pick<Prompting, "accountOfKey">,
): Promise<void> {
  const found = await accountOfKey?.(signingKey);
  if (found !== undefined && (found.isRetired || found.account !== account))
    throw new LoginError("Your account's key has changed since this login, so nothing was sent. Log out, and log in again.");
}

/** One prompt. Throws LoginError. */
export async function seedAgain({ account, signingKey = account, method }: Login, prompting: Prompting): Promise<string> {
  const seed = await seedOf(method, prompting);
  if (publicKeyOf(seed) === signingKey) return formatRecoveryKey({ seed, account });
  if (method.type === "recoveryKey") throw new LoginError("That is not this account's recovery key, so nothing was signed.");
  throw new LoginError(`Your ${method.type} answered differently than at the login, so nothing was signed. Log in with your recovery key.`);
}

/** Throws LoginError. */
export async function connectedWallet({ rdns, name, address }: Extract<LoginMethod, { readonly type: "wallet" }>): Promise<Wallet> {
  const wallet = wallets.value.find((each) => each.rdns === rdns);
  if (wallet === undefined) throw new LoginError(`${name} is not active in this browser. Enable it, and reload.`);
  if (!(await addressesOf(wallet)).includes(address)) throw new LoginError(`Select the address ${address} in ${name}, and try again.`);
  return wallet;
}

async function derive(choice: LoginChoice, prompting: Prompting): Promise<{ readonly seed: Uint8Array; readonly method: LoginMethod }> {
  const { venue, signal, say } = prompting;
  if (choice === "newRecoveryKey") return { seed: generateSeed(), method: { type: "recoveryKey" } };
  if (choice === "recoveryKey") return { seed: await seedOf({ type: choice }, prompting), method: { type: choice } };
  // LG1: under another origin a wallet warns, and a passkey is another one.
  if (location.origin !== venue.origin) throw new LoginError(`Accounts belong to ${venue.origin}. Log in there.`);
  if (typeof choice === "string") {
    if (choice === "newPasskey") say("Create the passkey.");
    const created = choice === "newPasskey" ? await createPasskey(venue.name, signal) : undefined;
    say("Confirm with your passkey.");
    const { credential, seed } = await seedOfCredential(created, signal);
    return { seed: fromHex(seed), method: { type: "passkey", credential } };
  }
  say(`Connect ${choice.name}, and sign the login text there. It costs nothing.`);
  const [address] = await addressesOf(choice);
  signal.throwIfAborted();
  const seed = fromHex(await seedOfWallet(choice, { origin: venue.origin, address }));
  return { seed, method: { type: "wallet", rdns: choice.rdns, name: choice.name, address } };
}

async function seedOf(method: LoginMethod, { venue, signal, readKey }: Prompting): Promise<Uint8Array> {
  signal.throwIfAborted();
  if (method.type === "passkey") return fromHex((await seedOfCredential(method.credential, signal)).seed);
  if (method.type === "wallet")
    return fromHex(await seedOfWallet(await connectedWallet(method), { origin: venue.origin, address: method.address }));
  // A key that was printed or mailed may have line breaks.
  const key = parseRecoveryKey((await readKey()).replace(/\s/g, ""));
  if (key === undefined) throw new LoginError("A recovery key has 64 hex digits, or twice 64 with a colon between them.");
  return key.seed;
}

/** LG2: a wallet that signs differently each time would never reach its deposit again. */
async function checkRepeatable({ method, signingKey }: Pick<Secret, "method" | "signingKey">, prompting: Prompting): Promise<void> {
  if (method.type !== "wallet") return;
  prompting.say("Sign once more, to show that your wallet can open the account again.");
  if (publicKeyOf(await seedOf(method, prompting)) !== signingKey)
    throw new LoginError(`${method.name} signs differently each time, so it could never open your account again. Use a passkey instead.`);
}
