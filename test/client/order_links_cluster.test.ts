/** Order links on four real validators: the SDK's ways onto them, a killed node, and a script that must exit by itself. The tests share
 *  the testnet and run in order. */

import { execFile } from "node:child_process";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import t from "tap";
import { createRpc, createTrader, findMarket, markets, parsePrice, parseSize, placeOrder } from "../../client/index.ts";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../command/runtimes.ts";
import { startTestnet } from "../../scripts/entries/testnet.ts";
import { createNativeClient } from "../support/native_client.ts";

t.setTimeout(280_000);

const net = await startTestnet({ validators: 4, markets: 1, makers: 0, takers: 0 });
t.teardown(() => net.stop());
const { urls, chainId, accounts } = net;
const PATIENT = { chainId, checkpoint: "genesis", deadlineMs: 90_000, requestDeadlineMs: 30_000 } as const;
const OPEN = { market: "ETH/USD", size: "2", sealed: false, prove: false, deposit: false } as const;
const clientOf = (index: number, options = {}) =>
  createNativeClient({ url: urls, account: accounts[index], ...PATIENT, ...options }).use(markets);
const [maker, taker] = [clientOf(5), clientOf(6)];
const eth = findMarket(await maker.read((rpc) => rpc.catalog()), "ETH/USD");
const limit = (id: number, side: "buy" | "sell", price: string) =>
  placeOrder({ market: eth.market, side, id, price: parsePrice(eth, price), size: parseSize(eth, "2") });

async function metric(url: string, name: string): Promise<number> {
  const lines = (await (await fetch(`${url}/metrics`)).text()).split("\n");
  return Number(lines.find((line) => line.startsWith(`sealstone_${name} `))?.split(" ")[1]);
}
const executedAt = (url: string) => metric(url, 'order_link_transactions_total{outcome="executed"}');

/** On a busy machine, or after an idle time, a link opens too late for the first transaction. So `act` runs until the node counts one. */
async function overLink<Value>(url: string, act: (attempt: number) => Promise<Value>): Promise<Value> {
  const before = await executedAt(url);
  for (let attempt = 0; attempt < 5; attempt++) {
    const values = await Promise.all([act(2 * attempt), sleep(100).then(() => act(2 * attempt + 1))]);
    if ((await executedAt(url)) > before) return values[1];
  }
  throw new Error("no transaction took the link");
}

await maker.markets.deposit({ amount: "500", asset: "ETH", prove: false });
await taker.markets.deposit({ amount: "5000", asset: "USD", prove: false });

t.test("OL6, OL9: a default buy() takes the link, sealed and proven; other results are a node's word until prove()", async (t) => {
  const order = await overLink(urls[0], () => clientOf(6).markets.buy({ market: "ETH/USD", size: "2", price: "8" }));
  t.match(order, { status: "open", receipt: { proven: "result", status: { lane: "sealed" } } });
  const cancelled = await taker.markets.cancel({ prove: false });
  t.match([cancelled, await cancelled.prove()], [{ proven: "none" }, { proven: "result", hash: cancelled.hash }]);
  t.strictSame(structuredClone(cancelled), { ...cancelled });

  const rpc = createRpc({ baseUrl: net.url, deadlineMs: 30_000 });
  const trader = createTrader({ rpc, account: accounts[6], ...PATIENT, joinOrders: true });
  const both = (id: number) => [
    trader.send([limit(id, "buy", "8")], { isSealed: false }),
    trader.send([limit(id, "sell", "99")], { isSealed: false }),
  ];
  const [rested, failed] = await overLink(urls[0], (attempt) => Promise.all(both(attempt + 1)));
  t.match(rested, { proven: "none", status: { code: 0, operationCodeNames: ["ok"], position: failed.status.position } }, "OL14");
  t.match(failed.status, { codeName: "operationsFailed", operationCodes: { length: 1 }, height: rested.status.height });
  t.strictSame(await failed.prove(), { ok: true, proven: "result" });
  await taker.markets.cancel({ prove: false });
});

t.test("OL3, OL14: results equal those over HTTP, and joined calls of a client each get their own", async (t) => {
  const client = clientOf(6, { joinOrders: true });
  const send = (operation) => client.send([operation], { sealed: false, prove: false });
  const [good, bad] = await overLink(urls[0], (id) =>
    Promise.all([send(limit(50 + id, "buy", "8")), send(limit(99, "sell", "99")).catch((error) => error)]),
  );
  t.match(
    [good, bad],
    [
      { results: ["ok"], hash: bad.receipt.hash },
      { type: "executed", reason: "freeTooLow" },
    ],
  );
  t.match(await good.prove(), { proven: "result", results: ["ok"] });
  await t.rejects(bad.receipt.prove(), { reason: "freeTooLow", receipt: { proven: "result" } });
  for (const operation of [() => limit(98, "sell", "99"), (id: number) => limit(70 + id, "buy", "8")]) {
    const { hash, status } = await overLink(urls[0], (id) => send(operation(id)).catch((error) => error.receipt));
    t.strictSame(status, await client.read((rpc) => rpc.transaction(hash)));
  }
  await client.markets.cancel({ prove: false });
  const before = await executedAt(urls[0]);
  for (const options of [{ orderLinks: false }, { fetch: (url, init) => fetch(url, init) }])
    await clientOf(6, options).markets.cancel({ prove: false });
  t.equal(await executedAt(urls[0]), before, "OL9: these two use HTTP");
});

t.test("OL11: a script exits by itself after its last order", async (t) => {
  const before = await executedAt(urls[1]);
  const { command, args, env } = commandLineOf(OWN_RUNTIME, "test/support/last_order.ts", [urls[1]]);
  const { stdout } = await promisify(execFile)(command, args, { cwd: PROJECT_ROOT, env: { ...process.env, ...env } });
  t.ok(Date.now() - Number(stdout) < 10_000, "long before an idle link closes");
  t.ok((await executedAt(urls[1])) > before, "it has used the link");
});

t.test("OL8, OL12: across a killed node, each order runs once, and the maker gets each fill once", async (t) => {
  const COUNT = 60;
  const { receipt } = await maker.markets.sell({ ...OPEN, size: String(2 * COUNT + 20), price: "10" });
  const filter = { account: maker.account, types: ["fill"], from: receipt.height + 1 } as const;
  async function fillsOf(client: typeof maker, onFill = (_: number) => {}) {
    const fills = [];
    for await (const fill of client.watch(filter)) {
      onFill(fills.push(fill));
      if (fill.type === "fill" && fill.buyer.id === 9_999) return fills;
    }
    return fills;
  }
  const third = Promise.withResolvers<void>();
  const following = fillsOf(maker, (count) => count === COUNT / 3 && third.resolve());
  const killed = third.promise.then(() => net.inject({ type: "kill", validator: 0 }));
  let placed = 0;
  async function trade(): Promise<void> {
    while (placed < COUNT) {
      // The last third waits for the kill, and the second runs beside it.
      const id = 1_000 + placed++;
      if (placed > (2 * COUNT) / 3) await killed;
      await taker.send([limit(id, "buy", "10")], { sealed: false, prove: false });
    }
  }
  await Promise.all(Array.from({ length: 6 }, trade));
  while ((await metric(urls[1], "order_links")) < 1) await sleep(50);
  await taker.send([limit(9_999, "buy", "10")], { sealed: false, prove: false });
  const fills = await following;
  t.strictSame(
    fills.map(({ buyer }) => buyer.id).sort((left, right) => left - right),
    [...Array.from({ length: COUNT }, (_, index) => 1_000 + index), 9_999],
  );
  t.strictSame(fills, await fillsOf(clientOf(5, { url: urls[2], orderLinks: false })), "as the event stream gives them");
  t.strictSame(fills, await fillsOf(clientOf(5, { url: urls[3] })), "and a link from a node's history");
  for (const orderLinks of [true, false]) {
    const [client, seen] = [clientOf(5, { url: urls[2], orderLinks }), []];
    // It begins with the block of the maker's order, which has no fill.
    const watched = { ...filter, from: receipt.height, onHeight: (height: number) => void seen.push(height) };
    for await (const event of client.watch(watched)) {
      seen.push(event.type === "fill" ? -event.height : 0);
      if (event.height === fills.at(-1).height) break;
    }
    const heights = Array.from({ length: fills.at(-1).height - receipt.height }, (_, at) => receipt.height + at);
    const expected = heights.flatMap((height) => [...fills.filter((fill) => fill.height === height).map(() => -height), height]);
    t.strictSame(seen.slice(0, -1), expected, `onHeight follows the events of every block; links: ${orderLinks}`);
  }
  // In this order, a link that closes between the two requests is counted.
  const open = await metric(urls[3], "order_links");
  const ended = await metric(urls[3], 'order_link_ends_total{reason="client"}');
  t.ok(open > 0 || ended > 0, `which was one: ${open} are open, ${ended} have ended`);
});
