/** A trial module gets its options, accounts and traffic into the testnet by one entry in the list. No process is started. */

import t from "tap";
import {
  extraAssetsOf,
  loadTestnetModules,
  type ModuleRun,
  type ModuleTestnet,
  type RunningChain,
  startModules,
} from "../../testnet/module_testnet.ts";
import { parseOptions, type TestnetOptions, usageOf } from "../../testnet/options.ts";
import { accountRangesOf } from "../../testnet/parameters.ts";
import { MODULES } from "../support/modules.ts";

/** Its report shows what it was started with. */
const trial: ModuleTestnet<{ readonly users: number }> = {
  options: { users: { type: "string", value: "N", about: "trial users" } },
  help: { example: "npm run testnet -- --users 2", up: "--users N" },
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

const modules = await loadTestnetModules([...MODULES, { api: { name: "trial" }, testnet: async () => ({ testnet: trial }) }]);

function optionsOf(line: string): TestnetOptions {
  const parsed = parseOptions(line.split(" "), "node", modules);
  if (parsed.type !== "run") throw new Error("these arguments ask for help");
  return parsed.options;
}

t.test("TN19: a module's option is in the help, and its traffic replaces the default load", async (t) => {
  t.match(usageOf(modules), /--users <N> +trial users/);
  t.match(optionsOf("--json"), { load: 20, modulePlans: { length: 0 } });
  t.match(optionsOf("--users 2"), { load: 0, modulePlans: [{ name: "trial", settings: { users: 2 } }] });
});

t.test("TN19: modules share the extra assets and add their accounts; too few accounts name their options", async (t) => {
  const options = optionsOf("--markets 3 --makers 1 --takers 4 --users 2");
  t.same(extraAssetsOf(options.modulePlans), { count: 3, owners: 7 });
  t.throws(() => accountRangesOf(options, 8), { code: "usage", message: /try --markets 0 or --users 0$/ });
});

t.test("TN19: startModules gives each module its own accounts from the end of the list", async (t) => {
  const two = ["first", "second"].map((name) => ({ ...trial, name }));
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
