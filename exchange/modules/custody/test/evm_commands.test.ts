/** The commands of custody on a real testnet, whose venue file has a section for it. The manual's page runs `deposit` and `withdraw`. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { accountFromSeed, createClient, generateSeed, markets } from "../../../../client/index.ts";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../../../command/runtimes.ts";
import { MODULES } from "../../../../modules/index.ts";
import { startTestnet } from "../../../../scripts/entries/testnet.ts";
import { addToJson, startLocal } from "../../../../test/support/local_nodes.ts";
import { createNativeClient } from "../../../../test/support/native_client.ts";
import { runSealstone } from "../../../../test/support/run_sealstone.ts";
import { until } from "../../../../testnet/scenarios/process_scenarios/until.ts";
import { initNetwork } from "../../../test/cli/init_network.ts";
import { ask, readContract } from "../client/contract.ts";
import { custody } from "../client/index.ts";
import { custodyWallet, untilMined } from "../client/wallet.ts";
import { deploymentHashOf } from "../commands/deploy_files.ts";
import { ownerCalls } from "../commands/evm/calls.ts";
import { requireOwnCode } from "../commands/evm/deploy.ts";
import { evmProvider } from "../commands/evm/provider.ts";
import { deploy, keyOf, openAnvil, skip, TERMS, USD } from "./evm_fixture.ts";

const [A, B] = ["a1", "b2"].map((byte) => `0x${byte.repeat(20)}`);
const VENUE = `name: exchange
assets: { USD: { decimals: 6 }, ETH: { decimals: 18 } }
spot: { markets: { ETH/USD: { tick: 0.01, lot: 0.001, mockPrice: 3000 } } }
custody: { evmChainId: 1, contract: "${A}", witnesses: ["${B}"], dailyLimit: 5000 USD, withdrawalFee: 2 USD }
`;

/** `logOf` throws once the program has ended. */
function startProgram(t, words: readonly string[]) {
  const line = commandLineOf(OWN_RUNTIME, "scripts/sealstone.ts", words);
  const child = spawn(line.command, line.args, {
    cwd: PROJECT_ROOT,
    env: { ...process.env, ...line.env },
    stdio: ["ignore", "ignore", "pipe"],
  });
  t.teardown(() => void child.kill("SIGKILL"));
  let log = "";
  child.stderr.on("data", (chunk) => (log += chunk));
  function logOf(): string {
    if (child.exitCode !== null) throw new Error(log);
    return log;
  }
  return { child, logOf };
}

t.test(
  "CU3, CU7, CU9: the witness and the relayer of `network init`, as processes, carry a deposit and a withdrawal",
  { skip },
  async (t) => {
    const anvil = await openAnvil(t);
    const side = await deploy(anvil, { witnessCount: 1 });
    const section = `{ evmChainId: ${side.deployment.evmChainId}, contract: "${side.contract}", witnesses: ["${side.witnesses[0].address}"], dailyLimit: 1000 }`;
    const folder = t.testdir({ "venue.yaml": `validators: 1\nchain: { heartbeat: 200ms }\ncustody: ${section}\n` });
    const { directory, chainId, venue } = await initNetwork(join(folder, "net"), { venue: join(folder, "venue.yaml") });
    const own = (file: string) => join(directory, "127.0.0.1", "v0", file);
    addToJson(own("config.json"), { listen: ["/ip4/127.0.0.1/tcp/0"], announce: [], rpc: { port: 0 } });
    const passphrase = readFileSync(own("passphrase"), "utf8").trim();
    const { rpcUrl: url } = await startLocal(t, own("config.json"), { modules: MODULES, passphrase });
    const programs = Object.entries({ "witness-1": keyOf(1), "relayer-1": anvil.wallets[4].privateKey }).map(([name, key]) => {
      writeFileSync(join(directory, name, "evm.key"), key);
      writeFileSync(join(directory, name, "evm.url"), anvil.url);
      const { arguments: given, isKeyless } = venue.programs.find(({ account }) => account === name);
      const words = [...given, ...(isKeyless ? [] : ["--seed-file", `${name}/account.seed`])];
      const placed = words
        .with(words.indexOf("--metrics") + 1, "0")
        .map((word) => (word.startsWith(`${name}/`) ? join(directory, word) : word));
      return startProgram(t, [...placed, "--node", url, "--interval", "300ms"]);
    });
    const logged = (text: string) => until(text, async () => programs.some(({ logOf }) => logOf().includes(text)));
    const client = createNativeClient({ url, chainId, account: generateSeed(), deadlineMs: 120_000 }).use(custody);
    await side.deposit(client.account, 100n * USD).then(side.finalize);
    await logged("reported the entries 1 to 1");
    await client.custody.withdraw({ to: B, amount: "40" });
    await logged("requested the withdrawal");
    await side.advance(TERMS.payDelayMs);
    await logged("paid the withdrawal").then(side.finalize);
    await logged("reported the entries 2 to 2");
    t.equal(await side.wallet.balanceOf(B), 40n * USD);
    t.match(await client.custody.status(), { count: 2, openCount: 0, supply: { text: "60 USD" } });
    writeFileSync(own("new.seed"), keyOf(9));
    writeFileSync(own("wallet.key"), anvil.wallets[0].privateKey);
    const keys = ["--seed-file", own("new.seed"), "--evm-key-file", own("wallet.key")];
    t.match(
      await runSealstone("custody", "deposit", "10", ...keys, "--evm-url", anvil.url, "--node", url, "--json"),
      { code: 0, stderr: /not set yet \(the account is not open\).*sealstone custody set-exit 0x/s },
      "CU18: a first deposit without --wait names the command that is still due",
    );

    writeFileSync(join(directory, "gas-payers.json"), JSON.stringify({ "watcher-1": A, "watcher-2": A, "relayer-1": B }));
    const roles = ["account", "roles", directory, "--evm-url-file", join(directory, "relayer-1", "evm.url"), "--node", url, "--json"];
    t.match(await runSealstone(...roles, "--top-up", "--only", "watcher", "--ether", "0.04", ...keys), { code: 0 });
    const listed = (await runSealstone(...roles)).json.roles.filter(({ asset }) => asset === "ETH");
    t.same(
      listed.map(({ balance, lacking }) => `${balance} ${lacking}`),
      ["0.04 0.06", "0.04 0", "0 0.1"],
      "each chosen address gets its ether once",
    );
  },
);

t.test("TN42: a venue with custody runs on anvil", { skip }, async (t) => {
  const folder = t.testdir({ "venue.yaml": VENUE });
  function write(name: string, content: string | Uint8Array): string {
    writeFileSync(join(folder, name), content);
    return join(folder, name);
  }
  const testnet = await startTestnet({ venue: join(folder, "venue.yaml"), validators: 1 });
  t.teardown(testnet.stop);
  const { evmUrl, contract, token, wallets, owner } = testnet.custody;
  const evm = evmProvider(evmUrl);
  const [key, node] = [write("wallet.key", wallets[0].privateKey), ["--node", testnet.url]];
  const run = (...words: string[]) => runSealstone("custody", ...words, "--json");
  const status = () => run("status", "--evm-url", evmUrl, ...node);
  const asOwner = async (to: string, data: string) =>
    untilMined(evm, await ask(evm, "eth_sendTransaction", { from: owner.address, to, data }));

  await t.test("CU5: genesis has no dollars, the file's terms hold, and a stranger deposits, trades and withdraws", async (t) => {
    const client = createClient({ url: testnet.url, account: accountFromSeed(generateSeed()) })
      .use(custody)
      .use(markets);
    t.same(
      (await client.chain()).genesis.balances.filter(({ asset }) => asset === 1),
      [],
    );
    const terms = await client.custody.terms();
    t.same([terms.withdrawalFee.text, terms.withdrawalMax.text], ["2 USD", "5000 USD"]);
    const wallet = custodyWallet(evm, terms);
    const { entry } = await wallet.deposit({ from: wallets[1].address, account: client.account, amount: 500n * USD });
    await until("the credit", async () => (await client.custody.status()).count >= entry);
    await client.markets.deposit({ amount: "100", asset: "USD" });
    t.match(await client.markets.buy({ market: "ETH/USD", size: "0.01", price: "3060" }), { filled: "0.01" });
    await client.custody.withdraw({ to: B, amount: "300" });
    await until("the payment", async () => (await wallet.balanceOf(B)) === 300n * USD);
    t.match(await status(), { code: 0, json: { booksAgree: true, settingsAgree: true } });
  });

  await t.test("CU37: a key's file may be in any encoding, and no error repeats a secret", async (t) => {
    const { address, privateKey } = wallets[0];
    const forms = [
      `${privateKey.slice(2).toUpperCase()}\r\n`,
      `\ufeff${privateKey}\n\n`,
      Buffer.from(`\ufeff${privateKey}\r\n`, "utf16le"),
    ];
    for (const form of forms) t.same((await run("address", "--evm-key-file", write("form.key", form))).json, { address });
    const mistakes = [
      [/takes the name of a file/, "address", "--evm-key-file", privateKey],
      [/form.key is empty/, "address", "--evm-key-file", write("form.key", "\n")],
      [/64 hex digits/, "address", "--evm-key-file", write("short.key", privateKey.slice(0, -1))],
      [/takes the name of a file/, "status", "--evm-url-file", `${evmUrl}/${privateKey}`, ...node],
      [/must be an EVM address/, "owner", "renew", privateKey],
    ];
    for (const [message, ...words] of mistakes) {
      const { code, stderr } = await run(...words);
      t.match({ code, stderr, isLeaked: stderr.includes(privateKey.slice(2, 30)) }, { code: 1, stderr: message, isLeaked: false });
    }
  });

  await t.test("CU12, CU40: deploy compiles the source, and the owner's calldata changes that contract", async (t) => {
    const roles = ["--token", token, "--owner", owner.address, "--witnesses", `${B}, ${A}`, "--watchers", A, "--daily-limit", "1000.5"];
    const input = join(folder, "input.json");
    const file = write("new.yaml", "validators: 2");
    const { json } = await run("deploy", ...roles, "--venue", file, "--input-out", input, "--evm-key-file", key, "--evm-url", evmUrl);
    await t.resolves(requireOwnCode(evm, { contract: json.contract, transaction: await deploymentHashOf(file) }));
    t.match(await run("status", "--evm-url", evmUrl, ...node, "--deployment", file), {
      stderr: /does not show that this transaction has created/,
    });
    const transaction = await ask(evm, "eth_sendTransaction", { from: owner.address, data: "0x60016000f3" });
    const { contractAddress } = await untilMined(evm, transaction);
    await t.rejects(requireOwnCode(evm, { contract: contractAddress, transaction }), /not created from the source of this release/);
    const reader = readContract(evm, json);
    t.hasStrict(await reader.summary(), {
      dailyLimit: 1_000_500_000n,
      depositMin: 5n * USD,
      payDelayMs: 1_200_000,
      changeDelayMs: 172_800_000,
    });
    t.equal(JSON.parse(readFileSync(input, "utf8")).language, "Solidity");
    await asOwner(
      json.contract,
      (await run("owner", "propose", "--contract", json.contract, "--deposit-min", "7", "--evm-url", evmUrl)).json.data,
    );
    const proposed = { dailyLimit: 1_000_500_000n, depositMin: 7n * USD, witnesses: [A, B] };
    t.same(await reader.roles(), { witnesses: [A, B], watchers: [A], proposed });
    for (const name of ["pause", "resume", "enact", "cancel"]) t.equal((await run("owner", name)).json.data, ownerCalls[name]());
  });

  await t.test("CU11: status and the programs' metrics show a pause, and SIGTERM ends them", async (t) => {
    await asOwner(contract, ownerCalls.pause());
    t.match(await status(), { code: 128, json: { problems: ["The contract is paused."] } });
    const seed = write("witness.seed", Buffer.from(testnet.accounts[3].seed).toString("hex"));
    const common = ["--chain", testnet.chainId, "--evm-key-file", key, "--evm-url-file", write("evm.url", `${evmUrl}/?key=s3cretKey\r\n`)];
    const programs = [
      [
        ["watch", "--contract", contract, "--evm-chain-id", "31337"],
        ["paused 1", "books_agree 1", "may_pause 0"],
      ],
      [
        ["witness", "--seed-file", seed],
        ['task_failing{task="sign"} 1', 'task_failing{task="report"} 0'],
      ],
    ];
    for (const [words, expected] of programs) {
      const { child, logOf } = startProgram(t, ["custody", ...words, ...common, ...node, "--metrics", "0"]);
      let text = "";
      await until(`the metrics of ${words[0]}`, async () => {
        const [, port] = /metrics on port (\d+)/.exec(logOf()) ?? [];
        if (port !== undefined) text = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
        return expected.every((each) => text.includes(`sealstone_custody_${each}`));
      });
      const log = logOf();
      // After `child.kill`, Deno reports the signal and no exit code.
      process.kill(child.pid, "SIGTERM");
      t.same([(await once(child, "close"))[0], `${log}${text}`.includes("s3cret")], [0, false], log);
    }
  });

  await t.test("CU13: the draft of a repair has the chain's present parameters", async (t) => {
    const plan = join(folder, "plan.json");
    t.match(await runSealstone("upgrade", "plan", "custody", "--height", "+1000", "--out", plan, "--json", ...node), { code: 0 });
    t.match(JSON.stringify(JSON.parse(readFileSync(plan, "utf8"))).toLowerCase(), contract.slice(2).toLowerCase());
  });
});
