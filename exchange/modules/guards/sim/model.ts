/** The model as a module that a ledger can run in place of the real one, on the real markets and margin. It is for chains with fewer than
 *  1,000 subaccounts. */

import { decoded, implement } from "../../../../ledger/modules/interface.ts";
import type { FillListener, Framed } from "../../markets/state/service.ts";
import { guards } from "../api.ts";
import { forgetCycles } from "./model_cycles.ts";
import { ModelFills } from "./model_fills.ts";
import * as rules from "./model_operations.ts";
import { countMarkouts, isAboveLimit, withRow } from "./model_tallies.ts";

const UNBOUNDED = 2 ** 30;
const unanswered = (): undefined => undefined;

export const model = implement(guards, (context: rules.Context) => {
  const { tables, markets, block, emit } = context;
  const fills = new ModelFills(context);
  const talliesOf = (slot: number) => tables.tallies.list(rules.ALL).entries.flatMap(({ key }) => (key.slot === slot ? [key] : []));

  function resume(input: rules.Input<"resume">): rules.Result {
    const slot = rules.controlled(context, input);
    if (typeof slot === "string") return slot;
    if (markets.pausedTillMsOf(slot) <= markets.deadlineTimeMs()) return "notPaused";
    if (tables.ending.delete({ slot }) && markets.openOrderCount(slot) !== 0) return "stillEnding";
    markets.guarding.setPause(slot, 0);
    for (const key of talliesOf(slot))
      withRow(context, key, (row) => Object.assign(row, { lost: 0n, gained: 0n, gross: 0n, trips: 0n, own: 0n }));
    forgetCycles(context, slot);
    rules.endTriggers(context, slot);
    markets.guarding.interruptExposure(slot, block.timeMs);
    emit.resumed(input);
    return "ok";
  }

  let framed: Framed;
  const fillListener: FillListener = {
    beginStep(given) {
      framed = given;
      fills.beginStep();
    },
    beforeFill: (fill) => framed(() => fills.beforeFill(fill)),
    beforeAuction: (order, isSell) => framed(() => fills.beforeAuction(order, isSell)),
    endStep: () => fills.endStep(),
    beforeOutflow(slot, asset, grains, isForced) {
      if (!isForced) markets.guarding.interruptExposure(slot, block.timeMs);
      return rules.changeLeft(context, rules.idOf(context, slot).owner, asset, (left) =>
        isForced && left < grains ? 0n : left - BigInt(grains),
      );
    },
    isAboveLimit: (slot, asset) => isAboveLimit(context, { slot, asset }),
    afterClose(slot) {
      for (const table of [tables.limits, tables.ending]) table.delete({ slot });
      for (const key of talliesOf(slot)) tables.tallies.delete(key);
      for (const { key } of tables.trips.list(rules.ALL).entries) if (key.slot === slot) tables.trips.delete(key);
      for (const { key } of tables.markouts.list(rules.ALL).entries) if (key.slot === slot) tables.markouts.delete(key);
      forgetCycles(context, slot);
    },
  };
  return {
    operations: {
      setLimits: decoded(context, "setLimits", (input) => rules.setLimits(context, input)),
      pause: decoded(context, "pause", (input) => rules.pause(context, input)),
      resume: decoded(context, "resume", resume),
      protect: decoded(context, "protect", (input) => rules.protect(context, input)),
      strikeChange: decoded(context, "strikeChange", (input) => rules.strikeChange(context, input)),
      lift: decoded(context, "lift", (input) => rules.lift(context, input)),
      rescue: decoded(context, "rescue", (input) => rules.rescue(context, input)),
    },
    queries: { status: unanswered, protection: unanswered, monitored: unanswered, overview: unanswered },
    callbacks: { fillListener, pins: { accountPin: () => rules.accountPin(context) } },
    beginBlock() {
      countMarkouts(context);
      rules.beginBlock(context);
    },
    work: { operation: UNBOUNDED, beginBlock: UNBOUNDED },
  };
});
