/** The example backstop, behind a proxy that counts its envelopes. */

import { once } from "node:events";
import { createServer } from "node:http";
import { buffer } from "node:stream/consumers";
import t from "tap";
import { isSealed } from "../../../../client/exposure.ts";
import { FAST, serveVenue, until } from "./served_venue.ts";

t.setTimeout(240_000);

t.test("CL49: a close that finds too few buyers is repeated, and is encrypted only the first time", async (t) => {
  await using venue = await serveVenue();
  const [keys, holder, other] = [0, 1, 2].map((index) => venue.clientOf(index).margin);
  await keys.openContract({ feed: "BTC/USD", tick: "0.5", lot: "0.001", ...FAST });
  await keys.giveToFund({ market: "BTC-PERP", amount: "5000", ...FAST });
  await venue.setMark("50000.0");
  const order = { market: "BTC-PERP", size: "0.01", price: "50000", ...FAST };
  await Promise.all([holder, other].map((each) => each.deposit({ amount: "500", ...FAST })));
  await other.sell(order);
  await holder.buy(order);

  const sent = new Map();
  const proxy = createServer(async (request, response) => {
    const { method, url, headers } = request;
    const bytes = method === "POST" ? await buffer(request) : undefined;
    if (url === "/v1/transactions") sent.set(bytes.toString("hex"), isSealed({ bytes }));
    const init = { method, body: bytes, headers: { "content-type": headers["content-type"] ?? "" } };
    const answer = await fetch(`${venue.net.url}${url}`, init);
    response.writeHead(answer.status, { "content-type": "application/json" }).end(await answer.text());
  }).listen(0, "127.0.0.1");
  await once(proxy, "listening");
  t.teardown(() => proxy.close().closeAllConnections());
  const bot = venue.start("exchange/examples/backstop.ts", "--from 1", `http://127.0.0.1:${proxy.address().port}`);
  for (const left of ["0.005", undefined]) {
    await other.buy({ ...order, size: "0.005" });
    await until(async () => (await holder.positions())[0]?.size === left);
  }
  await bot.stop();
  t.same([...sent.values()].slice(0, 2), [true, false]);
});
