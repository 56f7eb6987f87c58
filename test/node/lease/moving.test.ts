/** A validator of a running network moves to a signer and back, with the operator's commands. While validator 3 is stopped, a block is
 *  final only if validator 0 signs. */

import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { promisify } from "node:util";
import t, { type Test } from "tap";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../../command/runtimes.ts";
import { canBind, chooseFreePorts } from "../../../testnet/network/ports.ts";
import { createSupervisor } from "../../../testnet/processes/processes.ts";
import { until } from "../../../testnet/scenarios/process_scenarios/until.ts";

t.setTimeout(600_000);
const [SIGNER, READY_MS, STOP_MS] = [4, 120_000, 20_000];

async function sealstone(...words: readonly string[]) {
  const { command, args, env } = commandLineOf(OWN_RUNTIME, "scripts/sealstone.ts", [...words, "--json"]);
  const { stdout } = await promisify(execFile)(command, [...args], { env: { ...process.env, ...env } });
  return JSON.parse(stdout);
}

/** The first of nine free ports in a row. */
async function freeRange(): Promise<number> {
  const [first = 0] = await chooseFreePorts(1);
  const areFree = await Promise.all(Array.from({ length: 9 }, (_, offset) => canBind(first + offset)));
  return areFree.every(Boolean) ? first : freeRange();
}

async function setUp(t: Test) {
  const directory = t.testdir({ "template.json": JSON.stringify({ members: { epochMsMin: 1_000 } }) });
  const [net, signer, port] = [join(directory, "net"), join(directory, "signer"), await freeRange()];
  await sealstone("network", "init", net, "--template", join(directory, "template.json"), "--port", `${port}`, "--rpc-port", `${port + 4}`);
  const fileOf = (validator: number, name: string): string => join(net, "127.0.0.1", `v${validator}`, name);
  const passphraseOf = (validator: number) => ["--passphrase-file", fileOf(validator, "passphrase")];
  const config = ["--config", fileOf(0, "config.json")];
  const urlOf = (validator: number): string => `http://127.0.0.1:${port + 4 + validator}`;
  const ask = async (validator: number, path: string) => (await fetch(`${urlOf(validator)}/v1/${path}`)).json();
  const lines = [
    ...[0, 1, 2, 3].map((index) => ["scripts/validator.ts", "--config", fileOf(index, "config.json"), ...passphraseOf(index)]),
    ["scripts/signer.ts", "run", signer, "--json", ...passphraseOf(0)],
  ];
  const plans = lines.map(([script = "", ...args], index) => {
    const commandLine = commandLineOf(OWN_RUNTIME, script, args);
    return { index, name: `process ${index}`, runtime: OWN_RUNTIME, commandLine, input: "", logPath: join(directory, `log${index}`) };
  });
  const supervisor = createSupervisor({
    plans,
    cwd: PROJECT_ROOT,
    env: process.env,
    onCrash: (exit) => t.fail("a process ended", { exit }),
  });
  const start = (...indices: readonly number[]) => Promise.all(indices.map((index) => supervisor.start(index, READY_MS)));
  const stop = (...indices: readonly number[]) => Promise.all(indices.map((index) => supervisor.stop(index, STOP_MS)));
  async function goesOn(when: string): Promise<void> {
    const { finalHeight } = await ask(1, "status");
    await until(`blocks are final ${when}`, async () => (await ask(0, "status")).finalHeight > finalHeight + 3);
    t.match(await ask(0, "status"), { hasStoppedSigning: false, hasDiverged: false }, when);
  }

  return { net, signer, port, fileOf, passphraseOf, config, urlOf, ask, supervisor, start, stop, goesOn };
}

t.test(
  "RS15, RS4: a validator signs after an import, after a rotation to its signer's id, and after the export",
  { timeout: 600_000 },
  async (t) => {
    const { net, signer, port, fileOf, passphraseOf, config, urlOf, ask, supervisor, start, stop, goesOn } = await setUp(t);
    try {
      await start(0, 1, 2, 3);
      await until("there is a sealing key", async () => (await ask(0, "sealing")).keyId !== undefined);
      const { own } = await ask(0, "members");
      await sealstone("pay", "10", "USD", "--to", own.key, "--open", "--seed-file", join(net, "account.seed"), "--node", urlOf(1));

      await stop(0);
      await sealstone("signer", "import", ...config, "--out", signer, "--listen", `127.0.0.1:${port + 8}`, ...passphraseOf(0));
      t.match(await sealstone("validator", "--check", ...config, ...passphraseOf(0)), {
        validator: 0,
        signer: { address: `127.0.0.1:${port + 8}` },
      });
      await start(0);
      await goesOn("at a node whose signer is down");
      t.match(await sealstone("why", "--node", urlOf(0)), {
        isFinal: true,
        signer: { role: "unreachable", why: /has not reached its signer/ },
      });
      t.equal((await ask(0, "members")).own, null, "it shows no store id of its own");
      await Promise.all([start(SIGNER), stop(3)]);
      await goesOn("with the signer");
      t.equal((await ask(0, "members")).own.store, own.store, "the signer has the store's id");
      await t.rejects(sealstone("validator", "handover", ...config, ...passphraseOf(0)), /no standby is connected/);
      await t.rejects(sealstone("validator", "rotate", ...config, ...passphraseOf(0)), /on the signer's host, with --key-file/);

      await start(3);
      await sealstone("validator", "rotate", "--key-file", join(signer, "validator.key"), "--node", urlOf(0), ...passphraseOf(0));
      await until("the next epoch begins", async () => (await ask(0, "members")).epoch === 1);
      t.match(
        (await ask(0, "members")).seats.find(({ key }) => key === own.key),
        { store: own.store },
      );
      await stop(3);
      await goesOn("in the next epoch");

      await stop(0);
      await stop(SIGNER);
      await sealstone("signer", "export", signer, ...config);
      t.notMatch(readFileSync(fileOf(0, "config.json"), "utf8"), '"signer"');
      await start(0);
      await goesOn("with local keys again");
      t.same((await ask(1, "members")).convictions, []);
    } finally {
      await supervisor.stopAll(STOP_MS);
    }
  },
);
