/** The dashboard of a validator in the network that `init --replica` starts, in a browser. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { replicate } from "../../../client/index.ts";
import { OWN_RUNTIME } from "../../../command/runtimes.ts";
import { openBrowser } from "../../../scripts/bench/chromium.ts";
import { openPage } from "../../../scripts/docs/open_page.ts";
import { createReplicaNetwork, startNode } from "../../../scripts/entries/node.ts";
import { createFolder } from "../../applications/folder.ts";
import { listMachine } from "../../replicate/replicas.ts";
import { addToJson } from "../../support/local_nodes.ts";
import { WAIT_MS_MAX, watchErrors } from "../../testnet/dashboard_journeys.ts";
import { executable, hasNoBrowser } from "../../testnet/example_page.ts";
import { checkLayout } from "./layout.ts";

t.setTimeout(300_000);

const skip = OWN_RUNTIME === "deno" ? "the browser is the same for both runtimes" : hasNoBrowser;

t.test("a chain with replicate shows each namespace's entries", { skip }, async (t) => {
  const network = join(createFolder(t).path, "network");
  await createReplicaNetwork(network, { hosts: ["127.0.0.1"] });
  const fileOf = (name: string) => join(network, "127.0.0.1", "v0", name);
  addToJson(fileOf("config.json"), { listen: ["/ip4/127.0.0.1/tcp/0"], rpc: { port: 0, dashboard: true }, log: { level: "silent" } });
  const { account, replicas: writers } = JSON.parse(readFileSync(fileOf("replica.json"), "utf8"));
  await using stack = new AsyncDisposableStack();
  const node = await startNode({ config: fileOf("config.json"), passphraseFile: fileOf("passphrase"), account });
  stack.defer(() => node.stop());
  const [locks, jobs] = ["locks", "jobs"].map((name) => {
    const replica = replicate({ client: node.client, name, machine: listMachine(), writers, create: true, deadlineMs: WAIT_MS_MAX });
    stack.defer(() => replica.stop());
    return replica;
  });
  await Promise.all([locks.submit("<b>ada</b>"), jobs.submit("print")]);

  const browser = stack.use(await openBrowser(executable ?? ""));
  browser.setDefaultTimeout(WAIT_MS_MAX);
  const errors = watchErrors(browser);
  const page = await browser.newPage();
  await page.goto(node.url);
  await openPage(page, "Namespaces");
  const entriesOf = async (name: string, newest: string): Promise<string[]> => {
    await page.getByRole("button", { name, exact: true }).click();
    await page.locator("td code", { hasText: newest }).waitFor();
    return page.locator("td div > code").allTextContents();
  };
  t.same(await entriesOf("jobs", "print"), ["print"]);
  t.same(await entriesOf("locks", "ada"), ["<b>ada</b>"], "without their frames, and as text");
  await locks.submit(Uint8Array.of(0, 255));
  t.same(await entriesOf("locks", "0x00ff"), ["0x00ff", "<b>ada</b>"], "a new entry appears by itself");
  await checkLayout(t, page);
  t.same(errors, []);
});
