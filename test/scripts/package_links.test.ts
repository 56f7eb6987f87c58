/** What the package ships, and the check of its links. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { deadLinksOf, isShipped } from "../../scripts/package/links.ts";

t.test("isShipped: the manual, the alert rules, the dashboard for Grafana and the linked sources, and no other code", async (t) => {
  const { files } = JSON.parse(readFileSync(join(PROJECT_ROOT, "package.json"), "utf8"));
  for (const path of [
    "README.md",
    "docs/index.md",
    "docs/operate/alerts.yaml",
    "docs/operate/board.json",
    "ledger/SPEC.md",
    "types/application.ts",
    "examples/names.ts",
  ])
    t.ok(isShipped(path, files), path);
  for (const path of [
    "node/limits.ts",
    "test/support/peers.ts",
    "exchange/modules/margin/test/crash.test.ts",
    "docs/.vitepress/config.js",
    "venue/account.seed",
  ])
    t.notOk(isShipped(path, files), path);
});

t.test("deadLinksOf: finds what the manual lacks, and ignores code, anchors, the web and a specification's sources", async (t) => {
  const links = "[a](docs/a.md#top) [b](#top) [c](https://example.org) `[d](d.md)`\n```\n[e](e.md)\n```\n[`f`](f.ts) ![g](../)";
  const docs = { "a.md": "[up](../README.md) [a](../a.ts)" };
  const root = t.testdir({ "README.md": links, docs, node: { "SPEC.md": "[b](b.ts) [c](C.md)" } });
  t.same(
    deadLinksOf(root)
      .map((message) => message.split(",")[0])
      .sort(),
    ["README.md refers to ../", "README.md refers to f.ts", "docs/a.md refers to ../a.ts", "node/SPEC.md refers to C.md"],
  );
});
