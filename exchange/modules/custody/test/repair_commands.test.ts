/** The manual's recovery in version 2 by its commands, on one real validator with one witness. The EVM side is the model of the contract. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { custody } from "../../../../client/index.ts";
import { MODULES } from "../../../../modules/index.ts";
import { blocksOf } from "../../../../scripts/docs/blocks.ts";
import { createFolder } from "../../../../test/applications/folder.ts";
import { addToJson, jsonOf, startLocal, until } from "../../../../test/support/local_nodes.ts";
import { createNativeClient } from "../../../../test/support/native_client.ts";
import { runSealstone } from "../../../../test/support/run_sealstone.ts";
import { initNetwork } from "../../../test/cli/init_network.ts";
import { ContractModel, voidSignatureOf } from "../sim/contract.ts";

t.setTimeout(600_000);

const DEPLOYMENT = { evmChainId: 1, contract: `0x${"c".repeat(40)}` };
const [ADDRESS, WALLET, TOKEN] = ["1", "2", "3"].map((digit) => `0x${digit.repeat(40)}`);

const folder = createFolder(t);
const section = `{ evmChainId: 1, contract: ${DEPLOYMENT.contract}, witnesses: [${ADDRESS}] }`;
const venue = folder.write("venue.yaml", `validators: 1\nchain: { heartbeat: 200ms }\ncustody: ${section}\nfees:\nmodules: { rent: {} }`);
const pathOf = (name) => join(venue, "..", name);
const { directory, chainId } = await initNetwork(pathOf("net"), { venue, revision: "2" });
const [config, passphrase] = ["config.json", "passphrase"].map((file) => join(directory, "127.0.0.1", "v0", file));
addToJson(config, { listen: ["/ip4/127.0.0.1/tcp/0"], announce: [], rpc: { port: 0 } });
const [ANN, THIEF, VENUE] = ["a1", "b2", "c3"].map((byte) => folder.write(`${byte}.seed`, byte.repeat(32)));
const WITNESS = join(directory, "witness-1", "account.seed");
const contract = new ContractModel(DEPLOYMENT, [ADDRESS], { version: 2 });

async function start() {
  const started = await startLocal(t, config, { modules: MODULES, passphrase: readFileSync(passphrase, "utf8").trim() });
  await until("a block is final", async () => (await jsonOf(started, "status")).executedHeight > 0);
  return started;
}

let node = await start();
const as = (seedFile) =>
  createNativeClient({ url: node.rpcUrl, chainId, account: readFileSync(seedFile, "utf8").trim(), deadlineMs: 120_000 }).use(custody);
const stageOf = async (seedFile) => (await as(seedFile).custody.withdrawals()).withdrawals[0].stage;
const by = (seedFile) => ["--seed-file", seedFile, "--node", node.rpcUrl];

async function run(...words) {
  const { code, json, stderr } = await runSealstone(...words, "--json");
  if (code !== 0) throw new Error(stderr || JSON.stringify(json));
  return json;
}

const PAGE_LINES = blocksOf("exchange/docs/venue/custody-version-2.md").flatMap(({ text }) => text.replaceAll("\\\n", " ").split("\n"));

/** Runs the page's command that begins with these words, with `values` in place of its examples. */
function runOfPage(command, values) {
  const line = PAGE_LINES.find((each) => each.startsWith(`npx sealstone custody ${command} `));
  const words = line.split("#")[0].trim().split(/ +/).slice(2);
  return run(...words.map((word) => values[word] ?? word), "--node", node.rpcUrl);
}

async function report(entries) {
  const { count, logHash } = await as(ANN).custody.status();
  await as(WITNESS).custody.report({ count, logHash, entries: entries ?? contract.log.slice(count) });
}

async function plan(change) {
  await run("upgrade", "plan", "custody", "--height", "+1000", "--node", node.rpcUrl, "--out", pathOf("plan.json"));
  const drafted = JSON.parse(readFileSync(pathOf("plan.json"), "utf8"));
  Object.assign(drafted.modules[0].parameters, change);
  writeFileSync(pathOf("plan.json"), JSON.stringify({ ...drafted, height: (await jsonOf(node, "status")).executedHeight + 40 }));
  await run("upgrade", "sign", pathOf("plan.json"), "--config", config, "--passphrase-file", passphrase, "--out", pathOf("signed.json"));
  await run("upgrade", "submit", pathOf("signed.json"), ...by(ANN));
}

t.test("CU21, CU23 to CU27: stop, plan, draft, approve, apply and cover", async (t) => {
  contract.deposit(as(ANN).account, 100_000_000n);
  await report();
  await report([{ kind: "deposit", subject: as(THIEF).account, amount: 5_000_000_000n, address: WALLET }]);
  for (const seedFile of [THIEF, ANN]) await as(seedFile).custody.withdraw({ to: WALLET, amount: "50" });
  await t.rejects(run("custody", "stop", ...by(ANN)), /Only the guardian/);
  t.same((await runOfPage("stop", { "guardian.seed": WITNESS })).stoppedBy, [as(WITNESS).account]);
  await t.rejects(report(contract.log), { reason: "creditsStopped" });
  const earlierVenue = (await as(ANN).custody.status()).feeAccount;
  await plan({
    repair: 1,
    repairCount: 1,
    repairHash: contract.hashes[1],
    feeAccount: as(VENUE).account,
    token: TOKEN,
    withdrawalFeeMax: "5 USD",
  });
  await until("the repair has begun", async () => (await as(ANN).custody.status()).isUnderRepair);
  t.equal(await stageOf(ANN), "held");
  contract.deposit(as(VENUE).account, 5_000_000n);
  await report();

  await node.stop();
  const list = pathOf("list.json");
  const draft = (...more) => run("custody", "repair", "draft", "--config", config, "--out", list, ...more);
  await t.rejects(draft("--prices", "ETH"), /takes pairs/);
  await t.rejects(draft("--prices", "usd = 1"), /has a price already/);
  const { deficit, loss, charges } = await draft("--spare", earlierVenue);
  t.same([deficit, Math.round(loss), charges.map(({ account }) => account)], ["5000", 1, [as(THIEF).account]]);
  writeFileSync(list, `\ufeff${readFileSync(list, "utf8")}`, "utf16le");

  node = await start();
  const apply = () => runOfPage("repair apply", { "list.json": list, "venue.seed": VENUE });
  await t.rejects(apply(), /quorum of witnesses approve/);
  await t.rejects(run("custody", "repair", "approve", config, ...by(WITNESS)), /is not a list/);
  for (const outcome of ["sent", "known"])
    t.match(await runOfPage("repair approve", { "list.json": list, "witness-1/account.seed": WITNESS }), { outcome });
  await t.rejects(run("custody", "repair", "apply", list, ...by(ANN)), /only the fee account/);
  t.match(await apply(), { isUnderRepair: true, deficit: { text: `${loss} USD` } });
  t.equal((await runOfPage("cover", { 600: loss, "venue.seed": ANN })).deficit.text, "0 USD");
  t.equal((await apply()).isUnderRepair, false);
  t.same([await stageOf(THIEF), await stageOf(ANN)], ["refunded", "signing"]);
  t.equal((await as(ANN).custody.status()).liabilities.units, contract.balance);
  await t.rejects(run("custody", "repay", ...by(ANN)), /owes nothing/);
  await t.rejects(run("custody", "reclaim", ...by(ANN)), /only the fee account/);
});

t.test("CU16, CU18, CU19: a customer cancels, names an exit, and limits its fee", async (t) => {
  const witness = as(WITNESS).custody;
  const ann = as(ANN).custody;
  const [{ id, round }] = await Array.fromAsync(ann.open());
  await run("custody", "cancel", id, ...by(ANN));
  t.equal(await stageOf(ANN), "voiding");
  for (const outcome of ["sent", "known"]) t.equal(await witness.signVoid({ id, round, signature: voidSignatureOf(ADDRESS, id) }), outcome);
  const [{ signatures }] = await Array.fromAsync(witness.voids());
  t.equal(contract.void(id, [Buffer.from(signatures[0].signature.slice(2), "hex")]), "ok");
  await report();
  t.same([await stageOf(ANN), await ann.logHashAt(3)], ["refunded", contract.hashes[3]]);

  t.same([await witness.quoteFee(3_000_000n), await witness.quoteFee(4_000_000n)], ["sent", "known"]);
  await run("custody", "set-exit", WALLET, ...by(ANN));
  t.same(await run("custody", "exit-address", ...by(ANN)), { address: WALLET });
  await t.rejects(ann.withdraw({ to: TOKEN, amount: "1" }), /address of the token/);
  await t.rejects(ann.withdraw({ to: WALLET, amount: "1", feeMax: "2.99" }), { reason: "feeAboveMax" });
  t.equal((await ann.withdraw({ to: WALLET, amount: "1" })).fee.text, "3 USD");
  await witness.stop();
  t.same((await run("custody", "resume", ...by(WITNESS))).stoppedBy, []);
});
