/** RV6: chains of revision 1 that the ledger of release 2da39836 executed give the same roots, receipts and events, block by block.
 *  operations_2da39836.txt lists what the chains hold. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { unpack } from "./archive.ts";
import { missingNames, readListing } from "./comparison.ts";
import { findDifference, parseChain } from "./ledger_chains.ts";
import { temporaryDirectory } from "./releases.ts";

t.setTimeout(600_000);

const directory = temporaryDirectory(t);
unpack("ledgers_2da39836.tar.br", directory);

t.test("RV6: release 2da39836: its ledger's chains replay to their results, and hold the listed results and events", async (t) => {
  const held: Record<string, string[]> = {};
  for (const name of readdirSync(directory).sort())
    t.equal(findDifference(parseChain(readFileSync(join(directory, name), "utf8")), held), undefined, name);
  t.strictSame(missingNames(readListing("operations_2da39836.txt"), held), []);
});
