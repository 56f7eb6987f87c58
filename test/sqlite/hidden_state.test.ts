/** QL3: nothing that a node has run before shows in a statement. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import t from "tap";
import { ALLOWED_FUNCTIONS } from "../../sqlite/allowed.ts";
import { Engine, sharedEngine } from "../../sqlite/engine.ts";
import { createFolder } from "../applications/folder.ts";
import { compareLedgers } from "./hidden_state.ts";

t.setTimeout(300_000);

/** Of the results, work and pages of 500 statements each, on every runtime. If one changes, stored chains no longer replay (QL11). */
const RECORDED = ["85d265a9ff800b22", "7686ea50147c8c1d", "8c73fc8e07571cb8", "9da142fa63335651", "7c90274c54cd95c7", "652b97a8ae3ca2f7"];

const seen = { outcomes: {}, functions: new Set() };

t.test("QL3: a ledger that dry-runs, fails and restores stays equal to one that does not, and to the recorded one", async (t) => {
  const { path } = createFolder(t);
  for (const [at, recorded] of RECORDED.entries()) {
    const { digest, file } = compareLedgers(1 + at, 500, seen);
    t.equal(digest, recorded);
    writeFileSync(join(path, `${at}.sqlite`), file);
    const other = new DatabaseSync(join(path, `${at}.sqlite`));
    // The runtime's SQLite may format a float differently, so it does not check generated columns and indexes.
    t.ok(other.prepare("SELECT count(*) AS n FROM log").get().n > 1);
    other.close();
  }
});

t.test("the drawn statements call every allowed function with success, and fail in every way", async (t) => {
  t.strictSame(
    [...ALLOWED_FUNCTIONS].filter((name) => !seen.functions.has(name)),
    [],
  );
  t.strictSame(Object.keys(seen.outcomes).sort(), ["constraint", "error", "ok", "refused", "tooBig"]);
  t.ok(seen.outcomes.ok > 1_800);
});

t.test("QL3: after drawn statements, restoring an image gives the memory of a new instance, byte for byte", async (t) => {
  const used = sharedEngine();
  Object.defineProperty(used.machine, "isWorn", { get: () => false, set: () => undefined });
  compareLedgers(7, 500);
  const [left, right] = [used, new Engine()].map(({ machine, unopened }) => {
    machine.run({ image: unopened, file: undefined, workMax: 1 }, () => undefined);
    return Buffer.from(machine.bytes.buffer, 0, 32 * 2 ** 20);
  });
  t.ok(left.equals(right));
});
