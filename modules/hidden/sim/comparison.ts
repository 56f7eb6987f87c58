/** HO13: a seeded run of one ledger against the model. Prices drift and jump, holders are late or send false shares, the key is reshared
 *  and replaced, and a second ledger joins from a snapshot. Even seeds have revision 1. Of three seeds, the second has a midpoint pool too, and the third
 *  gets one with an upgrade from version 1. The first leaves more of the bucket to the other pools. */

import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { BTC, ETH, type Plan, START_PRICE } from "../../margin/sim/world.ts";
import { hidden } from "../api.ts";
import { encodeScalar } from "../crypto/scalars.ts";
import { Crowd, slotsOfAction } from "./actions.ts";
import { query } from "./views.ts";
import { HiddenWorld, NAMES, PARAMETERS, personOf, suite, WITH_MIDPOINT } from "./world.ts";

export interface Comparison {
  readonly difference: string | undefined;
  readonly reached: ReadonlyMap<string, number>;
}

export function compareHidden({ seed, seconds }: { readonly seed: number; readonly seconds: number }): Comparison {
  const isUpgraded = seed % 3 === 0;
  const start = isUpgraded
    ? ({ version: 1, parameters: PARAMETERS } as const)
    : { parameters: seed % 3 === 1 ? PARAMETERS : WITH_MIDPOINT };
  const world = new HiddenWorld({ seed, revision: seed % 2 === 0 ? 1 : 0, ...start });
  const crowd = new Crowd(world.tools, world.stream, NAMES.map(personOf));
  try {
    for (let second = 0; second < seconds; second++) {
      if (isUpgraded && second === Math.floor(seconds / 3))
        world.upgrade(plannedModuleOf(hidden, { ...PARAMETERS, pools: WITH_MIDPOINT.pools.split(",").at(-1) }));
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
  world.chain.prices[ETH] = (world.chain.prices[ETH] ?? START_PRICE) + stream.pick([-45, -10, -1, 1, 10, 45]);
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
