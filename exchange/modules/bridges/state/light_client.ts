/** The light client of the peer: which headers count (BR3), changes of its validator set, and forks (BR8). */

import { validatorSetContext } from "../../../../crypto/hashes.ts";
import { type BlockHeader, blockHeaderCodec, isClosing } from "../../../../types/blocks/block_header.ts";
import { certificateCodec } from "../../../../types/votes/vote.ts";
import { type FinalHeader, finalHeaderOf, isFork, isLinked } from "../crypto/finality.ts";
import { type Evidence, evidenceCodec, type Finality, forkEvidenceCodec } from "../wire/evidence.ts";
import { HEADER_AHEAD_MS_MAX, REPLACED_SETS_MAX } from "../wire/terms.ts";
import {
  type BridgeError,
  type BridgesContext,
  clockOf,
  type End,
  endOf,
  entriesOf,
  type Input,
  type Outcome,
  runningEndOf,
  saveEnd,
} from "./context.ts";

/** Each `advance` drops so many sets whose hold has passed. */
const DROPPED_SETS_MAX = 8;

export const headerOf = ({ headers }: Finality): BlockHeader => headers[0] as BlockHeader;

/** BR30: undefined if it is malformed, too short, or of another chain than the peer. */
export function evidenceOf({ record }: End, bytes: Uint8Array, codec = evidenceCodec): Evidence | undefined {
  const decoded = codec.decode(bytes);
  return decoded.ok && decoded.value.chainId === record.peerChain ? decoded.value : undefined;
}

/** BR3: why the first header does not count, if its certificate holds. */
export function findHeaderError({ context, record }: End, finality: Finality): BridgeError | undefined {
  const header = headerOf(finality);
  if (finality.set.epoch !== record.epoch || validatorSetContext(finality.set).hash !== record.setHash) return "wrongSet";
  if (!isLinked(finality) || header.timeMs < record.checkpointMs) return "badHeader";
  return header.timeMs - context.block.timeMs > HEADER_AHEAD_MS_MAX ? "headerAhead" : undefined;
}

/** Notes a header whose certificate holds. Returns false if it proves a fork, which freezes the bridge. */
export function accept(end: End, finality: Finality): boolean {
  const { context, bridge, record } = end;
  if (freezeOnConflict(end, finality)) return false;
  const header = finalHeaderOf(headerOf(finality));
  record.activeMs = Math.max(record.activeMs, Math.min(header.timeMs, context.block.timeMs));
  const encoded = { header: blockHeaderCodec.encode(headerOf(finality)), certificate: certificateCodec.encode(finality.certificate) };
  context.emit.accepted({ bridge, height: header.height, headerHash: header.hash, ...encoded });
  return true;
}

/** BR8: returns whether a header whose certificate holds conflicts with an accepted one, which freezes the bridge. */
export function freezeOnConflict(end: End, finality: Finality): boolean {
  const header = finalHeaderOf(headerOf(finality));
  const other = findConflict(end, header);
  if (other !== undefined) freeze(end, header, other);
  return other !== undefined;
}

/** Whether a relay has shown the closing block of the newest set, and this is another header. That set is then known to have retired. */
export function isRetired({ record }: End, header: BlockHeader): boolean {
  return record.isClosing && record.headerEpoch === record.epoch && header.height < record.height;
}

export function noteHighest({ record }: End, header: BlockHeader): void {
  if (header.height <= record.height) return;
  const { height, epoch: headerEpoch, timeMs: headerMs, hash: headerHash, isClosing } = finalHeaderOf(header);
  Object.assign(record, { height, headerEpoch, headerMs, headerHash, isClosing });
}

/** BR3: installs the set that the newest set's closing block names. */
export function advance(context: BridgesContext, { bridge, evidence }: Input<"advance">): Outcome {
  const end = runningEndOf(context, bridge);
  if (typeof end === "string") return end;
  const { finalities: [finality, second] = [], proofs } = evidenceOf(end, evidence) ?? {};
  if (finality === undefined || second !== undefined || proofs !== undefined) return "badEvidence";
  const closing = headerOf(finality);
  const error = findHeaderError(end, finality);
  if (error !== undefined) return error;
  if (closing.end === undefined || !isClosing(closing) || closing.epoch === Number.MAX_SAFE_INTEGER) return "badHeader";
  const { record } = end;
  const { disputeMs } = clockOf(context);
  const oldest = entriesOf(context.tables.replaced, { bridge, epoch: 0 }, DROPPED_SETS_MAX);
  // The last replaced set stays, since the next set's headers must follow its closing block.
  for (const { key, value } of oldest) if (value.untilMs <= disputeMs && key.epoch < record.epoch - 1) context.tables.replaced.delete(key);
  const epoch = record.epoch - REPLACED_SETS_MAX;
  if (epoch >= 0 && context.tables.replaced.has({ bridge, epoch })) return "tooManySets";
  if (!context.isVerified()) return "badCertificate";
  if (!accept(end, finality)) return "ok";
  const { height, timeMs: headerMs, hash: headerHash } = finalHeaderOf(closing);
  const untilMs = disputeMs + context.parameters.holdMs;
  context.tables.replaced.put({ bridge, epoch: record.epoch }, { setHash: record.setHash, height, headerMs, headerHash, untilMs });
  record.epoch++;
  record.setHash = closing.end.nextSetHash;
  saveEnd(end);
  context.emit.advanced({ bridge, epoch: record.epoch, setHash: record.setHash });
  return "ok";
}

/** BR8. A paused or expired bridge takes the proof too, and a frozen one stays as it is. */
export function proveFork(context: BridgesContext, input: Input<"fork">): Outcome {
  const found = findFork(context, input);
  if (typeof found === "string") return found;
  if (!context.isVerified()) return "badCertificate";
  freeze(found.end, found.header, found.other);
  return "ok";
}

/** The two headers that conflict, if their certificates hold. It only reads. */
export function findFork(context: BridgesContext, { bridge, evidence }: Input<"fork">) {
  const end = endOf(context, bridge);
  if (end === undefined) return "bridgeNotFound";
  // Fast certificates count as evidence of a fork, and nowhere else (BR71).
  const { finalities, proofs } = evidenceOf(end, evidence, context.changes.recentBridgeHeaders ? forkEvidenceCodec : evidenceCodec) ?? {};
  if (finalities === undefined || proofs !== undefined) return "badEvidence";
  if (!finalities.every((finality) => countsInForks(end, finality))) return "wrongSet";
  if (finalities.some((finality) => !isLinked(finality) || headerOf(finality).timeMs < end.record.checkpointMs)) return "badHeader";
  const [header, second] = finalities.map((finality) => finalHeaderOf(headerOf(finality))) as [FinalHeader, FinalHeader?];
  const other = second === undefined ? findConflict(end, header) : isFork(header, second) ? second : undefined;
  return other === undefined ? "noFork" : { end, header, other };
}

function countsInForks({ context, bridge, record }: End, { set }: Finality): boolean {
  const { hash } = validatorSetContext(set);
  if (set.epoch === record.epoch) return hash === record.setHash;
  const replaced = context.tables.replaced.get({ bridge, epoch: set.epoch });
  return replaced?.setHash === hash && clockOf(context).disputeMs < replaced.untilMs;
}

/** An accepted header that cannot be on one chain with this one: the highest, or the closing block of its epoch or of the one before. */
function findConflict({ context, bridge, record }: End, header: FinalHeader): FinalHeader | undefined {
  const known: FinalHeader[] = [];
  const { height, headerEpoch, headerMs, headerHash } = record;
  if (height > 0) known.push({ epoch: headerEpoch, height, timeMs: headerMs, hash: headerHash, isClosing: record.isClosing });
  for (const epoch of [header.epoch, header.epoch - 1]) {
    const closing = epoch < 0 ? undefined : context.tables.replaced.get({ bridge, epoch });
    if (closing !== undefined)
      known.push({ epoch, height: closing.height, timeMs: closing.headerMs, hash: closing.headerHash, isClosing: true });
  }
  return known.find((other) => isFork(header, other));
}

function freeze(end: End, header: FinalHeader, other: FinalHeader): void {
  const { context, bridge, record } = end;
  record.frozenMs ||= context.block.timeMs;
  saveEnd(end);
  context.emit.frozen({ bridge, height: header.height, headerHash: header.hash, otherHeight: other.height, otherHash: other.hash });
}
