/** The manual's steps by which a running venue of release 0.5.0 gets independent witnesses and version 3, on a real node and anvil. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { generateSeed } from "../../../../client/index.ts";
import { MODULES } from "../../../../modules/index.ts";
import { blocksOf } from "../../../../scripts/docs/blocks.ts";
import { addToJson, startLocal, until } from "../../../../test/support/local_nodes.ts";
import { createNativeClient } from "../../../../test/support/native_client.ts";
import { runSealstone } from "../../../../test/support/run_sealstone.ts";
import { initNetwork } from "../../../test/cli/init_network.ts";
import { custody } from "../client/index.ts";
import { createRelayer, createWitness, evmSigner } from "../commands/entry.ts";
import { deploy, openAnvil, skip, TERMS, USD } from "./evm_fixture.ts";

t.setTimeout(600_000);

const TO = `0x${"c1".repeat(20)}`;
const { signal } = new AbortController();
const LINES = blocksOf("exchange/docs/venue/custody.md").flatMap(({ language, text }) => (language === "sh" ? text.split("\n") : []));

t.test("CU112: a running venue adds an independent witness and raises custody, and pays a withdrawal from before", { skip }, async (t) => {
  const anvil = await openAnvil(t);
  const side = await deploy(anvil, { witnessCount: 1 });
  const [hosted] = side.witnesses;
  const first = `validators: 1\nchain: { heartbeat: 100ms, sealing: false }
custody:\n  evmChainId: 31337\n  contract: "${side.contract}"\n  witnesses: ["${hosted.address}"]\n  dailyLimit: 1000\n`;
  const folder = t.testdir({ "venue.yaml": first });
  const at = (...path: string[]) => join(folder, ...path);
  const read = (...path: string[]) => readFileSync(at(...path), "utf8").trim();
  const { chainId, venue } = await initNetwork(at("net"), { venue: at("venue.yaml"), revision: "2" });
  const config = at("net/127.0.0.1/v0/config.json");
  addToJson(config, { listen: ["/ip4/127.0.0.1/tcp/0"], announce: [], rpc: { port: 0 } });
  const { rpcUrl: url } = await startLocal(t, config, { modules: MODULES, passphrase: read("net/127.0.0.1/v0/passphrase") });
  const clientOf = (account) => createNativeClient({ url, chainId, account, deadlineMs: 120_000 }).use(custody);
  const [ann, common] = [clientOf(generateSeed()), { evm: side.evm, log: () => undefined }];
  function witnessOf(seed: string, signer) {
    const client = clientOf(seed);
    return createWitness({ ...common, custody: client.custody, account: client.account, signer }).tasks;
  }
  const old = witnessOf(read("net/witness-1/account.seed"), hosted);
  const relay = () =>
    createRelayer({ ...common, custody: ann.custody, signer: evmSigner(anvil.wallets[4].privateKey) }).tasks.relay(signal);
  for (const account of [ann.account, venue.accounts.find(({ name }) => name === "venue").id]) await side.deposit(account, 100n * USD);
  await side.finalize().then(() => old.report(signal));
  await ann.custody.withdraw({ to: TO, amount: "40" });
  await old.sign(signal).then(relay);

  Object.assign(process.env, {
    SEALSTONE_NODE: url,
    SEALSTONE_EVM_URL: anvil.url,
    SEALSTONE_PASSPHRASE: read("net/127.0.0.1/v0/passphrase"),
  });
  async function run(...words: string[]) {
    const { code, json, stderr } = await runSealstone(...words, "--json");
    if (code !== 0) throw new Error(`${words.join(" ")}: ${stderr}`);
    return json;
  }
  /** Runs the page's line that has this text, with its files in the folder. */
  function step(text: string, values = {}) {
    const [, , ...words] = LINES.find((line) => line.includes(text)).split(" ");
    const all = { "+10000": "+100", "witness-keys": at("witness-keys"), ...values };
    return run(...words.map((word) => all[word] ?? (/\.(json|yaml)$/.test(word) ? at(word) : word)));
  }
  async function enact(plan: string, isApplied): Promise<void> {
    await run("upgrade", "sign", at(plan), "--config", config, "--out", at(`signed-${plan}`));
    await run("upgrade", "submit", at(`signed-${plan}`), "--seed-file", at("net/accounts/venue.seed"));
    await until("the plan is applied", async () => isApplied(await ann.custody.status()));
  }

  const [{ account, evmAddress }] = (await step("--roles independent-witness-1")).roles;
  const added = `  independentWitnesses: ["${evmAddress}"]\n  watcherHosts: [w.example]\naccounts: { independent-witness-1: { id: "${account}" } }`;
  writeFileSync(at("venue.yaml"), first + added);
  await step("upgrade plan --venue");
  await enact("witnesses.json", ({ witnesses }) => witnesses.length === 2);
  t.hasStrict(await ann.custody.status(), { version: 2, quorum: 2 });
  const proposal = await step("owner propose", { CONTRACT: side.contract, "A,B,C,D,E,F": `${hosted.address},${evmAddress}` });
  t.equal(await side.send(side.owner, proposal.data), "ok");
  await side.advance(TERMS.changeDelayMs);
  t.equal(await side.send(side.owner, (await step("owner enact")).data), "ok");
  await step("upgrade plan custody --latest");
  await enact("version-3.json", ({ version }) => version === 3);

  await side.deposit(ann.account, 10n * USD).then(side.finalize);
  await old.report(signal);
  await old.sign(signal).then(relay);
  const progress = async () => [(await ann.custody.status()).count, (await side.reader.summary()).pendingCount];
  t.same(await progress(), [2, 0], "the validator's host alone neither credits nor pays");
  const independent = witnessOf(
    read("witness-keys/independent-witness-1.seed"),
    evmSigner(read("witness-keys/independent-witness-1.evm.key")),
  );
  await independent.report(signal);
  await independent.sign(signal).then(relay);
  t.same(await progress(), [3, 1]);
  await side.advance(TERMS.payDelayMs).then(relay);
  t.equal(await side.wallet.balanceOf(TO), 40n * USD);
  t.hasStrict(await step("custody status"), { problems: [] });
});
