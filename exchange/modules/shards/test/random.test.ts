/** Random blocks against the model, against a restored twin, and against a chain without shards. */

import t from "tap";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import { REVISIONS } from "../../../../types/revisions.ts";
import { setMarketState } from "../../../client/market_operations.ts";
import { sampleOrder, sampleTransaction } from "../sim/operations.ts";
import { ASSETS, GRAINS, move, openFixture, PEOPLE, send } from "./fixture.ts";

const sampleState = (stream, market) =>
  setMarketState({ market, state: stream.pick(["open", "open", "open", "noTakers"]), ...(stream.chance(0.3) ? { batchMs: 200 } : {}) });

t.test("SH3, SH5, SH10: random trades, transfers and moves keep the invariants, and a restored twin has the same roots", async (t) => {
  const tight = { blockScansMax: 4, expiriesMax: 2, subaccountOrdersMax: 10 };
  for (const revision of REVISIONS) {
    const [seed, limits] = [revision + 1, revision % 2 === 0 ? {} : tight];
    const stream = createStream(seed, "shards");
    const fixture = openFixture({ limits, parameters: { noticeMs: 100, gapMs: 200 }, hasTwin: true, revision });
    const seen = { codes: new Set(), moved: 0, ended: 0, fillsAway: 0 };
    for (let left = 70; left > 0; left--) {
      const { ledger, timeMs } = fixture;
      const setting = { stream, markets: [1, 2], assets: ASSETS, shardCount: 3, height: ledger.height, timeMs, revision };
      const transactions = Array.from({ length: 16 }, () => [stream.pick(PEOPLE), sampleTransaction(setting)]);
      transactions.push(["planner", move(stream.between(1, 2), stream.below(3))]);
      if (stream.chance(0.2)) transactions.splice(8, 0, ["venue", sampleState(stream, stream.between(1, 2))]);
      const homes = [1, 2].map((market) => fixture.markets().sharding.shardOf(market));
      for (const code of fixture.block(transactions, { afterMs: 100 }).flat()) seen.codes.add(code);
      seen.fillsAway += fixture.events.filter(({ type, market }) => type === "fill" && homes[market - 1] !== 0).length;
      for (const { orders = 0, ended = 0 } of fixture.moves) Object.assign(seen, { moved: seen.moved + orders, ended: seen.ended + ended });
    }
    const isRich =
      seen.moved > 100 && seen.ended > 0 && seen.fillsAway > 50 && ["otherShard", "freeTooLow"].every((code) => seen.codes.has(code));
    t.ok(isRich, `seed ${seed}: ${seen.moved} orders moved and ${seen.ended} ended, and there were ${seen.fillsAway} fills beside the hub`);
  }
});

t.test("SH2: with enough money everywhere and distinct ids, codes and events are those of a chain without shards", async (t) => {
  const stream = createStream(3, "shards");
  // SH1: fee levels count for each shard, so there is only one.
  const markets = { feeLevels: [{ fromUnits: 0, takerPpm: 450, makerPpm: -10 }] };
  const [sharded, plain] = [{ noticeMs: 100, gapMs: 400 }, { count: 1 }].map((parameters) => openFixture({ parameters, markets }));
  const spread = [0, 1].flatMap((subaccount) =>
    [1, 2].flatMap((to) => ASSETS.map((asset) => send(0, to, asset, GRAINS / 4, { subaccount }))),
  );
  for (const fixture of [sharded, plain]) fixture.block(PEOPLE.map((name) => [name, spread]));
  /** Slots of orders differ between the chains. They decide the order of cancels, and between new orders of one size. */
  const seenIn = ({ events }) => events.map(({ place: _, ...event }) => JSON.stringify(event)).sort();
  let [fills, size] = [0, 20];
  for (let left = 60; left > 0; left--) {
    const draw = (market) => {
      const order = sampleOrder({ stream, height: plain.ledger.height, timeMs: plain.timeMs + 100 }, market);
      size += 2;
      const sizes = order.type === "quote" ? { bidSize: size, askSize: size + 1 } : { size };
      return encodeMarketOperation({ ...order, ...sizes, id: 2 * (order.id ?? 0) + market });
    };
    // Some queues are longer than the pieces in which the hub posts them.
    const transactions = Array.from({ length: left % 20 === 0 ? 400 : 12 }, () => {
      const market = stream.between(1, 2);
      const [first, second] = [draw(market), draw(market)];
      const isOneMarket = [first, second].every(({ asset, kind }) => asset === market && kind !== 42);
      return [stream.pick(PEOPLE), { ...first, flags: Number(isOneMarket && stream.chance(0.3)) }, second];
    });
    if (stream.chance(0.2)) transactions.splice(6, 0, ["venue", sampleState(stream, stream.between(1, 2))]);
    transactions.push(["planner", move(stream.between(1, 2), stream.below(3))]);
    const [codes, expected] = [sharded, plain].map((fixture) => fixture.block(transactions, { afterMs: 100 }).slice(0, -1));
    const isSame = JSON.stringify([codes, seenIn(sharded)]) === JSON.stringify([expected, seenIn(plain)]);
    if (!isSame) return void t.strictSame([codes, seenIn(sharded)], [expected, seenIn(plain)], `height ${plain.ledger.height}`);
    fills += plain.events.filter(({ type }) => type === "fill").length;
  }
  t.ok(fills > 200 && sharded.query("status").moves > 8, `${fills} fills and ${sharded.query("status").moves} moves`);
});
