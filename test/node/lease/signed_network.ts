/** A network of real processes, made with the operator's commands, whose validator 0 has a signer. Of two validators both are needed, so
 *  there every final block shows that the signer signs. */

import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { promisify } from "node:util";
import type { Test } from "tap";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../../command/runtimes.ts";
import { chooseFreePorts } from "../../../testnet/network/ports.ts";
import { createSupervisor, type Supervisor } from "../../../testnet/processes/processes.ts";
import { until } from "../../../testnet/scenarios/process_scenarios/until.ts";
import { temporaryDirectory } from "../../released/releases.ts";

export const TEST_MS = 900_000;
export const WAIT_MS = 240_000;
const STOP_MS = 60_000;

export const readJson = (file: string) => JSON.parse(readFileSync(file, "utf8"));
export const editJson = (file: string, change: object): void => writeFileSync(file, JSON.stringify({ ...readJson(file), ...change }));

/** Nodes are named v0, v1 and so on, and "standby". */
export class SignedNetwork {
  signer: string;
  signerAddress = "";
  readonly #test: Test;
  readonly #directory: string;
  readonly #running = new Map<string, Supervisor>();
  #ports: readonly number[] = [];

  constructor(test: Test) {
    this.#test = test;
    this.#directory = temporaryDirectory(test);
    this.signer = this.path("signer");
    test.teardown(() => this.stop(...this.#running.keys()));
  }

  readonly path = (...names: string[]): string => join(this.#directory, "net", "127.0.0.1", ...names);
  readonly configOf = (node: string): string => (node === "standby" ? this.path("v0", "standby.json") : this.path(node, "config.json"));
  readonly passphraseOf = (node: string): string[] => ["--passphrase-file", join(this.configOf(node), "..", "passphrase")];
  readonly urlOf = (node: string): string => `http://127.0.0.1:${readJson(this.configOf(node)).rpc.port}`;
  readonly logOf = (name: string): string => readFileSync(this.path(`${name}.log`), "utf8");

  async init(validators: number, genesis: object = {}, flags: readonly string[] = []): Promise<void> {
    const template = join(this.#directory, "template.json");
    writeFileSync(template, JSON.stringify({ parameters: { heartbeatMs: 200 }, ...genesis }));
    await this.command("network", "init", join(this.#directory, "net"), "--validators", `${validators}`, "--template", template, ...flags);
    const [signerPort, ...ports] = await chooseFreePorts(3 + 2 * validators);
    this.#ports = ports;
    this.signerAddress = `127.0.0.1:${signerPort}`;
    const peers = Array.from({ length: validators }, (_, validator) => ({ validator, addresses: this.#portsOf(validator).listen }));
    for (const { validator } of peers)
      editJson(this.configOf(`v${validator}`), { ...this.#portsOf(validator), peers: peers.toSpliced(validator, 1) });
    const folder = ["--out", this.signer, "--listen", this.signerAddress, "--counter-file", this.path("counter")];
    await this.command("signer", "import", "--config", this.configOf("v0"), ...folder, "--never-signed", ...this.passphraseOf("v0"));
    // A slow machine must not move the lease.
    editJson(join(this.signer, "signer.json"), { leaseMs: 30_000 });
  }

  async addStandby(): Promise<void> {
    const keyFile = this.path("standby.key");
    await this.command("signer", "add-node", this.signer, "--name", "standby", "--out", keyFile, ...this.passphraseOf("v0"));
    const own = { keyFile, dataDirectory: "standby-data", ...this.#portsOf(this.#ports.length / 2 - 1) };
    writeFileSync(this.configOf("standby"), JSON.stringify({ ...readJson(this.configOf("v0")), ...own }));
  }

  async command(...words: string[]) {
    const { command, args, env } = commandLineOf(OWN_RUNTIME, "scripts/sealstone.ts", [...words, "--json"]);
    const { stdout } = await promisify(execFile)(command, [...args], { env: { ...process.env, ...env }, timeout: WAIT_MS });
    return JSON.parse(stdout);
  }

  async run(name: string, script: string, args: readonly string[]): Promise<void> {
    const commandLine = commandLineOf(OWN_RUNTIME, script, args);
    const plans = [{ index: 0, name, runtime: OWN_RUNTIME, commandLine, input: "", logPath: this.path(`${name}.log`) }];
    const onCrash = (exit) => this.#test.fail("a process ended", { exit });
    const supervisor = createSupervisor({ plans, cwd: PROJECT_ROOT, env: process.env, onCrash });
    this.#running.set(name, supervisor);
    await supervisor.start(0, WAIT_MS);
  }

  startSigner(...flags: string[]): Promise<void> {
    return this.run("signer", "scripts/signer.ts", ["run", this.signer, "--json", ...this.passphraseOf("v0"), ...flags]);
  }

  async start(...nodes: string[]): Promise<void> {
    await Promise.all(
      nodes.map((node) => this.run(node, "scripts/validator.ts", ["--config", this.configOf(node), ...this.passphraseOf(node)])),
    );
  }

  async stop(...names: string[]): Promise<void> {
    await Promise.all(names.map((name) => this.#running.get(name)?.stopAll(STOP_MS)));
  }

  /** Resolves with the first status that meets the condition. A node's RPC is down while it adopts a snapshot. */
  async statusWhen(node: string, what: string, isMet: (status) => boolean) {
    let status: object | undefined;
    const look = async (): Promise<boolean> => {
      status = await fetch(`${this.urlOf(node)}/v1/status`)
        .then((response) => (response.ok ? response.json() : undefined))
        .catch(() => undefined);
      return status !== undefined && isMet(status);
    };
    await until(`${node}: ${what}`, look, WAIT_MS).catch((error) => {
      throw Object.assign(error, { status, logs: [node, "signer"].map((name) => this.logOf(name).slice(-3_000)) });
    });
    return status;
  }

  /** Waits for more blocks than can have been on their way, with this node as the validator. */
  async goesOn(node: string, when: string): Promise<void> {
    const { height } = await this.statusWhen("v1", "it responds", () => true);
    const status = await this.statusWhen(node, when, ({ finalHeight, validator }) => finalHeight > height + 6 && validator === 0);
    this.#test.match(status, { hasStoppedSigning: false, hasDiverged: false }, when);
    this.#test.notMatch(this.logOf(node), /refused a vote or proposal \((?!noLease)/, `${when}, and no vote is refused`);
  }

  #portsOf(index: number) {
    const listen = [`/ip4/127.0.0.1/tcp/${this.#ports[2 * index]}`];
    return { listen, announce: listen, rpc: { host: "127.0.0.1", port: this.#ports[2 * index + 1] } };
  }
}
