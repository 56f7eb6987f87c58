/** The SDK against a real validator in this process. A second address of the same node is the one that lies. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { accountFromSeed, createClient, namespace, replicate } from "../../../client/index.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { DEFAULT_PARAMETERS } from "../../../node/config/genesis_file.ts";
import { loadBlsBackend } from "../../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../../node/machine/sealing_backend.ts";
import { failureResponse } from "../../../node/rpc/http/errors.ts";
import { jsonOf, startLocal, until } from "../../../test/support/local_nodes.ts";
import { writeNetworkFiles } from "../../../testnet/network/network_files.ts";
import { FEE_ASSET } from "../../../testnet/network/parameters.ts";
import { encodePayload } from "../../../types/modules/layout.ts";
import { SEALING_SUITES } from "../../../types/sealing/sealing.ts";
import { namespaces as api } from "../api.ts";
import { ENTRY_FILE, EntryFile } from "../node/entry_file.ts";
import { readPage } from "../node/index.ts";
import { startRecorder } from "../node/recorder.ts";
import { createLiar, LIES } from "../sim/liar.ts";

t.setTimeout(120_000);

const textsOf = (entries) => entries.map(({ data }) => new TextDecoder().decode(data));

function temporary(t) {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-namespaces-"));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

t.test("a validator with namespaces", async (t) => {
  const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
  const plan = async () => ({ name: "genesis", sequence: 0, height: 0, modules: [plannedModuleOf(api, { deposit: 5n })] });
  const network = { validators: 1, builders: 0, accounts: 1, takesBids: false, application: "ledger", receipts: true, plan };
  const parameters = { ...DEFAULT_PARAMETERS, feeAsset: FEE_ASSET, heartbeatMs: 100, sealingSuite: SEALING_SUITES.tdh2Ristretto255 };
  const files = await writeNetworkFiles({ directory: temporary(t), ...network, parameters, bls, sealing });
  const { configPath } = files.validators[0];
  let node = await startLocal(t, configPath);
  await until("a block is final", async () => (await jsonOf(node, "status")).finalHeight > 0);
  const [honest, other] = [`${node.rpcUrl}/honest`, `${node.rpcUrl}/other`];
  const toNode = (url, init) => fetch(url.replace(/^.*?\/(honest|other)/, node.rpcUrl), init);
  const connect = (options) => createClient({ url: honest, bls, fetch: toNode, ...options }).use(namespace);
  const client = connect({ account: accountFromSeed(files.accounts[0].seed) });
  const writer = client.namespace;
  const readAll = (name, options, reader = writer) => Array.fromAsync(reader.follow(name, { isLive: false, ...options }));
  await Promise.all(["a", "b", "long"].map((name) => writer.open({ name }, { sealed: false })));

  await t.test("SQ4, SQ6: followers get the data of sealed and open bundles, and nothing of one that failed", async (t) => {
    const parts = [
      { name: "a", data: "sealed" },
      { name: "b", data: new Uint8Array(48 * 1024 - 6).fill(1) },
    ];
    const { height } = await writer.bundle(parts, { sealed: true });
    await t.rejects(writer.bundle([...parts.slice(0, 1), { name: "c", data: "" }], { sealed: false }), { reason: "namespaceNotFound" });
    await writer.bundle(
      ["", "open"].map((data) => ({ name: "a", data })),
      { sealed: false },
    );
    const [a, b] = [await readAll("a"), await readAll("b")];
    t.same([textsOf(a), b.length], [["sealed", "", "open"], 1]);
    t.ok(Buffer.from(b[0].data).equals(parts[1].data));
    for (const first of [a[0], b[0]]) t.has(first, { index: 0, height, sender: client.account, bundleHash: writer.bundleHash(parts) });
    t.has(await writer.show("a"), { count: 3, writer: undefined, head: a[2].cursor.slice(-64) });
    t.equal(await writer.show("c"), undefined);
    await t.rejects(readAll("c"), { reason: "namespaceNotFound" });
    for (const bad of [[], [{ name: "A", data: "" }], [{ name: "a", data: 5 }], [...parts, { name: "a", data: "x" }]])
      await t.rejects(writer.bundle(bad), { reason: "badInput" });
  });

  await t.test("SQ3: no lie is yielded, and the next node is asked", async (t) => {
    for (const [name, lie] of Object.entries(LIES)) {
      const liar = createLiar((url) => url.startsWith(other), [lie], toNode);
      const readerOf = (url) => connect({ url, fetch: liar.fetch }).namespace;
      await t.rejects(readerOf(other).follow("a", { isLive: false }).next(), { reason: "wrongEntries" }, name);
      t.same([textsOf(await readAll("a", {}, readerOf([other, honest]))), liar.told], [["sealed", "", "open"], 2], name);
    }
  });

  await t.test("SQ3, SQ7: a long run is checked backwards in pages, and resumes from any cursor", async (t) => {
    const sent = Array.from({ length: 2_080 }, (_, at) => `${at}`.padEnd(at >= 2_048 ? 40_000 : 0));
    const sizes = [...new Array(128).fill(16), ...new Array(32).fill(1)];
    let at = 0;
    const operations = sizes.map((size) => writer.operation(Array.from({ length: size }, () => ({ name: "long", data: sent[at++] }))));
    for (const first of [0, 64]) await client.send(operations.slice(first, first + 64), { sealed: false, prove: false });
    // Signing all at once can block this process beyond the deadline of its own requests.
    for (let first = 128; first < operations.length; first += 4)
      await Promise.all(operations.slice(first, first + 4).map((operation) => client.send([operation], { sealed: false })));
    const asked = [];
    const noting = (url, init) => {
      if (url.includes("/entries")) asked.push(url.replace(/.*from=(\d+).*data=(\w+)/, "$1 $2"));
      return toNode(url, init);
    };
    const entries = await readAll("long", {}, connect({ fetch: noting }).namespace);
    t.ok(
      textsOf(entries)
        .toSorted((left, right) => left - right)
        .every((text, index) => text === sent[index]) && entries.length === 2_080,
    );
    t.same(textsOf(entries.slice(0, 2_048)), sent.slice(0, 2_048));
    t.same(asked, ["1080 false", "80 false", "0 true", "80 true", "1080 true", "2074 true"], "the last page has more than 1 MiB");
    const cursorsOf = async (options) => (await readAll("long", options)).map(({ cursor }) => cursor);
    const rest = entries.slice(2_078).map(({ cursor }) => cursor);
    t.same([await cursorsOf({ after: entries[2_077].cursor }), await cursorsOf({ from: 2_078 })], [rest, rest]);
    t.same([await cursorsOf({ after: rest[1] }), await cursorsOf({ from: 9_999 })], [[], []]);
    for (const index of [0, 2, 3]) await t.rejects(readAll("a", { after: entries[index].cursor }), { reason: "wrongCursor" });
    await t.rejects(readAll("a", { after: "3" }), { reason: "badInput" });
  });

  await t.test("SQ7: a node that has pruned is passed over, or named as the reason", async (t) => {
    const pruned = { status: 404, code: "pruned", message: "it lacks the entries 0 to 1", canRetry: false, advice: "ask an archive" };
    const fetch = async (url, init) => (url.startsWith(other) && url.includes("/entries") ? failureResponse(pruned) : toNode(url, init));
    await t.rejects(readAll("a", {}, connect({ url: other, fetch }).namespace), { reason: "pruned", message: /0 to 1; ask an archive/ });
    t.equal((await readAll("a", {}, connect({ url: [other, honest], fetch }).namespace)).length, 3);
  });

  await t.test("SQ7, SM9: beside a node that stays down, a live follower reports pruning after 30 s, and a replica waits", async (t) => {
    const pruned = { status: 404, code: "pruned", message: "it lacks the entries 0 to 1", canRetry: false, advice: "ask an archive" };
    // Each refused page takes 8 s on this clock, and the archive is back after 12 of them.
    const now = performance.now.bind(performance);
    let pages = 0;
    performance.now = () => now() + 8_000 * pages;
    function connectToBoth() {
      const upAt = pages + 12;
      async function fetch(url, init) {
        if (url.startsWith(honest) && pages < upAt) throw new Error("down");
        if (!url.startsWith(other) || !url.includes("/entries")) return toNode(url, init);
        pages++;
        return failureResponse(pruned);
      }
      return connect({ url: [other, honest], fetch });
    }
    await t.rejects(connectToBoth().namespace.follow("a").next(), { reason: "pruned", message: /1 of the client's 2 nodes/ });
    t.ok(pages > 1, "it has waited");
    const applied = Promise.withResolvers();
    function apply(entries) {
      applied.resolve("applied");
      return entries;
    }
    const machine = { cursor: () => undefined, apply };
    const replica = replicate({ client: connectToBoth(), name: "a", machine, writers: "anybody" });
    t.equal(await Promise.race([applied.promise, replica.ended.catch(String)]), "applied");
    await replica.stop();
  });

  await t.test("SQ6, SQ7: a live follower goes on through a restart, until its signal", async (t) => {
    const ending = new AbortController();
    const live = writer.follow("a", { from: 2, signal: ending.signal });
    t.same(textsOf([(await live.next()).value]), ["open"]);
    const next = live.next();
    await node.stop();
    node = await startLocal(t, configPath);
    await writer.send("a", "later", { sealed: false });
    t.same(textsOf([(await next).value]), ["later"]);
    t.same(textsOf(await readAll("a")), ["sealed", "", "open", "later"]);
    const last = live.next();
    ending.abort();
    t.equal((await last).done, true);
  });
});

t.test("SQ6: entries are on disk before a snapshot, a replay adds none, and gaps and pruning are named", async (t) => {
  const [dataDirectory, chainId, hash] = [temporary(t), "c".repeat(64), "1".repeat(64)];
  const store = { oldestHeight: 1 };
  const warnings: unknown[] = [];
  const ledger = { modules: { active: [{ api, fromHeight: 1 }] } };
  const service = startRecorder({ chainId, dataDirectory, ledger, store, log: { warn: (fields) => warnings.push(fields) } });
  const { appended } = api.events;
  const execute = (height) => {
    const payload = encodePayload(appended, {
      name: "a",
      index: height - 1,
      sender: hash,
      dataHash: hash,
      bundleHash: hash,
      previous: hash,
    });
    const moduleEvents = [{ module: api.id, event: appended.number, payload, attachment: Uint8Array.of(height) }];
    service.onExecuted({ height, timeMs: height }, { moduleEvents });
  };
  for (const height of [1, 2, 3]) execute(height);
  service.beforeSnapshot?.();
  const afterCrash = EntryFile.open({ file: join(dataDirectory, ENTRY_FILE), chainId });
  t.equal(afterCrash.read({ name: "a", from: 0, count: 9, data: true }).length, 3);
  afterCrash.close();

  for (const height of [2, 3, 7, 8]) execute(height);
  const core = { archives: ["https://archive.example"], declared: { active: [{ api, tables: { logs: { get: () => ({ count: 8 }) } } }] } };
  const page = (from, count) => readPage({ core, service }, { name: "a", from, count, data: true });
  const heightsOf = ({ entries }) => entries.map(({ data }) => data[0]);
  t.same([page(0, 3), page(6, 9), page(8, 9)].map(heightsOf), [[1, 2, 3], [7, 8], []]);
  t.match(page(1, 9), { code: "pruned", message: 'lacks the entries 3 to 5 of "a"', advice: "https://archive.example" });
  store.oldestHeight = 8;
  service.onFinal();
  await until("the old entries are deleted", async () => page(6, 1).code === "pruned");
  t.match([page(0, 1).message, heightsOf(page(7, 1))], ["0 to 6", [8]]);
  t.match(readPage({ core, service: undefined }, { name: "a" }), { code: "notFound", advice: "rpc.history" });
  service.stop();
  t.same(warnings, [{ history: "namespaces", fromHeight: 4, toHeight: 6 }]);
});
