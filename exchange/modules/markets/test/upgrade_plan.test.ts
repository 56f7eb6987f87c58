/** A real validator whose chain begins without markets, and gets a declared module and then the markets by upgrade plans. */

import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { accountFromSeed, createLightClient, Height, signOpen, submitAndFollow } from "../../../../client/index.ts";
import { chainIdOf } from "../../../../crypto/hashes.ts";
import { declarationHashOf } from "../../../../crypto/table_proof.ts";
import { readConfig } from "../../../../node/config/config.ts";
import { DEFAULT_PARAMETERS } from "../../../../node/config/genesis_file.ts";
import { readKeyFile } from "../../../../node/config/key_store.ts";
import { loadBlsBackend } from "../../../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../../../node/machine/sealing_backend.ts";
import { notes, notesState, PLANNED_NOTES, write } from "../../../../test/ledger/modules/module_fixture.ts";
import { RELEASED_PASSPHRASE } from "../../../../test/released/released_network.ts";
import { jsonOf, startLocal, until } from "../../../../test/support/local_nodes.ts";
import { MODULES } from "../../../../test/support/modules.ts";
import { writeNetworkFiles } from "../../../../testnet/network/network_files.ts";
import { FEE_ASSET } from "../../../../testnet/network/parameters.ts";
import { marketParametersCodec } from "../../../../types/genesis.ts";
import { planOperations, planSigningBytes } from "../../../../types/modules/upgrade_plan.ts";
import { markets } from "../api.ts";
import { hashMarketParameters } from "../state/genesis_markets.ts";
import { PARAMETERS } from "./market_fixture.ts";

t.setTimeout(240_000);

const FOLLOW = { deadlineMs: 120_000, pauseMsMin: 20, pauseMsMax: 200 };
/** The plan must be executed below its height. A block takes at least 50 ms. */
const LEAD_HEIGHTS = 30;

t.test("NM1, X60: upgrade plans bring a node part, receipt proofs and the markets to a running node", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-plans-"));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
  const parameters = { ...DEFAULT_PARAMETERS, feeAsset: FEE_ASSET, heartbeatMs: 50 };
  const counts = { validators: 1, builders: 0, accounts: 1 };
  const files = await writeNetworkFiles({ directory, ...counts, takesBids: false, application: "ledger", parameters, bls, sealing });
  const { configPath } = files.validators[0];
  const config = await readConfig(configPath);
  const validator = accountFromSeed((await readKeyFile(config.keyFile, RELEASED_PASSPHRASE)).ed25519Seed);
  const account = accountFromSeed(files.accounts[0].seed);
  const chainId = chainIdOf(files.genesis);
  const seen: number[] = [];
  const part = { start: () => ({ onExecuted: ({ height }) => void seen.push(height) }) };
  const modules = [...MODULES, { api: notes, state: async () => ({ state: notesState }), node: async () => ({ node: part }) }];
  let node = await startLocal(t, configPath, { modules });
  const status = () => jsonOf(node, "status");
  let nonce = 0;

  async function send(operations) {
    const expiryHeight = Height.of((await status()).finalHeight + 500);
    const { transaction } = signOpen({ account, chainId, nonce: nonce++, expiryHeight, feeMax: 100_000n, operations });
    const result = await submitAndFollow(node.rpc, transaction, FOLLOW);
    t.match(result, { type: "executed", status: { code: 0 } });
    return { hash: transaction.hash, height: result.status.height };
  }

  async function upgrade(sequence: number, planned) {
    const plan = { name: "upgrade", sequence, height: (await status()).finalHeight + LEAD_HEIGHTS, modules: [planned] };
    const signatures = [{ publicKey: validator.id, signature: validator.sign(planSigningBytes(chainId, plan)) }];
    const { height: acceptedAt } = await send(planOperations({ plan, signatures }));
    await until("the plan's height is executed", async () => (await status()).finalHeight >= plan.height);
    return { acceptedAt, height: plan.height };
  }

  async function provenReceipt(hash) {
    await until("a header certifies the receipt", async () => (await node.rpc.receiptProof(hash)).ok);
    return createLightClient({ rpc: node.rpc, chainId }).receipt(hash);
  }

  await until("a block is final", async () => (await status()).finalHeight > 0);
  t.same([seen, existsSync(join(config.dataDirectory, "markets.sqlite"))], [[], false], "nothing is started or opened");

  const first = await upgrade(1, PLANNED_NOTES);
  t.same(seen.slice(0, 2), [first.acceptedAt + 1, first.acceptedAt + 2]);
  const written = await send(write(1));
  const proven = { ok: true, value: { height: written.height, codes: { code: 0 } } };
  t.match(await provenReceipt(written.hash), proven, "a chain without markets proves receipts");
  t.match(await jsonOf(node, "markets"), { error: { message: "this chain has no markets" } });

  const terms = { ...PARAMETERS, venue: account.id };
  const planned = { id: markets.id, version: markets.version, declaration: declarationHashOf(markets) };
  const second = await upgrade(2, { ...planned, parameters: marketParametersCodec.encode(terms) });
  for (const when of ["without a restart", "after a restart"]) {
    const plan = { fromHeight: second.height, parametersHash: hashMarketParameters(terms) };
    t.hasStrict(await status(), { markets: plan }, when);
    t.equal((await status()).historyGaps, undefined, "HK7: a history that a plan begins has no gap");
    t.strictSame((await jsonOf(node, "markets")).markets, [], when);
    t.strictSame((await jsonOf(node, `accounts/${account.id}/fills`)).fills, [], when);
    t.match(await provenReceipt(written.hash), proven, when);
    await node.stop();
    if (when === "without a restart") node = await startLocal(t, configPath, { modules });
  }
});
