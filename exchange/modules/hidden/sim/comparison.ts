/** HO13: a seeded run of one ledger against the model. Prices drift and jump, holders are late or send false shares, the key is reshared
 *  and replaced, and a second ledger joins from a snapshot. Odd seeds have revision 0, and even ones the others in turn. Of three seeds,
 *  the second has a midpoint pool too, and the third gets one with an upgrade from version 1. The first leaves more of the bucket to the
 *  other pools. */

import { revisionOfTurn } from "../../../../chaos/scenario/revision_turns.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { BTC, ETH, type Plan, START_PRICE } from "../../margin/sim/fixture.ts";
import { hidden } from "../api.ts";
import { encodeScalar } from "../crypto/scalars.ts";
import { Crowd, slotsOfAction } from "./actions.ts";
import { HiddenFixture, NAMES, PARAMETERS, personOf, suite, WITH_MIDPOINT } from "./fixture.ts";
import { query } from "./views.ts";

export interface Comparison {
  readonly difference: string | undefined;
  readonly reached: ReadonlyMap<string, number>;
}

export function compareHidden({ seed, seconds }: { readonly seed: number; readonly seconds: number }): Comparison {
  const isUpgraded = seed % 3 === 0;
  const start = isUpgraded
    ? ({ version: 1, parameters: PARAMETERS } as const)
    : { parameters: seed % 3 === 1 ? PARAMETERS : WITH_MIDPOINT };
  const fixture = new HiddenFixture({ seed, revision: revisionOfTurn(Math.abs(seed - 1)), ...start });
  const crowd = new Crowd(fixture.tools, fixture.stream, NAMES.map(personOf));
  try {
    for (let second = 0; second < seconds; second++) {
      if (isUpgraded && second === Math.floor(seconds / 3))
        fixture.upgrade(plannedModuleOf(hidden, { ...PARAMETERS, pools: WITH_MIDPOINT.pools.split(",").at(-1) }));
      if (second === Math.floor(seconds / 2)) fixture.chain.addTwin();
      if (second === seconds - 3) fixture.share({ isFresh: true });
      runSecond(fixture, crowd, second % 12 >= 8 ? NAMES.slice(0, 3) : NAMES);
    }
    return { difference: undefined, reached: fixture.testOracle.reached };
  } catch (error) {
    return { difference: error instanceof Error ? error.message : String(error), reached: fixture.testOracle.reached };
  }
}

/** `names` are the first owners, who act in this second. */
function runSecond(fixture: HiddenFixture, crowd: Crowd, names: readonly string[]): void {
  const { stream, ledger } = fixture;
  const price = fixture.chain.prices[BTC] ?? START_PRICE;
  const move = stream.pick([0, 0.002, 0.03, 0.04, 0.07, 0.25]) * (stream.chance(price > START_PRICE ? 0.7 : 0.3) ? -1 : 1);
  fixture.chain.prices[ETH] = (fixture.chain.prices[ETH] ?? START_PRICE) + stream.pick([-45, -10, -1, 1, 10, 45]);
  fixture.second(Math.round(price * (1 + move)));
  for (const { pool } of query(ledger, "poolsFrom", { from: 1 })?.pools ?? []) {
    const view = fixture.pool(pool);
    const plans = stream.shuffled([...names.entries()]).flatMap(([index, name]): Plan[] => {
      const action = crowd.actionOf(index, view);
      return action === undefined ? [] : [[name, slotsOfAction(action)]];
    });
    fixture.run(plans);
  }
  if (fixture.tables.requests.count === 0) return;
  const falseShares = fixture.dueOf(3, (points) => suite.sharePoints({ secretShare: encodeScalar(5n), points }));
  fixture.run([], { raw: [...(stream.chance(0.5) ? falseShares : []), ...fixture.dueOf(0)] });
  if (stream.chance(0.3)) fixture.share({ isFresh: false });
  fixture.run();
  for (let round = stream.pick([0, 2, 2, 2]); round > 0; round--) fixture.answer(1, 2, 0);
}
