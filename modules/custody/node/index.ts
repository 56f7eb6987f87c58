/** Custody in a node: metrics by which an operator sees a witness lag, or books that need a repair. The routes and the indexes of events
 *  come from the declaration. */

import type { NodeModule } from "../../../node/modules/interface.ts";
import { type CustodyState, custody } from "../api.ts";

const SUMS = [
  ["supply", "What accounts hold of the custody's asset, in whole units.", (state) => state.supply],
  ["waiting", "Deposits that could not be credited yet, in whole units.", (state) => state.waiting],
  ["unpaid", "Withdrawals whose payment has not been reported, in whole units.", (state) => state.unpaid],
  ["deficit", "Undone credits and payments without a record, in whole units.", (state) => state.owed + state.unmatched],
] as const satisfies readonly (readonly [string, string, (state: CustodyState) => bigint])[];

export const node: NodeModule = {
  addMetrics({ gauge }, { core }) {
    const ofState =
      <Value>(read: (state: CustodyState) => Value) =>
      (): Value | undefined => {
        const result = core.declared?.active.find(({ api }) => api.id === custody.id && api.name === custody.name)?.query("status", {});
        return result?.ok === true && result.output !== undefined ? read(result.output as CustodyState) : undefined;
      };
    const [count, alarms, open] = [ofState((state) => state.count), ofState((state) => state.alarms), ofState((state) => state.openCount)];
    gauge("custody_entries", "Entries of the contract's log that the chain has applied.", count);
    gauge("custody_alarms", "Entries that credited nobody, or paid a withdrawal without a record.", alarms);
    gauge("custody_open_withdrawals", "Withdrawals whose payment has not been reported.", open);
    for (const [name, help, read] of SUMS) {
      const inWholeUnits = ofState((state) => Number(read(state)) / 10 ** state.decimals);
      gauge(`custody_${name}`, help, inWholeUnits);
    }
    const reported = ofState(({ witnesses }) => witnesses.map((each) => [{ witness: each.account }, each.reported] as const));
    gauge("custody_reported", "The highest entry on which a witness has voted in this round.", () => reported() ?? [], ["witness"]);
  },
};
