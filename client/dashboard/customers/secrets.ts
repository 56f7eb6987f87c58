/** Obtains an account's seed from its customer, at the first login and at each later prompt. The seeds are hex. */

import { ed25519PublicKeyOf } from "../../../crypto/ed25519_noble.ts";
import { fromHex, toHex } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";
import type { VenueJson } from "../../venue_site.ts";
import { LoginError } from "./login_error.ts";
import { createPasskey, seedOfCredential } from "./passkeys.ts";
import type { Login, LoginMethod } from "./stored_login.ts";
import { addressesOf, seedOfWallet, type Wallet, wallets } from "./wallets.ts";

export type LoginChoice = Wallet | "passkey" | "newPasskey";

export interface Prompting {
  readonly venue: Pick<VenueJson, "name" | "origin">;
  readonly signal: AbortSignal;
  /** Says what the customer is asked for now. */
  readonly say: (text: string) => void;
  /** Whether the validators have certified that the account is open. */
  readonly isKnown: (account: AccountId) => Promise<boolean>;
}

export interface Secret extends Pick<Login, "account" | "method" | "mustSaveSeed"> {
  readonly seed: string;
}

const accountOf = (seed: string): AccountId => toHex<AccountId>(ed25519PublicKeyOf(fromHex(seed)));

/** Throws LoginError. */
export async function firstSecret(choice: LoginChoice, { venue, signal, say, isKnown }: Prompting): Promise<Secret> {
  // LG1: under another origin a wallet warns, and a passkey is another one.
  if (location.origin !== venue.origin) throw new LoginError(`Accounts belong to ${venue.origin}. Log in there.`);
  if (typeof choice === "string") {
    if (choice === "newPasskey") say("Create the passkey.");
    const created = choice === "newPasskey" ? await createPasskey(venue.name, signal) : undefined;
    say("Confirm with your passkey.");
    const { credential, seed } = await seedOfCredential(created, signal);
    const account = accountOf(seed);
    return { account, seed, method: { type: "passkey", credential }, mustSaveSeed: !(await isKnown(account)) };
  }
  say(`Connect ${choice.name}, and sign the login text there. It costs nothing.`);
  const [address] = await addressesOf(choice);
  const sign = (): Promise<string> => {
    signal.throwIfAborted();
    return seedOfWallet(choice, { origin: venue.origin, address });
  };
  const seed = await sign();
  const account = accountOf(seed);
  // LG2: a wallet that signs differently each time would never reach its deposit again.
  if (!(await isKnown(account))) {
    say("Sign once more, to show that your wallet can open the account again.");
    if ((await sign()) !== seed)
      throw new LoginError(`${choice.name} signs differently each time, so it could never open your account again. Use a passkey instead.`);
  }
  return { account, seed, method: { type: "wallet", rdns: choice.rdns, name: choice.name, address }, mustSaveSeed: false };
}

/** One prompt. Throws LoginError. */
export async function seedAgain({ account, method }: Login, { venue, signal }: Pick<Prompting, "venue" | "signal">): Promise<string> {
  const seed =
    method.type === "passkey"
      ? (await seedOfCredential(method.credential, signal)).seed
      : await seedOfWallet(await connectedWallet(method), { origin: venue.origin, address: method.address });
  if (accountOf(seed) === account) return seed;
  throw new LoginError(`Your ${method.type} answered differently than at the login, so nothing was signed.`);
}

/** Throws LoginError. */
export async function connectedWallet({ rdns, name, address }: Extract<LoginMethod, { readonly type: "wallet" }>): Promise<Wallet> {
  const wallet = wallets.value.find((each) => each.rdns === rdns);
  if (wallet === undefined) throw new LoginError(`${name} is not active in this browser. Enable it, and reload.`);
  if (!(await addressesOf(wallet)).includes(address)) throw new LoginError(`Select the address ${address} in ${name}, and try again.`);
  return wallet;
}
