/** RV6: networks of release 2da39836 execute their blocks again, to that release's roots, and go on at revision 1. */

import { join } from "node:path";
import t, { type Test } from "tap";
import { unpack } from "../../../test/released/archive.ts";
import { moveToFreePorts } from "../../../test/released/released_network.ts";
import { skipWithoutShared, temporaryDirectory, unpackShared } from "../../../test/released/releases.ts";
import { startSignerOf } from "../../../test/released/remote_signer.ts";
import { blockOfAll, jsonOf, type LocalNode, startLocal } from "../../../test/support/local_nodes.ts";
import { readSettings } from "../../integrations/hyperliquid/settings.ts";
import { initNetwork } from "../cli/init_network.ts";

t.setTimeout(900_000);

const configOf = (directory: string, index: number): string => join(directory, `v${index}`, "config.json");

/** Starts three of the four validators, so each one's votes are needed. */
async function replayAndGoOn(t: Test, directory: string, last: { height: number; hash: RegExp; stateRoot: RegExp }): Promise<void> {
  await moveToFreePorts([0, 1, 2, 3].map((index) => configOf(directory, index)));
  const nodes: LocalNode[] = [];
  for (const index of [0, 2, 3]) nodes.push(await startLocal(t, configOf(directory, index)));
  t.match(await blockOfAll(t, nodes, last.height), last, "the release's block and root");
  const statuses = await Promise.all(nodes.map((node) => jsonOf(node, "status")));
  t.strictSame(
    statuses.map(({ revision }) => revision),
    [1, 1, 1],
  );
  await blockOfAll(t, nodes, Math.max(...statuses.map(({ finalHeight }) => finalHeight)) + 3);
}

t.test("RV6: the recorded network of release 2da39836 replays and goes on", async (t) => {
  const directory = temporaryDirectory(t);
  unpack("network_2da39836.tar.br", directory);
  await replayAndGoOn(t, directory, { height: 73, hash: /^7758ca574b5ff55c/, stateRoot: /^3640fbdbdd060f5f/ });
});

t.test("RV6: network-2da39836 replays, and goes on with its remote signer", { skip: skipWithoutShared("network-2da39836") }, async (t) => {
  const directory = unpackShared(t, "network-2da39836");
  await t.resolves(readSettings(join(directory, "hyperliquid-data")), "the gateway's settings are read");
  await t.resolves(initNetwork(join(directory, "new"), { venue: join(directory, "venue.yaml") }), "its venue file gives a network");
  await startSignerOf(t, directory);
  await replayAndGoOn(t, directory, { height: 633, hash: /^bf5d36dc9a779353/, stateRoot: /^210ed9b4824af591/ });
});
