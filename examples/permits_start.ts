/** `node start.ts` runs four members, each in a process with its own validator. `node start.ts FOLDER PORT` runs one. */

import { fork } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import process from "node:process";
import { pathToFileURL } from "node:url";

const [folder, port] = process.argv.slice(2);
const { API_PORT = "7000", NODE_PORT = "7100", APPLICATION = "permits.ts" } = process.env;
const { createConsortium, readMemberAccount, startNode } = await import("../scripts/entries/node.ts");
if (folder === undefined) {
  if (!existsSync("network")) await createConsortium("network", { application: APPLICATION, port: Number(NODE_PORT) });
  const children = [0, 1, 2, 3].map((at) => fork(import.meta.filename, [`network/member${at}`, `${Number(API_PORT) + at}`]));
  // This process ends last, so that the next start finds the ports and files free.
  for (const child of children) for (const event of ["SIGINT", "SIGTERM"]) process.on(event, () => child.killed || child.kill());
  for (const child of children) child.once("exit", (code) => (process.exitCode ||= code ?? 0));
  const firsts = await Promise.all(children.map((child) => Promise.race([once(child, "message"), once(child, "exit")])));
  console.log(`${firsts.filter(([first]) => first === "ready").length} of 4 members run. Ctrl-C stops them.`);
} else {
  const [{ application }, { serve }] = await Promise.all([import(pathToFileURL(APPLICATION).href), import("./permits_api.ts")]);
  const files = { config: `${folder}/config.json`, passphraseFile: `${folder}/passphrase`, application: APPLICATION };
  const logger = { error: console.error, warn: console.error, info: () => undefined, debug: () => undefined };
  await using node = await startNode({ ...files, logger, account: await readMemberAccount(files.config, files) });
  const api = await serve({ client: node.client, application, port: Number(port ?? API_PORT) });
  console.log(`${folder}: process ${process.pid} has its node at ${node.url}, and serves ${api.url}`);
  if (process.connected) process.send?.("ready");
  for (const event of ["SIGINT", "SIGTERM", "disconnect"]) process.once(event, () => void node.stop());
  process.exitCode = (await node.ended).exitCode;
  api.stop();
  if (process.connected) process.disconnect?.();
}
