/** The model of channels. It shares only the declaration with `state/`: it has its own clock, hashes, signing bytes and arithmetic. */

import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { decoded, implement, type ModuleContext } from "../../../../ledger/modules/interface.ts";
import type { ChannelInput, ChannelRecord } from "../api.ts";
import { channels } from "../api.ts";

type Context = ModuleContext<typeof channels>;
type Sent = ChannelInput<"channelSubmit"> & { readonly expiryMs: number; readonly net: string };

const ZERO = "0".repeat(64);

export const model = implement(channels, (context) => {
  const { tables, block, parameters } = context;
  const listed = (from: number) => tables.records.list({ from: { channel: from }, limit: 1_000 }).entries;
  const pageOf = (entries: ReturnType<typeof listed>) => ({
    channels: entries.slice(0, 50).map(({ key, value }) => ({ ...key, ...value })),
  });
  const on =
    <Input extends { readonly channel: number }, Result>(handler: (context: Context, record: ChannelRecord, input: Input) => Result) =>
    (input: Input) => {
      const record = tables.records.get({ channel: input.channel });
      return record === undefined ? ("channelNotFound" as const) : handler(context, record, input);
    };
  return {
    beginBlock({ timeMs }) {
      const last = tables.clock.get({});
      tables.clock.put({}, { timeMs, disputeMs: last === undefined ? 0 : last.disputeMs + Math.min(2_000, timeMs - last.timeMs) });
    },
    operations: {
      channelOpen: decoded(context, "channelOpen", (input) => open(context, input)),
      channelJoin: decoded(context, "channelJoin", on(join)),
      channelDeposit: decoded(context, "channelDeposit", on(deposit)),
      channelClose: decoded(context, "channelClose", on(close)),
      channelSubmit: decoded(context, "channelSubmit", (input) =>
        input.version % 2 === 1 ? "badVersion" : on(send)({ ...input, expiryMs: 0, net: ZERO }),
      ),
      channelSubmitQuote: decoded(context, "channelSubmitQuote", (input) => {
        if (input.version % 2 === 0) return "badVersion";
        return input.expiryMs > block.timeMs ? on(send)({ ...input, hash: hashOf(input.net + ZERO), isFinal: false }) : "quoteExpired";
      }),
      channelSettle: decoded(context, "channelSettle", on(show)),
      channelCollect: decoded(context, "channelCollect", on(collect)),
      channelSubmitContent: decoded(context, "channelSubmitContent", (input) => {
        const result = input.version % 2 === 1 ? "badVersion" : on(send)({ ...input, expiryMs: 0, net: ZERO });
        if (result === "ok") tables.contents.put({ channel: input.channel }, { encrypted: input.encrypted });
        return result;
      }),
    },
    queries: {
      status: () => ({ ...parameters, ...totalsOf(context), disputeMs: nowOf(context), live: tables.records.count }),
      channelsFrom: ({ from }) => pageOf(listed(from)),
      channelsOf: ({ account, from }) => pageOf(listed(from).filter(({ value }) => [value.client, value.provider].includes(account))),
    },
  };
});

const hashOf = (hex: string): string => createHash("sha256").update(Buffer.from(hex, "hex")).digest("hex");
const nowOf = ({ tables }: Context): number => tables.clock.get({})?.disputeMs ?? 0;
const totalsOf = ({ tables }: Context) => tables.totals.get({}) ?? { opened: 0, overruled: 0 };
const isStranger = ({ sender }: Context, record: ChannelRecord): boolean => sender.id !== record.client && sender.id !== record.provider;
const isEnding = ({ phase }: ChannelRecord): boolean => phase !== "offered" && phase !== "open";

function open(context: Context, input: ChannelInput<"channelOpen">) {
  const { tables, bank, sender, parameters } = context;
  const { amount0, amount1, ...terms } = input;
  if (input.provider === sender.id || input.clientKey === input.providerKey) return "badParties";
  if (input.periodMs === 0 || input.periodMs < parameters.periodMsMin || input.periodMs > 2_592_000_000) return "badPeriod";
  bank.open({ asset: input.asset0 });
  bank.open({ asset: input.asset1 });
  bank.take({ amount: parameters.deposit });
  const { opened, overruled } = totalsOf(context);
  const channel = opened + 1;
  tables.totals.put({}, { opened: channel, overruled });
  tables.parties.put({ account: sender.id, channel }, {});
  tables.parties.put({ account: input.provider, channel }, {});
  context.emit.opened({ channel, client: sender.id, provider: input.provider });
  const empty = { client0: 0n, client1: 0n, provider0: 0n, provider1: 0n, endsAtMs: 0, version: 0, isFinal: false, net: ZERO };
  const record = {
    ...terms,
    ...empty,
    chainId: context.chainId,
    client: sender.id,
    deposit: parameters.deposit,
    hash: hashOf(ZERO + ZERO),
  };
  return deposit(context, { ...record, phase: "offered" }, { channel, amount0, amount1 });
}

function join(context: Context, record: ChannelRecord, input: ChannelInput<"channelJoin">) {
  if (context.sender.id !== record.provider) return "notParty";
  if (record.phase === "open") return "alreadyJoined";
  return isEnding(record) ? "alreadyClosing" : deposit(context, { ...record, phase: "open" }, input);
}

function deposit(context: Context, record: ChannelRecord, input: ChannelInput<"channelDeposit">) {
  if (isStranger(context, record)) return "notParty";
  if (isEnding(record)) return "alreadyClosing";
  const role = context.sender.id === record.client ? "client" : "provider";
  if (role === "provider" && record.phase === "offered") return "notJoined";
  const after = { ...record };
  for (const at of [0, 1] as const) {
    context.bank.take({ asset: record[`asset${at}`], amount: input[`amount${at}`] });
    after[`${role}${at}`] += input[`amount${at}`];
  }
  context.tables.records.put({ channel: input.channel }, after);
  context.emit.deposited({ ...input, sender: context.sender.id });
  return "ok";
}

function close(context: Context, record: ChannelRecord, { channel }: ChannelInput<"channelClose">) {
  if (isStranger(context, record)) return "notParty";
  if (isEnding(record)) return "alreadyClosing";
  if (record.phase === "offered") return divide(context, record, { channel, net: ZERO });
  context.tables.records.put({ channel }, { ...record, phase: "closing", endsAtMs: nowOf(context) + record.periodMs });
  context.emit.closing({ channel, sender: context.sender.id, version: 0 });
  return "ok";
}

function send(context: Context, record: ChannelRecord, sent: Sent) {
  const { channel, version, hash, isFinal, net } = sent;
  const [nowMs, sender] = [nowOf(context), context.sender.id];
  if (record.phase === "offered") return "notJoined";
  if (record.phase === "settled") return "periodOver";
  if (record.phase === "open" && isStranger(context, record)) return "notParty";
  const isWithheld = record.version % 2 === 0 && record.version !== 0 && !record.isFinal;
  if (record.phase === "closing" && nowMs >= record.endsAtMs && !(isWithheld && sent.expiryMs === 0)) return "periodOver";
  if (record.version >= version) return "staleVersion";
  const numbers = Buffer.alloc(25, Number(isFinal));
  for (const [at, value] of [channel, version, sent.expiryMs].entries()) numbers.writeBigUInt64LE(BigInt(value), 8 * at);
  const message = Buffer.concat([Buffer.from("sls/channel/1".padEnd(16, "\0")), Buffer.from(record.chainId + hash, "hex"), numbers]);
  for (const role of ["client", "provider"] as const) {
    const [key, signature] = [Buffer.from(record[`${role}Key`], "hex"), sent[`${role}Signature`]];
    if (signature.length !== 64 || !context.verifyEd25519(key, message, signature)) return "badStateSignature";
  }
  const after = { ...record, phase: "closing" as const, version, hash, isFinal, net };
  if (record.phase === "open") {
    after.endsAtMs = nowMs + record.periodMs;
    context.emit.closing({ channel, sender, version });
  } else {
    context.tables.totals.put({}, { ...totalsOf(context), overruled: totalsOf(context).overruled + 1 });
    context.emit.overruled({ channel, sender, version, replaced: record.version });
  }
  context.tables.records.put({ channel }, isFinal ? { ...after, endsAtMs: nowMs } : after);
  return "ok";
}

function show(context: Context, record: ChannelRecord, input: ChannelInput<"channelSettle">) {
  if (!(record.phase === "closing" && record.endsAtMs <= nowOf(context))) return "notDue";
  if (hashOf(input.net + input.salt) !== record.hash) return "wrongState";
  context.tables.contents.delete({ channel: input.channel });
  return divide(context, record, input);
}

function divide(context: Context, record: ChannelRecord, { channel, net }: { readonly channel: number; readonly net: string }): "ok" {
  const { client0, client1, provider0, provider1, asset0, asset1, version } = record;
  const shares = { client0, client1, provider0, provider1 };
  for (const at of [0, 1] as const) {
    const bigEndian = Buffer.from(net.slice(32 * at, 32 * at + 32), "hex").reverse();
    let moved = BigInt.asIntN(128, BigInt(`0x${bigEndian.toString("hex")}`));
    if (moved > record[`client${at}`]) moved = record[`client${at}`];
    if (moved < -record[`provider${at}`]) moved = -record[`provider${at}`];
    shares[`client${at}`] -= moved;
    shares[`provider${at}`] += moved;
  }
  context.tables.records.put({ channel }, { ...record, ...shares, phase: "settled" });
  context.emit.settled({ channel, version, asset0, asset1, ...shares });
  return "ok";
}

function collect({ tables, bank, emit }: Context, record: ChannelRecord, { channel }: ChannelInput<"channelCollect">) {
  if (record.phase !== "settled") return "notSettled";
  const owed = [
    { field: "client0", to: record.client, asset: record.asset0 },
    { field: "client1", to: record.client, asset: record.asset1 },
    { field: "provider0", to: record.provider, asset: record.asset0 },
    { field: "provider1", to: record.provider, asset: record.asset1 },
    { field: "deposit", to: record.client, asset: bank.feeAsset },
  ] as const;
  const after = { ...record };
  let isBlocked = false;
  for (const { field, to, asset } of owed) {
    const amount = record[field];
    if (amount === 0n || (field === "deposit" && isBlocked)) continue;
    if (bank.tryPay({ to, asset, amount }) === "ok") {
      after[field] = 0n;
      emit.collected({ channel, to, asset, amount });
    } else isBlocked = true;
  }
  if (isBlocked) {
    tables.records.put({ channel }, after);
    return owed.some(({ field }) => after[field] !== record[field]) ? "ok" : "nothingPaid";
  }
  tables.records.delete({ channel });
  tables.parties.delete({ account: record.client, channel });
  tables.parties.delete({ account: record.provider, channel });
  return "ok";
}
