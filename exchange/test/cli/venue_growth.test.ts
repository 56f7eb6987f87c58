/** The commands that read a venue file, on a real validator whose venue is eleven days old, outgrows its genesis, and is halted.
 *  Its programs have the files of release 0.5.0 (VF32). */

import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { MODULES } from "../../../modules/index.ts";
import { createFolder } from "../../../test/applications/folder.ts";
import { addToJson, jsonOf, startLocal, until } from "../../../test/support/local_nodes.ts";
import { runSealstone } from "../../../test/support/run_sealstone.ts";
import { venueOf } from "../venue_file/support.ts";
import { copySettings } from "./copied_settings.ts";
import { initNetwork } from "./init_network.ts";

t.setTimeout(480_000);

const listOf = (count, rest) => Array.from({ length: count }, (_, index) => `COIN${index}${rest}`).join(", ");
const textOf = ({ assets = 0, feeds = 31, contracts = 1, capital = 9_000 } = {}) => `
validators: 1
chain: { heartbeat: 200ms, sealing: false }
assets: { USD: {}, USDC: {}, ${listOf(assets, ": {}")} }
accounts: { one: {}, two: {}, market-maker: { balances: [9100 USD] } }
keys: { signers: [one, two], threshold: 2, delay: 1h }
feeds: { sourcesMin: 1, prices: { ${listOf(feeds, "/USD: { decimals: 2, sources: { file: { csv: prices.csv, path: p } } }")} } }
perpetuals: { contracts: { ${listOf(contracts, "/USD: { tick: 0.5 }")} } }
maker: { capital: ${capital} USD }
custody: { asset: USDC, evmChainId: 1, contract: 0x${"1".repeat(40)}, witnesses: [0x${"2".repeat(40)}] }
site: { url: "http://localhost:8000" }
modules: { members: {} }`;
const GROWN = { assets: 150, feeds: 60, contracts: 31 };

const file = createFolder(t).write("venue.yaml", textOf());
const at = (...names) => join(file, "..", ...names);
writeFileSync(at("prices.csv"), "time,p\n0,5000\n");
await initNetwork(at("net"), { venue: file });
await copySettings(at("net"), file);
const own = (name) => at("net", "127.0.0.1", "v0", name);
addToJson(own("../genesis.json"), { timeMs: Date.now() - 11 * 86_400_000 });
addToJson(own("config.json"), { listen: ["/ip4/127.0.0.1/tcp/0"], announce: [], rpc: { port: 0 } });
const node = await startLocal(t, own("config.json"), { modules: MODULES, passphrase: readFileSync(own("passphrase"), "utf8").trim() });
await until("a block is final", async () => (await jsonOf(node, "status")).executedHeight > 0);

const run = (...words) => runSealstone(...words, "--node", node.rpcUrl, "--json");
const linesOf = ({ commands }) => commands.map((words) => words.slice(0, -4).join(" "));

async function succeed(...words) {
  const { code, json, stderr } = await run(...words);
  if (code !== 0) throw new Error(stderr);
  return json;
}

const send = (name, line) => succeed(...line.split(" "), "--seed-file", at("net", "accounts", `${name}.seed`));

function compare(sizes) {
  writeFileSync(file, textOf(sizes));
  return succeed("upgrade", "plan", "--venue", file);
}

t.test("VF22: what does not fit a genesis is refused there, and a running venue lists all of it", async (t) => {
  for (const [key, count] of Object.entries(GROWN)) await t.rejects(venueOf(textOf({ [key]: count })), /a genesis has space/, key);
  const report = await compare(GROWN);
  const countOf = (start) => linesOf(report).filter((line) => line.startsWith(start)).length;
  t.strictSame(["asset name", "feed set", "perp contract open"].map(countOf), [150, 29, 30]);
  t.equal(report.plan, null);
  const { code, stderr } = await run("account", "roles", at("net"), "--venue", file);
  t.equal(code, 0);
  t.notMatch(stderr, "hold no role", "VF35: the chain knows its witness and its validator");
});

t.test("UP15, X128: upgrade plan and guard surveil need no key file, and send nothing with a key in the environment", async (t) => {
  const paths = readdirSync(at("net"), { recursive: true }).filter((path) => /(\.seed|\.key|keys\.json|passphrase)$/.test(path));
  const secrets = new Map(paths.map((path) => [at("net", path), readFileSync(at("net", path), "utf8")]));
  const { one } = JSON.parse(readFileSync(at("net", "venue-accounts.json"), "utf8"));
  const noncesOf = async () => (await jsonOf(node, `accounts/${one}?asset=1`)).nonces;
  const [report, nonces] = [await compare(GROWN), await noncesOf()];
  t.teardown(() => {
    delete process.env.SEALSTONE_SEED;
    for (const [path, text] of secrets) writeFileSync(path, text);
  });
  process.env.SEALSTONE_SEED = secrets.get(at("net", "accounts", "one.seed")).trim();
  for (const path of secrets.keys()) writeFileSync(path, "no key");
  t.strictSame((await compare(GROWN)).commands, report.commands);
  t.match(await run("guard", "surveil", "--learn", "200ms", "--window", "100ms", "--duration", "1s"), { code: 0 });
  t.strictSame([await noncesOf(), nonces.base], [nonces, 0]);
});

t.test("VF22, CL41: the site's daily command reads a grown venue on its eleventh day", async (t) => {
  const { chainId } = await compare();
  writeFileSync(file, textOf(GROWN));
  // The directory is checked after the chain is read, and before the site is built, which is slow.
  t.match((await run("site", at("net"), "--venue", file, "--chain", chainId)).stderr, "has other files");
});

t.test("UP15: a higher capital comes with the deposit that the maker would otherwise count as a loss", async (t) => {
  t.match((await compare({ capital: 18_000 })).differences, [{ key: /maker\.yaml$/, caution: "perp deposit AMOUNT USD --subaccount 1" }]);
});

t.test("UP15: sources and the maker's settings change while listings wait, but no feed in use loses its sources", async (t) => {
  async function write(text) {
    writeFileSync(file, text);
    return succeed("upgrade", "plan", "--venue", file, "--write-files");
  }
  const feedsOf = () => JSON.parse(readFileSync(at("net", "reporter-1", "sources.json"), "utf8")).feeds;
  const grown = textOf({ feeds: 32, contracts: 32, capital: 7_777 });
  const { notes } = await write(grown.replace("file: { csv: prices.csv", `desk: { http: "\${DESK}"`));
  t.match(notes, [/^Wrote .*sources\.json.* the variable DESK .* restart/, /^Wrote .*maker\.yaml/]);
  t.match(readFileSync(at("net", "market-maker", "maker.yaml"), "utf8"), "7777");
  const feeds = feedsOf();
  t.strictSame([Object.keys(feeds).length, feeds["COIN0/USD"]], [31, { desk: { path: "p" } }]);
  const waits = {
    "still needs its sources": grown.replaceAll("COIN0/", "OTHER/"),
    "converts their prices": grown.replaceAll("COIN31/", "USDT/").replace(/file: .*?}/, "okx: COIN0/USDT"),
  };
  for (const [why, text] of Object.entries(waits)) {
    t.match((await write(text)).differences.at(-1), { key: /sources\.json$/, how: "later", why });
    t.strictSame(feedsOf(), feeds);
  }
  await write(textOf());
});

t.test("UP15: a halted perpetual collects orders before it opens", async (t) => {
  await send("guardian", "venue halt COIN0-PERP");
  for (const [index, state] of ["post-only", "open"].entries()) {
    for (const [name, line] of Object.entries({ one: `venue announce state 1 ${state}`, two: `venue approve ${index + 1}` })) {
      t.strictSame(linesOf(await compare()), [line]);
      await send(name, line);
    }
    await send("guardian", `venue reopen ${index + 1}`);
  }
  t.ok((await compare()).isEqual);
});

t.test("UP15: no step is announced behind a waiting reopening, since it would stop the market again", async (t) => {
  await send("guardian", "venue halt COIN0-PERP");
  await send("one", "venue announce state 1 open");
  t.strictSame(linesOf(await compare()), ["venue approve 3"]);
  await send("one", "venue announce state 1 post-only");
  t.strictSame(linesOf(await compare()), ["venue approve 4"], "of both steps, the first is approved first");
});
