/** Connects the rollups module to the kernel (SPEC.md). */

import { decoded, decodedPriority, implement, type Priority } from "../../../../ledger/modules/interface.ts";
import { advanceDisputeTime } from "../../../../types/modules/dispute_time.ts";
import type { DisputeKey } from "../api.ts";
import { rollups } from "../api.ts";
import { ROLLUP_RECORDS_MAX, stakeOf } from "../wire/terms.ts";
import { create, post, send } from "./batches.ts";
import { claim, confirm, freeRecords } from "./claims.ts";
import { type Context, collect } from "./context.ts";
import { bisect, choose, dispute, findDisputable, findDue, findProvable, prove, settle } from "./disputes.ts";
import { exit } from "./exits.ts";
import { fundsOf } from "./funds.ts";
import { createQueries } from "./queries.ts";

export const state = implement(rollups, (context: Context) => ({
  funds: fundsOf(context),
  operations: {
    create: decoded(context, "create", (input) => create(context, input)),
    batch: decoded(context, "batch", (input) => post(context, input)),
    send: decoded(context, "send", (input) => send(context, input)),
    claim: decoded(context, "claim", (input) => claim(context, input)),
    confirm: decoded(context, "confirm", (input) => confirm(context, input)),
    dispute: decoded(context, "dispute", (input) => dispute(context, input)),
    bisect: decoded(context, "bisect", (input) => bisect(context, input)),
    choose: decoded(context, "choose", (input) => choose(context, input)),
    prove: decoded(context, "prove", (input) => prove(context, input)),
    settle: decoded(context, "settle", (input) => settle(context, input)),
    exit: decoded(context, "exit", (input) => exit(context, input)),
    collect: decoded(context, "collect", () => collect(context)),
  },
  // OR8: by MK28 an operation with this hook stands alone, so no later failure can take the one attempt back.
  verify: { prove: () => true },
  urgent: {
    dispute: decodedPriority(context, "dispute", (input) => {
      const found = findDisputable(context, input);
      const canPay = typeof found !== "string" && context.bank.balanceOf({ account: context.sender.id }) >= stakeOf(found.record.bond);
      return canPay ? priorityOf(found) : undefined;
    }),
    bisect: decodedPriority(context, "bisect", (input) => priorityOf(findDue(context, "bisect", input))),
    choose: decodedPriority(context, "choose", (input) =>
      priorityOf(findDue(context, "choose", { ...input, challenger: context.sender.id })),
    ),
    prove: decodedPriority(context, "prove", (input) => priorityOf(findProvable(context, input))),
  },
  fullness: {
    batches: ({ rollup, batch }) => unfreedOf(batch, context.tables.rollups.get({ rollup })?.freedBatches),
    inbox: ({ rollup, entry }) => unfreedOf(entry, context.tables.rollups.get({ rollup })?.freedInbox),
  },
  queries: createQueries(context),
  beginBlock: ({ timeMs }) => advanceDisputeTime(context.tables.clock, timeMs),
  endBlock: () => freeRecords(context),
}));

/** OR16: the records of one rollup below the number `next`. A rollup that is being created has freed none. */
const unfreedOf = (next: number, freed = 0) => ({ used: next - freed, max: ROLLUP_RECORDS_MAX });

/** OR13: the key is the dispute, each of which locks a stake. */
const priorityOf = (found: string | { readonly key: DisputeKey }): Priority | undefined =>
  typeof found === "string" ? undefined : { key: `${found.key.rollup} ${found.key.claim} ${found.key.challenger}` };
