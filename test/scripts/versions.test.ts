/** The package for npm and the one for JSR are released together. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { PROJECT_ROOT } from "../../command/runtimes.ts";

t.test("package.json and deno.json: one version, one licence", async (t) => {
  const [npm, jsr] = ["package.json", "deno.json"].map(
    (name) => JSON.parse(readFileSync(join(PROJECT_ROOT, name), "utf8")) as Readonly<Record<"version" | "license", string>>,
  );
  t.equal(jsr?.version, npm?.version);
  t.equal(jsr?.license, npm?.license);
});
