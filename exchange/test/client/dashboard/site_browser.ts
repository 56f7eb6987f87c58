/** A customer's browser for the tests of the site: a fresh profile with an injected wallet, and a record of all that it sends. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { secp256k1 } from "@noble/curves/secp256k1.js";
import { keccak_256 } from "@noble/hashes/sha3.js";
import type { Page } from "playwright-core";
import type { Test } from "tap";
import { PROJECT_ROOT } from "../../../../command/runtimes.ts";
import { openBrowser } from "../../../../scripts/bench/chromium.ts";
import { SCREENS } from "../../../../test/client/dashboard/layout.ts";
import { WAIT_MS_MAX, watchErrors } from "../../../../test/testnet/dashboard_journeys.ts";
import { executable } from "../../../../test/testnet/example_page.ts";

export const WALLET = "Test Wallet";

/** Runs `sealstone site --serve` until the test ends. Passkeys need a host name, and Chromium resolves this one by itself. */
export async function serveSite(t: Test, options: readonly string[]): Promise<{ url: string; directory: string }> {
  const probe = createServer().listen(0, "127.0.0.1");
  await once(probe, "listening");
  const url = `http://venue.localhost:${probe.address().port}`;
  await once(probe.close(), "close");
  const directory = mkdtempSync(join(tmpdir(), "sealstone-site-"));
  const args = [join(PROJECT_ROOT, "scripts", "sealstone.ts"), "site", directory, "--serve", "--url", url, ...options];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
  t.teardown(() => {
    child.kill();
    rmSync(directory, { recursive: true, force: true });
  });
  const [printed] = await Promise.race([once(child.stdout, "data"), once(child, "exit")]);
  if (!String(printed).includes(`It is served at ${url}`)) throw new Error(`sealstone site has ended with ${printed}`);
  return { url, directory };
}

export async function askEvm(evmUrl: string, method: string, params: readonly unknown[] = []) {
  const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
  return (await fetch(evmUrl, { method: "POST", headers: { "content-type": "application/json" }, body })).json();
}

/** It starts on another chain than anvil's, as wallets do. `isRandom` signs as an MPC wallet does: validly, and never twice the same.
 *  `isStrict` signs the login text only on chain 1, as Brave Wallet does. */
export function createWallet({ evmUrl, address, privateKey, isRandom = false, isStrict = false }) {
  const wallet = { prompts: 0, signatures: [], isDeclining: false, isOnChain: false, answer };
  async function answer({ method, params }) {
    if (["personal_sign", "eth_sendTransaction"].includes(method)) {
      wallet.prompts++;
      if (wallet.isDeclining) return { error: { code: 4_001, message: "User rejected the request." } };
    }
    if (method === "eth_requestAccounts") return { result: [address.toLowerCase()] };
    if (method === "eth_chainId" && !wallet.isOnChain) return { result: "0x1" };
    if (method === "wallet_switchEthereumChain") {
      wallet.isOnChain = params[0].chainId !== "0x1";
      return { result: null };
    }
    if (method !== "personal_sign") return askEvm(evmUrl, method, params);
    if (isStrict && wallet.isOnChain) return { error: { code: -32_603, message: "The chain id does not match the network." } };
    const result = isRandom ? signAtRandom(params[0], privateKey) : (await askEvm(evmUrl, method, params)).result;
    wallet.signatures.push(result);
    return { result };
  }
  return wallet;
}

function signAtRandom(message: string, privateKey: string): string {
  const text = Buffer.from(message.slice(2), "hex");
  const digest = keccak_256(Buffer.concat([Buffer.from(`\x19Ethereum Signed Message:\n${text.length}`), text]));
  const key = Buffer.from(privateKey.replace(/^0x/, ""), "hex");
  const signed = Buffer.from(secp256k1.sign(digest, key, { prehash: false, extraEntropy: true, format: "recovered" }));
  return `0x${signed.toString("hex", 1)}${(27 + signed[0]).toString(16)}`;
}

/** Runs in the page. */
function announce(name: string): void {
  const provider = {
    async request(request) {
      const { result, error } = await globalThis.askWallet(request);
      if (error !== undefined) throw Object.assign(new Error(error.message), error);
      return result;
    },
  };
  const icon =
    "data:image/svg+xml,<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 2 2'><circle cx='1' cy='1' r='1' fill='orange'/></svg>";
  const detail = Object.freeze({ info: { uuid: "350670db-19fa-4704-a166-e52e178b59d2", name, icon, rdns: "example.wallet" }, provider });
  addEventListener("eip6963:requestProvider", () => dispatchEvent(new CustomEvent("eip6963:announceProvider", { detail })));
}

export async function openCustomer(wallet: ReturnType<typeof createWallet>) {
  const browser = await openBrowser(executable ?? "");
  browser.setDefaultTimeout(WAIT_MS_MAX);
  const errors = watchErrors(browser);
  /** The URL and the body of each request, and each frame of a WebSocket. */
  const sent: Buffer[] = [];
  const origins = new Set<string>();
  browser.on("request", (request) => {
    sent.push(Buffer.from(request.url()), request.postDataBuffer() ?? Buffer.alloc(0));
    if (request.url().startsWith("http")) origins.add(new URL(request.url()).origin);
  });
  await browser.exposeFunction("askWallet", wallet.answer);
  await browser.addInitScript(announce, WALLET);
  const page = await browser.newPage();
  page.on("websocket", (socket) => socket.on("framesent", ({ payload }) => sent.push(Buffer.from(payload))));
  await page.setViewportSize(SCREENS[1]);
  // The page then polls less often, which saves processor time.
  await page.emulateMedia({ reducedMotion: "reduce" });
  return { browser, page, errors, sent, origins, [Symbol.asyncDispose]: () => browser[Symbol.asyncDispose]() };
}

/** Returns a function that counts the passkey's prompts. */
export async function addAuthenticator(page: Page, { hasPrf }: { readonly hasPrf: boolean }) {
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("WebAuthn.enable");
  const options = { protocol: "ctap2", ctap2Version: "ctap2_1", transport: "internal", hasResidentKey: true, hasPrf };
  const { authenticatorId } = await devtools.send("WebAuthn.addVirtualAuthenticator", {
    options: { ...options, hasUserVerification: true, isUserVerified: true },
  });
  async function keepOnly(hex: string): Promise<void> {
    for (const { credentialId } of (await devtools.send("WebAuthn.getCredentials", { authenticatorId })).credentials)
      if (Buffer.from(credentialId, "base64").toString("hex") !== hex)
        await devtools.send("WebAuthn.removeCredential", { authenticatorId, credentialId });
  }
  const authenticator = { prompts: 0, keepOnly, remove: () => devtools.send("WebAuthn.removeVirtualAuthenticator", { authenticatorId }) };
  devtools.on("WebAuthn.credentialAsserted", () => authenticator.prompts++);
  return authenticator;
}

/** All that the page's origin has stored, as JSON. Bytes are hex, and a key says whether it can be extracted. */
export const storageOf = (page: Page): Promise<string> =>
  page.evaluate(async () => {
    const result = (request) => new Promise((resolve) => request.addEventListener("success", () => resolve(request.result)));
    const records = [];
    for (const { name } of await indexedDB.databases()) {
      const database = await result(indexedDB.open(name));
      for (const store of database.objectStoreNames)
        records.push(...(await result(database.transaction(store).objectStore(store).getAll())));
      database.close();
    }
    const others = [{ ...localStorage }, { ...sessionStorage }, document.cookie, await caches.keys(), history.state];
    return JSON.stringify({ records, others }, (_, value) => {
      if (value instanceof CryptoKey) return { isExtractable: value.extractable };
      const bytes = value instanceof ArrayBuffer ? new Uint8Array(value) : value;
      return bytes instanceof Uint8Array ? [...bytes].map((byte) => byte.toString(16).padStart(2, "0")).join("") : value;
    });
  });

/** Those of the hex secrets that appear in one of the places: as bytes, as hex or as base64. */
export function leakedOf(secrets: readonly string[], places: readonly Buffer[]): readonly string[] {
  const all = Buffer.concat(places);
  return secrets.filter((secret) => {
    const bytes = Buffer.from(secret, "hex");
    return [bytes, secret, secret.toUpperCase(), bytes.toString("base64", 0, 30), bytes.toString("base64url", 0, 30)].some((form) =>
      all.includes(form),
    );
  });
}
