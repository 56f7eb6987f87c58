/** `sealstone network init`: what it writes, and that the network runs. Commands and nodes run in this process, and only on loopback. */

import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { parseAllDocuments } from "yaml";
import { type InitOptions, initNetwork } from "../../cli/network_init.ts";
import { describeNetwork } from "../../cli/network_text.ts";
import { runProgram } from "../../cli/program.ts";
import { rollups } from "../../exchange/modules/rollups/api.ts";
import { readConfig } from "../../node/config/config.ts";
import { readGenesis } from "../../node/config/genesis_file.ts";
import { runCommandLine } from "../../node/operator/command_line.ts";
import { kubernetesFiles } from "../../testnet/export/kubernetes.ts";
import { areBlocksData } from "../../testnet/export/parts.ts";
import { addToJson, jsonOf, startLocal, until } from "../support/local_nodes.ts";
import { MODULES } from "../support/modules.ts";

t.setTimeout(240_000);

const base = mkdtempSync(join(tmpdir(), "sealstone-init-"));
t.teardown(() => rmSync(base, { recursive: true, force: true }));
const ACCOUNT = "ab".repeat(32);
let count = 0;

function templateFile(template: unknown): string {
  const file = join(base, `template${++count}.json`);
  writeFileSync(file, JSON.stringify(template));
  return file;
}

async function init(options: InitOptions, template?: unknown) {
  const more = template === undefined ? {} : { template: templateFile(template) };
  const network = await initNetwork(join(base, `network${++count}`), { ...options, ...more });
  return { ...network, path: (...names: string[]) => join(network.directory, ...names) };
}

/** What a command prints on a terminal. Nothing else writes meanwhile, since tap reports only assertions. */
async function onTerminal(run: () => Promise<number>): Promise<{ readonly code: number; readonly text: string }> {
  const { stdout } = process;
  const before = { write: stdout.write, isTTY: stdout.isTTY };
  const chunks: unknown[] = [];
  const set = (values: object): void => {
    for (const [name, value] of Object.entries(values)) Object.defineProperty(stdout, name, { value, configurable: true, writable: true });
  };
  set({ isTTY: true, write: (chunk: unknown) => chunks.push(chunk) > 0 });
  try {
    return { code: await run(), text: chunks.join("") };
  } finally {
    set(before);
  }
}

const sealstone = (...args: string[]) => onTerminal(() => runProgram(args));

t.test("TN13: network init, a folder for each host with its own secrets only, and every validator lists all others", async (t) => {
  const { path } = await init({ hosts: "a.example, 2001:db8::1", validators: "3", port: "5000", rpcPort: "6000" });
  t.same(readdirSync(path()).sort(), ["2001-db8--1", "a.example", "account.seed", "issuer.seed"]);
  t.same(readdirSync(path("a.example")).sort(), ["genesis.json", "v0", "v2"]);
  for (const secret of ["account.seed", "issuer.seed", "a.example/v0/keys.json", "a.example/v0/passphrase"])
    t.equal(statSync(path(secret)).mode & 0o777, 0o600, secret);
  t.not(readFileSync(path("a.example/v0/passphrase"), "utf8"), readFileSync(path("a.example/v2/passphrase"), "utf8"));
  t.match(await readConfig(path("a.example/v2/config.json")), {
    listen: ["/ip4/0.0.0.0/tcp/5001", "/ip6/::/tcp/5001"],
    announce: ["/dns/a.example/tcp/5001"],
    peers: [{ addresses: ["/dns/a.example/tcp/5000"] }, { addresses: ["/ip6/2001:db8::1/tcp/5000"] }],
    rpc: { host: "127.0.0.1", port: 6_001 },
  });
  const keys = readFileSync(path("a.example/v0/keys.json"), "utf8");
  await t.rejects(initNetwork(path(), { hosts: "a.example" }), { code: "usage", message: /is not empty, and keys are never overwritten/ });
  t.equal(readFileSync(path("a.example/v0/keys.json"), "utf8"), keys);
});

t.test("network init: a template gets only what it leaves open", async (t) => {
  const assets = [{ asset: 0, decimals: 2, issuer: ACCOUNT }];
  const balances = [{ account: "cd".repeat(32), asset: 0, amount: "5" }];
  const cases: [template: object, files: string[], genesis: object][] = [
    [
      { parameters: { heartbeatMs: 77 } },
      ["account.seed", "issuer.seed"],
      { parameters: { heartbeatMs: 77, sealingSuite: 1 }, markets: Object },
    ],
    [{ assets }, ["account.seed"], { parameters: { sealingSuite: 1 }, balances: [{ asset: 0, amount: 100_000_000n }], markets: undefined }],
    [
      { assets, balances, parameters: { sealingSuite: 0 } },
      [],
      { parameters: { sealingSuite: 0 }, balances: { length: 1, 0: { amount: 5n } } },
    ],
    [{ members: {} }, ["account.seed", "issuer.seed"], { balances: [{ amount: 10n ** 12n }, { amount: 10n ** 9n }] }],
    [{ application: "null" }, [], { application: "null", parameters: { sealingSuite: 0 } }],
  ];
  for (const [template, files, genesis] of cases) {
    const { path } = await init({ validators: "1" }, template);
    t.same(readdirSync(path()).sort(), ["127.0.0.1", ...files]);
    t.match(await readGenesis(path("127.0.0.1", "genesis.json")), genesis);
  }
  t.same((await init({ deploy: "k8s", validators: "1" })).files, ["network.yaml", "v0.yaml"]);
});

const RAW = { application: "null" };
const configsOf = ({ path }, names: string) =>
  Promise.all(names.split(" ").map((name) => readConfig(path("127.0.0.1", name, "config.json"))));

t.test("E33: network init, no network prunes its last copy of a block", async (t) => {
  const namespaces = { modules: [{ name: "namespaces", parameters: { deposit: "1" } }] };
  const cases: [InitOptions, template: unknown, names: string, histories: unknown[]][] = [
    [{}, undefined, "v0 v1", ["all", 64]],
    [{ closed: true }, undefined, "v0 v1 f0 f1", [64, 64, "all", 64]],
    [{}, RAW, "v0 v1", ["all", "all"]],
    [{ closed: true }, namespaces, "v0 v1 f0 f1", ["all", "all", "all", "all"]],
  ];
  for (const [options, template, names, histories] of cases) {
    const configs = await configsOf(await init({ validators: "2", ...options }, template), names);
    t.same(
      configs.map(({ history }) => history),
      histories,
    );
  }
  t.ok(areBlocksData({ application: "ledger", plan: { modules: [rollups] } }));
});

t.test("CN1: network init, a raw network admits no stranger, at a validator or at a full node", async (t) => {
  const closedOf = async (options: InitOptions, template: unknown, names: string) =>
    (await configsOf(await init({ validators: "2", ...options }, template), names)).map(({ closed }) => closed?.ownNodes.length);
  t.same(await closedOf({}, RAW, "v0 v1"), [0, 0]);
  t.same(await closedOf({ closed: true }, RAW, "v0 v1 f0 f1"), [2, 2, 0, 0]);
  t.same(await closedOf({}, undefined, "v0 v1"), [undefined, undefined], "a ledger is public");
});

t.test("TN45: in Kubernetes, only labelled pods reach the RPC of a raw network", async (t) => {
  function admittedBy(isPrivate: boolean, fullCount: number) {
    const node = { validator: 0, host: "a.example", port: 1, rpcPort: 2 };
    const fullNodes = Array(fullCount).fill({ ...node, isFullNode: true });
    const [{ text }] = kubernetesFiles({ geneses: ["{}"], validators: [node], fullNodes, isPrivate, keys: [], passphrases: [] });
    const policies = parseAllDocuments(text)
      .map((each) => each.toJS())
      .filter(({ kind }) => kind === "NetworkPolicy");
    return policies.map(({ spec }) => [
      ...Object.values(spec.podSelector.matchLabels),
      ...spec.ingress.map(({ from }) => from?.flatMap(({ podSelector }) => Object.keys(podSelector.matchLabels)).at(-1) ?? "anybody"),
    ]);
  }
  t.same(admittedBy(true, 0), [["sealstone", "anybody", "sealstone/rpc"]]);
  t.same(admittedBy(true, 1), [
    ["sealstone", "sealstone/peer", "sealstone/rpc"],
    ["sealstone-full", "anybody", "sealstone/rpc"],
  ]);
  t.same(admittedBy(false, 0), []);
});

t.test("network init: a network on localhost is not exposed to other machines", async (t) => {
  const { path } = await init({ hosts: "localhost" });
  t.same((await readConfig(path("127.0.0.1/v0/config.json"))).listen, ["/ip4/127.0.0.1/tcp/4001"]);
});

t.test("network init: a mistake is explained, and nothing is written", async (t) => {
  const cases: [InitOptions, RegExp][] = [
    [{ hosts: "a.example:4001" }, /neither a name nor an address; ports go into --port/],
    [{ hosts: "203.0.113" }, /neither a name nor an address/],
    [{ hosts: "a.example,A.example" }, /names A\.example twice/],
    [{ hosts: "127.0.0.1,a.example" }, /cannot reach 127\.0\.0\.1/],
    [{ hosts: "a.example, Localhost" }, /cannot reach 127\.0\.0\.1/],
    [{ hosts: "0.0.0.0" }, /nobody can dial 0\.0\.0\.0/],
    [{ hosts: "a.example,::" }, /nobody can dial ::/],
    [{ hosts: "a,b", validators: "1" }, /leaves some of the 2 hosts without one/],
    [{ port: "8078" }, /at least 4 apart/],
    [{ port: "65534" }, /--port must be a whole number from 1 to 65532/],
    [{ deploy: "systemd" }, /--hosts is needed for systemd/],
    [{ deploy: "k8s", application: "names.ts" }, /do not include your application/],
    [{ name: "é" }, /--name must be 1 to 64 printable ASCII/],
    [{ template: templateFile({ parameters: 5 }) }, /has mistakes:\n {2}parameters: must be an object/],
    [{ template: templateFile({ assets: [] }) }, /fee/],
  ];
  const directory = join(base, "never");
  for (const [options, message] of cases) await t.rejects(initNetwork(directory, options), { code: "usage", message });
  t.notOk(existsSync(directory));
});

t.test("PX1: validators 0 and 2 list only validator 1, --check warns, and the chain finalizes a sealed payment", async (t) => {
  const directory = join(base, "venue");
  const written = await sealstone("network", "init", directory);
  t.match(written, {
    code: 0,
    text: /once 3 of 4 run.*validator --config \S+v3\/config\.json.*pay 5 .*--sealed --seed-file \S+account\.seed/s,
  });
  const fileOf = (validator: number, name = "config.json"): string => join(directory, "127.0.0.1", `v${validator}`, name);
  const checkArguments = ["--config", fileOf(0), "--passphrase-file", fileOf(0, "passphrase"), "--check"];
  const check = () => onTerminal(() => runCommandLine(checkArguments, { modules: MODULES }));
  t.match(await check(), { code: 0, text: /validator 0 of 4\nSealing +on\n.*The configuration is valid\.\n$/s });
  const start = (validator: number, peers: readonly object[]) => {
    addToJson(fileOf(validator), { listen: ["/ip4/127.0.0.1/tcp/0"], announce: [], rpc: { port: 0 }, peers });
    return startLocal(t, fileOf(validator), { passphrase: readFileSync(fileOf(validator, "passphrase"), "utf8").trim() });
  };
  const { addresses } = await start(1, []);
  const first = await start(0, [{ validator: 1, addresses }]);
  await start(2, [{ validator: 1, addresses }]);
  await until("three validators finalize", async () => (await jsonOf<{ height: number }>(first, "status")).height > 0);
  // With all four, the DKG need not wait for its deadlines.
  await start(3, [{ validator: 1, addresses }]);
  t.match(await check(), { code: 0, text: /Warning: "peers" cannot make a quorum/ });
  await until("sealing is on", async () => (await jsonOf<{ sealing: { phase: string } }>(first, "status")).sealing.phase === "live");
  const node = ["--node", first.rpcUrl];
  const paid = await sealstone("pay", "5", "--to", ACCOUNT, "--open", "--sealed", "--seed-file", join(directory, "account.seed"), ...node);
  t.match(paid, { code: 0, text: /^Paid 5 USD.*sealed/s });
  t.match(await sealstone("why", ...node), { code: 0, text: /^Blocks are becoming final\./ });
  t.match(await sealstone("why", "--json", ...node), { code: 0, text: /^\{\n {2}"isFinal": true/ });
  // A node that gets an early block by catching up has not seen its proposal.
  const { height } = await jsonOf<{ height: number }>(first, "status");
  const explained = new RegExp(`^Height ${height} became final in \\d+ ms\\.\\n {2}\\S`);
  t.match(await sealstone("why", "--height", String(height), ...node), { code: 0, text: explained });
  t.match(await sealstone("query", "status", ...node), { code: 0, text: /\nPeers +[23] of the other 3 validators, 0 full nodes\n/ });
  t.match(await sealstone("module", "list", ...node), { code: 0, text: /^Module +Version.*\nsymbols +1 /s });
  t.match(await sealstone("upgrade", "show", ...node), { code: 0, text: /needs sequence \d.*No plan is pending\.\n$/s });
  t.match(await sealstone("checkpoint", ...node), { code: 0, text: /\n"checkpoint": \{\n {2}"height": \d+/ });
  t.match(await sealstone("store", "info", fileOf(0, "data")), { code: 0, text: /\nBlocks +1 to \d+/ });
});

t.test("network init: --round-trip goes into the configurations and not into genesis, and the text names it", async (t) => {
  const cases = [
    [undefined, undefined, /round trips that the validators measure/],
    ["0.23s", 230, /up to 230 ms/],
    ["300", 300, /up to 300 ms/],
  ] as const;
  for (const [roundTrip, expected, text] of cases) {
    const network = await init({ validators: "1", roundTrip });
    const { deltaMsMin } = (await readGenesis(network.path("127.0.0.1", "genesis.json"))).parameters;
    const { roundTripMs } = await readConfig(network.path("127.0.0.1", "v0", "config.json"));
    t.strictSame([deltaMsMin, roundTripMs], [50, expected]);
    t.match(describeNetwork(network, network), text);
  }
  for (const roundTrip of ["", "far", "-1", "230s"]) await t.rejects(init({ roundTrip }), /--round-trip must be/);
});
