/** Random traders, owners and second keys on a real ledger. The model follows every block, and so do twins that start from
 *  snapshots. */

import t from "tap";
import { createStream } from "../../../simulator/trace/streams.ts";
import { encodeDailyLimits } from "../../../types/guards/limits.ts";
import { BTC, COIN, DOLLAR, ETH, idOf, op, order, SPOT, TRADERS, USD } from "../../margin/test/margin_world.ts";
import { createFollower } from "../sim/follower.ts";
import { model } from "../sim/model.ts";
import { about, eventsOf, GuardsWorld, protecting } from "./guards_world.ts";

const NOBODY = "0".repeat(64);
const OPTIONS = {
  fees: { takerPpm: 500, rebatePpm: 100 },
  parameters: { pauseSeconds: 2, lossUnitsMin: 200, changeSeconds: 3, washUnits: 2_000, sealedSeconds: 1 },
};

function tradeOf(stream, world) {
  const market = stream.pick([SPOT, BTC, BTC, ETH]);
  const side = stream.pick(["buy", "sell"]);
  const price = (world.prices[market] ?? 10_000) + stream.pick([-900, -300, -30, -1, 0, 1, 30, 300, 900]);
  const mode = stream.pick(["limit", "limit", "postOnly", "immediateOrCancel", market === SPOT ? "fillOrKill" : "limit"]);
  const fields = { market, subaccount: market === SPOT ? 1 : 0, mode, isReduceOnly: market !== SPOT && stream.chance(0.15) };
  return order(side, stream.pick([50, 1_000, 3_000, 3_000, 20_000]), price, fields);
}

function otherOf(stream, name) {
  const next = TRADERS[(TRADERS.indexOf(name) + 1) % TRADERS.length];
  const [owner, subaccount, asset] = [stream.pick([name, name, ...TRADERS]), stream.below(3), stream.pick([USD, USD, COIN])];
  const grains = stream.between(1, 300) * DOLLAR;
  const daily = encodeDailyLimits([{ asset: USD, grains: 2 * grains }]);
  const kept = TRADERS.at(TRADERS.indexOf(name) - 1);
  return stream.pick([
    ...[owner, name, kept].map((each) => about("resume", each, { subaccount: subaccount % 2 })),
    about("pause", owner, { subaccount }),
    about("setLimits", owner, { subaccount, lossUnits: stream.pick([0, 0, 50, 5_000]), monitor: stream.pick([NOBODY, idOf(next)]) }),
    protecting(
      0,
      stream.chance(0.7) ? { secondKey: idOf(next), daily } : { secondKey: NOBODY, safeAccount: NOBODY, daily: new Uint8Array() },
    ),
    about("strikeChange", stream.pick([owner, kept])),
    about(stream.pick(["lift", "rescue"]), kept, { subaccount, asset, grains }),
    stream.pick([op("withdraw", { grains }), { type: "withdraw", subaccount: 1, asset, grains: asset === USD ? grains : 1_000 }]),
    { type: stream.pick(["subaccountOpen", "subaccountClose"]), subaccount: 2 },
    { type: "cancelAll", subaccount: subaccount % 2, market: 0xffff_ffff, sides: "both" },
  ]);
}

/** Alice takes, bob takes behind her, and she sells to what is left of his order. */
function sandwichOf({ prices }) {
  const at = (side, size, above, mode = "limit") => order(side, size, prices[ETH] + above, { market: ETH, mode });
  return [
    ["carol", at("sell", 2_000, 0, "postOnly"), at("sell", 100, 10, "postOnly")],
    ["alice", at("buy", 2_000, 0)],
    ["bob", at("buy", 2_100, 100)],
    ["alice", at("sell", 2_000, 100)],
  ];
}

function plansOf(stream, world) {
  if (stream.chance(0.08)) return sandwichOf(world);
  if (stream.chance(0.03)) return [["venue", { type: "marketSet", market: SPOT, state: "open", batchMs: stream.pick([0, 0, 1]) }]];
  return Array.from({ length: stream.between(1, 8) }, () => {
    const name = stream.pick(TRADERS);
    return [
      name,
      ...Array.from({ length: stream.between(1, 3) }, () => (stream.chance(0.7) ? tradeOf(stream, world) : otherOf(stream, name))),
    ];
  });
}

t.test("X56, X68, X69, X120, X121: the module equals its model and keeps the invariants", async (t) => {
  const seen = new Set();
  for (const seed of [1, 2]) {
    const stream = createStream(seed, "guards");
    const [world, modelled] = [new GuardsWorld(OPTIONS), new GuardsWorld({ ...OPTIONS, guards: model })];
    const follower = createFollower({ ledger: world.ledger, openLedger: () => modelled.ledger, used: [] });
    const execute = world.ledger.execute.bind(world.ledger);
    world.ledger.execute = (block) => {
      const result = execute(block);
      const difference = follower.follow(block, result);
      if (difference !== undefined) throw new Error(`seed ${seed}, height ${block.height}: ${difference}`);
      return result;
    };
    for (const [index, name] of TRADERS.entries()) world.open(name, 5_000 * 3 ** index).openSpot(name, 5_000 * 3 ** index, 1);
    for (let round = 0; round < 250; round++) {
      if (round === 120) world.addTwin();
      const outcome = stream.chance(0.3)
        ? world.second({ [BTC]: world.prices[BTC] + stream.between(0, 400) - 200 }, plansOf(stream, world))
        : world.run(plansOf(stream, world), round === 200 ? 86_400_000 : stream.between(1, 300));
      for (const name of [...outcome.codes, ...eventsOf(outcome).map(({ name, why }) => why ?? name)]) seen.add(name);
    }
  }
  const events = ["loss", "monitor", "secondKey", "resumed", "changeStruck", "lifted", "rescued", "washTraded", "frontRan"];
  const wanted = [...events, "subaccountPaused", "withdrawalLimit", "sealedOnly", "mayNotPause", "cannotRescue"];
  t.same(
    wanted.filter((name) => !seen.has(name)),
    [],
  );
});
