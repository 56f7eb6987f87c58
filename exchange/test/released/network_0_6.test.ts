/** RV6: a network of release 0.6.0 executes its blocks again, to that release's roots, and its index continues. */

import t from "tap";
import { unpack } from "../../../test/released/archive.ts";
import { accountsOf, payAndIndex, startThree } from "../../../test/released/indexed_network.ts";
import { temporaryDirectory } from "../../../test/released/releases.ts";
import { blockOfAll, jsonOf } from "../../../test/support/local_nodes.ts";

t.setTimeout(900_000);

t.test("RV6: the recorded network of release affef8ae replays and goes on, with its index", async (t) => {
  const directory = temporaryDirectory(t);
  unpack("network_affef8ae.tar.br", directory);
  const nodes = await startThree(t, directory);
  t.match(await blockOfAll(t, nodes, 104), { hash: /^c5e6ab677b0ffee5/, stateRoot: /^61163fecc8223b6b/ }, "the release's block and root");
  t.hasStrict(await jsonOf(nodes[0], "status"), { revision: 3 });
  await payAndIndex(t, { directory, nodes, account: accountsOf(directory)[5].seed, cursor: 104 });
});
