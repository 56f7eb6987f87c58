/** `node start.ts` runs four replicas, each in a process with its own validator. `node start.ts FOLDER PORT` runs one. */

import { fork } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import process from "node:process";
import { createReplicaNetwork, startNode } from "../scripts/entries/node.ts";
import { serve } from "./kv_store.ts";

const [folder, port] = process.argv.slice(2);
const { API_PORT = "7000", NODE_PORT = "7100" } = process.env;

if (folder === undefined) {
  if (!existsSync("network")) await createReplicaNetwork("network", { port: Number(NODE_PORT) });
  const children = [0, 1, 2, 3].map((at) => fork(import.meta.filename, [`network/127.0.0.1/v${at}`, `${Number(API_PORT) + at}`]));
  await Promise.all(children.map((child) => once(child, "message")));
  console.log("Four replicas run. Ctrl-C stops them.");
} else {
  const { account, replicas } = JSON.parse(readFileSync(`${folder}/replica.json`, "utf8"));
  const log = (fields: object, message: string) => console.error(message, JSON.stringify(fields));
  const logger = { error: log, warn: log, info: () => undefined, debug: () => undefined };
  await using node = await startNode({ config: `${folder}/config.json`, passphraseFile: `${folder}/passphrase`, account, logger });
  const store = await serve({ client: node.client, replicas, file: `${folder}/kv.sqlite`, port: Number(port ?? API_PORT) });
  console.log(`${folder}: process ${process.pid} serves ${store.url}`);
  if (process.connected) process.send?.("ready");
  // The process that has forked this one may end first.
  for (const event of ["SIGINT", "SIGTERM", "disconnect"]) process.once(event, store.stop);
  void node.ended.then(store.stop);
  await store.ended.finally(() => process.connected && process.disconnect?.());
  await node.stop();
  process.exitCode = (await node.ended).exitCode;
}
