/** A consortium on real processes, by the commands and the application of its guide. All that the run prints and writes is kept, and
 *  searched for words of money at the end (OG1). The nodes offer snapshots after a few blocks. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, cpSync, existsSync, openSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { charterText, readCharter } from "../../cli/consortium/founding.ts";
import { revisionOfEntry, withRevision } from "../../crypto/planned_revision.ts";
import { MODULES } from "../../modules/index.ts";
import { runMemberCommand } from "../../modules/members/commands/request.ts";
import { runCommandLine } from "../../node/operator/command_line.ts";
import { blocksOf } from "../../scripts/docs/blocks.ts";
import { createConsortium, readMemberAccount } from "../../scripts/entries/node.ts";
import { chooseFreePorts } from "../../testnet/network/ports.ts";
import { addToJson, said, until } from "../support/local_nodes.ts";
import { runSealstone } from "../support/run_sealstone.ts";

t.setTimeout(500_000);

const GUIDE = "docs/operate/consortium.md";
const MONEY = /asset|(?<![a-z])fees?(?![a-z])|fee[A-Z]|deposit|\bbonds?\b|balance|\bfund(s|ed)?\b|\bpa(y|ys|id)\b|\bUSD\b/i;
const NAMES = ["acme", "globex", "initech", "umbrella", "hooli", "spare"];
const [FOUNDERS, VOTERS] = [NAMES.slice(0, 4), NAMES.slice(0, 3)];
const files = blocksOf(GUIDE).flatMap(({ markers, text }) => (markers.file === undefined ? [] : [[markers.file, text]]));
const directory = t.testdir({ ...Object.fromEntries(files), passphrase: `${process.env.SEALSTONE_PASSPHRASE}\n` });
const at = (...path) => join(directory, ...path);
const ports = await chooseFreePorts(2 * NAMES.length);
const urlOf = (name) => `http://127.0.0.1:${ports[NAMES.length + NAMES.indexOf(name)]}`;
const configOf = (name) => ["--config", at(name, "config.json")];
const memberFileOf = (name) => JSON.parse(readFileSync(at(name, "member.json"), "utf8"));
const idOf = (name) => memberFileOf(name).keys.ed25519PublicKey;
const logOf = (name) => readFileSync(at(name, "log"), "utf8");
const ask = (name, path) =>
  fetch(`${urlOf(name)}/v1/${path}`).then(
    (response) => response.json(),
    () => ({}),
  );
const printed = [];
const nodes = new Map();

async function run(...args) {
  const { code, stdout, stderr } = await runSealstone(...args, "--text");
  printed.push(stdout, stderr);
  return { code, text: stdout + stderr };
}

async function succeed(...args) {
  const { code, text } = await run(...args);
  if (code !== 0) throw new Error(`${args.join(" ")}: ${text}`);
  return text;
}

function start(name, application) {
  const script = join(import.meta.dirname, "../support/short_chain_validator.ts");
  const log = openSync(at(name, "log"), "a");
  const args = [script, at(name, "config.json"), at("passphrase"), "--application", at(application)];
  nodes.set(name, spawn(process.execPath, args, { stdio: ["ignore", log, log] }));
}

async function stop(name) {
  const child = nodes.get(name);
  if (child.exitCode === null && child.signalCode === null) await Promise.all([once(child, "exit"), child.kill()]);
}

t.teardown(() => Promise.all([...nodes.keys()].map(stop)));
const untilReady = (name) =>
  until(`${name} is ready`, () =>
    fetch(`${urlOf(name)}/ready`).then(
      async (response) => (await response.text()) !== undefined && response.ok,
      () => false,
    ),
  );
const post = (title, seed, name = "acme") =>
  run("module", "notices", "post", "--title", title, "--seed-file", at(seed), "--node", urlOf(name));
const joinAs = (name, ...more) =>
  succeed("consortium", "join", at(name), at("consortium.json"), "--rpc-port", new URL(urlOf(name)).port, ...more);

/** What the organisation that founds could try. All founders would still see one chain id. */
async function refusesDoctoredFiles(t) {
  const check = (file, ...more) => run("consortium", "join", at("globex"), at(file), ...more);
  t.match(await check("consortium.json"), { code: 1, text: /add --application/ });
  t.match(await check("consortium.json", "--application", at("notices_2.ts")), { code: 1, text: /and yours has/ });
  for (const [doctor, text] of [
    [({ genesis }) => Object.assign(genesis.validators[0], { weight: 7 }), /other rules/],
    [({ genesis }) => Object.assign(genesis.members, { voiceMs: 1 }), /other rules/],
    [({ genesis }) => Object.assign(genesis.validators[1], { sealingPublicKey: genesis.validators[0].sealingPublicKey }), /other keys/],
    [({ addresses }) => addresses.splice(0, 1, memberFileOf("spare").address), /has not signed the address/],
  ]) {
    const charter = JSON.parse(readFileSync(at("consortium.json"), "utf8"));
    doctor(charter);
    writeFileSync(at("doctored.json"), JSON.stringify(charter));
    t.match(await check("doctored.json", "--application", at("notices.ts")), { code: 1, text });
  }
  t.notOk(existsSync(at("globex/config.json")));
}

/** Release 0.8.0 founded at revision 5. */
async function takesEarlierRevision(t) {
  const charter = await readCharter(at("consortium.json"));
  const { plan } = charter.genesis;
  const unrevised = { ...charter.genesis, plan: { ...plan, modules: plan.modules.filter((entry) => revisionOfEntry(entry) === 0) } };
  cpSync(at("globex"), at("earlier"), { recursive: true });
  for (const [revision, outcome] of [
    [4, { code: 1, text: /other rules/ }],
    [5, { code: 0, text: /has revision 5 of the rules.*claiming each new key/ }],
  ]) {
    writeFileSync(at("earlier.json"), charterText({ ...charter, genesis: withRevision(unrevised, revision) }));
    t.match(await run("consortium", "join", at("earlier"), at("earlier.json"), "--application", at("notices.ts")), outcome);
  }
}

t.test("OG6: each organisation makes its own keys, one command founds, and a writer writes", async (t) => {
  for (const [index, name] of NAMES.entries())
    await succeed("consortium", "keygen", at(name), "--address", `/ip4/127.0.0.1/tcp/${ports[index]}`);
  const found = ["consortium", "found", ...FOUNDERS.map((name) => at(name, "member.json")), "--application", at("notices.ts")];
  const out = ["--out", at("consortium.json")];
  t.match(await run(...found, ...out), { code: 1, text: /noticesMax: must be/ });
  t.match(await run(...found, at("acme/member.json"), ...out), { code: 1, text: /has the keys of an earlier file/ });
  t.match(await run("consortium", "keygen", at("acme"), "--address", "/ip4/127.0.0.1/tcp/1"), { code: 1, text: /is never replaced/ });
  t.match(await run("consortium", "keygen", at("none"), "--address", "example.org"), { code: 1, text: /--address/ });
  const [chainId] = /[0-9a-f]{64}/.exec(await succeed(...found, "--parameters", '{"noticesMax":1000}', ...out));
  t.match(await run(...found.toSpliced(2, 2), "--out", at("two.json")), { code: 1, text: /needs 3 founders/ });
  writeFileSync(at("moved.json"), JSON.stringify({ ...memberFileOf("acme"), address: memberFileOf("spare").address }));
  const moved = [...found.with(2, at("moved.json")), "--parameters", '{"noticesMax":1}', "--out", at("two.json")];
  t.match(await run(...moved), { code: 1, text: /moved.json was edited/ });
  await refusesDoctoredFiles(t);
  await takesEarlierRevision(t);
  for (const name of FOUNDERS)
    t.match(await joinAs(name, "--application", at("notices.ts")), new RegExp(`${chainId}[^]*"noticesMax":1000`));
  for (const name of FOUNDERS) start(name, "notices.ts");
  for (const name of FOUNDERS) await untilReady(name);
  await succeed("account", "create", "--out", at("stranger.seed"));
  t.match(await post("no", "stranger.seed"), { code: 1, text: /writes for no member/ });
  await succeed("consortium", "add-writer", at("app.seed"), ...configOf("acme"));
  t.equal((await post("hello", "app.seed")).code, 0);
  await until("all have it", async () => (await ask("umbrella", "modules/notices/tables/notices/entry?title=hello")).value !== null);
  t.match(await succeed("module", "notices", "notices", "--title", "hello", "--prove", "--node", urlOf("umbrella")), idOf("acme"));
});

t.test("OG7: a plan covers the file, so another one is not signed, and a node with it says so", async (t) => {
  writeFileSync(at("other.ts"), readFileSync(at("notices_2.ts")));
  appendFileSync(at("other.ts"), "// edited\n");
  for (const name of FOUNDERS) {
    await stop(name);
    start(name, name === "umbrella" ? "other.ts" : "notices_2.ts");
  }
  for (const name of FOUNDERS) await untilReady(name);
  const [second, node] = [
    ["--application", at("notices_2.ts")],
    ["--node", urlOf("acme")],
  ];
  await succeed("upgrade", "plan", "notices", ...second, "--height", "+40", "--out", at("plan.json"), ...node);
  const plan = JSON.parse(readFileSync(at("plan.json"), "utf8"));
  t.match(plan.modules, [{ name: "notices", version: 2, parameters: { noticesMax: 1_000 } }, { parameters: { applicationVersion: 2 } }]);
  const sign = (name, file, more) => run("upgrade", "sign", at(file), ...configOf(name), ...more, "--out", at(`${name}.sig.json`));
  t.match(await sign("umbrella", "plan.json", ["--application", at("other.ts")]), { code: 1, text: /not signed: .* and yours has/ });
  writeFileSync(at("bare.json"), JSON.stringify({ ...plan, modules: plan.modules.slice(0, 1) }));
  t.match(await sign("acme", "bare.json", second), { code: 1, text: /lacks the hash/ });
  for (const name of VOTERS) t.equal((await sign(name, "plan.json", second)).code, 0);
  await succeed("upgrade", "submit", ...VOTERS.map((name) => at(`${name}.sig.json`)), "--seed-file", at("app.seed"), ...second, ...node);
  for (let count = 0; (await ask("acme", "status")).height < plan.height + 32; count++) await post(`filler ${count}`, "app.seed");
  await succeed("module", "notices", "withdraw", "--title", "hello", "--seed-file", at("app.seed"), ...node);
  await stop("umbrella");
  writeFileSync(at("umbrella/first.log"), logOf("umbrella"));
  writeFileSync(at("umbrella/log"), "");
  start("umbrella", "other.ts");
  await untilReady("umbrella");
  const differs = /the application's file differs/;
  t.match(readFileSync(at("umbrella/first.log"), "utf8"), differs, "when the chain accepts the plan");
  t.match(logOf("umbrella"), differs, "at its start");
  t.notMatch(logOf("acme"), differs);
});

t.test("OG9: a stranger is refused, and after the vote it loads a snapshot, validates and writes", async (t) => {
  t.match(await joinAs("hooli"), /You are no founder/);
  start("hooli", "notices_2.ts");
  const refusals = async () =>
    Number(/^sealstone_closed_refusals_total\S* (\d+)/m.exec(await (await fetch(`${urlOf("acme")}/metrics`)).text())?.[1]);
  const admit = (name) => succeed("consortium", "admit", at("hooli/request.json"), ...configOf(name));
  t.match(await admit("acme"), /1 of the 3 votes/);
  t.match(await admit("globex"), /2 of the 3 votes/);
  const before = await refusals();
  await until("it is refused", async () => (await refusals()) > before && (await ask("hooli", "status")).height !== undefined);
  t.equal((await ask("hooli", "status")).height, 0);
  t.match(await admit("initech"), /3 of the 3 votes/);
  await until("it is a validator", async () => typeof (await ask("hooli", "members")).own?.seat === "number");
  t.match(await ask("hooli", "blocks/1"), { error: { code: "pruned" } }, "it has not replayed the chain");
  await succeed("consortium", "add-writer", at("hooli.seed"), ...configOf("hooli"));
  t.equal((await post("new", "hooli.seed", "hooli")).code, 0);
});

t.test("OG2: a vote removes a member as writer, as validator and from the network", async (t) => {
  await succeed("consortium", "add-writer", at("umbrella.seed"), ...configOf("umbrella"));
  for (const name of [...VOTERS, "hooli"]) await succeed("consortium", "remove", idOf("umbrella").slice(0, 12), ...configOf(name));
  t.match(await post("late", "umbrella.seed", "hooli"), { code: 1, text: /notMember/ });
  await until("it has no seat", async () => (await ask("acme", "members")).seats.length === 4);
  await until("it is disconnected", async () => (await ask("acme", "status")).peers.length === 3);
  const listed = await succeed("consortium", "members", ...configOf("acme"));
  t.match(listed, /has 4 validators/);
  const rowOf = (name) => new RegExp(`^${idOf(name).slice(0, 12)} .*`, "m").exec(listed)[0].split(/ {2,}/);
  t.match(listed, /Votes to remove/);
  t.equal(rowOf("umbrella")[1], "not a member");
  t.same([rowOf("acme")[4], rowOf("globex")[4]], ["(this node)", `/ip4/127.0.0.1/tcp/${ports[1]}`]);
  const [writer] = /[0-9a-f]{64}/.exec(await succeed("consortium", "add-writer", at("app.seed"), ...configOf("acme")));
  await succeed("consortium", "remove-writer", writer, ...configOf("acme"));
  t.equal((await post("late", "app.seed")).code, 1);
});

t.test("OG9: a member replaces its machine, and the old one is disconnected", async (t) => {
  await joinAs("spare");
  const { address } = memberFileOf("spare");
  t.match(await said(() => runMemberCommand(["address", address, ...configOf("globex")])), { code: 0 });
  start("spare", "notices_2.ts");
  await until("it has caught up", async () => (await ask("spare", "members")).epoch === (await ask("acme", "members")).epoch);
  t.match(await said(() => runMemberCommand(["rotate", ...configOf("spare"), "--owner", at("globex/keys.json")])), { code: 0 });
  t.type((await ask("spare", "members")).own.seat, "number", "it has taken over when the command returns");
  await until("it is disconnected", async () => (await ask("acme", "status")).peers.length === 3);
});

t.test("OG3: a new key takes a member over, and the old one controls nothing", async (t) => {
  await t.rejects(runMemberCommand(["owner", at("app.seed"), ...configOf("initech")]), /change-owner/);
  t.match(await run("consortium", "change-owner", at("app.seed"), ...configOf("initech")), { code: 1, text: /has been used/ });
  const [heir] = /[0-9a-f]{64}/.exec(await succeed("account", "create", "--out", at("owner.seed")));
  await succeed("module", "consortium", "invite", "--account", heir, "--seed-file", at("acme/keys.json"), "--node", urlOf("acme"));
  await succeed("consortium", "change-owner", at("owner.seed"), ...configOf("initech"));
  t.match(await run("consortium", "leave", ...configOf("initech")), { code: 1, text: /owns no member/ });
  await succeed("consortium", "leave", ...configOf("initech"), "--owner", at("owner.seed"));
});

t.test("OG1: a successor chain is a consortium, in which only the new validators and their writers write", async (t) => {
  await succeed("consortium", "add-writer", at("kept.seed"), ...configOf("acme"));
  await Promise.all([...nodes.keys()].map(stop));
  writeFileSync(at("survivor.json"), JSON.stringify(JSON.parse(readFileSync(at("acme/member.json"), "utf8")).keys));
  const from = ["--from-store", at("acme/config.json"), "--application", at("notices_2.ts"), "--restart-heights"];
  const words = ["genesis", ...from, "--name", "second", "--out", at("acme/second.json"), at("survivor.json")];
  t.match(await said(() => runCommandLine(words, { modules: MODULES })), { code: 0 });
  addToJson(at("acme/config.json"), { genesis: "second.json", dataDirectory: "data-2", counterFile: "data-2.counter", peers: [] });
  start("acme", "notices_2.ts");
  await untilReady("acme");
  t.equal((await post("kept", "kept.seed")).code, 0);
  t.match(await post("gone", "hooli.seed"), { code: 1, text: /notMember/ });
  await succeed("consortium", "add-writer", at("second.seed"), ...configOf("acme"));
  t.equal((await post("second", "second.seed")).code, 0);
});

t.test("OG6: a consortium on one machine, which leaves nothing after a mistake", async (t) => {
  const application = at("notices.ts");
  await t.rejects(createConsortium(at("local"), { application }), /noticesMax/);
  t.notOk(existsSync(at("local")));
  await succeed("consortium", "init", at("local"), "--application", application, "--parameters", '{"noticesMax":1}');
  const account = await readMemberAccount(at("local/member2/config.json"), { passphraseFile: at("local/member2/passphrase") });
  t.equal(account.id, idOf("local/member2"));
});

t.test("OG1: no command, file, log or page of the run speaks of money", async (t) => {
  const node = ["--node", urlOf("acme")];
  for (const args of [["query", "status"], ["why"], ["module", "list"], ["upgrade", "show"], ["query", "block", "2"]])
    await succeed(...args, ...node);
  for (const words of [[], ["post"], ["notices"]]) await run("module", "notices", ...words, "--help", ...node);
  const commands = [...(await succeed("consortium", "--help")).matchAll(/^ {2}([a-z][a-z-]+) /gm)].map(([, name]) => name);
  t.ok(commands.includes("admit"));
  for (const name of commands.filter((each) => !["help", "sealstone"].includes(each))) await succeed("consortium", name, "--help");
  const written = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && !entry.parentPath.includes("/data") && !entry.name.endsWith(".state"))
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), "utf8"));
  const pages = [GUIDE, "docs/reference/consortium.md"].map((page) => readFileSync(join(import.meta.dirname, "../..", page), "utf8"));
  // Keys and hashes may spell "fee".
  const lines = [...printed, ...written, ...pages].flatMap((text) => text.replace(/\b[0-9a-f]{8,}\b|\/p2p\/\w+|12D3\w+/g, "").split("\n"));
  t.ok(lines.length > 500 && MONEY.test('"feeAsset": 1'));
  t.same([...new Set(lines.filter((line) => MONEY.test(line)))], []);
});
