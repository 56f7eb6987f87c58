/** Reports that wait to be ordered: evidence that we found (E21), our return from downtime (E23), and others' reports. They pay no fee,
 *  so they wait with the readiness proofs: only those that would count, one per key. Verifying evidence is costly, so it is accepted only
 *  from validators, and not from one that sent invalid evidence in this epoch. */

import { aheadByMs } from "../../../consensus/proposal_check.ts";
import { validateEvidence } from "../../../crypto/evidence.ts";
import { validatorSetContext } from "../../../crypto/hashes.ts";
import type { ParsedTransaction, Refusal } from "../../../types/application.ts";
import type { BoundaryProof } from "../../../types/blocks/boundary.ts";
import { createBoundedMap } from "../../../types/collections/bounded_map.ts";
import { Epoch } from "../../../types/ids.ts";
import {
  BLOCK_REPORTS_MAX,
  type Report,
  type ReportContent,
  reportCodec,
  reportSigningBytes,
  type ViolationReport,
} from "../../../types/members/member_report.ts";
import { ANY_STORE, MEMBERS_MAX } from "../../../types/members/members.ts";
import { type Evidence, offenceOf } from "../../../types/votes/evidence.ts";
import { domainOf } from "../../../types/votes/signing.ts";
import { memberBindingOf, type ValidatorSet } from "../../../types/votes/validator_set.ts";
import type { Carried } from "../blocks/pending_work.ts";
import { armTimer, type Context } from "../context.ts";
import { requestSignature } from "../lease/requests.ts";
import { isBeforeMembers, refusalBeforeMembers } from "./before_members.ts";
import type { CryptoBackends, Epochs, Reports } from "./epochs.ts";
import { hasLinkedQuorum } from "./linked_quorum.ts";

const NOT_TAKEN: Refusal = {
  code: "reportVoid",
  canRetry: false,
  advice: "The report is of no validator, proves nothing, or waits already. Validators report by themselves; nothing is to be sent again.",
};

export function createReports({ bls, verifyEd25519 }: CryptoBackends, stored: readonly ViolationReport[]): Reports {
  return { bls, verifyEd25519, found: new Map(stored.map((each) => [accusedBy(each), each])), liars: createBoundedMap(MEMBERS_MAX) };
}

/** Evidence in the store, which the process may not have reported before it ended. */
export function storedViolationReports(
  store: { evidence(): readonly Evidence[]; boundary(epoch: Epoch): BoundaryProof | undefined },
  genesis: ValidatorSet,
): readonly ViolationReport[] {
  return store.evidence().flatMap((evidence): ViolationReport[] => {
    const { epoch } = offenceOf(evidence);
    const set = epoch <= genesis.epoch ? genesis : store.boundary(Epoch.of(epoch - 1))?.nextSet;
    return set === undefined ? [] : [{ type: "accusation", evidence, set }];
  });
}

/** R12: consensus has found it, in the present epoch. */
export function noteEvidence({ epochs, epochContext }: Context, evidence: Evidence): void {
  const violationReport: ViolationReport = { type: "accusation", evidence, set: epochContext.validators.set };
  epochs?.reports.found.set(accusedBy(violationReport), violationReport);
}

/** Undefined: it is kept until it is ordered. */
export function admitReport(context: Context, transaction: ParsedTransaction, report: Report): Refusal | undefined {
  const { epochs, application, epochContext } = context;
  if (epochs?.answers.has(transaction.hash) === true) return undefined;
  if (epochs === undefined || isHeld(context, report)) return NOT_TAKEN;
  const checked = context.prechecks.check(transaction);
  if (!checked.ok) return checked.refusal;
  const { key, content } = report;
  if (content.type === "accusation") {
    const { reports } = epochs;
    const isValidator = [...epochContext.validators.set.validators, ...content.set.validators].some(
      (validatorIndex) => validatorIndex.ed25519PublicKey === key,
    );
    if (!isValidator || reports.liars.get(key) === epochContext.domain.epoch) return NOT_TAKEN;
    const validators = validatorSetContext(content.set);
    if (validateEvidence(content.evidence, { ...reports, validators, domain: domainOf(application.chainId, validators) }) === undefined) {
      reports.liars.set(key, epochContext.domain.epoch);
      return NOT_TAKEN;
    }
  }
  epochs.answers.set(transaction.hash, transaction);
  return undefined;
}

/** The reports for a block that we propose. */
export function reportsFor({ epochs, blocks }: Context, carried: Carried): readonly ParsedTransaction[] {
  const waiting = [...(epochs?.answers.values() ?? [])].filter(
    ({ hash, evidence }) => evidence !== undefined && !carried.has(hash) && !blocks.recentlyFinal.has(hash),
  );
  return waiting.slice(0, BLOCK_REPORTS_MAX);
}

/** After each executed block. */
export function advanceReports(context: Context, { isInStep }: { readonly isInStep: boolean }): void {
  const { epochs, application } = context;
  if (epochs === undefined || isBeforeMembers(application, application.height)) return;
  const { reports, own } = epochs;
  // RS9: evidence waits until we hold the lease.
  if (context.lease !== undefined && own === undefined) return;
  for (const violationReport of reports.found.values()) send(context, violationReport);
  reports.found.clear();
  if (isInStep) answerAbsence(context, epochs);
  const member = application
    .query("candidates")
    .all.find(({ keys, absentMs }) => absentMs > 0 && keys.ed25519PublicKey === own?.ed25519PublicKey);
  if (member === undefined || member.isSeated || !isInStep || context.consensus.status.hasStoppedSigning) return;
  if (member.store === ANY_STORE || member.store === own?.store) send(context, { type: "back", absentMs: member.absentMs });
}

/** E23: a validator can lose all its turns through the fault of others. It stays in the set by reporting back, if it can vote. */
function answerAbsence(context: Context, { linked }: Epochs): void {
  const { application, epochContext } = context;
  const { validators } = epochContext.validators.set;
  const own = epochContext.self === undefined ? undefined : validators[epochContext.self];
  if (own === undefined) return;
  const member = application.query("candidates").all.find(({ id, absentMs }) => absentMs > 0 && id === memberBindingOf(own).member);
  if (member === undefined || !application.query("changesAt", application.height).answeredAbsence) return;
  const { waitingFor } = context.consensus.status;
  if (waitingFor === "stopped" || waitingFor === "start") return;
  // R14: with a clock so far behind, we vote for no block.
  const { finalHeader } = context.blocks;
  if (finalHeader !== undefined && aheadByMs(finalHeader.timeMs, context.wallMs) > 0) return;
  if (hasLinkedQuorum(validators, { ownKey: own.ed25519PublicKey, linked })) send(context, { type: "back", absentMs: member.absentMs });
}

function send(context: Context, content: ReportContent): void {
  const { epochs, application } = context;
  if (epochs?.own === undefined) return;
  const unsigned = { chainId: application.chainId, key: epochs.own.ed25519PublicKey, content };
  if (isHeld(context, unsigned)) return;
  const { sign } = epochs.own;
  if (sign !== undefined) return submit(context, { ...unsigned, signature: sign(reportSigningBytes(unsigned)) });
  requestSignature(context, {
    subject: subjectOf(unsigned),
    request: { kind: "report", report: unsigned },
    onAnswer(signature) {
      if (signature !== undefined) submit(context, { ...unsigned, signature });
      else if (content.type === "accusation") epochs.reports.found.set(accusedBy(content), content);
    },
  });
}

function submit(context: Context, report: Report): void {
  const { application, republisher, config } = context;
  const parsed = context.parse(reportCodec.encode(report));
  if (!parsed.ok || refusalBeforeMembers(application, parsed.transaction) !== undefined) return;
  context.entrance.enter([parsed.transaction], "self", () => {
    if (admitReport(context, parsed.transaction, report) !== undefined) return;
    context.outbox.effects.push({ type: "gossipTransactions", transactions: [parsed.transaction.bytes] });
    republisher.note(parsed.transaction.hash, context.nowMs);
    armTimer(context, "republish", config.republishMs);
  });
}

function isHeld({ epochs }: Context, wanted: Omit<Report, "signature">): boolean {
  return [...(epochs?.answers.values() ?? [])].some(({ evidence }) => evidence !== undefined && subjectOf(evidence) === subjectOf(wanted));
}

const subjectOf = ({ key, content }: Omit<Report, "signature">): string =>
  `${content.type} ${content.type === "back" ? key : accusedBy(content)}`;

const accusedBy = ({ evidence, set }: ViolationReport): string | undefined =>
  set.validators[offenceOf(evidence).validator]?.ed25519PublicKey;
