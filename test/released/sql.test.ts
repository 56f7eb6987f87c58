/** RV6, QL9: the pages of a database and the work of its statements are stored data. So chains of release 0.8.0 with a SQL application
 *  replay to the same roots and results, also across an upgrade of the schema. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { findDifference, parseChain } from "../../exchange/test/released/ledger_chains.ts";
import { applicationState } from "../../ledger/modules/application.ts";
import { unpack } from "./archive.ts";
import { temporaryDirectory } from "./releases.ts";
import { first, second } from "./sql_application.ts";

t.setTimeout(240_000);

t.test("RV6, QL9: release 35f8b371b: the chains of its SQL application replay to their results", async (t) => {
  const directory = temporaryDirectory(t);
  unpack("sql_35f8b371b.tar.br", directory);
  const versions = [first, second].map((version) => applicationState(version, version.handlers));
  const names = readdirSync(directory).sort();
  t.strictSame(names, ["consortium.json", "plain.json"]);
  for (const name of names) t.equal(findDifference(parseChain(readFileSync(join(directory, name), "utf8")), {}, versions), undefined, name);
});
