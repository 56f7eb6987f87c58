/** VF21 on a real validator: every field of a venue file is changed. The comparison must name the way that the reference names, and its
 *  commands must make the chain equal to the file. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import t from "tap";
import { createClient, oracles, testnetAccount } from "../../../client/index.ts";
import { MODULES } from "../../../modules/index.ts";
import { readYaml } from "../../../node/config/yaml_text.ts";
import { createFolder } from "../../../test/applications/folder.ts";
import { addToJson, jsonOf, startLocal, until } from "../../../test/support/local_nodes.ts";
import { runSealstone } from "../../../test/support/run_sealstone.ts";
import { reportText } from "../../cli/venue_plan/report.ts";
import { readAccountNames } from "../../venue_file/account_names.ts";
import { LATER_CHANGES } from "../../venue_file/later_changes.ts";
import { initNetwork } from "./init_network.ts";
import { CHANGES, FIRST } from "./venue_changes_file.ts";

t.setTimeout(900_000);

/** These need further validators, an EVM chain, a prover or a second chain. exchange/venue_file/SPEC.md names their tests. */
const LEFT_OUT =
  /^(validators|site\.url|custody\.(contract|independentWitnesses)|modules\.validity\..*|modules\.bridges\.(?!packetFee|gasFee|hold).*)$/;

const yamlOf = (text) => readYaml(`value:\n${text.replace(/^/gm, "  ")}`, "failsafe").value.value;
const editsOf = (lines) =>
  [...lines.matchAll(/^(\S+): (.*?)(?: => (.*))?$/gm)].map(([, path, value, key = path]) => ({ path, value, key }));

const file = createFolder(t).write("venue.yaml", FIRST);
const at = (...names) => join(file, "..", ...names);
await initNetwork(at("net"), { venue: file, finality: "standard" });
const own = (name) => at("net", "127.0.0.1", "v0", name);
addToJson(own("config.json"), { listen: ["/ip4/127.0.0.1/tcp/0"], announce: [], rpc: { port: 0 } });
const node = await startLocal(t, own("config.json"), { modules: MODULES, passphrase: readFileSync(own("passphrase"), "utf8").trim() });
await until("a block is final", async () => (await jsonOf(node, "status")).executedHeight > 0);
delete process.env.SEALSTONE_PASSPHRASE;

let venue = yamlOf(FIRST);
const run = (...words) => runSealstone(...words, "--node", node.rpcUrl, "--json");
const send = (name, line) => run(...line.split(" "), "--seed-file", at("net", "accounts", `${name}.seed`));

function edit(lines) {
  for (const { path, value } of editsOf(lines)) {
    const names = path.split(".");
    let parent = venue;
    for (const name of names.slice(0, -1)) parent = parent[name] ??= {};
    parent[names.at(-1)] = yamlOf(value);
  }
}

async function compare(...flags) {
  writeFileSync(file, JSON.stringify(venue, undefined, 1));
  const { json, stderr } = await run("upgrade", "plan", "--venue", file, ...flags);
  if (json === undefined) throw new Error(stderr);
  return json;
}

/** Makes the edits, and fails unless the comparison reports each in one of these ways. */
async function expectWays(t, lines, ways) {
  edit(lines);
  const report = await compare();
  const isReported = ({ key }) => report.differences.some((each) => each.key.startsWith(key) && ways.includes(each.how));
  t.strictSame(
    editsOf(lines).filter((each) => !isReported(each)),
    [],
    ways[0],
    { report: reportText(file, report) },
  );
}

let plans = 0;
/** Returns the commands that it has run. */
async function apply() {
  const ran = [];
  for (let round = 0; round < 200; round++) {
    const report = await compare("--height", "+150", "--out", at(`plan-${++plans}.json`));
    if (report.isEqual) return ran.join("\n");
    if (report.commands.length === 0 && !report.differences.some(({ how }) => how === "underWay"))
      throw new Error(reportText(file, report));
    for (const words of report.commands) {
      const { code, stderr } = await runSealstone(...words, "--json");
      if (code !== 0) throw new Error(`${words.join(" ")}: ${stderr}`);
      ran.push(words.join(" "));
    }
    if (report.commands.length === 0) await sleep(3_000);
  }
  throw new Error("the chain does not become equal to the file");
}

t.test("VF21: this file changes each field in the way that the reference names", async (t) => {
  const missed = LATER_CHANGES.flatMap(({ way, fields }) =>
    fields.filter((field) => {
      const pattern = new RegExp(`^${field.replaceAll("[]", ".*").replaceAll("*", "[^.]+")}$`);
      return !LEFT_OUT.test(field) && !editsOf(CHANGES[way]).some(({ path }) => pattern.test(path));
    }),
  );
  t.strictSame(missed, []);
});

t.test("VF21: what never changes is reported as fixed", async (t) => {
  // Another fee asset would change what the other amounts mean, so it stands apart.
  for (const lines of CHANGES.never.split("\n\n")) {
    await expectWays(t, lines, ["fixed"]);
    venue = yamlOf(FIRST);
  }
});

t.test("VF20: commands warn of a step that is coarse for the index, and refuse what the chain would refuse after the delay", async (t) => {
  const reporters = [1, 2, 3].map((number) => {
    const account = readFileSync(at("net", `reporter-${number}`, "account.seed"), "utf8").trim();
    return createClient({ url: node.rpcUrl, account }).use(oracles).oracles;
  });
  await until("the feed has an index", async () => {
    await Promise.allSettled(reporters.map((each) => each.report({ "TIN/USD": "2" }, { prove: false })));
    return (await reporters[0].index("TIN/USD", { prove: false })).price !== undefined;
  });
  t.match((await run("feed", "list")).stderr, 'consider "sealstone feed decimals TIN/USD 4"');
  const messages = {
    "perp contract open TIN/USD --tick 0.5 --lot 1": /a tick of 0.5 is 25% of the price/,
    "perp contract tick TIN-PERP 1": /a tick of 1 is 50% of the price/,
    "venue announce spot-fees 0:45%:0%": /45% is above 1%/,
    "venue announce spot-fees 0:1%": /FROM:TAKER:MAKER/,
    "venue announce spot-fees 5:1%:0%": /begin at 0/,
    "venue announce tick ETH/USD 0.01": /this tick and lot already/,
    [`venue announce fee-account ${testnetAccount(5).id}`]: /spot deposit/,
    [`venue announce issuer ETH ${testnetAccount(5).id}`]: /needs an account in ETH/,
    [`venue announce issuer USDC ${testnetAccount(5).id}`]: /never changes/,
    "venue entrust ETH": /Only the issuer/,
    "feed remove OLD/USD": /uses this feed/,
    "perp contract withdraw-fund OLD/USD": /Settle it first/,
  };
  // The sender is no signer, so nothing is announced.
  for (const [line, message] of Object.entries(messages)) t.match((await send("two", line)).stderr, message, line);
});

t.test(
  "VF21, X334, X335: announcements make their changes without a plan, and a delisted contract leaves no feed and no fund",
  async (t) => {
    const heir = (await readAccountNames(at("net"))).get("heir");
    t.match(await send("issuer", `pay 1 ETH --to ${heir} --open`), { code: 0 });
    t.match(await send("heir", "spot deposit 1 USD"), { code: 0 });
    t.match(await send("two", "perp contract fund OLD-PERP 25"), { code: 0 });
    delete venue.perpetuals.contracts["OLD/USD"];
    delete venue.feeds.prices["OLD/USD"];
    await expectWays(t, CHANGES["by announcement"], ["commands", "later"]);
    const ran = await apply();
    t.notMatch(ran, "upgrade submit");
    t.match(ran, "feed remove OLD/USD");
    t.match(ran, /perp contract segregate .*--isolated/s);
    const switched = structuredClone(venue);
    delete venue.perpetuals.lastDay;
    await expectWays(t, "perpetuals.margin: portfolio\nperpetuals.contracts.BTC/USD.isolated: true", ["fixed"]);
    venue = switched;
    const { json } = await send("two", "perp contract withdraw-fund OLD/USD");
    t.match(json, { amount: "25" });
    t.match(await send("three", `venue approve ${json.announcement.announcement}`), { code: 0 });
    await until("the fund is out", async () => (await run("venue", "show")).json.enacted[0].operation === "margin.withdrawFund");
    t.match(await send("heir", "spot deposit 120 USD"), { code: 0 }, "the new fee account began with 100");

    const termsOf = async (line) => (await send("two", `venue announce ${line}`)).json.announcements[0].terms;
    t.match(await termsOf("tick ETH/USD 0.5"), { market: "ETH/USD", tick: "0.5", lot: "0.01" });
    t.strictSame(await termsOf("spot-fees 0:0.1%:-0.01%"), { tier1: "from 0: taker 0.1%, maker -0.01%" });
  },
);

t.test("VF21: one plan makes its changes without an announcement", async (t) => {
  edit("custody.etherPrice: 3000");
  await expectWays(t, CHANGES["by plan"], ["plan"]);
  t.match(await apply(), /^(upgrade .*\n?)+$/);
});

t.test("VF21: what changes at once needs only new files", async (t) => {
  writeFileSync(at("prices.csv"), "time,close\n1700000000,60000\n");
  mkdirSync(at("net", "three"));
  edit(CHANGES["at once"]);
  t.match(await apply(), /^upgrade plan .* --write-files$/);
  t.match(readFileSync(at("net", "reporter-1", "venue.yaml"), "utf8"), "wss://prices.example");
  t.match(readFileSync(at("net", "three", "venue.yaml"), "utf8"), "0.07%");
});
