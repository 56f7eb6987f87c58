/** What nodes and gateways share of the feed: patches, topics, slow pages and limits. */

import t from "tap";
import { applyPatch, patchBetween } from "../../../types/feed/patch.ts";
import { kindOfTopic } from "../../../types/feed/topics.ts";
import { BOOK, balanceOf, bookAt, createFanOut, idOf } from "./fixture.ts";

t.test("PF2: a patch turns any text into any other, and a bad one is refused", async (t) => {
  const pieces = ["", ",", "[", '{"price":1234567,', '"size":1},', '"name":"😀,[\\"é"', bookAt(500).slice(0, 90)];
  const texts = pieces.flatMap((first) => pieces.map((second) => first + second + first));
  const isRight = (before, after) => applyPatch(before, JSON.parse(JSON.stringify(patchBetween({ before, after }))), 999) === after;
  t.same(
    texts.filter((before) => !texts.every((after) => isRight(before, after))),
    [],
  );
  for (const part of [[0, 5], [-1, 2], [2, 1], [0.5, 2], [1], 7, null, "too long"]) t.equal(applyPatch("text", [part], 6), undefined);
});

t.test("PF2: an update is encoded once for 200 pages, and has only what changed", async (t) => {
  const { join, publish, encoded, fanOut } = createFanOut();
  const pages = Array.from({ length: 200 }, () => join([BOOK]));
  for (const best of [500, 501, 501]) publish(BOOK, bookAt(best));
  t.equal(encoded.length, 2);
  t.ok(encoded[1].length < bookAt(501).length / 15);
  const [[[, snapshot]], [[, patch]]] = pages[199].messages;
  t.equal(applyPatch(snapshot, patch, 9_999), bookAt(501));
  for (const page of pages) page.onClose();
  t.same(fanOut.size, { connections: 0, topics: 0, bytes: 0 });
});

t.test("PF3: a slow page gets one fresh snapshot, and one that stays slow is closed", async (t) => {
  const { join, publish, flush, fanOut } = createFanOut();
  const [slow, dead, full] = [0, 1, 2].map(() => join([BOOK]));
  full.unsentBytes = 2 ** 16;
  for (let best = 500; best <= 540; best++) publish(BOOK, bookAt(best));
  t.same([slow.messages.length, full.messages.length], [10, 0]);
  slow.say({ read: 10 });
  flush();
  t.same(slow.messages.slice(10), [[[BOOK, bookAt(540)]]]);
  for (let interval = 0; interval <= 30; interval++) fanOut.keepAlive();
  flush();
  t.same([slow.isClosed, dead.isClosed, full.isClosed, slow.messages.at(-1)], [false, true, true, []]);
});

t.test("PF1: a malformed command ends only its connection, and an unknown topic is dropped", async (t) => {
  const { join, flush } = createFanOut();
  const good = join(["/metrics"]);
  for (const text of [undefined, "", "null", "[]", '{"follow":1}', '{"read":1}', JSON.stringify({ follow: "a".repeat(1_024) })]) {
    const page = join([]);
    page.onMessage(text);
    t.ok(page.isClosed);
  }
  flush();
  t.same([good.isClosed, good.messages], [false, [[["/metrics", null]]]]);
  const others = [`${BOOK}&x=1`, BOOK.replace("s/1", "s/01"), `/v1/accounts/${idOf(1)}/../../../metrics`, `/v1/events?account=${idOf(1)}`];
  t.same(others.filter(kindOfTopic), []);
});

t.test("PF7: neither one address nor one connection behind a proxy keeps pages out", async (t) => {
  const { join, publish, fanOut } = createFanOut({ connectionsMax: 3, bytesMax: 200_000 });
  const greedy = join([]);
  for (let index = 0; index < 140; index++) {
    greedy.say({ follow: balanceOf(index) });
    publish(balanceOf(index), "null");
  }
  t.same([fanOut.size.topics, greedy.isClosed], [130, false]);
  const pages = [join([BOOK])];
  t.same([fanOut.followerCountOf(BOOK), fanOut.followerCountOf(balanceOf(0))], [1, 0]);
  greedy.onClose();
  pages.push(...[1, 2, 3].map(() => join([BOOK])));
  t.same([fanOut.followerCountOf(BOOK), pages[3].isClosed], [3, true]);
  t.same([join([BOOK], "another").isClosed, pages[0].isClosed], [false, true]);
  publish(BOOK, "x".repeat(200_000));
  t.same([pages[1].messages, fanOut.size.bytes], [[[[BOOK, null]]], 0]);
});

t.test("PF7: a connection has few topics that wait for a read, and few refusals", async (t) => {
  const { join, fanOut } = createFanOut();
  const page = join(Array.from({ length: 100 }, (_, index) => balanceOf(index)));
  t.equal(fanOut.size.topics, 64);
  for (let index = 0; index < 100; index++) page.say({ follow: `/${index}` });
  t.ok(page.isClosed);
});
