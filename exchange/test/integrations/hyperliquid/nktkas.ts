/** `@nktkas/hyperliquid` against a gateway. It checks no response when it runs, so its types are turned into JSON schemas here. */

import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { homedir } from "node:os";
import { join } from "node:path";
import type { Test } from "tap";
import { PEERS_FOLDER, skipWithout } from "../../../../test/support/peers.ts";
import { until } from "../../../modules/margin/test/served_venue.ts";
import { limit } from "./bot.ts";

/** `.ci/run` installs it there. */
const FOLDER = join(homedir(), ".cache", "sealstone-nktkas");
const load = createRequire(join(FOLDER, "package.json"));

export const missing = existsSync(join(FOLDER, "installed")) ? skipWithout("viem") : `@nktkas/hyperliquid is not installed in ${FOLDER}`;

const TIMEOUT_MS = 120_000;
const MARKET_REQUESTS = "meta spotMeta metaAndAssetCtxs spotMetaAndAssetCtxs allPerpMetas outcomeMeta perpDexs allMids exchangeStatus";
const OTHER_REQUESTS = `l2Book recentTrades candleSnapshot fundingHistory clearinghouseState spotClearinghouseState openOrders
  frontendOpenOrders historicalOrders orderStatus userFills userFillsByTime userFunding userFees userAbstraction extraAgents maxBuilderFee`;
const SUBSCRIPTIONS = `l2Book bbo trades candle allMids activeAssetCtx activeSpotAssetCtx clearinghouseState spotState orderUpdates userFills
  userEvents`;
const namesIn = (text: string): string[] => text.split(/\s+/);

/** `data` is the gateway's folder. */
export async function checkNktkas(t: Test, data: string): Promise<void> {
  const errorsOf = compileSchemas();
  const { HttpTransport, WebSocketTransport, InfoClient, ExchangeClient, SubscriptionClient } = load("@nktkas/hyperliquid");
  const config = JSON.parse(readFileSync(join(data, "nktkas.json"), "utf8"));
  const wallet = createRequire(join(PEERS_FOLDER, "package.json"))("viem/accounts").privateKeyToAccount(config.privateKey);
  const http = new HttpTransport({ ...config.http, timeout: TIMEOUT_MS });
  const socket = new WebSocketTransport({ ...config.webSocket, timeout: TIMEOUT_MS });
  await using _closing = { [Symbol.asyncDispose]: async () => socket.close() };
  const checked = (client) => async (name: string, parameters?: object) => {
    const response = await client[name](parameters);
    t.same(errorsOf(`${name}Response`, response), [], name);
    return response;
  };
  const common = { user: wallet.address, builder: wallet.address, coin: "BTC", interval: "1m", startTime: Date.now() - 600_000 };

  const symbols = await load("@nktkas/hyperliquid/utils").SymbolConverter.create({ transport: http });
  t.same([symbols.getAssetId("BTC"), symbols.getAssetId("ACME/USDC")], [0, 10_000]);
  const subscriptions = new SubscriptionClient({ transport: socket });
  const ignore = (): void => {};
  await t.rejects(subscriptions.l2Book({ coin: "BTX" }, ignore), /Unknown coin/, "HG10");
  await t.rejects(subscriptions.userFundings(common, ignore), /userFundings is not supported/);
  const events = new Map(namesIn(SUBSCRIPTIONS).map((name) => [name, []]));
  for (const [name, all] of events)
    await subscriptions[name]({ ...common, coin: name.includes("Spot") ? symbols.getSpotPairId("ACME/USDC") : "BTC" }, (event) =>
      all.push(event),
    );
  await until(async () => events.get("l2Book").length > 0 && events.get("userFills").length > 0);

  for (const [at, transport] of [http, socket].entries()) {
    const info = checked(new InfoClient({ transport }));
    const oid = await trade(checked(new ExchangeClient({ transport, wallet })), `0x${"ab"[at].repeat(32)}`);
    for (const name of namesIn(MARKET_REQUESTS)) await info(name);
    for (const name of namesIn(OTHER_REQUESTS)) await info(name, { ...common, oid });
  }
  await until(async () => [...events.values()].every(({ length }) => length > 0));
  for (const [name, all] of events)
    t.same(
      all.flatMap((event) => errorsOf(`${name}Event`, event)),
      [],
      `the subscription ${name}`,
    );
  t.notSame(errorsOf("allMidsResponse", { BTC: "5e4" }), [], "the schemas check the form of a number too");
}

/** Leaves a position, a spot holding, a stop and a limit order, whose `oid` it returns. */
async function trade(act, c: string): Promise<number> {
  const place = async (...orders: object[]) => (await act("order", { orders, grouping: "na" })).response.data.statuses;
  await act("updateLeverage", { asset: 0, isCross: true, leverage: 5 });
  const [, moved, kept] = await place(limit(0.01, 49_000, "Alo", { c }), limit(0.01, 49_001), limit(0.01, 49_002, "Alo"));
  await act("modify", { oid: c, order: limit(0.01, 49_010, "Alo", { c }) });
  const { response } = await act("batchModify", { modifies: [{ oid: moved.resting.oid, order: limit(0.02, 49_011) }] });
  await act("cancel", { cancels: [{ a: 0, o: response.data.statuses[0].resting.oid }] });
  await act("cancelByCloid", { cancels: [{ asset: 0, cloid: c }] });
  await place(limit(0.01, 50_100, "Ioc"), limit(2, 10.1, "Ioc", { a: 10_000 }));
  await place(limit(-0.01, 48_000, "", { r: true, t: { trigger: { isMarket: true, triggerPx: "48000", tpsl: "sl" } } }));
  await act("scheduleCancel", { time: Date.now() + 3_600_000 });
  return kept.resting.oid;
}

/** Returns a function that lists how a value differs from one of the client's types. Further fields are allowed. */
function compileSchemas(): (type: string, value: unknown) => readonly string[] {
  const path = join(FOLDER, "node_modules/@nktkas/hyperliquid/esm/api/{info,exchange,subscription}/_methods/*.d.ts");
  const generator = load("ts-json-schema-generator").createGenerator({
    path,
    skipTypeCheck: true,
    additionalProperties: true,
    expose: "none",
  });
  const ajv = new (load("ajv"))({ strict: false, allErrors: true });
  return (type, value) => {
    const name = type[0].toUpperCase() + type.slice(1);
    const validate = ajv.getSchema(name) ?? ajv.addSchema(generator.createSchema(name), name).getSchema(name);
    return validate(value) ? [] : validate.errors.map(({ instancePath, message }) => `${instancePath} ${message}`);
  };
}
