/** `replicate` with the client of `startNode`. The client's requests over HTTP are listed, to show what it does not ask. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { createClient, namespace, replicate } from "../../client/index.ts";
import { PAGE_ENTRIES_MAX } from "../../modules/namespaces/wire/entries_route.ts";
import { encodeFrame } from "../../modules/namespaces/wire/frames.ts";
import { createReplicaNetwork, startNode } from "../../scripts/entries/node.ts";
import { createNodeClient } from "../../scripts/entries/node_client.ts";
import { createFolder } from "../applications/folder.ts";
import { addToJson, until } from "../support/local_nodes.ts";
import { listMachine } from "./replicas.ts";

t.setTimeout(300_000);

const isVerifying = (url) => /proof|prove|entries/.test(url);
const frameOf = (text) => encodeFrame({ type: "entries", id: "ab".repeat(16), entries: [new TextEncoder().encode(text)] });

for (const threads of [0, 1]) {
  t.test(`a replica in the process of its validator, which has ${threads} further threads`, async (t) => {
    const { path } = createFolder(t);
    await createReplicaNetwork(join(path, "network"), { hosts: ["127.0.0.1"] });
    const fileOf = (name) => join(path, "network", "127.0.0.1", "v0", name);
    addToJson(fileOf("config.json"), { listen: ["/ip4/127.0.0.1/tcp/0"], rpc: { port: 0 }, threads, log: { level: "silent" } });
    const { account, replicas } = JSON.parse(readFileSync(fileOf("replica.json"), "utf8"));
    const start = () => startNode({ config: fileOf("config.json"), passphraseFile: fileOf("passphrase"), account });
    let node = await start();
    t.teardown(() => node.stop());
    const channelOf = () => node.client.use({ name: "channel", extend: (_, session) => session.ownNode }).channel;
    const remote = () => createClient({ url: node.url, chainId: node.chainId, account }).use(namespace);

    /** Its client follows the node through a restart, as that of a node that restarts itself does. */
    function open(t, name, { disk, hooks, change = (response) => response } = {}) {
      const urls = [];
      const toNode = (url, init) => urls.push(url) && fetch(url.replace("http://own.test", node.url), init);
      const options = { url: "http://own.test", chainId: node.chainId, checkpoint: "genesis", account, fetch: toNode };
      const client = createNodeClient(options, { ask: async (...request) => change(await channelOf().ask(...request)) });
      const machine = listMachine(disk, hooks);
      const replica = replicate({ client, name, machine, writers: replicas, create: true, deadlineMs: 100_000 });
      t.teardown(() => replica.stop());
      return { ...replica, end: replica.ended.catch((error) => error), disk: machine.disk, urls };
    }

    await t.test("SQ10: a writer asks for no proof, and a reader makes no request for its entries", async (t) => {
      const [writer, reader] = [open(t, "pushed"), open(t, "pushed")];
      t.equal(await writer.submit("a"), "0:a");
      await until("the reader has the entry", () => reader.disk.texts.length === 1);
      for (const { urls } of [writer, reader]) urls.length = 0;
      t.same([await writer.submit("b"), await writer.submit("")], ["1:b", "2:"]);
      await until("the reader has all entries", () => reader.disk.texts.length === 3);
      t.same([writer.urls.filter(isVerifying), reader.urls], [[], []]);
    });

    await t.test("SQ10, SM7: nothing is pushed to a machine that is busy, and it then gets all that it has missed", async (t) => {
      const gate = Promise.withResolvers();
      let responses = 0;
      const count = (response) => ++responses && response;
      const writer = open(t, "slow");
      await writer.submit("a");
      const batches = [];
      const slow = open(t, "slow", { hooks: { before: (entries) => batches.push(entries) && gate.promise }, change: count });
      await until("the machine is busy", () => batches.length > 0);
      const before = responses;
      for (const text of ["b", "c", "d"]) await writer.submit(text);
      t.equal(responses, before);
      gate.resolve();
      await until("it has caught up", () => slow.disk.texts.length === 4);
      t.same([slow.disk.texts, slow.urls.filter(isVerifying)], [["a", "b", "c", "d"], []]);
    });

    await t.test("SQ10: more than a page is read with proofs, and later entries are pushed again", async (t) => {
      const client = remote();
      await client.namespace.open({ name: "long" }, { prove: false });
      const parts = Array.from({ length: 16 }, () => ({ name: "long", data: frameOf("x") }));
      const bundles = Math.ceil((PAGE_ENTRIES_MAX + 1) / parts.length);
      await Promise.all(Array.from({ length: bundles }, () => client.namespace.bundle(parts, { prove: false })));
      const late = open(t, "long");
      t.equal(await late.submit("y"), `${bundles * parts.length}:y`);
      t.ok(late.urls.splice(0).some(isVerifying));
      await late.submit("z");
      t.same(late.urls.filter(isVerifying), []);
    });

    await t.test("SQ10: a damaged page is read again with a proof, and a cursor of another log stops the replica", async (t) => {
      function damage(response) {
        for (const { data } of response?.page?.entries ?? []) data[data.length - 1] ^= 1;
        return response;
      }
      const damaged = open(t, "damaged", { change: damage });
      t.equal(await damaged.submit("a"), "0:a");
      await damaged.stop();
      const alone = open(t, "other");
      await alone.submit("b");
      for (const name of ["other", "pushed"])
        t.match(await open(t, name, { disk: { ...damaged.disk } }).end, { reason: "unreadable", cause: { reason: "wrongCursor" } });
    });

    await t.test("CL76, SM6: a barrier needs no account and no proof, and takes a transaction where the node offers none", async (t) => {
      await open(t, "read").submit("a");
      const urls = [];
      const options = { url: node.url, chainId: node.chainId, checkpoint: "genesis", deadlineMs: 100_000 };
      const client = createNodeClient({ ...options, fetch: (url, init) => urls.push(url) && fetch(url, init) }, channelOf());
      const machine = listMachine();
      const reader = replicate({ client, name: "read", machine, writers: replicas });
      t.teardown(() => reader.stop());
      await reader.barrier();
      t.same([machine.disk.texts, urls], [["a"], [`${node.url}/v1/genesis`]]);
      const { height } = await (await fetch(`${node.url}/v1/barrier`)).json();
      t.ok((await client.barrier()) >= height);
      for (const outcome of ["notOffered", "noQuorum", undefined]) {
        const ownNode = { ask: async () => outcome };
        const before = await client.barrier();
        t.ok((await createNodeClient({ ...options, account }, ownNode).barrier()) > before);
        const reason = outcome === "notOffered" ? "noAccount" : "behind";
        await t.rejects(createNodeClient({ ...options, deadlineMs: 100 }, ownNode).barrier(), { reason });
      }
    });

    await t.test("CL76: an account that cannot pay fails no barrier and no read that the node can serve", async (t) => {
      const options = { url: node.url, chainId: node.chainId, checkpoint: "genesis", deadlineMs: 100_000, account: "5a".repeat(32) };
      const late = Promise.withResolvers();
      const outcomes = ["noQuorum", undefined, late.promise];
      // The node responds only once the transaction has been drafted in vain.
      const noting = (url, init) => fetch(url, init).finally(() => url.includes("/accounts/") && setTimeout(late.resolve, 200, 7));
      t.equal(await createNodeClient({ ...options, fetch: noting }, { ask: async () => outcomes.shift() }).barrier(), 7);
      const client = createNodeClient(options, channelOf()).use(namespace);
      t.match(await client.namespace.show("read", { linearizable: true }), { count: 1 });
      await t.rejects(createNodeClient(options, { ask: async () => "notOffered" }).barrier(), { reason: "unknownSender" });
    });

    await t.test("EN6, SM2: a replica waits through a restart of its node, and applies each entry once", async (t) => {
      const replica = open(t, "restart");
      await replica.submit("a");
      const waiting = channelOf().ask("namespaces", { name: "restart", from: 1, minHeight: 0, minCount: 2 }, new AbortController().signal);
      await node.stop();
      t.equal(await waiting, undefined);
      const during = replica.submit("b");
      node = await start();
      t.equal(await during, "1:b");
      await replica.stop();
      await remote().namespace.send("restart", frameOf("c"), { prove: false });
      const resumed = open(t, "restart", { disk: replica.disk });
      t.same([await resumed.submit("d"), resumed.disk.texts], ["3:d", ["a", "b", "c", "d"]]);
    });

    await t.test("EN6: a request that is aborted, or names no module of the node, has no response", async (t) => {
      const leaving = new AbortController();
      const waiting = channelOf().ask("namespaces", { name: "none", from: 0, minHeight: 0, minCount: 1 }, leaving.signal);
      t.equal(await channelOf().ask("unknown", {}, leaving.signal), undefined);
      leaving.abort();
      t.equal(await waiting, undefined);
    });
  });
}
