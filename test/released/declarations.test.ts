/** CL14: clients refuse a module whose declaration has another hash than theirs, and plans name it. So a released version keeps its hash. */

import t from "tap";
import { declarationHashOf } from "../../crypto/table_proof.ts";
import { withAllVersions } from "../../ledger/upgrades/known_modules.ts";
import { MODULES } from "../../modules/index.ts";
import { missingNames, readListing } from "./comparison.ts";
import { MODULAR_RELEASES } from "./releases.ts";

for (const release of MODULAR_RELEASES) {
  t.test(`release ${release}: every version of its modules is still declared, with the same id and hash`, async (t) => {
    const versions = withAllVersions(MODULES).map(({ api }) => api);
    const present = versions.map((api) => [`${api.name} ${api.version}`, [`id=${api.id}`, declarationHashOf(api)]]);
    t.strictSame(missingNames(readListing(`declarations_${release}.txt`), Object.fromEntries(present)), []);
  });
}
