/** The page of result codes, and of the reasons for which a node rejects a submission. */

import { BUNDLE_REFUSALS } from "../../../engine/builder/bundle.ts";
import { POOL_REFUSALS, SEALED_REFUSALS } from "../../../engine/mempool/refusals.ts";
import { BUILDER_CODE_DESCRIPTIONS, BUILDER_CODES } from "../../../modules/builders/codes.ts";
import { MODULES } from "../../../modules/index.ts";
import { MEMBER_CODE_DESCRIPTIONS, MEMBER_CODES, REPORT_CODE_DESCRIPTIONS, REPORT_CODES } from "../../../modules/members/codes.ts";
import { BAD_SIGNATURE, BUSY, STOPPING } from "../../../node/ingress/refusals.ts";
import type { Refusal } from "../../../types/application.ts";
import { MARKET_CODE_DESCRIPTIONS, MARKET_CODES } from "../../../types/markets/codes.ts";
import { MODULE_CODE_DESCRIPTIONS, MODULE_CODES, PLAN_CODES, PLAN_HINTS } from "../../../types/modules/result_codes.ts";
import {
  OPERATION_CODE_DESCRIPTIONS,
  OPERATION_CODES,
  TRANSACTION_CODE_DESCRIPTIONS,
  TRANSACTION_CODES,
} from "../../../types/transactions/result_codes.ts";
import { code, pageOf, prose, requireDescriptions, sentence, table } from "./markdown.ts";

type Descriptions = Readonly<Record<string, { readonly meaning: string; readonly advice: string }>>;

const INTRODUCTION = `A final transaction has not necessarily succeeded. Its receipt has one code for the transaction and one for each
  operation, and 0 means success. If several conditions fail, the lowest code is reported. A code never changes its meaning. Codes from 128
  on belong to the operation's module, and \`sealstone module\` names them.`;
const REJECTIONS = `A node can also reject a transaction before it is ordered, which costs no fee. The error's \`code\` is then the name of
  a transaction code, or a reason such as these. Every error carries its own \`advice\`. "Retry" says whether the same bytes may be accepted
  later.`;

const PLAN_DESCRIPTIONS = Object.fromEntries(Object.entries(PLAN_HINTS).map(([name, advice]) => [name, { meaning: "", advice }]));

const SECTIONS: readonly (readonly [title: string, codes: Readonly<Record<string, number>>, descriptions: Descriptions])[] = [
  ["Transactions", { ...TRANSACTION_CODES, ...REPORT_CODES }, { ...TRANSACTION_CODE_DESCRIPTIONS, ...REPORT_CODE_DESCRIPTIONS }],
  ["Ledger operations", OPERATION_CODES, OPERATION_CODE_DESCRIPTIONS],
  ["Markets", MARKET_CODES, MARKET_CODE_DESCRIPTIONS],
  ["Builders", BUILDER_CODES, BUILDER_CODE_DESCRIPTIONS],
  ["Validator set", MEMBER_CODES, MEMBER_CODE_DESCRIPTIONS],
  ["Modules and applications", MODULE_CODES, MODULE_CODE_DESCRIPTIONS],
  ["Upgrade plans", PLAN_CODES, PLAN_DESCRIPTIONS],
];

export function resultCodesPage(): string {
  const names = [...SECTIONS.map(([, codes]) => codes), ...MODULES.map(({ api }) => api.legacy?.codes ?? {})].flatMap(Object.keys);
  const described: Descriptions = Object.assign({}, ...SECTIONS.map(([, , descriptions]) => descriptions));
  requireDescriptions(
    "result codes",
    names.map((name) => [name, described[name]?.advice]),
  );
  const sections = SECTIONS.flatMap(([title, codes, descriptions]) => {
    const rows = Object.entries(codes).map(([name, number]) => {
      const { meaning = "", advice = "" } = descriptions[name] ?? {};
      return [String(number), code(name), sentence(meaning), sentence(advice)];
    });
    return [`## ${title}`, table(["Code", "Name", "Meaning", "What to do"], rows)];
  });
  return pageOf("Result codes", "types/transactions/result_codes.ts and the modules", [
    prose(INTRODUCTION),
    ...sections,
    "## Rejected submissions",
    prose(REJECTIONS),
    refusalTable([BUSY, STOPPING, BAD_SIGNATURE, ...Object.values(POOL_REFUSALS)]),
    "### Sealed transactions",
    refusalTable(Object.values(SEALED_REFUSALS)),
    "### Bundles",
    refusalTable(Object.values(BUNDLE_REFUSALS)),
  ]);
}

const refusalTable = (refusals: readonly Refusal[]): string =>
  table(
    ["Reason", "Retry", "What to do"],
    refusals.map((refusal) => [code(refusal.code), refusal.canRetry ? "yes" : "no", sentence(refusal.advice)]),
  );
