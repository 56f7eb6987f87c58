/** The route that shows the deposits of rows (RW2). */

import type { Height } from "../ids.ts";
import { MODULE_ID_MAX, TABLES_MAX } from "../modules/limits.ts";
import { type Infer, t } from "../schema/index.ts";
import { defineRoute, parameter } from "./route.ts";

export const depositsRoute = defineRoute({
  method: "GET",
  path: "/v1/deposits",
  summary: "What a new row of each table locks now, and what an account has locked in rows",
  parameters: { account: parameter(t.account.describe("the account whose locked deposits to add"), { isOptional: true }) },
  response: t.object({
    height: t.integer<Height>().describe("The response describes the state after this block."),
    recordDeposit: t.u128.describe("What a record of 128 bytes locks in a table that is under half full. 0 before revision 1."),
    tables: t
      .list(
        t.object({
          table: t.string.describe('"pendings", "subaccounts", or a module\'s table such as "margin.accounts".'),
          deposit: t.u128.describe(
            "In smallest units of the fee asset. An inner bound, such as one bridge's, can make it higher: `POST /v1/gas` includes that.",
          ),
          rows: t.u32,
          rowsMax: t.u32,
        }),
        MODULE_ID_MAX * TABLES_MAX,
      )
      .describe("The tables whose rows take a deposit. Empty before revision 1."),
    locked: t.optional(t.object({ amount: t.u128, rows: t.u32 })).describe("Of `account`. It comes back as the rows are removed."),
  }),
  errors: { notFound: "the chain's application is no ledger" },
});

export type DepositsResponse = Infer<typeof depositsRoute.response>;
