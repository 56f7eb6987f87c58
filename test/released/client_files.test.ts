/** Programs import the files of client/ by path. Exports of release 9268fa6b that have another name now keep their old one too. */

import t from "tap";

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
