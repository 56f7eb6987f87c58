/** CL14: clients refuse a module whose declaration has another hash than theirs, and plans name it. So a released version keeps its hash. */

import t from "tap";
import { declarationHashOf } from "../../../crypto/table_proof.ts";
import { withAllVersions } from "../../../ledger/upgrades/known_modules.ts";
import { MODULES } from "../../../modules/index.ts";
import { latestAt } from "../../../node/config/template_modules.ts";
import { missingNames, readListing } from "../../../test/released/comparison.ts";
import { MODULAR_RELEASES } from "../../../test/released/releases.ts";
import { REVISION_MODULES } from "../../../types/modules/revision.ts";

for (const release of MODULAR_RELEASES) {
  t.test(`release ${release}: every version of its modules is still declared, with the same id and hash`, async (t) => {
    const versions = withAllVersions(MODULES).map(({ api }) => api);
    const present = versions.map((api) => [`${api.name} ${api.version}`, [`id=${api.id}`, declarationHashOf(api)]]);
    t.strictSame(missingNames(readListing(`declarations_${release}.txt`), Object.fromEntries(present)), []);
  });
}

for (const [release, revision] of Object.entries({ "7a88b491": 2, affef8ae: 3, "567fa359": 4, "35f8b371b": 5 })) {
  t.test(`UP17: a new chain of revision ${revision} gets no version of a module that release ${release} lacks`, async (t) => {
    const released = readListing(`declarations_${release}.txt`);
    const known = MODULES.filter(({ api }) => `${api.name} 1` in released && !REVISION_MODULES.includes(api));
    const chosen = known.map(({ api }) => `${api.name} ${latestAt(api, revision).version}`);
    t.strictSame(
      chosen.filter((version) => !(version in released)),
      [],
      "each later version is in REVISIONS_OF_VERSIONS",
    );
  });
}
