/** Markets of a testnet with its own traders. Beside them run the bot and the commands of release 0.2.0, which count in ticks and lots, and a
 *  venue and traders that use symbols and decimals. */

import { execFile, spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import t, { type Test } from "tap";
import { accountFromSeed, cancelAllOrders, createRpc, createTrader, serve, setAgent } from "../../../../client/index.ts";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../../../command/runtimes.ts";
import { hasNoBrowser } from "../../../../test/testnet/example_page.ts";
import { fromHex } from "../../../../types/bytes.ts";
import { perform } from "../../margin/panel/signing.ts";
import { checkTrading } from "./market_page_journey.ts";
import { checkVenue } from "./venue_journey.ts";

t.setTimeout(240_000);

const BOT = readFileSync(new URL("tick_bot.txt", import.meta.url), "utf8");
const CLIENT = pathToFileURL(join(PROJECT_ROOT, "client", "index.ts")).href;

interface Told {
  readonly type: string;
  readonly rpc?: string;
  readonly address?: string;
}

/** What the script prints, wherever it lies. Rejects where it fails. */
function run(script: string, words: readonly string[], own: NodeJS.ProcessEnv): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = { cwd: PROJECT_ROOT, env: { ...process.env, ...own }, timeout: 60_000 };
    const [first = "", ...rest] = scriptArgs(OWN_RUNTIME, script, words);
    const args = OWN_RUNTIME === "deno" ? [first, "--config", join(PROJECT_ROOT, "deno.json"), ...rest] : [first, ...rest];
    execFile(process.execPath, args, options, (error, stdout, stderr) => {
      if (error === null) resolve(stdout);
      else reject(new Error(`${script} ${words.join(" ")}: ${stdout}${stderr}`));
    });
  });
}

t.test("testnet: --markets, traders trade, a bot as well, and no money is missing", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "sealstone-trading-"));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  const data = join(folder, "venue");
  const options = ["--json", "--validators", "1", "--workload", "markets:count=1,makers=1,takers=1", "--data", data];
  const { command, args, env } = commandLineOf(OWN_RUNTIME, "scripts/testnet.ts", options);
  const testnet = spawn(command, args, { cwd: PROJECT_ROOT, env: { ...process.env, ...env }, stdio: ["ignore", "pipe", "ignore"] });
  t.teardown(() => testnet.kill("SIGKILL"));
  const reported: Told[] = [];
  createInterface({ input: testnet.stdout }).on("line", (line) => reported.push(JSON.parse(line) as Told));
  const ended = new Promise((resolve) => testnet.on("close", resolve));

  const urlOf = () => reported.find(({ type }) => type === "ready")?.rpc;
  const isTrading = async (): Promise<boolean> => {
    const book = await createRpc({ baseUrl: urlOf() ?? "http://127.0.0.1:0", deadlineMs: 5_000 }).book({ market: 1 });
    return book.ok && book.value.bids.length > 0;
  };
  while (urlOf() === undefined || !(await isTrading())) await pause(200);

  const { accounts, issuer } = JSON.parse(readFileSync(join(data, "accounts.json"), "utf8")) as {
    readonly accounts: readonly { readonly seed: string }[];
    readonly issuer: { readonly seed: string };
  };
  const own = { SEALSTONE_NODE: urlOf(), SEALSTONE_SEED: accounts[0]?.seed };

  const bot = join(folder, "bot.mjs");
  writeFileSync(bot, BOT.replace('"sealstone"', JSON.stringify(CLIENT)));
  t.match(await run(bot, [], own), /^height \d+: ok, ok\nheight \d+: ok\nheight \d+: ok\nbought \d+ at \d+\nproven\n$/);

  await t.test("the trade page: a first deposit that fails", (t) => checkFirstDeposit(t, urlOf() ?? "", accounts[4]?.seed ?? ""));

  const seeds = { venue: issuer.seed, maker: accounts[5]?.seed ?? "", taker: accounts[6]?.seed ?? "", agent: accounts[7]?.seed ?? "" };
  await t.test("use(markets): a venue opens a market, and others trade on it", (t) => checkVenue(t, urlOf() ?? "", seeds));

  // What the commands print is the same on both, and each takes a second to start.
  if (OWN_RUNTIME === "node") await checkCommands(t, own);
  if (OWN_RUNTIME === "node") await checkAgent(t, { url: urlOf() ?? "", seeds: accounts.map(({ seed }) => seed) });
  const address = reported.find(({ type }) => type === "dashboard")?.address ?? "";
  await t.test("the dashboard: a sealed order, its trade and the proof of it", { skip: OWN_RUNTIME === "deno" || hasNoBrowser }, (t) =>
    checkTrading(t, { address, seed: own.SEALSTONE_SEED ?? "" }),
  );

  // Not by its handle: Deno would give the signal as its end, whatever it does.
  process.kill(testnet.pid ?? 0, "SIGINT");
  t.equal(await ended, 0);
  t.match(reported.at(-1), {
    type: "summary",
    ok: true,
    markets: {
      conserved: true,
      fills: Number,
      orders: Number,
      quotesPerSecond: /^[1-9]/,
      medianMs: { quote: Number },
    },
  });
});

/** By the code that the page runs, for an account that has never traded. */
async function checkFirstDeposit(t: Test, baseUrl: string, seed: string): Promise<void> {
  const rpc = createRpc({ baseUrl, deadlineMs: 10_000 });
  const genesis = await rpc.genesis();
  const account = accountFromSeed(fromHex(seed));
  if (!genesis.ok || account === undefined) throw new Error("the node answers, and the seed is one");
  const node = { urls: [baseUrl], chainId: genesis.value.chainId, checkpoint: "genesis" };
  const deposit = (grains: number) =>
    perform({ key: { type: "seed", seed }, subaccount: 1, act: { type: "move", from: "main", to: "spot", asset: 1, grains } }, node);
  const subaccount = () => rpc.subaccount({ owner: account.id, number: 0 });
  t.match(await deposit(2 * 10 ** 15), { isDone: false, text: /^Your main account has less than that/ });
  t.match(await subaccount(), { ok: false, failure: { code: "notFound" } }, "no subaccount is paid for");
  t.match(await deposit(5), { isDone: true });
  t.match(await subaccount(), { ok: true }, "the next deposit opens it");
}

async function checkCommands(t: Test, own: NodeJS.ProcessEnv): Promise<void> {
  const expected: readonly (readonly [line: string, printed: RegExp])[] = [
    ["spot market list", /open\n {2}asset 1: a grain/],
    ["spot deposit --asset 1 --grains 500000000", /^ok at height/],
    ["spot book 1", /^ *bids +price +asks\n( *\d+ +\d+ *\n)+$/],
    ["spot book ETH/USD", /\d\.\d{3}/],
    ["spot book 1 --text", /\d\.\d{3}/],
    ["spot book ETH/USD --raw", /^ *bids +price +asks\n( *\d+ +\d+ *\n)+$/],
    ["spot place buy --market 1 --size 2000", /^ok at height \d+; order \d+ is filled, 2000 filled at \d+/],
    ["spot fills --prove", /bought 2000 at \d+ {2}proven\n/],
    ["spot place buy --market 1 --size 2000 --price 9500", /^ok at height \d+; order \d+ is open, 0 filled/],
    ["spot orders", /^asset +free +reserved\n[\s\S]* 1 +buy +2000 +9500\n$/],
    ["spot cancel", /^ok at height/],
    ["spot withdraw --asset 1 --grains 1000000", /^ok at height/],
  ];
  for (const [line, printed] of expected)
    t.match(await run(join(PROJECT_ROOT, "scripts", "sealstone.ts"), line.split(" "), own), printed, line);
  const tooMuch = run(
    join(PROJECT_ROOT, "scripts", "sealstone.ts"),
    ["spot", "withdraw", "--asset", "1", "--grains", "999999999999999"],
    own,
  );
  await t.rejects(tooMuch, { message: /freeTooLow at height \d+\nThe subaccount has less free than this needs\. Deposit/ });
  const stranger = { ...own, SEALSTONE_SEED: "11".repeat(32) };
  await t.rejects(run(join(PROJECT_ROOT, "scripts", "sealstone.ts"), ["spot", "cancel"], stranger), { message: /is not open in asset 1/ });
  const noAsset = ["spot", "deposit", "--subaccount", "5", "--asset", "99", "--grains", "1"];
  await t.rejects(
    run(join(PROJECT_ROOT, "scripts", "sealstone.ts"), noAsset, own),
    { message: /linkedOperationFailed, assetNotAdmitted/ },
    "no subaccount is paid for",
  );
}

/** X10: the second account trades for the first one, which has money in its subaccount. */
async function checkAgent(t: Test, { url, seeds }: { readonly url: string; readonly seeds: readonly string[] }): Promise<void> {
  const rpc = createRpc({ baseUrl: url, deadlineMs: 30_000 });
  const [owner, agent] = seeds.slice(0, 2).map((seed) => accountFromSeed(fromHex(seed)));
  const chain = await rpc.genesis();
  if (!chain.ok || owner === undefined || agent === undefined) throw new Error("a testnet answers, and has accounts");
  const { chainId } = chain.value;
  await createTrader({ rpc, chainId, account: agent }).send([serve({ owner: owner.id })]);
  await createTrader({ rpc, chainId, account: owner }).send([setAgent({ key: agent.id, rights: "trade" })]);
  const sealstone = (line: string, script = "scripts/sealstone.ts") =>
    run(join(PROJECT_ROOT, script), line.split(" "), { SEALSTONE_NODE: url, SEALSTONE_SEED: seeds[1] });
  const onTerminal = (line: string) => sealstone(line, "exchange/modules/markets/test/on_terminal.ts");
  t.match(
    await onTerminal("spot place buy --market 1 --size 2000 --price 9000 --mode postOnly --id 77"),
    /; order 77 is open: 2.000 ETH rests/,
  );
  t.match(await sealstone("spot orders"), /77 +1 +buy +2000 +9000\n$/);
  t.match(await onTerminal("spot orders"), /77 +ETH\/USD +buy +2.000 +9.000 +20[\d-]+T[\d:]+Z\n$/);
  await createTrader({ rpc, chainId, account: agent }).send([cancelAllOrders({})]);
}
