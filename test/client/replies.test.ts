/** Replies through the SDK, against a real validator. A lying node is that one behind a `fetch` that changes its responses. */

import { join } from "node:path";
import t from "tap";
import { createClient } from "../../client/index.ts";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { withRevision } from "../../crypto/planned_revision.ts";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import { LATEST_REVISION } from "../../types/revisions.ts";
import { jsonOf } from "../support/local_nodes.ts";
import { application } from "../support/notes_application.ts";
import { startShopChain } from "../support/shop_chain.ts";

t.setTimeout(240_000);

const { plan } = withRevision(
  { plan: { name: "genesis", sequence: 0, height: 0, modules: [plannedModuleOf(application)] } },
  LATEST_REVISION,
);
const file = join(PROJECT_ROOT, "test", "support", "notes_application.ts");
const { chainId, accounts, node } = await startShopChain(t, { plan }, file);
const connect = (more = {}) =>
  createClient({ chainId, url: node.rpcUrl, account: accounts[0], deadlineMs: 60_000, requestDeadlineMs: 30_000, ...more }).use(
    application,
  );
const client = connect();
const noteOf = (text) => ({ text, copies: 1 });
const textOf = (reply) => reply?.copies[0].text;

/** The node behind `/liar` changes its replies. `isAlone`: the client has no other. */
function lying(change, { isAlone }) {
  async function through(url, init) {
    const response = await fetch(url.replace("/liar", ""), init);
    const isChanged = url.includes("/liar") && url.includes("/replies") && response.ok;
    return isChanged ? Response.json(await change(await response.json())) : response;
  }
  return connect({ url: [`${node.rpcUrl}/liar`, ...(isAlone ? [] : [node.rpcUrl])], account: accounts[1], fetch: through });
}

t.test("RE5: a call returns its proven reply, open or sealed, over a link or HTTP", async (t) => {
  for (const [sealed, orderLinks] of [
    [false, true],
    [true, true],
    [false, false],
  ]) {
    const result = await connect({ orderLinks }).notes.add(noteOf("é"), { sealed });
    t.hasStrict(result, {
      ok: true,
      proven: "result",
      reply: { large: 2n ** 100n, copies: [{ text: "é", bytes: Uint8Array.of(195, 169) }] },
    });
  }
  t.hasStrict(await client.notes.add(noteOf("")), { ok: false, reason: "empty", reply: undefined });
  t.hasStrict(await client.notes.touch({}), { ok: true, reply: undefined });
  const { events } = await jsonOf(node, "modules/notes/events");
  t.same([...new Set(events.map(({ name }) => name))], ["touched"], "the history has no replies");
});

t.test("RE5: each joined call gets its own reply, from one request", async (t) => {
  let requests = 0;
  const counting = (url, init) => {
    if (url.includes("/replies")) requests++;
    return fetch(url, init);
  };
  const { notes } = connect({ fetch: counting });
  for (const { sealed, texts } of [
    { sealed: false, texts: ["a", "", "b", "c", "", "d"] },
    { sealed: true, texts: ["a", "b"] },
  ]) {
    requests = 0;
    const results = await Promise.all([notes.touch({}, { sealed }), ...texts.map((text) => notes.add(noteOf(text), { sealed }))]);
    t.same([new Set(results.map(({ hash }) => hash)).size, requests], [1, 1]);
    t.strictSame(
      results.map(({ reply }) => textOf(reply)),
      [undefined, ...texts.map((text) => text || undefined)],
    );
  }
});

t.test("RE5: send, resume and a later proof have the replies too", async (t) => {
  const { add, touch } = client.notes.operations;
  const { replies } = await client.send([add(noteOf("a")), touch({}), add(noteOf("b"))]);
  t.strictSame(replies.map(textOf), ["a", undefined, "b"]);
  const stored = [];
  const onSigned = ({ bytes, part }) => stored.push({ bytes, part });
  await Promise.all(["c", "d"].map((text) => client.notes.add(noteOf(text), { join: {}, onSigned })));
  const resumed = await Promise.all(stored.map(({ bytes, part }) => connect().resume(bytes, { part })));
  t.same([resumed.map(({ reply }) => textOf(reply)), resumed[1].part.first > 0], [["c", "d"], true]);
  const forging = lying(
    (json) => ({ ...json, replies: json.replies.map((each) => ({ ...each, json: each.json.replace('"e"', '"x"') })) }),
    {
      isAlone: false,
    },
  );
  const believed = await forging.notes.add(noteOf("e"), { prove: false });
  t.same([believed.proven, textOf(believed.reply), textOf((await believed.prove()).reply)], ["none", "x", "e"]);
});

t.test("RE4, RE5: a node that changes, swaps, withholds or replays a reply is caught, and the next node is asked", async (t) => {
  const earlier = await client.notes.add(noteOf("old"));
  const proveEarlier = () => jsonOf(node, `modules/notes/replies?transaction=${earlier.hash}&height=${earlier.height}&prove=1`);
  const old = await proveEarlier();
  const mapped = (change) => (json) => ({ ...json, replies: json.replies.map(change) });
  const lies = {
    "a false reply": mapped((reply) => ({ ...reply, json: reply.json.replace(/"number":\d+/, '"number":0') })),
    "swapped replies": mapped((reply, at, all) => ({ ...reply, slot: all[1 - at].slot })),
    "no proof": ({ replies }) => ({ replies }),
    "no reply": () => ({ replies: [] }),
    "another transaction's": proveEarlier,
    "a false certificate": (json) => ({ ...json, proof: { ...json.proof, certificate: old.proof.certificate } }),
  };
  for (const [what, lie] of Object.entries(lies)) {
    const both = ({ notes }) => Promise.all(["a", "b"].map((text) => notes.add(noteOf(text), { sealed: false })));
    const mended = await both(lying(lie, { isAlone: false }));
    t.same(
      mended.map(({ reply }) => reply.number > 0 && textOf(reply)),
      ["a", "b"],
      what,
    );
    const unfinished = { ok: false, type: "unfinished", reason: "noReply", advice: /do not send it again/ };
    t.match(await both(lying(lie, { isAlone: true })), [unfinished, unfinished], what);
  }
  const early = await lying(() => old, { isAlone: true }).notes.add(noteOf("a"), { sealed: false });
  t.match(early, { reason: "noReply", advice: /otherBlock/ }, "a header from before the block is refused as such");
});

t.test("RE5: a node that hides the reply from a resumed open call is passed over", async (t) => {
  const stored = [];
  const options = { sealed: false, join: {}, onSigned: ({ bytes, part }) => stored.push({ bytes, part }) };
  await Promise.all([client.notes.touch({}, options), client.notes.add(noteOf("kept"), options)]);
  const resumeAll = (own) => Promise.all(stored.map(async ({ bytes, part }) => textOf((await own.resume(bytes, { part })).reply)));
  const hide = () => ({ replies: [] });
  t.strictSame(await resumeAll(lying(hide, { isAlone: false })), [undefined, "kept"]);
  t.strictSame(await resumeAll(lying(hide, { isAlone: true })), [undefined, undefined]);
});

t.test("RE5: after noReply, retry gets the reply and runs nothing again", async (t) => {
  let isLying = true;
  const own = lying((json) => (isLying ? { replies: [] } : json), { isAlone: true });
  const error = await own.send([own.notes.operations.add(noteOf("once"))]).catch((error) => error);
  t.match(error, { reason: "noReply", message: /has no known reply/ });
  isLying = false;
  const { reply } = await error.retry();
  t.same([textOf(reply), reply.number], ["once", (await own.notes.counter.get({})).value.count]);
});
