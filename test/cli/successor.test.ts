/** UP8: `genesis --from-store` for a chain with an application. test/released/successor.test.ts starts such a chain. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { LISTED_MODULES } from "../../modules/list.ts";
import { runCommandLine } from "../../node/operator/command_line.ts";
import { toHex } from "../../types/bytes.ts";
import { jsonOf, makeKeys, said, until } from "../support/local_nodes.ts";
import { runSealstone } from "../support/run_sealstone.ts";
import { SHOP_FILE, startShopChain } from "../support/shop_chain.ts";

t.setTimeout(240_000);

t.test("UP8: an application whose rows may hold heights gets a successor chain only with --restart-heights", async (t) => {
  const { directory, configFile, node, seeds, start } = await startShopChain(t);
  const at = (name) => join(directory, name);
  const validator = await makeKeys(directory, "new");
  const words = ["genesis", "--from-store", configFile, "--application", SHOP_FILE, "--name", "two", validator];
  const make = (out, ...more) => said(() => runCommandLine([...words, "--out", at(out), ...more], { modules: LISTED_MODULES }));
  writeFileSync(at("seed"), toHex(seeds[0]));
  const send = ({ rpcUrl }, ...words) => runSealstone(...words, "--seed-file", at("seed"), "--node", rpcUrl);

  await until("a block is final", async () => (await jsonOf(node, "status")).finalHeight > 0);
  await node.stop();
  t.match(await make("empty.json"), { code: 0 }, "without rows");

  const again = await start();
  t.match(await send(again, "module", "shop", "offer", "--item", "tea", "--price", "1", "--note", "", "--count", "1"), { code: 0 });
  await again.stop();
  t.match(await make("refused.json"), { code: 1, text: /rows of shop may hold heights.* add \d+ to `height`/ });
  t.match(await make("confirmed.json", "--restart-heights"), { code: 0 });
});
