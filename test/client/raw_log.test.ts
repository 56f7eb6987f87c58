/** The client of raw bytes against nodes that lie, lose, repeat and delay. */

import * as fc from "fast-check";
import t from "tap";
import { createRawLog } from "../../client/raw_log/index.ts";
import { decodePack, finishPack, isAlive, PACK_LIFE_MS, PackDrafter } from "../../client/raw_log/pack.ts";
import { createPackFilter } from "../../client/raw_log/repeats.ts";
import { asciiBytes, concatBytes, toHex } from "../../types/bytes.ts";
import { blockAfter, createRawChain, pageOf, refusal } from "./raw_chain.ts";

t.setTimeout(240_000);

const URLS = ["http://first.invalid", "http://second.invalid"];
const BATCH = "transactions/batch";
const textOf = ({ data }) => new TextDecoder().decode(data);
const logOf = ({ chainId, fetch }, options = {}) => createRawLog({ url: URLS, chainId, fetch, ...options });
const packOf = (chain, ...texts) => encodePack({ afterMs: chain.blocks.at(-1).header.timeMs, payloads: texts.map(asciiBytes) });
const failureOf = (promise) =>
  promise.then(
    () => undefined,
    (error) => error,
  );

function encodePack({ afterMs, payloads }) {
  const drafter = new PackDrafter();
  for (const payload of payloads) drafter.add(payload);
  return finishPack(drafter.takeDraft(), afterMs);
}

/** All entries so far. It orders a last transaction, by which it knows the end. */
async function entriesOf(chain, options = {}, log = logOf(chain)) {
  const last = chain.order([asciiBytes("end")]);
  const entries = [];
  for await (const entry of log.follow(options)) {
    if (entry.height === last) return entries;
    if (textOf(entry) !== "end") entries.push(entry);
  }
}

const textsOf = async (...given) => (await entriesOf(...given)).map(textOf);

/** Resolves with the error of a call whose pack a node has, and that no block has when its deadline passes. */
async function leaveUnknown(t, chain, append) {
  const now = performance.now.bind(performance);
  let aheadMs = 0;
  t.intercept(performance, "now", { value: () => now() + aheadMs });
  chain.isRunning = false;
  chain.say = (_, path) => {
    if (/^transactions\/\w{64}/.test(path)) aheadMs = 60_000;
  };
  const error = await failureOf(append());
  Object.assign(chain, { isRunning: true, say: undefined, pool: [] });
  return error;
}

t.test("CL85: the encoding of a pack is fixed, and any other transaction is no pack", async (t) => {
  const bytes = encodePack({ afterMs: 258, payloads: [asciiBytes("ab"), new Uint8Array(0)] });
  t.match(toHex(bytes), new RegExp(`^${toHex(asciiBytes("sealstone pack/1"))}0201000000000000[0-9a-f]{32}02000000616200000000$`));
  t.same(decodePack(bytes), { afterMs: 258, payloads: [asciiBytes("ab"), new Uint8Array(0)] });
  for (const other of [bytes.subarray(0, 40), bytes.subarray(0, 45), bytes.subarray(0, 49), bytes.with(15, 50), bytes.with(43, 255)])
    t.equal(decodePack(other), undefined, toHex(other));
  t.same(
    [0, 1, 30_000, 30_001].map((ms) => isAlive({ afterMs: 7 }, 7 + ms)),
    [false, true, true, false],
  );
});

t.test("CL85, CL87: calls that wait together share packs, and each is yielded, also if it is equal, empty or a pack", async (t) => {
  const chain = createRawChain();
  const log = logOf(chain);
  const reused = asciiBytes("same");
  const payloads = [reused, reused, new Uint8Array(0), packOf(chain, "inner"), new Uint8Array(131_028).fill(7)];
  const expected = payloads.map((bytes) => toHex(bytes));
  const calls = payloads.map(log.append);
  reused.fill(0);
  const heights = (await Promise.all(calls)).map(({ height }) => height);
  t.equal(chain.submitted.length, 2);
  for (const _ of [1, 2]) await log.append("same");
  const entries = await entriesOf(chain);
  const found = entries.map(({ data }) => toHex(data));
  t.same(found.toSorted(), [...expected, expected[0], expected[0]].toSorted());
  t.same(
    expected.map((hex) => entries[found.indexOf(hex)].height),
    heights,
  );
});

t.test("CL85: two writers that know the same block make different packs of the same payload", async (t) => {
  const chain = createRawChain();
  await Promise.all([logOf(chain).append("same"), logOf(chain).append("same")]);
  t.same(await textsOf(chain), ["same", "same"]);
});

t.test("CL86, CL88: a pack counts once and in time, other transactions always, and every cursor resumes behind its entry", async (t) => {
  const chain = createRawChain();
  const [first, second, late] = [packOf(chain, "a", "b"), packOf(chain, "c"), packOf(chain, "late")];
  const early = encodePack({ afterMs: chain.blocks[0].header.timeMs + 15, payloads: [asciiBytes("d")] });
  const broken = concatBytes([asciiBytes("sealstone pack/1"), asciiBytes("x".repeat(30))]);
  chain.order([first, asciiBytes("plain"), early, first]);
  chain.order([second, first, asciiBytes("plain"), early]);
  for (let count = 0; count < 9; count++) chain.order([]);
  chain.order([broken, first, early, second]);
  chain.order([late, packOf(chain, "e", "f"), first], PACK_LIFE_MS);
  const entries = await entriesOf(chain);
  const texts = ["a", "b", "plain", "c", "plain", "d", textOf({ data: broken }), "e", "f"];
  t.same(entries.map(textOf), texts);
  for (const [index, { cursor }] of entries.entries()) t.same(await textsOf(chain, { after: cursor }), texts.slice(index + 1), cursor);
  t.same(await textsOf(chain, { fromHeight: 3 }), texts.slice(3));
});

t.test("CL86: wherever a reader begins, the same packs count as for one that remembers everything", async (t) => {
  const blocks = fc.array(fc.record({ gapMs: fc.constantFrom(1, 9_999, 10_000, 30_000), ids: fc.array(fc.nat(7), { maxLength: 4 }) }), {
    minLength: 1,
    maxLength: 14,
  });
  const property = fc.property(blocks, fc.nat(), async (drawn, start) => {
    let timeMs = 0;
    const chain = drawn.map(({ gapMs, ids }, index) => {
      timeMs += gapMs;
      return { header: { height: index + 1, timeMs }, value: ids };
    });
    const first = chain[start % chain.length].header;
    const counts = createPackFilter(first, async (height) => chain[height - 1]);
    const counted = new Set();
    for (const { header, value } of chain) {
      for (const hash of value) {
        const pack = { afterMs: 10_000 * hash };
        const isExpected = isAlive(pack, header.timeMs) && !counted.has(hash);
        if (isExpected) counted.add(hash);
        if (header.height >= first.height && (await counts(pack, { hash, timeMs: header.timeMs })) !== isExpected) return false;
      }
    }
    return true;
  });
  await t.resolves(fc.assert(property, { numRuns: 2_000 }));
});

t.test("CL87, CL89: whatever the first node does with a pack, the payload is appended once", async (t) => {
  const isStatus = (path) => /^transactions\/\w{64}/.test(path);
  const swallow = (status) => (path) =>
    path === BATCH ? { results: [{ hash: "00".repeat(32), status: "accepted" }] } : isStatus(path) ? status : undefined;
  const cases = {
    "is down": () => Promise.reject(new Error("refused")),
    "is busy": (path) => (path === BATCH ? refusal(503, "busy") : undefined),
    "refuses it in the batch": (path) => (path === BATCH ? { results: [{ status: "refused", code: "busy", canRetry: true }] } : undefined),
    "keeps it": swallow({ status: "pending" }),
    "names a block without it": swallow({ status: "final", height: 1 }),
    "orders it and dies": (path, truth) => (isStatus(path) ? truth() && Promise.reject(new Error("reset")) : undefined),
  };
  for (const [name, say] of Object.entries(cases)) {
    const chain = createRawChain();
    chain.say = (node, ...rest) => (node === "first.invalid" ? say(...rest) : undefined);
    await logOf(chain).append("once");
    t.same(await textsOf(chain), ["once"], name);
  }
});

t.test("CL87: packs that share a request each get their own block", async (t) => {
  const chain = createRawChain();
  const paths = [];
  chain.say = (_, path) => {
    paths.push(path);
    if (/^transactions\/\w{64}/.test(path)) while (chain.pool.length > 0) chain.order(chain.pool.splice(-2));
  };
  const log = logOf(chain);
  const results = await Promise.all([1, 2, 3, 4].map((byte) => log.append(new Uint8Array(100_000).fill(byte))));
  t.same(
    results.map(({ height }) => height),
    [3, 3, 2, 2],
  );
  t.equal(paths.filter((path) => path.startsWith("transactions")).length, 3, "one submission, and one status for each block");
});

t.test("CL87: calls of several turns share a pack behind those under way, and packs fill a request to its last byte", async (t) => {
  const chain = createRawChain();
  const log = logOf(chain);
  const released = Promise.withResolvers();
  chain.say = () => released.promise;
  const texts = Array.from({ length: 300 }, (_, index) => String(index));
  const calls = [];
  for (const text of texts) {
    calls.push(log.append(text));
    await new Promise(setImmediate);
  }
  released.resolve();
  await Promise.all(calls);
  t.ok(chain.submitted.length <= 129, `${chain.submitted.length} packs`);
  t.same((await textsOf(chain)).sort(), texts.sort());
  for (const last of [130_994, 130_995])
    await t.resolves(Promise.all([...new Array(7).fill(131_028), last].map((length) => log.append(new Uint8Array(length)))));
});

t.test("CL87: a retry makes a new pack only if the first was in no block of its life, and all retries share it", async (t) => {
  for (const wasInTime of [true, false]) {
    await t.test(`in time: ${wasInTime}`, async (t) => {
      const chain = createRawChain();
      const log = logOf(chain);
      const error = await leaveUnknown(t, chain, () => Promise.all([log.append("a"), log.append("b")]));
      t.match(error, { name: "RawLogError", reason: "outcomeUnknown" });
      chain.order([]);
      chain.order(wasInTime ? [chain.submitted[0]] : []);
      chain.order([], PACK_LIFE_MS);
      const results = await Promise.all([error.retry(), error.retry()]);
      t.same([...results, await error.retry()], new Array(3).fill({ height: wasInTime ? 3 : 6 }));
      t.same(await textsOf(chain), ["a", "b"]);
    });
  }
});

t.test("CL88: a reader takes no forged page, and goes on at the next node", async (t) => {
  const chain = createRawChain();
  for (const text of ["a", "b"]) chain.order([packOf(chain, text)]);
  const [one, two, three] = chain.blocks;
  const forged = blockAfter(one, [asciiBytes("forged")]);
  const pages = {
    "another body": [one, { ...two, transactions: forged.transactions }, three],
    "another block below a true one": [one, forged, three],
    "another last block": [one, forged],
    "a gap": [three],
  };
  for (const [name, page] of Object.entries(pages)) {
    chain.say = (node, path) => (node === "first.invalid" && path === "replay" ? pageOf(page) : undefined);
    t.same(await textsOf(chain), ["a", "b"], name);
  }
  chain.say = (node, path) => (node === "first.invalid" && path === "replay" ? pageOf([]) : undefined);
  t.same(await textsOf(chain, {}, logOf(chain, { requestDeadlineMs: 1_000 })), ["a", "b"], "a node that shows nothing");
});

t.test("CL89: another chain gets no payload, and a reader that cannot go on says why", async (t) => {
  const chain = createRawChain();
  for (const other of [createRawChain({ name: "other" }), createRawChain({ application: "ledger" })]) {
    t.match(await failureOf(logOf(other, { chainId: chain.chainId }).append("secret")), { reason: "otherChain" });
    t.same(other.submitted, []);
  }
  t.match(await failureOf(logOf(createRawChain({ application: "ledger" })).append("a")), { reason: "otherChain" });
  chain.say = (_, path) => (path === "replay" ? refusal(410, "pruned") : undefined);
  t.match(await failureOf(logOf(chain).follow().next()), { reason: "pruned" });
  chain.say = () => Promise.reject(new Error("no route to it"));
  const log = logOf(chain, { url: "http://user:secret@first.invalid", deadlineMs: 200 });
  for (const error of [await failureOf(log.follow().next()), await failureOf(log.append("a"))]) {
    t.match(error, { reason: "unavailable", message: /http:\/\/first.invalid: no route to it/ });
    t.equal(await failureOf(error.retry()), error);
  }
});

t.test("CL88: an abort ends a reader that waits", async (t) => {
  const chain = createRawChain();
  const ending = new AbortController();
  chain.say = (_, path) => (path === "replay" ? new Promise(() => ending.abort()) : undefined);
  const log = logOf(chain, { requestDeadlineMs: 2_000 });
  t.same(await log.follow({ signal: ending.signal }).next(), { done: true, value: undefined });
});

t.test("CL87: waiting payloads are bounded, and bad input is refused", async (t) => {
  const chain = createRawChain({ application: "ledger" });
  const log = logOf(chain);
  const payload = new Uint8Array(131_028);
  const reasonsOf = (count) => Promise.all(Array.from({ length: count }, async () => (await failureOf(log.append(payload))).reason));
  t.same(await reasonsOf(512), [...new Array(510).fill("otherChain"), "busy", "busy"]);
  t.same(await reasonsOf(1), ["otherChain"], "calls that have ended count no longer");
  for (const bad of [new Uint8Array(131_029), 5, undefined]) t.match(await failureOf(log.append(bad)), { reason: "badInput" });
  for (const bad of [{ after: "3" }, { fromHeight: 0 }, { from: 1 }]) t.throws(() => log.follow(bad), { reason: "badInput" });
  t.throws(() => createRawLog({ chainID: chain.chainId }), { reason: "badInput" });
  const foreign = logOf(createRawChain()).follow({ after: `${"0".repeat(16)}:1:1` });
  t.match(await failureOf(foreign.next()), { reason: "badInput", message: /another chain/ });
});
