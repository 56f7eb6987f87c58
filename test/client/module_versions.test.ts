/** Clients with the first and with the second declaration of a module, against a real validator whose chain goes from one to the other. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { createClient, createGateway } from "../../client/index.ts";
import { moduleVersion } from "../../client/modules/versions.ts";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { declarationHashOf, plannedModuleOf } from "../../crypto/table_proof.ts";
import { toHex } from "../../types/bytes.ts";
import { defineModule } from "../../types/modules/declaration.ts";
import { declarationToJson } from "../../types/modules/declaration_json.ts";
import { t as fields } from "../../types/schema/index.ts";
import { createFolder } from "../applications/folder.ts";
import { FIRST, firstJars, jars } from "../ledger/modules/jars.ts";
import { until } from "../support/local_nodes.ts";
import { runSealstone } from "../support/run_sealstone.ts";
import { startShopChain } from "../support/shop_chain.ts";

t.setTimeout(300_000);

const FILE = join(PROJECT_ROOT, "test", "ledger", "modules", "jars.ts");
const plan = { name: "genesis", sequence: 0, height: 0, modules: [plannedModuleOf(firstJars, { levelMax: 10 })] };
const { node, chainId, accounts, seeds, directory, configFile } = await startShopChain(t, { plan, revision: 0 }, FILE);
const options = { url: node.rpcUrl, chainId, deadlineMs: 120_000, requestDeadlineMs: 60_000 };
const older = createClient({ ...options, account: accounts[0] }).use(firstJars);
const newer = createClient({ ...options, account: accounts[1] }).use(jars);
const upgrade = (...words) => runSealstone("upgrade", ...words, "--application", FILE, "--node", node.rpcUrl, "--json");

t.test("CL14: a later client uses an earlier version, and is told what that lacks", async (t) => {
  t.match(await newer.jars.fill({ jar: 1, level: 5 }), { ok: true });
  t.strictSame((await newer.jars.levels.prove({ jar: 1 })).value, { level: 5 });
  const lacking = (name) => ({ reason: "otherDeclaration", advice: `version 1, which has no "${name}"` });
  t.match(await newer.jars.close({ jar: 1 }), { type: "notSent", ...lacking("close") });
  t.match(await newer.jars.lids.prove({ jar: 1 }), lacking("lids"));
  t.match(await newer.jars.events.measured(), lacking("measured"));
  t.equal(await moduleVersion(newer, jars), 1);
});

t.test("UP16: a chain at revision 0 takes one step of everything, and is told of the next plan", async (t) => {
  const [file, signature, kept, second] = ["plan", "signature", "kept", "second"].map((name) => join(directory, `${name}.json`));
  const entry = { name: "jars", parameters: { levelMax: 10 } };
  t.strictSame((await upgrade("plan", "jars", "--height", "+100", "--out", kept)).json.modules, [{ ...entry, version: 1 }]);
  t.strictSame((await upgrade("plan", "jars", "--latest")).json.modules, [{ ...entry, version: 2 }]);
  t.match(await upgrade("plan", "margin", "--latest"), { code: 1, stderr: "margin is not active" });
  const { json } = await upgrade("plan", "--latest", "--height", "+200", "--out", file);
  const changes = ["new operations: close", "new tables: lids", "new events: measured", "new parameters: spare"];
  t.hasStrict(json.raises, [
    { name: "revision", from: 0, to: 1 },
    { name: "jars", from: 1, to: 2, changes },
  ]);
  t.match(json.cautions.at(-1), /revision will still be behind.*4096 blocks/);
  t.hasStrict(await upgrade("sign", file, "--config", configFile, "--out", signature), { code: 0 });
  t.hasStrict(await upgrade("submit", signature, "--seed-file", createFolder(t).write("payer.seed", toHex(seeds[0]))), { code: 0 });
  await until("the plan is applied", async () => (await moduleVersion(newer, jars)) === 2);
  const earliest = `needs a height of ${json.height + 4_096} or more`;
  t.match(await upgrade("plan", "--latest", "--height", "+1000", "--out", second), { code: 1, stderr: earliest });
  t.notOk(existsSync(second));
  t.hasStrict((await upgrade("plan", "--latest")).json.raises, [{ name: "revision", from: 1, to: 2 }]);
});

t.test("CL14: an earlier client sends, reads and proves on a version that only appends", async (t) => {
  t.match(await newer.jars.close({ jar: 1 }), { ok: true });
  t.match(await older.jars.fill({ jar: 1, level: 1 }), { ok: false, reason: "closed", advice: "Use another jar.", proven: "result" });
  t.match(await older.jars.fill({ jar: 2, level: 7 }), { ok: true });
  t.strictSame((await older.jars.levels.prove({ jar: 1 })).value, { level: 5 });
  t.hasStrict(await older.jars.levels.prove({ jar: 3 }), { ok: true, value: undefined });
  t.strictSame(
    (await older.jars.events.filled()).value.events.map((event) => event.fields.jar),
    [2, 1],
  );
  const gateway = createGateway({ nodes: [node.rpcUrl], chainId, modules: [defineModule(FIRST)], deadlineMs: 60_000 });
  const response = await gateway.fetch(new Request("http://127.0.0.1/v1/modules/jars/tables/levels/proof?jar=1"));
  t.hasStrict(await response.json(), { proven: { value: { level: 5 } } });
});

t.test("CL14: a client whose table has changed refuses, and a false declaration gets no proof through", async (t) => {
  const changed = { ...FIRST, tables: { levels: { ...FIRST.tables.levels, value: { price: fields.u32 } } } };
  const invented = defineModule({ ...changed, version: 2 });
  const levelsBehind = (lie) => {
    async function through(url, init) {
      const response = await fetch(url, init);
      if (url.includes("/levels/proof")) return Response.json({ ...(await response.json()), value: { price: 5 } });
      if (!url.endsWith("/v1/modules")) return response;
      const list = await response.json();
      return Response.json({ ...list, modules: list.modules.map((each) => (each.name === "jars" ? { ...each, ...lie } : each)) });
    }
    return createClient({ ...options, fetch: through }).use(defineModule(changed)).jars.levels;
  };
  const declaration = declarationToJson(invented);
  const refused = { reason: "otherDeclaration" };
  t.match(await levelsBehind({}).get({ jar: 1 }), refused);
  t.match(await levelsBehind({ declaration }).get({ jar: 1 }), refused);
  t.match(await levelsBehind({ declaration, declarationHash: declarationHashOf(invented) }).prove({ jar: 1 }), refused);
});
