/** What `startNode` says about wrong options and files. */

import { spawnSync } from "node:child_process";
import process from "node:process";
import { pathToFileURL } from "node:url";
import t from "tap";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../../command/paths.ts";
import { type NodeOptions, startNode } from "../../../scripts/entries/node.ts";
import { createFolder } from "../../applications/folder.ts";

t.setTimeout(300_000);

const ENTRY = JSON.stringify(import.meta.resolve("../../../scripts/entries/node.ts"));

t.test("startNode: a wrong option is named before a thread starts", async (t) => {
  const cases: readonly (readonly [options: unknown, message: RegExp])[] = [
    [undefined, /"config" must be the path of a configuration file, or its content/],
    [{ config: new URL("https://example.org/config.json") }, /"config" must be/],
    [{ config: { history: 1n } }, /only what a JSON file can/],
    [{ config: "c.json", threads: 2 }, /no option "threads"; the node's settings go into "config"/],
    [{ config: "c.json", application: { name: "names" } }, /"application" must be the path of the file that exports/],
    [{ config: "c.json", logger: { info() {} } }, /"logger" must be an object with the methods error, warn, info, debug/],
    [{ config: "c.json", resumeSigning: "false" }, /"resumeSigning" must be true or false/],
    [{ config: "c.json", passphrase: "" }, /"passphrase" must be/],
  ];
  for (const [options, message] of cases) await t.rejects(startNode(options as NodeOptions), { exitCode: 1, message });
  await t.rejects(startNode({ config: "c.json", account: "no seed" }), { name: "ClientError", message: /`account` must be/ });
});

t.test("startNode: a mistake in a configuration object is named by its path, also in a program that is given as text", async (t) => {
  const config = { genesis: "g.json", keyFile: "k.json", dataDirectory: "d", listen: ["/ip4/127.0.0.1/tcp/0"], rpc: { port: -1 } };
  const program = `import { startNode } from ${ENTRY};
    await startNode(${JSON.stringify({ config })}).catch((error) => console.log(\`\${error.exitCode} \${error.message}\`));`;
  const args = OWN_RUNTIME === "deno" ? ["eval", program] : ["--input-type=module", "--eval", program];
  const { status, stdout } = spawnSync(process.execPath, args, { cwd: PROJECT_ROOT, encoding: "utf8", timeout: 240_000 });
  t.match({ status, stdout }, { status: 0, stdout: /^1 configuration object has mistakes:\n {2}rpc.port: / });
});

t.test("EN3 startNode: file URLs in a configuration object are paths, and a logger that rejects only loses its line", async (t) => {
  const { path } = createFolder(t);
  const [genesis, keyFile, dataDirectory] = ["g.json", "k.json", "d "].map((name) => pathToFileURL(`${path}/${name}`).href);
  const config = { genesis, keyFile, dataDirectory, listen: ["/ip4/127.0.0.1/tcp/0"], rpc: { port: 0 } };
  const messages: string[] = [];
  async function reject(_: object, message: string): Promise<void> {
    messages.push(message);
    throw new Error("the log's server is down");
  }
  const logger = { error: reject, warn: reject, info: reject, debug: reject };
  await t.rejects(startNode({ config, logger, passphrase: "any" } as NodeOptions), {
    exitCode: 1,
    message: /^(?!.*file:\/).*\/[gk]\.json/,
  });
  t.match(messages.join(), /dataDirectory: "\/.*" begins or ends with a space/);
});

t.test("startNode: an application that starts a node when it is imported is refused", async (t) => {
  const source = `import { startNode } from ${ENTRY};\nawait startNode({ config: "c.json", application: import.meta.url });`;
  const application = createFolder(t).write("main.mjs", source);
  await t.rejects(startNode({ config: "c.json", application }), { exitCode: 1, message: /give the application a file of its own/ });
});
