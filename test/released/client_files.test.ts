/** Programs import the files of client/ by path. An export of a release that has another name now keeps its old one too. */

import t from "tap";
import { missingNames, readListing } from "./comparison.ts";
import { MODULAR_RELEASES } from "./releases.ts";

const RENAMED = [
  ["certified_header", "flawOfCertificate", "findCertificateError"],
  ["chain_rules", "rulesHeardOf", "rulesObserved"],
  ["open", "expiryFlaw", "expiryError"],
  ["operations", "flawOfOperations", "findOperationsError"],
];

t.test("release 9268fa6b: the functions of the client's files keep their names", async (t) => {
  for (const [file, released, present] of RENAMED) {
    const exports = await import(`../../client/${file}.ts`);
    t.type(exports[released], "function", released);
    t.equal(exports[released], exports[present]);
  }
});

for (const release of MODULAR_RELEASES) {
  t.test(`release ${release}: the client's files are there, with their exports`, async (t) => {
    const recorded = readListing(`client_files_${release}.txt`);
    const present = await Promise.all(Object.keys(recorded).map(async (path) => [path, Object.keys(await import(`../../${path}`))]));
    t.strictSame(missingNames(recorded, Object.fromEntries(present)), []);
  });
}
