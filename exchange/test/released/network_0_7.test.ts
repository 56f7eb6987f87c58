/** RV6: a network of release 0.7.0 executes its blocks again, to that release's roots, and its index continues. */

import t from "tap";
import { unpack } from "../../../test/released/archive.ts";
import { accountsOf, payAndIndex, startThree } from "../../../test/released/indexed_network.ts";
import { temporaryDirectory } from "../../../test/released/releases.ts";
import { blockOfAll, jsonOf } from "../../../test/support/local_nodes.ts";

t.setTimeout(900_000);

t.test("RV6: the recorded network of release 567fa359 replays and goes on, with its index", async (t) => {
  const directory = temporaryDirectory(t);
  unpack("network_567fa359.tar.br", directory);
  const nodes = await startThree(t, directory);
  t.match(await blockOfAll(t, nodes, 104), { hash: /^fc57c425651166fd/, stateRoot: /^1019b78cdce5c2d4/ }, "the release's block and root");
  t.hasStrict(await jsonOf(nodes[0], "status"), { revision: 4 });
  await payAndIndex(t, { directory, nodes, account: accountsOf(directory)[5].seed, cursor: 104 });
});
