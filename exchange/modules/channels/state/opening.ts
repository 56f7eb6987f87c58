/** CH1: opening, joining and deposits. */

import { type ChannelInput, type ChannelRecord, PERIOD_MS_MAX } from "../api.ts";
import { stateHashOf, ZEROS } from "../crypto/channel_state.ts";
import { type Context, isParty, totalsOf } from "./context.ts";

export function open(context: Context, { amount0, amount1, ...terms }: ChannelInput<"channelOpen">) {
  const { tables, bank, sender, parameters, chainId } = context;
  const [client, { provider, periodMs }] = [sender.id, terms];
  if (provider === client || terms.clientKey === terms.providerKey) return "badParties";
  if (periodMs < Math.max(1, parameters.periodMsMin) || periodMs > PERIOD_MS_MAX) return "badPeriod";
  // With the module's account in it, an asset cannot be closed and its number given to another (L24).
  for (const asset of [terms.asset0, terms.asset1]) bank.open({ asset });
  bank.take({ amount: parameters.deposit });
  const totals = totalsOf(context);
  const channel = totals.opened + 1;
  tables.totals.put({}, { ...totals, opened: channel });
  for (const account of [client, provider]) tables.parties.put({ account, channel }, {});
  context.emit.opened({ channel, client, provider });
  const shares = { client0: 0n, client1: 0n, provider0: 0n, provider1: 0n };
  const winner = { version: 0, hash: stateHashOf({ net: ZEROS, salt: ZEROS }), isFinal: false, net: ZEROS };
  const record = { chainId, client, ...terms, ...shares, deposit: parameters.deposit, phase: "offered", endsAtMs: 0, ...winner } as const;
  return add(context, record, { channel, amount0, amount1 });
}

export function join(context: Context, input: ChannelInput<"channelJoin">) {
  const record = context.tables.records.get({ channel: input.channel });
  if (record === undefined) return "channelNotFound";
  if (context.sender.id !== record.provider) return "notParty";
  if (record.phase !== "offered") return record.phase === "open" ? "alreadyJoined" : "alreadyClosing";
  return add(context, { ...record, phase: "open" }, input);
}

export function deposit(context: Context, input: ChannelInput<"channelDeposit">) {
  const record = context.tables.records.get({ channel: input.channel });
  if (record === undefined) return "channelNotFound";
  if (!isParty(context, record)) return "notParty";
  if (record.phase === "closing" || record.phase === "settled") return "alreadyClosing";
  if (record.phase === "offered" && context.sender.id === record.provider) return "notJoined";
  return add(context, record, input);
}

function add({ tables, bank, sender, emit }: Context, record: ChannelRecord, input: ChannelInput<"channelDeposit">): "ok" {
  const { channel, amount0, amount1 } = input;
  bank.take({ asset: record.asset0, amount: amount0 });
  bank.take({ asset: record.asset1, amount: amount1 });
  const shares =
    sender.id === record.client
      ? { client0: record.client0 + amount0, client1: record.client1 + amount1 }
      : { provider0: record.provider0 + amount0, provider1: record.provider1 + amount1 };
  tables.records.put({ channel }, { ...record, ...shares });
  emit.deposited({ ...input, sender: sender.id });
  return "ok";
}
