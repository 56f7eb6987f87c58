/** The declaration of the channels module: deposits and disputes of state channels (SPEC.md). */

import { defineModule, type Values } from "../../../types/modules/declaration.ts";
import { DISPUTE_CLOCK } from "../../../types/modules/dispute_time.ts";
import { t } from "../../../types/schema/index.ts";

export const PERIOD_MS_MAX = 30 * 86_400_000;
/** Of the queries that list channels. */
export const PAGE_CHANNELS_MAX = 50;

const channel = t.u64;
const amounts = { amount0: t.u128, amount1: t.u128 };
const signatures = { clientSignature: t.bytes(64), providerSignature: t.bytes(64) };
const signedHash = { channel, version: t.u64, hash: t.hash, isFinal: t.bool, ...signatures };
/** One copy of 64 bytes, or each party's if they differ. */
const encrypted = t.bytes(128);
const shares = { client0: t.u128, client1: t.u128, provider0: t.u128, provider1: t.u128 };
const terms = { provider: t.account, clientKey: t.hash, providerKey: t.hash, asset0: t.u32, asset1: t.u32, periodMs: t.u64 };
/** `shares` are the deposits, and once the channel is settled, what is left to collect. `version`, `hash` and `isFinal` describe the
 *  winning state, and `net` its content if that is a quote. `endsAtMs` is in dispute time. `chainId` is what its states are signed for. */
const record = {
  chainId: t.hash,
  client: t.account,
  ...terms,
  ...shares,
  deposit: t.u128,
  phase: t.enum("offered", "open", "closing", "settled"),
  endsAtMs: t.u64,
  version: t.u64,
  hash: t.hash,
  isFinal: t.bool,
  net: t.hash,
};
const page = { channels: t.list(t.object({ channel, ...record }), PAGE_CHANNELS_MAX) };

/** The module of state channels. `channel` of the SDK runs the protocol between the parties. */
export const channels = defineModule({
  id: 20,
  name: "channels",
  version: 2,
  added: { 2: { tables: ["contents"], operations: ["channelSubmitContent"] } },
  maturity: "beta",
  alone: ["channelSubmit", "channelSubmitContent", "channelSubmitQuote"],
  gas: {
    channelOpen: 32,
    channelJoin: 24,
    channelDeposit: 24,
    channelClose: 16,
    channelSubmit: 64,
    channelSubmitQuote: 64,
    channelSettle: 24,
    channelCollect: 32,
    channelSubmitContent: 64,
  },
  /** `deposit` is what a channel locks of its client's fee asset until all is collected. */
  parameters: { deposit: t.u128, periodMsMin: t.u64 },
  tables: {
    clock: DISPUTE_CLOCK,
    totals: { key: {}, value: { opened: t.u64, overruled: t.u64 }, depth: 4 },
    records: { key: { channel }, value: record, depth: 22, ordered: true },
    parties: { key: { account: t.account, channel }, value: {}, depth: 22, ordered: true },
    /** CH16: of a closing channel, the encrypted content that came with a state. The chain cannot check it. */
    contents: { key: { channel }, value: { encrypted }, depth: 22, ordered: true },
  },
  rows: { records: { stake: 1 }, parties: { follows: "records" }, contents: { follows: "records" } },
  operations: {
    channelOpen: { ...terms, ...amounts },
    channelJoin: { channel, ...amounts },
    channelDeposit: { channel, ...amounts },
    channelClose: { channel },
    channelSubmit: signedHash,
    channelSubmitQuote: { channel, version: t.u64, net: t.hash, expiryMs: t.u64, ...signatures },
    channelSettle: { channel, net: t.hash, salt: t.hash },
    channelCollect: { channel },
    channelSubmitContent: { ...signedHash, encrypted },
  },
  events: {
    opened: { channel: t.indexed(channel), client: t.indexed(t.account), provider: t.indexed(t.account) },
    deposited: { channel: t.indexed(channel), sender: t.account, ...amounts },
    closing: { channel: t.indexed(channel), sender: t.account, version: t.u64 },
    overruled: { channel: t.indexed(channel), sender: t.account, version: t.u64, replaced: t.u64 },
    settled: { channel: t.indexed(channel), version: t.u64, asset0: t.u32, asset1: t.u32, ...shares },
    collected: { channel: t.indexed(channel), to: t.indexed(t.account), asset: t.u32, amount: t.u128 },
  },
  queries: {
    status: {
      input: {},
      output: { deposit: t.u128, periodMsMin: t.u64, disputeMs: t.u64, opened: t.u64, live: t.u64, overruled: t.u64 },
    },
    channelsFrom: { input: { from: channel }, output: page },
    channelsOf: { input: { account: t.account, from: channel }, output: page },
  },
  errors: {
    badParties: "Name another account as the provider, and give each party a session key of its own.",
    badPeriod: "Choose a challenge period from the chain's minimum to 30 days. See: sealstone module channels status",
    channelNotFound: "No channel has this number. It was never opened, or all its money has been collected.",
    notParty: "Only the channel's provider can join it, and only its client or provider can add to it or begin to close it.",
    notJoined: "The provider has not joined this channel yet.",
    alreadyJoined: "The provider has joined this channel already.",
    alreadyClosing: "The channel is closing or settled, so it takes no deposit and cannot be closed again.",
    periodOver: "The challenge period has ended.",
    badVersion: "A firm state has an even version, and a quote an odd one.",
    staleVersion: "The chain has this version or a higher one already.",
    quoteExpired: "The quote has expired.",
    badStateSignature: "The state needs the signatures of both session keys, for this chain and channel.",
    notDue: "Close the channel, and wait until its challenge period has ended. A channel is settled only once.",
    wrongState: "This is not the state behind the winning hash.",
    notSettled: "The channel is not settled yet.",
    nothingPaid: "No party that is owed money has an open account in that asset. Open it, and collect again.",
  },
});

export type ChannelRecord = Values<typeof channels.tables.records.value.fields>;
export type ChannelInput<Name extends keyof typeof channels.operations> = Values<(typeof channels.operations)[Name]["fields"]>;
