/** A trial module gets its options, accounts and traffic into the testnet by one entry in the list. No process is started. */

import t from "tap";
import { listWorkloads } from "../../../testnet/help/workloads.ts";
import { activationPlanOf, withPlanned } from "../../../testnet/modules/activation.ts";
import { loadApplicationLoad } from "../../../testnet/modules/application_load.ts";
import {
  extraAssetsOf,
  loadTestnetModules,
  type ModuleRun,
  type ModuleTestnet,
  type RunningChain,
  startModules,
} from "../../../testnet/modules/module_testnet.ts";
import { accountRangesOf } from "../../../testnet/network/parameters.ts";
import { parseOptions, type TestnetOptions } from "../../../testnet/options/options.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { t as field } from "../../../types/schema/index.ts";
import { MODULES } from "../../support/modules.ts";

/** Its report shows what it was started with. */
const trial: ModuleTestnet<{ readonly users: number }> = {
  options: { users: { type: "string", value: "N", about: "trial users" } },
  about: "Users try it.",
  plan: ({ users }) =>
    users === undefined
      ? undefined
      : { settings: { users: Number(users) }, accounts: Number(users), extraAssets: 1, offOption: "--users 0" },
  start: async (settings, { accounts }): Promise<ModuleRun> => ({
    openTransactions: () => 0,
    stop: async () => undefined,
    conclude: async () => ({ summary: { settings, accounts }, text: "" }),
  }),
};

const base = defineModule({ id: 201, name: "base", version: 1, parameters: { size: field.u32 } });
const api = defineModule({ id: 202, name: "trial", version: 1, needs: [base], operations: { ping: { count: field.u32 } } });
const modules = await loadTestnetModules([
  ...MODULES,
  { api: base, testnet: async () => ({ testnet: { parameters: { size: 7 } } }) },
  { api, testnet: async () => ({ testnet: trial }) },
]);

function optionsOf(line: string): TestnetOptions {
  const parsed = parseOptions(line.split(" "), "node", modules);
  if (parsed.type !== "run") throw new Error("these arguments ask for help");
  return parsed.options;
}

t.test("TN19: a module's option is in the help, and its workload replaces the default load", async (t) => {
  t.match(listWorkloads([], modules), /trial: Users try it.\n {2}users=N +trial users/);
  t.match(optionsOf("--json"), { load: 20, modulePlans: { length: 0 } });
  t.match(optionsOf("--workload trial:users=2"), { load: 0, modulePlans: [{ name: "trial", settings: { users: 2 } }] });
});

t.test("TN19: modules share the extra assets and add their accounts; too few accounts name their options", async (t) => {
  const options = optionsOf("--workload markets:count=3,makers=1,takers=4 --workload trial:users=2");
  t.same(extraAssetsOf(options.modulePlans), { count: 3, owners: 7 });
  t.throws(() => accountRangesOf(options, 8), { code: "usage", message: /try --workload markets:count=0 or --workload trial:users=0$/ });
});

t.test("TN19: startModules gives each module its own accounts from the end of the list", async (t) => {
  const two = ["first", "second"].map((name) => ({ ...trial, name, api }));
  const plans = two.map(({ name }, index) => ({
    name,
    settings: { users: index + 1 },
    accounts: index + 1,
    extraAssets: 0,
    offOption: "",
  }));
  const chain = { files: { accounts: ["a", "b", "c", "d", "e"] } } as unknown as RunningChain;
  const reports: unknown[] = [];
  for await (const [name, run] of startModules(two, plans, chain)) reports.push([name, (await run.conclude()).summary]);
  t.strictSame(reports, [
    ["first", { settings: { users: 1 }, accounts: ["c"] }],
    ["second", { settings: { users: 2 }, accounts: ["d", "e"] }],
  ]);
});

t.test("TN19: --module activates a declared module and what it needs, and the load is its operations", async (t) => {
  const options = optionsOf("--module trial");
  const plan = await activationPlanOf(options.activated ?? []);
  t.match(plan, { name: "trial", height: 0, modules: [{ id: 201 }, { id: 202 }] });
  t.strictSame(plan?.modules[0]?.parameters, Uint8Array.of(7, 0, 0, 0));
  const load = await loadApplicationLoad(options, []);
  t.match(load?.draw("1".repeat(64)), [{ kind: 128, index: 202 }]);
  t.equal(await activationPlanOf(optionsOf("--json").activated ?? []), undefined);
});

t.test("TN19: --module with an unknown name, a module with a legacy placement or the null application is a usage error", async (t) => {
  t.throws(() => optionsOf("--module trail"), { code: "usage", message: /choose one of .*base, trial/ });
  t.throws(() => optionsOf("--module members"), { code: "usage", message: /^--module "members" is not/ });
  t.throws(() => optionsOf("--module trial --application null"), { code: "usage", message: /needs --application ledger/ });
});

t.test("TN19: --parameters sets a module's parameters without any code for the testnet", async (t) => {
  const planOf = ({ activated = [], parameters }: TestnetOptions) => activationPlanOf(activated, parameters);
  t.strictSame((await planOf(optionsOf('--module base --parameters {"size":258}')))?.modules[0]?.parameters, Uint8Array.of(2, 1, 0, 0));
  t.strictSame((await withPlanned(undefined, base, { size: "9" })).modules[0]?.parameters, Uint8Array.of(9, 0, 0, 0));
  await t.rejects(withPlanned(undefined, base, {}), { code: "usage", message: /"base" needs "size"/ });
  await t.rejects(planOf(optionsOf('--module base --parameters {"sise":1}')), { code: "usage", message: /did you mean "size"/ });
  await t.rejects(planOf(optionsOf('--module base --parameters {"size":-1}')), { code: "usage", message: /needs "size", which must be/ });
  for (const text of ["size=7", "[7]", '{"size":12345678901234567890}'])
    t.throws(() => optionsOf(`--module base --parameters ${text}`), { code: "usage", message: /must be a JSON object/ }, text);
  t.throws(() => optionsOf('--parameters {"size":1}'), { code: "usage", message: /needs --application FILE or --module/ });
});
