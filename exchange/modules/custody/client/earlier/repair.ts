/** CU25, CU26: approves the list of a repair of version 2, carries it out, and reopens withdrawals. It is frozen.
 *  CU125: in version 3 only the reopening is left. */

import { inputError, orThrow } from "../../../../../client/modules/errors.ts";
import type { OperationOptions } from "../../../../../client/modules/interface.ts";
import { accountOf } from "../../../../../client/modules/session.ts";
import { openAccount } from "../../../../../client/operations.ts";
import { type AccountId, ZERO_HASH } from "../../../../../types/ids.ts";
import type { CustodyState, RecoveryStep } from "../../api.ts";
import { linkSteps, stepHashOf } from "../../crypto/hashes.ts";
import { deficitOf, isStopped } from "../../wire/books.ts";
import type { RepairList } from "../../wire/repair_list.ts";
import { approvalSequenceOf, isSameApproval } from "../../wire/votes.ts";
import { type CustodyContext, refusal, stateOf, UNREAD, versionOf } from "../context.ts";
import { status } from "../reads.ts";
import { outcomeOf, type RepairOutcome, reopen } from "../recovery.ts";
import { standingOf } from "../safeguards.ts";
import { send, type WitnessOptions, type WitnessOutcome } from "../witness.ts";

const STEPS_IN_TRANSACTION = 8;

export async function approveRepair(context: CustodyContext, list: RepairList, options: WitnessOptions = {}): Promise<WitnessOutcome> {
  const { raw, session } = context;
  const { approval, linked } = await linkOnChain(context, list);
  if (await hasNoLists(context, list, options.signal)) return "known";
  return send(context, raw.operations.approve(approval), options, async (signal) => {
    const { state, position } = await standingOf(context, signal);
    if (position < 0) throw refusal("notWitness");
    if (remainingOf(state, list, linked) !== undefined) return { type: "known" };
    if (!state.isUnderRepair) throw refusal("noRepair");
    if (isStopped(state)) throw refusal("creditsStopped");
    if (state.progress !== list.progress) throw refusal("staleList");
    const key = { witness: accountOf(session, undefined) };
    const { value: ballot, height } = orThrow(await raw.ballots.get(key, { signal, minHeight: state.height }), UNREAD);
    if (ballot?.progress !== list.progress) return { type: "free", sequence: approvalSequenceOf(list.progress), height };
    return { type: isSameApproval(ballot, approval) ? "known" : "change" };
  });
}

export async function applyRepair(context: CustodyContext, list: RepairList, given: OperationOptions = {}): Promise<RepairOutcome> {
  const { client, raw } = context;
  const { signal } = given;
  const options = { sealed: false, ...given };
  const { approval, linked } = await linkOnChain(context, list);
  if (await hasNoLists(context, list, signal)) return reopen(context, given);
  let { state } = await standingOf(context, signal);
  if (state.isUnderRepair && state.progress === list.progress)
    state = await stateOf(context, { signal, minHeight: (await client.send([raw.operations.confirm(approval)], options)).height });
  const remaining = state.isUnderRepair ? remainingOf(state, list, linked) : [];
  if (remaining === undefined) throw refusal("staleList");
  if (remaining.length > 0) for (const key of list.openings) await ensureOpen(context, key, options);
  for (let at = 0; at < remaining.length; at += STEPS_IN_TRANSACTION) {
    const operations = remaining.slice(at, at + STEPS_IN_TRANSACTION).map((step) => raw.operations.recover(step));
    state = await stateOf(context, { signal, minHeight: (await client.send(operations, options)).height });
  }
  while (state.isUnderRepair ? deficitOf(state) <= state.deficitMax : state.heldCount > 0)
    state = await stateOf(context, { signal, minHeight: (await client.send([raw.operations.reopen({})], options)).height });
  return outcomeOf(await status(context, { signal, minHeight: state.height }));
}

/** Throws if the chain has version 3 and the list would take money back, so that nobody believes that it has. */
async function hasNoLists(context: CustodyContext, list: RepairList, signal: AbortSignal | undefined): Promise<boolean> {
  if ((await versionOf(context, { signal })) < 3) return false;
  if (list.steps.length > 0) throw refusal("noLists");
  return true;
}

async function linkOnChain({ client }: CustodyContext, list: RepairList): Promise<ReturnType<typeof linkSteps>> {
  if (list.chainId !== (await client.chain()).chainId) throw inputError(`This list is for another chain, ${list.chainId}.`);
  return linkSteps(list);
}

/** Undefined unless this is the list that the venue has confirmed last. */
function remainingOf(state: CustodyState, list: RepairList, linked: readonly RecoveryStep[]): readonly RecoveryStep[] | undefined {
  const done = state.progress - list.progress - 1;
  if (!state.isApproved || done < 0 || done > linked.length) return undefined;
  const next = linked[done];
  return state.nextStep === (next === undefined ? ZERO_HASH : stepHashOf(next)) ? linked.slice(done) : undefined;
}

async function ensureOpen(
  { client }: CustodyContext,
  key: { readonly account: AccountId; readonly asset: number },
  options: OperationOptions,
): Promise<void> {
  const { available } = await client.read((rpc) => rpc.account(key, { nonces: 0, signal: options.signal }));
  if (available === undefined) await client.send([openAccount(key)], options);
}
