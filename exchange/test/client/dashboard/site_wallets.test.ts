/** Logins and deposits with wallets that behave otherwise than the usual one. They are mocks, and need no browser. */

import { secp256k1 } from "@noble/curves/secp256k1.js";
import { keccak_256 } from "@noble/hashes/sha3.js";
import t from "tap";
import { asciiBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import { firstSecret, nextSecret, seedAgain } from "../../../client/dashboard/customers/secrets.ts";
import { wallets } from "../../../client/dashboard/customers/wallets.ts";
import { custodyWallet } from "../../../modules/custody/client/wallet.ts";

const KEY = new Uint8Array(32).fill(7);
const ADDRESS = `0x${toHex(keccak_256(secp256k1.getPublicKey(KEY, false).subarray(1))).slice(-40)}`;
const venue = { name: "Venue", origin: "https://trade.example" };
const prompting = { venue, signal: new AbortController().signal, say: () => undefined, isKnown: async () => false };

const location = Object.getOwnPropertyDescriptor(globalThis, "location");
Object.defineProperty(globalThis, "location", { value: { origin: venue.origin }, configurable: true });
t.teardown(() => (location === undefined ? delete globalThis.location : Object.defineProperty(globalThis, "location", location)));

/** `refusal` is what it throws for the login text on any chain but 1, and `unknown` what it throws for a chain that it lacks. */
function walletOn(chain, { refusal = undefined, unknown = { code: 4_902 } } = {}) {
  const wallet = { rdns: "example.wallet", name: "Wallet", chain, known: [1], provider: { request } };
  async function request({ method, params }) {
    if (method === "eth_requestAccounts") return [ADDRESS];
    if (method === "eth_chainId") return `0x${wallet.chain.toString(16)}`;
    if (method === "wallet_addEthereumChain") return wallet.known.push(Number(params[0].chainId));
    if (method === "wallet_switchEthereumChain") {
      if (!wallet.known.includes(Number(params[0].chainId))) throw unknown;
      wallet.chain = Number(params[0].chainId);
      return null;
    }
    if (refusal !== undefined && wallet.chain !== 1) throw refusal;
    const text = new TextDecoder().decode(fromHex(params[0].slice(2)));
    const digest = keccak_256(asciiBytes(`\x19Ethereum Signed Message:\n${text.length}${text}`));
    return `0x${toHex(secp256k1.sign(digest, KEY, { prehash: false }))}1b`;
  }
  wallets.set([wallet]);
  return wallet;
}

t.test("LG1: every network gives the same key, and only a wallet that insists is switched", async (t) => {
  const { account, method, seed, mustSaveSeed } = await firstSecret(walletOn(1), prompting);
  t.ok(mustSaveSeed, "LG8: a wallet may have cached its signature");
  const lenient = walletOn(8_453);
  t.same([await seedAgain({ account, method }, prompting), lenient.chain], [seed, 8_453]);
  const strict = walletOn(8_453, { refusal: { code: -32_603, message: "chain id mismatch" } });
  t.same([await seedAgain({ account, method }, prompting), strict.chain], [seed, 1]);
  const declining = walletOn(8_453, { refusal: { code: 4_001 } });
  await t.rejects(seedAgain({ account, method }, prompting), /You declined/);
  t.equal(declining.chain, 8_453);
});

t.test("LG9: a wallet logs in to the account that has moved to it, and is no target for a second one", async (t) => {
  const account = "ab".repeat(32);
  const unused = { ...prompting, accountOfKey: async (key) => ({ account: key, isRetired: false }) };
  const moved = { ...prompting, accountOfKey: async () => ({ account, isRetired: false }) };
  const next = await nextSecret(walletOn(1), account, unused);
  t.same([await firstSecret(walletOn(1), moved), await seedAgain(next, moved)], [next, `${next.seed.slice(0, 64)}:${account}`]);
  for (const each of [moved, { ...unused, isKnown: async () => true }])
    await t.rejects(nextSecret(walletOn(1), "cd".repeat(32), each), /has an account already/);
});

t.test("switchChain: it adds a rollup that the wallet lacks, and says what to do about another chain", async (t) => {
  const switchTo = (evmChainId, { provider }) => custodyWallet(provider, { evmChainId, contract: ADDRESS }).switchChain();
  for (const unknown of [{ code: 4_902 }, { code: -32_603, data: { originalError: { code: 4_902 } } }]) {
    const wallet = walletOn(1, { unknown });
    await switchTo(42_161, wallet);
    t.equal(wallet.chain, 42_161);
  }
  await t.rejects(switchTo(777, walletOn(1)), { code: "wrongChain", message: /Add the network with the chain id 777/ });
  await t.rejects(switchTo(10, walletOn(1, { unknown: { code: 4_001 } })), { code: "declined" });
});
