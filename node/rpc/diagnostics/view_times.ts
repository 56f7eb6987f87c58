/** When a view had its certificates, from the votes and certificates that arrived. Their signatures were not checked for this. */

import type { BlockHash, ValidatorIndex } from "../../../types/ids.ts";
import { thresholdsOf } from "../../../types/votes/fast_finality.ts";
import type { VoteKind } from "../../../types/votes/vote.ts";
import type { ViewRecord } from "../../driver/view_log.ts";

export type Validators = readonly { readonly weight: number }[];

/** When the votes had the weight of a quorum, or a certificate said so. */
export function quorumMs(record: ViewRecord, kind: VoteKind, validators: Validators): number | undefined {
  return earliest(reachedMs(record, { kind, validators, needed: thresholdsFor(validators).quorum }), record.certificates[kind]);
}

/** FF2: the QC is of one kind of vote. */
export const certifiedMs = (record: ViewRecord, validators: Validators): number | undefined =>
  earliest(quorumMs(record, "vote", validators), quorumMs(record, "fastVote", validators));

/** The time at which the view's block became final by a fast certificate, if it did (FF3). */
export function fastFinalMs(record: ViewRecord, validators: Validators): number | undefined {
  if (record.fast === undefined) return undefined;
  const needed = thresholdsFor(validators).fast;
  const forwarded = record.fast.certificates.find(({ signers }) => weightOf(signers, validators) >= needed);
  return earliest(reachedMs(record, { kind: "fastVote", validators, needed }), forwarded?.atMs);
}

/** FF9: the FC or the CC, whichever came first. */
export const finalMs = (record: ViewRecord, validators: Validators): number | undefined =>
  earliest(quorumMs(record, "commit", validators), fastFinalMs(record, validators));

/** A block also becomes final through a later one, or comes by sync. This node then knows that from its execution. */
export const knownFinalMs = (record: ViewRecord, validators: Validators): number | undefined =>
  finalMs(record, validators) ?? record.executed?.atMs;

export const byTime = (arrivals: Iterable<readonly [ValidatorIndex, number]>): readonly (readonly [ValidatorIndex, number])[] =>
  [...arrivals].sort(([, left], [, right]) => left - right);

/** Fast votes and keeps are added up for each block, since a view that needs keeps may have several. */
function reachedMs(
  { arrivals, fast }: ViewRecord,
  { kind, validators, needed }: { readonly kind: VoteKind; readonly validators: Validators; readonly needed: number },
): number | undefined {
  const weights = new Map<BlockHash | undefined, number>();
  for (const [validator, atMs] of byTime(arrivals[kind])) {
    const blockHash = kind === "fastVote" || kind === "keep" ? fast?.blocks[kind][validator] : undefined;
    const weight = (weights.get(blockHash) ?? 0) + weightOf([validator], validators);
    if (weight >= needed) return atMs;
    weights.set(blockHash, weight);
  }
  return undefined;
}

const thresholdsFor = (validators: Validators) =>
  thresholdsOf({ set: { validators }, totalWeight: weightOf([...validators.keys()], validators) });
const weightOf = (indices: readonly number[], validators: Validators): number =>
  indices.reduce((sum, index) => sum + (validators[index]?.weight ?? 0), 0);
const earliest = (one: number | undefined, other: number | undefined): number | undefined =>
  one === undefined || other === undefined ? (one ?? other) : Math.min(one, other);
