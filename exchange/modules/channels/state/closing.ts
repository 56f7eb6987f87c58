/** CH5: the challenge period, and the states that are sent within it. */

import type { Priority } from "../../../../ledger/modules/interface.ts";
import { disputeTimeOf } from "../../../../types/modules/dispute_time.ts";
import type { ChannelInput, ChannelRecord } from "../api.ts";
import { isSignedBy, type SignedFields, stateHashOf, stateSigningBytes, takesFirmState, ZEROS } from "../crypto/channel_state.ts";
import { type Context, isParty, totalsOf } from "./context.ts";
import { settleAt } from "./payout.ts";

type Signatures = Pick<ChannelInput<"channelSubmit">, "clientSignature" | "providerSignature">;
type Submitted = SignedFields & Signatures & { readonly net: string };

export function close(context: Context, { channel }: ChannelInput<"channelClose">) {
  const { tables } = context;
  const record = tables.records.get({ channel });
  if (record === undefined) return "channelNotFound";
  if (!isParty(context, record)) return "notParty";
  if (record.phase === "closing" || record.phase === "settled") return "alreadyClosing";
  // No state counts before the provider has joined, so there is nothing to wait for.
  if (record.phase === "offered") return settleAt(context, { channel, record, net: ZEROS });
  tables.records.put({ channel }, { ...record, phase: "closing", endsAtMs: disputeTimeOf(tables.clock) + record.periodMs });
  context.emit.closing({ channel, sender: context.sender.id, version: 0 });
  return "ok";
}

/** The state and its channel, if the chain takes it now. It only reads. */
export function findFirm(context: Context, input: ChannelInput<"channelSubmit">) {
  if (input.version % 2 !== 0) return "badVersion";
  return findChallenge(context, { ...input, expiryMs: 0, net: ZEROS });
}

export function findQuote(context: Context, input: ChannelInput<"channelSubmitQuote">) {
  if (input.version % 2 !== 1) return "badVersion";
  if (context.block.timeMs >= input.expiryMs) return "quoteExpired";
  return findChallenge(context, { ...input, hash: stateHashOf({ net: input.net, salt: ZEROS }), isFinal: false });
}

function findChallenge(context: Context, submitted: Submitted) {
  const [{ tables }, { channel, version }] = [context, submitted];
  const record = tables.records.get({ channel });
  if (record === undefined) return "channelNotFound";
  if (record.phase === "offered") return "notJoined";
  const [nowMs, isOpen] = [disputeTimeOf(tables.clock), record.phase === "open"];
  if (isOpen && !isParty(context, record)) return "notParty";
  const isInTime = version % 2 === 0 ? takesFirmState(record, nowMs) : nowMs < record.endsAtMs;
  if (record.phase === "settled" || !(isOpen || isInTime)) return "periodOver";
  if (version <= record.version) return "staleVersion";
  return isSignedByBoth(context, record, submitted) ? { record, submitted } : "badStateSignature";
}

type Found = ReturnType<typeof findFirm | typeof findQuote>;

/** CH12: whether the channel's period runs. Otherwise no firm state has a deadline. */
export function isPeriodRunning({ tables }: Context, channel: number): boolean {
  const record = tables.records.get({ channel });
  return record?.phase === "closing" && disputeTimeOf(tables.clock) < record.endsAtMs;
}

/** CH12: a higher version displaces a lower one, so a cheater's old states cannot keep the newest out. */
export const priorityOf = (found: Found): Priority | undefined =>
  typeof found === "string" ? undefined : { key: String(found.submitted.channel), rank: found.submitted.version };

export function challenge(context: Context, found: Found) {
  if (typeof found === "string") return found;
  const [{ tables, emit, sender }, { record, submitted }] = [context, found];
  const { channel, version, hash, isFinal, net } = submitted;
  const [nowMs, isOpen] = [disputeTimeOf(tables.clock), record.phase === "open"];
  const endsAtMs = isFinal ? nowMs : isOpen ? nowMs + record.periodMs : record.endsAtMs;
  tables.records.put({ channel }, { ...record, phase: "closing", endsAtMs, version, hash, isFinal, net });
  if (isOpen) {
    emit.closing({ channel, sender: sender.id, version });
    return "ok";
  }
  const totals = totalsOf(context);
  tables.totals.put({}, { ...totals, overruled: totals.overruled + 1 });
  emit.overruled({ channel, sender: sender.id, version, replaced: record.version });
  return "ok";
}

/** CH16: `channelSubmit`, which also stores the encrypted content. */
export function submitContent(context: Context, { encrypted, ...signed }: ChannelInput<"channelSubmitContent">) {
  const result = challenge(context, findFirm(context, signed));
  if (result === "ok") context.tables.contents.put({ channel: signed.channel }, { encrypted });
  return result;
}

function isSignedByBoth({ verifyEd25519 }: Context, { chainId, clientKey, providerKey }: ChannelRecord, submitted: Submitted): boolean {
  const message = stateSigningBytes(chainId, submitted);
  if (!isSignedBy(verifyEd25519, clientKey, message, submitted.clientSignature)) return false;
  return isSignedBy(verifyEd25519, providerKey, message, submitted.providerSignature);
}
