/** Two busy markets on one ledger, without signatures: on a chain without shards, on two shards in one thread, and on two threads. The three
 *  take turns within one run. Also what it takes to move a market. Run: node exchange/scripts/bench/shards_bench.ts */

import process from "node:process";
import type { Ledger } from "../../../ledger/ledger.ts";
import { medianOf } from "../../../scripts/bench/harness.ts";
import { loadHasher } from "../../../scripts/bench/ledger_bench.ts";
import type { ExecutableBlock } from "../../../types/application.ts";
import { assert } from "../../../types/assert.ts";
import { HUB } from "../../../types/markets/root_limits.ts";
import { marketsOf } from "../../modules/markets/state/index.ts";
import { startShardWorkers } from "../../modules/shards/node/threads/workers.ts";
import { requireSuccess, ShardsFixture } from "./shards_fixture.ts";

type Ledgers = Readonly<Record<"inline" | "threaded", Ledger>>;

/** Elapsed time, and the processor time of the calling thread. */
type Times = Readonly<Record<"ms" | "threadMs", number>>;

const MAKERS = 200;
const [WARM_UP_ROUNDS, ROUNDS] = [12, 24];
const MOVED_ORDERS = 10_000;
const MOVES = 6;

function timed(ledger: Ledger, blocks: readonly ExecutableBlock[]): Times {
  const [startMs, start] = [performance.now(), process.threadCpuUsage()];
  const results = blocks.map((block) => ledger.execute(block));
  const { user, system } = process.threadCpuUsage(start);
  const ms = performance.now() - startMs;
  for (const result of results) requireSuccess(ledger, result);
  return { ms, threadMs: (user + system) / 1_000 };
}

function measureRounds(fixtures: Readonly<Record<"plain" | "sharded", ShardsFixture>>, ledgers: Ledgers & { readonly plain: Ledger }) {
  let operations = 0;
  const rounds = Array.from({ length: WARM_UP_ROUNDS + ROUNDS }, (_, round) => {
    const [ofPlain, blocks] = [fixtures.plain.round(), fixtures.sharded.round()];
    operations = blocks.flatMap(({ transactions }) => [...transactions]).reduce((sum, { operationCount }) => sum + operationCount, 0);
    // The one that runs first inherits the garbage of composing the blocks.
    const names = ["plain", "inline", "threaded"] as const;
    const turns = names.map((_, turn) => names[(turn + round) % names.length] as (typeof names)[number]);
    const times = Object.fromEntries(turns.map((name) => [name, timed(ledgers[name], name === "plain" ? ofPlain : blocks)]));
    assert(ledgers.inline.root === ledgers.threaded.root, "SH3: threads change no root");
    return times as Record<(typeof names)[number], Times>;
  }).slice(WARM_UP_ROUNDS);
  const median = (read: (round: (typeof rounds)[number]) => number): number => medianOf(rounds.map(read));
  return {
    operationUs: median(({ plain }) => (1_000 * plain.threadMs) / operations),
    /** Elapsed time, so these need two idle cores. */
    speedup: {
      overOneThread: median(({ inline, threaded }) => inline.ms / threaded.ms),
      overNoShards: median(({ plain, threaded }) => plain.ms / threaded.ms),
    },
    /** Processor time, as a multiple of that without shards. The second bounds the speedup on any machine. */
    mainThread: {
      inline: median(({ plain, inline }) => inline.threadMs / plain.threadMs),
      threaded: median(({ plain, threaded }) => threaded.threadMs / plain.threadMs),
    },
  };
}

/** Market 2 goes back and forth between shard 1 and the hub. */
function measureMoves(fixture: ShardsFixture, ledgers: Ledgers) {
  const filling = fixture.fill(2, MOVED_ORDERS / MAKERS);
  const moves = Array.from({ length: MOVES }, (_, move) => fixture.move(2, move % 2 === 0 ? HUB : 1));
  const msOn = (ledger: Ledger): number => {
    timed(ledger, [filling]);
    const times = moves.map((blocks) => timed(ledger, blocks).ms);
    const sharding = marketsOf(ledger)?.sharding;
    assert(sharding?.shardOf(2) === 1 && sharding.orderCounts()[1] === MOVED_ORDERS, "SH5: the market has moved with all its orders");
    return Math.max(...times);
  };
  return { orders: MOVED_ORDERS, inlineMsMax: msOn(ledgers.inline), threadedMsMax: msOn(ledgers.threaded) };
}

export async function benchShards() {
  const [hasher, workers] = [await loadHasher(), await startShardWorkers(1)];
  try {
    const [plain, sharded] = [1, 2].map((count) => new ShardsFixture({ makers: MAKERS, count })) as [ShardsFixture, ShardsFixture];
    const ledgers = {
      plain: plain.openLedger({ hasher }),
      inline: sharded.openLedger({ hasher }),
      threaded: sharded.openLedger({ hasher, shardThreads: workers }),
    };
    timed(ledgers.plain, plain.opening());
    const opening = [...sharded.opening(), ...sharded.move(2, 1)];
    for (const ledger of [ledgers.inline, ledgers.threaded]) timed(ledger, opening);
    return { ...measureRounds({ plain, sharded }, ledgers), move: measureMoves(sharded, ledgers) };
  } finally {
    await workers.stop();
  }
}

if (import.meta.main) {
  const report = await benchShards();
  process.stdout.write(`${JSON.stringify(report, (_, value) => (typeof value === "number" ? Number(value.toPrecision(3)) : value), 2)}\n`);
}
