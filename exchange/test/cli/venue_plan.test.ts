/** UP15 on a real validator: a venue is founded from its file, the file is edited, and the printed commands run until nothing differs. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import t from "tap";
import { ed25519PublicKeyOf } from "../../../crypto/ed25519_sodium.ts";
import { MODULES } from "../../../modules/index.ts";
import { blocksOf } from "../../../scripts/docs/blocks.ts";
import { createFolder } from "../../../test/applications/folder.ts";
import { addToJson, jsonOf, startLocal, until } from "../../../test/support/local_nodes.ts";
import { runSealstone } from "../../../test/support/run_sealstone.ts";
import { toHex } from "../../../types/bytes.ts";
import { reportText } from "../../cli/venue_plan/report.ts";
import { initNetwork } from "./init_network.ts";

t.setTimeout(480_000);

const FIRST = `
name: changing
validators: 1
chain: { heartbeat: 100ms, sealing: false }
assets: { USD: { decimals: 6 }, ETH: { decimals: 18 }, OLD: { decimals: 6 } }
accounts:
  maker: { balances: [1000 USD] }
  one: {}
  two: {}
spot:
  markets: { ETH/USD: { tick: 0.01 }, OLD/USD: { tick: 0.01 } }
  minimumOrders: [10 USD]
keys: { signers: [one, two], threshold: 2, delay: 1s }
feeds:
  reporters: 4
  prices: { BTC/USD: { jumpLimit: 5% } }
perpetuals:
  contracts: { BTC/USD: { tick: 0.5, initialMargin: 10% } }
guards: { pause: 15m }
modules: { namespaces: { deposit: 1 USD } }
`;

const file = createFolder(t).write("venue.yaml", FIRST);
const at = (...names: string[]): string => join(file, "..", ...names);
await initNetwork(at("net"), { venue: file });
const own = (name: string): string => at("net", "127.0.0.1", "v0", name);
addToJson(own("config.json"), { listen: ["/ip4/127.0.0.1/tcp/0"], announce: [], rpc: { port: 0 } });
const node = await startLocal(t, own("config.json"), { modules: MODULES, passphrase: readFileSync(own("passphrase"), "utf8").trim() });
await until("a block is final", async () => (await jsonOf(node, "status")).executedHeight > 0);
delete process.env.SEALSTONE_PASSPHRASE;

const { text: LINE } = blocksOf("exchange/docs/venue/venue-file.md").find(({ text }) => text.includes("upgrade plan --venue"));
const [, , ...WORDS] = LINE.trim()
  .split(" ")
  .map((word) => (word === "venue.yaml" ? file : word));
const compare = (...flags: string[]) => runSealstone(...WORDS, "--node", node.rpcUrl, "--json", ...flags);
const linesOf = ({ differences }): string[] => differences.map(({ how, sign, key }) => `${how} ${sign} ${key.replace(at("net"), "net")}`);
const newId = (byte: number): string => toHex(ed25519PublicKeyOf(new Uint8Array(32).fill(byte)));

let text = FIRST;
function edit(...changes: readonly (readonly [string, string])[]): void {
  for (const [before, after] of changes) {
    if (!text.includes(before)) throw new Error(`the file has no ${before}`);
    text = text.replace(before, after);
  }
  writeFileSync(file, text);
}

let plans = 0;
/** Returns the commands that it has run. */
async function apply(): Promise<string[]> {
  const ran: string[] = [];
  for (let round = 0; round < 100; round++) {
    const { json, stderr } = await compare("--height", "+150", "--out", at(`plan-${++plans}.json`));
    if (json === undefined) throw new Error(stderr);
    if (json.isEqual) return ran;
    if (json.commands.length === 0 && !json.differences.some(({ how }) => how === "underWay")) throw new Error(reportText(file, json));
    // A plan's height is near, so it goes first.
    const isOfPlan = ([, name]): boolean => name === "sign" || name === "submit";
    for (const words of [...json.commands.filter(isOfPlan), ...json.commands.filter((each) => !isOfPlan(each))]) {
      const { code, stderr } = await runSealstone(...words, "--json");
      if (code !== 0) throw new Error(`${words.join(" ")}: ${stderr}`);
      ran.push(words.join(" "));
    }
    if (json.commands.length === 0) await sleep(2_000);
  }
  throw new Error("the chain does not become equal to the file");
}

t.test("UP15: a venue equals the file that has founded it", async (t) => {
  const { json, stderr } = await compare();
  t.equal(stderr, "");
  t.hasStrict(json, { isEqual: true, plan: null });
  t.match(reportText("venue.yaml", json), /^No changes\./);
});

t.test("UP15: what a running chain cannot change is named, and gets no command", async (t) => {
  const before = text;
  edit(
    ["validators: 1", "validators: 4"],
    ["100ms", "1s"],
    ["ETH: { decimals: 18 }", "ETH: { decimals: 8 }"],
    ["[1000 USD]", "[2000 USD]"],
    ["  minimumOrders", "  priceBand: 3%\n  minimumOrders"],
    ["tick: 0.5", "tick: 0.5, lot: 1"],
    ["guards: { pause: 15m }", ""],
  );
  const { json } = await compare();
  t.strictSame(linesOf(json), [
    "fixed ~ chain.heartbeat",
    "fixed ~ validators",
    "fixed ~ accounts.maker.balances.USD",
    "fixed ~ spot.priceBand",
    "fixed ~ assets.ETH.decimals",
    "fixed ~ perpetuals.contracts.BTC/USD.lot",
    "fixed - modules.guards",
  ]);
  t.strictSame(json.commands, []);
  t.match(reportText("venue.yaml", json), "cannot be changed on a running chain:\n  ~ chain.heartbeat: 100ms -> 1s\n");
  edit([text, before], ["reporters: 4", "reporters: 5"]);
  t.match(await compare(), { code: 1, stderr: /reporter-5 is a new account; make its key/ });
});

t.test("UP15: after a run that stopped between creating and naming an asset, only that asset is named", async (t) => {
  const before = text;
  const send = (name: string, ...words: string[]) =>
    runSealstone(...words, "--json", "--seed-file", at("net", "accounts", `${name}.seed`), "--node", node.rpcUrl);
  const wordsOf = ({ json }): string[] => json.commands.map((words: string[]) => words.slice(0, -4).join(" "));
  t.match(await send("maker", "asset", "create", "--decimals", "3", "--number", "4"), { code: 0 });
  edit([text, FIRST.replace("OLD: { decimals: 6 }", "OLD: { decimals: 6 }, GOLD: { decimals: 3 }, TIN: { decimals: 3 }")]);
  const tin = ["asset create --decimals 3 --number 6", "asset name 6 TIN"];
  t.strictSame(wordsOf(await compare()), ["asset create --decimals 3 --number 5", "asset name 5 GOLD", ...tin]);
  t.match(await send("issuer", "asset", "create", "--decimals", "3", "--number", "5"), { code: 0 });
  t.strictSame(wordsOf(await compare()), ["asset name 5 GOLD", ...tin]);
  edit([text, before]);
});

t.test("UP15: a chain that equals the file names an announcement that would change it", async (t) => {
  const before = text;
  edit([text, FIRST.replace("initialMargin: 10%", "initialMargin: 10%, openInterestCap: 20000000")]);
  const { json } = await compare();
  t.match(json.differences, [{ key: "perpetuals.contracts.BTC/USD.openInterestCap", caution: /guardian/ }]);
  t.match(await runSealstone(...json.commands[0], "--json"), { code: 0 });
  t.strictSame((await compare()).json.notes, []);
  edit([text, FIRST]);
  t.match((await compare()).json, { isEqual: true, notes: [/^Announcement 1 waits, and the file does not ask for it/] });
  edit([text, before]);
});

t.test("UP15: the printed commands make the chain equal to an edited file, and none runs twice", async (t) => {
  edit(
    ["OLD: { decimals: 6 }", "OLD: { decimals: 6 }, SOL: { decimals: 9 }, EUR: { decimals: 6 }"],
    ["[1000 USD] }", `[1000 USD, 5 SOL] }\n  reporter-5: { id: ${newId(5)} }`],
    ["OLD/USD: { tick: 0.01 }", "SOL/EUR: { tick: 0.05, lot: 0.01 }"],
    ["[10 USD]", "[10 USD, 9 EUR]"],
    ["signers: [one, two], threshold: 2", "signers: [one, maker], threshold: 1"],
    ["BTC/USD: { jumpLimit: 5% }", "BTC/USD: { jumpLimit: 15% }, ETH/USD: {}"],
    ["initialMargin: 10% }", "initialMargin: 20% }, ETH/USD: { tick: 0.1, lot: 0.01 }"],
    ["perpetuals:", "perpetuals:\n  makerFee: -0.005%\n  feeTiers: [{ from: 5000 USD, taker: 0.03%, maker: -0.01% }]"],
    ["pause: 15m }", "pause: 30m }\nfees: { transactionsPerSecond: 300 }"],
    ["deposit: 1 USD }", "deposit: 2 USD }, lending: { collateral: [{ feed: BTC/USD, market: ETH/USD, haircut: 30% }] }"],
  );
  const { json } = await compare();
  const expected = [
    "commands + accounts.reporter-5.balances.USD",
    "commands + assets.SOL",
    "commands + spot.minimumOrders.EUR",
    "commands + spot.markets.SOL/EUR",
    "commands - spot.markets.OLD/USD",
    "commands + feeds.prices.ETH/USD",
    "commands ~ perpetuals.contracts.BTC/USD.initialMargin",
    "commands + perpetuals.feeTiers.5000",
    "later ~ feeds.prices.BTC/USD.jumpLimit",
    "later + perpetuals.contracts.ETH/USD",
    "later ~ keys.signers",
    "commands + net/reporter-5/sources.json",
    "plan ~ guards.pause",
    "plan + fees",
    "plan ~ modules.namespaces.deposit",
    "plan + modules.lending",
  ];
  t.strictSame(
    expected.filter((line) => !linesOf(json).includes(line)),
    [],
  );
  const ran = await apply();
  t.strictSame(
    ran.filter((line, index) => ran.indexOf(line) < index),
    [],
  );
  const { markets } = (await node.rpc.catalog()).value;
  t.strictSame(
    markets.map(({ symbol, state, tickSize }) => `${symbol} ${state} ${tickSize}`),
    ["ETH/USD open 0.01", "OLD/USD cancelsOnly 0.01", "BTC-PERP open 0.5", "SOL/EUR open 0.05", "ETH-PERP open 0.1"],
  );
  t.match(readFileSync(at("net", "reporter-5", "venue.yaml"), "utf8"), "ETH/USD: {}");
});

t.test("UP15: a plan changes the delay, and then the venue changes collateral and settles a contract", async (t) => {
  edit(["delay: 1s", "delay: 0"], ["haircut: 30%", "haircut: 40%"], [", ETH/USD: { tick: 0.1, lot: 0.01 }", ""]);
  t.strictSame(linesOf((await compare()).json), [
    "plan ~ keys.delay",
    "later - perpetuals.contracts.ETH/USD",
    "later ~ modules.lending.collateral.ETH/USD.haircut",
  ]);
  t.match((await apply()).slice(2), [/^venue announce state 5 cancel-only /, /^lend collateral set 1 /, /^perp contract settle 5 /]);
});

t.test("UP15, VF6: a plan adds custody, which registers its asset, and the registrar then names that", async (t) => {
  const custody = `custody: { asset: USDC, evmChainId: 1, contract: 0x${"1".repeat(40)}, witnesses: [0x${"2".repeat(40)}] }`;
  edit(
    ["OLD: { decimals: 6 }", "OLD: { decimals: 6 }, USDC: { decimals: 6 }"],
    ["accounts:\n", `${custody}\naccounts:\n  witness-1: { id: ${newId(26)}, balances: [] }\n`],
  );
  t.strictSame(linesOf((await compare()).json), ["later + assets.USDC", "plan + custody"]);
  t.match((await apply()).at(-1), /^asset name \d+ USDC /);
});
