/** The CSV file between `perp losses` and `perp contract repay`, which a person reviews in a spreadsheet. */

import { asInput } from "../../../../client/modules/assets.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { parseCsv } from "../../../../node/config/csv_text.ts";
import { isZero } from "../../../client/markets/context.ts";
import type { LossesView } from "../client/losses.ts";
import type { Repayment } from "../client/repayments.ts";

const COLUMNS = ["owner", "subaccount", "amount"];

export function formatClaims({ accounts }: LossesView): string {
  const rows = accounts.filter(({ claim }) => !isZero(claim)).map(({ owner, subaccount, claim }) => [owner, subaccount, claim]);
  return [COLUMNS, ...rows].map((cells) => `${cells.join(",")}\n`).join("");
}

/** Ignores other columns, and rows with an amount of 0. Throws CommandFailure "usage". */
export function parseClaims(text: string, path: string): Repayment["payments"] {
  const [header, ...rows] = asInput(() => parseCsv(text, { keepsErrors: true })).rows;
  const names = header?.cells.map((cell) => cell.toLowerCase()) ?? [];
  if (COLUMNS.some((column) => names.filter((name) => name === column).length !== 1))
    throw usageFailure(`the first row of ${path} must name each of the columns ${COLUMNS.join(", ")} once`);
  return rows.flatMap(({ line, cells }) => {
    const [owner = "", subaccount = "", written = ""] = COLUMNS.map((column) => cells[names.indexOf(column)]);
    // A comma before exactly three digits may group thousands, so it is refused.
    const amount = /,\d{3}$/.test(written) ? written : written.replace(",", ".");
    if (cells.length > names.length || !/^[0-9a-f]{64}$/i.test(owner) || !/^\d+$/.test(subaccount) || !/^\d+(\.\d+)?$/.test(amount))
      throw usageFailure(`${path}, line ${line}: give 64 hex digits, the number of a subaccount, and an amount such as 1250.50`);
    return isZero(amount) ? [] : [{ owner: owner.toLowerCase(), subaccount: Number(subaccount), amount }];
  });
}
