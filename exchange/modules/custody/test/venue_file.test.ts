/** The section `custody` of a venue file, a template and a plan that name the module, and what `network init` writes for them. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { parse, parseAllDocuments } from "yaml";
import { describeNetwork } from "../../../../cli/network_text.ts";
import { plannedVersionOf } from "../../../../cli/upgrade_draft.ts";
import { MODULES } from "../../../../modules/index.ts";
import { readGenesis } from "../../../../node/config/genesis_file.ts";
import { readTemplate } from "../../../../node/config/genesis_template.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { initNetwork } from "../../../test/cli/init_network.ts";
import { idOf, ledgerOf, venueOf } from "../../../test/venue_file/support.ts";
import { ALL_LISTED } from "../../../venue_file/review.ts";
import { custody } from "../api.ts";
import { compare } from "../commands/venue_changes.ts";
import { stateOf } from "../sim/reads.ts";
import { ANN, fundedFixture } from "./support.ts";

t.setTimeout(240_000);

const base = mkdtempSync(join(tmpdir(), "sealstone-custody-"));
t.teardown(() => rmSync(base, { recursive: true, force: true }));
let count = 0;

async function init(key, text, options = {}) {
  const file = join(base, `file${++count}`);
  writeFileSync(file, text);
  const network = await initNetwork(join(base, `net${count}`), { [key]: file, ...options });
  return { network, read: (path) => readFileSync(join(network.directory, path), "utf8") };
}

// An example of EIP-55.
const CONTRACT = "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed";
const [A, B] = ["1", "2"].map((digit) => `0x${digit.repeat(40)}`);
const sectionOf = (more = "") => `custody:\n  evmChainId: 1\n  contract: ${CONTRACT}\n  witnesses: [${A}, ${B}]\n  ${more}\n`;

t.test("VF6, CU5: a whole venue starts from a genesis without any balance", async (t) => {
  const others = "feeds: { prices: { BTC/USD: } }\nperpetuals: { contracts: { BTC/USD: } }\nguards:\nfees:\n";
  const venue = await venueOf(
    `${sectionOf("dailyLimit: 50_000 USD")}${others}modules: { members: {}, rent: {}, builders: {}, statements: {} }`,
  );
  const { genesis, ledger } = await ledgerOf(venue);
  t.same([genesis.balances, genesis.assets[0].issuer], [[], moduleAccountOf(custody.id)]);
  t.notOk(venue.accounts.some(({ name }) => name === "issuer"));
  t.match(stateOf(ledger), {
    withdrawalMax: 50_000_000_000n,
    withdrawalFee: 1_000_000n,
    feeAccount: idOf("venue"),
    witnesses: [{ account: idOf("witness-1") }, { account: idOf("witness-2") }],
  });
});

t.test("VF6: where another asset is backed, the fee asset keeps its issuer and its funds", async (t) => {
  const { genesis, ledger } = await ledgerOf(await venueOf(`assets: { USD: {}, WETH: { decimals: 18 } }\n${sectionOf("asset: weth")}`));
  t.match(stateOf(ledger), { asset: 2, decimals: 18, supply: 0n });
  t.ok(genesis.balances.some(({ account }) => account === idOf("witness-1")));
});

t.test("VF2, VF6: a mistake names its key", async (t) => {
  for (const [text, message] of [
    ["custody:", /custody\.evmChainId: is required; deploy the contract first/],
    [sectionOf().replace("0x5aAeb", "0x5AAeb"), /line 3, custody\.contract: .*wrong checksum/],
    [sectionOf().replace(B, A), /custody\.witnesses\[1\]: is listed twice/],
    [sectionOf().replace(B, "0x12"), /custody\.witnesses\[1\]: .*40 hex digits/],
    [sectionOf("asset: USDC"), /custody\.asset: there is no asset "USDC"/],
    [sectionOf("withdrawalFeeMax: 20"), /custody\.withdrawalFeeMax: needs etherPrice/],
    [sectionOf("withdrawalFeeMax: 0.5"), /custody\.withdrawalFeeMax: must be at least/],
    [sectionOf("etherPrice: 0x12"), /custody\.etherPrice: .*40 hex digits/],
    [sectionOf("dailyLimit: 0"), /custody\.dailyLimit: must be above 0/],
    [sectionOf("withdrawalFee: 1 ETH"), /custody\.withdrawalFee: must be in USD/],
    [`${sectionOf()}accounts: { maker: { balances: [5 USD] } }`, /accounts\.maker\.balances\[0\]: only deposits create USD/],
    [`${sectionOf()}assets: { USD: { issuer: me } }`, /assets\.USD\.issuer: only the section "custody" issues USD/],
  ])
    await t.rejects(venueOf(text), message);
});

t.test("TN13: the exports run a witness beside each validator, a relayer and watchers, each with its own files", async (t) => {
  const text = `hosts: [203.0.113.1, 203.0.113.2]\n${sectionOf()}`;
  // CU84: later revisions need hosts for the watchers.
  const compose = await init("venue", text, { deploy: "compose", revision: "4" });
  const servicesOn = (host) => parse(compose.read(`${host}/compose.yaml`)).services;
  t.same(Object.keys(servicesOn("203.0.113.1")), ["v0", "witness-1", "relayer-1", "watcher-1"]);
  const { "witness-2": witness, "watcher-2": watcher } = servicesOn("203.0.113.2");
  const filesIn = (folder) => `--evm-key-file ${folder}/evm.key --evm-url-file ${folder}/evm.url`;
  const [chain, folder] = [`--chain ${compose.network.chainId}`, "/etc/sealstone/witness-2"];
  t.equal(
    witness.command.join(" "),
    `custody witness ${chain} ${filesIn(folder)} --second-evm-url-file ${folder}/evm2.url --metrics 0.0.0.0:9402 --seed-file ${folder}/account.seed --node http://v1:8080`,
  );
  t.equal(
    watcher.command.join(" "),
    `custody watch --contract ${CONTRACT.toLowerCase()} --evm-chain-id 1 ${chain} ${filesIn("/etc/sealstone/watcher-2")} --metrics 0.0.0.0:9442 --node http://v1:8080`,
  );
  t.same([witness.image, compose.read("203.0.113.2/witness-2/evm.key")], ["sealstone:viem", ""]);
  t.same(witness.ports, ["127.0.0.1:9402:9402"]);

  const systemd = await init("venue", text, { deploy: "systemd", revision: "4" });
  const unit = systemd.read("203.0.113.1/sealstone-relayer-1.service");
  t.match(unit, /custody relay .*\nLoadCredential=evm.key:\/etc\/sealstone\/relayer-1\/evm.key\nLoadCredential=evm.url:/);
  t.notMatch(unit, "seed");
  t.match(unit, "--metrics 127.0.0.1:9421 ");

  const kubernetes = await init("venue", text, { deploy: "k8s", revision: "4" });
  const [secret, { spec }] = parseAllDocuments(kubernetes.read("witness-1.yaml")).map((each) => each.toJS());
  t.same(Object.keys(secret.stringData).sort(), ["account.seed", "evm.key", "evm.url", "evm2.url"]);
  t.match(spec.template.spec.containers, [{ ports: [{ name: "metrics", containerPort: 9401 }] }]);

  const advice = describeNetwork((await init("venue", `validators: 1\n${sectionOf()}`)).network, { directory: "net" });
  for (const part of [
    "install viem",
    "--evm-key-file net/relayer-1/evm.key",
    "--metrics 9441",
    "Nobody has USD yet",
    "set custody.watcherHosts",
  ])
    t.match(advice, part);
  t.notMatch(advice, /issuer|relayer-1\/ITS_OWNERS_KEY/);
});

t.test("CU84: a new network whose validators have hosts needs hosts for its watchers", async (t) => {
  const text = `hosts: [a.example, b.example]\n${sectionOf()}`;
  const refusal = /custody\.watcherHosts: is required with hosts/;
  await t.rejects(init("venue", text), refusal);
  await t.rejects(init("venue", sectionOf(), { hosts: "a.example,b.example", validators: "2" }), refusal);
  for (const more of [{ revision: 4 }, { isTestnet: true }, { listings: ALL_LISTED }]) await t.resolves(venueOf(text, more));
});

t.test("CU84: a watcher with a host of its own gets a full node there, and shares no machine with a witness", async (t) => {
  const textOf = (hosts) => `hosts: [a.example, b.example]\n${sectionOf(`watcherHosts: [${hosts}]`)}`;
  const text = textOf("x.example, y.example");
  const compose = await init("venue", text, { deploy: "compose" });
  const servicesOn = (host) => parse(compose.read(`${host}.example/compose.yaml`)).services;
  t.same(
    ["a", "b", "x", "y"].map((host) => Object.keys(servicesOn(host)).join()),
    ["v0,witness-1,relayer-1", "v1,witness-2", "f0,watcher-1", "f1,watcher-2"],
  );
  t.equal(servicesOn("y")["watcher-2"].command.at(-1), "http://f1:8080");
  t.match(JSON.parse(compose.read("y.example/f1/config.json")), { observer: true, peers: [{ validator: 0 }, { validator: 1 }] });
  t.notOk(JSON.parse(compose.read("a.example/v0/config.json")).closed);

  const closed = await init("venue", text, { deploy: "systemd", closed: true, fullHosts: "a.example,b.example" });
  t.match(closed.read("x.example/sealstone-watcher-1.service"), "--node http://127.0.0.1:8080");
  t.same(
    JSON.parse(closed.read("x.example/f2/config.json")).peers.flatMap(({ addresses }) => addresses),
    ["/dns/a.example/tcp/4002", "/dns/b.example/tcp/4002"],
  );

  const kubernetes = await init("venue", text, { deploy: "k8s" });
  for (const file of ["watcher-1.yaml", "f0.yaml"]) t.match(kubernetes.read(file), /podAntiAffinity:.*sealstone-v1.*sealstone-witness-2/s);
  t.notMatch(kubernetes.read("v0.yaml"), "podAntiAffinity");

  const advice = describeNetwork((await init("venue", text)).network, { directory: "net" });
  t.match(advice, /y.example\/f1\/config.json.*--metrics 9442 --node \S+ # on y.example/s);
  t.notMatch(advice, "Warning");
  for (const [hosts, message] of [
    ["B.example", /host of its own/],
    ["x, x", /host of its own/],
    ["../x", /neither a name/],
    ["127.0.0.1", /cannot reach/],
  ])
    await t.rejects(init("venue", textOf(hosts)), message);
});

const C = `0x${"3".repeat(40)}`;
const INDEPENDENT = `independentWitnesses: [${C}]\n  watcherHosts: [x.example, y.example]`;

t.test("CU112: every export runs an independent witness with its watcher's node, and off the validators' machines", async (t) => {
  const text = `hosts: [a.example, b.example]\n${sectionOf(INDEPENDENT)}`;
  const compose = await init("venue", text, { deploy: "compose" });
  const servicesOn = (host) => parse(compose.read(`${host}.example/compose.yaml`)).services;
  t.same(
    ["a", "b", "x", "y"].map((host) => Object.keys(servicesOn(host)).join()),
    ["v0,witness-1,relayer-1", "v1,witness-2", "f0,watcher-1,independent-witness-1", "f1,watcher-2"],
  );
  t.match(servicesOn("x")["independent-witness-1"].command.join(" "), /^custody witness .*:9403 --seed-file .* --node http:\/\/f0:8080$/);
  t.notOk(compose.network.files.some((path) => /^[ab]\.example.*independent/.test(path)));
  const systemd = await init("venue", text, { deploy: "systemd" });
  t.match(systemd.read("x.example/sealstone-independent-witness-1.service"), /--node http:\/\/127.0.0.1:8080.*evm2.url/s);
  const pod = (await init("venue", text, { deploy: "k8s" })).read("independent-witness-1.yaml");
  t.match(pod, /http:\/\/sealstone-f0:8080.*podAntiAffinity:.*sealstone-v1.*sealstone-witness-2/s);
  t.notMatch(pod.split("podAntiAffinity")[1].split("\n---\n")[0], "independent");
  t.match(describeNetwork((await init("venue", text)).network, { directory: "net" }), /--metrics 9403 .* # on x.example/);
});

t.test("CU112: a file whose validators' hosts are a quorum gets a warning, and at revision 2 the modules of release 0.5.0", async (t) => {
  const addresses = (from, count) => Array.from({ length: count }, (_, index) => `0x${`${from + index}`.repeat(20)}`).join();
  async function warningsOf(hosted, independent) {
    const warnings = [];
    const lists = `independentWitnesses: [${addresses(50, independent)}]\n  watcherHosts: [a, b, c, d, e, f]`;
    await venueOf(sectionOf(lists).replace(`${A}, ${B}`, addresses(10, hosted)), { warn: (line) => warnings.push(line) });
    return warnings.join();
  }
  t.same([await warningsOf(4, 2), await warningsOf(10, 5)], ["", ""]);
  t.match(await warningsOf(4, 1), /custody.independentWitnesses: .* can credit false deposits .* run 2 on the watchers' hosts/);
  t.match(await warningsOf(11, 5), /run 5 on the watchers' hosts, and only 10 beside validators/);
  await t.rejects(warningsOf(11, 6), /at most 16 witnesses/);
  await t.rejects(venueOf(sectionOf(`independentWitnesses: [${C}]`)), /each runs on one of watcherHosts/);
  await t.rejects(venueOf(sectionOf(INDEPENDENT.replace(C, A))), /independentWitnesses\[0\]: is listed twice/);
  async function versionAt(options) {
    const { network } = await init("venue", `validators: 1\n${sectionOf()}`, options);
    const { plan } = await readGenesis(join(network.directory, "127.0.0.1", "genesis.json"));
    return plan.modules.find(({ id }) => id === custody.id).version;
  }
  t.same([await versionAt({}), await versionAt({ revision: "2" })], [3, 2]);
});

t.test("UP8, UP13: a template names the module in readable values, and gets no money", async (t) => {
  const terms = { asset: "USD", decimals: 6, evmChainId: 1, contract: CONTRACT, withdrawalFee: "0.5 USD", withdrawalMax: "1000 USD" };
  const templateOf = (change) =>
    JSON.stringify({
      parameters: { feeAsset: 1 },
      assets: [{ asset: 1, symbol: "USD", decimals: 6, issuer: moduleAccountOf(custody.id) }],
      registrar: idOf("venue"),
      modules: [
        {
          name: "custody",
          parameters: { ...terms, feeAccount: idOf("venue"), witnesses: [{ account: idOf("w"), address: A }], ...change },
        },
      ],
    });
  const { network } = await init("template", templateOf({}), { validators: "1", hosts: "127.0.0.1" });
  const genesis = await readGenesis(join(network.directory, "127.0.0.1", "genesis.json"));
  t.same([genesis.balances, network.account], [[], null]);
  t.match(custody.parameters.decode(genesis.plan.modules.at(-1).parameters, 0), { withdrawalFee: 500_000n, repair: 0 });
  const file = join(base, "unversioned.json");
  const warnings = [];
  async function versionIn(text) {
    writeFileSync(file, text);
    return (await readTemplate(file, (warning) => warnings.push(warning), { modules: MODULES, revision: 0 })).plan.modules.at(-1).version;
  }
  t.same([await versionIn(templateOf({})), plannedVersionOf(custody, 0)], [2, 3], "UP17: `genesis` and a plan fit a new contract");
  t.match(warnings, [/genesis of release 0.4.0, give it "version": 1/]);
  t.equal(await versionIn(templateOf({}).replace('"name":', '"version":1,"name":')), 1);
  const unrevised = fundedFixture({ revision: 0 });
  t.same([unrevised.withdraw(ANN, 1n), unrevised.relay()], ["ok", ["ok"]], "version 2 works at a template's revision");
  await t.rejects(init("template", templateOf({ witnesses: [] })), /"witnesses" must name 1 to 16/);
  await t.rejects(init("template", templateOf({ contract: "0x12" })), /contract: .*40 hex digits/);
});

t.test(
  "UP15: a plan changes the fee and the witnesses, nothing changes the EVM chain, and an earlier repair is no difference",
  async (t) => {
    const moduleIn = (venue) => venue.modules.find(({ key }) => key === "custody");
    const present = { ...custody.parameters.decode(moduleIn(await venueOf(sectionOf())).planned.parameters, 0), repair: 1 };
    const chain = { list: { modules: [{ id: custody.id, parameters: custody.parameters.schema.write(present) }] } };
    async function changesTo(text) {
      const venue = await venueOf(text);
      const { differences, planned } = await compare({ venue, module: moduleIn(venue), chain, parameters: {} });
      if (planned !== undefined) t.equal(planned.repair, 1, "CU24: the plan keeps the number of the repair");
      return [planned !== undefined, ...differences.map(({ key, remedy }) => `${key} ${remedy.type}`)];
    }
    t.same(await changesTo(sectionOf()), [false]);
    t.same(await changesTo(sectionOf().replace(CONTRACT, `0x${"d".repeat(40)}`)), [true, "custody.contract plan"]);
    t.same(await changesTo(sectionOf("withdrawalFee: 2").replace(`, ${B}`, "")), [
      true,
      "custody.witnesses plan",
      "custody.withdrawalFee plan",
    ]);
    t.same(await changesTo(sectionOf().replace("evmChainId: 1", "evmChainId: 2")), [false, "custody.evmChainId fixed"]);
  },
);
