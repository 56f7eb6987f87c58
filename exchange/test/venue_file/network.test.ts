/** `init --venue`, `network init --venue`, and the `modules` of a template: what they write, and that a ledger starts from it. */

import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { initProject } from "../../../cli/init.ts";
import { describeNetwork } from "../../../cli/network_text.ts";
import { ed25519PublicKeyOf } from "../../../crypto/ed25519_sodium.ts";
import { revisionOf } from "../../../crypto/planned_revision.ts";
import { MODULES } from "../../../modules/index.ts";
import { readGenesis } from "../../../node/config/genesis_file.ts";
import { venueChoiceOf } from "../../../testnet/options/venue.ts";
import { fromHex, toHex } from "../../../types/bytes.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { venueProject } from "../../cli/init_venue.ts";
import { readReporterFiles } from "../../modules/oracles/commands/reporter_files.ts";
import { readTestnetVenue } from "../../testnet/testnet_venue.ts";
import { readAccountNames } from "../../venue_file/account_names.ts";
import { knownModulesOf } from "../../venue_file/file_schema.ts";
import { initNetwork } from "../cli/init_network.ts";
import { idOf, ledgerOf, venueOf } from "./support.ts";

t.setTimeout(240_000);

const base = mkdtempSync(join(tmpdir(), "sealstone-venue-"));
t.teardown(() => rmSync(base, { recursive: true, force: true }));
let count = 0;

function fileOf(text) {
  const file = join(base, `file${++count}`);
  writeFileSync(file, text);
  return file;
}

async function init(options) {
  const network = await initNetwork(join(base, `net${++count}`), options);
  const path = (...names) => join(network.directory, ...names);
  return { network, path, genesis: await readGenesis(path(network.files.find((file) => file.endsWith("genesis.json")))) };
}

const namesIn = ({ plan }) => plan.modules.map(({ id }) => MODULES.find(({ api }) => api.id === id).api.name);

t.test("the file of init --venue gives a network with all its modules, keys and reporters", async (t) => {
  const project = initProject(join(base, "project"), await venueProject("my-venue"));
  t.same(project.files, ["venue.yaml", "venue.schema.json", "README.md", ".gitignore", "package.json"]);
  t.throws(() => initProject(project.directory, { examples: {}, texts: { "venue.yaml": "" } }), /already has venue.yaml/);
  const { network, path, genesis } = await init({ venue: join(project.directory, "venue.yaml") });
  t.match([genesis.name, genesis.validators.length, revisionOf(genesis)], ["my-venue", 4, LATEST_REVISION]);
  t.same(namesIn(genesis), ["markets", "symbols", "venue", "oracles", "margin", "guards", "fees", "revision", "rekey"]);
  t.ok(genesis.members, "validators can replace their keys");
  const names = await readAccountNames(network.directory);
  for (const { name, seedFile } of network.venue.accounts) {
    t.equal(toHex(ed25519PublicKeyOf(fromHex(readFileSync(path(seedFile), "utf8").trim()))), names.get(name), name);
    t.equal(statSync(path(seedFile)).mode & 0o777, 0o600);
  }
  t.match(
    genesis.balances.find(({ account }) => account === names.get("reporter-4")),
    { amount: 1_000_000_000n },
  );
  const funds = genesis.balances.flatMap(({ account, amount }) => (account === names.get("maker") ? amount : []));
  t.strictSame(funds, [100_000_000n], "VF5: the example's money is for testnets only");
  t.match(await readReporterFiles({ file: path("reporter-4", "sources.json") }, {}), { symbols: ["BTC/USD"], rates: ["USDT/USD"] });
  t.match(
    describeNetwork(network, { directory: "net" }),
    `feed report net/reporter-2/sources.json --chain ${network.chainId} --metrics 9482 --seed-file net/reporter-2/account.seed --node http://127.0.0.1:8081`,
  );
});

t.test("init --venue keeps secrets out of Git, also where a .gitignore exists", async (t) => {
  const directory = mkdtempSync(join(base, "repository"));
  writeFileSync(join(directory, ".gitignore"), "own\nnet/");
  initProject(directory, await venueProject("my-venue"));
  t.match(readFileSync(join(directory, ".gitignore"), "utf8"), /^own\nnet\/\nkeys\/\n\.sealstone\/\n\*\.seed\n\*\.key\n\*\.url\n/);
});

t.test("the nodes admit the origin of the file's site", async (t) => {
  const { network, path } = await init({ venue: fileOf("validators: 1\nsite: { url: trade.example }") });
  const { rpc } = JSON.parse(readFileSync(path(network.files.find((file) => file.endsWith("config.json"))), "utf8"));
  t.same(rpc.origins, ["https://trade.example"]);
});

t.test("the file's hosts get the reporters, except one that has a key of its own", async (t) => {
  const venue = fileOf(
    `hosts: [203.0.113.1, 203.0.113.2]\naccounts: { reporter-2: { id: ${idOf("other")} } }\nfeeds: { prices: { BTC/USD: } }`,
  );
  const { network, path } = await init({ venue, deploy: "systemd" });
  t.same(
    network.validators.map(({ host }) => host),
    ["203.0.113.1", "203.0.113.2"],
  );
  t.same(
    ["sources.json", "account.seed"].map((name) => existsSync(path("reporter-2", name))),
    [true, false],
  );
  t.equal(network.files.filter((file) => /reporter.*\.service$/.test(file)).length, 3);
  await t.rejects(init({ venue: fileOf("hosts: [a b]") }), /the venue file .*, hosts: "a b" is neither/);
});

t.test("VF4: every module starts with its defaults", async (t) => {
  const known = await knownModulesOf(MODULES);
  // A contract has no default.
  const given = { custody: `{ asset: USDC, evmChainId: 1, contract: 0x${"1".repeat(40)}, witnesses: [0x${"2".repeat(40)}] }` };
  const keysOf = (wanted) =>
    known.flatMap(({ api, section }) =>
      wanted(section) && api.name !== "revision" ? `${section?.key ?? api.name}: ${given[api.name] ?? "{}"}` : [],
    );
  const venue = await venueOf(
    `{ assets: { USD: {}, USDC: {} }, ${keysOf((section) => section)}, modules: { ${keysOf((section) => !section)} } }`,
  );
  t.equal(venue.modules.length, known.length - 1);
  const { genesis, ledger } = await ledgerOf(venue);
  t.match(genesis, { members: { epochRules2FromHeight: 1 }, parameters: { builderBondMin: 1_000_000n } });
  t.ok(
    genesis.balances.some(({ account }) => account === idOf("validator")),
    "a validator can pay for its votes",
  );
  t.equal(ledger.modules.active.length + ledger.modules.configured.length, known.length);
});

t.test("VF5: a testnet's genesis has the file's chain, and options cannot change that", async (t) => {
  const text = "assets: { ETH: { decimals: 18 }, USD: }\nchain: { feeAsset: USD }\naccounts: { alice: { balances: [2 ETH] } }\nguards:";
  const modules = MODULES.map((entry) => ({ ...entry, name: entry.api.name }));
  const testnet = await readTestnetVenue(fileOf(text), modules);
  const plain = { validators: [], parameters: {} };
  const genesis = testnet.genesisOf(plain, { accounts: [], devAccounts: [{ account: idOf("test") }] });
  t.same(namesIn(genesis), ["markets", "symbols", "venue", "oracles", "margin", "guards"]);
  t.equal(genesis.assets[1].issuer, testnet.issuer.account);
  t.same(
    genesis.balances.map(({ asset, amount }) => [asset, amount]),
    [
      [1, 2n * 10n ** 18n],
      [2, 10n ** 8n],
      [2, 10n ** 8n],
      [1, 10n ** 27n],
      [2, 10n ** 15n],
    ],
  );
  t.throws(() => venueChoiceOf({ venue: "venue.yaml", perps: "1" }), /--perps goes without --venue/);
});

const TEMPLATE = {
  parameters: { feeAsset: 1 },
  assets: [
    { asset: 1, symbol: "USD", decimals: 6, issuer: idOf("issuer") },
    { asset: 2, symbol: "ETH", decimals: 18, issuer: idOf("issuer") },
  ],
  markets: { venue: idOf("venue"), list: [{ symbol: "ETH/USD", tick: "0.01", lot: "0.001" }] },
};
const fromModules = (modules) => init({ validators: "1", template: fileOf(JSON.stringify({ ...TEMPLATE, modules })) });
const VENUE = { name: "venue", parameters: { keys: [idOf("venue")], threshold: 1, guardian: idOf("guardian") } };
const ORACLES = { name: "oracles", version: 1, parameters: { feeds: "ETH/USD:2", reporters: ["a", "b", "c", "d"].map(idOf) } };
const marginWith = (terms) => ({
  name: "margin",
  parameters: { contracts: [{ feed: "ETH/USD", quote: "USD", lot: "0.01", tick: "0.1", ...terms }] },
});

t.test("UP8: a template's modules are active from genesis", async (t) => {
  const { genesis } = await fromModules([marginWith({}), VENUE, ORACLES, { name: "members" }]);
  t.same(namesIn(genesis), ["markets", "symbols", "venue", "oracles", "margin", "revision"]);
  t.match(genesis.members, { seatsMax: 32 });
  const { api } = MODULES.find((module) => module.api.name === "margin");
  const { parameters } = genesis.plan.modules.find(({ id }) => id === api.id);
  t.equal(api.parameters.decode(parameters, 0).margin, "segregated", "UP17: the kind that a venue file gets too");
});

t.test("UP8: a template's modules that cannot start are refused with the cause, before a file is written", async (t) => {
  for (const [modules, message] of [
    [[ORACLES], /modules\[0\]: oracles needs the module venue; .*"markets.signers"/],
    [[VENUE, { ...ORACLES, parameters: { feeds: "ETH/USD:2", reporters: "" } }], /modules\[1\]\.parameters.*reporters/],
    [[{ name: "symbols", parameters: { registrar: idOf("venue") } }], /activates symbols already/],
    [[VENUE, ORACLES, marginWith({ lot: "0.0000001" })], /its modules cannot start:\n.*margin cannot list ETH\/USD/],
  ]) {
    await t.rejects(fromModules(modules), message);
    t.notOk(existsSync(join(base, `net${count}`)));
  }
});

t.test("UP17: with the revision of release 0.5.0, a venue file and a template get the version of margin that it has", async (t) => {
  const venue = join(initProject(join(base, "revisions"), await venueProject("my-venue")).directory, "venue.yaml");
  const lines = readFileSync(new URL("../../../test/released/templates_7a88b491.jsonl", import.meta.url), "utf8").split("\n");
  const template = fileOf(JSON.stringify(JSON.parse(lines.find((line) => line.includes('"margin"'))).template));
  await t.rejects(init({ venue, revision: "2", validators: "1" }), /"margin: segregated" needs revision 3/);
  for (const [source, revision, version] of [
    [{ venue: fileOf(readFileSync(venue, "utf8").replace("margin: segregated", "")) }, "2", 2],
    [{ venue }, "3", 3],
    [{ venue }, "4", 4],
    [{ venue }, undefined, MODULES.find(({ api }) => api.name === "margin").api.version],
    [{ template }, "2", 2],
  ]) {
    const { genesis } = await init({ ...source, revision, validators: "1" });
    t.equal(genesis.plan.modules[namesIn(genesis).indexOf("margin")].version, version);
  }
  const limited = fileOf(readFileSync(venue, "utf8").replace(/^modules:.*$/m, "modules:\n  revision: { recordsMax: 100000 }"));
  const { genesis } = await init({ venue: limited, revision: "5", validators: "1" });
  t.equal(revisionOf(genesis), 5, "an earlier revision has the defaults of its parameters");
});
