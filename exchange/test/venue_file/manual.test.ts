/** The sections "On a real chain" of the manual. Each one's YAML is merged into the venue file of `sealstone init --venue`, as a reader
 *  would do it, and the ledger starts on its genesis. Its commands go through the real parser, and are not run. */

import t from "tap";
import { parse, stringify } from "yaml";
import { loadListed } from "../../../cli/commands.ts";
import { createProgram } from "../../../cli/program.ts";
import { MODULES } from "../../../modules/index.ts";
import { blocksOf, manualPages } from "../../../scripts/docs/blocks.ts";
import { exampleVenue } from "../../venue_file/example.ts";
import { ledgerOf, venueOf } from "./support.ts";

const MODULE_OF_PAGE = {
  "docs/build/blobs.md": "blobs",
  "docs/build/channels.md": "channels",
  "docs/build/guards.md": "guards",
  "docs/build/hidden.md": "hidden",
  "docs/build/lending.md": "lending",
  "docs/build/namespaces.md": "namespaces",
  "docs/build/options.md": "options",
  "docs/build/perpetuals.md": "margin",
  "docs/build/private-transfers.md": "validity",
  "docs/build/programs.md": "programs",
  "docs/build/reconcile.md": "statements",
  "docs/build/rollups.md": "rollups",
  "docs/venue/bridges.md": "bridges",
  "docs/venue/fees.md": "fees",
  "docs/venue/keys.md": "venue",
  "docs/venue/rent.md": "rent",
  "docs/venue/settlement.md": "settlement",
  "docs/venue/shards.md": "shards",
};

const ownBlocksOf = (page) => blocksOf(page).filter(({ markers }) => markers["tested-by"] === "exchange/test/venue_file/manual.test.ts");
const yamlOf = (text) => parse(text, { schema: "failsafe" });
const isMap = (value) => typeof value === "object" && !Array.isArray(value);

function merged(base, part) {
  if (!isMap(base) || !isMap(part)) return part;
  return { ...base, ...Object.fromEntries(Object.entries(part).map(([key, value]) => [key, merged(base[key], value)])) };
}

t.test("the manual: every page that names this test is in its list", async (t) => {
  t.same(
    manualPages().filter((page) => ownBlocksOf(page).length > 0),
    Object.keys(MODULE_OF_PAGE).sort(),
  );
});

t.test("the manual: each module's part of the venue file gives a genesis that has the module, and starts", async (t) => {
  const { guards, ...example } = yamlOf(await exampleVenue("manual", MODULES));
  for (const [page, name] of Object.entries(MODULE_OF_PAGE)) {
    const part = ownBlocksOf(page).find(({ language }) => language === "yaml").text;
    const venue = await venueOf(stringify(merged(name === "shards" ? example : { ...example, guards }, yamlOf(part))));
    await t.resolves(ledgerOf(venue), page);
    t.ok(
      venue.modules.some(({ api }) => api.name === name),
      name,
    );
  }
});

t.test("the manual: each command for a real chain is complete, and names a node and no test account", async (t) => {
  const program = createProgram({ exitCode: 0 }, [], await loadListed());
  const parsed = [];
  const leavesOf = (command) => (command.commands.length === 0 ? [command] : command.commands.flatMap(leavesOf));
  for (const leaf of leavesOf(program)) leaf.action(() => void parsed.push(leaf.opts()));
  for (const page of Object.keys(MODULE_OF_PAGE)) {
    const { text } = ownBlocksOf(page).find(({ language }) => language === "sh");
    for (const line of text.replaceAll("\\\n", "").trim().split("\n")) {
      const words = Array.from(line.matchAll(/"([^"]*)"|\S+/g), ([word, quoted]) => quoted ?? word);
      program.parse(words.slice(2), { from: "user" });
      const { node, from } = parsed.pop();
      t.ok(`${node}`.startsWith("https://rpc.example") && from === undefined, line);
    }
  }
});
