/** The example of exchange/docs/build/ccxt.md on a real validator, where orders are sealed and receipts proven. */

import { execFile } from "node:child_process";
import process from "node:process";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import t from "tap";
import { createClient, margin } from "../../../../client/index.ts";
import { PROJECT_ROOT } from "../../../../command/paths.ts";
import { blocksOf } from "../../../../scripts/docs/blocks.ts";
import { startTestnet } from "../../../../scripts/entries/testnet.ts";
import { PEERS_PRELOAD, skipWithout } from "../../../../test/support/peers.ts";
import { until } from "../../../modules/margin/test/served_venue.ts";

t.setTimeout(240_000);

t.test("the manual's bot opens a position, places and cancels a stop, and watches the book", { skip: skipWithout("ccxt") }, async (t) => {
  const [, commands, bot, watching] = blocksOf("exchange/docs/build/ccxt.md");
  await using net = await startTestnet({ validators: 1, perps: 1 });
  const options = { cwd: t.testdir(), env: { ...process.env, SEALSTONE_NODE: net.url } };
  const run = async (...args: string[]) => (await promisify(execFile)(process.execPath, args, options)).stdout;
  for (const line of commands.text.trim().split("\n")) await run(`${PROJECT_ROOT}/scripts/sealstone.ts`, ...line.split(" ").slice(2));
  const client = createClient({ url: net.url }).use(margin);
  await until(async () => (await client.margin.contract("BTC-PERP")).status === "live");
  await until(async () => (await client.read((rpc) => rpc.catalog())).markets.at(-1)?.ask);

  const entry = pathToFileURL(`${PROJECT_ROOT}/scripts/entries/ccxt.ts`).href;
  const program = `${bot.text}\n${watching.text}`.replace("sealstone/ccxt", entry).replace(/http:[^"]+/, net.url);
  t.ok(program.includes(net.url));
  const output = await run("--no-warnings", "--import", PEERS_PRELOAD, "--input-type=module", "-e", program);
  t.match(output, /^closed long 0.01 open\ncanceled\n(\d+( [\d.]+| undefined){2}\n){3}$/);
  const heights = output.split("\n").slice(2, 5).map(Number.parseFloat);
  t.ok(heights[0] < heights[1] && heights[1] < heights[2], "each book is newer, and the program ends after `close`");
});
