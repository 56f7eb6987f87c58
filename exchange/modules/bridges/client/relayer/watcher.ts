/** BR49, BR73: watches one end for forks, and has its claims paid only while its headers and its packets are known to be the peer's. */

import { orThrow } from "../../../../../client/modules/errors.ts";
import type { BridgeRecord } from "../../api.ts";
import { ignoreClientError, proveEnd, READ, refusal } from "../end.ts";
import { createClaimPayer } from "./claims.ts";
import type { Direction } from "./events.ts";
import { createHeaderCheck } from "./forks.ts";

const WATCH_MS = 500;
/** Headers are checked back to the start of the hold, and at least so far. */
const LOOK_BACK_MS_MIN = 3_600_000;

/** Each call is one round, and returns how long to pause. Throws ClientError. */
export function createWatcher(direction: Direction): (nowMs: number) => Promise<number> {
  const { target, signal } = direction;
  const [checkHeaders, payClaims] = [createHeaderCheck(direction), createClaimPayer(direction)];
  let trueHead: string | undefined;
  return async (nowMs) => {
    const status = orThrow(await target.raw.status({}, { signal }), READ).value;
    const end = status?.bridges.find(({ bridge }) => bridge === target.bridge);
    if (status === undefined || end === undefined || end.state === "frozen" || end.state === "expired") return 4 * WATCH_MS;
    const isKnown = end.openClaims === 0 || end.receivedHead === trueHead;
    const packets = isKnown ? undefined : await comparePackets(direction, end).catch(ignoreClientError);
    if (packets === "true") trueHead = end.receivedHead;
    // A halt does not use up the hold, so a forgery with an open claim can be older than any look back.
    const sinceMs = packets === "forged" ? 0 : Math.max(1, status.timeMs - Math.max(LOOK_BACK_MS_MIN, status.holdMs));
    if (!(await checkHeaders(end, { sinceMs, timeMs: status.timeMs }))) return WATCH_MS;
    if (packets === "forged")
      throw refusal("forkUnproven", "This end has run packets that its peer has not sent. Have the guardian pause the bridge.");
    if (end.receivedHead === trueHead && end.state === "open" && end.openClaims > 0) await payClaims(nowMs, end.nextClaim);
    return WATCH_MS;
  };
}

/** BR31: compares the head of the packets that the end has run with the peer's proven one. Undefined: the peer's node is behind. */
async function comparePackets({ source, signal }: Direction, end: BridgeRecord): Promise<"true" | "forged" | undefined> {
  const { record: peer, outbox, header } = await proveEnd(source, { outbox: end.received, signal });
  // The peer settles only what this end has run under the peer's own head.
  if (peer.settled > end.received) return "true";
  if (peer.sent < end.received) return header.height >= end.height && end.height > 0 ? "forged" : undefined;
  const head = peer.sent === end.received ? peer.sentHead : outbox.get(end.received)?.previous;
  return head === undefined ? undefined : head === end.receivedHead ? "true" : "forged";
}
