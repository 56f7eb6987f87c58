/** A validator without modules takes them by plans. Its imports are counted, held back, or made to fail. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { readPlanFile } from "../../../cli/upgrade_files.ts";
import { createLightClient } from "../../../client/light_client.ts";
import { signOpen } from "../../../client/open.ts";
import { createRpc } from "../../../client/rpc.ts";
import { createEd25519Signer, ed25519PublicKeyOf, signEd25519 } from "../../../crypto/ed25519_sodium.ts";
import { LISTED_MODULES } from "../../../modules/list.ts";
import { readTemplate } from "../../../node/config/genesis_template.ts";
import { readKeyFile } from "../../../node/config/key_store.ts";
import { plannableOf } from "../../../node/config/named_modules.ts";
import { HEIGHT_DISTANCES } from "../../../node/limits.ts";
import { loadBlsBackend } from "../../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../../node/machine/sealing_backend.ts";
import { createNetwork } from "../../../p2p/network.ts";
import { openFileStore } from "../../../storage/file_store.ts";
import { writeGuestFiles } from "../../../testnet/guests/guest_files.ts";
import { writeNetworkFiles } from "../../../testnet/network/network_files.ts";
import { parametersFor, TESTNET_PASSPHRASE } from "../../../testnet/network/parameters.ts";
import { toHex } from "../../../types/bytes.ts";
import { planOperations, planSigningBytes } from "../../../types/modules/upgrade_plan.ts";
import { createFolder } from "../../applications/folder.ts";
import { jsonOf, startLocal, until } from "../../support/local_nodes.ts";
import { MODULES } from "../../support/modules.ts";
import { runSealstone } from "../../support/run_sealstone.ts";

t.setTimeout(240_000);

/** A plan must be executed below its height. A block takes at least 50 ms. */
const LEAD_HEIGHTS = 100;

async function openChain(t: Test) {
  const directory = join(createFolder(t).write("passphrase", TESTNET_PASSPHRASE), "..");
  const file = (name: string): string => join(directory, name);
  const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
  const parameters = { ...parametersFor("ledger", 0), heartbeatMs: 50 };
  const network = { validators: 1, builders: 0, accounts: 1, takesBids: false, application: "ledger", revision: 0 } as const;
  const { validators, accounts } = await writeNetworkFiles({ directory, ...network, parameters, bls, sealing });
  const [configPath, payer] = [validators[0].configPath, accounts[0]];
  writeFileSync(file("payer.seed"), toHex(payer.seed));
  let signatures = 0;
  /** `before` runs before each import of a declared module. */
  async function start(before: (name: string) => unknown, snapshotBlocks = 1_000_000, { config = configPath, ...parts } = {}) {
    const modules = LISTED_MODULES.map((entry) => ({
      ...entry,
      state: async () => {
        if (entry.api.id > 3) await before(entry.api.name);
        return entry.state();
      },
    }));
    const node = await startLocal(t, config, { modules, distances: { ...HEIGHT_DISTANCES, snapshotBlocks }, ...parts });
    const upgrade = (...words: string[]) => runSealstone("upgrade", ...words, "--node", node.rpcUrl);
    const heightOf = async (): Promise<number> => (await jsonOf(node, "status")).executedHeight;
    async function submit(plan: object, ...flags: string[]) {
      const signature = file(`${++signatures}.sig.json`);
      writeFileSync(file("plan.json"), JSON.stringify({ ...plan, height: (await heightOf()) + LEAD_HEIGHTS }));
      const key = ["--config", configPath, "--passphrase-file", file("passphrase")];
      const signed = await runSealstone("upgrade", "sign", file("plan.json"), ...key, "--out", signature);
      t.equal(signed.code, 0, signed.stderr);
      return upgrade("submit", signature, "--seed-file", file("payer.seed"), ...flags);
    }
    async function draft(...names: string[]) {
      const out = file(`draft-${signatures}-${names[0]}.json`);
      const { json } = await upgrade("plan", ...names, "--height", "+1", "--out", out);
      return { toFillIn: json.toFillIn, plan: JSON.parse(readFileSync(out, "utf8")) };
    }
    return { ...node, heightOf, submit, draft, modules: () => jsonOf(node, "modules") };
  }
  /** As through another node: this one has not tried the plan, and so has not loaded its modules. */
  async function send({ rpcUrl: url }: { readonly rpcUrl: string }, json: object): Promise<string> {
    writeFileSync(file("plan.json"), JSON.stringify(json));
    const { chainId, plan } = await readPlanFile(file("plan.json"), await plannableOf(MODULES));
    const { ed25519Seed: seed } = await readKeyFile(file("v0/keys.json"), TESTNET_PASSPHRASE);
    const signature = { publicKey: toHex(ed25519PublicKeyOf(seed)), signature: signEd25519(seed, planSigningBytes(chainId, plan)) };
    const operations = planOperations({ plan, signatures: [signature] });
    const account = { id: payer.account, sign: createEd25519Signer(payer.seed) };
    const terms = { nonce: payer.firstNonce + plan.sequence - 1, expiryHeight: 1_000_000, feeMax: 1_000_000n };
    const { transaction } = signOpen({ account, chainId, operations, ...terms });
    t.match(await createRpc({ baseUrl: url, deadlineMs: 60_000 }).submit(transaction.bytes), { ok: true });
    return transaction.hash;
  }
  return { start, send, file, directory, account: payer.account };
}

t.test("UP12, NM10: the draft for all modules needs only accounts and targets; a plan, a replay and a snapshot load them", async (t) => {
  const { start, file, account } = await openChain(t);
  const imported: string[] = [];
  const note = (name: string): number => imported.push(name);
  let node = await start(note);
  // No plan can make a running chain a consortium.
  const names = MODULES.map(({ api }) => api.name).filter((name) => name !== "validity" && name !== "consortium");
  const { toFillIn, plan } = await node.draft(...names);
  t.strictSame(imported, [], "a chain without modules imports none");
  const given = {
    markets: { venue: account },
    symbols: { registrar: account },
    venue: { keys: [account], threshold: 1, guardian: account },
    fees: { transactionTarget: 1_000, gasTarget: 10_000 },
    shards: { planner: account },
    programs: { deployers: account },
    custody: {
      asset: 26,
      decimals: 6,
      evmChainId: 1,
      contract: `0x${"1".repeat(40)}`,
      withdrawalFee: 1,
      feeAccount: account,
      withdrawalMax: 1_000,
      witnesses: [{ account, address: `0x${"2".repeat(40)}` }],
    },
  };
  t.strictSame(
    toFillIn,
    Object.entries(given).flatMap(([name, fields]) => Object.keys(fields).map((field) => `${name}.${field}`)),
  );
  const planWith = (more: object) => ({
    ...plan,
    modules: plan.modules.map((each) => ({ ...each, parameters: { ...each.parameters, ...given[each.name], ...more[each.name] } })),
  });
  const unknownAsset = planWith({ symbols: { assets: "99=GOLD" } });
  t.match(await node.submit(unknownAsset), { code: 1, stderr: /not submitted: planWouldBeDropped: symbols: .*assetNotFound/ });
  t.equal((await node.modules()).nextSequence, 1);
  t.match(await node.submit(unknownAsset, "--force"), { code: 0, json: { trial: { type: "dropped" } } });
  t.match(await node.submit({ ...planWith({}), sequence: 2 }), { code: 0, json: { trial: { type: "applied" } } });
  await until("the plan is applied", async () => (await node.modules()).lastPlan?.sequence === 2);
  t.match((await node.modules()).lastPlan, { isApplied: true });

  const declared = MODULES.flatMap(({ api }) => (api.legacy === undefined && names.includes(api.name) ? [api.name] : []));
  // The first start replays the plan and then writes snapshots, from one of which the second begins.
  for (const source of ["replay", "snapshot"]) {
    await node.stop();
    imported.length = 0;
    node = await start(note, 8);
    t.strictSame(imported.toSorted(), declared.toSorted(), source);
    const height = await node.heightOf();
    await until("blocks follow", async () => (await node.heightOf()) > height + 30);
  }

  const { modules } = JSON.parse(readFileSync(file("plan.json"), "utf8"));
  const own = modules.filter(({ name }) => declared.includes(name));
  writeFileSync(file("template.json"), JSON.stringify({ plan: { ...plan, modules: own } }));
  const template = await readTemplate(file("template.json"), t.fail, { modules: MODULES });
  const signed = await readPlanFile(file("plan.json"), await plannableOf(MODULES));
  t.strictSame(template.plan, { ...signed.plan, sequence: 0, height: 0, modules: signed.plan.modules.filter(({ id }) => id > 3) });
  writeFileSync(file("template.json"), JSON.stringify({ plan: { modules: [{ name: "rent", version: 1, parameters: { dayMs: 10 } }] } }));
  await t.rejects(readTemplate(file("template.json"), t.fail, { modules: MODULES }), /plan\.modules\[0\]\.parameters\.rentPerDay: must be/);
});

t.test("NM10: execution waits for an import that a block has begun, and one that fails stops the node", async (t) => {
  const { start, send } = await openChain(t);
  const { promise: imported, resolve: finishImport } = Promise.withResolvers<void>();
  const node = await start((name) => (name === "namespaces" ? imported : Promise.reject(new Error("no such file"))));
  const { plan } = await node.draft("namespaces");
  await send(node, { ...plan, height: (await node.heightOf()) + LEAD_HEIGHTS });
  await until("the plan is accepted", async () => (await node.modules()).plan !== null);
  const held = await node.heightOf();
  const { view } = await jsonOf(node, "status");
  await until("consensus goes on", async () => (await jsonOf(node, "status")).view > view + 1);
  t.equal(await node.heightOf(), held);
  finishImport();
  await until("the plan is applied", async () => (await node.modules()).lastPlan?.isApplied === true);

  const rent = [{ name: "rent", version: 1, parameters: { rentPerDay: 1, dayMs: 10 } }];
  await send(node, { ...plan, sequence: 2, height: 1_000_000, modules: rent });
  t.match(await node.ended, { exitCode: 2, reason: /the module rent cannot be loaded: no such file/ });
});

t.test("NM10, E30: a node loads a peer's snapshot without the states of its modules, and imports them as it starts from it", async (t) => {
  const { start, send, directory } = await openChain(t);
  const distances = { ...HEIGHT_DISTANCES, snapshotBlocks: 16, commonHeightsApart: 16, stateSyncLeadMin: 24 };
  const openStore = (options) => openFileStore({ ...options, limits: { commonHeightsApart: 16 } });
  const validator = await start(() => undefined, 16, { distances, openStore });
  const { plan } = await validator.draft("namespaces");
  // Rent is privileged, so a manifest lists an archive beside its tables.
  const rent = { name: "rent", version: 1, parameters: { rentPerDay: 1, dayMs: 86_400_000 } };
  const deferred = (await validator.draft("statements")).plan.modules;
  await send(validator, { ...plan, modules: [rent, ...deferred], height: (await validator.heightOf()) + LEAD_HEIGHTS });
  await until("rent is active", async () => (await validator.modules()).lastPlan?.isApplied === true);
  await send(validator, { ...plan, sequence: 2, height: 1_000_000 });
  await until("namespaces are planned", async () => (await validator.modules()).plan !== null);
  const plannedAt = await validator.heightOf();
  await until("a snapshot has both", async () => (await validator.heightOf()) > plannedAt + 40);

  const config = await writeGuestFiles({ directory, validators: 1, name: "g0", twinOf: undefined });
  /** So few blocks would overtake the snapshot, so none comes before its pages are asked for. */
  const openNetwork: typeof createNetwork = async (options) => {
    const network = await createNetwork(options);
    const { request } = network;
    let isLoading = false;
    const slow: typeof request = async (peer, wanted, bounds) => {
      isLoading ||= wanted.type === "parts";
      return wanted.type === "blocks" && !isLoading ? { type: "blocks", blocks: [], openings: [] } : request(peer, wanted, bounds);
    };
    return Object.assign(network, { request: slow });
  };
  const imported: string[] = [];
  const note = (name: string): number => imported.push(name);
  const syncing = await start(note, 16, { config, distances, openStore, openNetwork });
  t.match(await syncing.ended, { startsAgain: true, reason: /was loaded from peers$/ });
  t.strictSame(imported, []);

  const synced = await start(note, 16, { config, distances: { ...distances, stateSyncLeadMin: 10_000 }, openStore });
  t.ok(synced.height > plannedAt);
  t.strictSame(imported, ["rent", "statements", "namespaces"], "the active modules, then the planned one");
  const height = (await validator.heightOf()) + 3;
  await until("it follows", async () => (await synced.heightOf()) > height);
  const [ours, theirs] = await Promise.all([synced, validator].map((node) => jsonOf(node, `blocks/${height}`)));
  t.match(ours.stateRoot, /^[0-9a-f]{64}$/);
  t.equal(ours.stateRoot, theirs.stateRoot);
});

for (const threads of [0, 3]) {
  t.test(
    `NM2, ${threads} threads: a node serves nothing of the exchange until a plan names it, and proves receipts throughout`,
    async (t) => {
      const { start, send, file, account } = await openChain(t);
      const config = JSON.parse(readFileSync(file("v0/config.json"), "utf8"));
      writeFileSync(file("v0/config.json"), JSON.stringify({ ...config, threads }));
      let node = await start(() => undefined, 16);
      const get = async (path: string) => fetch(`${node.rpcUrl}${path}`);
      const pathsOf = async () => Object.keys((await jsonOf(node, "openapi.json")).paths);
      const ofExchange = /markets|margin|subaccounts|venue|blobs|shards|rollups|custody|bridges/;
      async function apply(plan: object, sequence: number): Promise<string> {
        const hash = await send(node, { ...plan, sequence, height: (await node.heightOf()) + LEAD_HEIGHTS / 2 });
        await until("the plan is applied", async () => (await node.modules()).lastPlan?.sequence === sequence);
        t.match((await node.modules()).lastPlan, { isApplied: true });
        return hash;
      }
      async function requireProof(hash: string): Promise<void> {
        const light = createLightClient({ rpc: node.rpc, chainId: node.chainId, checkpoint: "genesis" });
        t.match(await light.receipt(hash, { waitMs: 10_000 }), { ok: true, value: { codes: { code: 0 } } });
      }

      const first = (await node.draft("namespaces")).plan;
      await apply(first, 1);
      // The history of receipts begins with the first module.
      const rent = { name: "rent", version: 1, parameters: { rentPerDay: 1, dayMs: 86_400_000 } };
      const early = await apply({ ...first, modules: [rent] }, 2);
      await requireProof(early);
      t.strictSame(
        (await pathsOf()).filter((path) => ofExchange.test(path)),
        [],
      );
      t.notMatch(await (await get("/metrics")).text(), /sealstone_(markets_halted|blobs)/);
      t.match(await jsonOf(node, "status"), { markets: null, otherMarkets: [] });
      t.match(await (await get("/v1/markets")).json(), { error: { missing: "markets" } });

      const { plan } = await node.draft("markets", "blobs");
      const modules = plan.modules.map((each) =>
        each.name === "markets" ? { ...each, parameters: { ...each.parameters, venue: account } } : each,
      );
      const hash = await apply({ ...plan, modules }, 3);
      for (const time of ["after the plan", "after a restart"]) {
        const paths = await pathsOf();
        t.ok(paths.includes("/v1/markets") && paths.includes("/v1/modules/blobs/sample"), time);
        t.notOk(paths.some((path) => /margin|custody/.test(path)));
        t.match(await (await get("/metrics")).text(), /sealstone_markets_halted 0/);
        t.match(await jsonOf(node, "markets"), { markets: [] });
        t.equal((await jsonOf(node, "status")).historyGaps, undefined);
        for (const each of [early, hash]) await requireProof(each);
        await node.stop();
        if (time === "after the plan") node = await start(() => undefined, 16);
      }
    },
  );
}
