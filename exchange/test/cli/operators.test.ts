/** Separate operators found a venue: their keys, the genesis, each one's checks and deployment. No node runs here; the launch guide does
 *  that. */

import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { parse, parseAllDocuments } from "yaml";
import { describeNetwork } from "../../../cli/network_text.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { revisionOf } from "../../../crypto/planned_revision.ts";
import { writeGenesis } from "../../../node/config/genesis_file.ts";
import { said } from "../../../test/support/local_nodes.ts";
import { LATEST_REVISION, REVISIONS } from "../../../types/revisions.ts";
import { assemble } from "../../cli/operators/founding.ts";
import { runVenueGenesis } from "../../cli/operators/genesis.ts";
import { joinNetwork } from "../../cli/operators/join.ts";
import { makeKeys } from "../../cli/operators/keys.ts";
import { outdatedFilesOf } from "../../cli/venue_plan/program_files.ts";
import { addSection, contractRolesOf, readOpenVenue } from "../../modules/custody/commands/deploy_files.ts";
import { initNetwork } from "./init_network.ts";

t.setTimeout(240_000);

const base = mkdtempSync(join(tmpdir(), "sealstone-operators-"));
t.teardown(() => rmSync(base, { recursive: true, force: true }));
const at = (...names) => join(base, ...names);
const read = (...names) => readFileSync(join(...names), "utf8");
let count = 0;

function fileOf(content) {
  writeFileSync(at(`file${++count}`), content);
  return at(`file${count}`);
}

const HOLDERS = {
  a: { operator: "1", host: "a.example", roles: "relayer-1" },
  b: { operator: "2", host: "b.example", port: "4100", roles: "guardian" },
  c: { operator: "3", host: "c.example" },
  d: { operator: "4", host: "2001:db8::4" },
  watcher: { host: "w.example", roles: "watcher-1" },
  cold: { roles: "venue" },
};
const keysOf = (name, more = {}) => makeKeys(at(name), { ...HOLDERS[name], out: at(`${name}.json`), ...more });
const made = {};
for (const name of Object.keys(HOLDERS)) made[name] = await keysOf(name);
const files = Object.keys(HOLDERS).map((name) => at(`${name}.json`));
const roles = await contractRolesOf({ operators: files.toReversed() });
const venue = fileOf("# Ours.\nfeeds: { prices: { BTC/USD: { decimals: 2 } } }\nmodules: { members: }\nsite: { url: trade.example }");
await addSection(venue, {
  ...roles,
  evmChainId: 1,
  transaction: `0x${"4".repeat(64)}`,
  contract: `0x${"1".repeat(40)}`,
  token: `0x${"2".repeat(40)}`,
  dailyLimit: "500",
});
const { genesis } = await assemble(files, { venue });
await writeGenesis(at("genesis.json"), genesis);

/** All public files, with a change to that of operator 2. */
function changed(change) {
  const json = structuredClone(made.b);
  change(json);
  return files.with(1, fileOf(JSON.stringify(json)));
}

async function joined(name, options = {}, given = files) {
  const directory = at(`net${++count}`);
  return { directory, ...(await joinNetwork(directory, given, { keys: at(name), venue, genesis: at("genesis.json"), ...options })) };
}

t.test("VF7: a public file has no secret, and a second run replaces no key and no foreign file", async (t) => {
  const secrets = readdirSync(at("b")).filter((name) => name !== "operator.json");
  t.same(secrets.sort(), ["guardian.seed", "keys.json", "passphrase", "reporter-2.seed", "witness-2.evm.key", "witness-2.seed"]);
  for (const name of secrets) {
    t.equal(statSync(at("b", name)).mode & 0o777, 0o600, name);
    t.notMatch(read(files[1]), read(at("b", name)).trim());
  }
  t.has(await keysOf("b", { roles: "guardian, extra" }), { ...made.b, roles: [...made.b.roles, { name: "extra" }] });
  t.strictSame(await keysOf("b"), made.b);
  for (const out of [files[0], at("b", "guardian.seed")]) await t.rejects(keysOf("b", { out }), /exists, and is not the public file/);
  await t.rejects(keysOf("b", { roles: "../x" }), /must be a name/);
  await t.rejects(keysOf("b", { host: undefined }), /--host is needed/);
  await t.rejects(keysOf("b", { host: "0.0.0.0" }), /no name or address that others can dial/);
});

t.test("VF8: the files give one chain id in any order and encoding, with each operator's keys in its place", async (t) => {
  const shouted = read(files[1]).replace(/[\da-f]{40,}/g, (hex) => hex.toUpperCase());
  const saved = fileOf(Buffer.from(`\ufeff${shouted.replaceAll("\n", "\r\n")}`, "utf16le"));
  t.equal(chainIdOf((await assemble(files.with(1, saved).toReversed(), { venue })).genesis), chainIdOf(genesis));
  t.same(
    genesis.validators.map(({ ed25519PublicKey }) => ed25519PublicKey),
    [made.a, made.b, made.c, made.d].map(({ validator }) => validator.ed25519PublicKey),
  );
  t.same(
    [genesis.markets.venue, genesis.timeMs, revisionOf(genesis)],
    [made.cold.roles[0].account, made.cold.createdAtMs, LATEST_REVISION],
  );
  await t.rejects(runVenueGenesis(["--venue", venue, "--out", files[0], ...files]), /exists, and is not the genesis of this chain/);
});

t.test("VF8: files that do not fit each other or the venue are refused", async (t) => {
  const withRole = (name) => changed((json) => json.roles.push({ name, account: "7".repeat(64) }));
  for (const [given, message] of [
    [files.toSpliced(2, 1), "the file of operator 3 is missing"],
    [[...files, files[0]], "both have the operator's number 1"],
    [files.slice(0, 4), "nobody holds venue, watcher-1"],
    [withRole("venue"), "both have the role venue"],
    [withRole("vneue"), 'which the venue file lacks (did you mean "venue"?)'],
    [withRole("witness-9"), "a witness has account and evmAddress"],
    [changed((json) => Object.assign(json.validator, { weight: 9 })), 'validator: unknown key "weight"'],
    [changed((json) => Object.assign(json.validator, made.a.validator, { operator: 2 })), "both have the key"],
    [changed((json) => Object.assign(json.validator, { blsPossession: made.a.validator.blsPossession })), "does not prove possession"],
    [changed((json) => Object.assign(json.roles[1], { evmAddress: `0x${"3".repeat(40)}` })), "the venue file gives witness-2 the address"],
    [changed((json) => Object.assign(json, { createdAtMs: 2 ** 50 })), "is dated in the future"],
    [changed((json) => Object.assign(json, { node: made.a.node })), "both have port 4001 of a.example"],
    [changed((json) => Object.assign(json.node, { host: "b/../c" })), "is no name or address"],
    [changed((json) => Object.assign(json.node, { host: "127.0.0.1" })), "the other hosts cannot reach"],
    [[at("b", "keys.json")], "holds a secret"],
    [[at("b", "guardian.seed")], "holds a secret"],
    [[at("genesis.json")], "is no operator's file"],
  ])
    await t.rejects(assemble(given, { venue }), { code: "usage", message }, message);
  const other = fileOf(`${read(venue)}accounts: { guardian: { id: ${"7".repeat(64)} } }`);
  await t.rejects(assemble(files, { venue: other }), /accounts.guardian: .*b.json has another id/);
});

t.test("VF9: an operator refuses a replaced key, and a genesis with other terms", async (t) => {
  const forged = changed((json) => Object.assign(json.roles[2], { account: "7".repeat(64) }));
  const options = { genesis: at("forged.json") };
  await writeGenesis(options.genesis, (await assemble(forged, { venue })).genesis);
  await t.rejects(joined("b", options, forged), /differs from your keys in .*: guardian\./);
  await t.rejects(joined("a", options), /does not follow from .* it differs in plan\./);
  const backdated = changed((json) => Object.assign(json, { createdAtMs: 0 }));
  await t.rejects(joined("b", {}, backdated), /differs from your keys in .*: the time\./);
  t.notOk(existsSync(at(`net${count}`)));
});

t.test("VF8, VF9: without --revision, `join` and `genesis` repeat the genesis of every earlier revision", async (t) => {
  const plain = fileOf(`feeds: { prices: { BTC/USD: { decimals: 2 } } }\nperpetuals: { contracts: { BTC/USD: { tick: 1 } } }`);
  const given = files
    .filter((file) => file !== at("watcher.json"))
    .with(
      0,
      fileOf(
        JSON.stringify({
          ...made.a,
          roles: made.a.roles.map((role) => (role.name === "relayer-1" ? { name: "issuer", account: "7".repeat(64) } : role)),
        }),
      ),
    );
  for (const revision of REVISIONS) {
    const out = at(`genesis-${revision}.json`);
    const founded = (await assemble(given, { venue: plain, revision: `${revision}` })).genesis;
    await writeGenesis(out, founded);
    const written = read(out);
    const options = { venue: plain, genesis: out };
    t.match(await joined("b", options, given), { chainId: chainIdOf(founded), revision, text: `The genesis has revision ${revision},` });
    const { text } = await said(() => runVenueGenesis(["--json", "--venue", plain, "--out", out, ...given]));
    t.same([read(out), text.includes(`has revision ${revision} of the rules`)], [written, revision < LATEST_REVISION]);
    const other = `${(revision + 1) % REVISIONS.length}`;
    await t.rejects(joined("b", { ...options, revision: other }, given), { message: `has revision ${revision}, and --revision asks for` });
  }
});

t.test("VF9: each engine gets one operator's node and programs, and no other key of it", async (t) => {
  writeFileSync(at("b", "evm.url"), "https://all.example");
  writeFileSync(at("b", "witness-2.evm.url"), "https://own.example");
  const nets = {};
  for (const deploy of [undefined, "systemd", "compose", "k8s"]) {
    const net = await joined("b", { deploy, roundTrip: "90ms" });
    nets[deploy ?? "plain"] = net;
    t.has(net, { chainId: chainIdOf(genesis), node: "v1", emptyFiles: ["witness-2/evm2.url"] });
    const holdersOf = (name) => net.files.filter((file) => read(net.directory, file).includes(read(at("b", name)).trim()));
    const modesOf = (name) => holdersOf(name).map((file) => statSync(join(net.directory, file)).mode & 0o777);
    for (const name of ["passphrase", "reporter-2.seed", "witness-2.seed", "witness-2.evm.key", "witness-2.evm.url"])
      t.same(modesOf(name), [0o600], `${deploy} ${name}`);
    t.same(holdersOf("guardian.seed"), []);
  }
  t.hasStrict(JSON.parse(read(nets.plain.directory, "v1/config.json")), {
    announce: ["/dns/b.example/tcp/4100"],
    peers: [
      { validator: 0, addresses: ["/dns/a.example/tcp/4001"] },
      { validator: 2, addresses: ["/dns/c.example/tcp/4001"] },
      { validator: 3, addresses: ["/ip6/2001:db8::4/tcp/4001"] },
    ],
    rpc: { host: "127.0.0.1", origins: ["https://trade.example"] },
    roundTripMs: 90,
  });
  const names = ["v1", "reporter-2", "witness-2"];
  t.same(
    nets.systemd.files.filter((file) => file.endsWith(".service")),
    names.map((name) => `sealstone-${name}.service`),
  );
  const { services, networks } = parse(read(nets.compose.directory, "compose.yaml"));
  t.same([Object.keys(services), services.v1.ports[0], networks.default.enable_ipv6], [names, "4100:4100", true]);
  const [, service] = parseAllDocuments(read(nets.k8s.directory, "k8s/network.yaml")).map((each) => each.toJS());
  t.same([service.spec.type, service.spec.ports], ["LoadBalancer", [{ name: "p2p", port: 4100 }]]);
  t.match(read(nets.k8s.directory, "k8s/witness-2.yaml"), "http://sealstone-v1:8080");
});

t.test("VF9: a watcher's operator gets a full node, and a holder of cold keys only the check", async (t) => {
  const { directory } = await joined("watcher");
  t.match(JSON.parse(read(directory, "f0/config.json")), { observer: true, peers: { length: 4 } });
  t.match(JSON.parse(read(directory, "services.json")), { node: { name: "f0" }, programs: [{ name: "watcher-1" }] });
  t.same((await joined("cold")).files, ["genesis.json", "venue-accounts.json", "gas-payers.json", "venue.yaml"]);
});

const withMaker = () => fileOf(`${read(venue)}perpetuals: { contracts: { BTC/USD: { tick: 1 } } }\nmaker: { capital: 9000 USD }`);
const withSource = (source) =>
  fileOf(read(venue).replace("decimals: 2 } }", `decimals: 2, sources: { own: { ${source}, path: p } } } }, sourcesMin: 1`));

t.test("VF9: the fingerprint shows a change that leaves the chain id as it is", async (t) => {
  const { fingerprint, chainId } = await joined("a");
  const saved = fileOf(`\ufeff${read(venue).replaceAll("\n", "\r\n")}`);
  t.equal((await joined("cold", { venue: saved }, files.toReversed())).fingerprint, fingerprint);
  const otherWatcher = fileOf(read(files[4]).replace(made.watcher.roles[0].evmAddress, `0x${"5".repeat(40)}`));
  const otherSource = await joined("a", { venue: withSource(`http: "https://x.example/\${SEALSTONE_SEED}"`) });
  t.match(otherSource.text, "sends the variable SEALSTONE_SEED");
  for (const other of [otherSource, await joined("a", {}, files.with(4, otherWatcher))])
    t.same([other.chainId, other.fingerprint === fingerprint], [chainId, false]);

  const options = { venue: withMaker(), genesis: at("maker.json") };
  const [honest, forged] = ["6", "7"].map((digit) =>
    changed((json) => json.roles.push({ name: "market-maker", account: digit.repeat(64) })),
  );
  await writeGenesis(options.genesis, (await assemble(honest, options)).genesis);
  t.not((await joined("a", options, forged)).fingerprint, (await joined("a", options, honest)).fingerprint, "who gets the capital");
});

t.test("VF9: a venue file cannot put an operator's other key on its host", async (t) => {
  await t.rejects(joined("b", { venue: withSource("csv: b/guardian.seed") }), /would copy .*guardian.seed/);
  writeFileSync(at("prices.csv"), "p\n60000\n");
  t.equal(read((await joined("b", { venue: withSource("csv: prices.csv") })).directory, "reporter-2/own.csv"), "p\n60000\n");
});

t.test("VF9: nor can a later change of the venue file", async (t) => {
  const folder = { path: (await joined("b")).directory, names: new Map(), isTestnet: false };
  const copied = (copyOf) =>
    outdatedFilesOf({ programs: [{ account: "reporter-2", files: { "own.csv": { copyOf } } }] }, { folder, file: venue });
  symlinkSync(at("b", "guardian.seed"), at("link.csv"));
  for (const path of ["link.csv", ...readdirSync(at("b")).map((name) => `b/${name}`)])
    await t.rejects(copied(path), /no table of prices/, path);
  t.has(await copied(fileOf("p\r\n60000\r\n")), [{ text: "p\r\n60000\r\n" }], "prices may have any file name");
});

t.test("IX8: in every deployment, the indexer's node and no other prefers block sync", async (t) => {
  const preferring = (directory, paths) =>
    paths.filter((path) => read(directory, path).includes('"preferBlockSync": true')).map((path) => /\b[vf]\d/.exec(path)[0]);
  for (const deploy of [undefined, "systemd", "compose", "k8s"]) {
    for (const [node, section] of Object.entries({ v0: "{}", f0: "{ host: office.example }" })) {
      const directory = at(`net${++count}`);
      const options = { deploy, venue: fileOf(`indexer: ${section}`), ...(deploy !== "k8s" && { hosts: "a.example" }) };
      t.same(preferring(directory, (await initNetwork(directory, options)).files), [node], `${deploy} ${section}`);
    }
  }
  await makeKeys(at("office"), { host: "office.example", roles: "indexer", out: at("office.json") });
  const given = [...files, at("office.json")];
  const options = { venue: fileOf(`${read(venue)}indexer: {}`), genesis: at("indexed.json") };
  await writeGenesis(options.genesis, (await assemble(given, options)).genesis);
  for (const [name, nodes] of Object.entries({ office: ["f0"], a: [] })) {
    const net = await joined(name, options, given);
    t.same(preferring(net.directory, net.files), nodes, name);
  }
});

t.test("join --closed: the validator dials its full nodes, and announces no address", async (t) => {
  const { directory } = await joined("a", { closed: "w.example:4001, [2001:db8::9]:4002" });
  const { closed, announce } = JSON.parse(read(directory, "v0/config.json"));
  t.same([closed.ownNodes, announce], [["/dns/w.example/tcp/4001", "/ip6/2001:db8::9/tcp/4002"], undefined]);
  await t.rejects(joined("a", { closed: "w.example" }), /takes the host and peer port/);
  await t.rejects(joined("watcher", { closed: "f.example:1" }), /is for a validator/);
});

t.test("each export runs the maker, and kubectl gets only manifests", async (t) => {
  for (const deploy of ["systemd", "compose", "k8s"]) {
    const options = { deploy, directory: at(deploy), venue: withMaker(), ...(deploy !== "k8s" && { hosts: "a.example" }) };
    const network = await initNetwork(options.directory, options);
    const texts = network.files.map((file) => read(options.directory, file)).join("\n");
    t.match(texts, /\smaker[\s-]+\S+maker\.yaml[\s-]+chain[\s"-]+[0-9a-f]{64}[\s"-]+metrics[\s-]+\S+:9460/, deploy);
    t.match(texts, "capital: 9000 USD");
    if (deploy === "k8s") t.match(describeNetwork(network, options), `-f '${options.directory}/*.yaml'`);
  }
});

t.test("custody deploy: the section follows from the public files, and mistakes show before a deployment", async (t) => {
  t.match(read(venue), /^# Ours\.\n/);
  t.has(parse(read(venue)).custody, { dailyLimit: 500, relayers: 1, watcherHosts: ["w.example"] });
  await t.rejects(readOpenVenue(venue, roles), /already has a section/);
  await t.rejects(readOpenVenue(fileOf('{ "name": "a" }'), roles), /no section can be appended/);
  await t.rejects(readOpenVenue(fileOf("validators: 5"), roles), /only 4 witnesses/);
  await t.rejects(contractRolesOf({ operators: files.toSpliced(1, 1) }), /nobody holds witness-2/);
  await t.rejects(contractRolesOf({ operators: files.slice(0, 4) }), /nobody holds watcher-1/);
});

t.test("CU112: a watcher's operator holds an independent witness, which the section lists and its host runs", async (t) => {
  await makeKeys(at("own"), { host: "w.example", roles: "watcher-1,independent-witness-1", out: at("own.json") });
  const all = files.with(4, at("own.json"));
  const file = fileOf("name: six");
  const contract = { evmChainId: 1, transaction: "0x4", contract: `0x${"1".repeat(40)}`, token: `0x${"2".repeat(40)}`, dailyLimit: "500" };
  await addSection(file, { ...(await contractRolesOf({ operators: all })), ...contract });
  t.match(parse(read(file)).custody, { witnesses: { length: 4 }, independentWitnesses: { length: 1 } });
  await writeGenesis(at("own-genesis.json"), (await assemble(all, { venue: file })).genesis);
  await joinNetwork(at("own-net"), all, { keys: at("own"), venue: file, genesis: at("own-genesis.json") });
  const programs = [{ name: "watcher-1" }, { name: "independent-witness-1" }];
  t.match(JSON.parse(read(at("own-net"), "services.json")), { node: { name: "f0" }, programs });
  await makeKeys(at("stray"), { host: "s.example", roles: "independent-witness-1", out: at("stray.json") });
  await t.rejects(contractRolesOf({ operators: [...files, at("stray.json")] }), /must have watcher-1 too/);
});
