/** RV6: networks of release 7a88b491 execute their blocks again, to that release's roots. Their SQLite index continues from its cursor,
 *  and an account keeps the key that it changed to. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { accountFromSeed } from "../../../client/index.ts";
import { unpack } from "../../../test/released/archive.ts";
import { accountsOf, configOf, continueIndex, payAndIndex, startThree } from "../../../test/released/indexed_network.ts";
import { skipWithoutShared, temporaryDirectory, unpackShared } from "../../../test/released/releases.ts";
import { startAlone } from "../../../test/released/replayed_nodes.ts";
import { blockOfAll, jsonOf, type LocalNode } from "../../../test/support/local_nodes.ts";
import { fromHex } from "../../../types/bytes.ts";
import { initNetwork } from "../cli/init_network.ts";

t.setTimeout(900_000);

/** The key of the account 5 has changed. `rekeyed.seed` holds the new seed and the account's id. */
async function checkKeys(t: Test, directory: string, node: LocalNode): Promise<void> {
  const { account } = accountsOf(directory)[5];
  const { id: key } = accountFromSeed(fromHex(readFileSync(join(directory, "rekeyed.seed"), "utf8").slice(0, 64)));
  const entryOf = (key: string) => jsonOf(node, `modules/rekey/tables/keys/entry?key=${key}`);
  t.hasStrict(await entryOf(key), { value: { account, isRetired: false } }, "the new key signs for the account");
  t.hasStrict(await entryOf(account), { value: { account, isRetired: true } }, "the old key is retired");
}

t.test("RV6: the recorded network of release 7a88b491 replays and goes on, with its index and a changed key", async (t) => {
  const directory = temporaryDirectory(t);
  unpack("network_7a88b491.tar.br", directory);
  const nodes = await startThree(t, directory);
  t.match(await blockOfAll(t, nodes, 83), { hash: /^6d613bfa27caeff6/, stateRoot: /^3ae16acc33f8bbe1/ }, "the release's block and root");
  t.hasStrict(await jsonOf(nodes[0], "status"), { revision: 2 });
  await checkKeys(t, directory, nodes[0]);

  const account = readFileSync(join(directory, "rekeyed.seed"), "utf8").trim();
  await payAndIndex(t, { directory, nodes, account, cursor: 72 });
});

t.test("RV6: network-7a88b491 replays, and its index catches up", { skip: skipWithoutShared("network-7a88b491") }, async (t) => {
  const directory = unpackShared(t, "network-7a88b491");
  await t.resolves(initNetwork(join(directory, "new"), { venue: join(directory, "venue.yaml") }), "its venue file gives a network");
  const node = await startAlone(t, configOf(directory, 0), 726);
  t.match(await jsonOf(node, "blocks/726"), { hash: /^c26330ddfb6506c6/, stateRoot: /^bdba58256b6f581d/ }, "the release's block and root");
  await checkKeys(t, directory, node);
  await continueIndex(t, directory, node, { from: 495, toMin: 726 });
});
