/** One connection that follows too much leaves the feed working for the others. */

import { once } from "node:events";
import { Hono } from "hono";
import t from "tap";
import { WebSocket } from "ws";
import { eventsPathOf } from "../../../exchange/modules/lending/panel/notifications.ts";
import { HISTORIES } from "../../../exchange/modules/margin/panel/screen/history_rows.ts";
import { ownTopicsOf } from "../../../exchange/scripts/bench/pages/traffic.ts";
import { NodeFeed } from "../../../node/feed/feed.ts";
import { serveFeed } from "../../../node/feed/routes.ts";
import { mountRoutes } from "../../../node/rpc/http/serve.ts";
import { startRpcServer } from "../../../node/rpc/http/server.ts";
import { FEED_LIMITS, PAGE_TOPICS_MAX } from "../../../types/feed/fan_out.ts";
import { kindOfTopic } from "../../../types/feed/topics.ts";
import { BOOK, balanceOf, createFanOut, createNode, idOf } from "./fixture.ts";

const owner = idOf(1);
const HEALTH = `/v1/modules/margin/queries/health?owner=${owner}&subaccount=1`;

t.test("PF7: no spelling of the feed's path holds one of the RPC's connections", async (t) => {
  const app = new Hono();
  mountRoutes(app, [serveFeed({ feed: new NodeFeed({ ledger: { height: 1 }, certified: () => undefined, limits: FEED_LIMITS }) })]);
  const { url, stop } = await startRpcServer({ app, host: "127.0.0.1", port: 0, origins: [], connectionsMax: 4 });
  t.teardown(stop);
  const opened = [];
  for (const path of ["/v1/feed", "/v1/feed?a", "/v1/feed?b", "/v1/%66eed", "/v1/fee%64"]) {
    await once(new WebSocket(url.replace("http", "ws") + path), "open").then(
      () => opened.push(path),
      (error) => t.match(error.message, /400/),
    );
  }
  t.same(opened, ["/v1/feed"]);
  t.match(await (await fetch(`${url}/v1/feed`)).text(), /the feed is a WebSocket/);
});

t.test("PF5: an account has the topics that the site follows, each in one spelling", async (t) => {
  const tables = Object.values(HISTORIES).flatMap(Object.values);
  const followed = [
    ...ownTopicsOf({ assets: [0, 12] }, { owner, agents: [] }),
    ...tables.map(({ pathOf }) => `${pathOf({ owner, subaccount: 1 })}count=50`),
    ...["collateralSold", "collateralSeized"].map((name) => eventsPathOf(name, owner)),
    `/v1/accounts/${owner}/agents`,
    `/v1/accounts/${owner}/subaccounts/1/orders/123`,
  ];
  t.same(
    followed.filter((topic) => kindOfTopic(topic)?.account !== owner),
    [],
  );
  const others = [
    `/v1/modules/margin/queries/atRisk?asset=1&count=100&from=0&x=${owner}`,
    `/v1/accounts/${owner}?asset=01`,
    "/changes/ID",
    ...followed.flatMap((topic) => [`${topic}&x=1`, `${topic}?x=1`]),
  ];
  t.equal(others.filter(kindOfTopic).length, 0);
});

t.test("PF7: a stranger cannot use up the topics that an account's positions need", async (t) => {
  const { join, rounds, fanOut } = createNode(() => ({ height: 1 }));
  for (let asset = 0; asset < 200; asset++) join([`/v1/accounts/${owner}?asset=${asset}`]);
  await rounds(1);
  const { messages } = join([HEALTH]);
  await rounds(1);
  t.same([messages, fanOut.size.topics], [[[[HEALTH, '{"height":1}']]], 65]);
});

t.test("PF6: a trader's change is read before the accounts that change in every round", async (t) => {
  const { join, rounds, reads, fanOut } = createNode(() => ({ height: 1 }));
  const busy = Array.from({ length: 400 }, (_, index) => index + 2);
  for (const index of [1, ...busy]) join([balanceOf(index)]);
  await rounds(1);
  for (let round = 1; round <= 12; round++) {
    const hasTraded = round % 3 === 0;
    for (const index of hasTraded ? [...busy, 1] : busy) reads.noteChanged(idOf(index), 1);
    t.equal((await rounds(1, 20)).includes(balanceOf(1)), hasTraded);
  }
  t.ok(fanOut.totals.dropped > 0, "what has waited too long is polled");
});

t.test("PF6: an order that the index does not have yet is polled", async (t) => {
  const { join, rounds } = createNode(() => null);
  const order = `/v1/accounts/${owner}/subaccounts/1/orders/5`;
  const pages = [order, HEALTH].map((topic) => join([topic]));
  await rounds(1);
  t.strictSame(
    pages.map(({ messages }) => messages),
    [[[[order, null]]], [[[HEALTH, "null"]]]],
  );
});

t.test("PF7: on a full node, a newcomer costs a gateway neither its connection nor its books", async (t) => {
  const { join, publish, fanOut } = createFanOut({ bytesMax: 200_000 });
  const gateway = join([BOOK]);
  for (let index = 0; index < 140; index++) {
    gateway.say({ follow: balanceOf(index) });
    publish(balanceOf(index), "null");
  }
  join([HEALTH]);
  t.same([gateway.isClosed, fanOut.followerCountOf(BOOK), fanOut.followerCountOf(HEALTH), fanOut.size.topics], [false, 1, 1, 130]);
});

t.test("PF7: refused topics that its pages have left do not end a gateway's connection", async (t) => {
  const gateway = createFanOut({ bytesMax: 1_000 }).join([BOOK]);
  for (let index = 0; index < 200; index++) for (const verb of ["follow", "unfollow"]) gateway.say({ [verb]: balanceOf(index) });
  t.notOk(gateway.isClosed);
});

t.test("PF7: a page cannot send a node unlimited commands through a gateway", async (t) => {
  const { join, fanOut } = createFanOut({ topicsMax: PAGE_TOPICS_MAX });
  const page = join([]);
  function change(count) {
    fanOut.keepAlive();
    for (let index = 0; index < count; index++) for (const verb of ["follow", "unfollow"]) page.say({ [verb]: balanceOf(index) });
    return page.isClosed;
  }
  t.same([256, 256, 257].map(change), [false, false, true]);
});
