/** The generators of docs/reference/. The gate's `docs check` compares their output with the committed pages. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import * as z from "zod";
import { commandsPage } from "../../../scripts/docs/reference/commands.ts";
import { fieldsOfFile, sectionsOf } from "../../../scripts/docs/reference/files.ts";
import { findStale, writeReference } from "../../../scripts/docs/reference/stored.ts";

const sectionsFor = (schema: z.ZodType): string => sectionsOf(fieldsOfFile(schema), { defaultOf: () => "", noteOf: () => "" }).join("\n");

t.test("sectionsOf: a row for each key at any depth, and an error for each one without a description", async (t) => {
  const port = z.int().min(1).max(9);
  const schemaWith = (inner: z.ZodType) =>
    z.object({ mode: z.enum(["a", "b"]).describe("a | <b>"), peers: z.array(z.object({ port: inner })).describe("The peers.") });
  const text = sectionsFor(schemaWith(port.optional().describe("The port.")));
  t.match(text, '| `mode` | `"a"` or `"b"` | A \\| \\<b>. |');
  t.match(text, /## peers\n.*\| `port` \| integer, 1 to 9 \| The port\. \|/s);
  t.throws(() => sectionsFor(schemaWith(port)), /no description in the code: peers\[\]\.port$/);
});

t.test("commandsPage: options become a table, and one without a description is an error", async (t) => {
  const pageFor = (options: string) =>
    commandsPage([{ words: ["pay"], group: "Accounts:", text: `Usage: sealstone pay\n\npays\n\nOptions:\n${options}` }]);
  const page = pageFor("  --to <id>   the payee; see\n              --from\n  -h, --help  this text");
  t.match(page, /### sealstone pay\n.*\| `--to <id>` \| The payee; see `--from`\. \|\n$/s);
  t.throws(() => pageFor("  --to <id>   the payee\n  --bare"), /options of sealstone pay have no description in the code: --bare/);
});

t.test("commandsPage: an option that four commands share is explained once, and another meaning stays with its command", async (t) => {
  const abouts = [...Array.from({ length: 3 }, () => "a node's address"), "a node's\n                address", "both chains' nodes"];
  const page = commandsPage(
    abouts.map((about, at) => ({ words: [`c${at}`], group: "Trade:", text: `Options:\n  --node <url>  ${about}` })),
  );
  t.equal(page.match(/A node's address/g)?.length, 1);
  t.equal(page.match(/\(#shared-options\): `--node`\./g)?.length, 4);
  t.match(page, /### sealstone c4\n.*Both chains' nodes\. \|\n$/s);
});

t.test("findStale: names pages that are missing or differ", async (t) => {
  const root = mkdtempSync(join(tmpdir(), "sealstone-docs-"));
  t.teardown(() => rmSync(root, { recursive: true, force: true }));
  const referenceOf = (pages: Readonly<Record<string, string>>) => new Map(Object.entries(pages));
  writeReference(referenceOf({ "r/a.md": "a\r\n", "r/b.md": "b\n" }), root);
  t.same(findStale(referenceOf({ "r/a.md": "a\n", "r/b.md": "B\n", "r/c.md": "c\n" }), root), ["r/b.md", "r/c.md"]);
});
