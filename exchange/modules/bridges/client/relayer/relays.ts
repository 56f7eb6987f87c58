/** BR10, BR45: carries packets, results and validator sets in one direction. It waits at the source's node for updates, and has one relay
 *  under way at a time, so the packets that are sent meanwhile form the next batch. */

import "./codecs.ts";

import { fail, withAdvice } from "../../../../../client/modules/failures.ts";
import { hashHeader } from "../../../../../crypto/hashes.ts";
import { type BlockHeader, blockHeaderCodec } from "../../../../../types/blocks/block.ts";
import type { BoundaryProof } from "../../../../../types/blocks/boundary.ts";
import type { ValidatorSet } from "../../../../../types/votes/validator_set.ts";
import { type Certificate, certificateCodec } from "../../../../../types/votes/vote.ts";
import type { BridgeRecord } from "../../api.ts";
import { areResultsOf, proofsBytesMaxOf, provenHeadsOf } from "../../crypto/relay_proofs.ts";
import { evidenceBytesOf, evidenceCodec, type Finality, type RelayProofs } from "../../wire/evidence.ts";
import { lacks, leastProgressOf, needsHeader, planRelay, type RelayEnds, type RelayStep, takesRelays } from "../../wire/relay_plan.ts";
import { relayRoute } from "../../wire/routes.ts";
import { type BridgeState, bridgeStateOf, EVIDENCE_BYTES_MAX } from "../../wire/terms.ts";
import { boundaryOf, failureOf, readRecord, recordOf, refusal, validatorsAt, WAIT_MS } from "../end.ts";
import { type Direction, RELAYING, repeat } from "./events.ts";
import { congestionPauseMsOf, keepForkFees } from "./fee_reserve.ts";
import { createTargetReader, type TargetReader } from "./target.ts";

export interface Shown {
  readonly step: RelayStep;
  readonly source: BridgeRecord;
  readonly header: BlockHeader;
  readonly certificate: Certificate;
  readonly proofs: RelayProofs;
  /** The source has the packet that the target needs next, and its node has not shown it. */
  readonly isWithheld: boolean;
}

export interface Wanted {
  readonly record: BridgeRecord;
  readonly bytesMax: number;
  readonly waitMs: number;
  /** False: a node that withholds the next packet is passed over. */
  readonly isPatient: boolean;
}

const STOPPED_PAUSE_MS = 1_000;
/** After a response without updates, since a node need not hold a request. */
const IDLE_PAUSE_MS = 20;
/** Leaves space for a closing block, whose header is longer. */
const SPARE_BYTES = 128;

export const relayAll = (direction: Direction): Promise<void> => repeat(direction, createRelayStep(direction));

/** Each call sends at most one operation, and returns how long to pause. Throws ClientError. */
export function createRelayStep(direction: Direction): () => Promise<number> {
  const { target, signal, delayMs, report } = direction;
  const reader = createTargetReader(direction);
  let state: BridgeState | undefined;
  /** The space beside the last validator set. */
  let bytesMax = EVIDENCE_BYTES_MAX;
  /** What the source had when the delay began. */
  let overdue: RelayEnds["source"] | undefined;
  let withheldSinceMs: number | undefined;

  return async () => {
    const record = await reader.read(Date.now());
    if (typeof record === "number") return record;
    const timeMs = Date.now();
    if (state !== bridgeStateOf(record, timeMs)) {
      state = bridgeStateOf(record, timeMs);
      report({ type: "state", state });
    }
    if (!takesRelays(record, timeMs)) return STOPPED_PAUSE_MS;
    const isDue = needsHeader(record, timeMs);
    const isOverdue = overdue !== undefined && (isDue || lacks(record, overdue));
    if (!isOverdue) overdue = undefined;
    const isPatient = timeMs - (withheldSinceMs ?? timeMs) < STALLED_MS;
    const shown = await fetchRelay(direction, { record, bytesMax, waitMs: isDue ? 0 : WAIT_MS, isPatient });
    withheldSinceMs = shown.isWithheld ? (withheldSinceMs ?? timeMs) : undefined;
    if (shown.step === "wait") return isDue || lacks(record, shown.source) ? 10 * IDLE_PAUSE_MS : IDLE_PAUSE_MS;
    if (shown.step === "advance") return advance(direction, record, reader);
    if (delayMs > 0 && !isOverdue) {
      overdue = shown.source;
      return delayMs;
    }
    const { chainId } = await direction.source.client.chain();
    const finalities = [{ set: await trustedSetOf(direction, record), headers: [shown.header], certificate: shown.certificate }];
    const evidence = { chainId, finalities, proofs: shown.proofs };
    bytesMax = proofsBytesMaxOf({ chainId, finalities }) - SPARE_BYTES;
    if (evidenceBytesOf(evidence) > EVIDENCE_BYTES_MAX) return IDLE_PAUSE_MS;
    const { packets } = shown.proofs;
    const fees = await keepForkFees(direction, "relay", { packets });
    const relay = target.raw.operations.relay({ bridge: target.bridge, evidence: evidenceCodec.encode(evidence) });
    const { height } = await target.client.send([relay], { ...RELAYING, signal });
    reader.expect({ height: shown.header.height, ...leastProgressOf(record, shown.source, shown.proofs) }, height);
    report({ type: "relayed", height, packets: packets.length, results: Math.max(0, shown.source.received - record.settled) });
    return congestionPauseMsOf(fees, packets);
  };
}

/** BR50: all is checked if something will be sent. A node that shows anything false is passed over, and costs no fee. */
export function fetchRelay(
  { source: { bridge, client }, signal, knownHeaders }: Direction,
  { record: target, bytesMax, waitMs, isPatient }: Wanted,
): Promise<Shown> {
  const question = { bridge, received: target.received, settled: target.settled, bytesMax, waitMs };
  return client.read<Shown>(
    async (_, call, light) => {
      const answer = await call(relayRoute, question, { waitMs, signal });
      if (!answer.ok) return failureOf(answer.failure);
      const { header: headerBytes, certificate: certificateBytes, ...proofs } = answer.value;
      const [decoded, certificate] = [blockHeaderCodec.decode(headerBytes), certificateCodec.decode(certificateBytes)];
      if (!decoded.ok || !certificate.ok) return fail("malformedHeader");
      // FF14: the light client would take a fast certificate, but the other end does not.
      if (certificate.value.ballot.kind !== "commit") return fail("notCommit");
      const header = decoded.value;
      const source = recordOf(bridge, header.executedRoot, proofs.record);
      if (source === undefined) return fail("wrongRoot");
      const timeMs = Date.now();
      const planned = planRelay({ source, header, target, timeMs });
      // Packets that the source has settled since are not shown. The target has them, and its node will say so.
      const { first, packets } = proofs;
      const isWithheld = source.sent > target.received && (first > target.received || first + packets.length <= target.received);
      if (isWithheld && !isPatient) return fail("stale", "The node does not show the next packet. Name another node too.");
      const isEmpty = (isWithheld || packets.length === 0) && source.received <= target.settled && !needsHeader(target, timeMs);
      const step = planned === "relay" && isEmpty ? "wait" : planned;
      if (step !== "wait") {
        const arePacketsProven = packets.length === 0 || provenHeadsOf({ bridge, root: header.executedRoot, peer: source }, proofs);
        if (!arePacketsProven || !areResultsOf(source, proofs.results)) return fail("wrongRoot");
        const certified = await light.verifyStateRoot(answer.value);
        if (!certified.ok) return withAdvice(certified);
        knownHeaders.set(hashHeader(header), true);
      } else if (timeMs - header.timeMs > STALLED_MS) return fail("stale");
      return { ok: true, value: { step, source, header, certificate: certificate.value, proofs, isWithheld } };
    },
    { signal },
  );
}

/** A node that shows nothing new under so old a header may be cut off, so the next one is asked. */
const STALLED_MS = 10_000;

/** Installs the next validator set. Losing the race for that is no error. */
async function advance(direction: Direction, record: BridgeRecord, reader: TargetReader): Promise<number> {
  const { source, target, signal, report } = direction;
  const [set, boundary] = [await trustedSetOf(direction, record), await boundaryOf(source.client, record.epoch, signal)];
  if (boundary === undefined || (await readRecord(target, signal)).epoch !== record.epoch) return 10 * IDLE_PAUSE_MS;
  const evidence = evidenceCodec.encode({ chainId: (await source.client.chain()).chainId, finalities: [closingOf(boundary, set)] });
  await keepForkFees(direction, "advance");
  const result = await target.client
    .send([target.raw.operations.advance({ bridge: target.bridge, evidence })], { ...RELAYING, signal })
    .catch(async (error: unknown) => {
      if ((await readRecord(target, signal)).epoch === record.epoch) throw error;
    });
  reader.expect({ epoch: record.epoch + 1 }, result?.height ?? 0);
  if (result !== undefined) report({ type: "advanced", height: result.height, epoch: record.epoch + 1 });
  return 0;
}

export const closingOf = ({ closing, tail, certificate }: BoundaryProof, set: ValidatorSet): Finality => ({
  set,
  headers: tail === undefined ? [closing] : [closing, tail],
  certificate,
});

async function trustedSetOf({ source, signal }: Direction, { epoch, setHash }: BridgeRecord): Promise<ValidatorSet> {
  const validators = (await validatorsAt(source.client, epoch, signal))?.validators;
  if (validators?.hash === setHash) return validators.set;
  throw refusal(
    "falseCheckpoint",
    `This end trusts validators that its peer did not have in epoch ${epoch}. Nothing can be relayed to it.`,
  );
}
