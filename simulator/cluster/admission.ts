/** The node's own admission control (W1 to W6, W9, W10, W12) in front of a simulated validator, where the scenario asks for it. Priority
 *  transactions pass (W7). Signature checks take no time here, so nothing waits for them. All clients have one address, as behind a proxy. */

import { createStream } from "../../chaos/trace/streams.ts";
import type { ExecutedBlock, Replica } from "../../engine/replica/interface.ts";
import { type AdmissionControl, type AdmissionRequest, createAdmissionControl } from "../../node/ingress/admission_control.ts";
import type { Submission } from "../../node/ingress/client_queue.ts";
import { joinAdmissionControls } from "../../node/ingress/lane_admission.ts";
import { submissionOf } from "../../node/ingress/submission.ts";
import { weightShareOf } from "../../node/ingress/work_rate.ts";
import { ADMISSION_LIMITS, PAYLOAD_ADMISSION_LIMITS, SEALED_ADMISSION_LIMITS } from "../../node/limits.ts";
import type { Application, ParsedTransaction, Refusal } from "../../types/application.ts";
import type { TransactionHash } from "../../types/ids.ts";
import type { Host } from "./host.ts";

export interface SimulatedAdmission {
  readonly control: AdmissionControl;
  /** Returns the refusal of a client's transaction. One that is admitted counts as backlog until `leave`. */
  enter(transaction: ParsedTransaction, request: AdmissionRequest): Refusal | undefined;
  /** The replica has given its validation result. */
  leave(hash: TransactionHash, refusal: Refusal | undefined): void;
  /** SP14: a block may be reported when it is executed, and again when it is stored. */
  noteExecuted(blocks: readonly ExecutedBlock[]): void;
}

/** Undefined if the scenario runs without it. */
export function createSimulatedAdmission(parts: {
  readonly index: number;
  readonly host: Host;
  readonly replica: Replica;
  readonly application: Pick<Application, "query" | "check"> | undefined;
}): SimulatedAdmission | undefined {
  const { index, host, replica, application } = parts;
  const { scenario } = host.fixture;
  const { admissionControl, squatter } = scenario.workload;
  if (application === undefined || (admissionControl !== true && squatter === undefined)) return undefined;
  const stream = createStream(scenario.seed, `admission/${index}`);
  const common = {
    validators: () => replica.checkingContext.set.validators,
    deltaMs: () => replica.deltaMs,
    whyNotFinal: () => null,
    nowMs: () => host.scheduler.nowUs / 1_000,
    random: () => stream.real(),
  };
  const laneOf = (own: Pick<Parameters<typeof createAdmissionControl>[0], "lane" | "limits" | "waiting" | "urgentTotal">) =>
    createAdmissionControl({
      ...common,
      ...own,
      get validatorCount() {
        return common.validators().length;
      },
      weightShareOf: (proposer) => weightShareOf(common.validators(), proposer),
    });
  const limits = scenario.application === "ledger" ? ADMISSION_LIMITS : PAYLOAD_ADMISSION_LIMITS;
  const control = joinAdmissionControls({
    open: laneOf({ lane: "open", limits, waiting: () => replica.waiting, urgentTotal: () => replica.urgentTotal }),
    sealed: laneOf({ lane: "sealed", limits: SEALED_ADMISSION_LIMITS, waiting: () => replica.waitingSealed }),
  });
  const prechecks: Parameters<typeof submissionOf>[0] = {
    check: (...given) => application.check(...given),
    feesOf: (transaction) => application.query("fees", transaction),
  };
  const entered = new Map<TransactionHash, Submission>();
  let executedHeight = 0;
  return {
    control,
    noteExecuted(blocks) {
      const fresh = blocks.filter(({ header }) => header.height > executedHeight);
      executedHeight = fresh.at(-1)?.header.height ?? executedHeight;
      if (fresh.length > 0) control.noteFinal(fresh);
    },
    enter(transaction, request) {
      const submission = submissionOf(prechecks, transaction, { connection: "", address: undefined, openLimits: limits });
      if (submission === undefined) return undefined;
      const refusal = request.enter(submission);
      if (refusal === undefined) entered.set(transaction.hash, submission);
      return refusal !== undefined && replica.priorityCapacityFor(transaction) === undefined ? refusal : undefined;
    },
    leave(hash, refusal) {
      const submission = entered.get(hash);
      if (submission !== undefined) control.leave(submission, refusal === undefined ? hash : undefined, refusal);
      entered.delete(hash);
    },
  };
}
