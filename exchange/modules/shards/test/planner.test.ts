/** The planner's decisions, on made loads and on a day of real trading, with the forecast that a node makes. */

import { existsSync, readFileSync } from "node:fs";
import t from "tap";
import { vectorPath } from "../../../../test/support/vectors.ts";
import { decide, NO_MEMORY, PLANNER_DEFAULTS } from "../planner/decide.ts";
import { FORECAST_MARKETS_MAX, GasForecast } from "../planner/gas_forecast.ts";

const TRADES = vectorPath("scale/load/trades_per_second.csv");
const HOUR = 3_600;

/** Runs a block and the planner in each second. A move takes effect after 10 s, and the next may begin after 60 s (SH5). */
function run({ seconds, gasOf, gasTarget = 100, count = 3, placed = [], isLooking = () => true }) {
  const forecast = new GasForecast(1_000);
  const shardOf = gasOf(0).map((_, market) => placed[market] ?? 0);
  const all = Array.from({ length: count }, (_, shard) => shard);
  const marketsOn = (shard) => [...shardOf.keys()].filter((market) => shardOf[market] === shard);
  const [moves, peaks] = [[], []];
  let memory = NO_MEMORY;
  for (let second = 0; second < seconds; second++) {
    const last = moves.at(-1);
    if (last?.second === second - 10) shardOf[last.market] = last.to;
    const [timeMs, gas] = [1_000 * second, gasOf(second)];
    const shards = all.map((shard) => marketsOn(shard).reduce((sum, market) => sum + gas[market], 0));
    forecast.record(timeMs, { shards, markets: shardOf.map((shard, market) => ({ market, shard, gas: gas[market] })) });
    const rates = all.map((shard) => forecast.ofShard(shard, marketsOn(shard)));
    peaks.push(Math.max(...rates.map(({ recent }) => recent)));
    if (!isLooking(second)) continue;
    const markets = shardOf.map((shard, market) => ({ market, shard, gas: forecast.ofMarket(market).forecast }));
    const canMove = second >= (last?.second ?? -60) + 60;
    const decision = decide({ timeMs, gasTarget, shards: rates.map((each) => each.forecast), markets, canMove }, memory, PLANNER_DEFAULTS);
    memory = decision.memory;
    if (decision.move !== undefined) moves.push({ second, ...decision.move });
  }
  return { moves, secondsOverTarget: peaks.filter((peak) => peak > gasTarget).length };
}

const movesOf = (options) => run(options).moves.map(({ second, market, from, to }) => `${second}: ${market} from ${from} to ${to}`);

t.test("SH7: a shard above 80 % for three minutes gives the market that evens the load best to the least busy shard", async (t) => {
  t.same(movesOf({ seconds: 500, gasOf: () => [60, 45, 5, 20], placed: [0, 0, 0, 1] }), ["181: 0 from 0 to 2"]);
  t.same(movesOf({ seconds: 500, gasOf: () => [70, 30, 15, 20], placed: [0, 0, 0, 1], count: 2 }).slice(0, 1), ["181: 1 from 0 to 1"]);
  t.same(movesOf({ seconds: 500, gasOf: () => [40, 40] }), [], "80 % is not above");
  t.same(movesOf({ seconds: 500, gasOf: (second) => (second % 250 < 150 ? [50, 50] : [0, 0]) }), [], "a dip starts the wait anew");
});

t.test("SH7: a market returns after an hour in which its shard and the hub together stay below 40 %", async (t) => {
  const calm = { seconds: HOUR + 200, placed: [0, 1, 1] };
  t.same(movesOf({ ...calm, gasOf: () => [20, 10, 9] }), ["3600: 1 from 1 to 0", "3660: 2 from 1 to 0"]);
  t.same(movesOf({ ...calm, gasOf: () => [20, 10, 10] }).slice(0, 1), []);
  t.same(movesOf({ ...calm, gasOf: (second) => [second === 300 ? 6_000 : 20, 10, 9] }), []);
});

t.test("SH22: no move is made that helps too little, or that rests on time which the planner did not see", async (t) => {
  t.same(movesOf({ seconds: 500, gasOf: () => [150, 4] }), [], "one book does not split");
  t.same(movesOf({ seconds: 500, gasOf: () => [50, 50, 90], placed: [0, 0, 1], count: 2 }), [], "the other shard is busy too");
  t.same(movesOf({ seconds: 500, gasOf: () => [150, 50, 40], placed: [0, 1, 1] }), ["181: 1 from 1 to 2"], "the next shard can be helped");
  t.same(movesOf({ seconds: 500, gasOf: () => [60, 45], isLooking: (second) => second < 100 || second >= 200 }), ["380: 0 from 0 to 1"]);
});

t.test("SH21: a shard's forecast follows a move at once, and counts the markets that have no forecast of their own", async (t) => {
  const forecast = new GasForecast(500);
  const markets = Array.from({ length: FORECAST_MARKETS_MAX + 10 }, (_, market) => ({ market, shard: 0, gas: 1 }));
  for (let step = 0; step < 5; step++) forecast.record(500 * step, { shards: [markets.length + 7, 0], markets });
  const others = markets.slice(1).map(({ market }) => market);
  t.same([forecast.ofShard(0, others).forecast, forecast.ofShard(1, [0]).forecast], [2 * (markets.length + 6), 2]);
  t.same(forecast.history.at(-1), { timeMs: 2_000, gas: [2 * (markets.length + 7), 0] });
  forecast.record(10 ** 12, { shards: [0, 0], markets: [] });
  t.ok(forecast.ofShard(0, others).recent < 10, "a pause of the chain counts as steps without gas");
});

t.test("SH7: on a day of real trading, few moves cut the time above the target", { skip: !existsSync(TRADES) }, async (t) => {
  const rows = readFileSync(TRADES, "utf8").split("\n").slice(1);
  const load = { seconds: 23_400, gasOf: (second) => rows[second].split(",").map(Number), gasTarget: 40 };
  const [alone, planned] = [run({ ...load, count: 1 }), run(load)];
  t.same(alone.moves, []);
  t.ok(planned.secondsOverTarget < alone.secondsOverTarget / 2, `${planned.secondsOverTarget} s against ${alone.secondsOverTarget} s`);
  t.ok(planned.moves.length > 0 && planned.moves.length <= 4, `${planned.moves.length} moves`);
});
