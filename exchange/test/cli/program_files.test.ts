/** UP15: a changed venue file reaches the files that are deployed. They are compared with a deployment that is written from that file. */

import { chownSync, existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { parseAllDocuments } from "yaml";
import { writeGenesis } from "../../../node/config/genesis_file.ts";
import { createFolder } from "../../../test/applications/folder.ts";
import { withSecrets } from "../../../testnet/export/kubernetes.ts";
import { assemble } from "../../cli/operators/founding.ts";
import { joinNetwork } from "../../cli/operators/join.ts";
import { makeKeys } from "../../cli/operators/keys.ts";
import { outdatedFilesOf, replaceFile } from "../../cli/venue_plan/program_files.ts";
import { readMakerFiles } from "../../modules/margin/commands/maker/files.ts";
import { withOwnSettings } from "../../modules/oracles/commands/own_settings.ts";
import { readReporterFiles } from "../../modules/oracles/commands/reporter_files.ts";
import { readAccountNames } from "../../venue_file/account_names.ts";
import { copySettings } from "./copied_settings.ts";
import { initNetwork } from "./init_network.ts";

t.setTimeout(240_000);

const { write } = createFolder(t);
const prices = write("prices.csv", "time,p\r\n0,5000\r\n");
const at = (...names) => join(prices, "..", ...names);
const textOf = (sources, spread) => `validators: 1
feeds: { sourcesMin: 1, prices: { BTC/USD: { decimals: 2, sources: { ${sources.map((name) => `${name}: { csv: prices.csv, path: p }`)} } } } }
perpetuals: { contracts: { BTC/USD: { tick: 1 } } }
maker: { capital: 9000 USD, spread: ${spread} }`;
const before = write("before.yaml", textOf(["a"], "0.05%"));
const after = write("after.yaml", textOf(["a", "b"], "0.07%"));
const roles = "issuer,venue,guardian,market-maker,reporter-2,reporter-3,reporter-4";
await makeKeys(at("keys"), { operator: "1", host: "a.example", roles, out: at("1.json") });
const { venue, genesis } = await assemble([at("1.json")], { venue: after });
await writeGenesis(at("genesis.json"), genesis);

const FOUNDERS = {
  join: (path, options) => joinNetwork(path, [at("1.json")], { ...options, keys: at("keys"), genesis: at("genesis.json") }),
  init: (path, options) => initNetwork(path, { ...options, ...(options.deploy !== "k8s" && { hosts: "a.example" }) }),
};

async function outdatedIn(path) {
  const folder = { path, names: await readAccountNames(path), isTestnet: false };
  return (await Promise.all(venue.modules.map((module) => outdatedFilesOf(module, { folder, file: after, text: venue.text })))).flat();
}

/** Leaves out the keys, which `network init` draws anew, and the order of a unit's lines. */
function contentOf(path) {
  const text = readFileSync(path, "utf8").replace(/[\da-f]{64}/g, "KEY");
  if (path.endsWith(".service")) return text.split("\n").sort();
  return path.endsWith(".yaml") ? parseAllDocuments(text).map((each) => each.toJS()) : text;
}

for (const [command, found] of Object.entries(FOUNDERS))
  for (const deploy of ["k8s", "systemd", "compose"])
    for (const form of ["read", "copied"])
      t.test(`UP15, VF32: after network ${command} --deploy ${deploy}, programs get the changed settings, ${form}`, async (t) => {
        const changed = at(`${command}-${deploy}-${form}`);
        const fresh = `${changed}-fresh`;
        await found(changed, { deploy, venue: before });
        const written = (await found(fresh, { deploy, venue: after })).files;
        if (form === "copied") await Promise.all([copySettings(changed, before), copySettings(fresh, after)]);
        const files = written.filter(
          (file) => /reporter|maker/.test(file) && [fresh, changed].some((each) => existsSync(join(each, file))),
        );
        const stateOf = (folder) => files.map((file) => [file, contentOf(join(folder, file)), statSync(join(folder, file)).mode]);
        for (const file of await outdatedIn(changed)) replaceFile(file);
        t.strictSame(stateOf(changed), stateOf(fresh));
        t.same([await outdatedIn(changed), await outdatedIn(fresh)], [[], []]);
      });

t.test("UP15: new and replaced files belong to the owner of the deployment, also if root writes them", async (t) => {
  const owner = process.getuid() || 1_000;
  const path = createFolder(t).write("sources.json", "old");
  for (const each of [path, join(path, "..")]) chownSync(each, owner, process.getgid());
  replaceFile({ path, text: "new", isNew: false });
  replaceFile({ path: `${path}.csv`, text: "new", isNew: true });
  t.same([statSync(path).uid, statSync(`${path}.csv`).uid], [owner, owner]);
});

t.test("UP15: a manifest keeps its operator's edits, and a broken one is refused", async (t) => {
  const program = { name: "p", files: { a: "new" } };
  const manifest = "kind: Secret\nmetadata: { name: sealstone-p }\nstringData:\n  a: old\n  seed: mine\n---\nimage: ours # pinned\n";
  t.equal(withSecrets(manifest, program), manifest.replace("old", "new"));
  t.throws(() => withSecrets(`${manifest}b: [`, program), /p\.yaml is not valid YAML/);
});

const withEdits = (file) => ({
  ...file,
  sources: { ...file.sources, delta: { http: "http://127.0.0.1:1/options" } },
  options: { "btc/usd": { delta: { name: "n", forward: "f", volatility: "v", unit: "percent" } } },
  presets: { kraken: { url: "ws://127.0.0.1:1" } },
  frozen: { percent: 2 },
});
const wanted = venue.modules.find(({ key }) => key === "feeds").programs[0].files["sources.json"].text;

for (const [deploy, name] of Object.entries({ compose: "reporter-1/sources.json", k8s: "k8s/reporter-1.yaml" }))
  t.test(`UP15: with ${deploy}, a reporter keeps what no venue file can express, and that is no difference`, async (t) => {
    const folder = at(`edited-${deploy}`);
    await FOUNDERS.join(folder, { deploy, venue: before });
    await copySettings(folder, before);
    const path = join(folder, name);
    const sourcesOf = () =>
      JSON.parse(deploy === "k8s" ? contentOf(path).find(({ kind }) => kind === "Secret").stringData["sources.json"] : contentOf(path));
    const text = JSON.stringify(withEdits(sourcesOf()));
    const program = { name: "reporter-1", files: { "sources.json": text } };
    writeFileSync(path, deploy === "k8s" ? withSecrets(readFileSync(path, "utf8"), program) : text);
    for (const file of await outdatedIn(folder)) replaceFile(file);
    t.strictSame(sourcesOf(), withEdits(JSON.parse(wanted)));
    t.strictSame(await outdatedIn(folder), []);
  });

t.test("UP15: a reporter with options still starts after sourcesMin rises or their feed goes", async (t) => {
  const present = JSON.stringify(withEdits(JSON.parse(wanted)));
  for (const name of ["a.csv", "b.csv"]) write(name, "time,p\n0,5000\n");
  const configOf = (text) => readReporterFiles({ file: write("merged.json", withOwnSettings({ present, wanted: text })) }, {});
  t.match(await configOf(wanted.replace('Min": 1', 'Min": 2')), { sourcesMin: 2, optionSourcesMin: 1, optionSymbols: ["BTC/USD"] });
  t.strictSame((await configOf(wanted.replace("BTC", "ETH"))).optionSymbols, []);
  t.equal(withOwnSettings({ present, wanted }), present);
  for (const malformed of ["", "null", '{"options":1}']) t.equal(withOwnSettings({ present: malformed, wanted }), wanted);
});

/** The files that a program's service can read, by their names. */
const MOUNTS = {
  k8s: (folder, name) => contentOf(join(folder, "k8s", `${name}.yaml`))[0].stringData,
  systemd(folder, name) {
    const credentials = readFileSync(join(folder, `sealstone-${name}.service`), "utf8").matchAll(
      /^LoadCredential=(.*):.etc.sealstone(.*)/gm,
    );
    return Object.fromEntries([...credentials].map(([, file, path]) => [file, readFileSync(join(folder, path), "utf8")]));
  },
};

for (const [deploy, mountOf] of Object.entries(MOUNTS))
  t.test(`VF30: with ${deploy}, a change is one copied file`, async (t) => {
    const folder = at(`mounted-${deploy}`);
    await FOUNDERS.join(folder, { deploy, venue: after });
    function mount(name, local, more) {
      const own = createFolder(t);
      const paths = Object.entries({ ...mountOf(folder, name), ...more }).map(([file, text]) => own.write(file, text));
      return { file: join(paths[0], "..", local) };
    }
    const settingsWith = async (more) => [
      [...(await readReporterFiles(mount("reporter-1", "sources.json", more), {})).sources.keys()],
      (await readMakerFiles(mount("market-maker", "maker.yaml", more))).settings.spread,
    ];
    t.strictSame(await settingsWith({}), [["a", "b"], 700]);
    t.strictSame(await settingsWith({ "venue.yaml": textOf(["b"], "0.09%") }), [["b"], 900]);
  });

t.test("VF31, VF32: no local file is replaced, and only a program's own settings outdate its venue file", async (t) => {
  await FOUNDERS.join(at("local"), { deploy: "compose", venue: before });
  const edits = {
    "reporter-1/sources.json": '{ "venue": "./venue.yaml", "sourcesMin": 1 }',
    "reporter-2/sources.json": '{ "venue": "venue.yaml", "frozen": ',
    "reporter-3/sources.json": '{ "venue": "../venue.yaml" }',
    "reporter-4/venue.yaml": "feeds: [",
    "market-maker/venue.yaml": `# Only its sources differ.\n${textOf(["c"], "0.07%")}`,
  };
  for (const [path, text] of Object.entries(edits)) writeFileSync(at("local", path), text);
  t.strictSame(
    (await outdatedIn(at("local"))).map(({ path }) => path),
    [1, 2, 4].flatMap((number) => ["venue.yaml", "b.csv"].map((name) => at("local", `reporter-${number}`, name))),
  );
});

t.test("VF32: a released program whose file is replaced by the venue file's name gets that file, and its credential", async (t) => {
  await FOUNDERS.join(at("moved"), { deploy: "systemd", venue: after });
  await copySettings(at("moved"), after);
  writeFileSync(at("moved", "market-maker", "maker.yaml"), "venue: venue.yaml");
  for (const file of await outdatedIn(at("moved"))) replaceFile(file);
  t.has(MOUNTS.systemd(at("moved"), "market-maker"), { "venue.yaml": venue.text, "maker.yaml": "venue: venue.yaml" });
});
