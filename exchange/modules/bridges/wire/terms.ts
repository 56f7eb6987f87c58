/** The limits and periods of bridges (exchange/modules/bridges/SPEC.md). Both ends of a bridge must agree on them. */

import { BOUNDARY_AGE_MS_MAX } from "../../../../types/blocks/boundary.ts";

const HOUR_MS = 3_600_000;

export const BRIDGES_MAX = 32;
export const BRIDGE_NAME_BYTES_MAX = 15;
export const BRIDGE_ROUTES_MAX = 256;
/** BR2: the records of one outbox. A packet takes at least one, so no more results than this can be outstanding. */
export const OUTBOX_RECORDS = 4_096;
/** BR35: for so many packets the state says which transaction has sent them. */
export const TICKETS = 2 * OUTBOX_RECORDS;
export const RELAY_PACKETS_MAX = 350;
/** BR4: the results in one entry of `results` or `outcomes`. */
export const PAGE_RESULTS = 92;

/** BR3: how far a header's time may be ahead of the block's, and for how long a validator set is trusted without a newer header. */
export const HEADER_AHEAD_MS_MAX = 10_000;
export const TRUST_MS = BOUNDARY_AGE_MS_MAX;
/** BR70: how far the floor may stay behind the header of a relay, and how old an end's first header may be. */
export const FLOOR_LAG_MS_MAX = 60_000;
export const FIRST_HEADER_AGE_MS_MAX = HOUR_MS;
/** A header and the descendants that link it to a certificate. */
export const LINKED_HEADERS_MAX = 16;
/** BR30: the evidence of an operation is padded to this size, so that its fee pays for a pairing. */
export const EVIDENCE_BYTES_MIN = 6_144;
export const EVIDENCE_BYTES_MAX = 53_000;

/** BR5: the usual and the longest time from sending to the deadline. */
export const VALID_MS_DEFAULT = 600_000;
export const VALID_MS_MAX = 24 * HOUR_MS;

/** How long a transfer above the rate limit is held as a claim (BR7). */
export const HOLD_MS_DEFAULT = HOUR_MS;
export const HELD_CLAIMS_MAX = 65_536;
/** BR33: before revision 1, a bridge with so many claims of either kind sends no more. */
export const OPEN_CLAIMS_MAX = 2 * HELD_CLAIMS_MAX;
export const RAISE_MS = 48 * HOUR_MS;

/** Before revision 5: how long a pause of the bridge lasts, and how often one may begin (BR8). */
export const PAUSE_MS = 24 * HOUR_MS;
export const PAUSE_EVERY_MS = 7 * PAUSE_MS;
/** The end of a pause that only a thaw ends: the last time that a `Date` can hold. */
export const NEVER_MS = 8.64e15;
export const REPLACED_SETS_MAX = 1_024;

/** The most operations that one packet may carry, and their slots (BR9). */
export const CALL_OPERATIONS_MAX = 32;
export const CALL_SLOTS_MAX = 62;
export const CALL_GAS_MAX = 16_384;
/** The sum of the gas limits of the calls that run in one block. */
export const BLOCK_CALL_GAS_MAX = 2 * CALL_GAS_MAX;

/** BR36: a call takes one record of the outbox for so much of its gas limit, unless its slots take more. */
export const RECORD_GAS = 512;

/** BR77: the last records of an outbox are for senders that have none of its newest packets. */
export const RESERVED_RECORDS = 128;
export const NEWEST_PACKETS = 16;

/** The most entries in the response to a query. */
export const LISTED_MAX = 350;

export const isBridgeName = (name: string): boolean => name.length <= BRIDGE_NAME_BYTES_MAX && /^[a-z][a-z0-9-]*$/.test(name);

export const BRIDGE_STATES = ["unproven", "open", "paused", "frozen", "expired"] as const;
export type BridgeState = (typeof BRIDGE_STATES)[number];

interface Standing {
  readonly height: number;
  readonly activeMs: number;
  readonly frozenMs: number;
  readonly pausedMs: number;
}

/** The state of a bridge record at a block time. BR1: it is unproven until its first relay. A pause ends by deadline time (X500). */
export function bridgeStateOf({ height, activeMs, frozenMs, pausedMs }: Standing, timeMs: number, deadlineTimeMs = timeMs): BridgeState {
  if (frozenMs !== 0) return "frozen";
  if (timeMs - activeMs >= TRUST_MS) return "expired";
  if (pausedMs !== 0 && deadlineTimeMs - pausedMs < PAUSE_MS) return "paused";
  return height === 0 ? "unproven" : "open";
}

/** BR34: the time from which the bridge has been stopped, which a thaw must name. 0: it is not stopped. */
export function stoppedMsOf(record: Standing, timeMs: number, deadlineTimeMs = timeMs): number {
  const { frozenMs, pausedMs, activeMs } = record;
  return { frozen: frozenMs, expired: activeMs + TRUST_MS, paused: pausedMs, unproven: 0, open: 0 }[
    bridgeStateOf(record, timeMs, deadlineTimeMs)
  ];
}
