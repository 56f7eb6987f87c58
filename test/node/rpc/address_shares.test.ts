/** Z3: one address cannot hold all of a limit. All clients are on 127.0.0.1, and the tests choose the address that the node sees. */

import { EventEmitter, once } from "node:events";
import t, { type Test } from "tap";
import { WebSocketServer } from "ws";
import { createLinkRelay } from "../../../client/links/gateway.ts";
import { createTransactionTracker } from "../../../node/ingress/transaction_tracker.ts";
import { ORDER_LINK_LIMITS } from "../../../node/orders/limits.ts";
import { OrderLinks } from "../../../node/orders/order_links.ts";
import { createRpcApp } from "../../../node/rpc/app.ts";
import { limitConnections } from "../../../node/rpc/http/connections.ts";
import { startRpcServer } from "../../../node/rpc/http/server.ts";
import { openLink } from "../../support/link_client.ts";
import { fakeCore, HASH } from "./fake_core.ts";

t.setTimeout(120_000);

const [FIRST, SECOND] = ["127.0.0.2", "127.0.0.3"];
const from = (remoteAddress: string) => ({ incoming: { socket: { remoteAddress, remotePort: 1 } } });

async function startNode(t: Test, linksMax: number) {
  const core = fakeCore({ transaction: () => ({ status: "pending" }) });
  const links = new OrderLinks(core, { ...ORDER_LINK_LIMITS, linksMax, keepAliveMs: 600_000 });
  const app = createRpcApp({ core: { ...core, orderLinks: links }, modules: [], requestsMax: 9, onError: t.error });
  const { fetch } = app;
  app.fetch = (request, env) => {
    Object.defineProperty(env.incoming.socket, "remoteAddress", { value: request.headers.get("seen-as") ?? FIRST });
    return fetch(request, env);
  };
  const server = await startRpcServer({ app, host: "127.0.0.1", port: 0, origins: [], connectionsMax: 100 });
  t.teardown(() => server.stop());
  return { url: server.url, links };
}

/** With a limit of three links. Returns the close code of the replaced one. */
async function replaceIdlest(t: Test, url: string): Promise<number> {
  const open = (address: string) => openLink(`${url}/v1/orders?acks=1`, { "seen-as": address });
  const [used, idlest, newest] = [await open(FIRST), await open(FIRST), await open(FIRST)];
  used.send(Uint8Array.of(1));
  await used.take(1);
  const other = await open(SECOND);
  const code = await idlest.closed;
  for (const link of [used, newest, other]) {
    link.send(Uint8Array.of(2));
    t.match(await link.take(1), [{ type: "accepted" }]);
  }
  return code;
}

t.test("Z3, OL7: at the limit of links, another address replaces the idlest, and nobody takes more than an equal share", async (t) => {
  const { url, links } = await startNode(t, 3);
  t.equal(await replaceIdlest(t, url), 1013);
  for (const address of [FIRST, `::ffff:${FIRST}`, SECOND]) await t.rejects(openLink(`${url}/v1/orders`, { "seen-as": address }), /503/);
  t.strictSame([links.count, links.ends.get("replaced")], [3, 1]);
});

t.test("OL13: a gateway shares its links in the same way", async (t) => {
  const relay = createLinkRelay([(await startNode(t, 9)).url], 60_000, 3);
  const front = new WebSocketServer({ host: "127.0.0.1", port: 0 });
  t.teardown(() => front.close());
  front.on("connection", (socket, { url, headers }) => relay.pass(socket, url, headers["seen-as"]));
  await once(front, "listening");
  t.equal(await replaceIdlest(t, `http://127.0.0.1:${front.address().port}`), 4013);
  const codes: number[] = [];
  relay.pass({ readyState: 1, addEventListener: () => undefined, close: (code) => codes.push(code) }, "/v1/orders", FIRST);
  t.strictSame(codes, [4013], "the first address does not get it back");
});

t.test("Z3: at the limit of subscribers, another address replaces the oldest", async (t) => {
  const app = createRpcApp({ core: fakeCore(), modules: [], requestsMax: 9, connectionsMax: 4, onError: t.error });
  const responses: Response[] = [];
  for (const address of [FIRST, FIRST, FIRST, SECOND, SECOND, FIRST]) responses.push(await app.request("/v1/events", {}, from(address)));
  t.equal(responses.map(({ status }) => status).join(), "200,200,503,200,503,503");
  await t.resolves(responses[0].text(), "its stream has ended");
  await Promise.all(responses.slice(1).map(async ({ body }) => body?.cancel()));
});

t.test("Z3: at the limit of waits for finality, another address ends the oldest wait", async (t) => {
  const tracker = createTransactionTracker({ acceptedMax: 8, droppedMax: 8, waitersMax: 2 });
  const core = fakeCore({ waitForFinal: tracker.wait, transaction: () => ({ status: "pending" }) });
  const app = createRpcApp({ core, modules: [], requestsMax: 9, onError: t.error });
  const waits = [FIRST, FIRST, FIRST, SECOND, FIRST].map((address) =>
    app.request(`/v1/transactions/${HASH}?waitMs=30000`, {}, from(address)),
  );
  await Promise.all([waits[0], waits[4]]);
  tracker.stop();
  t.equal((await Promise.all(waits)).map(({ status }) => status).join(), "200,200,503,200,503");
});

function serverOfSixteen() {
  const server = new EventEmitter();
  limitConnections(server, 16);
  const closed: string[] = [];
  function connect(remoteAddress: string, name: string): EventEmitter {
    const socket = Object.assign(new EventEmitter(), { remoteAddress, destroy: () => closed.push(name) });
    server.emit("connection", socket);
    return socket;
  }
  return { server, closed, connect };
}

t.test("Z3: others' idle connections neither end a proxy's requests nor keep it out", async (t) => {
  const { server, closed, connect } = serverOfSixteen();
  for (let index = 0; index < 8; index++) server.emit("request", { socket: connect(FIRST, "proxy"), headers: {} }, new EventEmitter());
  for (let index = 0; index < 10; index++) connect(`127.0.1.${index}`, `idle ${index}`);
  connect(FIRST, "proxy");
  t.strictSame(closed, ["idle 0", "idle 1", "idle 2"]);
});

t.test("Z3: one address has a request under way on every connection, others get in and stay", async (t) => {
  const { server, closed, connect } = serverOfSixteen();
  for (let index = 0; index < 16; index++)
    server.emit("request", { socket: connect(FIRST, `slow ${index}`), headers: {} }, new EventEmitter());
  connect(SECOND, "other");
  connect(SECOND, "another");
  connect(FIRST, "again");
  t.strictSame(closed, ["slow 0", "slow 1", "again"]);
});
