/** A real validator's files are saved before and after each durable write of a delivery. That is what kill -9 would leave at that point.
 *  The validator then starts from each of these states. */

import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import t from "tap";
import { accountFromSeed, createClient, settlement } from "../../../../client/index.ts";
import { plannedMarketsOf } from "../../../../crypto/planned_markets.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { DEFAULT_PARAMETERS } from "../../../../node/config/genesis_file.ts";
import { loadBlsBackend } from "../../../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../../../node/machine/sealing_backend.ts";
import { openFileStore } from "../../../../storage/file_store.ts";
import { jsonOf, startLocal, until } from "../../../../test/support/local_nodes.ts";
import { writeNetworkFiles } from "../../../../testnet/network/network_files.ts";
import { FEE_ASSET, PREFUNDED_AMOUNT } from "../../../../testnet/network/parameters.ts";
import { DEFAULT_MARKET_FIGURES } from "../../../../types/markets/parameters.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { settlement as api } from "../api.ts";

t.setTimeout(240_000);

const [SHARE, CASH] = [2, 3];
/** What the maker, the taker and the module have gained of both assets, and the number of open offers. */
const OUTCOMES = { "-100 0 0 0 100 0 1": "undone", "-100 2500 100 -2500 0 0 0": "whole" };

const filesIn = (directory) =>
  readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .map((path) => ({ path, bytes: readFileSync(path) }));

async function openNetwork(t) {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-delivery-"));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
  const plan = async (venue) => {
    const markets = plannedMarketsOf({ ...DEFAULT_MARKET_FIGURES, venue, subaccountFee: 1_000n });
    return {
      name: "genesis",
      sequence: 0,
      height: 0,
      modules: [markets, plannedModuleOf(api, { offerDeposit: 5n, noticeSeconds: 1, allowsShortNotice: true })],
    };
  };
  const network = { validators: 1, builders: 0, accounts: 2, takesBids: false, application: "ledger", receipts: true, plan };
  const parameters = { ...DEFAULT_PARAMETERS, feeAsset: FEE_ASSET, heartbeatMs: 100 };
  const files = await writeNetworkFiles({ directory, ...network, extraAssets: { count: 2, owners: 2 }, parameters, bls, sealing });
  return { bls, configPath: files.validators[0].configPath, accounts: files.accounts.map(({ seed }) => accountFromSeed(seed)) };
}

async function outcomeOf(node, accounts) {
  const gains = [];
  for (const [account, start] of [...accounts.map(({ id }) => [id, PREFUNDED_AMOUNT]), [moduleAccountOf(api.id), 0n]])
    for (const asset of [SHARE, CASH])
      gains.push((await createClient({ url: node.rpcUrl }).read((rpc) => rpc.account({ account, asset }))).available - start);
  return [...gains, (await jsonOf(node, "modules/settlement/queries/status")).output.open].join(" ");
}

t.test("X51: a crash at any write leaves a delivery whole or undone, and whole once it was acknowledged", async (t) => {
  const { bls, configPath, accounts } = await openNetwork(t);
  const home = dirname(configPath);
  const states = new Map();
  let isSaving = false;
  function onDurableWrite() {
    if (!isSaving) return;
    const files = filesIn(home);
    states.set(files.reduce((hash, { path, bytes }) => hash.update(path).update(bytes), createHash("sha256")).digest("hex"), files);
  }
  const first = await startLocal(t, configPath, { openStore: (options) => openFileStore({ ...options, onDurableWrite }) });
  await until("a block is final", async () => (await jsonOf(first, "status")).finalHeight > 0);
  const [maker, taker] = accounts.map((account) => createClient({ url: first.rpcUrl, account, bls }).use(settlement).settlement);
  const [give, want] = [
    { asset: SHARE, units: 100n },
    { asset: CASH, units: 2_500n },
  ];
  const { offer } = await maker.offer({ give, want, to: accounts[1].id });
  t.match(await taker.terms(offer), { give: { units: 100n }, want: { units: 2_500n }, maker: accounts[0].id });
  t.match(await taker.offers(), [{ offer, isFirm: true }]);
  await t.rejects(taker.accept({ offer, receive: give, pay: "2500" }), /an amount and its asset/);
  function onSigned() {
    isSaving = true;
    onDurableWrite();
  }
  await taker.accept({ offer, receive: give, pay: want }, { prove: false, onSigned });
  onDurableWrite();
  isSaving = false;
  await first.stop();

  const outcomes = [];
  for (const files of states.values()) {
    rmSync(home, { recursive: true });
    for (const { path, bytes } of files) {
      mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
      writeFileSync(path, bytes, { mode: 0o600 });
    }
    const node = await startLocal(t, configPath);
    // A block with the acceptance may still become final, and must not do so between the reads.
    const { finalHeight } = await jsonOf(node, "status");
    await until("the chain goes on", async () => (await jsonOf(node, "status")).finalHeight >= finalHeight + 2);
    const outcome = await outcomeOf(node, accounts);
    outcomes.push(OUTCOMES[outcome] ?? outcome);
    await node.stop();
  }
  t.match(outcomes.join(" "), /^(undone )+(whole ?)+$/, `${outcomes.length} states: ${outcomes.join(" ")}`);
});
