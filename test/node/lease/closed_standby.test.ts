/** A standby in a closed network, on real processes and with the operator's commands. Validator 3 never starts, so a block is final
 *  only if a node of validator 0 votes. */

import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { promisify } from "node:util";
import t from "tap";
import { initNetwork } from "../../../cli/network_init.ts";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../../command/runtimes.ts";
import { chooseFreePorts } from "../../../testnet/network/ports.ts";
import { createSupervisor } from "../../../testnet/processes/processes.ts";
import { until } from "../../../testnet/scenarios/process_scenarios/until.ts";

t.setTimeout(600_000);
const READY_MS = 180_000;
const NODES = ["v0", "v0b", "v1", "v2", "f0"];
const SIGNER = NODES.length;
/** A loaded machine must not move the lease. */
const LEASE_MS = 10_000;

async function sealstone(...words: readonly string[]): Promise<void> {
  const { command, args, env } = commandLineOf(OWN_RUNTIME, "scripts/sealstone.ts", words);
  await promisify(execFile)(command, [...args], { env: { ...process.env, ...env } });
}

const readJson = (path: string) => JSON.parse(readFileSync(path, "utf8"));

async function writeFiles(directory: string) {
  const ports = await chooseFreePorts(19);
  await initNetwork(join(directory, "net"), { closed: true });
  const fileOf = (name: string, file: string): string => join(directory, "net", "127.0.0.1", name, file);
  const configOf = (name: string): string => fileOf(name, "config.json");
  const passphraseOf = (name: string) => ["--passphrase-file", fileOf(name.slice(0, 2), "passphrase")];
  // Ports 4001 to 4008 become the first eight, and 8080 to 8087 the next.
  const free = (port: string): string => `${ports[Number(port) - (port.startsWith("4") ? 4_001 : 8_072)]}`;
  for (const file of ["v0", "v1", "v2", "f0"].map(configOf))
    writeFileSync(file, readFileSync(file, "utf8").replace(/\b(400[1-8]|808[0-7])\b/g, free));

  const signer = join(directory, "signer");
  const imported = ["--config", configOf("v0"), "--out", signer, "--listen", `127.0.0.1:${ports[18]}`, "--never-signed"];
  await sealstone("signer", "import", ...imported, ...passphraseOf("v0"));
  mkdirSync(fileOf("v0b", ""));
  await sealstone("signer", "add-node", signer, "--name", "standby", "--out", fileOf("v0b", "standby.key"), ...passphraseOf("v0"));
  writeFileSync(join(signer, "signer.json"), JSON.stringify({ ...readJson(join(signer, "signer.json")), leaseMs: LEASE_MS }));
  const own = { keyFile: "standby.key", dataDirectory: "data", listen: [`/ip4/127.0.0.1/tcp/${ports[16]}`], rpc: { port: ports[17] } };
  writeFileSync(configOf("v0b"), JSON.stringify({ ...readJson(configOf("v0")), ...own }));
  return {
    urls: NODES.map((name) => `http://127.0.0.1:${readJson(configOf(name)).rpc.port}`),
    lines: [
      ...NODES.map((name) => ["scripts/validator.ts", "--config", configOf(name), ...passphraseOf(name)]),
      ["scripts/signer.ts", "run", signer, "--json", ...passphraseOf("v0")],
    ],
  };
}

t.test(
  "CN4, SB1, RS10: a standby follows through its full node, replaces a frozen node, and is replaced in turn",
  { timeout: 600_000 },
  async (t) => {
    const directory = t.testdir();
    const { urls, lines } = await writeFiles(directory);
    const plans = lines.map(([script, ...args], index) => {
      const commandLine = commandLineOf(OWN_RUNTIME, script, args);
      return { index, name: `process ${index}`, runtime: OWN_RUNTIME, commandLine, input: "", logPath: join(directory, `log${index}`) };
    });
    const supervisor = createSupervisor({ plans, cwd: PROJECT_ROOT, env: process.env, onCrash: (exit) => t.fail(exit.logTail.join("\n")) });
    t.teardown(() => supervisor.killAllNow());
    const statusOf = async (node: number) => (await fetch(`${urls[node]}/v1/status`)).json();
    async function advances(node: number, role: string) {
      const { finalHeight } = await statusOf(NODES.indexOf("v1"));
      let status: object;
      await until(`${NODES[node]} is ${role}, and has new blocks`, async () => {
        status = await statusOf(node);
        return status.signer.role === role && status.finalHeight > finalHeight + 3;
      });
      t.match(status, { hasStoppedSigning: false, hasDiverged: false }, `${NODES[node]} as ${role}`);
      return status;
    }
    try {
      await Promise.all([0, 2, 3, 4, SIGNER].map((index) => supervisor.start(index, READY_MS)));
      await advances(0, "active");
      await supervisor.start(1, READY_MS);
      const { peers } = await advances(1, "standby");
      t.same(
        peers.map(({ validator }) => validator),
        [undefined],
        "no validator admits the standby",
      );
      await until("its warm connections make a quorum (RS14)", async () => (await statusOf(1)).signer.why === null);

      supervisor.pause(0);
      await advances(1, "active");
      supervisor.resume(0);
      await advances(0, "standby");
      await supervisor.stop(1, 20_000);
      await advances(0, "active");
    } finally {
      await supervisor.stopAll(20_000);
    }
  },
);
