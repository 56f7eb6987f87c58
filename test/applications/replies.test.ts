/** Replies in the ledger, and their proofs from a node's book. test/client/replies.test.ts has the SDK and the route. */

import t from "tap";
import { verifyReplies } from "../../crypto/reply_proof.ts";
import { applicationState } from "../../ledger/modules/application.ts";
import { openModuleChain } from "../../ledger/modules/test_chain.ts";
import { ReplyBook } from "../../node/rpc/modules/reply_book.ts";
import { createTestChain, defineApplication, t as types } from "../../scripts/entries/engine.ts";
import { concatBytes } from "../../types/bytes.ts";
import { gasSlot } from "../../types/fees/work.ts";
import { declarationFromJson, declarationToJson } from "../../types/modules/declaration_json.ts";
import { encodePayload } from "../../types/modules/layout.ts";
import { encodeLongOperation } from "../../types/modules/long_operation.ts";
import { application } from "../support/notes_application.ts";

function slotsOf(name, input = {}) {
  const layout = application.operations[name];
  return encodeLongOperation({ module: application.id, operation: layout.number, payload: encodePayload(layout, input) });
}

/** A chain whose blocks go into a book. */
function openChain(limits?) {
  const chain = openModuleChain([{ state: applicationState(application, application.handlers) }]);
  const { ledger } = chain;
  const book = new ReplyBook(application.events.sealstoneReply.number, limits);
  const blocks = [];
  const execute = ledger.execute.bind(ledger);
  ledger.execute = (block) => {
    const result = execute(block);
    book.note(block.height, result.moduleEvents ?? [], ledger.modules.active.at(-1).newestEvents);
    blocks.push({ height: block.height, transaction: block.transactions[0]?.hash, frozen: ledger.query("frozenState") });
    return result;
  };
  function claimOf({ height, transaction }, { frozen }) {
    const replies = book.repliesOf(height, transaction);
    const module = frozen.modules.moduleOf(application.id);
    const { nodes, ...rest } = book.prove(height, replies, module.eventEntries);
    const proof = { ...rest, entryCount: module.eventEntries, nodes: concatBytes([...nodes, ...module.pathOf([1], { withMeta: true })]) };
    return { root: frozen.root, api: application, transaction, height, replies, proof };
  }
  return { chain, book, blocks, claimOf };
}

t.test("RE2: a reply has its declared types, and a failed operation has none", async (t) => {
  const chain = await createTestChain(application);
  const text = '\uFEFF"é"\0\n';
  t.equal(chain.as("ada").add({ text, copies: 1 }), "ok");
  t.strictSame(chain.reply, { number: 1, large: 2n ** 100n, copies: [{ text, bytes: new TextEncoder().encode(text) }] });
  t.strictSame(chain.events, [{ name: "touched", fields: { count: 1 } }]);
  t.strictSame([chain.as("ada").add({ text: "", copies: 1 }), chain.reply], ["empty", undefined]);
  t.throws(() => chain.as("ada").forget({}), /must call reply/);
  t.throws(() => chain.as("ada").add({ text: "x".repeat(80), copies: 1_100 }), /a reply has at most 262144 bytes/);
});

t.test("RE2: a reply is charged by its size", async (t) => {
  const { chain } = openChain();
  const add = (copies, more = []) => chain.send("ada", [...slotsOf("add", { text: "x".repeat(80), copies }), ...more]);
  t.same([add(100), add(200), add(200, [gasSlot(100)])], ["ok", "workExceeded", "ok"]);
});

t.test("RE2: mistakes in a declaration or a reply are named", async (t) => {
  const define = (more, run = () => "ok") => defineApplication({ name: "a", operations: { run: {} }, execute: { run }, ...more });
  t.throws(() => define({ replies: { ran: {} } }), /replies\.ran: is none of the operations \(did you mean "run"\?\)/);
  t.throws(() => define({ replies: { run: types.u8 } }), /replies\.run: expected an object/);
  t.throws(() => define({ events: { sealstoneReply: {} } }), /replies use this name/);
  t.strictSame(define({ replies: {} }).bytes, define({}).bytes);
  const replies = { run: { id: types.u8 } };
  for (const [declared, values, message] of [
    [undefined, [{}], /has no reply; declare one/],
    [replies, [{ id: 256 }], /id: expected a whole number from 0 to 255/],
    [replies, [undefined], /must be an object/],
    [replies, [{ id: 1 }, { id: 2 }], /has replied already/],
  ]) {
    const run = (_, { reply }) => values.map((value) => reply(value)) && "ok";
    const chain = await createTestChain(define({ replies: declared }, run));
    t.throws(() => chain.as("ada").run({}), message);
  }
  t.same(Object.keys(declarationFromJson(declarationToJson(application)).api.replies.add), ["number", "large", "copies"]);
});

t.test("RE1: a later version can add replies, and then events, and then drop the replies", async (t) => {
  const versions = [];
  for (const [events, replies] of [[{ a: {} }], [{ a: {} }, { run: {} }], [{ a: {}, b: {} }, { run: {} }], [{ a: {}, b: {} }]]) {
    const run = (_, { reply }) => (replies && reply({})) ?? "ok";
    const lineage = { version: versions.length + 1, previous: versions.at(-1) };
    versions.push(defineApplication({ name: "a", ...lineage, operations: { run: {} }, events, replies, execute: { run } }));
  }
  const chain = await createTestChain(versions[0]);
  const replies = versions.slice(1).map((next) => chain.upgrade(next).as("ada").run({}) && chain.reply);
  t.strictSame(replies, [{}, {}, undefined]);
});

t.test("RE4: every reply is proven in every later state, and no altered claim is", async (t) => {
  const { chain, blocks, claimOf } = openChain();
  for (let round = 0; round < 11; round++) {
    const adds = Array.from({ length: 1 + round }, (_, at) => slotsOf("add", { text: at === 2 ? "" : `n${at}`, copies: 1 }));
    chain.send("ada", [...slotsOf("touch"), ...adds.flat()]);
    blocks.at(-1).slots = adds.flatMap((slots, at) => (at === 2 ? [] : 1 + at * slots.length));
    if (round % 3 === 0) chain.send("bob", slotsOf("touch"));
    if (round % 4 === 0) chain.advance(1);
  }
  const replied = blocks.filter(({ slots }) => slots !== undefined);
  const claims = replied.flatMap((block) => blocks.filter(({ height }) => height >= block.height).map((state) => claimOf(block, state)));
  t.ok(claims.length > 80 && claims.every(verifyReplies));
  t.same(
    replied.map((block) => claimOf(block, block).replies.map(({ slot }) => slot)),
    replied.map(({ slots }) => slots),
  );
  const claim = claimOf(replied[3], blocks.at(-1));
  const [first, second, third] = claim.replies;
  const withFirst = (change) => ({ replies: [{ ...first, ...change }, second, third] });
  const withProof = (change) => ({ proof: { ...claim.proof, ...change } });
  const lies = {
    "another value": withFirst({ json: second.json }),
    "another slot": withFirst({ slot: 0 }),
    "another operation": withFirst({ operation: 2 }),
    "a false reply under the index of a true one": { replies: [{ ...first, json: "{}" }, first, second, third] },
    "another transaction": { transaction: replied[2].transaction },
    "another block": { height: claim.height + 1 },
    "another application": { api: { ...application, id: 254 } },
    "another state": { root: blocks.at(-2).frozen.root },
    "no reply": { replies: [] },
    "a shorter proof": withProof({ nodes: claim.proof.nodes.subarray(32) }),
    "a longer proof": withProof({ nodes: concatBytes([claim.proof.nodes, new Uint8Array(32)]) }),
    "another count": withProof({ eventCount: claim.proof.eventCount + 1 }),
  };
  for (const [what, lie] of Object.entries(lies)) t.notOk(verifyReplies({ ...claim, ...lie }), what);
});

t.test("RE3: a book forgets its oldest blocks and those before a gap, and then says so", async (t) => {
  for (const limits of [
    { bytesMax: 3_500, blocksMax: 100 },
    { bytesMax: 2 ** 30, blocksMax: 2 },
  ]) {
    const { chain, book, blocks, claimOf } = openChain(limits);
    for (let round = 0; round < 6; round++) chain.send("ada", slotsOf("add", { text: "a", copies: 1 }));
    const counts = () => blocks.map(({ height, transaction }) => book.repliesOf(height, transaction)?.length);
    t.strictSame(counts(), [undefined, undefined, undefined, undefined, 1, 1]);
    t.ok(verifyReplies(claimOf(blocks[4], blocks[5])));
    book.note(20, [], t.fail);
    t.strictSame([counts(), book.repliesOf(20, blocks[0].transaction)], [new Array(6).fill(undefined), []]);
  }
});
