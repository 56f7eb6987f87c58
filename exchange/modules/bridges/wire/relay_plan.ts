/** BR10, BR45: what a relayer sends next in one direction of a bridge. It follows from the two ends alone, so a relayer keeps no state. */

import type { BlockHeader } from "../../../../types/blocks/block.ts";
import type { BridgeRecord } from "../api.ts";
import type { RelayProofs } from "./evidence.ts";
import { decodePacket } from "./packet.ts";
import { BLOCK_CALL_GAS_MAX, bridgeStateOf, RELAY_PACKETS_MAX } from "./terms.ts";

/** An idle end gets a header this often, which leaves half an hour for outages within the hour of BR10. */
export const REFRESH_MS = 1_800_000;

/** BR36: the declared gas of lending's `post`, which a pledge takes from its block. */
const PLEDGE_GAS = 128;
/** BR38: the packets that a relay still has work for after 350 results of calls. */
const PACKETS_AFTER_RESULTS = 128;

/** advance: the proof of the end of the target's `epoch`. relay: `header`, with the packets from the target's `received` on. */
export type RelayStep = "advance" | "relay" | "wait";

export interface RelayEnds {
  /** The end that is proven, in the state that `header` names. */
  readonly source: Pick<BridgeRecord, "sent" | "received">;
  readonly header: Pick<BlockHeader, "epoch" | "height" | "timeMs">;
  /** The end that gets the operation, and the time of its chain. */
  readonly target: BridgeRecord;
  readonly timeMs: number;
}

export function planRelay({ source, header, target, timeMs }: RelayEnds): RelayStep {
  if (!takesRelays(target, timeMs)) return "wait";
  if (header.epoch > target.epoch) return "advance";
  if (header.epoch < target.epoch || header.timeMs < target.checkpointMs) return "wait";
  return lacks(target, source) || (needsHeader(target, timeMs) && header.height > target.height) ? "relay" : "wait";
}

/** BR38, BR50: the counters that the target reaches by this relay at any revision, unless its block is crowded. It may get further. */
export function leastProgressOf(
  target: Pick<BridgeRecord, "received" | "settled">,
  source: RelayEnds["source"],
  { first, packets }: Pick<RelayProofs, "first" | "packets">,
): Pick<BridgeRecord, "received" | "settled"> {
  const settled = Math.min(source.received, target.settled + RELAY_PACKETS_MAX);
  let [{ received }, gas] = [target, 0];
  const count = settled < source.received ? 0 : settled > target.settled ? PACKETS_AFTER_RESULTS : RELAY_PACKETS_MAX;
  for (const bytes of packets.slice(Math.max(0, received - first)).slice(0, count)) {
    const packet = decodePacket(bytes);
    gas += packet?.kind === "pledge" ? PLEDGE_GAS : (packet?.gas ?? 0);
    if (gas > BLOCK_CALL_GAS_MAX) break;
    received++;
  }
  return { received, settled };
}

export const takesRelays = (target: BridgeRecord, timeMs: number): boolean => ["unproven", "open"].includes(bridgeStateOf(target, timeMs));

/** Whether the source has packets or results that the target has not got. */
export const lacks = (target: Pick<BridgeRecord, "received" | "settled">, source: RelayEnds["source"]): boolean =>
  source.sent > target.received || source.received > target.settled;

export const needsHeader = ({ height, headerMs }: BridgeRecord, timeMs: number): boolean => height === 0 || timeMs - headerMs >= REFRESH_MS;
