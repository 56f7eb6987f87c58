/** The gateway for Hyperliquid's API as a process beside one validator. Orders are post-only, and are signed before the clock starts. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { Agent, request } from "node:http";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { text } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import { secp256k1 } from "@noble/curves/secp256k1.js";
import { markets, testnetAccount } from "../../../client/index.ts";
import { testnetSeed } from "../../../client/testnet.ts";
import { commandLineOf, OWN_RUNTIME } from "../../../command/runtimes.ts";
import { clientOf } from "../../../command/sdk/client.ts";
import { createEd25519Signer } from "../../../crypto/ed25519_sodium.ts";
import { startTestnet } from "../../../scripts/entries/testnet.ts";
import { assert } from "../../../types/assert.ts";
import { fromHex, toHex } from "../../../types/bytes.ts";
import { placeOrder } from "../../client/market_operations.ts";
import type { Action } from "../../integrations/hyperliquid/actions.ts";
import { SPOT_ASSET_FIRST } from "../../integrations/hyperliquid/listing.ts";
import { setUp } from "../../integrations/hyperliquid/setup.ts";
import { digestOf } from "../../integrations/hyperliquid/signatures.ts";
import { connectVenue } from "../../integrations/orders/venue.ts";

type Size = Readonly<Record<"pairs" | "seconds", number>>;

/** Each places one order, and resolves when it rests. */
interface Ways {
  readonly direct: () => Promise<unknown>;
  readonly prepare: () => () => Promise<unknown>;
  readonly cancelAll: () => Promise<unknown>;
}

const RATE = 200;
const FAST = { prove: false } as const;
const ORDER = { a: SPOT_ASSET_FIRST, b: true, p: "10", s: "1", r: false, t: { limit: { tif: "Alo" } } } as const;
/** A subaccount has at most 2,048 open orders. */
const CANCEL_EVERY = 1_000;

export async function benchHyperliquid(size: Size) {
  await using net = await startTestnet({ validators: 1, module: "margin" });
  const node = net.urls[0] as string;
  const traderOf = (index: number) =>
    clientOf({ node }, { id: testnetAccount(index).id, sign: createEd25519Signer(testnetSeed(index)) }).use(markets);
  const [operator, owner, trader] = [traderOf(0), traderOf(5), traderOf(6)];
  await operator.markets.admit({ asset: "USD", minimum: "10", ...FAST });
  await operator.markets.createAsset({ symbol: "ACME", decimals: 6, ...FAST });
  await operator.markets.open({ symbol: "ACME/USD", tick: "0.01", lot: "1", ...FAST });
  for (const each of [owner, trader]) await each.markets.deposit({ amount: "50000", asset: "USD", ...FAST });
  const venue = await connectVenue(trader);
  const { market } = await venue.market("ACME/USD");
  const data = mkdtempSync(join(tmpdir(), "sealstone-bench-"));
  using _folder = { [Symbol.dispose]: () => rmSync(data, { recursive: true }) };
  const { botKey, port } = await setUp(owner, { node, data, port: await freePort() });
  const { command, args, env } = commandLineOf(OWN_RUNTIME, "scripts/sealstone.ts", ["hyperliquid", "--data", data, "--node", node]);
  const child = spawn(command, args, { env: { ...process.env, ...env }, stdio: ["ignore", "pipe", "inherit"] });
  const exited = once(child, "exit");
  const agent = new Agent({ keepAlive: true });
  let [id, nonce] = [0, Date.now()];
  try {
    await Promise.race([once(child.stdout, "data"), exited]);
    return await measure(size, {
      direct: () => venue.send([placeOrder({ market, id: ++id, side: "buy", price: 1_000, size: 1, mode: "postOnly" })], FAST),
      prepare() {
        const body = signedOrderOf(botKey, ++nonce);
        return () => post({ port, body, agent });
      },
      cancelAll: () => Promise.all([owner, trader].map((each) => each.markets.cancel(FAST))),
    });
  } finally {
    agent.destroy();
    child.kill();
    await exited;
  }
}

async function measure({ pairs, seconds }: Size, { direct, prepare, cancelAll }: Ways) {
  // The two ways take turns, so that both see the same machine. The first half warms up.
  const [directMs, throughMs]: [number[], number[]] = [[], []];
  for (const place of Array.from({ length: pairs }, prepare)) {
    directMs.push(await timed(direct));
    throughMs.push(await timed(place));
  }
  const [sdkMedianMs, gatewayMedianMs] = [directMs, throughMs].map((all) => quantileOf(all.slice(pairs / 2), 0.5)) as [number, number];
  const prepared = Array.from({ length: RATE * seconds }, prepare);
  await cancelAll();
  const startMs = performance.now();
  const [sent, cancels]: [Promise<number>[], Promise<unknown>[]] = [[], []];
  for (const [at, place] of prepared.entries()) {
    const waitMs = startMs + (1_000 * at) / RATE - performance.now();
    if (waitMs > 0) await pause(waitMs);
    sent.push(timed(place));
    if (sent.length % CANCEL_EVERY === 0) cancels.push(cancelAll());
  }
  const loadedMs = await Promise.all(sent);
  const answeredPerSecond = (1_000 * sent.length) / (performance.now() - startMs);
  await Promise.all(cancels);
  return {
    "one at a time": { sdkMedianMs, gatewayMedianMs, addedMedianMs: gatewayMedianMs - sdkMedianMs },
    [`at ${RATE} a second`]: { answeredPerSecond, medianMs: quantileOf(loadedMs, 0.5), p99Ms: quantileOf(loadedMs, 0.99) },
  };
}

function signedOrderOf(botKey: string, nonce: number): string {
  const action: Action = { type: "order", orders: [ORDER], grouping: "na" };
  const hex = toHex(secp256k1.sign(digestOf({ action, nonce }, "a"), fromHex(botKey), { prehash: false }));
  return JSON.stringify({ action, nonce, signature: { r: `0x${hex.slice(0, 64)}`, s: `0x${hex.slice(64)}` } });
}

/** `fetch` would add time of its own. */
async function post({ port, body, agent }: { readonly port: number; readonly body: string; readonly agent: Agent }): Promise<void> {
  const options = { host: "127.0.0.1", port, path: "/exchange", method: "POST", agent, headers: { "content-type": "application/json" } };
  const [response] = await once(request(options).end(body), "response");
  const answer = await text(response);
  assert(answer.includes('"resting"'), `an order has failed: ${answer}`);
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}

async function timed(call: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await call();
  return performance.now() - startMs;
}

const quantileOf = (values: readonly number[], share: number): number =>
  values.toSorted((left, right) => left - right)[Math.floor(share * (values.length - 1))] as number;
