/** Several clusters without processes: options, plans, summaries and exported files. */

import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { parse, parseAllDocuments } from "yaml";
import { scenario } from "../../../chaos/scenario/build.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { settlement } from "../../../exchange/modules/settlement/api.ts";
import { configSchema } from "../../../node/config/config.ts";
import { readGenesis } from "../../../node/config/genesis_file.ts";
import { createClusterGroups } from "../../../testnet/clusters/group.ts";
import { combinedSummaryOf } from "../../../testnet/clusters/run.ts";
import { hostPlanOf } from "../../../testnet/control/up_options.ts";
import { exportTestnet } from "../../../testnet/export/command.ts";
import { parseExportOptions } from "../../../testnet/export/options.ts";
import { loadTestnetModules, type ModuleService, startModules, type TestnetModule } from "../../../testnet/modules/module_testnet.ts";
import type { Summary } from "../../../testnet/run/summary.ts";
import { planProcesses } from "../../../testnet/scenarios/plan.ts";
import { parseOptions } from "../../support/testnet.ts";

const service: ModuleService = { name: "copier", argumentsOf: ({ nodes, seedFile }) => ["copy", ...nodes, seedFile] };
const modules = await loadTestnetModules([{ api: settlement, testnet: async () => ({ testnet: { service } }) }]);

async function exported(directory: string, ...args: readonly string[]) {
  const parsed = parseExportOptions([args[0] ?? "", directory, "--clusters", "2", ...args.slice(1)]);
  if (parsed.type === "export") await exportTestnet(parsed.options, modules);
  return (...path: readonly string[]): string => readFileSync(join(directory, ...path), "utf8");
}

t.test("TN32: --clusters 1 changes no option, and a kept directory decides their number", async (t) => {
  t.strictSame(parseOptions(["--clusters", "1"], "node"), parseOptions([], "node"));
  t.throws(() => parseOptions(["--clusters", "9"], "node"), { code: "usage" });
  t.throws(() => hostPlanOf({ clusters: "2", port: "65535" }, []), { code: "usage", message: /--port/ });
  const chain = () => ({ "accounts.json": "{}", "genesis.json": "{}", v0: { "config.json": "{}", "keys.json": "{}" } });
  const directory = t.testdir({ one: chain(), two: { c0: chain(), c1: chain() } });
  t.match(parseOptions(["--data", `${directory}/two`], "node"), { options: { clusters: 2, validators: 1 } });
  t.throws(() => parseOptions(["--data", `${directory}/two`, "--clusters", "1"], "node"), { message: /^--clusters 1 \(it has 2\)/ });
  t.throws(() => parseOptions(["--data", `${directory}/one`, "--clusters", "2"], "node"), { message: /^--clusters 2 \(it has 1\)/ });
});

t.test("TN33: the summary has the gravest failure of any cluster", async (t) => {
  const of = (exitCode: number, conflicts = 0) =>
    ({
      ok: exitCode === 0,
      exitCode,
      conflicts,
      stateRootsEqual: conflicts === 0,
      verdict: { checks: [], faults: [] },
    }) as unknown as Summary;
  t.match(combinedSummaryOf([of(0), of(0)]), { ok: true, exitCode: 0, stateRootsEqual: true, clusters: { length: 2 } });
  t.match(combinedSummaryOf([of(0), { ...of(125), stateRootsEqual: null }]), { ok: false, exitCode: 125, stateRootsEqual: null });
  t.match(combinedSummaryOf([of(125), of(128), of(129, 1)]), { ok: false, exitCode: 129, conflicts: 1, stateRootsEqual: false });
});

t.test("TN35: traffic between clusters starts, stops and concludes once, and cluster 0 reports it", async (t) => {
  const calls: string[] = [];
  const module: TestnetModule = {
    ...(modules[0] as TestnetModule),
    async startAcross(_, contexts) {
      calls.push(`start ${contexts.map(({ accounts }) => accounts)}`);
      const conclude = async () => ({ summary: calls.push("conclude"), text: "" });
      return { openTransactions: (cluster = 0) => 10 + cluster, stop: async () => void calls.push("stop"), conclude };
    },
  };
  const plans = [{ name: module.name, settings: {}, accounts: 1, extraAssets: 0, offOption: "" }];
  const results = createClusterGroups(2).map(async (group, cluster) => {
    const chain = { group, files: { accounts: ["other", `own${cluster}`] } } as never;
    for await (const [, run] of startModules([module], plans, chain)) {
      await run.stop();
      return [run.openTransactions(), (await run.conclude()).summary];
    }
    return [];
  });
  t.strictSame(await Promise.all(results), [
    [10, 3],
    [11, undefined],
  ]);
  t.same(calls, ["start own0,own1", "stop", "conclude"]);
});

t.test("TN36: export systemd: two chains on the same hosts, with their own ports and peers, and a service between them", async (t) => {
  const directory = join(t.testdir(), "out");
  const read = await exported(directory, "systemd", "--hosts", "a,b", "--validators", "3");
  t.same(readdirSync(join(directory, "b")).sort(), [
    ...["c0-genesis.json", "c0-v1", "c1-genesis.json", "c1-v1"],
    ...["sealstone-c0-v1.service", "sealstone-c1-v1.service"],
  ]);
  const config = configSchema.parse(JSON.parse(read("a", "c1-v2", "config.json")));
  t.match(config, { genesis: "/etc/sealstone/c1-genesis.json", rpc: { port: 8_083 }, listen: ["/ip4/0.0.0.0/tcp/4004"] });
  t.same(
    config.peers.flatMap(({ addresses }) => addresses),
    ["/dns/a/tcp/4003", "/dns/b/tcp/4003"],
  );
  const geneses = await Promise.all([0, 1].map((cluster) => readGenesis(join(directory, "a", `c${cluster}-genesis.json`))));
  t.equal(new Set(geneses.map(chainIdOf)).size, 2);
  t.ok(geneses.every(({ validators, plan }) => validators.length === 3 && plan?.modules.some(({ id }) => id === settlement.id)));
  t.match(read("a", "sealstone-copier-c1.service"), "sealstone.ts copy http://127.0.0.1:8080 http://127.0.0.1:8082 /run/credentials/");
  t.equal(statSync(join(directory, "a", "copier-c1", "seed")).mode & 0o777, 0o600);
  t.throws(() => parseExportOptions(["systemd", "x", "--hosts", "a", "--clusters", "3", "--port", "8078"]), { message: /3 apart/ });
});

t.test("TN36: export compose and k8s: the service reaches both clusters by name, and each cluster has its own budget", async (t) => {
  const directory = t.testdir();
  const { services } = parse((await exported(join(directory, "compose"), "compose", "--hosts", "a"))("a", "compose.yaml"));
  t.same(services["copier-c1"].command, ["copy", "http://c0-v0:8080", "http://c1-v0:8081", "/etc/sealstone/copier-c1/seed"]);
  t.equal(services["c1-v0"].volumes[0], "./c1-genesis.json:/etc/sealstone/genesis.json:ro");
  const read = await exported(join(directory, "k8s"), "k8s");
  const objectsOf = (file: string) => parseAllDocuments(read(file)).map((document) => document.toJS());
  const budgets = objectsOf("network.yaml").filter(({ kind }) => kind === "PodDisruptionBudget");
  t.same(
    budgets.map(({ spec }) => [spec.maxUnavailable, ...Object.values(spec.selector.matchLabels)]),
    [0, 1].map((cluster) => [1, objectsOf(`c${cluster}-v3.yaml`)[3].metadata.labels["app.kubernetes.io/name"]]),
  );
  const { args } = objectsOf("copier-c1.yaml")[1].spec.template.spec.containers[0];
  t.same(args, ["copy", "http://sealstone-c0-v0:8080", "http://sealstone-c1-v0:8080", "/run/sealstone/seed"]);
});

t.test("TN37: planProcesses: a plan for each cluster, and an obstacle names its cluster", async (t) => {
  const planOf = (second: object) => planProcesses(scenario("two", { clusters: [second] }).build(), []);
  t.match(planOf({ validators: 2 }), { ok: true, plan: { validators: 4 }, others: [{ validators: 2 }] });
  t.match(planOf({ workload: { perSecond: 5_000 } }), { ok: false, obstacles: [/^clusters\[0\]\.workload/] });
});
