/** RV6: chains that the ledgers of releases 0.4.0 to 0.8.0 (revisions 1 to 5) executed give the same roots, receipts and events,
 *  block by block. operations_COMMIT.txt lists what the chains hold. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { unpack } from "../../../test/released/archive.ts";
import { missingNames, readListing } from "../../../test/released/comparison.ts";
import { temporaryDirectory } from "../../../test/released/releases.ts";
import { findDifference, parseChain } from "./ledger_chains.ts";

t.setTimeout(600_000);

for (const release of ["2da39836", "cddae7d0", "affef8ae", "567fa359", "35f8b371b"]) {
  t.test(`RV6: release ${release}: its ledger's chains replay to their results, and hold the listed results and events`, async (t) => {
    const directory = temporaryDirectory(t);
    unpack(`ledgers_${release}.tar.br`, directory);
    const held: Record<string, string[]> = {};
    for (const name of readdirSync(directory).sort())
      t.equal(findDifference(parseChain(readFileSync(join(directory, name), "utf8")), held), undefined, name);
    t.strictSame(missingNames(readListing(`operations_${release}.txt`), held), []);
  });
}
