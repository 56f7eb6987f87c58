/** Members in the ledger model: the codes of requests, readiness proofs and reports, and their fields of the meta record. Admission by
 *  votes moves no money, so this runs after the open lane and corrects its receipts, which show whether a request has paid its fee. */

import type { Field } from "../../../chaos/workload/ledger_model_root.ts";
import type { ModelContext, ModuleModel } from "../../../chaos/workload/module_model.ts";
import { validateEvidence } from "../../../crypto/evidence.ts";
import { chainIdOf, sha256, validatorSetContext } from "../../../crypto/hashes.ts";
import { isConsortium } from "../../../crypto/planned_consortium.ts";
import { epochStateCodec } from "../../../engine/replica/epochs/epoch_state.ts";
import { TRANSACTION_KINDS } from "../../../types/application.ts";
import { asciiBytes, toHex } from "../../../types/bytes.ts";
import type { Codec } from "../../../types/codec.ts";
import { reportCodec } from "../../../types/members/member_report.ts";
import { signedMemberRequestCodec, signedReadinessProofCodec } from "../../../types/members/member_request.ts";
import { memberTableCodec } from "../../../types/members/member_table.ts";
import { handoverMessageCodec, signedKeygenMessageCodec } from "../../../types/sealing/keygen.ts";
import { OPERATION_CODES, TRANSACTION_CODES } from "../../../types/transactions/result_codes.ts";
import { domainOf } from "../../../types/votes/signing.ts";
import { REPORT_CODES } from "../codes.ts";
import { EpochModel } from "./epoch_model.ts";
import { MemberModel } from "./member_model.ts";

export function createMembersModel({ genesis, run, kernel }: ModelContext): ModuleModel | undefined {
  const plan = run?.scenario.members;
  if (run === undefined || plan === undefined) return undefined;
  const { cluster, keygen } = run;
  const { parameters, fromHeight } = plan;
  const epochs = new EpochModel(
    { set: { epoch: genesis.epoch, validators: genesis.validators }, timeMs: genesis.timeMs },
    parameters,
    keygen,
  );
  epochs.isConsortium = isConsortium(genesis);
  const members = new MemberModel({ parameters, isConsortium: epochs.isConsortium }, ({ evidence, set }) => {
    const validators = validatorSetContext(set);
    const offender = validateEvidence(evidence, { ...cluster, validators, domain: domainOf(cluster.chainId, validators) });
    return offender === undefined ? undefined : validators.hash;
  });
  let hasBegun = false;

  return {
    completeReceipts({ header, transactions }, paid) {
      const receipts = [...paid];
      const free = (at: number, code: number): void => void receipts.splice(at, 1, { code, operationCodes: [] });
      const read = <Value>(...codecs: readonly Codec<Value>[]): readonly (readonly [at: number, Value])[] =>
        transactions.flatMap(({ bytes }, at) => {
          const decoded = codecs.find(({ version }) => version === bytes[0])?.decode(bytes);
          return decoded?.ok === true ? [[at, decoded.value] as const] : [];
        });
      const messages = read(signedKeygenMessageCodec, handoverMessageCodec);
      const results = keygen?.apply({ ...header, messages: messages.map(([, message]) => message) });
      for (const [turn, [at]] of messages.entries()) free(at, results?.[turn] === "counted" ? 0 : 1);
      hasBegun = header.height >= (fromHeight ?? 0);
      if (!hasBegun) return receipts;
      const before = epochs.present;
      epochs.begin(header);
      for (const [at, answer] of read(signedReadinessProofCodec)) free(at, epochs.answer(answer) ? 0 : 1);
      epochs.take(header, members.table.members);
      const seats = { before, after: epochs.present, waiting: epochs.waiting };
      members.begin(header, seats, kernel().changes());
      epochs.awaitsAnswers = kernel().changes().answeredAbsence;
      epochs.keepsExpulsions = kernel().changes().lastingExpulsions;
      epochs.countsVotes = !kernel().changes().recordedVotes;
      const answering = epochs.awaitsAnswers ? before.set.validators : [];
      for (const [at, { bytes }] of transactions.entries()) {
        const report = bytes[0] === TRANSACTION_KINDS.report ? reportCodec.decode(bytes) : undefined;
        if (report?.ok === true) free(at, members.report(report.value, answering) ? TRANSACTION_CODES.ok : REPORT_CODES.reportVoid);
        const signed = bytes[0] === TRANSACTION_KINDS.member ? signedMemberRequestCodec.decode(bytes) : undefined;
        if (signed?.ok !== true || receipts[at]?.operationCodes.length !== 1) continue;
        const code = members.request(signed.value.request, kernel().members);
        receipts[at] = { code: TRANSACTION_CODES[code === OPERATION_CODES.ok ? "ok" : "operationsFailed"], operationCodes: [code] };
      }
      members.end(seats, kernel().changes());
      return receipts;
    },
    validators: () => epochs.present.set.validators,
    members: () => members.table.members,
    rootParts() {
      if (!hasBegun) return {};
      // A chain that gets members later commits to their parameters and to the height of the switch (E38).
      const switched = sha256(asciiBytes(`${chainIdOf({ ...genesis, members: parameters })}/${fromHeight}`));
      const meta: readonly Field[] = [
        [60, 4, fromHeight === undefined ? 0 : Number.parseInt(toHex(switched).slice(0, 8), 16) || 1],
        [64, 32, toHex(sha256(epochStateCodec.encode({ ...epochs.state, custody: keygen?.encode() ?? new Uint8Array(0) })))],
        [96, 32, toHex(sha256(memberTableCodec.encode(members.table)))],
      ];
      return { meta };
    },
  };
}
