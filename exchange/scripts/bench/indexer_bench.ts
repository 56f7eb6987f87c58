/** How fast `sealstone index` catches up, and whether it follows 2,000 orders a second in flat memory. A thousand traders send one order
 *  in each transaction, on two perpetuals. Of five orders, one takes, one is taken, and three are cancelled later. The pages of blocks
 *  come from memory, so the node's work is not in the figures. PostgreSQL runs on this machine with its defaults, if it and pg are there.
 *  Run: node exchange/scripts/bench/indexer_bench.ts [ORDERS] */

import { join } from "node:path";
import process from "node:process";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { createRpc } from "../../../client/rpc.ts";
import { findPeer } from "../../../command/peers.ts";
import { MODULES } from "../../../modules/index.ts";
import { useNativeBytes } from "../../../node/machine/native_bytes.ts";
import { inDirectory } from "../../../scripts/bench/harness.ts";
import { encodeReplayBlock } from "../../../storage/logs/replay_codec.ts";
import { assert } from "../../../types/assert.ts";
import { concatBytes } from "../../../types/bytes.ts";
import { REPLAY_PAGE } from "../../../types/rpc/replay.ts";
import { compare } from "../../integrations/indexer/compare.ts";
import type { Database } from "../../integrations/indexer/database/database.ts";
import { withDatabase } from "../../integrations/indexer/database/open.ts";
import { follow } from "../../integrations/indexer/follow.ts";
import { BTC, DOLLAR, ETH, op, order, type Plan, START_PRICE, USD } from "../../modules/margin/sim/fixture.ts";
import { findPostgres, startPostgres } from "../../modules/statements/test/postgres_server.ts";
import { recordedFixture } from "./indexer_chain.ts";

const TRADERS = Array.from({ length: 1_000 }, (_, at) => `trader ${at}`);
const BLOCK_ORDERS = 100;
const BLOCK_MS = 50;
/** The last tenth of the blocks appears at the pace of the chain. */
const LIVE_SHARE = 0.1;
const MIB = 2 ** 20;

type Chain = ReturnType<typeof makeChain>;

export async function benchIndexer({ orders }: { readonly orders: number }) {
  useNativeBytes();
  const chain = makeChain(orders);
  const run = (database: Database) => measure(chain, database);
  const sqlite = await inDirectory((directory) => withDatabase({ sqlite: join(directory, "index.sqlite") }, "write", run));
  const programs = findPeer("pg") && findPostgres();
  if (programs === undefined) return { sqlite };
  const server = await startPostgres(programs, { syncs: true });
  return { sqlite, postgres: await withDatabase({ postgres: server.urlOf() }, "write", run).finally(server.stop) };
}

function makeChain(orders: number) {
  const blocks: Uint8Array[] = [];
  const fixture = recordedFixture({ traders: TRADERS, isAudited: false }, (block) => blocks.push(encodeReplayBlock(block)));
  const opening = [{ type: "subaccountOpen", subaccount: 0 }, op("deposit", { asset: USD, grains: 100_000 * DOLLAR })] as const;
  fixture.must(...TRADERS.map((name): Plan => [name, ...opening]));
  const resting = new Map<string, ReturnType<typeof order>>();
  function planOf(count: number): Plan {
    const name = TRADERS[(7 * count + Math.floor(count / TRADERS.length)) % TRADERS.length] as string;
    const market = count % 10 < 5 ? BTC : ETH;
    if (count % 5 < 2) return [name, order(count % 5 === 0 ? "sell" : "buy", 25, START_PRICE + 1, { market })];
    const old = resting.get(name);
    const placed = order("buy", 20 + (count % 13), START_PRICE - 1 - (count % 97), { market, mode: "postOnly" });
    resting.set(name, placed);
    return old === undefined
      ? [name, placed]
      : [name, { type: "cancel", subaccount: 0, market: old.market, id: old.id, openSize: 0 }, placed];
  }
  for (let count = 0; count < orders; count += BLOCK_ORDERS) {
    const plans = Array.from({ length: BLOCK_ORDERS }, (_, at) => planOf(count + at));
    const reports = blocks.length % 20 === 0 ? fixture.reports() : [];
    const { receipts } = fixture.ledger.execute(fixture.block([...reports, ...plans], BLOCK_MS));
    assert(
      receipts.map(({ code, operationCodes }) => Math.max(code, ...operationCodes)).every((code) => code === 0),
      "every order of the benchmark is accepted",
    );
  }
  return { fixture, blocks, orders, storedHeight: blocks.length - Math.ceil((LIVE_SHARE * orders) / BLOCK_ORDERS) };
}

async function measure({ fixture: { genesis, ledger }, blocks, orders, storedHeight }: Chain, database: Database) {
  const now = () => ({ wallMs: performance.now(), cpuUs: process.cpuUsage().user + process.cpuUsage().system });
  let start = now();
  let caughtUp: typeof start | undefined;
  let last = 0;
  let lagMsMax = 0;
  const memory: number[] = [];
  const headHeight = () => storedHeight + (caughtUp === undefined ? 0 : Math.floor((performance.now() - caughtUp.wallMs) / BLOCK_MS));
  const fetch = async (url: string) => pageOf(blocks.slice(Number(new URL(url).searchParams.get("from") ?? 1) - 1, headHeight()));
  function onProgress({ height }: { readonly height: number }): void {
    if (height < 0) start = now();
    if (caughtUp !== undefined) lagMsMax = Math.max(lagMsMax, performance.now() - caughtUp.wallMs - (last + 1 - storedHeight) * BLOCK_MS);
    if (height === storedHeight) caughtUp = now();
    if ((memory.length === 0 && height >= storedHeight / 4) || height === blocks.length) memory.push(retainedMib());
    last = height;
  }
  await follow({
    rpc: createRpc({ baseUrl: "http://memory", deadlineMs: 60_000, fetch }),
    chain: { genesis, chainId: ledger.chainId, modules: MODULES, switches: {}, stateFile: "" },
    database,
    signal: new AbortController().signal,
    untilHeight: blocks.length,
    onProgress,
  });
  const { differenceCount } = await database.transaction("read", () => compare(database, ledger));
  const [counted] = await database.query("SELECT count(*) AS fills FROM fills");
  assert(caughtUp !== undefined && differenceCount === 0, "the index equals the chain");
  const stored = orders * (1 - LIVE_SHARE);
  return {
    catchUpOrdersPerSecond: Math.round((1_000 * stored) / (caughtUp.wallMs - start.wallMs)),
    indexerUsPerOrder: (caughtUp.cpuUs - start.cpuUs) / stored,
    lagMsMaxAt2000: lagMsMax,
    heapMibAfterQuarter: memory[0],
    heapMibAtEnd: memory[1],
    fillsPerOrder: Number(counted?.fills) / orders,
  };
}

function pageOf(blocks: readonly Uint8Array[]): Response {
  let count = 0;
  for (let bytes = 0; count < blocks.length && bytes < REPLAY_PAGE.bytes; count++) bytes += blocks[count]?.length ?? 0;
  return new Response(concatBytes(blocks.slice(0, count)) as Uint8Array<ArrayBuffer>, {
    headers: { "content-type": "application/octet-stream" },
  });
}

function retainedMib(): number {
  setFlagsFromString("--expose-gc");
  (runInNewContext("gc") as () => void)();
  return Math.round(process.memoryUsage().heapUsed / MIB);
}

if (import.meta.main)
  process.stdout.write(`${JSON.stringify(await benchIndexer({ orders: Number(process.argv[2] ?? 100_000) }), undefined, 2)}\n`);
