/** A replay command works where it is printed. */

import { join } from "node:path";
import t from "tap";
import { runnable } from "../../command/runnable.ts";
import { adapted } from "../../scripts/package/adapt.ts";

t.test("runnable: npx within a project that has installed the package, and nowhere else", async (t) => {
  const root = t.testdir({ project: { node_modules: { ".bin": { sealstone: "" } }, test: {} } });
  const packaged = adapted("npm run chaos -- --scenario halves");
  t.equal(runnable(packaged, join(root, "project", "test")), "npx sealstone chaos --scenario halves");
  t.equal(runnable(packaged, root), "sealstone chaos --scenario halves");
  t.equal(runnable("npm run chaos --", join(root, "project")), "npm run chaos --");
});
