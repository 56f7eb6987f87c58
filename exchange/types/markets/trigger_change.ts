/** X341: a change of a stop or take-profit order, as order links and event streams report it among the fills. */

import type { Height, TimestampMs } from "../../../types/ids.ts";
import { type Infer, t } from "../../../types/schema/index.ts";

/** resized: a fill, or the end of its entry or its position, changed its lots. relinked: it has another entry. moved: its contract has
 *  a new tick, and so a new market. fired: a persistent trigger sent its first order. Any other trigger ends when it fires. */
export const TRIGGER_CHANGES = ["placed", "amended", "resized", "relinked", "moved", "fired", "ended"] as const;
export const TRIGGER_ENDS = ["fired", "cancelled", "positionClosed", "settled", "displaced"] as const;
export type TriggerEnd = (typeof TRIGGER_ENDS)[number];

export const triggerChange = t.object({
  height: t.integer<Height>(1),
  timeMs: t.integer<TimestampMs>(0),
  index: t.u32.describe("among the block's events of triggers"),
  marketIndex: t.u32.describe("it happened before the block's market event with this index"),
  owner: t.account,
  subaccount: t.u16,
  id: t.u32,
  orderId: t.integer(0).describe("the id under which it trades"),
  change: t.enum(...TRIGGER_CHANGES),
  why: t.nullable(t.enum(...TRIGGER_ENDS)).describe("why it has ended"),
  market: t.u32,
  side: t.enum("buy", "sell"),
  kind: t.enum("stop", "takeProfit"),
  isReduceOnly: t.bool,
  triggerPrice: t.u32,
  limit: t.u32,
  size: t.u32.describe("open lots; without meaning if it follows its position"),
  pendingSize: t.u32.describe("the part of them that waits for its entry"),
  rests: t.bool,
  persists: t.bool,
  followsPosition: t.bool,
  entryId: t.nullable(t.integer(0)).describe("the order of which it is an exit"),
  hasFired: t.bool.describe("it persists, and has sent an order"),
});

/** It has the terms after the change, in ticks and lots. An end has the last ones before it. */
export type TriggerChange = { readonly type: "trigger" } & TriggerFields;
export type TriggerFields = Infer<typeof triggerChange>;

/** No block has as many events of triggers. */
const INDEX_LIMIT = 2 ** 24;

/** OL15: a number that sorts the change among the indices of its block's market events. */
export const rankOfTrigger = ({ marketIndex, index }: TriggerFields): number => marketIndex - 1 + (index + 1) / INDEX_LIMIT;
