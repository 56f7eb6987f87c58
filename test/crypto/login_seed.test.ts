/** The derivation of customers' accounts. The vector was made with viem and OpenSSL. Never change it: it stands for accounts with money. */

import { secp256k1 } from "@noble/curves/secp256k1.js";
import t from "tap";
import { ed25519PublicKeyOf } from "../../crypto/ed25519_noble.ts";
import { checksummed } from "../../crypto/evm_address.ts";
import { loginText, PASSKEY_SALT, seedOfPasskey, seedOfSignature } from "../../crypto/login_seed.ts";
import { toHex } from "../../types/bytes.ts";

/** The first of anvil's well-known accounts. */
const address = "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266";
const text =
  "trade.example wants you to sign in with your Ethereum account:\n0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266\n\n" +
  "This signature controls all money in your trading account, for good. Sign it only on this site, and never share it.\n\n" +
  "URI: https://trade.example\nVersion: 1\nChain ID: 1\nNonce: sealstone1\nIssued At: 2026-01-01T00:00:00Z";
const R = "beaef4d728d757252d229d892d9239677332d00367378befb1c0ea6b6614c93d";
const S = "01e3fd401569a7e1dfc330ad76a1285921dc329773f4964770cc1a2cebe0a774";
const SEED = "ce08d5c6b1d48326bf428ddf9e750ee8e9d1ac1f2c4a2f56be8c22d4bf98ab55";
const HIGH_S = (secp256k1.Point.Fn.ORDER - BigInt(`0x${S}`)).toString(16);

t.test("LG1: the login text is frozen", async (t) => {
  t.equal(loginText({ origin: "https://trade.example", address: checksummed(address.toLowerCase()) }), text);
});

t.test("LG2: every encoding of one signature gives the frozen account", async (t) => {
  const forms = {
    "v is 27": `0x${R}${S}1b`,
    "v is 0": `0x${R}${S}00`,
    "v names a chain": `0x${R}${S}25`,
    "high s": `0x${R}${HIGH_S}1c`,
    "EIP-2098": `0x${R}${S}`,
    "EIP-2098 with the parity bit": `0x${R}8${S.slice(1)}`,
    "capitals without 0x": `${R}${S}1b`.toUpperCase(),
  };
  for (const [name, signature] of Object.entries(forms)) t.equal(toHex(seedOfSignature({ text, address, signature })), SEED, name);
  const seed = seedOfSignature({ text, address, signature: forms["v is 27"] });
  t.equal(toHex(ed25519PublicKeyOf(seed)), "0b24d0ce83a5b659b49490d957062b64275eb0bbc705d99fab83a5c0c6ae2ad6");
});

t.test("LG2: a signature that does not recover to the address gives no seed", async (t) => {
  const cases = {
    "another address": { address: "0x70997970C51812dc3A010C7d01b50e0d17dc79C8" },
    "another site": { text: loginText({ origin: "https://other.example", address }) },
    "a contract wallet's long signature": { signature: `0x${R}${S}1b${"00".repeat(64)}` },
    zeros: { signature: `0x${"00".repeat(65)}` },
    "r is no point's coordinate": { signature: `0x${"5".padStart(64, "0")}${S}1b` },
    "s is too large": { signature: `0x${R}${"ff".repeat(32)}1b` },
    "no hex": { signature: "undefined" },
  };
  for (const [name, change] of Object.entries(cases))
    t.equal(seedOfSignature({ text, address, signature: `0x${R}${S}1b`, ...change }), undefined, name);
});

t.test("LG3: a passkey's salt and seed are frozen", async (t) => {
  t.equal(new TextDecoder().decode(PASSKEY_SALT), "sealstone login 1: passkey");
  const output = Uint8Array.from({ length: 32 }, (_, at) => at);
  t.equal(toHex(seedOfPasskey(output)), "f6501b1f6b22cb3116512cfc5dc7a849641000a39d05d18183504ab9c7f88838");
});
