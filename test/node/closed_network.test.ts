/** Four closed validators and one of their full nodes, as `network init --closed` writes them, on real processes. An outsider is refused, loads a snapshot
 *  from the full node, and becomes a member. */

import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { setTimeout as pause } from "node:timers/promises";
import { promisify } from "node:util";
import t from "tap";
import { initNetwork } from "../../cli/network_init.ts";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../command/runtimes.ts";
import { ed25519PublicKeyOf } from "../../crypto/ed25519_sodium.ts";
import { KEY_FILE_COST_MIN } from "../../crypto/key_file.ts";
import { newKeys, writeKeyFile } from "../../node/config/key_store.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { inDirectory } from "../../scripts/bench/harness.ts";
import { chooseFreePorts } from "../../testnet/network/ports.ts";
import { launcherOf } from "../../testnet/processes/launcher_program.ts";
import { createSupervisor } from "../../testnet/processes/processes.ts";
import { toHex } from "../../types/bytes.ts";

t.setTimeout(300_000);

const NAMES = ["v0", "v1", "v2", "v3", "f0", "v4"] as const;
/** v4 gets no blocks before it has a snapshot. */
const distancesOf = (name: string): string =>
  JSON.stringify({ commonHeightsApart: 16, ...(name === "v4" && { joiningLead: 24, farBlocksMs: 600_000 }) });
const TEMPLATE = { members: { epochMsMin: 1_000 }, parameters: { heartbeatMs: 200 } };
const addressOf = (port: number | undefined): string => `/ip4/127.0.0.1/tcp/${port}`;

/** Resolves with the first status that `isWanted`. A node does not answer while it starts again from a snapshot. */
async function until(rpcPort: number | undefined, isWanted: (status: never) => unknown) {
  for (; ; await pause(200)) {
    const status = await fetch(`http://127.0.0.1:${rpcPort}/v1/status`).then(
      (response) => response.json(),
      () => undefined,
    );
    if (status !== undefined && isWanted(status as never)) return status;
  }
}

async function sealstone(...args: readonly string[]) {
  const { command, args: words } = commandLineOf(OWN_RUNTIME, "scripts/sealstone.ts", [...args, "--json"]);
  return (await promisify(execFile)(command, words, { cwd: PROJECT_ROOT })).stdout;
}

/** Returns the account of v4, which lists validator 0 and the full node. */
async function writeFiles(directory: string, ports: readonly number[]): Promise<string> {
  const template = join(directory, "template.json");
  writeFileSync(template, JSON.stringify(TEMPLATE));
  await initNetwork(join(directory, "net"), { closed: true, template });
  const host = join(directory, "net", "127.0.0.1");
  // Ports 4001 to 4008 become the first eight, and 8080 to 8087 the next.
  const free = (port: string): string => `${ports[Number(port) - (port.startsWith("4") ? 4_001 : 8_072)]}`;
  for (const file of NAMES.slice(0, -1).map((name) => join(host, name, "config.json")))
    writeFileSync(file, readFileSync(file, "utf8").replace(/\b(400[1-8]|808[0-7])\b/g, free));
  const [keys, passphrase] = [newKeys((await loadBlsBackend()).suite), "eight characters"];
  mkdirSync(join(host, "v4"));
  await writeKeyFile(join(host, "v4", "keys.json"), keys, passphrase, { cost: KEY_FILE_COST_MIN });
  writeFileSync(join(host, "v4", "passphrase"), passphrase, { mode: 0o600 });
  const own = { genesis: "../genesis.json", keyFile: "keys.json", dataDirectory: "data", history: 1 };
  const peers = [{ validator: 0, addresses: [addressOf(ports[0])] }, { addresses: [addressOf(ports[4])] }];
  writeFileSync(
    join(host, "v4", "config.json"),
    JSON.stringify({ ...own, listen: [addressOf(ports[16])], rpc: { port: ports[17] }, peers }),
  );
  return toHex(ed25519PublicKeyOf(keys.ed25519Seed));
}

t.test("CN1, CN4: a stranger is refused, syncs from the full node, sends through it, and is admitted as a member", (t) =>
  inDirectory(async (directory) => {
    const ports = await chooseFreePorts(18);
    const [validator, fullNode, newcomer] = [ports[8], ports[12], ports[17]];
    const account = await writeFiles(directory, ports);
    const fileOf = (name: string, file: string): string => join(directory, "net", "127.0.0.1", name, file);
    const keysOf = (name: string) => ["--config", fileOf(name, "config.json"), "--passphrase-file", fileOf(name, "passphrase")];
    const plans = NAMES.map((name, index) => {
      const commandLine = commandLineOf(OWN_RUNTIME, launcherOf(), ["--state-sync", distancesOf(name)]);
      return { index, name, runtime: OWN_RUNTIME, commandLine, input: JSON.stringify(keysOf(name)), logPath: fileOf(name, "log") };
    });
    const nodes = createSupervisor({ plans, cwd: PROJECT_ROOT, env: process.env, onCrash: (exit) => t.fail(exit.logTail.join("\n")) });
    t.teardown(() => nodes.killAllNow());
    try {
      for (const { index } of plans) nodes.prepare(index);
      await Promise.all([0, 1, 2, 3].map((index) => nodes.start(index, 120_000)));
      t.match(await until(validator, () => true), { whyNoOwnNodes: /reaches none of its own nodes/ });
      await nodes.start(4, 120_000);
      const { peers } = await until(fullNode, (status) => status.finalHeight >= 48 && status.sealing.phase === "live");
      t.strictSame(
        peers.flatMap(({ addresses }) => addresses),
        [],
        "CN3",
      );
      const payer = ["--seed-file", join(directory, "net", "account.seed"), "--node", `127.0.0.1:${fullNode}`];
      await sealstone("pay", "10", "USD", "--to", account, "--open", "--sealed", ...payer);

      await nodes.start(5, 120_000);
      const synced = await until(newcomer, (status) => status.oldestHeight > 1 && status.peers.length > 0);
      t.same(
        synced.peers.map((peer) => peer.validator),
        [undefined],
        "it has a snapshot, and the full node alone",
      );
      const refusing = await until(validator, ({ closed }) => closed.refusedCount > 0);
      t.match(refusing, { closed: { ownNodes: [{ isConnected: true }] }, whyNoOwnNodes: undefined });
      t.match(await (await fetch(`http://127.0.0.1:${validator}/metrics`)).text(), /^sealstone_own_nodes_connected 1$/m);

      await until(newcomer, ({ finalHeight }) => finalHeight >= refusing.finalHeight);
      await sealstone("validator", "register", addressOf(ports[16]), ...keysOf("v4"));
      await Promise.all(["v0", "v1", "v2"].map((name) => sealstone("validator", "approve", account, ...keysOf(name))));
      await until(newcomer, (status) => status.validator === 4);
      const admitting = await until(validator, (status) => status.peers.some((peer) => peer.validator === 4 && peer.isLinked));
      t.equal(admitting.validators, 5);
    } finally {
      await nodes.stopAll(5_000);
    }
  }),
);
