/** The RPCs of the releases: their routes are still described, and a node on a release's data gives that release's responses. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { createLightClient, createRpc, verifyReceipt } from "../../../client/index.ts";
import { MODULES } from "../../../modules/index.ts";
import { unpack } from "../../../test/released/archive.ts";
import { differences, type Listing, missingNames, readListing } from "../../../test/released/comparison.ts";
import { SURFACE_RELEASE, temporaryDirectory } from "../../../test/released/releases.ts";
import { type Answer, ask, listMetrics, startAlone, startBuilder, startValidator } from "../../../test/released/replayed_nodes.ts";
import { jsonOf, type LocalNode } from "../../../test/support/local_nodes.ts";
import { fromHex } from "../../../types/bytes.ts";
import { brokenRoutes, listRoutes, type OpenApi } from "./openapi_surface.ts";

t.setTimeout(240_000);

/** It described a peer from before 0.7.0, which a node now refuses. */
const NEVER_SENT = ".markets: value=olderRelease";

const readJson = (directory: string, name: string): unknown => JSON.parse(readFileSync(join(directory, name), "utf8"));

async function changedResponses(node: LocalNode, recorded: Record<string, Answer>): Promise<string[]> {
  const found: string[] = [];
  for (const [request, answer] of Object.entries(recorded)) {
    const eventCount = Array.isArray(answer.body) ? answer.body.length : 0;
    found.push(...differences(answer, await ask(node, request, eventCount), request));
  }
  return found;
}

/** That release gave proofs of receipts that lead to a wrong root, in blocks with a drawn sealed lane or a message of the protocol.
 *  Returns its other answers, after checking that each of those proofs is right now, or is refused for such a message. */
async function withoutWrongProofs(t, node: LocalNode, recorded: Record<string, Answer>): Promise<Record<string, Answer>> {
  const rpc = createRpc({ baseUrl: node.rpcUrl, deadlineMs: 60_000 });
  const { chainId } = await jsonOf(node, "status");
  const light = createLightClient({ rpc, chainId, checkpoint: "genesis" });
  async function verdictOf(hash: string, { proof, header, certificate }): Promise<string> {
    const shown = { proof: fromHex(proof), header: fromHex(header), certificate: fromHex(certificate) };
    return verifyReceipt(hash, shown, (await light.trustOf(shown)).trust).reason ?? "ok";
  }
  const kept = { ...recorded };
  let corrected = 0;
  for (const [request, answer] of Object.entries(recorded)) {
    const hash = /^GET \/v1\/transactions\/(\w{64})\/proof$/.exec(request)?.[1];
    if (hash === undefined || answer.status !== 200 || (await verdictOf(hash, answer.body)) !== "wrongRoot") continue;
    delete kept[request];
    const { status, body } = await ask(node, request, 0);
    if (status === 200) corrected++;
    t.match(status === 200 ? await verdictOf(hash, body) : body.error.message, /^ok$|does not execute messages of the protocol/, request);
  }
  t.ok(corrected > 0, "a wrong proof is right now");
  return kept;
}

/** A release described all of its modules on every chain, and a node now only those that it has loaded (NM2). `MODULES` loads all. */
async function compareDescriptions(t, { release, directory, validator, builder }): Promise<void> {
  const routes = listRoutes(await jsonOf<OpenApi>(builder, "openapi.json"));
  t.strictSame(
    brokenRoutes(readJson(directory, "routes.json") as Listing, routes).filter((broken) => !broken.endsWith(NEVER_SENT)),
    [],
    "the OpenAPI document has every route, parameter and field",
  );
  if (release !== SURFACE_RELEASE) return;
  const metrics = await listMetrics([validator, builder]);
  t.strictSame(missingNames(readListing(`metrics_${release}.txt`), metrics), [], "every metric keeps its name, type and labels");
}

t.test("release 9268fa6b: its RPC", async (t) => {
  const directory = temporaryDirectory(t);
  unpack("routes_9268fa6b.tar.br", directory);
  const answers = readJson(directory, "answers.json") as Record<"validator" | "builder", Record<string, Answer>>;
  const validator = await startValidator(t, directory);
  t.strictSame(await changedResponses(validator, answers.validator), [], "a validator on its store gives every recorded answer");
  const builder = await startBuilder(t, directory, validator);
  t.strictSame(
    await changedResponses(builder, await withoutWrongProofs(t, builder, answers.builder)),
    [],
    "a builder that fetched its chain gives every recorded proof and answer",
  );
  await compareDescriptions(t, { release: "9268fa6b", directory, validator, builder });
});

t.test("release 192e7369: its RPC", async (t) => {
  const directory = temporaryDirectory(t);
  for (const name of ["network_192e7369.tar.br", "routes_192e7369.tar.br"]) unpack(name, directory);
  const validator = await startAlone(t, join(directory, "v0", "config.json"), 68);
  t.strictSame(
    await changedResponses(validator, readJson(directory, "answers.json")),
    [],
    "a validator on its store gives every recorded answer",
  );
  const builder = await startAlone(t, join(directory, "b0", "config.json"), 1, MODULES);
  await compareDescriptions(t, { release: "192e7369", directory, validator, builder });
});

for (const { release, height } of [
  { release: "2da39836", height: 73 },
  { release: "7a88b491", height: 83 },
  { release: "affef8ae", height: 104 },
  { release: "567fa359", height: 104 },
  { release: "35f8b371b", height: 85 },
]) {
  t.test(`release ${release}: its RPC`, async (t) => {
    const directory = temporaryDirectory(t);
    for (const name of [`network_${release}.tar.br`, `routes_${release}.tar.br`]) unpack(name, directory);
    const validator = await startAlone(t, join(directory, "v0", "config.json"), height);
    t.strictSame(
      await changedResponses(validator, readJson(directory, "answers.json")),
      [],
      "a validator on its store gives every recorded answer",
    );
    await validator.stop();
    const loaded = await startAlone(t, join(directory, "v0", "config.json"), height, MODULES);
    await compareDescriptions(t, { release, directory, validator: loaded, builder: loaded });
  });
}
