/** LG1: finds the browser's wallets by EIP-6963, and derives the seed from a wallet's signature (LG2). */

import { createStore, type Store } from "../../../../client/dashboard/store.ts";
import { checksummed } from "../../../../crypto/evm_address.ts";
import { loginText, seedOfSignature } from "../../../../crypto/login_seed.ts";
import { asciiBytes, toHex } from "../../../../types/bytes.ts";
import { LoginError, messageOf } from "./login_error.ts";

/** EIP-1193 */
export interface Provider {
  request(request: { readonly method: string; readonly params?: readonly unknown[] }): Promise<unknown>;
}

export interface Wallet {
  /** Such as "io.metamask". It finds the wallet again after a reload. */
  readonly rdns: string;
  readonly name: string;
  /** A data URI. */
  readonly icon: string | undefined;
  readonly provider: Provider;
}

/** The chain that the login text names. */
const LOGIN_CHAIN = "0x1";
const WALLETS_MAX = 32;
const NAME_LENGTH_MAX = 40;
/** EIP-1193 */
const DECLINED = 4_001;
const ALREADY_ASKED = -32_002;
/** The browsers inside some mobile wallets announce nothing, and only set `window.ethereum`. */
const UNANNOUNCED = "window.ethereum";

export const wallets: Store<readonly Wallet[]> = createStore([]);

export function findWallets(): void {
  const { ethereum } = globalThis as { readonly ethereum?: Provider };
  if (typeof ethereum?.request === "function")
    wallets.set([{ rdns: UNANNOUNCED, name: "Browser wallet", icon: undefined, provider: ethereum }]);
  addEventListener("eip6963:announceProvider", (event) => {
    const { info, provider } = Object((event as CustomEvent<unknown>).detail) as { info?: Partial<Wallet>; provider?: Provider };
    const { rdns, name, icon } = info ?? {};
    if (typeof rdns !== "string" || typeof name !== "string" || typeof provider?.request !== "function") return;
    const wallet = { rdns, name: name.slice(0, NAME_LENGTH_MAX), icon: `${icon}`.startsWith("data:image/") ? icon : undefined, provider };
    const others = wallets.value.filter((each) => each.rdns !== rdns && each.rdns !== UNANNOUNCED);
    wallets.set([...others, wallet].slice(0, WALLETS_MAX));
  });
  dispatchEvent(new Event("eip6963:requestProvider"));
}

const isAddress = (text: string): boolean => /^0x[\da-f]{40}$/i.test(text);

/** Connects the wallet, and returns its addresses in EIP-55 form, the selected one first. Throws LoginError. */
export async function addressesOf(wallet: Wallet): Promise<readonly [string, ...string[]]> {
  const listed = await ask(wallet, { method: "eth_requestAccounts" });
  const [first, ...others] = (Array.isArray(listed) ? listed : []).map(String).filter(isAddress).map(checksummed);
  if (first === undefined) throw new LoginError(`${wallet.name} shares no address. Unlock it, and try again.`);
  return [first, ...others];
}

/** One prompt. Returns the seed as hex. Throws LoginError. */
export async function seedOfWallet(wallet: Wallet, login: { readonly origin: string; readonly address: string }): Promise<string> {
  const text = loginText(login);
  const signature = await signOnAnyChain(wallet, [`0x${toHex(asciiBytes(text))}`, login.address]);
  const seed = seedOfSignature({ text, address: login.address, signature: `${signature}` });
  if (seed !== undefined) return toHex(seed);
  throw new LoginError(`${wallet.name} did not sign with the key of its address, as is usual for a smart wallet. Use a passkey instead.`);
}

/** LG1: some wallets refuse the text unless they are on the chain that it names. Their errors differ, so any failure counts that is not
 *  the customer's own answer. */
async function signOnAnyChain(wallet: Wallet, params: readonly string[]): Promise<unknown> {
  const request = { method: "personal_sign", params };
  try {
    return await wallet.provider.request(request);
  } catch (cause) {
    const isAnswer = codeOf(cause) === DECLINED || codeOf(cause) === ALREADY_ASKED;
    if (isAnswer || Number(await ask(wallet, { method: "eth_chainId" })) === Number(LOGIN_CHAIN)) throw errorOf(wallet, cause);
  }
  await ask(wallet, { method: "wallet_switchEthereumChain", params: [{ chainId: LOGIN_CHAIN }] });
  return ask(wallet, request);
}

async function ask(wallet: Wallet, request: Parameters<Provider["request"]>[0]): Promise<unknown> {
  try {
    return await wallet.provider.request(request);
  } catch (cause) {
    throw errorOf(wallet, cause);
  }
}

const codeOf = (cause: unknown): unknown => (Object(cause) as { readonly code?: unknown }).code;

function errorOf({ name }: Wallet, cause: unknown): LoginError {
  if (codeOf(cause) === DECLINED) return new LoginError(`You declined the request in ${name}.`);
  if (codeOf(cause) === ALREADY_ASKED) return new LoginError(`${name} still shows an earlier request. Answer that one first.`);
  return new LoginError(`${name} refused: ${messageOf(cause)}`);
}
