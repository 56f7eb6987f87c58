/** What users of release 0.7.0 have stored: a venue, an application's chain and a replicated store. The archive lies outside the
 *  repository, in `released/` of a folder `shared` beside the checkout. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import t from "tap";
import { createClient, post, verifyReservation } from "../../client/index.ts";
import { findRuntime, OWN_RUNTIME } from "../../command/runtimes.ts";
import { withApplication } from "../../node/modules/application_file.ts";
import { linkPackage } from "../../scripts/docs/project.ts";
import { accountsOf, startThree } from "../released/indexed_network.ts";
import { moveToFreePorts } from "../released/released_network.ts";
import { skipWithoutShared, unpackShared } from "../released/releases.ts";
import { blockOfAll, jsonOf, startLocal, until } from "../support/local_nodes.ts";
import { MODULES } from "../support/modules.ts";

t.setTimeout(900_000);

const ARCHIVE = "network-5910ddecb";
const skip = skipWithoutShared(ARCHIVE) || (OWN_RUNTIME !== "node" && "its programs run on Node");
const textOf = (...path: readonly string[]): string => readFileSync(join(...path), "utf8").trim();

t.test(`RV6: the venue of ${ARCHIVE} replays, and its reservation can be verified and posted`, { skip }, async (t) => {
  const directory = unpackShared(t, ARCHIVE);
  // v2 has no snapshot, so it executes every block again.
  const nodes = await startThree(t, directory);
  t.match(await blockOfAll(t, nodes, 1_036), { hash: /^00a8c9b524e61948/, stateRoot: /^8eebefbe6889e84b/ }, "the release's block and root");
  t.hasStrict(await jsonOf(nodes[0], "status"), { revision: 4 });
  const accounts = accountsOf(directory);
  const orders = [9_300, 9_310, 9_320].map((price) => ({ side: "buy", price, size: 2_000 }));
  t.hasStrict(await jsonOf(nodes[1], `accounts/${accounts[29].account}/subaccounts/0`), { orders });

  const payee = createClient({ url: nodes[0].rpcUrl, account: accounts[21].seed, checkpoint: "genesis", deadlineMs: 120_000 });
  await until("a state of today is certified", () =>
    payee.balance().then(Boolean, (error) => error.reason !== "stale" && Promise.reject(error)),
  );
  const hold = await verifyReservation(payee, { hash: JSON.parse(textOf(directory, "notes.json")).reservation });
  t.hasStrict(hold, { payer: accounts[20].account, amount: 100_000_000n });
  await blockOfAll(t, nodes, (await payee.send([post(hold)], { sealed: false })).height);
});

t.test(`RV6: the project of ${ARCHIVE} goes on with its unchanged application`, { skip }, async (t) => {
  const project = join(unpackShared(t, ARCHIVE), "project");
  const folder = join(project, "net", "127.0.0.1", "v0");
  await moveToFreePorts([join(folder, "config.json")]);
  const modules = await withApplication(MODULES, join(project, "names.ts"));
  const node = await startLocal(t, join(folder, "config.json"), { modules, passphrase: textOf(folder, "passphrase") });
  await blockOfAll(t, [node], 25);
  const owner = createClient({ account: textOf(project, "net", "account.seed") }).account;
  t.hasStrict(await jsonOf(node, "modules/names/tables/entries/entry?name=ada"), { value: { owner } });
  t.hasStrict(await jsonOf(node, "modules/names/tables/entries/entry?name=bob"), { value: null });
});

t.test(`RV6: the replicated store of ${ARCHIVE} keeps its rows and takes writes, with its unchanged program`, { skip }, async (t) => {
  const project = join(unpackShared(t, ARCHIVE), "replica");
  const node = findRuntime("node").executable;
  linkPackage(project, node);
  const folders = [0, 1, 2, 3].map((at) => `network/127.0.0.1/v${at}`);
  await moveToFreePorts(folders.map((folder) => join(project, folder, "config.json")));
  const children = folders
    .slice(1)
    .map((folder) => spawn(node, ["start.ts", folder, "0"], { cwd: project, stdio: ["ignore", "pipe", "inherit"] }));
  const ended = children.map((child) => once(child, "close"));
  try {
    const urls = await Promise.all(children.map(urlOf));
    const read = async (url, key) => (await (await fetch(`${url}/${key}`)).json()).value;
    for (const url of urls) {
      t.same([await read(url, "lock"), await read(url, "gone")], ["ada", null]);
      t.match(await read(url, "key23"), /\.11$/);
    }
    const written = await fetch(`${urls[0]}/lock`, { method: "PUT", body: JSON.stringify({ value: "bob", expected: "ada" }) });
    t.same([written.status, await read(urls[2], "lock")], [200, "bob"]);
  } finally {
    for (const child of children) child.kill("SIGKILL");
    await Promise.all(ended);
  }
});

async function urlOf({ stdout }): Promise<string> {
  for await (const line of createInterface({ input: stdout })) if (line.includes(" serves ")) return line.split(" ").at(-1);
  throw new Error("a replica has ended before it served");
}
