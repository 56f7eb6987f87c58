/** HO13: a seeded run of one ledger against the model. Prices drift and jump, holders are late or send false shares, the key is reshared
 *  and replaced, and a second ledger joins from a snapshot. Even seeds have revision 1. */

import { encodeScalar } from "../../../crypto/hidden/scalars.ts";
import { BTC, type Plan, START_PRICE } from "../../margin/sim/world.ts";
import { Crowd, slotsOfAction } from "./actions.ts";
import { query } from "./views.ts";
import { HiddenWorld, NAMES, personOf, suite } from "./world.ts";

export interface Comparison {
  readonly difference: string | undefined;
  readonly reached: ReadonlyMap<string, number>;
}

export function compareHidden({ seed, seconds }: { readonly seed: number; readonly seconds: number }): Comparison {
  const world = new HiddenWorld({ seed, revision: seed % 2 === 0 ? 1 : 0 });
  const crowd = new Crowd(world.tools, world.stream, NAMES.map(personOf));
  try {
    for (let second = 0; second < seconds; second++) {
      if (second === Math.floor(seconds / 2)) world.chain.addTwin();
      if (second === seconds - 3) world.share({ isFresh: true });
      runSecond(world, crowd, second % 12 >= 8 ? NAMES.slice(0, 3) : NAMES);
    }
    return { difference: undefined, reached: world.follower.reached };
  } catch (error) {
    return { difference: error instanceof Error ? error.message : String(error), reached: world.follower.reached };
  }
}

/** `names` are the first owners, who act in this second. */
function runSecond(world: HiddenWorld, crowd: Crowd, names: readonly string[]): void {
  const { stream, ledger } = world;
  const price = world.chain.prices[BTC] ?? START_PRICE;
  const move = stream.pick([0, 0.002, 0.03, 0.04, 0.07, 0.25]) * (stream.chance(price > START_PRICE ? 0.7 : 0.3) ? -1 : 1);
  world.second(Math.round(price * (1 + move)));
  for (const { pool } of query(ledger, "poolsFrom", { from: 1 })?.pools ?? []) {
    const view = world.pool(pool);
    const plans = stream.shuffled([...names.entries()]).flatMap(([index, name]): Plan[] => {
      const action = crowd.actionOf(index, view);
      return action === undefined ? [] : [[name, slotsOfAction(action)]];
    });
    world.run(plans);
  }
  if (world.tables.requests.count === 0) return;
  const falseShares = world.dueOf(3, (points) => suite.sharePoints({ secretShare: encodeScalar(5n), points }));
  world.run([], { raw: [...(stream.chance(0.5) ? falseShares : []), ...world.dueOf(0)] });
  if (stream.chance(0.3)) world.share({ isFresh: false });
  world.run();
  for (let round = stream.pick([0, 2, 2, 2]); round > 0; round--) world.answer(1, 2, 0);
}
