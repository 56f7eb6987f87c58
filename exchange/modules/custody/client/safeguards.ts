/** A witness signs a void (CU16), quotes the fee (CU19), or stops credits (CU21). Each call may be repeated after a crash. */

import { inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import { accountOf } from "../../../../client/modules/session.ts";
import { bytesEqual } from "../../../../types/bytes.ts";
import { hasControls } from "../versions.ts";
import { isStopped } from "../wire/books.ts";
import { AMOUNT_LIMIT, QUOTE_INTERVAL_MS } from "../wire/terms.ts";
import { hasPosition, quoteSequenceOf, resumeSequenceOf, stopSequenceOf, voidSequenceOf } from "../wire/votes.ts";
import { type CustodyContext, hashOf, refusal, stateOf, UNREAD } from "./context.ts";
import { type PostedSignature, send, signatureBytesOf, type WitnessOptions, type WitnessOutcome } from "./witness.ts";

export async function signVoid(context: CustodyContext, given: PostedSignature, options: WitnessOptions = {}): Promise<WitnessOutcome> {
  const { raw } = context;
  const id = hashOf(given.id, "id");
  const signature = signatureBytesOf(given);
  return await send(context, raw.operations.signVoid({ id, round: given.round, signature }), options, async (signal) => {
    const { state, position } = await standingOf(context, signal);
    if (position < 0) throw refusal("notWitness");
    const { value: record, height } = orThrow(await raw.withdrawals.get({ id }, { signal, minHeight: state.height }), UNREAD);
    if (record === undefined) return { type: "known" };
    if (state.round !== given.round) throw refusal("staleRound");
    const { value: row } = orThrow(await raw.voids.get({ id }, { signal, minHeight: height }), UNREAD);
    if (row?.round !== given.round || !hasPosition(row.signers, position))
      return { type: "free", sequence: voidSequenceOf(record.number), height };
    const posted = row.signatures.subarray(position * signature.length, (position + 1) * signature.length);
    return { type: bytesEqual(posted, signature) ? "known" : "change" };
  });
}

export async function quoteFee(context: CustodyContext, fee: bigint, options: WitnessOptions = {}): Promise<WitnessOutcome> {
  if (typeof fee !== "bigint" || fee < 0n || fee >= AMOUNT_LIMIT)
    throw inputError(`A quote is a bigint of smallest units below 2^96, not ${show(fee)}.`);
  return await send(context, context.raw.operations.quoteFee({ fee }), options, async (signal) => {
    const { state, position } = await standingOf(context, signal);
    const own = state.witnesses[position];
    if (own === undefined) throw refusal("notWitness");
    if (own.quote === fee || state.timeMs < own.quotedAtMs + QUOTE_INTERVAL_MS) return { type: "known" };
    return { type: "free", sequence: quoteSequenceOf(own.quotedAtMs), height: state.height };
  });
}

export function stop(context: CustodyContext, options: WitnessOptions = {}): Promise<WitnessOutcome> {
  return send(context, context.raw.operations.stop({}), options, async (signal) => {
    const { state, position } = await standingOf(context, signal);
    if (hasPosition(state.stoppingWitnesses, position) || state.stoppingGuardian === context.client.account) return { type: "known" };
    // Only the chain knows whether the sender is the guardian, which pays a fee.
    if (position < 0) return { type: "change" };
    if (hasPosition(state.usedStops, position)) throw refusal("mayNotStop");
    return { type: "free", sequence: stopSequenceOf(state.round), height: state.height };
  });
}

export function resume(context: CustodyContext, options: WitnessOptions = {}): Promise<WitnessOutcome> {
  return send(context, context.raw.operations.resume({}), options, async (signal) => {
    const { state, position } = await standingOf(context, signal);
    if (hasPosition(state.stoppingWitnesses, position))
      return { type: "free", sequence: resumeSequenceOf(state.round), height: state.height };
    return { type: isStopped(state) ? "change" : "known" };
  });
}

/** The module's state, and the position of the client's account among the witnesses, or -1. Throws on a chain with version 1. */
export async function standingOf(context: CustodyContext, signal: AbortSignal | undefined) {
  const own = accountOf(context.session, undefined);
  const state = await stateOf(context, { signal });
  if (!hasControls(state.version)) throw inputError("This needs version 2 of custody. The validators activate it with an upgrade plan.");
  return { state, position: state.witnesses.findIndex(({ account }) => account === own) };
}
