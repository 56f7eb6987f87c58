/** RV6: a network of release 0.8.0 executes its blocks again, to that release's roots, and its index continues. */

import t from "tap";
import { unpack } from "../../../test/released/archive.ts";
import { accountsOf, payAndIndex, startThree } from "../../../test/released/indexed_network.ts";
import { temporaryDirectory } from "../../../test/released/releases.ts";
import { blockOfAll, jsonOf } from "../../../test/support/local_nodes.ts";

t.setTimeout(900_000);

t.test("RV6: the recorded network of release 35f8b371b replays and goes on, with its index", async (t) => {
  const directory = temporaryDirectory(t);
  unpack("network_35f8b371b.tar.br", directory);
  const nodes = await startThree(t, directory);
  t.match(await blockOfAll(t, nodes, 85), { hash: /^0a418545750035ab/, stateRoot: /^46fe1cb4a68c5b3d/ }, "the release's block and root");
  t.hasStrict(await jsonOf(nodes[0], "status"), { revision: 5 });
  // The chain has no symbols, so the amount is in units of the fee asset.
  await payAndIndex(t, { directory, nodes, account: accountsOf(directory)[5].seed, cursor: 85, amount: 1_000_000n });
});
