/** VF36 on a real validator: a venue file is edited at random, also while markets are halted or earlier changes are pending. The printed
 *  commands must reach "No changes", and the chain's fields, which the test reads for itself, must differ in the edited ones alone.
 *  PROPERTY_SEED draws other edits. */

import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { stringify } from "yaml";
import { createClient, testnetAccount } from "../../../client/index.ts";
import { MODULES } from "../../../modules/index.ts";
import { createFolder } from "../../../test/applications/folder.ts";
import { addToJson, jsonOf, startLocal, until } from "../../../test/support/local_nodes.ts";
import { runSealstone } from "../../../test/support/run_sealstone.ts";
import { formatPercent, formatUnits, trimZeros } from "../../../types/assets/units.ts";
import { reportText } from "../../cli/venue_plan/report.ts";
import { margin } from "../../modules/margin/api.ts";
import { readMakerFiles } from "../../modules/margin/commands/maker/files.ts";
import { oracles } from "../../modules/oracles/api.ts";
import { readReporterFiles } from "../../modules/oracles/commands/reporter_files.ts";
import { readState } from "../../modules/venue/client/views.ts";
import { decodeKeys } from "../../types/venue/announcement.ts";
import { readAccountNames } from "../../venue_file/account_names.ts";
import { initNetwork } from "./init_network.ts";

t.setTimeout(900_000);

const SEED = process.env.PROPERTY_SEED ?? "1";
const ROUNDS_MAX = 4;
const SITUATIONS = ["at rest", "halted", "pending", "halted and pending"];

/** The values of each field. The venue begins with the first. */
const VALUES = {
  "spot.markets.ETH/USD.tick": ["0.01", "0.05", "0.1"],
  "spot.fees.0.taker": ["0.05%", "0.06%", "0.07%"],
  "keys.signers": ["one two", "three two", "one three"],
  "feeds.prices.BTC/USD.decimals": ["2", "3", "4"],
  "feeds.prices.BTC/USD.jumpLimit": ["5%", "8%", "15%"],
  "feeds.sourcesMin": ["1", "2"],
  "perpetuals.contracts.BTC/USD.tick": ["0.5", "0.1", "1"],
  "perpetuals.contracts.BTC/USD.initialMargin": ["10%", "5%", "20%"],
  "perpetuals.takerFee": ["0.045%", "0.05%", "0.06%"],
  "maker.spread": ["0.05%", "0.07%"],
  "modules.namespaces.deposit": ["1 USD", "2 USD", "3 USD"],
  spotListing: ["no", "yes"],
  perpetualListing: ["yes", "no"],
};
const PLANNED = "modules.namespaces.deposit";

function textOf({ spotListing, perpetualListing, ...fields }) {
  const feed = () => ({ decimals: 2, sources: { a: { csv: "prices.csv", path: "p" }, b: { csv: "prices.csv", path: "p" } } });
  const hasPerpetual = perpetualListing === "yes";
  const venue = {
    validators: 1,
    chain: { heartbeat: "200ms", sealing: false },
    assets: { USD: {}, ETH: {}, TIN: {} },
    accounts: { one: {}, two: {}, three: {}, customer: {} },
    spot: { fees: [{ maker: "0.01%" }], markets: spotListing === "yes" ? { "TIN/USD": { tick: "0.01" } } : {} },
    keys: { threshold: 2, delay: "1s" },
    feeds: { prices: { "BTC/USD": feed(), ...(hasPerpetual && { "SOL/USD": feed() }) } },
    perpetuals: { contracts: hasPerpetual ? { "SOL/USD": { tick: "0.01" } } : {} },
    maker: { capital: "9000 USD" },
    guards: { pause: "7m" },
  };
  for (const [path, value] of Object.entries(fields)) {
    const names = path.split(".");
    let parent = venue;
    for (const name of names.slice(0, -1)) parent = parent[name] ??= {};
    parent[names.at(-1)] = path === "keys.signers" ? value.split(" ") : value;
  }
  return stringify(venue);
}

let draws = 0;
const pick = (items) => items[createHash("sha256").update(`${SEED} ${draws++}`).digest().readUInt32LE() % items.length];

function edited(before) {
  const after = { ...before };
  for (let count = 0; count < 6; count++) {
    const key = pick(Object.keys(VALUES));
    after[key] = pick(VALUES[key].filter((value) => value !== before[key]));
  }
  const [jump, initial] = ["feeds.prices.BTC/USD.jumpLimit", "perpetuals.contracts.BTC/USD.initialMargin"].map((key) =>
    Number.parseFloat(after[key]),
  );
  return jump <= initial ? after : edited(before);
}

let fields = Object.fromEntries(Object.entries(VALUES).map(([key, [first]]) => [key, first]));
const file = createFolder(t).write("venue.yaml", textOf(fields));
const at = (...names) => join(file, "..", ...names);
writeFileSync(at("prices.csv"), "time,p\n0,50000\n");
await initNetwork(at("net"), { venue: file });
const own = (name) => at("net", "127.0.0.1", "v0", name);
addToJson(own("config.json"), { listen: ["/ip4/127.0.0.1/tcp/0"], announce: [], rpc: { port: 0 } });
const node = await startLocal(t, own("config.json"), { modules: MODULES, passphrase: readFileSync(own("passphrase"), "utf8").trim() });
await until("a block is final", async () => (await jsonOf(node, "status")).executedHeight > 0);
delete process.env.SEALSTONE_PASSPHRASE;
const client = createClient({ url: node.rpcUrl }).use(oracles).use(margin);
const ids = await readAccountNames(at("net"));

async function run(...words) {
  const result = await runSealstone(...words, "--node", node.rpcUrl, "--json");
  if (result.code !== 0) throw new Error(`${words.join(" ")}: ${result.stderr}`);
  return result;
}

const keyOf = (name) => ["--seed-file", at("net", "accounts", `${name}.seed`)];
const contractsOf = async () => (await client.margin.contracts({})).value.contracts;

/** The fields of VALUES, and under `others` what no edit names. */
async function readFields() {
  const { markets, assets } = (await node.rpc.catalog()).value;
  const [spot, tin, perpetual, sol] = ["ETH/USD", "TIN/USD", "BTC-PERP", "SOL-PERP"].map((name) =>
    markets.findLast(({ symbol }) => symbol === name),
  );
  const { feeds } = (await client.oracles.feeds({})).value;
  const [feed, contract] = [feeds, await contractsOf()].map((all) => all.findLast(({ symbol }) => symbol === "BTC/USD"));
  const { keys, threshold, guardian, delayMs } = await readState(client);
  const { feeLevels, venue } = await jsonOf(node, "markets");
  const { namespaces, ...modules } = Object.fromEntries(
    (await jsonOf(node, "modules")).modules.map((each) => [each.name, each.parameters]),
  );
  const reporter = await readReporterFiles({ file: at("net", "reporter-2", "sources.json") }, {});
  const { settings } = await readMakerFiles({ file: at("net", "market-maker", "maker.yaml") });
  const answerOf = (...facts) => [...new Set(facts.map((fact) => (fact ? "yes" : "no")))].join();
  return {
    "spot.markets.ETH/USD.tick": trimZeros(spot.tickSize),
    "spot.fees.0.taker": formatPercent(feeLevels[0].takerPpm),
    "keys.signers": [...ids.keys()]
      .filter((name) => decodeKeys(keys).includes(ids.get(name)))
      .sort()
      .join(" "),
    "feeds.prices.BTC/USD.decimals": `${feed.decimals}`,
    "feeds.prices.BTC/USD.jumpLimit": formatPercent(feed.jumpPpm),
    "feeds.sourcesMin": `${reporter.sourcesMin}`,
    "perpetuals.contracts.BTC/USD.tick": trimZeros(perpetual.tickSize),
    "perpetuals.contracts.BTC/USD.initialMargin": formatPercent(contract.initialPpm),
    "perpetuals.takerFee": formatPercent(contract.takerPpm),
    "maker.spread": formatPercent(settings.spread),
    [PLANNED]: `${formatUnits(BigInt(namespaces.deposit), 6)} USD`,
    spotListing: answerOf(tin?.state === "open"),
    perpetualListing: answerOf(sol?.state === "open", feeds.length === 2, reporter.symbols.includes("SOL/USD")),
    others: {
      markets: [spot, perpetual].map(({ state, lotSize, batchMs }) => [state, trimZeros(lotSize), batchMs]),
      terms: [contract.capUnits, contract.makerPpm, contract.rebatePpm, feeLevels[0].makerPpm],
      roles: [threshold, guardian, delayMs, venue, assets.map(({ issuer }) => issuer), feed.reporters.map((each) => each.reporter)],
      guards: modules.guards,
      symbols: modules.symbols,
    },
  };
}

let plans = 0;
const compare = async (height = "+75") =>
  (await run("upgrade", "plan", "--venue", file, "--height", height, "--out", at(`plan-${++plans}.json`))).json;

async function runAll(commands) {
  // A plan's height is near, so it goes first.
  const rankOf = ([, name]) => (name === "sign" || name === "submit" ? 0 : 1);
  for (const words of commands.toSorted((left, right) => rankOf(left) - rankOf(right))) await run(...words);
}

/** A round runs the commands and their approvals, and waits for the delay and the plan. */
async function converge(t) {
  const reports = [await compare()];
  while (!reports.at(-1).isEqual && reports.length <= ROUNDS_MAX) {
    const isApproval = ([, name]) => name === "approve";
    // Approvals go last, so that nothing runs on the chain between a comparison and its commands.
    await runAll(reports.at(-1).commands.filter((words) => !isApproval(words)));
    await until("the plan has run", async () => (await jsonOf(node, "modules")).plan === null);
    await runAll((await compare()).commands.filter(isApproval));
    await until("the announcements have run", async () => (await readState(client)).announcements.every(({ isApproved }) => !isApproved));
    await until("no contract is settling", async () => (await contractsOf()).every(({ status }) => status !== "settling"));
    reports.push(await compare());
  }
  const texts = reports.map((report) => reportText("venue.yaml", { ...report, commands: [] }));
  t.match(texts.at(-1), /^No changes/, `after ${reports.length - 1} rounds`, { texts });
}

const { others } = await readFields();

t.test("VF36: more decimals leave a lot that the file does not name, unless a new tick needs a larger one", async (t) => {
  for (const [tick, lots] of Object.entries({ 0.5: [], 0.1: [], 0.0001: ["0.001 -> 0.1"] })) {
    writeFileSync(file, textOf({ ...fields, "feeds.prices.BTC/USD.decimals": 4, "perpetuals.contracts.BTC/USD.tick": tick }));
    t.strictSame(
      (await compare()).differences.flatMap(({ key, text }) => (key.endsWith(".lot") ? text : [])),
      lots,
      tick,
    );
  }
});

for (const situation of SITUATIONS)
  t.test(`VF36: seed ${SEED}, ${situation}: the printed commands make the edits, and no other change`, async (t) => {
    let next = edited(fields);
    if (situation.includes("pending")) {
      // Its announcements lack their approvals, and its plan is far ahead. The next edit keeps some of the former, and replaces the latter.
      const [first, second] = VALUES[PLANNED].filter((value) => value !== fields[PLANNED]);
      writeFileSync(file, textOf({ ...next, [PLANNED]: first }));
      await runAll((await compare("+100000")).commands.filter(([, name]) => name !== "approve"));
      next = { ...edited(next), [PLANNED]: second };
    }
    if (situation.includes("halted"))
      for (const market of pick([["BTC-PERP"], ["ETH/USD"], ["BTC-PERP", "ETH/USD"]]))
        await run("venue", "halt", market, ...keyOf("guardian"));
    fields = next;
    writeFileSync(file, textOf(fields));
    await converge(t);
    t.strictSame(await readFields(), { ...fields, others });
  });

t.test("VF30, VF33: a reporter starts from a venue file with a feed that the chain lacks", async (t) => {
  writeFileSync(at("next.yaml"), textOf({ ...fields, perpetualListing: "yes" }).replaceAll("SOL/", "NEW/"));
  const { stderr } = await run(
    "feed",
    "report",
    "--venue",
    at("next.yaml"),
    "--seed-file",
    at("net", "reporter-1", "account.seed"),
    "--duration",
    "5s",
  );
  t.match(stderr, /skipping NEW\/USD.*reporting BTC\/USD as/s);
  t.ok((await client.oracles.feeds({})).value.feeds.some(({ reporters }) => reporters.some(({ price }) => price > 0)));
});

t.test("VF34, VF35: a replaced reporter and a former signer get no money, and the file names the successors", async (t) => {
  const [heir, fifth, stranger] = [5, 6, 7].map((index) => testnetAccount(index).id);
  const accounts = { "accounts.reporter-1.id": heir, "accounts.reporter-5.id": fifth, "accounts.stranger.id": stranger };
  writeFileSync(file, textOf({ ...fields, ...accounts, "feeds.reporters": 5, "keys.signers": "three two" }));
  await converge(t);
  const watched = { heir, fifth, stranger, ...Object.fromEntries(ids) };
  async function toppedUp(amount, ...more) {
    await run("account", "roles", at("net"), "--top-up", "--to", `${amount}`, ...more, ...keyOf("issuer"));
    const balances = await Promise.all(Object.values(watched).map((account) => client.balance({ account })));
    return Object.keys(watched)
      .filter((_, index) => balances[index].units === BigInt(amount) * 10n ** 6n)
      .sort();
  }
  const kept = ["customer", "guardian", "reporter-2", "reporter-3", "reporter-4", "three", "two", "venue"];
  t.strictSame(await toppedUp(2_000), kept);
  t.strictSame(await toppedUp(3_000, "--venue", file), [...kept, "heir", "fifth"].sort());
});

t.test("VF35: a fee account and an issuer that the genesis does not name get no money once they are replaced", async (t) => {
  const [feeAccount, issuer] = [8, 9].map((index) => testnetAccount(index).id);
  const names = at("net", "venue-accounts.json");
  writeFileSync(names, readFileSync(names, "utf8").replace(ids.get("venue"), feeAccount).replace(ids.get("issuer"), issuer));
  const { stderr } = await run("account", "roles", at("net"), "--top-up", "--only", "venue,issuer", ...keyOf("issuer"));
  t.match(stderr, /get nothing: (issuer, venue|venue, issuer)\./);
  for (const account of [feeAccount, issuer]) t.equal((await client.balance({ account })).units, 0n);
});
