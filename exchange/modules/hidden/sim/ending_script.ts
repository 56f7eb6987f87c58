/** HO45, HO46: the clients of the scenario `hidden_scripted_endings`. In each of two margin pools one pair trades in bands of 10 %, and one in
 *  bands of 20 %. Once the price has passed both, the venue retires the second pool twice, and settles the first pool's perpetual at the
 *  price from before. Around that settlement it also retires the first pool. */

import { type Script, type ScriptContext, send, waitFor } from "../../../../chaos/combined/script.ts";
import { rowsOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { createStream } from "../../../../chaos/trace/streams.ts";
import type { Actor } from "../../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { margin } from "../../margin/api.ts";
import { FIRST_MARK } from "../../margin/sim/workload.ts";
import { venue } from "../../venue/api.ts";
import { guardianOf, peopleOf } from "../../venue/sim/people.ts";
import { startScript } from "../../venue/sim/scripted_run.ts";
import { hidden } from "../api.ts";
import { type Action, slotsOfAction } from "./actions.ts";
import { Owner } from "./owner.ts";
import { proveToken } from "./tokens.ts";
import { type PoolView, query, tablesOf } from "./views.ts";

const POOLS = [1, 2] as const;

export const startEndings = (context: WorkloadContext, owners: readonly Actor[]): ModuleWorkload =>
  startScript(context, function* (own) {
    yield* trade(own, owners);
    yield* end(own);
  });

function* trade({ ledger, scenario, workload }: ScriptContext, owners: readonly Actor[]): Script {
  const stream = createStream(scenario.seed, "hidden endings");
  const tools = { chainId: workload.chainId, random: (length: number) => stream.bytes(length), rangeProver: proveToken };
  const ownerOf = (index: number, pool: number) =>
    new Owner(tools, owners[index] as Actor, query(ledger(), "poolOf", { pool }) as PoolView);
  /** Each attempt is made from the pool as it is then. */
  function* act(index: number, actionOf: () => Action): Script {
    yield (now) => send(owners[index] as Actor, slotsOfAction(actionOf()))(now);
  }
  for (const pool of POOLS) {
    const { lotValue } = yield* waitFor((each) => [query(each, "poolOf", { pool })].find((view) => view?.hasIndex));
    for (const index of [0, 1, 2, 3]) yield* act(index, () => ["deposit", ownerOf(index, pool).deposit("cash", 10 * lotValue)]);
    yield* act(1, () => ["deal", ownerOf(1, pool).deal(ownerOf(0, pool), { lots: 1, rate: 10 })]);
    yield* act(3, () => ["deal", ownerOf(3, pool).deal(ownerOf(2, pool), { lots: 10, rate: 20 })]);
  }
}

function* end(context: ScriptContext): Script {
  const [first, second] = peopleOf(context) as [Actor, Actor];
  const market = yield* waitFor((ledger) => tablesOf(ledger)?.live.get({ pool: POOLS[0] })?.market);
  yield* waitFor((ledger) => POOLS.every((pool) => isPastBands(query(ledger, "poolOf", { pool }) as PoolView)));
  yield send(guardianOf(context), slotsOf(venue, "halt", { market }));
  const early = announcementOf(hidden, "retirePool", { pool: POOLS[0] });
  const retirement = announcementOf(hidden, "retirePool", { pool: POOLS[1] });
  const settlement = announcementOf(margin, "settleAt", { market, price: FIRST_MARK, priceDecimals: 0 });
  const { haltedPoolsAwaitSettlement } = yield* waitFor((ledger) => ledger.query("changesAt", ledger.height));
  // All are due in one block, so the second retirement meets the wind-up of the first.
  const all = [retirement, retirement, ...(haltedPoolsAwaitSettlement ? [early, settlement, early] : [settlement])];
  yield send(first, ...all.map((announced) => slotsOf(venue, "announce", announced)));
  yield send(second, ...all.map((_, index) => slotsOf(venue, "approve", { announcement: index + 1 })));
  yield* waitFor((ledger) => rowsOf(ledger, hidden, "live").length === 0);
}

/** v is held 10 % above its start, so the price is then 21 % above it. */
const isPastBands = ({ value, lotValue }: PoolView): boolean => lotValue > 1.1 * value;
