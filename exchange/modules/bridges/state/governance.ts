/** What the venue and the validators decide: opening a bridge (BR1), pausing it (BR8), and thawing it by a plan (BR34). */

import { ZERO_HASH } from "../../../../types/ids.ts";
import { PACKET_RESULTS } from "../wire/packet.ts";
import * as terms from "../wire/terms.ts";
import { voidClaims } from "./claims.ts";
import { type BridgesContext, clockOf, type End, endOf, entriesOf, type Input, type Outcome, runningEndOf, saveEnd } from "./context.ts";
import { cutResults, hashResults, writeResults } from "./results.ts";

type Checkpoint = Omit<Input<"open">, "bridge">;

const NO_PACKETS = { sent: 0, settled: 0, records: 0, sentHead: ZERO_HASH, received: 0, acknowledged: 0, receivedHead: ZERO_HASH };
const NO_CLAIMS = { nextClaim: 0, openClaims: 0, heldClaims: 0 };

export function open(context: BridgesContext, { bridge, ...checkpoint }: Input<"open">): Outcome {
  const { tables } = context;
  if (!context.venue.isApproved()) return "notApproved";
  if (!terms.isBridgeName(bridge)) return "badName";
  if (tables.bridges.has({ bridge })) return "bridgeExists";
  if (tables.bridges.count >= terms.BRIDGES_MAX) return "noRoom";
  if (!isCheckpoint(context, checkpoint)) return "badCheckpoint";
  const record = { ...trustIn(checkpoint), ...NO_PACKETS, ...NO_CLAIMS, resultsHash: ZERO_HASH, routeCount: 0 };
  const end = { context, bridge, record };
  hashResults(end);
  saveEnd(end);
  tables.clock.put({}, clockOf(context));
  context.emit.opened({ bridge, ...checkpoint });
  context.remote.requestHeader();
  return "ok";
}

/** The guardian pauses at once, since an announcement would come too late. A pause freezes the end: no fixed length is sure to outlast a
 *  peer's lies, or a halt that delays the thaw (BR8). */
export function pause(context: BridgesContext, { bridge }: Input<"pause">): Outcome {
  const { venue, block } = context;
  if (!venue.isApproved() && !venue.isGuardian()) return "notApproved";
  const end = findPausable(context, bridge);
  if (typeof end === "string") return end;
  const isFreeze = context.changes.pausesLastUntilThaw;
  end.record.pausedMs = block.timeMs;
  if (isFreeze) end.record.frozenMs = block.timeMs;
  saveEnd(end);
  context.emit.paused({ bridge, untilMs: isFreeze ? terms.NEVER_MS : block.timeMs + terms.PAUSE_MS });
  return "ok";
}

export function findPausable(context: BridgesContext, bridge: string) {
  const end = runningEndOf(context, bridge);
  if (typeof end === "string" || context.changes.pausesLastUntilThaw) return end;
  return end.record.pausedMs !== 0 && context.block.timeMs - end.record.pausedMs < terms.PAUSE_EVERY_MS ? "pausedRecently" : end;
}

/** Applies the thaw that the plan's parameters name. Throws, which drops the plan, if it does not fit the bridge. */
export function thaw(context: BridgesContext): void {
  const { parameters, tables } = context;
  const { thaw: bridge, received, acknowledged, receivedHead } = parameters;
  const end = endOf(context, bridge);
  const refuse = (why: string): Error => new Error(`bridges cannot thaw "${bridge}": ${why}`);
  if (end === undefined) throw refuse("no bridge has this name");
  const { record } = end;
  const stoppedMs = terms.stoppedMsOf(record, context.block.timeMs, context.markets.deadlineTimeMs());
  if (stoppedMs === 0) throw refuse('it is not stopped; a plan that only changes the fees has "thaw": ""');
  if (stoppedMs !== parameters.stoppedMs) throw refuse(`its stoppedMs is ${stoppedMs}`);
  if (!isCheckpoint(context, parameters)) throw refuse(context.api.errors.badCheckpoint.advice);
  const isNear = received - record.received <= terms.OUTBOX_RECORDS;
  if (!isNear || acknowledged > received || received - acknowledged > terms.OUTBOX_RECORDS)
    throw refuse(`"received" may rise by ${terms.OUTBOX_RECORDS} at most, and "acknowledged" must be at most that far below it`);
  moveReceived(end, received);
  Object.assign(record, trustIn(parameters), { acknowledged, receivedHead });
  if (!hashResults(end)) throw refuse(`the results from packet ${acknowledged} on are no longer kept`);
  for (let old = replacedOf(end); old.length > 0; old = replacedOf(end)) for (const { key } of old) tables.replaced.delete(key);
  const voided = voidClaims(end, parameters);
  saveEnd(end);
  context.emit.thawed({ bridge, ...parameters, voided });
}

const replacedOf = ({ context, bridge }: End) => entriesOf(context.tables.replaced, { bridge, epoch: 0 }, terms.LISTED_MAX);

/** Packets that are passed over have never run here, so their result is a failure. */
function moveReceived(end: End, received: number): void {
  const skipped = received - end.record.received;
  if (skipped < 0) cutResults(end, received);
  else writeResults(end, "results", end.record.received, new Uint8Array(skipped).fill(PACKET_RESULTS.indexOf("skipped")));
  end.record.received = received;
}

function isCheckpoint({ chainId, block }: BridgesContext, { peerChain, checkpointMs }: Checkpoint): boolean {
  const ageMs = block.timeMs - checkpointMs;
  return peerChain !== chainId && ageMs < terms.TRUST_MS && ageMs >= -terms.HEADER_AHEAD_MS_MAX;
}

/** A light client that knows nothing but the checkpoint. */
function trustIn({ peerChain, checkpointEpoch, checkpointSetHash, checkpointMs }: Checkpoint) {
  const noHeader = { height: 0, headerEpoch: 0, headerMs: 0, headerHash: ZERO_HASH as string, isClosing: false };
  const newest = { epoch: checkpointEpoch, setHash: checkpointSetHash, activeMs: checkpointMs };
  return { peerChain, checkpointEpoch, checkpointSetHash, checkpointMs, ...newest, ...noHeader, frozenMs: 0, pausedMs: 0 };
}
