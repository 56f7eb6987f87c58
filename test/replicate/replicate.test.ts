/** `replicate` and barriers against a real validator: reading, back pressure and digests. submit.test.ts has the outcomes of writes. */

import { fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import t from "tap";
import { replicate } from "../../client/index.ts";
import { follow } from "../../modules/namespaces/client/follow.ts";
import { createLiar, LIES } from "../../modules/namespaces/sim/liar.ts";
import { decodeFrame, ENTRY_BYTES_MAX, encodeFrame } from "../../modules/namespaces/wire/frames.ts";
import { failureResponse } from "../../node/rpc/http/errors.ts";
import { advance, findContradiction, START } from "../../replicate/position.ts";
import { until } from "../support/local_nodes.ts";
import { isSubmission, listMachine, startChain } from "./replicas.ts";

t.setTimeout(600_000);

const ID = "ab".repeat(16);
const frameOf = (...texts) => encodeFrame({ type: "entries", id: ID, entries: texts.map((text) => new TextEncoder().encode(text)) });

const ofAnotherChain = (cursor) =>
  cursor
    .replace(/"after":"\d+-(.*?)","height":\d+/, '"after":"9000000-$1","height":9000000')
    .replace(/(?<="chainId":")\w+/, "cd".repeat(32));

t.test("SM1: frames have fixed bytes, and a cut or extended one is none", async (t) => {
  const digest = encodeFrame({ type: "digest", checkpoint: 258, digest: "cd".repeat(32) });
  t.equal(Buffer.from(frameOf("", "hi")).toString("hex"), `534d4531${ID}000002006869`);
  t.equal(Buffer.from(digest).toString("hex"), `534d44310201000000000000${"cd".repeat(32)}`);
  for (const bytes of [frameOf("hi"), digest]) {
    t.same(encodeFrame(decodeFrame(bytes)), bytes);
    const others = [...Array.from(bytes, (_, length) => bytes.slice(0, length)), Uint8Array.of(...bytes, 0)];
    t.same(others.filter(decodeFrame), []);
  }
});

t.test("SM8: a replica stops once half of the named ones report another digest, and only their last report counts", async (t) => {
  const cases = [
    ["one liar of four", "abcd", "a=own b=own c=own d=x", undefined, 1],
    ["a liar who repeats itself, and strangers", "abcd", "d=x d=y e=x f=x", undefined, 0],
    ["one liar of three", "abc", "c=x", undefined, 0],
    ["a tie", "abcd", "a=own b=own c=x d=x", "cd", 0],
    ["a tie of two", "ab", "a=own b=x", "b", 0],
    ["a replica that was rebuilt", "ab", "a=own b=x b=own", undefined, 1],
    ["all differ", "abc", "a=own b=x c=y", "bc", 0],
  ];
  for (const [title, named, reports, others, agreed] of cases) {
    const digests = { replicas: new Set(named), everyMs: 10 };
    const opened = advance(START, { index: 0, timeMs: 5 }, decodeFrame(frameOf("x")), digests);
    let position = { ...opened, checkpoint: { ...opened.checkpoint, own: "own" } };
    for (const [sender, digest] of reports.split(" ").map((report) => report.split("=")))
      position = advance(position, { index: 1, sender }, { type: "digest", checkpoint: 0, digest }, digests);
    t.same([findContradiction(position.checkpoint, digests)?.join(""), position.checkpoint.agreed], [others, agreed], title);
  }
});

t.test("SQ7: a follower waits for its cursor's height only at a node that lacks the namespace or that entry", async (t) => {
  const head = "ab".repeat(32);
  const cases = [
    [undefined, [undefined, 70]],
    [{ count: 1, head }, [undefined, 70]],
    [{ count: 2, head }, [undefined]],
  ];
  for (const [atFirst, expected] of cases) {
    const asked = [];
    async function prove(_, { minHeight }) {
      asked.push(minHeight);
      return minHeight === 70 ? { ok: true, height: 70, value: { count: 2, head } } : { ok: true, height: 3, value: atFirst };
    }
    await Array.fromAsync(follow({ logs: { prove }, name: "log" }, { after: `70-2-${head}`, isLive: false }));
    t.strictSame(asked, expected);
  }
});

t.test("a validator with replicas", async (t) => {
  const chain = await startChain(t);
  const { ids, open, connect, toNode } = chain;

  await t.test("SM4: calls that are due together share a frame, and each gets the local machine's result", async (t) => {
    const [a, b] = [open(t, { name: "kv" }), open(t, { name: "kv", account: 1 })];
    t.same(await Promise.all(["x", "", "x"].map((text) => a.submit(text))), ["0:x", "1:", "2:x"]);
    t.equal(await b.submit("y"), "3:y");
    t.same(await chain.framesOf("kv"), [["x", "", "x"], ["y"]]);
    await t.rejects(a.submit(new Uint8Array(ENTRY_BYTES_MAX + 1)), { reason: "badInput" });
    await t.rejects(open(t, { name: "kv", account: 4 }).submit("z"), { reason: "badInput", message: /writers/ });
    const options = { client: connect(0), name: "kv", machine: listMachine(), writers: ids };
    for (const bad of [{ writers: [] }, { writers: undefined }, { machine: {} }, { digests: { replicas: ["x"] } }, { deadline: 1 }])
      t.throws(() => replicate({ ...options, ...bad }), { reason: "badInput" });
  });

  await t.test("SQ7, SM2: a cursor above the chain's height, as on a successor chain, resumes, and a barrier still reads", async (t) => {
    const writer = open(t, { name: "inherited" });
    await writer.submit("old");
    const cursor = ofAnotherChain(writer.disk.cursor);
    t.match(cursor, /9000000.*cdcd/);
    const heir = open(t, { name: "inherited", account: 1, machine: listMachine({ texts: ["old"], cursor }), deadlineMs: 20_000 });
    await heir.barrier();
    await writer.submit("new");
    await heir.barrier();
    t.same(heir.disk.texts, ["old", "new"]);
    t.equal(await heir.submit("own"), "2:own");
  });

  await t.test("SM9: a database of another chain ends the replica at once, and one whose cursor names no chain resumes", async (t) => {
    const writer = open(t, { name: "home" });
    await writer.submit("a");
    await open(t, { name: "empty" }).barrier();
    for (const name of ["empty", "unopened"]) {
      const { end } = open(t, { name, machine: listMachine({ texts: ["a"], cursor: ofAnotherChain(writer.disk.cursor) }) });
      t.match(await end, { reason: "unreadable", message: /from the chain cdcd/ });
    }
    const cursor = writer.disk.cursor.replace(/,"chainId":"\w+"/, "");
    t.equal(await open(t, { name: "home", account: 1, machine: listMachine({ texts: ["a"], cursor }) }).submit("b"), "1:b");
  });

  await t.test("SM2: a replica that restarts with other writers stops, and a cursor of release 0.7.0 takes the present ones", async (t) => {
    const first = open(t, { name: "listed", writers: [ids[0], ids[1]] });
    await first.submit("a");
    await first.stop();
    const restart = (writers, cursor = first.disk.cursor) =>
      open(t, { name: "listed", writers, machine: listMachine({ texts: ["a"], cursor }) });
    const refused = { reason: "unreadable", message: /`writers` differs/ };
    for (const writers of [[ids[0]], ids.slice(0, 3), "anybody"]) t.match(await restart(writers).end, refused);
    t.equal(await restart([ids[1], ids[0].toUpperCase(), ids[1]]).submit("b"), "1:b");
    const earlier = restart([ids[0]], first.disk.cursor.replace(/,"writersHash":"\w+"/, ""));
    t.equal(await earlier.submit("c"), "2:c");
    t.match(await restart([ids[0], ids[1]], earlier.disk.cursor).end, refused);
  });

  await t.test("SM9: create refuses a namespace that a member has opened for itself alone", async (t) => {
    await connect(1).namespace.open({ name: "taken", writer: ids[1] });
    for (const options of [{}, { account: 1 }, { writers: "anybody" }])
      t.match(await open(t, { name: "taken", ...options }).end, { reason: "unreadable", message: /alone.*another name/ });
    t.equal(await open(t, { name: "taken", account: 1, writers: [ids[1]] }).submit("a"), "0:a");
  });

  await t.test("SM8: a digest and three writers switch the comparison on, and one of two stops nobody", async (t) => {
    function start(account, count) {
      const machine = listMachine(undefined, { digest: () => `${account}` });
      return open(t, { name: `default${count}`, writers: ids.slice(0, count), digests: undefined, account, machine });
    }
    const pair = [start(0, 2), start(1, 2)];
    for (const replica of pair) await replica.submit("a");
    await start(0, 3).submit("a");
    start(1, 3);
    t.match(await start(2, 3).end, { reason: "diverged" });
    t.same([await pair[0].submit("b"), await pair[1].submit("c")], ["2:b", "3:c"]);
  });

  await t.test("SM1: entries of strangers and bytes that are no frame are skipped", async (t) => {
    await connect(4).namespace.send("kv", frameOf("stranger"));
    await connect(0).namespace.send("kv", "no frame");
    const [closed, opened] = [open(t, { name: "kv" }), open(t, { name: "kv", account: 1, writers: "anybody" })];
    await Promise.all([closed.barrier(), opened.barrier()]);
    t.same([closed.disk.texts.slice(3), opened.disk.texts.slice(3)], [["y"], ["y", "stranger"]]);
  });

  await t.test("SM4: an entry reaches the node encrypted, and is public once it is ordered", async (t) => {
    const posted = [];
    function fetch(url, init) {
      if (isSubmission(url, init)) posted.push(Buffer.from(init.body));
      return toNode(url, init);
    }
    const isPosted = (text) => posted.some((bytes) => bytes.includes(text));
    await open(t, { name: "secret", via: { fetch } }).submit("hush");
    await connect(0, { fetch }).namespace.send("secret", frameOf("psst"));
    await connect(0, { fetch }).namespace.send("secret", frameOf("loud"), { sealed: false });
    t.same(["hush", "psst", "loud"].map(isPosted), [false, false, true]);
    t.same(await chain.framesOf("secret"), [["hush"], ["psst"], ["loud"]]);
  });

  await t.test("SM2, SM3: after a crash before or after each commit, and on another node, every entry is applied once", async (t) => {
    const writer = open(t, { name: "crash" });
    const digests = { replicas: [ids[4]], everyMs: 1 };
    const texts = ["a", "b", "c"];
    for (const text of texts) await writer.submit(text);
    const disk = { texts: [], cursor: undefined };
    const crash = () => Promise.reject(new Error("power cut"));
    const liar = createLiar((url) => url.startsWith("http://liar."), Object.values(LIES), toNode);
    const via = { url: ["http://liar.test", "http://b.test"], fetch: liar.fetch };
    for (const index of texts.keys())
      for (const hook of ["before", "after"]) {
        const { end } = open(t, { name: "crash", machine: listMachine(disk, { [hook]: crash }), digests, via });
        t.match(await end, { reason: "machineFailed", index, message: /power cut/ });
        t.same(disk.texts, texts.slice(0, hook === "before" ? index : index + 1));
      }
    t.ok(liar.told > 0);
    await chain.restart();
    t.equal(await open(t, { name: "crash", account: 1, machine: listMachine(disk) }).submit("d"), "3:d");
    t.match(await open(t, { name: "kv", machine: listMachine(disk) }).end, { reason: "unreadable", message: /wrongCursor/ });
    t.match(await open(t, { name: "kv", machine: listMachine({ cursor: "7" }) }).end, { reason: "unreadable" });
    t.match(await open(t, { name: "missing", create: false }).end, { reason: "unreadable", message: /namespaceNotFound/ });
    const silent = open(t, { name: "kv", machine: { ...listMachine(), apply: () => undefined } });
    t.match(await silent.end, { reason: "machineFailed", message: /one result for each/ });
    await t.rejects(silent.barrier(), { reason: "machineFailed" });
    await t.rejects(silent.submit("x"), { reason: "notAppended", cause: { reason: "machineFailed" } });
  });

  await t.test("SM2: a process that is killed before and after its commit has each entry once in SQLite", async (t) => {
    const file = join(chain.directory, "killed.sqlite");
    const ends = [];
    for (const moment of ["before", "after", "never"]) {
      const child = fork(join(import.meta.dirname, "killed_replica.ts"), [chain.url(), file, moment, ids[0]]);
      const [code, signal] = await once(child, "exit");
      using db = new DatabaseSync(file);
      ends.push([signal ?? code, db.prepare("SELECT group_concat(text, '') AS texts FROM log").get().texts]);
    }
    t.same(ends.map(String), ["SIGKILL,", "SIGKILL,a", "0,abc"]);
  });

  await t.test("SQ7, SM9: a replica waits for an archive that is down, while its other node has pruned or lies", async (t) => {
    const pruned = { status: 404, code: "pruned", message: "it lacks the entries 0 to 1", canRetry: false, advice: "ask an archive" };
    for (const respond of [() => failureResponse(pruned), () => Response.json({})]) {
      let pages = 0;
      async function fetch(url, init) {
        if (url.includes("archive.test") && pages < 5) throw new Error("down");
        if (!/a\.test.*entries/.test(url)) return toNode(url, init);
        pages++;
        return respond();
      }
      const replica = open(t, { name: "crash", via: { fetch, url: ["http://a.test", "http://archive.test"] } });
      t.equal(await replica.barrier().catch(String), undefined);
      t.same(replica.disk.texts, ["a", "b", "c", "d"]);
    }
  });

  await t.test("SM10: a report that has run and failed is not paid for again", async (t) => {
    await connect(1).namespace.open({ name: "reports", writer: ids[1] });
    await open(t, { name: "reports", account: 1, writers: [ids[1]] }).submit("a");
    const reports = new Set();
    function fetch(url, init) {
      // Barriers are encrypted, and reports are not.
      if (isSubmission(url, init) && Buffer.from(init.body).includes("SMD1")) reports.add(Buffer.from(init.body).toString("hex"));
      return toNode(url, init);
    }
    const replica = open(t, { name: "reports", account: 2, create: false, digests: { replicas: ids.slice(1, 4) }, via: { fetch } });
    for (let round = 0; round < 6; round++) await replica.barrier();
    t.equal(reports.size, 1);
  });

  await t.test("SM9: a pruned gap says what to do, and an archive or a copy of a database closes it", async (t) => {
    const pruned = { status: 404, code: "pruned", message: "it lacks the entries 0 to 1", canRetry: false, advice: "ask an archive" };
    const fetch = async (url, init) => (/a\.test.*entries.*from=[01]&/.test(url) ? failureResponse(pruned) : toNode(url, init));
    t.match(await open(t, { name: "crash", via: { fetch } }).end, { reason: "pruned", index: 0, message: /Add an archive.*a copy/ });
    const first = open(t, { name: "crash", via: { fetch, url: ["http://a.test", "http://archive.test"] } });
    await first.barrier();
    const second = open(t, { name: "crash", account: 1, via: { fetch }, machine: listMachine(structuredClone(first.disk)) });
    t.equal(await second.submit("e"), "4:e");
    t.same(second.disk.texts, ["a", "b", "c", "d", "e"]);
  });

  await t.test("SM6, SM7: a slow machine holds up its reader and a barrier, and the queue of submissions is bounded", async (t) => {
    const writer = open(t, { name: "slow" });
    const large = "x".repeat(ENTRY_BYTES_MAX);
    await Promise.all(Array.from({ length: 46 }, () => writer.submit(large)));
    const [entered, gate] = [Promise.withResolvers(), Promise.withResolvers()];
    let pages = 0;
    const fetch = (url, init) => {
      if (url.includes("/entries")) pages++;
      return toNode(url, init);
    };
    const machine = listMachine(undefined, { before: (entries) => entered.resolve(entries.length) ?? gate.promise });
    const slow = open(t, { name: "slow", account: 1, machine, via: { fetch } });
    t.equal(await entered.promise, 22);
    const seen = slow.barrier().then(() => slow.disk.texts.length);
    const leaving = new AbortController();
    const calls = Array.from({ length: 400 }, () => slow.submit(large, { signal: leaving.signal }).catch(({ reason }) => reason));
    for (let round = 0; round < 3; round++) await connect(4).barrier();
    t.equal(pages, 2, "the third page is not asked for");
    leaving.abort();
    t.same([...new Set(await Promise.all(calls))], ["notAppended", "busy"]);
    gate.resolve();
    t.equal(await seen, 46);
  });

  await t.test("CL48: waiting callers share a barrier, and one who comes after its transaction needs the next", async (t) => {
    const [posted, gate] = [Promise.withResolvers(), Promise.withResolvers()];
    const sent = new Set();
    async function fetch(url, init) {
      const response = await toNode(url, init);
      if (!isSubmission(url, init)) return response;
      sent.add((await response.clone().json()).hash);
      posted.resolve();
      await gate.promise;
      return response;
    }
    const client = connect(1, { fetch });
    const early = [client.barrier(), client.barrier()];
    await posted.promise;
    await connect(4).barrier();
    const { height } = await connect(0).namespace.send("kv", "written meanwhile");
    const late = [client.barrier(), client.namespace.show("kv", { linearizable: true }), client.balance({ linearizable: true })];
    gate.resolve();
    const [first, second, third, ...reads] = await Promise.all([...early, ...late]);
    t.same([first, sent.size], [second, 2]);
    t.ok(first < height && third > height && reads.every((read) => read.height >= third));
    await t.rejects(connect(undefined).namespace.show("kv", { linearizable: true }), { reason: "noAccount" });
  });

  await t.test("CL48: a linearizable read passes over a node that shows an old proof", async (t) => {
    let proof: unknown;
    async function fetch(url, init) {
      if (!/a\.test.*logs\/proof/.test(url)) return toNode(url, init);
      proof ??= await (await toNode(url, init)).json();
      return Response.json(proof);
    }
    const client = connect(1, { fetch, url: ["http://a.test", "http://b.test"], ageMsMax: 600_000 });
    const { count } = await client.namespace.show("kv", { minHeight: 0 });
    t.ok(proof !== undefined);
    await connect(0).namespace.send("kv", "new");
    t.equal((await client.namespace.show("kv")).count, count, "a plain read is stale");
    t.equal((await client.namespace.show("kv", { linearizable: true, minHeight: 0 })).count, count + 1);
  });

  await t.test(
    "SM8: the replica that differs stops with the first entry in doubt, also after a restart, and the others go on",
    async (t) => {
      const options = { name: "digests", digests: { replicas: ids.slice(0, 3), everyMs: 1 } };
      const [a, b, c] = [0, 1, 2].map((account) => open(t, { ...options, account }));
      await Promise.all([a.submit("a"), a.submit("b")]);
      await until("all have reported", async () => (await chain.framesOf("digests")).length === 4);
      await c.barrier();
      c.disk.texts[0] = "damaged";
      await a.submit("c");
      const stopped = { reason: "diverged", index: 2, message: /entries 2 to 2 are in doubt/ };
      t.match(await c.end, stopped);
      await t.rejects(c.barrier(), stopped);
      t.match(await open(t, { ...options, account: 2, machine: listMachine(c.disk) }).end, stopped);
      t.equal(await b.submit("d"), "3:d");
      t.equal(await open(t, { ...options, account: 2 }).submit("e"), "4:e", "it starts again from an empty database");
    },
  );

  await t.test("SM8: a tie also stops the side that reported first, and repaired machines start from empty databases", async (t) => {
    const options = { name: "tie", digests: { replicas: ids.slice(0, 2) } };
    const start = (account, digest) => open(t, { ...options, account, machine: listMachine(undefined, { digest: () => digest }) });
    const early = start(0, "one");
    await early.submit("a");
    await until("the first has reported", async () => (await chain.framesOf("tie")).length === 2);
    t.match(await start(1, "another").end, { reason: "diverged", index: 0 });
    await t.rejects(early.barrier(), { reason: "diverged", index: 0 });
    t.match(await start(0, "repaired").end, { reason: "diverged" }, "the other's old report still stands");
    await t.resolves(start(1, "repaired").barrier());
    t.equal(await start(0, "repaired").submit("b").catch(String), "1:b");
  });

  await t.test("SM6: a barrier waits for a node that is down, until its deadline", async (t) => {
    let failuresLeft = 0;
    const fetch = (url, init) => (url.includes("/accounts/") && failuresLeft-- > 0 ? Promise.reject(new Error("down")) : toNode(url, init));
    const replica = open(t, { name: "kv", via: { fetch } });
    await replica.barrier();
    failuresLeft = 5;
    await t.resolves(replica.barrier());
    failuresLeft = Number.POSITIVE_INFINITY;
    await t.rejects(open(t, { name: "kv", via: { fetch }, deadlineMs: 500 }).barrier(), { reason: "unavailable" });
  });
});
