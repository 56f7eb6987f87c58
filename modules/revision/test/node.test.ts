/** A running validator takes the next revision by the commands of the manual. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pino } from "pino";
import t from "tap";
import { describeStatus } from "../../../cli/status_text.ts";
import { loadBlsBackend } from "../../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../../node/machine/sealing_backend.ts";
import { createFolder } from "../../../test/applications/folder.ts";
import { jsonOf, startLocal, until } from "../../../test/support/local_nodes.ts";
import { runSealstone } from "../../../test/support/run_sealstone.ts";
import { writeNetworkFiles } from "../../../testnet/network/network_files.ts";
import { parametersFor, TESTNET_PASSPHRASE } from "../../../testnet/network/parameters.ts";
import { toHex } from "../../../types/bytes.ts";

t.setTimeout(240_000);

/** The plan must be executed below its height. A block takes at least 50 ms. */
const LEAD_HEIGHTS = 100;

t.test("RV1, RV2: upgrade plan revision raises a running chain, whose node warns of the revision that it has", async (t) => {
  const directory = join(createFolder(t).write("passphrase", TESTNET_PASSPHRASE), "..");
  const file = (name) => join(directory, name);
  const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
  const parameters = { ...parametersFor("ledger", 0), heartbeatMs: 50 };
  const network = { validators: 1, builders: 0, accounts: 1, takesBids: false, application: "ledger", revision: 0 };
  const { validators, accounts } = await writeNetworkFiles({ directory, ...network, parameters, bls, sealing });
  writeFileSync(file("payer.seed"), toHex(accounts[0].seed));
  const warnings = [];
  const log = pino({ level: "warn" }, { write: (line) => /has revision/.test(line) && warnings.push(JSON.parse(line).msg) });
  const start = () => startLocal(t, validators[0].configPath, { log });
  let node = await start();
  const upgrade = (...words) => runSealstone("upgrade", ...words, ...(words[0] === "sign" ? [] : ["--node", node.rpcUrl]));
  const status = () => jsonOf(node, "status");
  t.match(warnings, [/this chain has revision 0 of the rules/]);
  t.match(describeStatus(await status()), /^Revision +0, the latest is \d$/m);

  const { json: plan } = await upgrade("plan", "revision", "--height", `+${LEAD_HEIGHTS}`, "--out", file("plan.json"));
  t.strictSame(plan.toFillIn, []);
  const key = ["--config", validators[0].configPath, "--passphrase-file", file("passphrase")];
  t.match(await upgrade("sign", file("plan.json"), ...key, "--out", file("v0.sig.json")), { code: 0 });
  t.match(await upgrade("submit", file("v0.sig.json"), "--seed-file", file("payer.seed")), { code: 0 });
  await until("the plan's height is executed", async () => (await status()).executedHeight > plan.height + 10);
  t.equal((await status()).revision, 1);

  await node.stop();
  node = await start();
  t.equal((await status()).revision, 1);
  t.strictSame(
    warnings.map((line) => /has revision (\d)/.exec(line)[1]),
    ["0", "1"],
  );
});
