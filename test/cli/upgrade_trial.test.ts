/** A real validator tries plans before they are signed, and keeps the reason for one that it has dropped. */

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { findPeerFolder } from "../../command/peers.ts";
import { HEIGHT_DISTANCES } from "../../node/limits.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../node/machine/sealing_backend.ts";
import { writeNetworkFiles } from "../../testnet/network/network_files.ts";
import { parametersFor, TESTNET_PASSPHRASE } from "../../testnet/network/parameters.ts";
import { toHex } from "../../types/bytes.ts";
import { createFolder } from "../applications/folder.ts";
import { jsonOf, startLocal, until } from "../support/local_nodes.ts";
import { MODULES } from "../support/modules.ts";
import { runSealstone } from "../support/run_sealstone.ts";

t.setTimeout(240_000);

const directory = join(createFolder(t).write("passphrase", TESTNET_PASSPHRASE), "..");
const file = (name: string): string => join(directory, name);
const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
const parameters = { ...parametersFor("ledger", 0), heartbeatMs: 50 };
const network = { validators: 1, builders: 0, accounts: 4, takesBids: false, application: "ledger", revision: 0 } as const;
const { validators, accounts } = await writeNetworkFiles({ directory, ...network, parameters, bls, sealing });
const ids = accounts.map(({ account }) => account);
writeFileSync(file("payer.seed"), toHex(accounts[0].seed));
const start = () => startLocal(t, validators[0].configPath, { modules: MODULES, distances: { ...HEIGHT_DISTANCES, snapshotBlocks: 8 } });
let node = await start();
const online = (...words: string[]) => runSealstone("upgrade", ...words, "--node", node.rpcUrl);
const heightOf = async (): Promise<number> => (await jsonOf(node, "status")).executedHeight;
const drafted = await online("plan", "symbols", "oracles", "--height", "+100000", "--out", file("draft.json"));
const draft = JSON.parse(readFileSync(file("draft.json"), "utf8"));

let count = 0;
async function sign(given: object, change: object, ...flags: string[]) {
  const filled = {
    markets: { venue: ids[0] },
    symbols: { registrar: ids[0] },
    venue: { keys: [ids[0]], threshold: 1, guardian: ids[1], delayMs: "1h" },
    oracles: { reporters: ids, feeds: [{ symbol: "ETH/USD", decimals: 2 }] },
  };
  const modules = draft.modules.map((each) => ({ ...each, parameters: { ...each.parameters, ...filled[each.name], ...given[each.name] } }));
  writeFileSync(file("plan.json"), JSON.stringify({ ...draft, modules, ...change }));
  const out = file(`${++count}.sig.json`);
  const key = ["--key-file", file("v0/keys.json"), "--passphrase-file", file("passphrase")];
  const outcome = await runSealstone("upgrade", "sign", file("plan.json"), ...key, "--out", out, ...flags);
  return { ...outcome, out, isWritten: existsSync(out) };
}
const UNKNOWN_ASSET = { symbols: { assets: [{ asset: 99, symbol: "GOLD" }] } };

t.test("UP13: a draft has an example for each gap, and names the venue's delay", async (t) => {
  const { toFillIn, examples, notes } = drafted.json;
  t.strictSame(Object.keys(examples).sort(), [...toFillIn, "symbols.assets", "oracles.reporters", "oracles.feeds"].sort());
  t.match(notes.venue, /48 hours/);
});

t.test("UP12: sign refuses a typo offline, and with a node what the state would drop; the node keeps nothing", async (t) => {
  const at = ["--node", node.rpcUrl];
  const before = { ...(await jsonOf(node, "modules")), height: 0 };
  t.match(await sign({ oracles: { feeds: "garbage" } }, {}), { code: 1, isWritten: false, stderr: /"feeds" must read like/ });
  t.match(await sign(UNKNOWN_ASSET, {}), { code: 0, json: { trial: { type: "untried", reason: /--node/ } } });
  t.match(await sign(UNKNOWN_ASSET, {}, ...at), {
    code: 1,
    isWritten: false,
    stderr: /not signed: planWouldBeDropped: symbols: .*assetNotFound/,
  });
  t.match(await sign({}, { height: 1 }, ...at), { code: 1, stderr: /not signed: planTooLate/ });
  t.match(await sign({}, { names: { ...draft.names, feeAsset: 77 } }, ...at), { code: 1, stderr: /does not agree with the chain/ });
  t.match(await sign({}, {}, ...at), { code: 0, stderr: /^$/, json: { trial: { type: "applied" } } });
  t.strictSame({ ...(await jsonOf(node, "modules")), height: 0 }, before);
  t.match(await jsonOf(node, "markets"), { error: { code: "notFound" } });
});

t.test("sign names the command that installs what the plan needs", async (t) => {
  const modules = [{ name: "validity", version: 2, parameters: { accountFee: "1", proofEvery: "10s", exit: "10m" } }];
  const stderr = findPeerFolder("o1js") === undefined ? /lacks o1js .*: sealstone install o1js/ : /^$/;
  t.match(await sign({}, { modules }), { code: 0, stderr });
});

t.test("UP14: submit sends no plan that would be dropped; show has the reason for a forced one, also after a restart", async (t) => {
  const submit = (...words: string[]) => online("submit", ...words, "--seed-file", file("payer.seed"));
  const forced = await sign(UNKNOWN_ASSET, {}, "--node", node.rpcUrl, "--force");
  t.match(forced, { code: 0, stderr: /signed, but .*assetNotFound/ });
  t.match(await submit(forced.out), { code: 1, stderr: /not submitted: planWouldBeDropped/ });
  const height = (await heightOf()) + 150;
  t.match(await submit((await sign(UNKNOWN_ASSET, { height })).out, "--force"), { code: 0 });
  await until("snapshots follow the plan's height", async () => (await heightOf()) > height + 40);
  const lastPlan = { isApplied: false, reason: /^symbols: its parameters are refused with assetNotFound/ };
  t.match((await online("show")).json, { lastPlan });
  await node.stop();
  node = await start();
  await until("it has its state", async () => (await heightOf()) > height);
  t.match((await online("show")).json, { lastPlan });
});
