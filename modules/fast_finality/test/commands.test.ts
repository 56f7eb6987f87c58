/** The option `--finality` of the commands that create a chain. No node runs here. */

import { dirname, join } from "node:path";
import t from "tap";
import { readCases } from "../../../cli/chaos/cases.ts";
import { parseChaosOptions } from "../../../cli/chaos/options.ts";
import { finalityOf } from "../../../crypto/planned_finality.ts";
import { readGenesis } from "../../../node/config/genesis_file.ts";
import { runCommandLine } from "../../../node/operator/command_line.ts";
import { createFolder } from "../../../test/applications/folder.ts";
import { makeKeys, said } from "../../../test/support/local_nodes.ts";
import { MODULES } from "../../../test/support/modules.ts";
import { modules } from "../../../test/support/simulator.ts";
import { embeddedPlanOf } from "../../../testnet/embedded.ts";
import { exportTestnet } from "../../../testnet/export/command.ts";
import { parseExportOptions } from "../../../testnet/export/options.ts";
import { planProcessScenario } from "../../../testnet/scenarios/process_scenarios/plan.ts";

const FAST = ["--finality", "fast"];
const sourceOf = (id: number): string =>
  `import { defineApplication } from "sealstone/engine";
   export const application = defineApplication({ id: ${id}, name: "small", operations: {}, execute: {} });`;

t.test("FF15: genesis --finality adds the entry for any application, and names what contradicts it", async (t) => {
  const { write } = createFolder(t);
  const ledger = write("ledger.json", JSON.stringify({ assets: [{ asset: 0, decimals: 6, issuer: "ab".repeat(32) }] }));
  const [out, validator] = [join(dirname(ledger), "genesis.json"), await makeKeys(dirname(ledger), "v0")];
  const make = async (template: string, ...more: string[]) => {
    const args = ["genesis", "--name", "n", "--out", out, "--template", template, "--revision", "0", ...more, validator];
    const { code, text } = await said(() => runCommandLine(args, { modules: MODULES }));
    return code === 0 ? (await readGenesis(out)).plan?.modules.map(({ id }) => id) : text;
  };
  t.equal(await make(ledger, "--finality", "standard"), undefined);
  t.same(await make(ledger, ...FAST, "--application", write("own.mjs", sourceOf(200))), [24, 200]);
  t.same(await make(write("null.json", '{ "application": "null" }'), ...FAST), [24]);
  const { plan } = await readGenesis(out);
  const named = { application: "null", plan: { ...plan, modules: [{ ...plan.modules[0], parameters: "" }] } };
  const template = write("named.json", JSON.stringify(named));
  t.same(await make(template, ...FAST), [24]);
  t.match(await make(template, "--finality", "standard"), /contradicts the module fastFinality/);
  t.match(await make(ledger, ...FAST, "--application", write("clash.mjs", sourceOf(24))), /give the application another id/);
  t.match(await make(ledger, "--finality", "quick"), /must be one of standard, fast/);
});

t.test("FF15: testnet export and startTestnet take the option", async (t) => {
  const directory = join(dirname(createFolder(t).write("empty", "")), "venue");
  const { options } = parseExportOptions(["k8s", directory, "--validators", "1", ...FAST]);
  t.same((await exportTestnet(options, [])).geneses.map(finalityOf), ["fast"]);
  t.equal(embeddedPlanOf({ finality: "fast" }, []).finality, "fast");
});

t.test("FF15: chaos --finality fast reaches the genesis and the replay command, also in a soak test", async (t) => {
  const optionsOf = (...args: string[]) => ({ ...parseChaosOptions([...args, ...FAST], "node").options, modules, chosen: [] });
  for (const options of [optionsOf("--scenario", "halves"), optionsOf("--soak")]) {
    const [{ plan, replayCommand }] = readCases(options);
    t.equal(plan.plan.chaos.chain.finality, "fast");
    t.match(replayCommand, / --finality fast/);
  }
  t.equal(planProcessScenario({ name: "scripted", validators: 4 }, optionsOf("--soak")).chaos.chain?.finality, "fast");
});
