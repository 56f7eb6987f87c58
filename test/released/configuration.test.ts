/** Files written for the releases, with their keys: each is accepted and means the same, defaults included. */

import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { MODULES } from "../../modules/index.ts";
import { readConfig } from "../../node/config/config.ts";
import { listLibrary } from "../support/simulator.ts";
import { readRecord, unpack } from "./archive.ts";
import { differences, missingNames, readListing } from "./comparison.ts";
import { KINDS, type Kind, listKeys, readExamples } from "./configuration_surface.ts";
import { MODULAR_RELEASES, RELEASES, SCENARIOS_RELEASE, temporaryDirectory } from "./releases.ts";

t.setTimeout(240_000);

for (const release of [...RELEASES, SCENARIOS_RELEASE]) {
  const directory = temporaryDirectory(t);
  unpack(`configuration_${release}.tar.br`, directory);
  const recorded = JSON.parse(readFileSync(join(directory, "recorded.json"), "utf8")) as Record<Kind, object> & { names: string[] };

  for (const kind of release === SCENARIOS_RELEASE ? ["scenarios"] : KINDS) {
    t.test(`release ${release}: its examples in ${kind}/ mean the same`, async (t) => {
      t.strictSame(differences(recorded[kind], await readExamples(directory, kind), kind), []);
    });
  }

  t.test(`release ${release}: its built-in scenarios are found by their names`, async (t) => {
    t.strictSame(missingNames({ scenarios: recorded.names }, { scenarios: listLibrary().map(({ name }) => name) }), []);
  });
}

for (const release of MODULAR_RELEASES) {
  t.test(`release ${release}: the schemas still have its keys, and the values of its enumerations`, async (t) => {
    t.strictSame(missingNames(readListing(`keys_${release}.txt`), listKeys()), []);
  });
}

const CONFIGURATION = {
  genesis: "../genesis.json",
  keyFile: "keys.json",
  passphraseEnv: "MY_PASSPHRASE",
  dataDirectory: "data",
  counterFile: "/var/lib/counter",
  listen: ["/ip4/0.0.0.0/tcp/4001", "/ip6/::/tcp/4002/ws"],
  announce: ["/dns4/v0.example/tcp/4001", "/dns/v0.example/tcp/443/wss"],
  peers: [{ validator: 1, addresses: ["/dns4/v1.example/tcp/4001"] }],
  rpc: { host: "0.0.0.0", port: 8080 },
  log: { level: "debug" },
  proposeDelayMs: 40,
  observer: true,
  bids: false,
  builder: { strategy: "aggressive", endpoint: { address: "203.0.113.7", port: 8080 } },
  signatureWorkers: 2,
} as const;

t.test("release 35ac78c: a configuration with every option, each is understood", async (t) => {
  const directory = t.testdir({ "config.json": JSON.stringify(CONFIGURATION) });
  const { genesis, keyFile, dataDirectory, ...rest } = CONFIGURATION;
  t.match(await readConfig(`${directory}/config.json`), {
    ...rest,
    genesis: `${directory}/${genesis}`.replace(/\/[^/]+\/\.\./, ""),
    keyFile: `${directory}/${keyFile}`,
    dataDirectory: `${directory}/${dataDirectory}`,
  });
});

/** Each line has a module's name, a template that names it without a version, and the chain id that `genesis` gave it. */
const PINS = readdirSync(import.meta.dirname)
  .filter((name) => /^templates_\w+\.jsonl$/.test(name))
  .flatMap((name) => readRecord(name).toString().trim().split("\n"))
  .map((line) => JSON.parse(line));

t.test("UP17: a template with a module and no version keeps its chain id", async (t) => {
  const directory = temporaryDirectory(t);
  // For its validators' keys.
  unpack("configuration_7a88b491.tar.br", directory);
  const folder = join(directory, "templates");
  rmSync(folder, { recursive: true });
  mkdirSync(folder);
  for (const [index, { template }] of PINS.entries()) writeFileSync(join(folder, `${index}.json`), JSON.stringify(template));
  const made = await readExamples(directory, "templates");
  for (const [index, { module, chainId }] of PINS.entries())
    t.equal(made[`${index}.json`].chainId ?? made[`${index}.json`], chainId, module);
});

t.test("UP17: every module has a template with a pinned chain id", async (t) => {
  const unpinned = MODULES.map(({ api }) => api.name).filter((name) => !PINS.some(({ module }) => module === name));
  // `consortium found` takes no template.
  t.strictSame(unpinned, ["consortium"], "a new module needs a line in templates_next.jsonl; see RECORDS.md");
});
