/** The RPC of release 9268fa6b: its routes are still described, and a node on that release's data gives that release's answers. */

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { unpack } from "./archive.ts";
import { differences, type Listing, missingNames, readListing } from "./comparison.ts";
import { jsonOf, type LocalNode } from "./local_nodes.ts";
import { brokenRoutes, listRoutes, type OpenApi } from "./openapi_surface.ts";
import { type Answer, ask, listMetrics, startBuilder, startValidator } from "./replayed_nodes.ts";

t.setTimeout(240_000);

const directory = mkdtempSync(join(tmpdir(), "sealstone-released-"));
t.teardown(() => rmSync(directory, { recursive: true, force: true }));
unpack("routes_9268fa6b.tar.br", directory);
const readJson = (name: string): unknown => JSON.parse(readFileSync(join(directory, name), "utf8"));

const answers = readJson("answers.json") as Record<"validator" | "builder", Record<string, Answer>>;

async function changedAnswers(node: LocalNode, recorded: Record<string, Answer>): Promise<string[]> {
  const found: string[] = [];
  for (const [request, answer] of Object.entries(recorded)) {
    const eventCount = Array.isArray(answer.body) ? answer.body.length : 0;
    found.push(...differences(answer, await ask(node, request, eventCount), request));
  }
  return found;
}

t.test("release 9268fa6b: its RPC", async (t) => {
  const validator = await startValidator(t, directory);
  t.strictSame(await changedAnswers(validator, answers.validator), [], "a validator on its store gives every recorded answer");
  const builder = await startBuilder(t, directory, validator);
  t.strictSame(
    await changedAnswers(builder, answers.builder),
    [],
    "a builder that fetched its chain gives every recorded proof and answer",
  );
  const routes = listRoutes(await jsonOf<OpenApi>(builder, "openapi.json"));
  t.strictSame(brokenRoutes(readJson("routes.json") as Listing, routes), [], "the OpenAPI document has every route, parameter and field");
  const metrics = await listMetrics([validator, builder]);
  t.strictSame(missingNames(readListing("metrics_9268fa6b.txt"), metrics), [], "every metric keeps its name, type and labels");
});
