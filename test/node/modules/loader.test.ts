/** What a validator imports of the modules, and how an import fails. `lazy_node.test.ts` has a running node. */

import { globSync } from "node:fs";
import t from "tap";
import { PROJECT_ROOT } from "../../../command/paths.ts";
import { LISTED_MODULES } from "../../../modules/list.ts";
import { isDeferred, loadEntries } from "../../../node/modules/entry.ts";
import { loadNodeParts } from "../../../node/modules/host.ts";
import { createModuleLoader } from "../../../node/modules/loader.ts";
import { createRpcApp } from "../../../node/rpc/app.ts";
import { allRoutesOf } from "../../../node/rpc/http/serve.ts";
import { alwaysLoadedFrom } from "../../support/loaded_files.ts";
import { until } from "../../support/local_nodes.ts";
import { MODULES } from "../../support/modules.ts";
import { fakeCore } from "../rpc/fake_core.ts";

const LEGACY = ["markets", "members", "builders"];
/** The program, and the lazy imports that every start makes. */
const VALIDATOR = [
  "scripts/programs/validator_node.ts",
  "modules/list.ts",
  "command/run.ts",
  "node/operator/command_line.ts",
  "node/operator/validator_process.ts",
];
const apiOf = (name: string) => MODULES.flatMap(({ api }) => (api.name === name ? [api] : []));

t.test("NM2, NM10: a validator without optional modules imports no state, command or SDK code of theirs", async (t) => {
  const parts = globSync("{,exchange/}modules/*/{node.ts,node/index.ts}", { cwd: PROJECT_ROOT });
  t.equal(parts.length, MODULES.filter(({ node }) => node !== undefined).length);
  const states = globSync(`{,exchange/}modules/{${LEGACY}}/state/index.ts`, { cwd: PROJECT_ROOT });
  const loaded = [...alwaysLoadedFrom([...VALIDATOR, ...parts, ...states])];
  t.ok(loaded.includes("engine/replica/replica.ts"), "imports are followed");
  const isOptional = (file: string): boolean =>
    /^(exchange\/)?(client\/|modules\/\w+\/(state|vm|replica|commands|sim)\b)/.test(file) &&
    !LEGACY.some((name) => file.includes(`modules/${name}/state/`));
  t.strictSame(loaded.filter(isOptional), []);
});

t.test("NM10: each state is imported once, when it is named, and its entry says whether it is privileged", async (t) => {
  const imported: string[] = [];
  const entries = MODULES.map((entry) => ({
    ...entry,
    state() {
      imported.push(entry.api.name);
      return entry.state();
    },
  }));
  const loader = await createModuleLoader(entries);
  t.strictSame(imported, LEGACY);
  t.strictSame([loader.hasLoaded(apiOf("rent")), loader.hasLoaded([{ id: 250 }])], [false, true]);
  await Promise.all([loader.load(apiOf("rent")), loader.load(apiOf("rent"))]);
  t.strictSame(imported, [...LEGACY, "rent"]);
  await loader.load(MODULES.map(({ api }) => api));
  t.ok(loader.states.every(({ create, legacy }) => (create ?? legacy) !== undefined));
});

t.test("NM10: no module is loaded from another release than the one that runs", async (t) => {
  let release = "1.0.0";
  const loader = await createModuleLoader(MODULES, { readRelease: () => release });
  release = "1.1.0";
  await t.rejects(loader.load(apiOf("rent")), { code: "environment", message: /^the module rent cannot be loaded: another release/ });
  t.notOk(loader.hasLoaded(apiOf("rent")));
});

t.test("NM2: a running validator imports no file of the exchange's modules", async (t) => {
  const own = MODULES.filter((_, index) => !isDeferred(LISTED_MODULES[index])).map(({ api }) => api.name);
  const programs = [...VALIDATOR, "modules/exchange_stand_ins.ts"];
  const threads = ["node/ledger/thread.ts", "node/history/thread/part.ts", "node/ingress/thread/part.ts"];
  const parts = own.flatMap((name) =>
    globSync(`modules/${name}/{node.ts,node/index.ts,node/keeper.ts,state/index.ts}`, { cwd: PROJECT_ROOT }),
  );
  const folders = [...alwaysLoadedFrom([...programs, ...threads, ...parts])].flatMap((file) => /modules\/(\w+)\//.exec(file)?.[1] ?? []);
  t.ok(folders.includes("namespaces"), "imports are followed");
  t.strictSame(
    LISTED_MODULES.filter((entry) => isDeferred(entry) && folders.includes(entry.api.name)),
    [],
  );
});

t.test("NM2: the head of each deferred entry says what its declaration does", async (t) => {
  const headOf = ({ id, name, version, needs }) => ({ id, name, version, needs: needs.map((each) => each.id) });
  t.strictSame(
    LISTED_MODULES.map(({ api }) => headOf(api)),
    MODULES.map(({ api }) => headOf(api)),
  );
  t.strictSame(
    (await loadEntries(LISTED_MODULES)).map(({ api }, index) => api === MODULES[index].api),
    MODULES.map(() => true),
  );
  const [listed, declared] = await Promise.all([LISTED_MODULES, MODULES].map((entries) => createModuleLoader(entries)));
  t.strictSame(listed.installed(), declared.installed(), "modules/exchange_heads.ts has the hash of every version");
});

t.test("NM10: a deferred module takes its place in the list when it is declared, and counts as loaded after its node part", async (t) => {
  const { promise: hosted, resolve: finishHosting } = Promise.withResolvers<void>();
  const loader = await createModuleLoader(LISTED_MODULES, { onLoaded: () => hosted });
  const namesOf = () => loader.states.map(({ api }) => api.name);
  t.equal(loader.states[0].legacy, undefined, "the markets have their declaration and no state");
  t.notOk(namesOf().includes("hidden"));
  await loader.declareDue(apiOf("hidden"));
  await loader.declareDue(apiOf("venue"));
  t.strictSame(
    namesOf(),
    MODULES.map(({ api }) => api.name).filter((name) => namesOf().includes(name)),
  );
  t.equal(loader.declareDue(apiOf("hidden")), undefined);
  const loading = loader.load(apiOf("venue"));
  await until("its state is imported", () => loader.states.some(({ api, create }) => api.name === "venue" && create !== undefined));
  t.notOk(loader.hasLoaded(apiOf("venue")));
  finishHosting();
  await loading;
  t.ok(loader.hasLoaded(apiOf("venue")));
});

t.test("NM2: until a module is loaded, each of its routes responds as on a chain without it, and its protocol is the same", async (t) => {
  const [listed, loaded] = await Promise.all([LISTED_MODULES, MODULES].map(loadNodeParts));
  const hostedOf = (parts) => parts.map((part) => ({ ...part, name: part.api.name, service: undefined }));
  const core = fakeCore();
  const [before, after] = [listed, loaded].map((parts) =>
    createRpcApp({ core, modules: hostedOf(parts), requestsMax: 9, onError: t.error }),
  );
  for (const { api, node } of loaded) {
    const standIn = listed.find((part) => part.isStandIn && part.api.id === api.id)?.node;
    if (standIn === undefined) continue;
    const fixedOf = (part) => [
      part.exchange?.protocol,
      part.exchange?.bytesMax,
      part.inquiry?.().protocol,
      part.account,
      part.status?.fields,
      part.feeQuote,
    ];
    t.strictSame(fixedOf(standIn), fixedOf(node), `${api.name}: what a node takes only when it starts`);
    for (const { route } of allRoutesOf(node.routes?.({ core, service: undefined }) ?? [])) {
      const path = route.path
        .replace(/:(id|hash)\b/, "ab".repeat(32))
        .replace(":place", "1.1")
        .replace(/:\w+/g, "1");
      const responseOf = async (app) => {
        const response = await app.request(path, { method: route.method });
        const { code, missing } = (await response.json()).error;
        return { status: response.status, code, missing };
      };
      const [given, wanted] = [await responseOf(before), await responseOf(after)];
      // A route checks its parameters first, and a stand-in does not know them.
      if (wanted.status === 400) t.ok(given.status === 404 && given.missing !== "route", path);
      else t.strictSame(given, wanted, path);
    }
  }
  t.match(await (await before.request("/v1/modules/custody/overview")).json(), { error: { code: "moduleInactive" } });
  t.strictSame(
    MODULES.filter((_, index) => isDeferred(LISTED_MODULES[index])).flatMap(({ api }) =>
      Object.values(api.queries).flatMap(({ path }) => path ?? []),
    ),
    [],
    "a query with a path of its own would need a stand-in",
  );
});
