/** CM6: the builders' operations by name, and a builder that registers and leaves. */

import { type Script, type ScriptContext, send, waitFor } from "../../../chaos/combined/script.ts";
import type { LegacyOperations } from "../../../chaos/modules/declared.ts";
import { BUILDER_BOND_MIN } from "../../../chaos/workload/genesis.ts";
import { operation } from "../../../chaos/workload/sending.ts";
import { BUILDER_UNBONDING_HEIGHTS } from "../../../types/limits.ts";
import { OPERATION_KINDS } from "../../../types/transactions/transaction.ts";

const names = ["builderRegister", "builderUnbond", "builderWithdraw"] as const;

export const legacyOperations: LegacyOperations = { names, nameOfSlot: ({ kind }) => names.find((name) => OPERATION_KINDS[name] === kind) };

export const scripts = (context: ScriptContext): readonly Script[] => (context.scenario.builders === undefined ? [] : [leave(context)]);

function* leave({ actors: [builder], ledger }: ScriptContext): Script {
  yield send(builder, operation("builderRegister", { account: builder.account, amount: BUILDER_BOND_MIN }), operation("builderUnbond"));
  const dueHeight = ledger().height + BUILDER_UNBONDING_HEIGHTS;
  yield* waitFor(({ height }) => height >= dueHeight);
  yield send(builder, operation("builderWithdraw"));
}
