/** CL41: the programs beside a chain, as processes. They start before their node, on a chain with members that is eleven days old. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { accountFromSeed, bridges, createGateway, oracles, renewCheckpoint } from "../../client/index.ts";
import { keepTrust, readCheckpoint } from "../../client/modules/checkpoints.ts";
import { checkIsAccount } from "../../client/rekey/deposits.ts";
import { findPeerFolder } from "../../command/peers.ts";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../command/runtimes.ts";
import { clientOf } from "../../command/sdk/client.ts";
import { firstCheckpointOf, isOwnNode } from "../../command/sdk/first_checkpoint.ts";
import { storeCheckpoint, withLastingTrust, withStoredCheckpoint } from "../../command/sdk/restart.ts";
import { DEV_GENESIS_TIME_MS } from "../../command/testnet_registry.ts";
import { createSocketLink } from "../../exchange/modules/channels/client/socket_link.ts";
import { initNetwork } from "../../exchange/test/cli/init_network.ts";
import { MODULES } from "../../modules/index.ts";
import { chooseFreePorts } from "../../testnet/network/ports.ts";
import { toHex } from "../../types/bytes.ts";
import { addToJson, jsonOf, startLocal, until } from "../support/local_nodes.ts";
import { createNativeClient } from "../support/native_client.ts";
import { runSealstone } from "../support/run_sealstone.ts";

t.setTimeout(900_000);

const DAY_MS = 86_400_000;
const SEED = new Uint8Array(32).fill(7);
const folder = t.testdir({
  "venue.yaml": `validators: 1
chain: { heartbeat: 500ms }
keys: { delay: 0s }
accounts: { trader: { id: "${accountFromSeed(SEED).id}", balances: [100000 USD] } }
feeds: { prices: { BTC/USD: } }
perpetuals: { contracts: { BTC/USD: } }
modules: { members: { epochMin: 1h }, bridges: {}, channels: {}, rent: {} }
`,
  "trader.seed": toHex(SEED),
  "prices.csv": "time,price\n0,60000\n",
  "sources.json": JSON.stringify({
    sources: { a: { csv: "prices.csv", repeat: true } },
    feeds: { "BTC/USD": { a: "price" } },
    sourcesMin: 1,
  }),
});

process.env.XDG_STATE_HOME = join(folder, "state");
const { now } = Date;

async function startOldChain(name: string, port: number) {
  Date.now = () => now() - 11 * DAY_MS;
  const { directory, chainId } = await initNetwork(join(folder, name), { venue: join(folder, "venue.yaml") });
  Date.now = now;
  const url = `http://127.0.0.1:${port}`;
  const own = (file: string) => join(directory, "127.0.0.1", "v0", file);
  addToJson(own("config.json"), { listen: ["/ip4/127.0.0.1/tcp/0"], announce: [], rpc: { port } });
  const startNode = () =>
    startLocal(t, own("config.json"), { modules: MODULES, passphrase: readFileSync(own("passphrase"), "utf8").trim() });
  const node = await startNode();
  await until("blocks are final", async () => (await jsonOf(node, "status")).executedHeight > 5);
  const account = readFileSync(join(directory, "accounts", "venue.seed"), "utf8").trim();
  return { directory, chainId, url, node, startNode, venue: createNativeClient({ url, account, deadlineMs: 120_000 }).use(bridges) };
}

const [homePort, peerPort, botPort, towerPort] = await chooseFreePorts(4);
const { directory, chainId, url, node, startNode, venue } = await startOldChain("home", homePort);
const { epoch, validatorSetHash } = await jsonOf(node, "members");
const dated = (days: number) => ({ epoch, validatorSetHash, timeMs: now() - days * DAY_MS });
const flagOf = (days: number) => Object.values(dated(days)).join(":");

/** Returns a function that waits for a text in the program's output. */
function startProgram(t, words: readonly string[], node = url) {
  const line = commandLineOf(OWN_RUNTIME, "scripts/sealstone.ts", [...words, "--node", node]);
  const child = spawn(line.command, line.args, {
    cwd: PROJECT_ROOT,
    env: { ...process.env, ...line.env },
    stdio: ["ignore", "pipe", "pipe"],
  });
  t.teardown(() => void child.kill("SIGKILL"));
  let log = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (log += chunk));
  return (text: string) =>
    until(`${words[0]} prints "${text}"`, async () => {
      if (child.exitCode !== null || /checkpointNeeded|recent `checkpoint`/.test(log)) throw new Error(log);
      return log.includes(text);
    });
}

t.test("CL41: an edge gateway starts from a renewed checkpoint after its first one has expired", async (t) => {
  const options = { nodes: [url], chainId, checkpoint: dated(9), deadlineMs: 60_000, ageMsMax: 3 * DAY_MS };
  const later = { ...options, nowMs: () => now() + 2 * DAY_MS };
  const statusWith = async (checkpoint) => (await createGateway({ ...later, checkpoint }).fetch(new Request(`${url}/v1/status`))).status;
  t.same([await statusWith(options.checkpoint), await statusWith(await renewCheckpoint(options))], [502, 200]);
  t.equal(await renewCheckpoint(later), undefined, "an expired one is not renewed on a node's word");
});

t.test("CL41: a stored checkpoint replaces only the one that it follows from, on its own chain", async (t) => {
  const choice = { node: url, chain: chainId, checkpoint: flagOf(9), data: t.testdir() };
  await storeCheckpoint(clientOf(choice), choice);
  const chosen = async (change) => (await withStoredCheckpoint({ ...choice, ...change })).checkpoint;
  t.ok(Number((await chosen({})).split(":")[2]) > now() - DAY_MS);
  t.equal(await chosen({ checkpoint: undefined }), await chosen({}));
  for (const checkpoint of ["genesis", flagOf(3)]) t.equal(await chosen({ checkpoint }), checkpoint);
  t.equal(await chosen({ chain: "1".repeat(64) }), choice.checkpoint);
  writeFileSync(join(choice.data, "checkpoint.txt"), "genesis");
  await t.rejects(chosen({}), /is damaged/);
});

t.test("CL41: a program without a directory stores a checkpoint, and then no longer believes all sets", async (t) => {
  const choice = { node: url, chain: chainId };
  const file = join(folder, "state", "sealstone", "checkpoints", chainId, "checkpoint.txt");
  // One start waits only a few seconds for its proof.
  await until("it is stored", async () => (await withLastingTrust(choice)).checkpoint !== undefined);
  const whileDown = await withLastingTrust({ ...choice, node: `http://127.0.0.1:${towerPort}` });
  t.match(whileDown.checkpoint, new RegExp(`^${epoch}:${validatorSetHash}:\\d+$`));
  t.equal((await withLastingTrust({ ...choice, checkpoint: "genesis" })).checkpoint, "genesis");
  t.same(await withLastingTrust({ node: url }), { node: url });
  writeFileSync(file, `${flagOf(11)}\n${chainId}\n`);
  const expired = clientOf(await withLastingTrust(choice));
  await t.rejects(expired.balance({ account: venue.account }), { reason: "checkpointNeeded" });
  // The starts above go on renewing their file, which the later tests must not find.
  process.env.XDG_STATE_HOME = join(folder, "later-state");
});

t.test("CL41: a first start on an old chain takes a checkpoint from the user's own node alone", async (t) => {
  const { genesis } = await venue.chain();
  const [foreign, down] = ["https://rpc.example", `http://127.0.0.1:${towerPort}`];
  const firstOf = (node: string, change = {}) => firstCheckpointOf({ node }, chainId)({ ...genesis, ...change });
  const none = { ok: true, checkpoint: undefined };
  const { checkpoint } = await firstOf(url);
  t.match(checkpoint, { epoch, validatorSetHash });
  t.ok(checkpoint.timeMs > now() - DAY_MS);
  t.strictSame(await firstOf(foreign), none);
  t.match(await firstOf(down), { ok: false, reason: "unanswered" });
  t.strictSame(await firstOf(down, { timeMs: now() - 9 * DAY_MS }), none, "a young genesis is enough");
  for (const node of [url, down]) t.strictSame(await firstOf(node, { members: undefined }), none, "a fixed set does not expire");
  t.strictSame(await firstOf(foreign, { timeMs: DEV_GENESIS_TIME_MS }), { ok: true, checkpoint: "genesis" });

  const balanceAfter = (node: string) =>
    clientOf({ node: url, chain: chainId, firstCheckpoint: firstCheckpointOf({ node }, chainId) }).balance({ account: venue.account });
  await t.resolves(balanceAfter(url));
  await t.rejects(balanceAfter(foreign), { reason: "checkpointNeeded" });

  const own = ["127.0.0.1:8080", "localhost:8080", "http://[::1]:8080", "http://v0:8080"];
  const others = [
    foreign,
    "10.0.0.1:8080",
    "http://[2001:db8::1]",
    "http://127.0.0.1.example",
    "http://localhost@rpc.example",
    "134744072",
  ];
  t.strictSame(
    [...own, ...others].filter((node) => isOwnNode({ node })),
    own,
  );
});

t.test("CL41: a first start whose node is down does not believe all sets for as long as it runs", async (t) => {
  const trusted = await withLastingTrust({ node: `http://127.0.0.1:${towerPort}`, chain: chainId });
  t.equal(trusted.checkpoint, undefined);
  await t.rejects(clientOf({ ...trusted, node: url }).balance({ account: venue.account }), { reason: "unanswered" });
});

t.test("CL41: idle clients renew their trust, also beside one whose node fails", async (t) => {
  let aheadMs = 0;
  const options = { chainId, checkpoint: dated(9), ageMsMax: 3 * DAY_MS, nowMs: () => now() + aheadMs };
  const [kept, idle, failing] = [url, url, `http://127.0.0.1:${towerPort}`].map((url) => createNativeClient({ ...options, url }));
  const ending = new AbortController();
  const renewing = { read: (...given) => kept.read(...given).finally(() => ending.abort()) };
  await keepTrust([failing, renewing], ending.signal, 1);
  aheadMs = 2 * DAY_MS;
  await t.resolves(readCheckpoint(kept));
  await t.rejects(readCheckpoint(idle), { reason: "checkpointNeeded" });
});

t.test("CL41: the commands of a rollup and of a site store a checkpoint", async (t) => {
  const replica = ["--seed-file", join(folder, "trader.seed"), "--data", join(folder, "replica")];
  const stored = join(process.env.XDG_STATE_HOME, "sealstone", "checkpoints", chainId, "checkpoint.txt");
  for (const words of [
    ["rollup", "verify", "1", ...replica],
    ["site", join(folder, "site"), "--url", "http://localhost:8000"],
  ]) {
    // The chain has no rollup, so that command ends. One start waits only a few seconds for its proof.
    const start = () => runSealstone(...words, "--chain", chainId, "--node", url).then(() => existsSync(stored));
    await t.resolves(until(`${words[0]} has stored one`, start));
    rmSync(stored);
  }
  t.match(JSON.parse(readFileSync(join(folder, "site", "venue.json"), "utf8")).checkpoint, { epoch, validatorSetHash });
});

t.test("AK9: a chain without key changes takes a deposit for any id", (t) => t.resolves(checkIsAccount(venue, venue.account)));

t.test("CL41: a reporter, a relayer, keepers and gateways wait for their node, and then work without a new checkpoint", async (t) => {
  const trader = ["--seed-file", join(folder, "trader.seed")];
  const bot = join(folder, "bot");
  t.match(await runSealstone("hyperliquid", "setup", ...trader, "--data", bot, "--port", `${botPort}`, "--node", url, "--json"), {
    code: 0,
  });
  const fix = { node: url, chain: chainId, checkpoint: flagOf(9), data: join(folder, "fix") };
  mkdirSync(fix.data);
  await storeCheckpoint(clientOf(fix), fix);
  const peer = await startOldChain("peer", peerPort);
  await venue.bridges.open({ name: "link", peer: peer.venue, peerChain: peer.chainId }, { sealed: false });
  await peer.venue.bridges.open({ name: "link", peer: venue, peerChain: chainId }, { sealed: false });
  await node.stop();

  // The gateways' first node never works.
  await using broken = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  await once(broken, "listening");
  const gateways = new Map([[bot, ["hyperliquid", "serve"]]]);
  if (findPeerFolder("jspurefix") !== undefined) gateways.set(fix.data, ["fix", ...trader, "--chain", chainId, "--port", "0"]);
  const storedIn = (data: string) => readFileSync(join(data, "checkpoint.txt"), "utf8");
  const started = [...gateways].map(([data, words]) => ({
    data,
    before: storedIn(data),
    prints: startProgram(t, [...words, "--data", data, "--other-node", url], `127.0.0.1:${broken.address().port}`),
  }));
  const key = join(directory, "reporter-1", "account.seed");
  const reporter = startProgram(t, ["feed", "report", join(folder, "sources.json"), "--seed-file", key, "--chain", chainId]);
  const pinned = [...trader, "--chain", chainId];
  const tower = startProgram(t, [
    "channel",
    "watch",
    "--anybody",
    ...pinned,
    "--port",
    `${towerPort}`,
    "--store",
    join(folder, "tower.sqlite"),
  ]);
  const memory = join(folder, "keeper.json");
  const keeper = startProgram(t, ["rent", "cold", "keep", ...pinned, "--memory", memory]);
  for (const prints of [reporter, tower, keeper, ...started.map((each) => each.prints)]) await prints("waiting for the node");
  const relayer = startProgram(t, ["bridge", "relay", ...trader, "--chain", peer.chainId, "--chain", chainId, "--node", peer.url]);
  await relayer("bridges on the second chain");

  await startNode();
  for (const end of ["first", "second"]) await relayer(`link on the ${end} chain: relayed`);
  await tower("Watching channels");
  const signatures = { clientSignature: "00".repeat(64), providerSignature: "00".repeat(64) };
  const link = createSocketLink(`ws://127.0.0.1:${towerPort}`);
  const response = await link.request({ type: "watch", channel: 1, version: 2, hash: chainId, isFinal: false, ...signatures }, 120_000);
  link.close();
  t.match(JSON.stringify(response), /notSeen/, "the tower has proven that there is no such channel");
  await until("the keeper has ended a round", async () => existsSync(memory));
  await reporter("reporting BTC/USD");
  const feeds = clientOf({ node: url }).use(oracles).oracles;
  await until("a report is accepted", async () => (await feeds.list())[0].reporters.some(({ price }) => Number(price) === 60_000));
  for (const { data, before, prints } of started) {
    await prints("trading for");
    await t.resolves(until("it has proven a new checkpoint", async () => storedIn(data) !== before));
  }
});
