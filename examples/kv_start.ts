/** `node start.ts` runs four replicas, each in a process with its own validator. `node start.ts FOLDER PORT [--resume-signing]` runs one. */

import { fork } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import process from "node:process";

const [folder, port, flag] = process.argv.slice(2);
const { API_PORT = "7000", NODE_PORT = "7100" } = process.env;
process.env.NODE_COMPILE_CACHE ??= `${import.meta.dirname}/node_modules/.cache/start`; // Shortens later starts of the forked processes.
if (folder === undefined) {
  if (!existsSync("network") && (await once(fork(import.meta.filename, ["--create"]), "exit"))[0] !== 0) process.exit(1);
  const children = [0, 1, 2, 3].map((at) => fork(import.meta.filename, [`network/127.0.0.1/v${at}`, `${Number(API_PORT) + at}`]));
  // This process loads none of Sealstone. It ends last, so that the next start finds the ports and files free. npm repeats the signal.
  for (const child of children) for (const event of ["SIGINT", "SIGTERM"]) process.on(event, () => child.killed || child.kill());
  for (const child of children) child.once("exit", (code) => (process.exitCode ||= code ?? 0));
  const firsts = await Promise.all(children.map((child) => Promise.race([once(child, "message"), once(child, "exit")])));
  const count = firsts.filter(([first]) => first === "ready").length;
  console.log(`${count === 4 ? "Four" : `Only ${count} of 4`} replicas run. Ctrl-C stops them.`);
} else if (folder === "--create") await (await import("../scripts/entries/node.ts")).createReplicaNetwork("network", { port: +NODE_PORT });
else {
  const [{ startNode }, { serve }] = await Promise.all([import("../scripts/entries/node.ts"), import("./kv_store.ts")]);
  const { account, replicas } = JSON.parse(readFileSync(`${folder}/replica.json`, "utf8"));
  const log = (fields: object, message: string) => console.error(message, JSON.stringify(fields));
  const logger = { error: log, warn: log, info: () => undefined, debug: () => undefined };
  const files = { config: `${folder}/config.json`, passphraseFile: `${folder}/passphrase` };
  await using node = await startNode({ ...files, account, logger, resumeSigning: flag === "--resume-signing" });
  const store = await serve({ client: node.client, replicas, file: `${folder}/kv.sqlite`, port: Number(port ?? API_PORT) });
  console.log(`${folder}: process ${process.pid} serves ${store.url}`);
  if (process.connected) process.send?.("ready");
  // The process that has forked this one may end first.
  for (const event of ["SIGINT", "SIGTERM", "disconnect"]) process.once(event, () => void store.stop().then(node.stop));
  void node.ended.then(store.stop);
  const ended = store.ended.catch(async (error) => {
    if (error.reason !== "diverged") throw error;
    // Repaired replicas need a quorum of validators to replace their reports, so this validator goes on.
    console.error(`${folder}: ${error.message} Its validator runs until this process is stopped.`);
    process.exitCode = 1;
    await node.ended;
  });
  await ended.finally(() => process.connected && process.disconnect?.());
  await node.stop();
  process.exitCode = (await node.ended).exitCode || process.exitCode;
}
