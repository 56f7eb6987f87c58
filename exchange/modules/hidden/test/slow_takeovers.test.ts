/** `testnet --private-margin 6 --price-drop 15` with a slow taker, second by second: the price falls by 1 % a second, three owners are
 *  offline, and the wallet's own choice of positions reaches the chain some seconds after the state that it was made from. */

import t from "tap";
import { DOLLAR, START_PRICE } from "../../margin/sim/fixture.ts";
import { advanceOf, worthTaking } from "../client/takeovers.ts";
import { HiddenFixture, PARAMETERS, MARGIN_POOL as pool } from "../sim/fixture.ts";

/** Offline owner, online owner, and the lots that the first buys. */
const PAIRS = [
  ["alice", "dave", 40],
  ["bob", "erin", 30],
  ["carol", "frank", -20],
];

function fall({ delaySeconds, advanceMax = 0n, ...options }) {
  const fixture = new HiddenFixture({ parameters: { ...PARAMETERS, patienceMs: 10_000 }, traders: ["taker"], ...options });
  const of = (name) => fixture.owner(name, pool);
  for (const name of ["taker", ...PAIRS.flatMap((pair) => pair.slice(0, 2))])
    fixture.send(name, ["deposit", of(name).deposit("cash", 500 * DOLLAR)]);
  for (const [offline, online, lots] of PAIRS) {
    fixture.send(online, ["deal", of(online).deal(of(offline), { lots, rate: 10 })]);
    fixture.send(online, ["renew", of(online).renew(50)]);
  }
  const [codes, taken] = [new Set(), []];
  let underWay = null;
  let advanced = 0n;
  for (let second = 1; second <= 32 && fixture.pool(pool).isLive && taken.length < 3; second++) {
    fixture.second(START_PRICE * (1 - Math.min(second, 15) / 100));
    // Shares and amounts take half of the delay each.
    if (second % Math.ceil(delaySeconds / 2) === 0) fixture.answer(0, 1, 2);
    if (underWay?.atSecond <= second) {
      const code = fixture.send("taker", underWay.action);
      codes.add(code);
      if (code === "ok") advanced += underWay.advanced;
      taken.push(...fixture.events.filter(({ name }) => name === "takenOver"));
      underWay = null;
    }
    underWay ??= choose(fixture, { atSecond: second + delaySeconds, advanceMax: advanceMax - advanced });
  }
  return { taken: taken.length, isLive: fixture.pool(pool).isLive, codes: [...codes], advanced };
}

/** As the keeper, which does not know the market's value of a held pool in version 1. */
function choose(fixture, { atSecond, advanceMax }) {
  const taker = fixture.owner("taker", pool);
  const { value, lotValue, isHeld, members } = taker.pool;
  const { target } = fixture.tables.live.get({ pool }) ?? {};
  if (isHeld && target === undefined) return undefined;
  const valuation = { value: target || value, lotValue };
  const opened = members.filter(({ lots }) => lots !== null);
  const positions = worthTaking({ valuation, opened, held: taker.held, band: taker.bandAt(20), advanceMax });
  return positions.length === 0
    ? undefined
    : { atSecond, action: ["take", taker.take(positions, 20)], advanced: advanceOf(positions, valuation) };
}

t.test("PM2, PM12: at revision 0 a delay of two seconds outdates the band, the pool is then held, and it is wound up", async (t) => {
  t.same(fall({ version: 1, revision: 0, delaySeconds: 2 }), { taken: 0, isLive: false, codes: ["badBand"], advanced: 0n });
});

t.test("HO28: at revision 1 the same takeovers arrive, and need no advance", async (t) => {
  t.has(fall({ revision: 1, delaySeconds: 2 }), { taken: 3, isLive: true, advanced: 0n });
});

t.test("HO35, HO38: a taker that first sees the positions in a held pool takes them, if it may advance their gap", async (t) => {
  const late = { revision: 1, delaySeconds: 5 };
  const { taken, isLive, advanced } = fall({ ...late, advanceMax: BigInt(5 * DOLLAR) });
  t.same([taken, isLive, advanced > 0n && advanced <= 5 * DOLLAR], [3, true, true]);
  t.has(fall({ ...late, advanceMax: 0n }), { isLive: false, advanced: 0n });
});
