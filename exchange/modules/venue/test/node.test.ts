/** A real validator whose markets are in version 1 takes the plan that `sealstone upgrade plan venue` drafts, and serves announcements. */

import { Buffer } from "node:buffer";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { readPlanFile } from "../../../../cli/upgrade_files.ts";
import { accountFromSeed, createClient, markets, venue } from "../../../../client/index.ts";
import { readConfig } from "../../../../node/config/config.ts";
import { DEFAULT_PARAMETERS } from "../../../../node/config/genesis_file.ts";
import { readKeyFile } from "../../../../node/config/key_store.ts";
import { loadBlsBackend } from "../../../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../../../node/machine/sealing_backend.ts";
import { RELEASED_PASSPHRASE } from "../../../../test/released/released_network.ts";
import { jsonOf, startLocal, until } from "../../../../test/support/local_nodes.ts";
import { MODULES } from "../../../../test/support/modules.ts";
import { runSealstone } from "../../../../test/support/run_sealstone.ts";
import { writeNetworkFiles } from "../../../../testnet/network/network_files.ts";
import { FEE_ASSET } from "../../../../testnet/network/parameters.ts";
import { planOperations, planSigningBytes } from "../../../../types/modules/upgrade_plan.ts";
import { venueTemplateSchema } from "../../../venue_file/template_markets.ts";

t.setTimeout(240_000);

const FAST = { prove: false };
/** The plan must be executed below its height. A block takes at least 50 ms. */
const LEAD_HEIGHTS = 30;

t.test("UP11: a template begins with version 2 unless release 0.2.0 could read its genesis", async (t) => {
  const [issuer, other] = ["1".repeat(64), "2".repeat(64)];
  const parse = (chosen, asset = {}) =>
    venueTemplateSchema.safeParse({ assets: [{ asset: 0, decimals: 6, issuer, ...asset }], markets: { venue: issuer, ...chosen } });
  const planned = (...given) =>
    parse(...given)
      .data.plan?.modules.map(({ id, version }) => `${id}.${version}`)
      .join();
  const signers = { keys: [issuer, other], threshold: 2, guardian: other };
  t.same([planned({}), planned({ version: 2 }), planned({ signers })], [undefined, "1.2", "1.2,5.1"]);
  t.same([planned({}, { symbol: "USD" }), planned({ version: 1 }, { symbol: "USD" })], ["1.2,4.1", "4.1"]);
  t.match(parse({ version: 1, signers }).error.message, "needs version 2");
  t.match(parse({ signers: { ...signers, threshold: 3 } }).error.message, "a threshold from 1 to their number");
});

t.test("UP11, X64: a drafted plan upgrades the markets and gives the venue keys, which stay after a restart", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-venue-"));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
  const parameters = { ...DEFAULT_PARAMETERS, feeAsset: FEE_ASSET, heartbeatMs: 50 };
  const network = { validators: 1, builders: 0, accounts: 3, takesBids: false, application: "ledger", receipts: true };
  // Without a plan the markets begin in version 1.
  const amendGenesis = async ({ plan: _, ...genesis }) => genesis;
  const files = await writeNetworkFiles({ directory, ...network, parameters, bls, sealing, amendGenesis });
  const { configPath } = files.validators[0];
  const validator = accountFromSeed((await readKeyFile((await readConfig(configPath)).keyFile, RELEASED_PASSPHRASE)).ed25519Seed);
  let node = await startLocal(t, configPath);
  const accounts = files.accounts.map(({ seed }) => accountFromSeed(seed));
  const clientOf = (index) => createClient({ url: node.rpcUrl, account: accounts[index], bls }).use(markets).use(venue);
  const finalHeight = async () => (await jsonOf(node, "status")).finalHeight;
  await until("a block is final", async () => (await finalHeight()) > 0);
  t.match(await jsonOf(node, "venue"), { error: { message: /one account/ } });

  const path = join(directory, "plan.json");
  const drafted = await runSealstone("upgrade", "plan", "venue", "--height", "+1000", "--out", path, "--node", node.rpcUrl, "--json");
  t.same(JSON.parse(drafted.stdout).toFillIn, ["venue.keys", "venue.threshold", "venue.guardian"]);
  const json = JSON.parse(readFileSync(path, "utf8"));
  Object.assign(json.modules[1].parameters, { keys: [accounts[0].id, accounts[1].id], threshold: 2, guardian: accounts[2].id });
  const plannable = await Promise.all(MODULES.map(async ({ api, commands }) => ({ api, ...(await commands?.())?.commands })));
  writeFileSync(path, JSON.stringify({ ...json, height: (await finalHeight()) + LEAD_HEIGHTS }));
  const { chainId, plan } = await readPlanFile(path, plannable);
  const signatures = [{ publicKey: validator.id, signature: validator.sign(planSigningBytes(chainId, plan)) }];
  await clientOf(0).send(planOperations({ plan, signatures }), { atomic: false, ...FAST });
  await until("the plan's height is executed", async () => (await finalHeight()) > plan.height);
  t.equal((await jsonOf(node, "markets")).version, 2);

  const seedPath = join(directory, "venue.seed");
  writeFileSync(seedPath, Buffer.from(files.accounts[0].seed).toString("hex"), { mode: 0o600 });
  const refusal = await runSealstone("spot", "market", "admit", "1", "--minimum", "10", "--seed-file", seedPath, "--node", node.rpcUrl);
  t.match(refusal.stderr, /make it with: sealstone venue announce asset/);
  await clientOf(0).markets.createAsset({ decimals: 6, asset: 9, ...FAST });
  const { announcements } = await clientOf(0).venue.announceMarket({ symbol: `9/${FEE_ASSET}`, tick: "0.5", lot: "0.01" }, FAST);
  const opening = { announcement: 3, operation: "markets.marketOpen", terms: { tick: "0.5", lot: "0.01" } };
  t.match(announcements.at(-1), { ...opening, isApproved: false, approvedBy: [accounts[0].id] });
  await t.rejects(clientOf(2).venue.approve(3, FAST), { reason: "notKey" });
  const second = clientOf(1);
  await second.venue.approve([1, 2, 3], FAST);
  t.match(await second.venue.announcement(3), { ...opening, isApproved: true }, "with a proof");
  await node.stop();
  node = await startLocal(t, configPath);
  await until("the approvals are executed again", async () => (await jsonOf(node, "venue")).announcements?.[2]?.isApproved === true);
  t.match(await jsonOf(node, "venue"), { threshold: 2, delayMs: 48 * 3_600_000, announcements: [{}, {}, opening] });
  const guardian = clientOf(2);
  await guardian.venue.strike("all", FAST);
  t.same((await guardian.venue.status()).announcements, []);
});
