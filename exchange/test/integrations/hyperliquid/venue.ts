/** A real validator with BTC-PERP at 50,000 and ACME/USD at 10, a maker in both, and gateways as processes. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import process from "node:process";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../../../command/runtimes.ts";
import { FAST, serveVenue } from "../../../modules/margin/test/served_venue.ts";
import { botOf } from "./bot.ts";

export const [PERP, SPOT] = ["BTC-PERP", "ACME/USD"];

export type Venue = Awaited<ReturnType<typeof openVenue>>;

export async function openVenue() {
  const venue = await serveVenue();
  const maker = venue.clientOf(0);
  /** Replaces the maker's orders in the perpetual. */
  async function quote(bid: number, ask?: number): Promise<void> {
    const order = { market: PERP, size: "1", mode: "postOnly", ...FAST };
    await maker.margin.cancel(FAST);
    await maker.margin.buy({ ...order, price: String(bid) });
    if (ask !== undefined) await maker.margin.sell({ ...order, price: String(ask) });
  }
  try {
    await maker.margin.openContract({ feed: "BTC/USD", tick: "0.5", lot: "0.001", ...FAST });
    await maker.margin.deposit({ amount: "200000", ...FAST });
    await maker.markets.createAsset({ symbol: "ACME", decimals: 6, ...FAST });
    await maker.markets.open({ symbol: SPOT, tick: "0.01", lot: "0.1", ...FAST });
    await maker.pay({ to: venue.clientOf(1).account, open: true, amount: "1000", asset: "ACME" });
    await venue.clientOf(1).markets.sell({ market: SPOT, size: "500", price: "10.05", ...FAST });
    await venue.clientOf(1).markets.buy({ market: SPOT, size: "500", price: "9.95", ...FAST });
    await venue.setMark("50000.0");
    await quote(49_995, 50_005);
  } catch (error) {
    await venue[Symbol.asyncDispose]();
    throw error;
  }

  /** Sets a gateway up for a funded account. */
  async function setUp(data: string, { from, deposit }: { readonly from: number; readonly deposit: number }) {
    const printed = await venue.sealstone(
      `hyperliquid setup --from ${from} --deposit ${deposit} --data ${data} --port ${await freePort()}`,
    );
    await venue.clientOf(from).markets.deposit({ amount: "1000", asset: "USD", ...FAST });
    const bot = botOf(JSON.parse(readFileSync(join(data, "sdk.json"), "utf8")));
    return {
      printed,
      bot,
      start: (preload?: string) => startGateway(["hyperliquid", "--data", data, "--node", venue.net.url], { preload }),
    };
  }
  return { ...venue, quote, setUp };
}

/** Runs `sealstone` until it listens. A `preload` can be reached by messages. */
export async function startGateway(words: readonly string[], { preload, ...given }: { preload?: string; cwd?: string; env?: object }) {
  const { command, args, env } = commandLineOf(OWN_RUNTIME, "scripts/sealstone.ts", words);
  const stdio = ["ignore", "pipe", "inherit", ...(preload === undefined ? [] : ["ipc"])];
  const options = { cwd: given.cwd ?? PROJECT_ROOT, env: { ...process.env, ...env, ...given.env }, stdio };
  const child = spawn(command, preload === undefined ? args : ["--import", preload, ...args], options);
  const exited = once(child, "exit");
  let output = "";
  await new Promise((resolve, reject) => {
    child.stdout.on("data", (text) => {
      output += text;
      if (output.includes("Markets: ")) resolve(undefined);
    });
    exited.then(() => reject(new Error(`the gateway has ended: ${output}`)));
  });
  return { child, exited, output, [Symbol.asyncDispose]: () => [child.kill("SIGKILL"), exited][1] };
}

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  await once(server.close(), "close");
  return port;
}
