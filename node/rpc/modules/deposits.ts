/** `GET /v1/deposits`: the present price of a row in each table, and what an account has locked (RW2, RW4). */

import { REVISION_MODULES, revision } from "../../../types/modules/revision.ts";
import { type DepositsResponse, depositsRoute } from "../../../types/rpc/deposits.ts";
import { type ServedRoute, serve } from "../http/serve.ts";
import type { ModulesCore } from "./core.ts";

export function serveDeposits({ ledger }: Pick<ModulesCore, "ledger">): ServedRoute {
  return serve(depositsRoute, ({ account }) => {
    const tables = ledger
      .query("tableSizes")
      .flatMap(({ table, count, countMax, deposit }) =>
        deposit === undefined ? [] : [{ table, deposit, rows: count, rowsMax: countMax }],
      );
    const prices = { height: ledger.height, recordDeposit: ledger.query("recordDeposit"), tables };
    if (account === undefined) return prices;
    const depositors = ledger.modules.active.find(({ api }) => REVISION_MODULES.includes(api))?.tables[revision.tables.depositors.name];
    const locked = depositors?.get({ account }) as DepositsResponse["locked"];
    return { ...prices, locked: locked ?? { amount: 0n, rows: 0 } };
  });
}
