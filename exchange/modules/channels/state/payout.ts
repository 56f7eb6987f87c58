/** CH6: settling a channel at its winning state, and paying the parties. */

import type { AccountId } from "../../../../types/ids.ts";
import { disputeTimeOf } from "../../../../types/modules/dispute_time.ts";
import type { ChannelInput, ChannelRecord } from "../api.ts";
import { decodeNet, sharesAfter, stateHashOf } from "../crypto/channel_state.ts";
import type { Context } from "./context.ts";

export function settle(context: Context, { channel, net, salt }: ChannelInput<"channelSettle">) {
  const record = context.tables.records.get({ channel });
  if (record === undefined) return "channelNotFound";
  if (record.phase !== "closing" || disputeTimeOf(context.tables.clock) < record.endsAtMs) return "notDue";
  if (stateHashOf({ net, salt }) !== record.hash) return "wrongState";
  context.tables.contents.delete({ channel });
  return settleAt(context, { channel, record, net });
}

export function settleAt(
  { tables, emit }: Context,
  { channel, record, net }: { readonly channel: number; readonly record: ChannelRecord; readonly net: string },
): "ok" {
  const shares = sharesAfter(record, decodeNet(net));
  tables.records.put({ channel }, { ...record, ...shares, phase: "settled" });
  emit.settled({ channel, version: record.version, asset0: record.asset0, asset1: record.asset1, ...shares });
  return "ok";
}

export function collect({ tables, bank, emit }: Context, { channel }: ChannelInput<"channelCollect">) {
  const record = tables.records.get({ channel });
  if (record === undefined) return "channelNotFound";
  if (record.phase !== "settled") return "notSettled";
  const { client, provider, asset0, asset1 } = record;
  let payments = 0;
  /** Returns what is still owed. */
  const pay = (to: AccountId, asset: number, amount: bigint): bigint => {
    if (amount === 0n || bank.tryPay({ to, asset, amount }) !== "ok") return amount;
    emit.collected({ channel, to, asset, amount });
    payments++;
    return 0n;
  };
  const left = {
    client0: pay(client, asset0, record.client0),
    client1: pay(client, asset1, record.client1),
    provider0: pay(provider, asset0, record.provider0),
    provider1: pay(provider, asset1, record.provider1),
  };
  if (Object.values(left).every((amount) => amount === 0n) && pay(client, bank.feeAsset, record.deposit) === 0n) {
    tables.records.delete({ channel });
    for (const account of [client, provider]) tables.parties.delete({ account, channel });
    return "ok";
  }
  tables.records.put({ channel }, { ...record, ...left });
  return payments > 0 ? "ok" : "nothingPaid";
}
