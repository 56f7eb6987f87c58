/** A chain that is founded for an application has markets only if something needs them. */

import { join } from "node:path";
import { pathToFileURL } from "node:url";
import t, { type Test } from "tap";
import { type InitOptions, initNetwork } from "../../cli/network_init.ts";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { readGenesis } from "../../node/config/genesis_file.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../node/machine/sealing_backend.ts";
import { genesisPlanOf, loadApplication } from "../../node/modules/application_file.ts";
import { activatedOf } from "../../testnet/modules/activation.ts";
import { clusterNeedsOf, loadTestnetModules, planModules } from "../../testnet/modules/module_testnet.ts";
import { keptNetworkIn } from "../../testnet/network/directory.ts";
import { type NetworkPlan, writeNetworkFiles } from "../../testnet/network/network_files.ts";
import { parametersFor } from "../../testnet/network/parameters.ts";
import { MODULES } from "../support/modules.ts";
import { createFolder } from "./folder.ts";

t.setTimeout(240_000);

const NAMES = join(PROJECT_ROOT, "examples/names.ts");
const [{ suite: bls }, sealing, modules] = await Promise.all([loadBlsBackend(), loadSealingBackend(), loadTestnetModules(MODULES)]);
const urlOf = (path: string): string => JSON.stringify(pathToFileURL(join(PROJECT_ROOT, path)).href);
const TRADER = createFolder(t).write(
  "trader.mjs",
  `import { defineModule } from ${urlOf("types/modules/declaration.ts")};
  import { markets } from ${urlOf("types/markets/declaration.ts")};
  export const states = [{ api: defineModule({ id: 200, name: "trader", version: 1, needs: [markets] }), create: () => ({}) }];`,
);

async function foundTestnet(t: Test, more: Partial<NetworkPlan>) {
  const { path: directory } = createFolder(t);
  const counts = { validators: 1, builders: 0, accounts: 2 };
  const chain = { application: "ledger", receipts: true, takesBids: false, parameters: parametersFor("ledger", 0) } as const;
  const plan = more.applicationFile === undefined ? undefined : genesisPlanOf(await loadApplication(more.applicationFile));
  const { genesis } = await writeNetworkFiles({ directory, ...counts, ...chain, plan, bls, sealing, ...more });
  return { genesis, kept: keptNetworkIn(directory) };
}

function workloadOf(values: Readonly<Record<string, unknown>>): Partial<NetworkPlan> {
  const plans = planModules(modules, values, { application: "ledger", kept: undefined });
  return { applicationFile: NAMES, mayTrade: clusterNeedsOf(plans, modules).mayTrade };
}

const withModule = (moduleName: string): Partial<NetworkPlan> => ({
  applicationFile: NAMES,
  activated: activatedOf(modules, { moduleName, application: "ledger" }),
});

t.test("TN20: a testnet with an application has markets only if something needs them, and certifies results either way", async (t) => {
  const cases: [name: string, plan: Partial<NetworkPlan>, hasMarkets: boolean][] = [
    ["no application", {}, true],
    ["an application", { applicationFile: NAMES }, false],
    ["on a development chain", { applicationFile: NAMES, devName: "local" }, false],
    ["with revision 5 named", { applicationFile: NAMES, revision: 5 }, false],
    ["at revision 4", { applicationFile: NAMES, revision: 4 }, true],
    ["that needs the markets", { applicationFile: TRADER }, true],
    ["beside namespaces", withModule("namespaces"), false],
    ["beside oracles, which need them through the venue", withModule("oracles"), true],
    ["under a flood", workloadOf({ flood: true }), false],
    ["with the workload of namespaces", workloadOf({ namespaces: "1" }), false],
    ["with the workload of the markets", workloadOf({ markets: "1" }), true],
    ["with the workload of fees, which cancels orders", workloadOf({ "fee-target": "100" }), true],
  ];
  for (const [name, plan, hasMarkets] of cases) {
    const { genesis, kept } = await foundTestnet(t, plan);
    t.equal(genesis.markets !== undefined, hasMarkets, name);
    t.hasStrict(kept, { hasMarkets, hasReceipts: true }, `${name}, when it is resumed`);
  }
});

t.test("TN20: a resumed network without markets starts no traders, and refuses to", async (t) => {
  const { kept } = await foundTestnet(t, { applicationFile: NAMES, extraAssets: { count: 2, owners: 2 } });
  t.strictSame(planModules(modules, {}, { application: "ledger", kept }), []);
  t.match(planModules(modules, { markets: "1" }, { application: "ledger", kept }), [{ contradiction: /it has none/ }]);
});

t.test("X59: a resumed network has no root over results through fast finality alone, or without a ledger", async (t) => {
  const plans: Partial<NetworkPlan>[] = [{ finality: "fast" }, { application: "null", parameters: parametersFor("null", 0) }];
  for (const plan of plans) {
    const { genesis, kept } = await foundTestnet(t, { ...plan, receipts: false });
    t.ok(genesis.plan);
    t.hasStrict(kept, { hasReceipts: false });
  }
});

t.test("network init: a chain with an application has markets only if something needs them", async (t) => {
  const { path, write } = createFolder(t);
  const account = "ab".repeat(32);
  const cases: [name: string, options: InitOptions, template: object | undefined, hasMarkets: boolean][] = [
    ["no application", {}, undefined, true],
    ["an application", { application: NAMES }, undefined, false],
    ["at revision 4", { application: NAMES, revision: "4" }, undefined, true],
    ["a template with namespaces", { application: NAMES }, { modules: [{ name: "namespaces" }] }, false],
    ["a template with markets", { application: NAMES }, { markets: { venue: account } }, true],
    ["a template with a module that needs them", { application: NAMES }, { modules: [{ name: "settlement" }] }, true],
  ];
  for (const [index, [name, options, json, hasMarkets]] of cases.entries()) {
    const template = json && { template: write(`${index}.json`, JSON.stringify(json)) };
    const { directory } = await initNetwork(join(path, `${index}`), { validators: "1", ...options, ...template });
    t.equal((await readGenesis(join(directory, "127.0.0.1", "genesis.json"))).markets !== undefined, hasMarkets, name);
  }
});
