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
  "exchange/docs/build/blobs.md": "blobs",
  "exchange/docs/build/channels.md": "channels",
  "exchange/docs/build/guards.md": "guards",
  "exchange/docs/build/hidden.md": "hidden",
  "exchange/docs/build/lending.md": "lending",
  "docs/reference/namespaces.md": "namespaces",
  "exchange/docs/build/options.md": "options",
  "exchange/docs/build/perpetuals.md": "margin",
  "exchange/docs/build/private-transfers.md": "validity",
  "exchange/docs/build/programs.md": "programs",
  "exchange/docs/build/reconcile.md": "statements",
  "exchange/docs/build/rollups.md": "rollups",
  "exchange/docs/venue/bridges.md": "bridges",
  "docs/reference/fees.md": "fees",
  "exchange/docs/venue/keys.md": "venue",
  "docs/reference/rent.md": "rent",
  "exchange/docs/venue/settlement.md": "settlement",
  "exchange/docs/venue/shards.md": "shards",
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
