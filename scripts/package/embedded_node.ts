/** A user's program with a validator inside, on the installed package. Each of the node's threads must find its compiled file. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { THREAD_NAMES } from "../../node/threads/count.ts";
import type { Project } from "./project.ts";

const PROGRAM = `
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import process from "node:process";
import { startNode } from "sealstone/node";
import { application } from "./names.ts";

const account = readFileSync("net/account.seed", "utf8").trim();
process.chdir("net/127.0.0.1/v0");
const written = JSON.parse(readFileSync("config.json", "utf8"));
await using node = await startNode({
  config: { ...written, announce: [], listen: ["/ip4/127.0.0.1/tcp/0"], rpc: { port: 0 }, threads: ${THREAD_NAMES.length} },
  application: new URL("./names.ts", import.meta.url),
  passphraseFile: "passphrase",
  account,
});
const { names } = node.client.use(application);
await names.claim({ name: "ada", url: "https://example.org" });
assert.equal((await names.entries.prove({ name: "ada" })).value?.owner, node.client.account);
const metrics = await (await fetch(node.url + "/metrics")).text();
for (const name of ${JSON.stringify(THREAD_NAMES)}) assert.ok(metrics.includes('thread="' + name + '"'), "a thread runs " + name);
`;

/** The project has the `names.ts` of `withVenue`. The program must end by itself. */
export async function checkEmbeddedNode(project: Project, node: string): Promise<void> {
  const command = join(project.folder, "node_modules", "sealstone", "dist", "scripts", "sealstone.js");
  await project.run(node, [command, "network", "init", "net", "--validators", "1", "--application", "names.ts"]);
  writeFileSync(join(project.folder, "embedded.js"), PROGRAM);
  await project.run(node, ["embedded.js"]);
}
