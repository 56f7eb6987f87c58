/** The handlers of channels. */

import { decoded, implement } from "../../../ledger/modules/interface.ts";
import { type ChannelRecord, PAGE_CHANNELS_MAX } from "../../../types/channels/channels.ts";
import { advanceDisputeTime, disputeTimeOf } from "../../../types/modules/dispute_time.ts";
import { channels } from "../api.ts";
import { close, submit, submitQuote } from "./closing.ts";
import { totalsOf } from "./context.ts";
import { fundsOf } from "./funds.ts";
import { deposit, join, open } from "./opening.ts";
import { collect, settle } from "./payout.ts";

export const state = implement(channels, (context) => {
  const { tables, parameters } = context;
  return {
    beginBlock: ({ timeMs }) => advanceDisputeTime(tables.clock, timeMs),
    funds: fundsOf(context),
    operations: {
      channelOpen: decoded(context, "channelOpen", (input) => open(context, input)),
      channelJoin: decoded(context, "channelJoin", (input) => join(context, input)),
      channelDeposit: decoded(context, "channelDeposit", (input) => deposit(context, input)),
      channelClose: decoded(context, "channelClose", (input) => close(context, input)),
      channelSubmit: decoded(context, "channelSubmit", (input) => submit(context, input)),
      channelSubmitQuote: decoded(context, "channelSubmitQuote", (input) => submitQuote(context, input)),
      channelSettle: decoded(context, "channelSettle", (input) => settle(context, input)),
      channelCollect: decoded(context, "channelCollect", (input) => collect(context, input)),
    },
    queries: {
      status: () => ({ ...parameters, ...totalsOf(context), disputeMs: disputeTimeOf(tables.clock), live: tables.records.count }),
      channelsFrom({ from }) {
        const { entries } = tables.records.list({ from: { channel: from }, limit: PAGE_CHANNELS_MAX });
        return { channels: entries.map(({ key, value }) => ({ ...key, ...value })) };
      },
      channelsOf({ account, from }) {
        const { entries } = tables.parties.list({ from: { account, channel: from }, limit: PAGE_CHANNELS_MAX });
        const own = entries.filter(({ key }) => key.account === account).map(({ key }) => ({ channel: key.channel }));
        return { channels: own.map((key) => ({ ...key, ...(tables.records.get(key) as ChannelRecord) })) };
      },
    },
  };
});
