/** CM6: a witness stops and resumes credits, and the workload's debt is repaid or its withheld deposit reimbursed. */

import { type Script, type ScriptContext, send, waitFor } from "../../../../chaos/combined/script.ts";
import { rowsOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { Actor } from "../../../../chaos/workload/genesis.ts";
import { operation } from "../../../../chaos/workload/sending.ts";
import { custody } from "../api.ts";
import { stateOf } from "./reads.ts";
import { ASSET, castOf, DEBT } from "./workload.ts";

export const scripts = (context: ScriptContext): readonly Script[] => [stopBriefly(context), repay(context)];

const untilOpen = () => waitFor((ledger) => (stateOf(ledger)?.version ?? 0) > 1 && stateOf(ledger)?.isUnderRepair === false);

function* stopBriefly(context: ScriptContext): Script {
  const { witnesses, liar } = castOf(context);
  yield* untilOpen();
  yield send(witnesses[liar] as Actor, slotsOf(custody, "stop", {}), slotsOf(custody, "resume", {}));
  yield send(witnesses[liar] as Actor, slotsOf(custody, "quoteFee", { fee: 5n }));
  yield send(context.actors[0], slotsOf(custody, "setExit", { address: new Uint8Array(20).fill(7) }));
}

function* repay(context: ScriptContext): Script {
  const { customers, debtor, venue } = castOf(context);
  const key = { account: debtor.account, asset: ASSET };
  yield* untilOpen();
  yield send(debtor, operation("openAccount", key));
  const payer = yield* waitFor((ledger) =>
    customers.find(({ account }) => (ledger.query("account", { account, asset: ASSET }).record?.available ?? 0n) > DEBT),
  );
  yield send(payer, operation("transfer", { ...key, amount: DEBT }), slotsOf(custody, "cover", { amount: 1n }));
  if (stateOf(context.ledger())?.owed === DEBT) yield send(debtor, slotsOf(custody, "repay", {}));
  for (const { entry } of rowsOf(context.ledger(), custody, "withheld")) yield send(payer, slotsOf(custody, "reimburse", { entry }));
  yield send(venue, slotsOf(custody, "reclaim", {}));
}
