/** Record before signing (R9): when an honest validator signs, a synced write already holds exactly that vote payload or proposal. No later
 *  record retracts anything, and every view entered by a certificate is recorded: at once, or after an FC with the first signature (FF10).
 *  An observer with a wiped store signs nothing. */

import { type BlockHash, ZERO_HASH } from "../../types/ids.ts";
import type { SafetyRecord } from "../../types/votes/safety_record.ts";
import type { Certificate, VotePayload } from "../../types/votes/vote.ts";
import type { TraceEventOf, TraceEventType } from "../trace/events.ts";
import { RecentMap } from "../trace/recent_map.ts";
import { VOTE_NAMES } from "../trace/vote_kinds.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { VIEWS_MAX } from "./checker.ts";
import { createHeaderHasher } from "./final_chain.ts";
import { createQuorum } from "./quorum.ts";
import { brief, reporterOf } from "./violations.ts";
import { wipedBy } from "./wiped.ts";

interface Disk {
  /** The last saved record of each view, which must contain everything in earlier ones. */
  readonly records: RecentMap<number, SafetyRecord>;
  /** The highest view on record. */
  highestView: number;
  /** The view of the certificate that was saved with each final height since the last start. */
  readonly provenViews: RecentMap<number, number>;
  /** The view that its disk proved when the validator started. A core that starts at an epoch boundary may advance before its first write
   *  completes. */
  startView: number;
  isSigning: boolean;
  /** The view of the last FC that it forwarded. */
  fastView?: number;
  /** Entered by an FC since the last start. */
  unrecordedView?: number | undefined;
}

const EVENTS: readonly TraceEventType[] = [
  "saved",
  "certificate",
  "signedVote",
  "signedProposal",
  "enteredView",
  "started",
  "stopped",
  "fault",
];

const reportViolation = reporterOf("recordBeforeSignature", "safety");

export function createRecordedFirstChecker({
  honest,
  weights,
  membership,
  window,
}: Pick<CheckedCluster, "honest" | "weights" | "membership" | "window">): Checker {
  const { provesFinality } = createQuorum(weights, membership?.seats);
  const disks = weights.map(
    (): Disk => ({
      records: new RecentMap(VIEWS_MAX, window),
      provenViews: new RecentMap(VIEWS_MAX, window),
      highestView: 0,
      startView: 0,
      isSigning: true,
    }),
  );
  const hashOf = createHeaderHasher();
  const diskOf = (validator: number): Disk => disks[validator] as Disk;

  function noteCertificate(validator: number, certificate: Certificate): void {
    if (certificate.ballot.kind === "fastVote" && provesFinality(certificate)) diskOf(validator).fastView = certificate.ballot.view;
  }

  function onSigned(
    atUs: number,
    validator: number,
    signed: { readonly what: string; readonly view: number; readonly isRecorded: boolean },
  ): Violation | undefined {
    const by = `Validator ${validator} signed a ${signed.what} in view ${signed.view}`;
    if (!diskOf(validator).isSigning)
      return reportViolation(
        atUs,
        [validator],
        `${by} although its store was wiped or it is not in the validator set, so that it is an observer.`,
      );
    return signed.isRecorded ? undefined : reportViolation(atUs, [validator], `${by} before its record of that was on disk.`);
  }

  return {
    invariant: "recordBeforeSignature",
    interests: EVENTS,
    observe(event) {
      const wiped = wipedBy(event);
      if (wiped !== undefined) forget(diskOf(wiped));
      if (!("validator" in event) || !honest.has(event.validator)) return undefined;
      const { validator } = event;
      switch (event.type) {
        case "saved":
          return onSaved(diskOf(validator), event);
        case "certificate":
          noteCertificate(validator, event.certificate);
          return undefined;
        case "signedVote": {
          const { ballot } = event.vote;
          const isRecorded = holdsVotePayload(diskOf(validator).records.get(ballot.view), ballot);
          return onSigned(event.atUs, validator, { what: VOTE_NAMES[ballot.kind], view: ballot.view, isRecorded });
        }
        case "signedProposal": {
          const { header } = event.proposal;
          const isRecorded = diskOf(validator).records.get(header.view)?.proposedHash === hashOf(header);
          return onSigned(event.atUs, validator, { what: "proposal", view: header.view, isRecorded });
        }
        case "enteredView":
          return onEntered(diskOf(validator), event);
        case "started":
          onStarted(diskOf(validator), event, membership !== undefined);
          return undefined;
        default:
          return undefined;
      }
    },
  };
}

/** FF10: the certificate of the final head may be of a later view. Not checked with epochs, where it may be of the previous epoch. */
function onStarted(disk: Disk, { isSigning, finalHeight }: TraceEventOf<"started">, hasEpochs: boolean): void {
  const provenView = hasEpochs ? undefined : disk.provenViews.get(finalHeight);
  disk.provenViews.clear();
  disk.isSigning = isSigning;
  disk.startView = Math.max(disk.highestView, provenView === undefined ? 0 : provenView + 1);
  disk.unrecordedView = undefined;
}

function onSaved(disk: Disk, { atUs, validator, durable }: TraceEventOf<"saved">): Violation | undefined {
  const { records } = disk;
  for (const { height, certificate } of durable.finality) disk.provenViews.set(height, certificate.ballot.view);
  for (const record of durable.records) {
    disk.highestView = Math.max(disk.highestView, record.view);
    const earlier = records.get(record.view);
    records.set(record.view, record);
    const lacksEntry = record.view === disk.unrecordedView && record.admittedBy === undefined;
    const lost = lacksEntry ? "lacks the FC that admitted it" : earlier && whatIsLost(earlier, record);
    if (lost === undefined) continue;
    return reportViolation(atUs, [validator], `Validator ${validator} saved a record of view ${record.view} that ${lost}.`);
  }
  return undefined;
}

function onEntered(disk: Disk, { atUs, validator, view, by }: TraceEventOf<"enteredView">): Violation | undefined {
  const { records, startView, isSigning } = disk;
  if (!isSigning) return undefined;
  if (by === "start") {
    if (view >= startView) return undefined;
    return reportViolation(
      atUs,
      [validator],
      `Validator ${validator} began in view ${view}, although its disk shows that it had reached view ${startView}.`,
    );
  }
  if (records.get(view)?.admittedBy !== undefined) return undefined;
  if (disk.fastView !== view - 1)
    return reportViolation(atUs, [validator], `Validator ${validator} entered view ${view} by a ${by} before that was on disk.`);
  disk.unrecordedView = view;
  return undefined;
}

function forget(disk: Disk): void {
  disk.records.clear();
  disk.provenViews.clear();
  disk.highestView = disk.startView = 0;
}

/** Does a record hold this very signature? FF10: for a keep it is enough that the view was given up. */
export function holdsVotePayload(record: SafetyRecord | undefined, ballot: VotePayload): boolean {
  if (record === undefined || record.epoch !== ballot.epoch) return false;
  switch (ballot.kind) {
    case "vote":
    case "fastVote":
      if ((record.isVoteFast === true) !== (ballot.kind === "fastVote")) return false;
      return record.votedHash === ballot.blockHash && record.votedHeight === ballot.height;
    case "commit":
      return record.committedHash === ballot.blockHash && record.committedHeight === ballot.height;
    case "timeout":
      return record.hasTimedOut && record.isVoteFast !== true;
    case "keep":
      return record.hasTimedOut;
  }
}

function whatIsLost(earlier: SafetyRecord, later: SafetyRecord): string | undefined {
  const changed = (what: string, before: BlockHash, after: BlockHash): string | undefined =>
    before === ZERO_HASH || before === after
      ? undefined
      : `replaces its ${what} for ${brief(before)} by ${after === ZERO_HASH ? "none" : brief(after)}`;
  return (
    changed("proposal", earlier.proposedHash, later.proposedHash) ??
    changed("vote", earlier.votedHash, later.votedHash) ??
    changed("commit vote", earlier.committedHash, later.committedHash) ??
    (earlier.votedHash !== ZERO_HASH && earlier.isVoteFast !== later.isVoteFast ? "changes the kind of its vote" : undefined) ??
    (earlier.hasTimedOut && !later.hasTimedOut ? "forgets its timeout" : undefined) ??
    (earlier.admittedBy !== undefined && later.admittedBy === undefined ? "forgets the certificate that admitted it" : undefined)
  );
}
