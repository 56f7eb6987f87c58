/** RV1: the module whose version is the chain's revision. */

import { assert } from "../assert.ts";
import { LATEST_REVISION, REVISIONS } from "../revisions.ts";
import { t } from "../schema/index.ts";
import { defineModule, type Fields, type ModuleApi } from "./declaration.ts";

/** RW4: so many rows share one record of the table `deposits`. */
export const DEPOSITS_PER_PAGE = 5;

const PAGE: Fields = Object.fromEntries(
  Array.from({ length: DEPOSITS_PER_PAGE }).flatMap((_, row): [string, Fields[string]][] => [
    [`payer${row}`, t.u32],
    [`amount${row}`, t.u128],
  ]),
);

/** The revisions' declarations differ only in their version. Only the kernel writes their tables. */
const declareRevision = (version: number) =>
  defineModule({
    id: 25,
    name: "revision",
    version,
    maturity: "beta",
    parameters: {
      recordDeposit: t.u128.describe("What 128 bytes of a row lock while its table is under half full. 0: the chain's accountDeposit."),
      recordsMax: t.u32.describe("The most records that all rows with deposits may have together. 0: 33,554,432."),
    },
    tables: {
      /** By the position of a row: the slot of its payer's nonce window, and the amount. Module 0 is the kernel. */
      deposits: { key: { module: t.u16, table: t.u16, page: t.u32 }, value: PAGE, depth: 28 },
      depositors: { key: { account: t.account }, value: { amount: t.u128, rows: t.u32 }, depth: 28 },
      totals: { key: {}, value: { records: t.u32 }, depth: 4 },
    },
    rows: { deposits: { stake: 0.001 }, depositors: { stake: 0.001 } },
  });

export type RevisionApi = ReturnType<typeof declareRevision>;

/** The declaration of each revision, from 1. A released one stays, since stored chains name it. */
export const REVISION_MODULES: readonly ModuleApi[] = REVISIONS.slice(1).map(declareRevision);

/** The declaration of the latest revision. A chain may have an earlier one, so look for the active one in `REVISION_MODULES`. */
export const revision = revisionModuleOf(LATEST_REVISION);

/** RV4: the least distance between two raises. It is far more than execution can lag behind a block with content. */
export const RAISE_HEIGHTS_APART = 4_096;

/** For 1 to the latest revision. A chain of revision 0 lacks the module. */
export function revisionModuleOf(version: number): RevisionApi {
  const api = REVISION_MODULES[version - 1];
  assert(api !== undefined, "RV1: each revision from 1 has a declaration");
  return api as RevisionApi;
}
