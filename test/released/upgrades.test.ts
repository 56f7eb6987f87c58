/** Networks that releases left behind take upgrade plans by the commands of docs/operate/upgrades.md, and the SDK still verifies
 *  them. No configuration is edited, except that ports move to free ones. The networks in `released/` of a folder `shared` beside the checkout are
 *  skipped where it is absent; one of them names a port on its chain, so they run on one runtime only. */

import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t, { type Test } from "tap";
import * as today from "../../client/index.ts";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../command/paths.ts";
import { application } from "../../examples/names.ts";
import { runMemberCommand } from "../../modules/members/commands/request.ts";
import { withApplication } from "../../node/modules/application_file.ts";
import { blocksOf } from "../../scripts/docs/blocks.ts";
import { fromHex } from "../../types/bytes.ts";
import { encodeMarketOperation } from "../../types/markets/market_operation.ts";
import { joinUpgradedChain, jsonOf, type LocalNode, said, startLocal, until } from "../support/local_nodes.ts";
import { MODULES } from "../support/modules.ts";
import { runSealstone } from "../support/run_sealstone.ts";
import { verifyFastChain } from "./fast_finality.ts";
import { FEE_ASSET, moveToFreePorts, openRelease } from "./released_network.ts";

t.setTimeout(900_000);

const NAMES_FILE = join(PROJECT_ROOT, "examples", "names.ts");
const textsOf = (wanted: string, page = "docs/operate/upgrades.md"): string[] =>
  blocksOf(page).flatMap(({ language, text }) => (language === wanted ? [text] : []));
const [NAMES_PLAN] = textsOf("json");
const [BUILT_IN] = textsOf("json", "docs/reference/plans.md");
const [MARKETS_PLAN, MEMBERS_PLAN, BUILDERS_PLAN] = JSON.parse(BUILT_IN).map((module) =>
  JSON.stringify({ name: module.name, modules: [module] }),
);
const FAST_PLAN = JSON.stringify({ name: "fast", modules: [{ name: "fastFinality", version: 1 }] });
const SHELL_BLOCKS = textsOf("sh").map((block) => block.replaceAll("npx ", "").trim().split("\n"));
const blockWith = (command: string) => SHELL_BLOCKS.find((lines) => lines.some((line) => line.includes(command)));
const SIGNING = blockWith("upgrade sign");
const SUBMITTING = blockWith("upgrade submit");
/** Enough blocks to sign and submit, also on the one chain that makes a block every 10 ms. */
const leadOf = (heartbeatMs: number): number => (heartbeatMs < 1_000 ? 400 : 24);
const BASE = 77;
const EXECUTED = { type: "executed", status: { code: 0 } };
const PATIENT = { checkpoint: "genesis", deadlineMs: 120_000 } as const;

const modules = await withApplication(MODULES, NAMES_FILE);

async function resume(t: Test, directory: string) {
  const names = readdirSync(directory).filter((name) => /^v\d$/.test(name));
  const nodes: LocalNode[] = [];
  for (const name of names.sort()) nodes.push(await startLocal(t, join(directory, name, "config.json"), { modules }));
  const [node] = nodes as [LocalNode];
  const { chainId, genesis } = (await node.rpc.genesis()).value;
  const { issuer, accounts } = JSON.parse(readFileSync(join(directory, "accounts.json"), "utf8"));
  writeFileSync(join(directory, "payer.seed"), accounts[0].seed);
  const [venue, buyer] = [issuer, accounts[0]].map(({ seed }) => today.accountFromSeed(fromHex(seed)));
  await until("it seals", async () => (await node.rpc.sealing()).value?.type === "live");
  return {
    directory,
    nodes,
    node,
    chainId,
    hasMarkets: genesis.markets !== undefined,
    lead: leadOf(genesis.parameters.heartbeatMs),
    venue,
    buyer,
  };
}

type Network = Awaited<ReturnType<typeof resume>>;

/** Runs a line of the page in the network's directory. */
async function run({ directory, node }: Network, line: string) {
  const located = (word: string): string => (word === "names.ts" ? NAMES_FILE : word.includes(".") ? join(directory, word) : word);
  const words = line.split(" ").slice(1).map(located);
  const outcome = await runSealstone(...words, ...(words[1] === "sign" ? [] : ["--node", node.rpcUrl]));
  if (outcome.code !== 0) throw new Error(`${line}: ${outcome.stderr}`);
  return outcome.json;
}

/** The page is written for four validators. Other networks get its first line for each validator. */
function commandsFor({ nodes }: Network): readonly string[] {
  if (nodes.length === 4) return [...SIGNING, ...SUBMITTING];
  const signing = nodes.map((_, index) => SIGNING[0].replaceAll("v0", `v${index}`));
  const files = nodes.map((_, index) => `v${index}.sig.json`).join(" ");
  return [...signing, `sealstone upgrade submit ${files} --seed-file payer.seed`, "sealstone upgrade show"];
}

async function upgrade(t: Test, network: Network, planText: string): Promise<void> {
  const { directory, nodes, venue } = network;
  const { chainId, height, nextSequence } = await run(network, "sealstone upgrade show");
  const plan = { ...JSON.parse(planText.replace("ACCOUNT", venue.id)), chainId, sequence: nextSequence, height: height + network.lead };
  writeFileSync(join(directory, "plan.json"), JSON.stringify(plan));
  for (const name of readdirSync(directory)) if (name.endsWith(".sig.json")) rmSync(join(directory, name));
  const printed = [];
  for (const line of commandsFor(network)) printed.push(await run(network, line));
  if (nodes.length === 4) t.hasStrict(printed[3].proposal, { result: "planQuorum", signatures: { signedWeight: 2, neededWeight: 3 } });
  t.hasStrict(printed.at(-1).pending, { name: plan.name, modules: [{ name: plan.modules[0].name, isInstalled: true }] });
  // Payments make blocks sooner than the heartbeat does.
  const payer = today.createTrader({ ...PATIENT, rpc: network.node.rpc, chainId, account: network.buyer });
  const payment = [today.transfer({ to: venue.id, asset: FEE_ASSET, amount: 1n })];
  await until("the chain is at the plan's height", async () => (await payer.send(payment)).status?.height >= plan.height);
  for (const node of nodes) await until("the plan's height is reached", async () => (await jsonOf(node, "modules")).plan === null);
  for (const node of nodes) t.hasStrict((await jsonOf(node, "modules")).lastPlan, { name: plan.name, isApplied: true });
}

/** The venue issues an asset, lists it, and sells one lot to a trader. Returns the height of the trade. */
async function trade(t: Test, { node, chainId, venue, buyer, hasMarkets }: Network) {
  const send = (who, operations) => today.createTrader({ ...PATIENT, rpc: node.rpc, chainId, account: who }).send(operations);
  const admit = (asset: number, unit: number) => encodeMarketOperation({ type: "assetAdmit", asset, grainDigits: 0, unit });
  const market = (await node.rpc.markets()).value.markets.length + 1;
  const order = { subaccount: 9, market, id: 1, price: 20_000, size: 1_000 };
  const selling = [
    today.registerAsset({ asset: BASE, decimals: 0 }),
    ...(hasMarkets ? [] : [admit(FEE_ASSET, 1_000_000)]),
    admit(BASE, 0),
    encodeMarketOperation({ type: "marketOpen", market, base: BASE, quote: FEE_ASSET, lot: 1_000, tickValue: 1 }),
    today.openSubaccount(order),
    today.deposit({ subaccount: 9, asset: BASE, grains: 1_000_000 }),
    today.placeOrder({ ...order, side: "sell", mode: "postOnly" }),
  ];
  t.hasStrict(await send(venue, selling), { ...EXECUTED, status: { operationCodeNames: selling.map(() => "ok") } });
  const money = [today.openSubaccount({ subaccount: 9 }), today.deposit({ subaccount: 9, asset: FEE_ASSET, grains: 100_000_000 })];
  t.hasStrict(await send(buyer, money), EXECUTED);
  const bought = await send(buyer, [today.placeOrder({ ...order, side: "buy" })]);
  t.hasStrict(bought, { ...EXECUTED, status: { code: 0, lane: "sealed" } });
  return bought.status.height as number;
}

async function verifyWith(t: Test, network: Network, claimed: { readonly hash: string; readonly height: number }) {
  const { node, chainId, buyer } = network;
  const height = await trade(t, network);
  const rpc = today.createRpc({ baseUrl: node.rpcUrl, deadlineMs: 60_000 });
  const light = today.createLightClient({ rpc, chainId, checkpoint: "genesis", ageMsMax: 600_000 });
  const own = { account: buyer.id, asset: FEE_ASSET };
  await until("the trade is certified", async () => (await light.balance(own)).header?.executedHeight >= height);
  t.hasStrict(await light.balance(own), { ok: true, value: (await rpc.account(own)).value.available });
  t.hasStrict(await light.balance({ ...own, asset: BASE }), { ok: true, value: undefined }, "an account that is not open");
  t.hasStrict(await light.receipt(claimed.hash), { ok: true, value: { height: claimed.height, codes: { operationCodes: [128, 128] } } });
  await until("the fill is indexed", async () => (await rpc.fills({ account: buyer.id })).value?.toHeight >= height);
  const [fill] = (await rpc.fills({ account: buyer.id })).value.fills;
  const shown = (await rpc.marketEvent(fill)).value;
  const proven = today.verifyFill(fill, shown, (await light.trustOf(shown)).trust);
  t.hasStrict(proven, { ok: true, value: { height, event: { type: "fill", price: 20_000, size: 1_000 } } });
}

async function upgradeAndVerify(t: Test, directory: string): Promise<Network> {
  const network = await resume(t, directory);
  const { nodes, chainId, buyer } = network;
  if (!network.hasMarkets) await upgrade(t, network, MARKETS_PLAN);
  await upgrade(t, network, NAMES_PLAN);
  const refusal = network.hasMarkets ? "planWouldBeDropped: .* must repeat their parameters" : "planVersion: markets is active already";
  await t.rejects(upgrade(t, network, MARKETS_PLAN), new RegExp(`not submitted: ${refusal}`));
  const { names } = today.createClient({ ...PATIENT, urls: nodes.map(({ rpcUrl }) => rpcUrl), chainId, account: buyer }).use(application);
  const entry = { name: "ada", url: "https://example.org" };
  t.hasStrict(await names.claim(entry, { sealed: true }), { ok: true });
  const again = await names.claim(entry, { sealed: false });
  t.hasStrict(again, { reason: "taken" });
  t.hasStrict(await names.entries.prove(entry), { ok: true, value: { owner: buyer.id } });
  await t.test("the SDK verifies balances, receipts and fills", (t) => verifyWith(t, network, again));
  const { executedHeight } = (await network.node.rpc.status()).value;
  const rootAt = async (node: LocalNode) => (await jsonOf(node, `blocks/${executedHeight}`)).stateRoot;
  for (const node of nodes) await until("it has executed the block", async () => (await rootAt(node)) !== undefined);
  t.equal(new Set(await Promise.all(nodes.map(rootAt))).size, 1, "the roots are equal");
  return network;
}

async function replaceValidator(t: Test, network: Network): Promise<LocalNode> {
  const { directory, nodes, node, chainId, venue } = network;
  t.hasStrict(await jsonOf(node, "members"), { error: { code: "notFound" } });
  await upgrade(t, network, MEMBERS_PLAN.replace(/"epochMsMin":\d+/, '"epochMsMin":1000'));
  await t.rejects(upgrade(t, network, BUILDERS_PLAN), /planWouldBeDropped: builders is active already/);
  const listed = (await run(network, "sealstone module list")).modules.map(({ name }) => name);
  t.same(listed.sort(), ["builders", "fastFinality", "markets", "members", "names"]);
  const payer = today.createTrader({ ...PATIENT, rpc: nodes[1].rpc, chainId, account: venue });
  const pay = (to: string, amount: bigint) => today.transfer({ to, asset: FEE_ASSET, amount });
  const owner = (await node.rpc.genesis()).value.genesis.validators[0].ed25519PublicKey;
  t.hasStrict(await payer.send([pay(owner, 1_000n)]), EXECUTED, "the plan has opened the owner's account");

  const successor = await joinUpgradedChain(t, {
    directory,
    node,
    modules,
    name: "v4",
    role: {},
    refusal: /of no validator of the genesis/,
  });
  for (const words of [["address", successor.address], ["rotate"]]) {
    const asked = [...words, "--config", successor.config, "--owner", join(directory, "v0", "keys.json")];
    t.match(await said(() => runMemberCommand(asked)), { code: 0 });
  }
  await until("v4 has taken the place of v0", async () => (await jsonOf(successor, "members")).own.seat === 0);
  const light = today.createLightClient({ rpc: successor.rpc, chainId });
  await until(
    "the second set proves a balance",
    async () => (await light.balance({ account: owner, asset: FEE_ASSET })).header?.epoch === 1,
  );
  return successor;
}

t.test(
  "UP6, UP9, UP10, E45: the recorded network of release 35ac78c gets markets, an application, fast finality and members",
  async (t) => {
    const network = await upgradeAndVerify(t, (await openRelease(t)).directory);
    t.equal((await jsonOf(network.node, "status")).fastFromHeight, undefined);
    await upgrade(t, network, FAST_PLAN);
    t.equal((await jsonOf(network.node, "status")).fastFromHeight, (await jsonOf(network.node, "modules")).lastPlan.height);
    // The successor has caught up, and clients must follow a change of epoch to believe it.
    const changed = { ...network, node: await replaceValidator(t, network), epoch: 1 };
    await t.test("FF14: the SDK verifies FCs", (t) => verifyFastChain(t, changed));
  },
);

for (const name of ["network-35ac78c", "network-9268fa6b", "snapshot-9268fa6b"]) {
  const archive = join(PROJECT_ROOT, "..", "shared", "released", `${name}.tar.xz`);
  const skip = existsSync(archive) ? OWN_RUNTIME !== "node" && "upgraded on Node" : `${name}.tar.xz is not beside this checkout`;
  t.test(`UP6: ${name} resumes and takes an upgrade plan`, { skip }, async (t) => {
    const directory = mkdtempSync(join(tmpdir(), "sealstone-released-"));
    t.teardown(() => rmSync(directory, { recursive: true, force: true }));
    execFileSync("tar", ["-xf", archive, "-C", directory]);
    const configs = readdirSync(directory).map((each) => join(directory, each, "config.json"));
    await moveToFreePorts(configs.filter(existsSync));
    await upgradeAndVerify(t, directory);
  });
}
