/** The declaration of the members module: the candidates for the validator set, their bonds and their slashing (SPEC.md). Its wire types
 *  are in types/members/. It has no table in the root: the meta record holds the hash of the member table. */

import { TRANSACTION_KINDS } from "../../types/application.ts";
import { REQUEST_GAS } from "../../types/members/member_request.ts";
import { defineModule } from "../../types/modules/declaration.ts";
import { t } from "../../types/schema/index.ts";
import { MEMBER_CODES, REPORT_CODES } from "./codes.ts";

/** GW1: it checks two BLS signatures. */
const REPORT_GAS = 1_024;

export const members = defineModule({
  id: 2,
  name: "members",
  version: 1,
  maturity: "stable",
  gas: { request: REQUEST_GAS, report: REPORT_GAS },
  /** As a plan gives them (UP10). A `bondMin` of 0 means admission by votes. */
  parameters: {
    epochMsMin: t.u64,
    answerMs: t.u64,
    absentMs: t.u64,
    voiceMs: t.u64,
    seatsMax: t.u16,
    evidenceMs: t.u64,
    jailMs: t.u64,
    finePercent: t.u8,
    absenceHeights: t.u64,
    bondMin: t.u128,
  },
  legacy: {
    operationKinds: [],
    transactionKinds: [TRANSACTION_KINDS.member, TRANSACTION_KINDS.report],
    transactionNames: { request: TRANSACTION_KINDS.member, report: TRANSACTION_KINDS.report },
    codes: { ...MEMBER_CODES, ...REPORT_CODES },
  },
});
