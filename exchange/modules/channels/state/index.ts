/** The handlers of channels. */

import { decoded, decodedPriority, implement } from "../../../../ledger/modules/interface.ts";
import { advanceDisputeTime, disputeTimeOf } from "../../../../types/modules/dispute_time.ts";
import { type ChannelInput, type ChannelRecord, channels, PAGE_CHANNELS_MAX } from "../api.ts";
import { challenge, close, findFirm, findQuote, isPeriodRunning, priorityOf, submitContent } from "./closing.ts";
import { totalsOf } from "./context.ts";
import { fundsOf } from "./funds.ts";
import { deposit, join, open } from "./opening.ts";
import { collect, settle } from "./payout.ts";

export const state = implement(channels, (context) => {
  const { tables, parameters } = context;
  const firmPriorityOf = (input: ChannelInput<"channelSubmit">) =>
    isPeriodRunning(context, input.channel) ? priorityOf(findFirm(context, input)) : undefined;
  // CH12. CH13: parties send each of these alone.
  const urgent = {
    channelSubmit: decodedPriority(context, "channelSubmit", firmPriorityOf),
    channelSubmitContent: decodedPriority(context, "channelSubmitContent", firmPriorityOf),
    channelSubmitQuote: decodedPriority(context, "channelSubmitQuote", (input) => priorityOf(findQuote(context, input))),
  };
  return {
    urgent: context.changes.urgentDeadlines ? urgent : {},
    beginBlock: ({ timeMs }) => advanceDisputeTime(tables.clock, timeMs),
    funds: fundsOf(context),
    operations: {
      channelOpen: decoded(context, "channelOpen", (input) => open(context, input)),
      channelJoin: decoded(context, "channelJoin", (input) => join(context, input)),
      channelDeposit: decoded(context, "channelDeposit", (input) => deposit(context, input)),
      channelClose: decoded(context, "channelClose", (input) => close(context, input)),
      channelSubmit: decoded(context, "channelSubmit", (input) => challenge(context, findFirm(context, input))),
      channelSubmitQuote: decoded(context, "channelSubmitQuote", (input) => challenge(context, findQuote(context, input))),
      channelSettle: decoded(context, "channelSettle", (input) => settle(context, input)),
      channelCollect: decoded(context, "channelCollect", (input) => collect(context, input)),
      channelSubmitContent: decoded(context, "channelSubmitContent", (input) => submitContent(context, input)),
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
