/** Checks that the validators of `sealstone init` and of `sealstone init --replica` load and serve nothing of the exchange. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { CORES_VARIABLE } from "../../node/threads/count.ts";
import { assert } from "../../types/assert.ts";
import { choosePortRange } from "../docs/sandbox.ts";
import { EXCHANGE } from "./code.ts";
import { DEADLINE_MS, type Project } from "./project.ts";

interface Validator {
  readonly cwd: string;
  readonly args: readonly string[];
  /** What it prints when it serves. */
  readonly ready: RegExp;
  readonly rpcPort: number;
}

/** Node runs this first in each thread, and in each process that one starts. */
const RECORDER = `
const { appendFileSync } = require("node:fs");
require("node:module").registerHooks({
  resolve(specifier, context, next) {
    const resolved = next(specifier, context);
    appendFileSync(process.env.LOADED_FILES, resolved.url + "\\n");
    return resolved;
  },
});
`;
/** The bundler begins the code of each source with this comment. */
const SOURCE = /(?<=^\/\/ )\S+\.tsx?$/gm;
/** `/v1/orders` is not among them: it is the WebSocket on which every chain takes transactions. */
const ROUTE_OF_EXCHANGE =
  /\/(markets|\{id\}\/orders|subaccounts|venue|oracles|margin|options|lending|guards|settlement|statements|bridges|blobs|shards|programs|channels|rollups|validity|hidden|custody)(\/|$)/;

export async function checkClusterAlone(project: Project, { node, command }: Readonly<Record<"node" | "command", string>>): Promise<void> {
  const [application, replica] = [join(project.folder, "alone"), join(project.folder, "alone-replica")];
  const [port, rpcPort, replicaPort, apiPort] = [
    await choosePortRange(),
    await choosePortRange(),
    await choosePortRange(),
    await choosePortRange(),
  ];
  await project.run(node, [command, "init", application]);
  const network = ["--validators", "1", "--application", "names.ts", "--port", `${port}`, "--rpc-port", `${rpcPort}`];
  await project.run(node, [command, "network", "init", "network", ...network], application);
  await project.run(node, [command, "init", replica, "--replica"]);
  const create = `await (await import("sealstone/node")).createReplicaNetwork("network", { hosts: ["127.0.0.1"], port: ${replicaPort} })`;
  await project.run(node, ["--input-type=module", "-e", create], replica);

  const folder = join("network", "127.0.0.1", "v0");
  const [config, passphrase] = [join(folder, "config.json"), join(folder, "passphrase")];
  const { rpc } = JSON.parse(readFileSync(join(replica, config), "utf8")) as { readonly rpc: { readonly port: number } };
  const validators: Readonly<Record<string, Validator>> = {
    init: {
      cwd: application,
      args: [command, "validator", "--config", config, "--passphrase-file", passphrase, "--application", "names.ts"],
      ready: /ready/,
      rpcPort,
    },
    "init --replica": { cwd: replica, args: ["start.ts", folder, `${apiPort}`], ready: /serves/, rpcPort: rpc.port },
  };
  const findings: string[] = [];
  for (const [name, validator] of Object.entries(validators))
    for (const finding of await exchangeIn(validator, project, node)) findings.push(`a validator of ${name} ${finding}`);
  if (findings.length > 0) throw new Error(findings.join("\n"));
}

async function exchangeIn({ cwd, args, ready, rpcPort }: Validator, { env }: Project, node: string): Promise<readonly string[]> {
  const [recorder, record] = [join(cwd, "recorder.cjs"), join(cwd, "loaded.txt")];
  writeFileSync(recorder, RECORDER);
  const child = spawn(node, args, {
    cwd,
    // With so many cores, it starts all its threads.
    env: { ...env, NODE_OPTIONS: `--require ${JSON.stringify(recorder)}`, LOADED_FILES: record, [CORES_VARIABLE]: "4" },
    stdio: ["ignore", "pipe", "inherit"],
    timeout: DEADLINE_MS,
  });
  const closed = once(child, "close");
  let paths: readonly string[] = [];
  try {
    for await (const line of createInterface({ input: child.stdout })) if (ready.test(line)) break;
    child.stdout.resume();
    const document = (await (await fetch(`http://127.0.0.1:${rpcPort}/v1/openapi.json`)).json()) as { readonly paths: object };
    paths = Object.keys(document.paths);
  } finally {
    child.kill();
    await closed;
  }
  const urls = new Set(readFileSync(record, "utf8").match(/^file:.*\/sealstone\/dist\/.*\.js$/gm));
  const sources = [...urls].flatMap((url) => readFileSync(fileURLToPath(url), "utf8").match(SOURCE) ?? []);
  assert(sources.includes("node/node.ts") && paths.includes("/v1/status"), "the record has the node, and the document its routes");
  return [
    ...sources.filter((source) => source.startsWith(EXCHANGE)).map((source) => `loads ${source}`),
    ...paths.filter((path) => ROUTE_OF_EXCHANGE.test(path)).map((path) => `documents ${path}`),
  ];
}
