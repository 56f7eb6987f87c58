/** A validator's files on disk, signers that run in the test's process, and nodes' clients for them. */

import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { ed25519PublicKeyOf } from "../../../crypto/ed25519_sodium.ts";
import { chainIdOf, validatorSetContext } from "../../../crypto/hashes.ts";
import { DEFAULT_PARAMETERS, writeGenesis } from "../../../node/config/genesis_file.ts";
import { loadBlsBackend } from "../../../node/machine/bls_backend.ts";
import { connectSigner } from "../../../node/signer/client.ts";
import { readSignerConfig } from "../../../node/signer/config.ts";
import { createSignerFolder } from "../../../node/signer/folder.ts";
import { readNodeKeyFile } from "../../../node/signer/node_keys.ts";
import { startSigner } from "../../../node/signer/start.ts";
import { createRealFiles } from "../../../storage/files/real_files.ts";
import { fromHex, toHex } from "../../../types/bytes.ts";
import { domainOf } from "../../../types/votes/signing.ts";
import { REPORT } from "../../engine/signer/fixture.ts";

export const PASSPHRASE = "a test passphrase";
export const { suite: bls } = await loadBlsBackend();
export const KEYS = {
  blsSecretKey: bls.deriveSecretKey(new Uint8Array(32).fill(1)),
  ed25519Seed: new Uint8Array(32).fill(2),
  nodeSeed: new Uint8Array(32).fill(3),
};
export const VALIDATOR = {
  blsPublicKey: bls.publicKeyOf(KEYS.blsSecretKey),
  blsPossession: bls.provePossession(KEYS.blsSecretKey),
  sealingPublicKey: new Uint8Array(32),
  ed25519PublicKey: toHex(ed25519PublicKeyOf(KEYS.ed25519Seed)),
  weight: 1,
};
const GENESIS = {
  name: "one",
  application: "null",
  timeMs: 1,
  epoch: 0,
  parameters: DEFAULT_PARAMETERS,
  validators: [VALIDATOR],
  assets: [],
  balances: [],
};
export const CHAIN_ID = chainIdOf(GENESIS);
export const DOMAIN = domainOf(CHAIN_ID, validatorSetContext({ epoch: 0, validators: [VALIDATOR] }));

/** A temporary directory with `genesis.json`. */
export async function baseOf(t): Promise<string> {
  const base = realpathSync(mkdtempSync(join(tmpdir(), "sealstone-signer-")));
  t.teardown(() => rmSync(base, { recursive: true, force: true }));
  await writeGenesis(join(base, "genesis.json"), GENESIS);
  return base;
}

/** A signer's folder for two nodes. Its lease is long, so that a slow machine loses none. */
export async function folderOf(t, leaseMs = 60_000) {
  const base = await baseOf(t);
  const folder = join(base, "signer");
  const nodes = ["first", "second"].map((name) => ({ name, keyFile: join(base, `${name}.key`) }));
  const genesis = join(base, "genesis.json");
  const made = await createSignerFolder({
    folder,
    genesis,
    keys: KEYS,
    passphrase: PASSPHRASE,
    cost: 10,
    listen: "127.0.0.1:0",
    leaseMs,
    nodes,
  });
  const nodeKeys = await Promise.all(nodes.map(({ keyFile }) => readNodeKeyFile(keyFile, PASSPHRASE)));
  const accessOf = (address: string, node = 0) => ({
    chainId: CHAIN_ID,
    address,
    signerKey: fromHex(made.signerKey),
    linkSecret: nodeKeys[node].linkSecret,
  });
  return { base, folder, nodeKeys, accessOf };
}

export async function start(t, folder: string, { config = {}, ...change } = {}) {
  const server = await startSigner({
    files: createRealFiles(),
    folder,
    config: { ...(await readSignerConfig(folder)), listen: "127.0.0.1:0", ...config },
    passphrase: PASSPHRASE,
    acceptMissingCounter: false,
    log: () => undefined,
    ...change,
  });
  t.teardown(() => server.close());
  return server;
}

export function connect(t, access, change = {}) {
  const seen = { grants: [], losses: [], releasesAsked: 0 };
  const client = connectSigner({
    ...access,
    report: () => REPORT,
    boundary: () => undefined,
    onGranted: (grant) => seen.grants.push(grant),
    onLost: (reason) => seen.losses.push(reason),
    onReleaseAsked: () => seen.releasesAsked++,
    log: { info: () => undefined, warn: () => undefined },
    ...change,
  });
  t.teardown(() => client.close());
  return { client, seen, becomes: (type: string) => until(() => client.state.type === type) };
}

/** Gives up after two minutes. */
export async function until(isMet: () => boolean): Promise<void> {
  for (const endMs = Date.now() + 120_000; !isMet(); await pause(10)) if (Date.now() > endMs) throw new Error(`never met: ${isMet}`);
}
