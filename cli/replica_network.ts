/** Creates a network whose validators each run inside a replica of the user's state machine. */

import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { usageFailure } from "../command/failure.ts";
import { ed25519PublicKeyOf } from "../crypto/ed25519_sodium.ts";
import { readTextFileSync } from "../node/config/text_file.ts";
import { writeFiles } from "../testnet/export/deployment.ts";
import { VALIDATORS_DEFAULT } from "../testnet/export/options.ts";
import { jsonText } from "../testnet/export/parts.ts";
import { folderOf } from "../testnet/export/placement.ts";
import { toHex } from "../types/bytes.ts";
import { SEALING_SUITES } from "../types/sealing/sealing.ts";
import { initNetwork } from "./network_init.ts";

export interface ReplicaNetworkOptions {
  /** One for each replica: the addresses at which the hosts reach each other. Default: four replicas on this machine. */
  readonly hosts?: readonly string[] | undefined;
  /** The first peer port of a host. The RPC ports follow after the peer ports. Default: those of `sealstone network init`. */
  readonly port?: number | undefined;
  /** True gives the chain the encrypted mempool, so that no validator sees an entry before its position is final. Writes then take longer.
   *  Default: false. */
  readonly sealed?: boolean | undefined;
}

/** The fullest transaction costs about 1,000 units, so this pays for a million of them a second, for far longer than any chain lives. */
const FUNDS = 10n ** 24n;
const ASSET = 1;

/** Throws CommandFailure. */
export async function writeReplicaNetwork(directory: string, options: ReplicaNetworkOptions): Promise<void> {
  const { hosts, port, sealed = false, ...others } = options;
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) throw usageFailure(`createReplicaNetwork has no option "${unknown}"; it takes hosts, port and sealed`);
  if (typeof sealed !== "boolean") throw usageFailure("sealed must be true or false");
  if (hosts !== undefined && !Array.isArray(hosts as unknown)) throw usageFailure("hosts must be a list of addresses");
  const count = hosts?.length ?? VALIDATORS_DEFAULT;
  const accounts = Array.from({ length: count }, newAccount);
  const replicas = accounts.map(({ id }) => id);
  // The issuer's key is not kept. Only these accounts can ever pay fees, so no stranger can fill the log.
  const template = {
    parameters: { feeAsset: ASSET, sealingSuite: sealed ? SEALING_SUITES.tdh2Ristretto255 : SEALING_SUITES.none },
    assets: [{ asset: ASSET, decimals: 0, issuer: newAccount().id }],
    balances: replicas.map((account) => ({ account, asset: ASSET, amount: `${FUNDS}` })),
    modules: [{ name: "namespaces", parameters: { deposit: "1" } }],
  };
  const scratch = mkdtempSync(join(tmpdir(), "sealstone-template-"));
  try {
    writeFileSync(join(scratch, "template.json"), JSON.stringify(template));
    const { validators } = await initNetwork(directory, {
      template: join(scratch, "template.json"),
      isPrivate: true,
      ...(hosts && { hosts: hosts.join(",") }),
      ...(port !== undefined && { port: `${port}`, rpcPort: `${port + count}` }),
    });
    const files = validators.map(({ host, validator }) => ({
      path: `${folderOf(host)}/v${validator}/replica.json`,
      text: jsonText({ account: accounts[validator]?.seed, replicas }),
      isSecret: true as const,
    }));
    writeFiles(directory, files, 0o700);
    for (const { host, validator } of validators) preferBlockSync(join(directory, folderOf(host), `v${validator}`, "config.json"));
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** After some hours of absence a validator would use state sync, and lack the entries that its replica has missed (SM9). */
function preferBlockSync(configFile: string): void {
  const config = JSON.parse(readTextFileSync(configFile, "the configuration"));
  writeFileSync(configFile, jsonText({ ...config, preferBlockSync: true }));
}

function newAccount(): { readonly id: string; readonly seed: string } {
  const seed = new Uint8Array(randomBytes(32));
  return { id: toHex(ed25519PublicKeyOf(seed)), seed: toHex(seed) };
}
