/** `sealstone module` and `sealstone upgrade` against a real validator, whose application goes from version 1 to version 2. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import t from "tap";
import { maturityOf } from "../../cli/maturity.ts";
import { draftPlan } from "../../cli/upgrade_draft.ts";
import { raisesOf } from "../../cli/upgrade_raises.ts";
import { requireSafeReplacements } from "../../cli/upgrade_replacements.ts";
import { createTrader, openAccount, prepareBundle, signOpen, transfer } from "../../client/index.ts";
import { declarationHashOf, plannedModuleOf } from "../../crypto/table_proof.ts";
import { markets } from "../../exchange/modules/markets/api.ts";
import { runRegistration } from "../../modules/builders/commands/registration.ts";
import { plannableOf } from "../../node/config/named_modules.ts";
import { withApplication } from "../../node/modules/application_file.ts";
import { FEE_ASSET } from "../../testnet/network/parameters.ts";
import { toHex } from "../../types/bytes.ts";
import { declarationFromJson } from "../../types/modules/declaration_json.ts";
import { delayProofs } from "../support/late_proofs.ts";
import { joinUpgradedChain, jsonOf, makeKeys, said, until } from "../support/local_nodes.ts";
import { MODULES } from "../support/modules.ts";
import { runSealstone } from "../support/run_sealstone.ts";
import { SHOP_FILE, startShopChain } from "../support/shop_chain.ts";

t.setTimeout(240_000);

const { directory, configFile, chainId, node, seeds, accounts } = await startShopChain(t);
const at = (name: string): string => join(directory, name);
writeFileSync(at("alice.seed"), toHex(seeds[0] as Uint8Array));
const PAYER = ["--seed-file", at("alice.seed")];
const online = (...args: string[]) => runSealstone(...args, "--node", node.rpcUrl);
const shop = (...args: string[]) => online("module", "shop", ...args);
const NOTE = "--not a flag\u001b[2J";
const OFFER = ["offer", "--item", "tea", "--price", "12", `--note=${NOTE}`, "--count", "3", ...PAYER];

t.test("module: lists the modules, and derives help from the declaration", async (t) => {
  const listed = { name: "shop", version: 1, operations: ["offer", "give"], tables: ["offers", "gifts"], queries: ["total"] };
  t.hasStrict((await online("module", "list")).json, { modules: [{ name: "revision" }, listed], plan: null });
  t.match(await shop(), { code: 0, stdout: /offer \[options\].*offers \[options\].*total.*events.*taken: Offer another item\./s });
  t.match(await shop("give", "--help"), { code: 0, stdout: /--to <account>.*--tag <bytes>\s+at most 4 bytes in hex.*--no-wrap <bool>/s });
  t.match(await runSealstone("module", "--help"), { code: 0, stdout: /module list/ }, "without a node");
});

t.test("MK61: module and upgrade plan show each module's level, and the plan file has none", async (t) => {
  t.hasStrict((await online("module", "list")).json.modules, [{ maturity: "beta" }, { name: "shop", maturity: null }]);
  t.match((await online("module", "revision", "--help")).stdout, "\nMaturity: beta\n");
  t.notMatch((await shop()).stdout, "Maturity");
  const { json } = await online("upgrade", "plan", "markets", "rollups", "--height", "+100", "--out", at("levels.json"));
  t.hasStrict(json.maturity, { markets: "stable", programs: "beta", rollups: "experimental" });
  t.notMatch(readFileSync(at("levels.json"), "utf8"), "maturity");
  const served = { id: markets.id, declarationHash: declarationHashOf(markets) };
  const cases = [served, { ...served, declaration: { maturity: "beta" } }, { ...served, declarationHash: "0".repeat(64) }];
  t.strictSame(cases.map(maturityOf), ["stable", "beta", null], "without the node's word, only for the same declaration");
});

t.test("module: sends operations, and reads tables, queries and events", async (t) => {
  const sent = await shop(...OFFER, "--sealed");
  t.match(sent, { code: 0, json: { result: "ok" } });
  t.match(await shop(...OFFER), { code: 1, json: { result: "taken" }, stderr: "taken: Offer another item." });
  const to = accounts[1].id;
  const given = await shop("give", "--to", `0x${to.toUpperCase()}`, "--tag", "0AFF", "--no-wrap", "false", ...PAYER);
  t.hasStrict((await jsonOf(node, `transactions/${given.json.hash}/details`)).operations, [{ terms: { to, tag: "0aff", noWrap: false } }]);
  t.hasStrict((await shop("gifts", "--to", to, "--prove")).json, { value: { tag: "0aff" }, isProven: true });
  const value = { seller: accounts[0].id, price: "12", note: NOTE, count: 3 };
  const proven = await shop("offers", "--item", "tea", "--prove", "--chain", chainId);
  t.hasStrict(proven.json, { value, isProven: true });
  t.notMatch(proven.stdout, "\u001b");
  t.hasStrict((await shop("offers", "--item", "coffee")).json, { value: null, isProven: false });
  t.hasStrict((await shop("gifts")).json, { entries: [{ key: { to }, value: { tag: "0aff" } }], next: null });
  t.hasStrict((await shop("total", "--item", "tea", "--times", "2")).json, { output: { total: "24" } });
  await until("the events are written", async () => (await shop("events", "given")).json.events.length > 0);
  t.hasStrict((await shop("events", "offered", "--item", "tea")).json.events, [{ transaction: sent.json.hash, fields: { price: "12" } }]);
});

t.test("module: --prove shows what the previous command wrote, although the certified state lags", async (t) => {
  delayProofs(t);
  const to = "77".repeat(32);
  const [offer, gift] = [() => shop("offers", "--item", "milk", "--prove"), () => shop("gifts", "--to", to, "--prove")];
  t.hasStrict((await offer()).json, { value: null, isProven: true });
  t.equal((await shop(...OFFER.with(OFFER.indexOf("tea"), "milk"))).code, 0);
  t.hasStrict((await offer()).json, { value: { price: "12" }, isProven: true }, "a new entry");
  t.match((await gift()).stderr, "absenceUnprovable");
  for (const tag of ["01", "02"]) {
    t.equal((await shop("give", "--to", to, "--tag", tag, "--no-wrap", "false", ...PAYER)).code, 0);
    t.hasStrict((await gift()).json, { value: { tag }, isProven: true }, "a new entry of an unordered table, then its change");
  }
});

t.test("pay: its JSON says what was paid to whom, however the amount was given", async (t) => {
  const to = accounts[1].id;
  const paid = { code: 0, to, amount: "0.25", units: "250000", asset: FEE_ASSET, reference: null };
  t.hasStrict((await online("pay", "0.250", "--to", to, ...PAYER)).json, paid);
  t.hasStrict((await online("pay", "--amount", "250000", "--to", to, ...PAYER)).json, paid);
  const unknown = await online("pay", "--amount", "5", "--asset", "77", "--to", to, ...PAYER);
  t.hasStrict(unknown, { code: 1, json: { amount: null, units: "5", asset: 77 } }, "an asset that does not exist");
});

t.test("--text: a pipe gets the text for people, and JSON again without it", async (t) => {
  const cases = [
    [["pay", "0.25", "--to", accounts[1].id, ...PAYER, "--text"], /^Paid 0\.25 /m],
    [["module", "list", "--text"], /^Module +Version/m],
    [["module", "--text", "shop", "offers", "--item", "tea"], /^ *price: +12$/m],
    [["module", "shop", "offers", "--item", "tea", "--text"], /^ *price: +12$/m],
  ] as const;
  const results = [];
  for (const [words] of cases) results.push(await online(...words));
  for (const [at, [words, stdout]] of cases.entries()) t.match(results[at], { code: 0, stdout }, words.join(" "));
  t.ok((await online("module", "list")).json);
  t.match(await online("why", "--text", "--json"), { code: 1, stderr: /exclude each other/ });
});

t.test("CL14: module: with --chain it signs only by a declaration that a proof covers", async (t) => {
  const offer = (item: string) => shop(...OFFER.with(OFFER.indexOf("tea"), item), "--chain", chainId);
  t.match(await offer("rice"), { code: 0, json: { result: "ok" } });
  // The node swaps the names of two operations, and reports the hash that fits.
  const honest = globalThis.fetch;
  t.teardown(() => Object.assign(globalThis, { fetch: honest }));
  globalThis.fetch = async (url, init) => {
    const response = await honest(url, init);
    if (!String(url).endsWith("/v1/modules")) return response;
    const list = await response.json();
    const active = list.modules.at(-1);
    active.declaration.operations.reverse();
    active.declarationHash = declarationHashOf(declarationFromJson(active.declaration).api);
    return Response.json(list);
  };
  t.match(await offer("salt"), { code: 1, stderr: /^otherDeclaration/, stdout: /^$/ });
});

t.test("module: each mistake is named", async (t) => {
  const cases = [
    [["shpo"], /"shpo" is not active on this chain \(did you mean "shop"\?\)/],
    [["shop", "ofer"], /unknown command 'ofer'.*offer/s],
    [["shop", "offer", "--item", "tea"], /required option '--price <u128>'/],
    [["shop", ...OFFER, "--price", "1.5"], /'1\.5' is invalid\. Expected a whole number from 0/],
    [["shop", ...OFFER, "--item", "x".repeat(17)], /at most 16 bytes/],
    [["shop", "offers", "--prove"], /whole key; missing: item/],
    [["shop", "offers", "--item", "tea", "--count", "2"], /belong to a page/],
    [["shop", "gifts", "--to", accounts[0].id, "--prove"], /absenceUnprovable/],
    [["shop", "offers", "--chain", "ab".repeat(32)], /runs chain/],
    [["list", "--all"], /"--all" is not expected/],
  ] as const;
  for (const [words, stderr] of cases) t.match(await online("module", ...words), { code: 1, stderr, stdout: /^$/ }, words.join(" "));
});

async function signed(name: string, change: object, key = ["--config", configFile]): Promise<string> {
  const { height, nextSequence: sequence } = (await online("upgrade", "show")).json;
  const plan = { chainId, name, sequence, height: height + 100_000, modules: [{ name: "shop", version: 2 }], ...change };
  writeFileSync(at(`${name}.json`), JSON.stringify(plan));
  const { code, stderr } = await runSealstone("upgrade", "sign", at(`${name}.json`), ...key, "--application", SHOP_FILE, "--out", at(name));
  return code === 0 ? at(name) : stderr;
}
const submit = (...files: string[]) => online("upgrade", "submit", ...files, ...PAYER, "--application", SHOP_FILE);

t.test("upgrade: what the chain would refuse is not submitted, and says why", async (t) => {
  await makeKeys(directory, "stranger");
  const good = await signed("good", {});
  const file = JSON.parse(readFileSync(good, "utf8"));
  writeFileSync(at("damaged"), JSON.stringify({ ...file, chainId: "ab".repeat(32) }));
  const stranger = await signed("stranger", {}, ["--key-file", at("stranger-keys.json")]);
  const cases = [
    [[stranger], /not signed by a current validator.*planQuorum.*weight 0 of 1/s],
    [[at("good.json")], /planQuorum/],
    [[await signed("late", { height: 1 })], /planTooLate/],
    [[await signed("skipping", { sequence: 5 })], /planSequence/],
    [[good, at("late.json")], /are of different plans/],
    [[at("damaged")], /is damaged \(the signature does not verify\)/],
  ] as const;
  for (const [files, stderr] of cases) t.match(await submit(...files), { code: 1, stderr, stdout: /^$/ }, String(stderr));
  t.match(await signed("foreign", { chainId: "ab".repeat(32) }), /this validator runs chain/);
  t.match(await signed("good", {}), /exists and is not replaced/);
  t.match(await runSealstone("upgrade", "sign", good, "--config", configFile, "--out", at("again")), {
    stderr: /sign the plan file itself/,
  });
  t.match((await online("upgrade", "show")).json, { nextSequence: 1, pending: null });
});

t.test("UP18: upgrade plan lists the rows that go, and no command takes a version that does not name them", async (t) => {
  const fileOf = (name: string, replaces: string): string => {
    const source = `import { defineApplication } from "${new URL("../../scripts/entries/engine.ts", import.meta.url)}";
      import { shop as previous } from "${pathToFileURL(SHOP_FILE)}";
      const fieldsOf = (layouts) => Object.fromEntries(Object.values(layouts).map(({ name, fields }) => [name, fields]));
      const [operations, events] = [previous.operations, previous.events].map(fieldsOf);
      const kept = { operations, events, errors: { taken: "Offer another item." }, execute: previous.handlers.execute };
      export const application = defineApplication({ name: "shop", version: 2, previous, ...kept, replaces: ${replaces} });`;
    writeFileSync(at(name), source);
    return at(name);
  };
  const [named, unnamed] = [fileOf("named.mjs", '{ offers: "discarded", gifts: "discarded" }'), fileOf("unnamed.mjs", "{}")];
  const plan = (file: string) =>
    online("upgrade", "plan", "shop", "--height", "+9000", "--out", at("loss.json"), "--application", file, "--text");
  const refusal = { code: 1, stderr: /shop cannot go to version 2, since it lacks the table offers/ };
  t.match(await plan(unnamed), refusal);
  t.match(await plan(named), { code: 0, stdout: /shop\.offers has \d+ rows?, which the plan DELETES\.\n( {2}.*\n)* {2}\{"item":"tea"\}/ });
  const sign = (file: string) =>
    runSealstone("upgrade", "sign", at("loss.json"), "--config", configFile, "--force", "--out", at("loss"), "--application", file);
  t.match(await sign(unnamed), refusal);
  t.match(await sign(named), { code: 0 });
  t.match(await online("upgrade", "submit", at("loss"), ...PAYER, "--force", "--application", unnamed), refusal);
});

t.test("upgrade: a plan is pending, is cancelled, and a later one replaces the module", async (t) => {
  const accepted = await submit(at("good"), at("good"));
  t.match(accepted, { code: 0, json: { result: "ok", signatures: { hasQuorum: true, signedWeight: 1 } } });
  t.match((await jsonOf(node, `transactions/${accepted.json.transaction}/details`)).operations, [{ kind: "kernel.submitPlan" }]);
  const pending = { name: "good", modules: [{ name: "shop", version: 2, isInstalled: true }] };
  t.hasStrict((await online("upgrade", "show")).json, { nextSequence: 2, pending });
  const { stderr } = await online("upgrade", "plan", "markets", "--height", "+100", "--out", at("replacing.json"));
  t.match(stderr, 'replaces the pending plan "good"');
  t.match(await submit(at("good")), { code: 1, stderr: /planSequence/ });
  t.equal((await submit(await signed("cancel", { modules: [] }))).code, 0);
  const { height } = (await online("upgrade", "show")).json;
  t.equal((await submit(await signed("soon", { height: height + 60 }))).code, 0);
  await until("version 2 runs", async () => (await online("upgrade", "show")).json.active.at(-1).version === 2);
  t.match((await online("upgrade", "show")).json, { pending: null, lastPlan: { name: "soon", isApplied: true } });
  t.match((await shop("offers", "--item", "tea", "--prove")).json, { value: { price: "12" } }, "the routes of version 2 respond");
  t.match(await shop("retract", "--item", "tea", ...PAYER), { code: 0 });
  t.equal((await shop("events", "offered", "--item", "tea")).json.events.length, 1, "the events of version 1 stay");
});

t.test("UP9: a plan activates builders; a new builder registers and builds a block", async (t) => {
  const { height } = (await online("upgrade", "show")).json;
  const modules = [{ name: "builders", version: 1, parameters: { bondMin: "1000" } }];
  t.equal((await submit(await signed("builders", { height: height + 30, modules }))).code, 0);
  await until("it takes bids", async () => (await jsonOf(node, "status")).builders !== null);
  const joining = { name: "b0", role: { builder: { strategy: "plain" } }, refusal: /takes no builders/ };
  const builder = await joinUpgradedChain(t, { directory, node, modules: await withApplication(MODULES, SHOP_FILE), ...joining });
  const payer = createTrader({ rpc: node.rpc, chainId, account: accounts[1], deadlineMs: 60_000 });
  const own = { account: builder.account, to: builder.account, asset: FEE_ASSET };
  await payer.send([openAccount(own), transfer({ ...own, amount: 10_000n })]);
  t.match(await said(() => runRegistration("register", ["--config", builder.config, "--bond", "5000", "--rpc", node.rpcUrl])), { code: 0 });
  await until("the validator has a link with it", async () => (await jsonOf(node, "status")).builders.links === 1);
  const { executedHeight: from } = await jsonOf(node, "status");
  const terms = { account: accounts[1], chainId, nonce: 50, expiryHeight: from + 200, feeMax: 100n };
  const { transaction } = signOpen({ ...terms, operations: [transfer({ ...own, amount: 500n })] });
  const { bundle } = prepareBundle({ transactions: [transaction], from, to: from + 200, tip: 500n });
  t.hasStrict(await builder.rpc.submitBundle(bundle), { ok: true });
  await until("the bundle is settled", async () =>
    ["included", "notIncluded"].includes((await jsonOf(builder, `bundles/${bundle.id}`)).status),
  );
  t.hasStrict(await jsonOf(builder, `bundles/${bundle.id}`), { status: "included" });
});

t.test("UP18: no command takes a migration that the chain's revision would not check", async (t) => {
  const source = `import { defineApplication, t } from "${new URL("../../scripts/entries/engine.ts", import.meta.url)}";
    const of = (count, more) => defineApplication({ name: "sum", tables: { sum: { key: {}, value: { count } } }, operations: {}, execute: {}, ...more });
    export const application = of(t.u32, { version: 2, previous: of(t.u8), replaces: { sum: "migrated" }, activate() {} });`;
  writeFileSync(at("sum.mjs"), source);
  const known = await plannableOf(await withApplication([], at("sum.mjs")));
  const revisionAt = (version: number) => ({ id: 25, name: "revision", version });
  const check = (modules, ...more) => requireSafeReplacements([{ name: "sum", version: 2 }, ...more], known, { modules, lastPlan: null });
  for (const modules of [[], [revisionAt(4)]]) t.throws(() => check(modules), /raise it first/);
  t.doesNotThrow(() => check([revisionAt(5)]));
  t.doesNotThrow(() => check([revisionAt(4)], { name: "revision", version: 5 }));
});

t.test("UP19: no command takes an application's active or dropped version, and the correction skips it", async (t) => {
  const fileOf = (name: string, imports: string, more: string): string => {
    const source = `import { defineApplication } from "${new URL("../../scripts/entries/engine.ts", import.meta.url)}";
      ${imports}
      export const application = defineApplication({ name: "tally", operations: { add: {} }, execute: { add: () => "ok" }, ${more} });`;
    writeFileSync(at(name), source);
    return at(name);
  };
  const imports = 'import { application as previous } from "./tally1.mjs";';
  fileOf("tally1.mjs", "", "");
  const second = fileOf("tally2.mjs", imports, "version: 2, previous");
  const third = fileOf("tally3.mjs", `${imports} import { application as dropped } from "./tally2.mjs";`, "version: 3, previous, dropped");
  const [two, three] = await Promise.all([second, third].map(async (file) => plannableOf(await withApplication([], file))));
  const [active, failed] = two.map(({ api }) => ({ ...plannedModuleOf(api), name: api.name }));
  const modules = [{ ...active, declarationHash: active.declaration }];
  const list = { modules, configured: [], plan: null, lastPlan: { isApplied: false, modules: [failed] } };
  for (const known of [two, []]) t.throws(() => requireSafeReplacements([failed], known, list), /has dropped version 2 of tally/);
  const draft = await draftPlan({ names: ["tally"], height: 9, modules: three, list });
  t.match(draft.modules, [{ name: "tally", version: 3 }]);
  t.doesNotThrow(() => requireSafeReplacements(draft.modules, three, list));
  t.strictSame(raisesOf(list, three), [{ name: "tally", from: 1, to: 3, latest: 3, changes: [] }]);

  const refusal = { code: 1, stderr: /runs version 2 of shop already/ };
  t.match(await online("upgrade", "plan", "shop", "--height", "+9000", "--out", at("again.json"), "--application", SHOP_FILE), refusal);
  const { chainId, nextSequence: sequence } = (await online("upgrade", "show")).json;
  writeFileSync(
    at("again.json"),
    JSON.stringify({ chainId, name: "again", sequence, height: 900_000, modules: [{ name: "shop", version: 2 }] }),
  );
  const sign = ["upgrade", "sign", at("again.json"), "--config", configFile, "--out", at("again"), "--application", SHOP_FILE];
  t.match(await online(...sign, "--force"), refusal);
  t.match(await online("upgrade", "submit", at("again.json"), ...PAYER, "--force", "--application", SHOP_FILE), refusal);
});
