/** Commands for a chain without the exchange run in a process of their own, whose imports are traced. */

import { join } from "node:path";
import { pathToFileURL } from "node:url";
import t, { type Test } from "tap";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { modulesFor, modulesWithApplication } from "../../modules/named.ts";
import { withApplication } from "../../node/modules/application_file.ts";
import { startTestnet } from "../../scripts/entries/testnet.ts";
import { testnetDirectoryOf } from "../../testnet/control/directories.ts";
import { TESTNET_PASSPHRASE } from "../../testnet/network/parameters.ts";
import { toHex } from "../../types/bytes.ts";
import { createFolder } from "../applications/folder.ts";
import { runSealstone } from "../support/run_sealstone.ts";
import { runTraced } from "../support/traced_run.ts";

t.setTimeout(400_000);

/** That one file only declares the options of `network keys`, `join` and `run`. */
const isOfExchange = (file: string): boolean => file.startsWith("exchange/") && file !== "exchange/cli/operators/commands.ts";

const APPLICATION = join(PROJECT_ROOT, "examples/names.ts");

function requireAlone(t: Test, words: readonly string[], script = "scripts/sealstone.ts"): void {
  const { status, stderr, files } = runTraced(t, script, words);
  t.strictSame({ status, loaded: files.filter(isOfExchange) }, { status: 0, loaded: [] }, words.join(" "), { stderr });
}

t.test("NM2: init, network init and testnet up load no module of the exchange unless one is named", async (t) => {
  const { path, write } = createFolder(t);
  const assets = [{ asset: 1, decimals: 0, issuer: "ab".repeat(32) }];
  const modules = [{ name: "namespaces", parameters: { deposit: "1" } }];
  const template = write("template.json", JSON.stringify({ parameters: { feeAsset: 1 }, assets, modules }));
  for (const words of [
    ["init", join(path, "project")],
    ["network", "init", join(path, "network"), "--hosts", "127.0.0.1", "--template", template],
    ["network", "init", join(path, "own"), "--hosts", "127.0.0.1", "--application", APPLICATION],
    ["testnet", "up", "--help"],
  ])
    requireAlone(t, words);
  const { files } = runTraced(t, "scripts/sealstone.ts", ["testnet", "up", "--workload=markets", "--help"]);
  t.ok(files.includes("exchange/modules/markets/sim/testnet/index.ts"));
});

t.test("NM2: nor does startTestnet", async (t) => {
  requireAlone(t, [APPLICATION], "test/cli/cluster_alone_program.ts");
  await t.rejects(startTestnet({ makets: 1 } as object), /no option "makets".*"markets"/);
});

t.test("NM2: nor does upgrade, with an application or without", async (t) => {
  const { path, write } = createFolder(t);
  await using testnet = await startTestnet({ validators: 1, application: APPLICATION });
  const node = ["--node", testnet.urls[0]];
  const own = [...node, "--application", APPLICATION];
  const keyFile = join(testnetDirectoryOf(testnet.name).network, "v0/keys.json");
  const key = ["--key-file", keyFile, "--passphrase-file", write("passphrase", TESTNET_PASSPHRASE)];
  const planOf = (entry: object): string =>
    write("plan.json", JSON.stringify({ chainId: testnet.chainId, name: "next", sequence: 1, height: 100_000, modules: [entry] }));
  const [plan, signature] = [planOf({ name: "namespaces", version: 1, parameters: { deposit: "1" } }), join(path, "signature.json")];
  requireAlone(t, ["upgrade", "plan", "namespaces", "--height", "+100000", "--out", join(path, "draft.json"), ...own]);
  requireAlone(t, ["upgrade", "sign", plan, "--out", signature, ...key, ...own]);
  requireAlone(t, ["upgrade", "show", plan, signature, ...node]);
  requireAlone(t, ["upgrade", "submit", signature, "--seed-file", write("payer.seed", toHex(testnet.accounts[0].seed)), ...own]);
  const weighted = planOf({ name: "fees", version: 1, parameters: { weights: { "oracles.repor": 8 } } });
  t.match(await runSealstone("upgrade", "show", weighted, ...node), { stderr: /"oracles.report"/ }, "a weight may name any module");
});

t.test("an application gets the modules that it needs, and replaces one of its name that is not loaded", async (t) => {
  const { write } = createFolder(t);
  const urlOf = (file: string): string => JSON.stringify(pathToFileURL(join(PROJECT_ROOT, file)).href);
  const fileOf = (name: string, needs: string): string =>
    write(
      `${name}.mjs`,
      `import { defineModule } from ${urlOf("types/modules/declaration.ts")};
      import { oracles } from ${urlOf("exchange/modules/oracles/api.ts")};
      export const states = [{ api: defineModule({ id: 200, name: "${name}", version: 1, needs: [${needs}] }), create: () => ({}) }];`,
    );
  const namesOf = (entries: readonly { api: { name: string; id: number } }[]) => entries.map(({ api }) => `${api.name} ${api.id}`);
  for (const [file, names] of [[fileOf("prices", "oracles"), []] as const, [fileOf("margin", ""), undefined] as const])
    t.strictSame(namesOf(await modulesWithApplication(file, names)), namesOf(await withApplication(await modulesFor(), file)));
});
