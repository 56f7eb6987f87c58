/** Custody in a node: metrics by which an operator sees a witness lag, or books that need a repair. The routes and the indexes of events
 *  come from the declaration. */

import type { NodeModule } from "../../../../node/modules/interface.ts";
import { type CustodyState, custody } from "../api.ts";
import { isStopped, uncoveredOf } from "../wire/books.ts";

const SUMS = [
  ["supply", "What accounts hold of the custody's asset, in whole units.", (state) => state.supply],
  ["waiting", "Deposits that could not be credited yet, in whole units.", (state) => state.waiting],
  ["unpaid", "Withdrawals whose payment has not been reported, in whole units.", (state) => state.unpaid],
  ["deficit", "Undone credits and payments without a record, less what has covered them, in whole units.", uncoveredOf],
] as const satisfies readonly (readonly [string, string, (state: CustodyState) => bigint])[];

const COUNTS = [
  ["entries", "Entries of the contract's log that the chain has applied.", (state) => state.count],
  ["alarms", "Entries that credited nobody, or paid a withdrawal without a record.", (state) => state.alarms],
  ["open_withdrawals", "Withdrawals whose payment has not been reported.", (state) => state.openCount],
  ["held_withdrawals", "Withdrawals that a repair holds.", (state) => state.heldCount],
  ["stopped", "1 while a witness or the guardian stops credits.", (state) => Number(isStopped(state))],
  ["under_repair", "1 while a repair keeps withdrawals closed.", (state) => Number(state.isUnderRepair)],
] as const satisfies readonly (readonly [string, string, (state: CustodyState) => number])[];

export const node: NodeModule = {
  addMetrics({ gauge }, { core }) {
    const ofState =
      <Value>(read: (state: CustodyState) => Value) =>
      (): Value | undefined => {
        const result = core.declared?.active.find(({ api }) => api.id === custody.id && api.name === custody.name)?.query("overview", {});
        return result?.ok === true && result.output !== undefined ? read(result.output as CustodyState) : undefined;
      };
    for (const [name, help, read] of COUNTS) gauge(`custody_${name}`, help, ofState(read));
    for (const [name, help, read] of SUMS) {
      const inWholeUnits = ofState((state) => Number(read(state)) / 10 ** state.decimals);
      gauge(`custody_${name}`, help, inWholeUnits);
    }
    const reported = ofState(({ witnesses }) => witnesses.map((each) => [{ witness: each.account }, each.reported] as const));
    gauge("custody_reported", "The highest entry on which a witness has voted in this round.", () => reported() ?? [], ["witness"]);
  },
};
