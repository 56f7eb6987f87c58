/** AM1: one table of outcomes for the SDK, the trading screen, CCXT and the gateways, on each version of margin. A case places an entry
 *  of 500 lots with a stop, and takes its steps. Then the mark passes the stop while the book is deep, and the closed lots are counted. */

import t, { type Test } from "tap";
import { skipWithout } from "../../../../test/support/peers.ts";
import { margin } from "../../../modules/margin/api.ts";
import { BTC, order, START_PRICE } from "../../../modules/margin/test/margin_fixture.ts";
import { openDirect, openGateway } from "./front_ends.ts";

t.setTimeout(600_000);

const entry = (change) => (front) => front.change("entry", change);
const stop = (change) => (front) => front.change("stop", change);
const cancel = (target) => (front) => front.cancel(target);
const fill = (lots) => (front) => front.fixture.must(["bob", order("sell", lots, 9_960, { mode: "immediateOrCancel" })]);
/** The bid lies above the entry, so that the stop trades with it. */
const fall = (mark, lots) => (front) => front.fixture.second({ [BTC]: mark }, [["carol", order("buy", lots, 9_995, { mode: "postOnly" })]]);
const fire = (lots) => fall(9_940, lots);
const overtaken = (step, by) => (front) => {
  front.beforeNextTransaction(() => by(front));
  return step(front);
};
const refused = (step) => (front, t) => t.rejects(step(front), /openSizeDiffers|filled meanwhile/);

/** `held` is the position after the steps, of which `earlier` lots were there before the bracket. The stop closes `closed` lots, or
 *  `unresized` where exits do not follow their entry. `from` is the first version of margin that has the case. */
const CASES = {
  "AM1: an unfilled entry and its stop move": {
    steps: [entry({ price: 9_980 }), stop({ price: 9_920 }), fill(900), fire(100)],
    held: 500,
    closed: 500,
  },
  "AM1: a partly filled entry moves, and ends": { steps: [fill(200), entry({ price: 9_980 }), cancel("entry")], held: 200, closed: 200 },
  "AM1: a fill overtakes the entry's change": {
    steps: [refused(overtaken(entry({ price: 9_980 }), fill(200))), fill(900)],
    held: 500,
    closed: 500,
  },
  "AM1: the stop is cancelled": { steps: [fill(200), cancel("stop")], held: 200, closed: 0 },
  "AM2: the stop is cut to what has filled": { steps: [fill(200), stop({ size: 200 }), cancel("entry")], held: 200, closed: 200 },
  "AM2: the stop of a filled entry shrinks": { steps: [fill(500), stop({ size: 100 })], held: 500, closed: 100 },
  "AM2: a cut stop grows after further fills": {
    steps: [fill(200), stop({ size: 200 }), fill(200), stop({ size: 400 })],
    held: 400,
    closed: 400,
  },
  "AM2: a moved stop spares an earlier position": {
    from: 2,
    earlier: 300,
    steps: [fill(200), stop({ price: 9_920 })],
    held: 500,
    closed: 200,
  },
  "AM2: a moved stop ends with its unfilled entry": {
    from: 2,
    earlier: 300,
    steps: [stop({ price: 9_920 }), cancel("entry")],
    held: 300,
    closed: 0,
  },
  "AM2: a partly filled stop moves": {
    from: 2,
    earlier: 300,
    steps: [fill(500), fire(100), stop({ price: 9_920 })],
    held: 700,
    closed: 400,
  },
  "AM2: a stop that has fired shrinks": { from: 3, steps: [fill(500), fire(100), stop({ size: 300 })], held: 400, closed: 300 },
  "AM2: the entry's fill overtakes the stop's change": {
    from: 3,
    steps: [overtaken(stop({ size: 200 }), fill(200))],
    held: 200,
    closed: 200,
  },
  "AM2: the stop's fill overtakes its change": {
    from: 3,
    earlier: 300,
    steps: [fill(500), refused(overtaken(stop({ size: 600 }), fire(100)))],
    held: 700,
    closed: 400,
  },
  "AM3: a partly filled entry grows": {
    earlier: 300,
    steps: [fill(200), entry({ size: 500 }), fill(900)],
    held: 1_000,
    closed: 700,
    unresized: 500,
  },
  "AM3: a partly filled entry shrinks": { steps: [fill(200), entry({ size: 100 }), fill(900)], held: 300, closed: 300 },
  "AM3: the entry of a cut stop shrinks": { steps: [fill(200), stop({ size: 200 }), entry({ size: 100 })], held: 200, closed: 200 },
  "AM4: the stop gets the size of the entry's remainder": {
    steps: [fill(200), stop({ size: 300 }), cancel("entry")],
    held: 200,
    closed: 200,
  },
};

async function runCases(t: Test, front, { version, resizesExits }): Promise<void> {
  const { fixture } = front;
  const position = (): number => front.health().positions[0]?.size ?? 0;
  for (const [title, { from = 1, earlier = 0, steps, held, closed, unresized = closed }] of Object.entries(CASES)) {
    if (version < from) continue;
    await front.open();
    if (earlier > 0) {
      fixture.must(["bob", order("sell", earlier, START_PRICE)]);
      await front.buy(earlier);
    }
    await front.place();
    const [{ id }] = front.health().triggers;
    for (const step of steps) await step(front, t);
    const [before, shown] = [position(), await front.shown()];
    const hasNewId = version >= 3 && front.health().triggers.some((each) => each.id !== id);
    fall(9_900, 2_000)(front);
    const lots = resizesExits ? closed : unresized;
    // An exit is shown with its pending lots, which do not apply to an earlier position.
    const outcome = { held: before, closed: before - position(), shown: Math.min(shown, before - earlier), hasNewId };
    t.strictSame(outcome, { held, closed: lots, shown: lots, hasNewId: false }, title);
    fixture.second({ [BTC]: START_PRICE }, [["carol", { type: "cancelAll", subaccount: 0, market: BTC, sides: "both" }]]);
    await front.close();
  }
}

for (let version = 1; version <= margin.version; version++)
  t.test(`version ${version} of margin`, async (t) => {
    const { sdk, screen, openCcxt } = await openDirect(t, version);
    await t.test("the SDK", (t) => runCases(t, sdk, { version, resizesExits: true }));
    await t.test("the trading screen", (t) => runCases(t, screen, { version, resizesExits: true }));
    await t.test("CCXT", { skip: skipWithout("ccxt") }, async (t) => runCases(t, await openCcxt(), { version, resizesExits: false }));
    await t.test("the gateways", async (t) => {
      const gateway = await openGateway(t, version);
      await runCases(t, gateway, { version, resizesExits: false }).finally(gateway.crash);
    });
  });
