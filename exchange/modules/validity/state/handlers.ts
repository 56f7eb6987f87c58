/** The handlers that all versions have. ZK9 the venue creates and retires rollups. The state has no verifier of its own: a node brings it (ZK1). */

import { type BlockInfo, decoded } from "../../../../ledger/modules/interface.ts";
import { advanceDisputeTime, disputeTimeOf } from "../../../../types/modules/dispute_time.ts";
import { ROLLUP_NUMBER_MAX, ROLLUPS_MAX } from "../api.ts";
import { claim, deposit, open, requestExit } from "./accounts.ts";
import { type Context, type Input, rollupsOf } from "./context.ts";
import { fundsOf } from "./funds.ts";
import { settle } from "./settle.ts";

/** A full batch in which everybody withdraws takes about 900, and more with commitments. */
const OPERATION_WORK = 2_048;

export function handlersOf(context: Context) {
  const { tables, parameters } = context;
  return {
    funds: fundsOf(context),
    operations: {
      create: decoded(context, "create", (input) => create(context, input)),
      retire: decoded(context, "retire", (input) => retire(context, input)),
      setUrl: decoded(context, "setUrl", (input) => setUrl(context, input)),
      open: decoded(context, "open", (input) => open(context, input)),
      deposit: decoded(context, "deposit", (input) => deposit(context, input)),
      settle: decoded(context, "settle", (input) => settle(context, input)),
      exit: decoded(context, "exit", (input) => requestExit(context, input)),
      claim: decoded(context, "claim", (input) => claim(context, input)),
    },
    withProof: ["settle"] as const,
    // GW16: of a full proof.
    proofWork: 350_000,
    // ZK8: by MK28 an operation with this hook stands alone.
    verify: { claim: () => true },
    queries: { status: () => ({ ...parameters, disputeMs: disputeTimeOf(tables.clock), rollups: rollupsOf(context) }) },
    beginBlock: ({ timeMs }: BlockInfo) => advanceDisputeTime(tables.clock, timeMs),
    work: { operation: OPERATION_WORK },
  };
}

function create(context: Context, terms: Input<"create">) {
  if (!context.venue.isApproved()) return "notApproved";
  const all = rollupsOf(context);
  if (all.length === ROLLUP_NUMBER_MAX || all.filter(({ isRetired }) => !isRetired).length === ROLLUPS_MAX) return "tooManyRollups";
  context.bank.open({ asset: terms.asset });
  const rollup = all.length + 1;
  const empty = { url: "", isRetired: false, escrow: 0n, lastId: 0, batches: 0, triedAtMs: 0 };
  context.tables.rollups.put({ rollup }, { ...terms, ...empty, createdOn: context.chainId });
  context.emit.created({ rollup, ...terms });
  return "ok";
}

function retire({ tables, venue, emit }: Context, key: Input<"retire">) {
  if (!venue.isApproved()) return "notApproved";
  const record = tables.rollups.get(key);
  if (record === undefined) return "rollupNotFound";
  if (record.isRetired) return "rollupRetired";
  tables.rollups.put(key, { ...record, isRetired: true });
  emit.retired(key);
  return "ok";
}

function setUrl({ tables, sender }: Context, { rollup, url }: Input<"setUrl">) {
  const record = tables.rollups.get({ rollup });
  if (record === undefined) return "rollupNotFound";
  if (record.operator !== sender.id) return "notOperator";
  tables.rollups.put({ rollup }, { ...record, url });
  return "ok";
}
