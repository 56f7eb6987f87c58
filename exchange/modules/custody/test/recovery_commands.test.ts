/** The manual's recovery in version 3 by its commands, on one real validator and anvil. The tests share the chain, and run in order. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { custody, custodyWallet } from "../../../../client/index.ts";
import { MODULES } from "../../../../modules/index.ts";
import { blocksOf } from "../../../../scripts/docs/blocks.ts";
import { addToJson, jsonOf, startLocal, until } from "../../../../test/support/local_nodes.ts";
import { createNativeClient } from "../../../../test/support/native_client.ts";
import { runSealstone } from "../../../../test/support/run_sealstone.ts";
import { initNetwork } from "../../../test/cli/init_network.ts";
import { createWitness, findTransfers } from "../commands/entry.ts";
import { payCall } from "../commands/evm/calls.ts";
import { noticesOf } from "../panel/transfers/notices.ts";
import { tasks } from "../panel/transfers/tasks.ts";
import { idOf } from "../sim/chain.ts";
import { deploy, openAnvil, skip, USD } from "./evm_fixture.ts";

t.setTimeout(600_000);

const LOOT = `0x${"c1".repeat(20)}`;
const DAY_MS = 86_400_000;
const PAGE_LINES = blocksOf("exchange/docs/venue/custody-recovery.md").flatMap(({ text }) => text.split("\n"));

async function openVenue(t) {
  const anvil = await openAnvil(t);
  const side = await deploy(anvil, { witnessCount: 1 });
  const section = `{ evmChainId: 31337, contract: "${side.contract}", witnesses: ["${side.witnesses[0].address}"], dailyLimit: 1000 }`;
  const folder = t.testdir({
    "venue.yaml": `validators: 1\nchain: { heartbeat: 200ms }\ncustody: ${section}\n`,
    ann: "a1".repeat(32),
    debtor: "b2".repeat(32),
    venue: "c3".repeat(32),
    wallet: anvil.wallets[0].privateKey,
  });
  const pathOf = (name: string) => join(folder, name);
  const { directory, chainId } = await initNetwork(pathOf("net"), { venue: pathOf("venue.yaml") });
  const [config, passphrase] = ["config.json", "passphrase"].map((file) => join(directory, "127.0.0.1", "v0", file));
  addToJson(config, { listen: ["/ip4/127.0.0.1/tcp/0"], announce: [], rpc: { port: 0 } });
  const start = () => startLocal(t, config, { modules: MODULES, passphrase: readFileSync(passphrase, "utf8").trim() });
  let node = await start();
  const seedOf = (name: string) => pathOf(name === "witness" ? "net/witness-1/account.seed" : name);
  const as = (name: string) =>
    createNativeClient({ url: node.rpcUrl, chainId, account: readFileSync(seedOf(name), "utf8").trim(), deadlineMs: 120_000 }).use(custody);
  const run = (...words: string[]) => runSealstone(...words, "--node", node.rpcUrl, "--json");
  const by = (name: string, ...words: string[]) => run(...words, "--seed-file", seedOf(name));
  return {
    ...side,
    as,
    by,
    pathOf,
    config,
    site: () => ({ urls: [node.rpcUrl], chainId }),
    deposits: (...words: string[]) => by("ann", "custody", "deposit", ...words, "--evm-key-file", pathOf("wallet"), "--evm-url", anvil.url),
    /** Runs the page's command that begins with this word, with `values` in place of its examples. */
    runOfPage(command: string, values = {}) {
      const words = PAGE_LINES.find((each) => each.split(" ")[3] === command).split(" ");
      const given = { "guardian.seed": seedOf("witness"), "venue.seed": seedOf("venue"), ...values };
      return run(...words.slice(2).map((word) => given[word] ?? word), ...(command === "status" ? ["--evm-url", anvil.url] : []));
    },
    async report() {
      await side.finalize();
      const { account, custody } = as("witness");
      const witness = createWitness({ evm: side.evm, custody, account, signer: side.witnesses[0], log: () => undefined });
      await witness.tasks.report(new AbortController().signal);
    },
    async plan(change) {
      const [plan, signed] = ["plan", "signed"].map((name) => pathOf(`${name}.json`));
      await run("upgrade", "plan", "custody", "--height", "+1000", "--out", plan);
      const drafted = JSON.parse(readFileSync(plan, "utf8"));
      Object.assign(drafted.modules[0].parameters, change);
      writeFileSync(plan, JSON.stringify({ ...drafted, height: (await jsonOf(node, "status")).executedHeight + 40 }));
      await runSealstone("upgrade", "sign", plan, "--config", config, "--passphrase-file", passphrase, "--out", signed);
      await by("ann", "upgrade", "submit", signed);
    },
    async whileStopped(work) {
      await node.stop();
      await work();
      node = await start();
      await until("it runs again", async () => (await jsonOf(node, "status")).executedHeight > 0);
    },
  };
}

t.test("a recovery in version 3", { skip }, async (t) => {
  const venue = await openVenue(t);
  const { as, by, runOfPage, report, reader, evm, customer: from } = venue;
  const status = () => as("ann").custody.status();
  const find = async (what: string) => (await findTransfers(what, { client: as("ann"), evm })).transfers[0];
  const shown = () => tasks.transfers({ account: as("ann").account }, venue.site());
  await venue.deposit(as("ann").account, 3_000n * USD);
  await venue.deposit(as("venue").account, 3_000n * USD);
  await report();
  const terms = await as("ann").custody.terms();
  const deposit = (more = {}) => custodyWallet(evm, terms).deposit({ from, account: as("ann").account, amount: 5n * USD, ...more });

  await t.test("CU124: a deposit that is under way during a theft is withheld, and its sender and the venue see that", async (t) => {
    for (const amount of [1_000n * USD, 200n * USD]) {
      const id = idOf(`forged ${amount}`);
      await venue.request({ ...(await reader.summary()), id, to: LOOT, amount });
      await venue.advance(DAY_MS);
      await venue.send(venue.relayer, payCall(id));
    }
    const waiting = venue.deposits("500", "--wait");
    await until("it is mined", async () => (await reader.summary()).count === 5);
    await report();
    t.match(await waiting, { code: 129, json: { entry: 5, withheld: "200000000" }, stderr: /200 USD of it is withheld.*entry 5/ });
    t.equal((await as("ann").balance()).units / USD, 3_299n);
    t.match(await find(from), { id: "5", stage: "withheld", waitsFor: "venue", detail: /^200 USD of it.*reimburse/ });
    const transfers = structuredClone(await shown());
    t.match(transfers.deposits, [{ stage: "withheld", withheld: { text: "200 USD" } }, { stage: "credited" }]);
    t.match(noticesOf({ transfers }), [/has a deficit/, /^200 USD of your deposit.*entry 5/]);
    const listed = { entry: 5, account: as("ann").account, from, amount: { text: "200 USD" } };
    t.match((await runOfPage("status")).json, { withheld: [listed], chain: { deficit: { text: "1000 USD" } } });
  });

  await t.test("CU123: during a deficit nobody deposits unawares, also with terms from before it, and nobody withdraws", async (t) => {
    await t.rejects(deposit(), { name: "EvmError", code: "deficit" });
    t.match(await venue.deposits("5"), { code: 1, stderr: /has a deficit/ });
    t.equal((await reader.summary()).count, 5);
    t.match(await by("ann", "custody", "withdraw", "5", "--to", from), { code: 1, stderr: /inDeficit.*covered the deficit/s });
    t.match(await venue.deposits("5", "--accept-deficit"), { code: 0, json: { entry: 6 } });
    t.match(await find(from), { id: "6", detail: /may be withheld/ });
    await report();
  });

  await t.test("CU124: after the cover deposits work again, and the venue reimburses once", async (t) => {
    t.match(await runOfPage("cover", { 600: "1000" }), { code: 0, json: { deficit: { text: "0 USD" } } });
    t.match(await runOfPage("reimburse", { 4711: "5" }), { code: 0, json: { account: as("ann").account, amount: { text: "200 USD" } } });
    await t.rejects(as("venue").custody.reimburse(5), { reason: "nothingWithheld" });
    await t.rejects(as("venue").custody.reimburse(-1), { reason: "badInput" });
    const transfers = await shown();
    t.same([transfers.deposits.map(({ stage }) => stage), noticesOf({ transfers })], [["credited", "reimbursed", "credited"], []]);
    t.equal((await as("ann").balance()).units / USD, 3_504n);
    t.match(await deposit(), { entry: 7 });
    await report();
  });

  await t.test("CU110: `find` tells a withdrawal that waits for the daily limit from one that waits for witnesses", async (t) => {
    await venue.advance(DAY_MS);
    const ids = [];
    for (const amount of ["600", "600"]) ids.push((await as("ann").custody.withdraw({ to: from, amount }, { sealed: false })).id);
    t.same([(await find(ids[0])).stage, (await find(ids[1])).stage], ["signing", "limited"]);
  });

  await t.test("CU123, CU125: stop, plan, repay, cover and reopen, beside the commands of version 2", async (t) => {
    const { count, logHash } = await status();
    const entries = [{ kind: "deposit", subject: as("debtor").account, amount: 700n * USD, address: LOOT }];
    await as("witness").custody.report({ count, logHash, entries });
    await as("debtor").pay({ to: as("ann").account, amount: "600" }, { sealed: false });
    await as("ann").custody.withdraw({ to: from, amount: "50" }, { sealed: false });
    t.match(await runOfPage("stop"), { json: { stoppedBy: [as("witness").account] } });
    await venue.plan({ repair: 1, repairCount: count, repairHash: logHash });
    await until("the repair has begun", async () => (await status()).isUnderRepair);
    t.match(await runOfPage("reopen"), { code: 129, json: { isUnderRepair: true, deficit: { text: "700 USD" } } });

    const list = venue.pathOf("list.json");
    await venue.whileStopped(async () => {
      const drafted = await runSealstone("custody", "repair", "draft", "--config", venue.config, "--out", list, "--json");
      t.match(drafted, { code: 0, json: { deficit: "700", loss: "700", charges: { length: 0 } }, stderr: /takes no money back/ });
      await t.rejects(deposit(), { code: "unanswered", message: /could not be asked/ });
    });
    t.match(await by("witness", "custody", "repair", "approve", list), { code: 0, json: { outcome: "known" } });
    const apply = () => by("venue", "custody", "repair", "apply", list);
    t.match(await apply(), { code: 0, json: { isUnderRepair: true }, stderr: /takes no money back/ });
    const charge = { action: "charge", fund: 0, account: as("ann").account, amount: 1n, id: logHash, slots: new Uint8Array(0) };
    const charging = { chainId: venue.site().chainId, progress: 0, deficitMax: 0n, unbacked: 0n, openings: [], steps: [charge] };
    await t.rejects(as("venue").custody.applyRepair(charging), { reason: "noLists" });

    const { owed } = (await by("debtor", "custody", "repay")).json;
    t.match(owed.text, /^600\./);
    await runOfPage("cover", { 600: owed.text });
    t.match(await apply(), { code: 0, json: { isUnderRepair: false } });
    t.match(await runOfPage("reopen"), { code: 0 });
    t.hasStrict(await status(), { heldCount: 0, openCount: 3, liabilities: { units: (await reader.summary()).balance } });
  });
});
