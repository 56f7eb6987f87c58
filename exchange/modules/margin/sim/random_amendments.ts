/** Random operations of version 3 for the comparison with the model: amendments of triggers (X340), and cancels by id (X342). */

import type { Stream } from "../../../../chaos/trace/streams.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import type { Sending } from "./chain.ts";
import { op } from "./fixture.ts";
import type { Store } from "./model/store.ts";
import { AGENT } from "./random_operations.ts";

/** Exits that wait and triggers that have fired are rare, and so are drawn more often. */
export function randomAmendments(stream: Stream, { accounts }: Store): readonly Sending[] {
  return accounts.flatMap(({ id: { owner, subaccount }, triggers }) =>
    triggers.flatMap((trigger) => {
      if (!stream.chance(trigger.pendingSize + trigger.firedSecond > 0 ? 0.25 : 0.04)) return [];
      const { id, market, size } = trigger;
      const sender = stream.chance(0.05) ? AGENT : owner;
      if (stream.chance(0.1)) {
        const range = { fromId: stream.pick([0, id, id + 1]), toId: id + stream.pick([0, 0, 64]) };
        return { sender, operations: op("cancelTriggers", { subaccount, market: stream.pick([market, ALL_MARKETS]), ...range }) };
      }
      const near = (price: number): number => Math.round(price * stream.pick([1, 1, 1, 0.995, 1.005]));
      const flipped = (isOn: boolean): boolean => isOn !== stream.chance(0.08);
      const operations = op("amendTrigger", {
        subaccount,
        market,
        id,
        openSize: stream.pick([0, size, size, size, size + 1]),
        size: stream.pick([0, size - trigger.pendingSize, Math.ceil(size / 2), Math.min(2 * size, 2 ** 31)]),
        coveredMin: stream.pick([0, 0, 0, Math.ceil(size / 2)]),
        triggerPrice: near(trigger.triggerPrice),
        limit: near(trigger.limit),
        rests: flipped(trigger.rests),
        persists: flipped(trigger.persists),
        followsPosition: flipped(trigger.followsPosition),
      });
      return { sender, operations };
    }),
  );
}
