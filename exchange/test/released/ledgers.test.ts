/** RV6: chains that the ledger of release 192e7369 executed give the same roots, receipts and events, block by block. A change of a rule that fails
 *  here belongs to a revision. operations_192e7369.txt lists what the chains hold. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { withAllVersions } from "../../../ledger/upgrades/known_modules.ts";
import { unpack } from "../../../test/released/archive.ts";
import { missingNames, readListing } from "../../../test/released/comparison.ts";
import { temporaryDirectory } from "../../../test/released/releases.ts";
import { STATES } from "../../../test/support/modules.ts";
import { findDifference, parseChain } from "./ledger_chains.ts";

t.setTimeout(240_000);

const directory = temporaryDirectory(t);
unpack("ledgers_192e7369.tar.br", directory);
const held: Record<string, string[]> = {};

t.test("RV6: release 192e7369: its ledger's chains replay to their results", async (t) => {
  for (const name of readdirSync(directory).sort())
    t.equal(findDifference(parseChain(readFileSync(join(directory, name), "utf8")), held), undefined, name);
});

t.test("release 192e7369: the chains hold the listed results and events, and every operation succeeds in them", async (t) => {
  const listed = readListing("operations_192e7369.txt");
  t.strictSame(missingNames(listed, held), []);
  const released = readListing("declarations_192e7369.txt");
  const declared = withAllVersions(STATES).flatMap(({ api }) =>
    `${api.name} ${api.version}` in released ? Object.keys(api.operations).map((name) => `${api.name}.${name}`) : [],
  );
  const operations = [...declared, ...Object.keys(listed).filter((heading) => heading.includes("."))];
  t.strictSame(missingNames(Object.fromEntries(operations.map((name) => [name, ["ok"]])), held), []);
  t.strictSame(held.lanes.toSorted(), ["bundle", "failedBundle", "open", "sealed"]);
});
