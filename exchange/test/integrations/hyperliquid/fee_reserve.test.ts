/** A gateway whose agent runs out of money for fees, on a real validator. */

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { botOf, limit } from "./bot.ts";
import { freePort, openVenue, startGateway } from "./venue.ts";

t.setTimeout(300_000);

t.test("OM13: orders, changes and timers are refused while each order can still be cancelled and the position closed", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "sealstone-reserve-"));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  await using venue = await openVenue();
  await venue.sealstone(`hyperliquid setup --from 5 --deposit 10000 --data ${folder} --port ${await freePort()} --fee-funds 0.0004`);
  const port = await freePort();
  await using _gateway = await startGateway(["hyperliquid", "--data", folder, "--node", venue.net.url, "--metrics", `${port}`], {});
  const bot = botOf(JSON.parse(readFileSync(join(folder, "sdk.json"), "utf8")));
  t.ok((await bot.order(limit(0.01, 50_100, "Ioc"))).filled);
  const oids = [];
  const place = () => bot.order(limit(0.01, 49_000, "Alo"));
  let status = await place();
  for (; status.resting !== undefined; status = await place()) oids.push(status.resting.oid);
  t.ok(oids.length > 5, `${oids.length} orders rest`);
  t.match(status.error, /only cancels and closes.*less than its reserve.*hyperliquid setup --data \S+ --fee-funds/);
  const renew = () => bot.act({ type: "scheduleCancel", time: Date.now() + 600_000 });
  let timer = await renew();
  while (timer.status === "ok") timer = await renew();
  t.match(timer.response, /less than its reserve/);
  t.match(await bot.act({ type: "batchModify", modifies: [{ oid: oids[0], order: limit(0.01, 49_001, "Alo") }] }), [{ error: /reserve/ }]);
  const [, agent] = /its key (\w+)/.exec(status.error);
  t.match(await (await fetch(`http://127.0.0.1:${port}/metrics`)).text(), new RegExp(`_fee_funds_low\\{.*${agent}.*\\} 1\n`));

  for (const o of oids) t.same(await bot.act({ type: "cancel", cancels: [{ a: 0, o }] }), ["success"]);
  t.match(await bot.order(limit(-0.01, 49_900, "Ioc", { r: true })), { filled: { totalSz: /^0\.01/ } });
  await venue.clientOf(5).pay({ to: agent, amount: "1" });
  t.ok((await place()).resting, "a top-up counts at once");
});
