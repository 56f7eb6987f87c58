/** Files of a process that joins a running testnet: a full node with keys of its own, or a second process with a validator's key. */

import { randomBytes } from "node:crypto";
import { copyFile, mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import * as z from "zod";
import { KEY_FILE_COST_MIN } from "../../crypto/key_file.ts";
import { type ConfigFile, HISTORY_GB_DEFAULT } from "../../node/config/config.ts";
import { readJsonFile, readLargeJsonFile } from "../../node/config/json_file.ts";
import { writeKeyFile } from "../../node/config/key_store.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { loopbackAddressOf, loopbackHost } from "../network/loopback.ts";
import { TESTNET_PASSPHRASE } from "../network/parameters.ts";
import { chooseFreePorts } from "../network/ports.ts";

export interface GuestPlan {
  /** The directory of the network, which has `validators` validators. */
  readonly directory: string;
  readonly validators: number;
  /** The name of the guest's folder in it. */
  readonly name: string;
  /** The validator whose key it uses. Undefined for a full node. */
  readonly twinOf: number | undefined;
  /** Default: a free port. */
  readonly listen?: string | undefined;
  /** The addresses of full nodes, which it lists in place of closed validators. */
  readonly fullNodes?: readonly string[] | undefined;
  /** Where it reaches a validator that listens on `address`. Default: there. */
  readonly addressOf?: (validator: number, address: string) => Promise<string>;
}

/** Returns the path of its configuration. */
export async function writeGuestFiles(plan: GuestPlan): Promise<string> {
  const { directory, name, twinOf, listen, fullNodes } = plan;
  const own = join(directory, name);
  await mkdir(join(own, "data"), { recursive: true, mode: 0o700 });
  const keyFile = join(own, "keys.json");
  if (twinOf === undefined) await writeNewKeys(keyFile);
  else await copyFile(join(directory, `v${twinOf}`, "keys.json"), keyFile);
  const [port, rpcPort] = await chooseFreePorts(2);
  const config: ConfigFile = {
    genesis: "../genesis.json",
    keyFile: "keys.json",
    dataDirectory: "data",
    observer: twinOf === undefined,
    listen: [listen ?? loopbackAddressOf(port)],
    peers: fullNodes?.map((address) => ({ addresses: [address] })) ?? (await peersOf(plan)),
    rpc: { host: loopbackHost(), port: listen === undefined ? (rpcPort ?? 0) : 0 },
    history: HISTORY_GB_DEFAULT,
    // A closed node would admit no other guest.
    open: (await readLargeJsonFile(join(directory, "genesis.json"), "genesis", applicationSchema)).application === "null" || undefined,
  };
  const path = join(own, "config.json");
  await writeFile(path, `${JSON.stringify(config, undefined, 2)}\n`);
  return path;
}

async function writeNewKeys(file: string): Promise<void> {
  const { suite } = await loadBlsBackend();
  const random = (): Uint8Array => new Uint8Array(randomBytes(32));
  const keys = { blsSecretKey: suite.deriveSecretKey(random()), ed25519Seed: random(), nodeSeed: random() };
  await writeKeyFile(file, keys, TESTNET_PASSPHRASE, { cost: KEY_FILE_COST_MIN });
}

/** Where the validators listen, as their own configurations say. */
function peersOf({ directory, validators, twinOf, addressOf }: GuestPlan): Promise<NonNullable<ConfigFile["peers"]>> {
  const others = Array.from({ length: validators }, (_, validator) => validator).filter((validator) => validator !== twinOf);
  return Promise.all(
    others.map(async (validator) => {
      const { listen } = await readJsonFile(join(directory, `v${validator}`, "config.json"), "configuration", listenSchema);
      return { validator, addresses: await Promise.all(listen.map(async (address) => addressOf?.(validator, address) ?? address)) };
    }),
  );
}

const listenSchema = z.looseObject({ listen: z.array(z.string()) });
const applicationSchema = z.looseObject({ application: z.string().optional() });
