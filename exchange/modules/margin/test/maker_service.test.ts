/** `sealstone maker` and `account roles` as processes, on a real validator. The maker reaches it through a relay that the test can cut. */

import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { accountFromSeed, oracles } from "../../../../client/index.ts";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../../../command/runtimes.ts";
import { MODULES } from "../../../../modules/index.ts";
import { blocksOf } from "../../../../scripts/docs/blocks.ts";
import { fromHex } from "../../../../types/bytes.ts";
import { accountNamesText } from "../../../venue_file/account_names.ts";
import { parseVenue } from "../../../venue_file/read.ts";
import { readMakerFiles } from "../commands/maker/files.ts";
import { makerOf } from "../commands/maker/venue_section.ts";
import { idOf } from "../sim/fixture.ts";
import { FAST, serveVenue, until } from "./served_venue.ts";

t.setTimeout(400_000);

const folder = mkdtempSync(join(tmpdir(), "sealstone-maker-"));
t.teardown(() => rmSync(folder, { recursive: true, force: true }));
function write(name: string, content: string | Uint8Array): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

const market = "BTC-PERP";
const ALERTS = join(PROJECT_ROOT, "exchange/docs/venue/program-alerts.yaml");
const accountOf = (name: string) => accountFromSeed(fromHex(idOf(name))).id;
const textWith = (maker: string) =>
  `assets: { USD: {} }\nfeeds: { prices: { BTC/USD: { decimals: 2, mockPrice: 50000 } } }\nperpetuals: { contracts: { BTC/USD: } }\nmaker: { ${maker} }`;
const venueWith = (maker: string) => parseVenue(textWith(maker), { file: "venue.yaml", modules: MODULES, accountOf });
const programOf = ({ modules }) => modules.flatMap(({ programs = [] }) => programs).find(({ account }) => account === "market-maker");

t.test("the section gives a funded account, and a program whose file has the same settings", async (t) => {
  const own = "spread: 0.1%, skew: 0%, layers: 2, size: 50.5 USD, positionMax: 900 USD, stressMove: 25%";
  const venue = await venueWith(
    `capital: 9_000 USD, lossLimit: 3000 USD, backstop: 100%, priceAgeMax: 2500ms, markets: { BTC/USD: { ${own} } }`,
  );
  t.match(venue.accounts.at(-1), { seedFile: "market-maker/account.seed", balances: [{ amount: 9_100_000_000n }] });
  const { text } = programOf(venue).files["maker.yaml"];
  for (const content of [text, Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le")])
    t.same((await readMakerFiles({ file: write("same.yaml", content) })).settings, makerOf(venue).settings);
});

t.test("a mistake in the settings names its line and key", async (t) => {
  for (const [maker, message] of [
    ["", /line 4, maker.capital: must be a decimal and a symbol/],
    ["capital: 0 USD", /maker.capital: /],
    ["capital: 5 EUR", /maker.capital: there is no asset "EUR"/],
    ["capital: 5 USD, lossLimit: 6", /maker.lossLimit: must be at most the capital/],
    ["capital: 5 USD, size: 1 BTC", /maker.size: must be in USD/],
    ["capital: 5 USD, cancelAfter: 4s", /must be longer than priceAgeMax/],
    ["capital: 5 USD, markets: { BTX/USD: {} }", /there is no feed BTX\/USD/],
  ])
    await t.rejects(venueWith(maker), message);
  await t.rejects(
    readMakerFiles({ file: write("bad.yaml", "capital: 5 USD\nspred: 1%") }),
    /the maker's file .*\n {2}line 2, spred: unknown key/,
  );
});

t.test("the alerts fire when they should", { skip: spawnSync("promtool", ["--version"]).status !== 0 }, async (t) => {
  t.match(
    execFileSync("promtool", ["test", "rules", join(import.meta.dirname, "program_alerts_test.yaml")], { encoding: "utf8" }),
    /SUCCESS/,
  );
});

async function openRelay(url: string) {
  const sockets = new Set();
  let isCut = false;
  const server = createServer((socket) => {
    if (isCut) return void socket.destroy();
    const pair = [socket, connect(Number(new URL(url).port), "127.0.0.1")];
    for (const each of pair) sockets.add(each.on("error", () => pair.map((end) => end.destroy())));
    socket.pipe(pair[1]).pipe(socket);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  function setCut(value: boolean): void {
    isCut = value;
    for (const socket of sockets) socket.destroy();
  }
  return { url: `http://127.0.0.1:${server.address().port}`, setCut, [Symbol.dispose]: () => [setCut(true), server.close()] };
}

function startMaker(more: readonly string[]) {
  const words = [
    "maker",
    join(folder, "maker.yaml"),
    "--seed-file",
    write("account.seed", idOf("market-maker")),
    "--metrics",
    "0",
    ...more,
  ];
  const { command, args, env } = commandLineOf(OWN_RUNTIME, "scripts/sealstone.ts", words);
  const child = spawn(command, args, { cwd: PROJECT_ROOT, env: { ...process.env, ...env } });
  const closed = once(child, "close");
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (output += text));
  const said = (pattern: RegExp) =>
    until(async () => pattern.exec(output) ?? (child.exitCode !== null && Promise.reject(new Error(output))));
  const metrics = async () => (await fetch(`http://127.0.0.1:${(await said(/metrics on port (\d+)/))[1]}/metrics`)).text();
  const end = (signal: string) => process.kill(child.pid, signal) && closed;
  return { said, metrics, end, [Symbol.dispose]: () => child.kill("SIGKILL") };
}

t.test("MM4, MM5, FM1: it waits for its capital, quotes, and survives the loss of its node and a kill", async (t) => {
  await using venue = await serveVenue();
  using relay = await openRelay(venue.net.urls[0]);
  const trader = venue.clientOf(0).margin;
  await trader.openContract({ feed: "BTC/USD", tick: "0.5", lot: "0.001", ...FAST });
  await trader.deposit({ amount: "10000", ...FAST });
  const reporters = [1, 2, 3, 4].map((number) => accountOf(`reporter-${number}`));
  await venue.clientOf(0).use(oracles).oracles.setFeed({ symbol: "ETH/USD", decimals: 2, reporters });
  const described = await venueWith("capital: 50000 USD");
  write("maker.yaml", programOf(described).reader.local.text);
  write("venue-accounts.json", accountNamesText(described));
  const topUp = `account roles ${folder} --venue ${write("venue.yaml", textWith("capital: 50000 USD"))} --top-up --capital --from 1`;
  const owner = accountOf("market-maker");
  write("moved.yaml", `${textWith("capital: 50000 USD")}\naccounts: { market-maker: { id: ${accountOf("heir")} } }`);
  const moved = JSON.parse(await venue.sealstone(`${topUp.replace("venue.yaml", "moved.yaml")} --only market-maker --json`));
  t.match(moved.roles, { length: 1, 0: { account: accountOf("heir"), lacking: "50100" } }, "VF34: the capital follows the file's id");
  const plain = JSON.parse(await venue.sealstone(`${topUp.replace("--top-up --capital", "--only market-maker")} --json`));
  t.match(plain.roles, { length: 1, 0: { account: owner, lacking: /^100$/ } }, "VF34: only --capital includes the capital");
  const hasOrders = (count: number) => until(async () => (await trader.orders({ owner })).length === count);

  using first = startMaker(["--node", relay.url]);
  await Promise.all([first.said(/waiting until \w+ has 50000 USD/), first.said(/warning: \w+ has only 0 USD for its fees/)]);
  t.match(await venue.sealstone(topUp), /reporter-4 +0 USD +100 USD .*\nmarket-maker +0 USD +50100 USD /);
  await hasOrders(6);
  const bought = await until(
    async () => (await trader.buy({ market, size: "0.01", price: "50025", mode: "immediateOrCancel", ...FAST })).averagePrice,
  );
  t.equal(bought, "50025.0");
  await until(async () => /_maker_position\{feed="BTC\/USD"\} -500\n/.test(await first.metrics()));
  const metrics = await first.metrics();
  for (const name of new Set(readFileSync(ALERTS, "utf8").match(/sealstone_\w+/g))) t.match(metrics, new RegExp(`^${name}[ {]`, "m"), name);

  relay.setCut(true);
  await hasOrders(0);
  await until(async () => /_maker_failing 1\n/.test(await first.metrics()));
  relay.setCut(false);
  await hasOrders(6);
  await first.end("SIGKILL");

  const { roles } = JSON.parse(await venue.sealstone(`${topUp} --only market-maker --to 60000 --json`));
  t.match(roles, { length: 1, 0: { lacking: /^599\d\d\./ } }, "the capital is paid once");
  await venue.setMark("51000.0");
  relay.setCut(true);
  using second = startMaker(["--node", relay.url, "--other-node", venue.net.urls[0]]);
  await until(async () => (await trader.orders({ owner })).some(({ side, price }) => side === "buy" && Number(price) > 50_900));
  t.same(await second.end("SIGTERM"), [0, null]);
  await second.said(/Stopped with an equity of 499\d\d\S* USD\. Open positions: 1\./);
  t.same([await trader.orders({ owner }), await trader.backstops()], [[], []]);

  const [show, pay] = blocksOf("exchange/docs/venue/fee-funds.md")[0]
    .text.replaceAll(" net", ` ${folder}`)
    .replaceAll("npx sealstone ", "")
    .split("\n");
  // The testnet has another fee account, so no top-up has paid this one (VF35).
  await venue.sealstone(`pay 100 USD --to ${accountOf("venue")} --open --from 1`);
  await t.rejects(
    venue.sealstone(pay.replace("treasury.seed", write("poor.seed", idOf("venue")))),
    /lack 3600 USD, and you have 100 USD; nothing/,
  );
  await venue.sealstone(pay.replace("treasury.seed", join(folder, "account.seed")));
  t.match(await venue.sealstone(show), /\nvenue +100 USD +0 USD [\s\S]*\nreporter-1 +1000 USD +0 USD /);
});
