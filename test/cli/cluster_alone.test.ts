/** Commands for a chain without the exchange run in a process of their own, whose imports are traced. */

import { join } from "node:path";
import t from "tap";
import { createFolder } from "../applications/folder.ts";
import { runTraced } from "../support/traced_run.ts";

t.setTimeout(400_000);

/** That one file only declares the options of `network keys`, `join` and `run`. */
const isOfExchange = (file: string): boolean => file.startsWith("exchange/") && file !== "exchange/cli/operators/commands.ts";

t.test("NM2: init, network init and testnet up load no module of the exchange unless one is named", async (t) => {
  const { path, write } = createFolder(t);
  const assets = [{ asset: 1, decimals: 0, issuer: "ab".repeat(32) }];
  const modules = [{ name: "namespaces", parameters: { deposit: "1" } }];
  const template = write("template.json", JSON.stringify({ parameters: { feeAsset: 1 }, assets, modules }));
  for (const words of [
    ["init", join(path, "project")],
    ["network", "init", join(path, "network"), "--hosts", "127.0.0.1", "--template", template],
    ["testnet", "up", "--help"],
  ]) {
    const { status, stderr, files } = runTraced(t, "scripts/sealstone.ts", words);
    t.strictSame({ status, loaded: files.filter(isOfExchange) }, { status: 0, loaded: [] }, words[0], { stderr });
  }
  const { files } = runTraced(t, "scripts/sealstone.ts", ["testnet", "up", "--workload=markets", "--help"]);
  t.ok(files.includes("exchange/modules/markets/sim/testnet/index.ts"));
});
