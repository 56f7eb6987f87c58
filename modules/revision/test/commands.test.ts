/** The option `--revision` of the commands that create a chain, and the plan that raises it. No node runs here. */

import { mkdtempSync } from "node:fs";
import { dirname, join } from "node:path";
import t from "tap";
import { expandSeed } from "../../../chaos/scenario/expand.ts";
import { firstRevisionOf, seedWithRevision } from "../../../chaos/scenario/revision.ts";
import { readCases } from "../../../cli/chaos/cases.ts";
import { parseChaosOptions } from "../../../cli/chaos/options.ts";
import { draftPlan } from "../../../cli/upgrade_draft.ts";
import { revisionOf } from "../../../crypto/planned_revision.ts";
import { initNetwork } from "../../../exchange/test/cli/init_network.ts";
import { readGenesis } from "../../../node/config/genesis_file.ts";
import { withChosenRevision } from "../../../node/config/genesis_revision.ts";
import { loadBlsBackend } from "../../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../../node/machine/sealing_backend.ts";
import { runCommandLine } from "../../../node/operator/command_line.ts";
import { createFolder } from "../../../test/applications/folder.ts";
import { testGenesis } from "../../../test/ledger/ledger_fixture.ts";
import { makeKeys, said } from "../../../test/support/local_nodes.ts";
import { MODULES } from "../../../test/support/modules.ts";
import { modules } from "../../../test/support/simulator.ts";
import { embeddedPlanOf } from "../../../testnet/embedded.ts";
import { exportTestnet } from "../../../testnet/export/command.ts";
import { parseExportOptions } from "../../../testnet/export/options.ts";
import { openNetworkFiles } from "../../../testnet/network/kept_network.ts";
import { writeNetworkFiles } from "../../../testnet/network/network_files.ts";
import { parametersFor } from "../../../testnet/network/parameters.ts";
import { planProcessScenario } from "../../../testnet/scenarios/process_scenarios/plan.ts";
import { LATEST_REVISION as LATEST } from "../../../types/revisions.ts";

const { write } = createFolder(t);
const folder = dirname(write("empty", ""));
const newDirectory = () => mkdtempSync(join(folder, "network-"));
const applicationOf = (id, name) =>
  write(
    `${name}.mjs`,
    `import { defineApplication } from "sealstone/engine";
     export const application = defineApplication({ id: ${id}, name: "${name}", operations: {}, execute: {} });`,
  );
const CLASHING = [applicationOf(25, "clash"), applicationOf(200, "revision")];

t.test("RV1: genesis begins with the latest revision, and warns if --revision or the template chooses another", async (t) => {
  const ledger = write("ledger.json", JSON.stringify({ assets: [{ asset: 0, decimals: 6, issuer: "ab".repeat(32) }] }));
  const [out, validator] = [join(folder, "genesis.json"), await makeKeys(folder, "v0")];
  const make = async (template, ...more) => {
    const args = ["genesis", "--name", "n", "--out", out, "--template", template, ...more, validator];
    const { code, text } = await said(() => runCommandLine(args, { modules: MODULES }));
    const ids = code === 0 && ((await readGenesis(out)).plan?.modules.map(({ id }) => id) ?? []);
    return code === 0 ? `${ids}${/The chain has revision 0 of the rules.* Choose no revision/.test(text) ? " warned" : ""}` : text;
  };
  t.strictSame([await make(ledger), revisionOf(await readGenesis(out))], ["25", LATEST]);
  t.equal(await make(ledger, "--revision", "0"), " warned");
  t.equal(await make(ledger, "--revision", "1", "--finality", "fast", "--application", applicationOf(200, "own")), "24,25,200");
  t.equal(await make(write("null.json", '{ "application": "null" }'), "--revision", "1"), "25");
  const { plan } = await readGenesis(out);
  const named = write(
    "named.json",
    JSON.stringify({ application: "null", plan: { ...plan, modules: [{ ...plan.modules[0], parameters: "" }] } }),
  );
  t.equal(await make(named), "25");
  t.match(await make(named, "--revision", "0"), /contradicts the module revision/);
  const assets = [{ asset: 0, decimals: 6, issuer: "ab".repeat(32) }];
  const naming = (entry) => write("naming.json", JSON.stringify({ assets, modules: [{ name: "revision", ...entry }] }));
  for (const parameters of [{ recordsMax: 100_000, recordDeposit: "5" }, { recordsMax: 100_000 }, undefined]) {
    const made = await make(naming({ parameters }), "--revision", "5");
    t.strictSame([made, revisionOf(await readGenesis(out))], ["25", 5], `the chosen revision takes ${JSON.stringify(parameters)}`);
  }
  t.match(await make(naming({ version: 5, parameters: { recordsMax: 2 ** 32 - 1 } })), /modules\[0\].parameters: recordsMax must be/);
  t.match(await make(naming({ version: 6 }), "--revision", "5"), /--revision 5 contradicts the module revision/);
  t.match(await make(naming({ version: 99 }), "--revision", "5"), /this release has version 1, 2, 3, 4, 5, 6\b/);
  for (const file of CLASHING) t.match(await make(ledger, "--revision", "1", "--application", file), /give your application others/);
  t.match(await make(ledger, "--revision", `${LATEST + 1}`), /--revision must be a whole number from 0 to/);
});

t.test("UP17: genesis turns the encrypted mempool on for a ledger, unless the template or --revision 4 says otherwise", async (t) => {
  const [out, validator] = [join(folder, "sealing.json"), await makeKeys(folder, "v2")];
  const assets = [{ asset: 0, decimals: 6, issuer: "ab".repeat(32) }];
  for (const [template, more, expected] of [
    [{ assets }, [], 1],
    [{ assets, parameters: { heartbeatMs: 50 } }, ["--revision", "5"], 1],
    [{ assets, parameters: { sealingSuite: 0 } }, [], 0],
    [{ application: "null" }, [], 0],
    [{ assets }, ["--revision", "4"], 0],
    [{ assets, parameters: { sealingSuite: 1 } }, ["--revision", "0"], 1],
  ]) {
    const args = ["genesis", "--name", "n", "--out", out, "--template", write("chosen.json", JSON.stringify(template)), ...more, validator];
    const { code } = await said(() => runCommandLine(args, { modules: MODULES }));
    t.same([code, (await readGenesis(out)).parameters.sealingSuite], [0, expected], JSON.stringify([template, more]));
  }
});

t.test("UP17: genesis gives every module its latest version, and --revision 4 gives the versions of release 0.7.0", async (t) => {
  const [out, validator, account] = [join(folder, "versions.json"), await makeKeys(folder, "v1"), "ab".repeat(32)];
  async function versionsOf(template, ...more) {
    const file = write("venue.json", JSON.stringify({ assets: [{ asset: 0, decimals: 6, issuer: account }], ...template }));
    const args = ["genesis", "--name", "n", "--out", out, "--template", file, ...more, validator];
    const { code, text } = await said(() => runCommandLine(args, { modules: MODULES }));
    if (code !== 0) return text;
    const nameOf = (id) => MODULES.find(({ api }) => api.id === id).api.name;
    return (await readGenesis(out)).plan.modules.map(({ id, version }) => `${nameOf(id)} ${version}`).join(", ");
  }
  const latest = (name) => `${name} ${MODULES.findLast(({ api }) => api.name === name).api.version}`;
  const markets = { venue: "cd".repeat(32) };
  const signed = { ...markets, signers: { keys: [account, markets.venue], threshold: 2, guardian: account } };
  const [namespaces, blobs] = ["namespaces", "blobs"].map((name) => ({ name, parameters: {} }));
  const rows = [
    [{ markets }, "markets 2", "revision 4"],
    [{ markets: { ...markets, version: 1 } }, undefined, "revision 4"],
    [{ markets: signed }, `markets 2, ${latest("venue")}`, "markets 2, venue 1, revision 4"],
    [
      { markets: signed, plan: { name: "p", sequence: 0, height: 0, modules: [] } },
      `markets 2, ${latest("venue")}`,
      "markets 2, venue 1, revision 4",
    ],
    [{ modules: [namespaces, blobs] }, `${latest("namespaces")}, ${latest("blobs")}`, "namespaces 1, blobs 1, revision 4"],
    [{ modules: [namespaces, { ...blobs, version: 1 }] }, `${latest("namespaces")}, blobs 1`, "namespaces 1, blobs 1, revision 4"],
  ];
  for (const [template, today, repeated] of rows) {
    t.equal(await versionsOf(template), [today, `revision ${LATEST}`].filter(Boolean).join(", "));
    t.equal(await versionsOf(template, "--revision", "4"), repeated);
  }
});

t.test("RV1, E16: a successor chain can raise the revision that it inherits, and cannot lower it", async (t) => {
  const genesis = testGenesis();
  t.equal(revisionOf(withChosenRevision(genesis, { revision: 1, fallback: 0, inherited: 0 })), 1);
  for (const revision of [undefined, 1]) t.equal(withChosenRevision(genesis, { revision, fallback: 0, inherited: 1 }), genesis);
  t.throws(() => withChosenRevision(genesis, { revision: 0, fallback: 0, inherited: 1 }), /the old chain has revision 1/);
});

t.test("RV1: network init and testnet export begin with the latest revision, and refuse an application that excludes it", async (t) => {
  const init = async (options) => {
    const { directory } = await initNetwork(newDirectory(), { validators: "1", ...options });
    return revisionOf(await readGenesis(join(directory, "127.0.0.1", "genesis.json")));
  };
  t.strictSame([await init({}), await init({ revision: "0" }), await init({ application: CLASHING[0], revision: "0" })], [LATEST, 0, 0]);
  await t.rejects(init({ application: CLASHING[0] }), /give your application others/);
  const template = write("records.json", JSON.stringify({ modules: [{ name: "revision", parameters: { recordsMax: 100_000 } }] }));
  t.equal(await init({ template, revision: "5" }), 5, "the chosen revision has the defaults of its parameters");
  const exported = async (...more) =>
    (await exportTestnet(parseExportOptions(["k8s", newDirectory(), "--validators", "1", ...more]).options, [])).geneses.map(revisionOf);
  t.strictSame([await exported(), await exported("--revision", "0")], [[LATEST], [0]]);
});

t.test("RV1, TN20: a testnet begins with the latest revision, but not without receipts", async (t) => {
  const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
  const usual = { validators: 1, builders: 0, accounts: 1, takesBids: false, application: "ledger", receipts: true, bls, sealing };
  const make = (more) => writeNetworkFiles({ directory: newDirectory(), ...usual, parameters: parametersFor("ledger", 0), ...more });
  const rows = [
    [{}, LATEST],
    [{ application: "null", receipts: false }, LATEST],
    [{ revision: 0 }, 0],
    [{ receipts: false }, 0],
    [{ receipts: false, finality: "fast" }, 0],
    [{ applicationFile: CLASHING[1], revision: 0 }, 0],
  ];
  await t.rejects(make({ applicationFile: CLASHING[1] }), /give your application others/);
  for (const [more, revision] of rows) t.equal(revisionOf((await make(more)).genesis), revision, JSON.stringify(more));
  const { directory } = await make({ revision: 0 });
  const reopen = (more) => openNetworkFiles(directory, { validators: 1, builders: 0 }, { takesBids: false, ...more });
  t.equal(revisionOf((await reopen({})).genesis), 0);
  await t.rejects(reopen({ revision: 1 }), /--revision 1 contradicts the genesis/);
  t.equal(embeddedPlanOf({ revision: 0 }, []).revision, 0);
  t.throws(() => embeddedPlanOf({ revision: 1, receipts: false }, []), /receipts: false needs revision 0/);
});

t.test("RV1: chaos --revision reaches the genesis and the replay command", async (t) => {
  const optionsOf = (...args) => ({ ...parseChaosOptions(args, "node").options, modules, chosen: [] });
  t.equal(readCases(optionsOf("--scenario", "halves"))[0].plan.plan.chaos.chain.revision, LATEST);
  const options = optionsOf("--scenario", "halves", "--revision", "0");
  t.match(readCases(options)[0], { plan: { plan: { chaos: { chain: { revision: 0 } } } }, replayCommand: / --revision 0/ });
  t.equal(planProcessScenario({ name: "scripted", validators: 4 }, options).chaos.chain.revision, 0);
  const from = (checkout, revision) => readCases(optionsOf("--scenario", "release_upgrade", "--from", checkout, "--revision", revision));
  t.doesNotThrow(() => from(".", "1"));
  const previous = t.testdir({ types: { "revisions.ts": "export const LATEST_REVISION = 4;" } });
  t.throws(() => from(previous, "5"), /has no revision 5; its latest is 4/);
  t.throws(() => from("docs", "1"), /is no checkout of this project at release 0.7.0 or later/);
});

t.test("RV4: upgrade plan revision names the next one, with nothing to fill in", async (t) => {
  const draft = (active) => {
    const list = { chainId: "c".repeat(64), nextSequence: 3, modules: active, configured: [] };
    return draftPlan({ names: ["revision"], height: 90, modules: MODULES, list, choice: {} });
  };
  t.strictSame((await draft([])).modules, [{ name: "revision", version: 1, parameters: { recordDeposit: "0", recordsMax: 0 } }]);
  await t.rejects(draft([{ name: "revision", version: LATEST }]), /has revision \d already/);
});

t.test("SC11: most seeds have the latest revision, some stay below it, and some raise it", async (t) => {
  const kinds = { latest: 0, older: 0, raised: 0 };
  for (let seed = 1; seed <= 100; seed++) {
    const scenario = seedWithRevision(expandSeed(seed), modules);
    kinds[firstRevisionOf(scenario, modules) === LATEST ? "latest" : scenario.modules === undefined ? "older" : "raised"]++;
  }
  t.ok(kinds.latest > 50 && kinds.older >= 5 && kinds.raised >= 5, JSON.stringify(kinds));
  const firsts = Array.from({ length: 100 }, (_, seed) => firstRevisionOf(seedWithRevision(expandSeed(seed + 1), modules), modules));
  t.equal(new Set(firsts).size, LATEST + 1, "every revision is drawn");
  const replaced = modules.filter(({ name }) => name !== "revision");
  t.equal(firstRevisionOf({}, replaced), 0, "an application has replaced the module");
});
