/** The operation `relay` (BR4): checks what it shows of the peer's state, settles our packets, and then runs the peer's. */

import { verifyTableProof } from "../../../../crypto/table_proof.ts";
import type { StateRoot } from "../../../../types/ids.ts";
import { FEE_ACCOUNT } from "../../../../types/transactions/transaction.ts";
import type { BridgeRecord } from "../api.ts";
import { bridges } from "../api.ts";
import { areResultsOf, type ProvenRecord, provenHeadsOf } from "../crypto/relay_proofs.ts";
import type { RelayProofs } from "../wire/evidence.ts";
import { decodePacket, PACKET_RESULTS, type Packet, type PacketResult } from "../wire/packet.ts";
import { lacks } from "../wire/relay_plan.ts";
import { BLOCK_CALL_GAS_MAX, OUTBOX_RECORDS } from "../wire/terms.ts";
import { type BridgeError, type BridgesContext, clockOf, type End, type Input, type Outcome, runningEndOf, saveEnd } from "./context.ts";
import { floorOf, isTooOldToBeFirst, moveFloor } from "./floor.ts";
import { receive, runningGasOf, wellFormed } from "./inbox.ts";
import { accept, evidenceOf, findHeaderError, freezeOnConflict, headerOf, isRetired, noteHighest } from "./light_client.ts";
import { sentHeadAt, settle } from "./outbox.ts";
import { hashResults, writeResults } from "./results.ts";

/** A packet that has not run yet, with the head of the peer's packets up to it. `packet` is undefined if it is malformed. */
interface Fresh {
  readonly packet: Packet | undefined;
  readonly head: string;
}

/** What a relay brings that is new to this end. */
interface Update {
  readonly results: Uint8Array;
  readonly packets: readonly Fresh[];
  readonly acknowledged: number;
  /** The peer's record under the relay's header. */
  readonly peer: BridgeRecord;
}

/** BR38: what a relay charges for its evidence, and for each result and packet, beside what the kernel counts. */
const [EVIDENCE_WORK, RESULT_WORK, PACKET_WORK] = [8_192, 40, 40];
/** BR38: the most that a packet takes with that, and what the last result and the end of a relay need. */
const [PACKET_WORK_MAX, CLOSING_WORK] = [96, 1_536];

export function relay(context: BridgesContext, { bridge, evidence }: Input<"relay">): Outcome {
  const end = runningEndOf(context, bridge);
  if (typeof end === "string") return end;
  const { finalities: [finality, second] = [], proofs } = evidenceOf(end, evidence) ?? {};
  if (finality === undefined || second !== undefined || proofs === undefined) return "badEvidence";
  const header = headerOf(finality);
  const error = findHeaderError(end, finality) ?? (isRetired(end, header) ? "wrongSet" : undefined);
  if (error !== undefined) return error;
  const floor = context.changes.recentBridgeHeaders ? floorOf(end) : undefined;
  if (floor !== undefined && isTooOldToBeFirst(end, header)) return "badHeader";
  context.work.charge(EVIDENCE_WORK);
  const update = updateOf(end, header.executedRoot, proofs);
  if (typeof update === "string") return update;
  if (!context.isVerified()) return "badCertificate";
  // BR70. A relayer that has only lost a race brings nothing, and gets no error.
  if (floor !== undefined && header.height < floor.height)
    return freezeOnConflict(end, finality) || update.packets.length + update.results.length === 0 ? "ok" : "badHeader";
  if (!accept(end, finality)) return "ok";
  noteHighest(end, header);
  const paid = context.changes.pricedWork ? undefined : payForGas(context, update.packets);
  const isSettled = settleResults(end, update.results);
  // BR4: no packet runs before all results are applied.
  const room = isSettled ? Math.max(0, Math.floor((context.work.left - CLOSING_WORK) / PACKET_WORK_MAX)) : 0;
  const packets = paid ?? payForGas(context, update.packets.slice(0, room));
  end.record.acknowledged = update.acknowledged;
  runPackets(end, packets);
  hashResults(end);
  saveEnd(end);
  if (floor !== undefined) moveFloor(end, floor, { header, isComplete: !lacks(end.record, update.peer) });
  if (packets.length + update.results.length > 0) context.remote.requestHeader();
  return "ok";
}

/** BR38: applies as many results as the relay has work for. Returns whether those were all. */
function settleResults(end: End, results: Uint8Array): boolean {
  const [{ work, changes }, first] = [end.context, end.record.settled];
  for (const code of results) {
    if (changes.pricedWork && work.left < CLOSING_WORK) break;
    work.charge(RESULT_WORK);
    settle(end, PACKET_RESULTS[code] as PacketResult);
  }
  const count = end.record.settled - first;
  writeResults(end, "outcomes", first, results.subarray(0, count));
  return count === results.length;
}

/** Checks the proofs against a root that is not trusted yet, and changes nothing. */
function updateOf(end: End, root: StateRoot, proofs: RelayProofs): Update | BridgeError {
  const { context, bridge, record } = end;
  const entry = verifyTableProof({ root, api: bridges, table: bridges.tables.bridges, key: { bridge }, proof: proofs.record });
  const peer = entry.ok ? (entry.value as BridgeRecord | undefined) : undefined;
  if (peer === undefined) return "badProof";
  if (peer.peerChain !== context.chainId) return "otherPeer";
  const results = newResultsOf(end, peer, proofs.results);
  if (typeof results === "string") return results;
  const acknowledged = Math.max(record.acknowledged, Math.min(peer.settled, record.received));
  const packets = proofs.packets.length === 0 ? [] : newPacketsOf(end, { bridge, root, peer }, proofs);
  if (typeof packets === "string") return packets;
  // The outbox of an honest peer holds no more, so the ring keeps every result that it lacks.
  return record.received + packets.length > acknowledged + OUTBOX_RECORDS ? "badProof" : { results, packets, acknowledged, peer };
}

function newResultsOf(end: End, peer: BridgeRecord, shown: Uint8Array): Uint8Array | BridgeError {
  const { sent, settled } = end.record;
  if (!areResultsOf(peer, shown)) return "badProof";
  if (peer.received <= settled) return shown.subarray(0, 0);
  // BR31: they must be the results of these very packets.
  if (peer.received > sent || peer.acknowledged > settled || peer.receivedHead !== sentHeadAt(end, peer.received)) return "badResults";
  const results = shown.subarray(settled - peer.acknowledged);
  return results.every((code) => code < PACKET_RESULTS.length) ? results : "badResults";
}

/** BR31: the packets must hash to a proven head, and continue those that have run. */
function newPacketsOf({ record }: End, proven: ProvenRecord, proofs: RelayProofs): readonly Fresh[] | BridgeError {
  const { first, packets } = proofs;
  if (first > record.received) return "packetGap";
  const heads = provenHeadsOf(proven, proofs);
  if (heads === undefined) return "badProof";
  const skipped = record.received - first;
  if (skipped >= packets.length) return [];
  if (heads[skipped] !== record.receivedHead) return "badProof";
  return packets
    .slice(skipped)
    .map((bytes, index) => ({ packet: wellFormed(decodePacket(bytes)), head: heads[skipped + index + 1] as string }));
}

/** BR9: returns the packets whose calls still fit into this block. The relayer pays for their gas before any of them runs. */
function payForGas(context: BridgesContext, packets: readonly Fresh[]): readonly Fresh[] {
  const { remote, bank, changes } = context;
  const clock = clockOf(context);
  let [count, callGas, used] = [0, clock.callGas, 0];
  // GW15: the relay would otherwise fail as a whole, and still pay.
  const callGasMax = Math.min(BLOCK_CALL_GAS_MAX, callGas + remote.gasLeft());
  for (const { packet } of packets) {
    const gas = changes.pricedBridgeQueues ? runningGasOf(context, packet) : (packet?.gas ?? 0);
    if (callGas + gas > callGasMax) break;
    count++;
    callGas += gas;
    used += packet?.kind === "call" ? Math.min(gas, remote.gasOf(packet.operations)) : gas;
  }
  if (callGas > clock.callGas) {
    const amount = BigInt(used) * remote.gasPrice();
    bank.take({ amount });
    bank.pay({ to: FEE_ACCOUNT, amount });
    remote.countGas(used);
    context.tables.clock.put({}, { ...clock, callGas });
  }
  return packets.slice(0, count);
}

function runPackets(end: End, packets: readonly Fresh[]): void {
  const first = end.record.received;
  const codes = new Uint8Array(packets.length);
  for (const [index, { packet, head }] of packets.entries()) {
    end.context.work.charge(PACKET_WORK);
    codes[index] = PACKET_RESULTS.indexOf(receive(end, first + index, packet));
    end.record.received++;
    end.record.receivedHead = head;
  }
  writeResults(end, "results", first, codes);
}
