/** Why a call on a channel fails, beside the reasons of any transaction. */

import { ClientError } from "../../../../client/modules/errors.ts";
import { type ChannelResponse, REFUSALS } from "../wire/messages.ts";

const RESUME = "Do not repeat it: resume the channel, which sends the same state again, or close it.";

export const CHANNEL_ADVICE = {
  unknownChannel: "The store has no state of this channel for this account and chain. Use the store with which it was opened.",
  storeChanged:
    "Another process has changed the channel's state at the same time, so this one has sent no new signature. Look at it first.",
  storeDamaged: "Its record in the store cannot be read. It is damaged, or of a later release.",
  providerFailed: "Nothing has moved.",
  notJoined: "The provider has not joined. Resume the channel to ask again, or close it, which returns the deposit at once.",
  channelClosing: "The channel is closing or closed, so nobody signs any more. Close it to collect your money.",
  chainUnseen: "The newest certified block is older than half the challenge period, so the channel might have closed unseen. Try again.",
  overdrawn: "The deposits do not cover that. Add to them, or choose a smaller amount.",
  quoteLapsed: "A quote must be accepted within a second, and before any other payment. Ask for a new one. Check this machine's clock.",
  proposalPending: "An earlier payment or trade still waits for its countersignature. Resume the channel, or close it.",
  unconfirmed: `The provider has not countersigned, but it may have your signature and use it. ${RESUME}`,
} as const;

export type ChannelErrorReason = keyof typeof CHANNEL_ADVICE;

/** `context` begins the message. */
export function channelError(reason: ChannelErrorReason, context?: string): ClientError {
  const advice = CHANNEL_ADVICE[reason];
  return new ClientError(context === undefined ? advice : `${context}. ${advice}`, {
    type: reason === "unconfirmed" ? "unfinished" : "notSent",
    reason,
    advice,
  });
}

/** The same with what the provider has responded. */
export function providerError(reason: ChannelErrorReason, got: ChannelResponse | undefined): ClientError {
  if (got?.type === "refused") return channelError(reason, `The provider refuses: ${REFUSALS[got.reason]}`);
  return channelError(reason, got === undefined ? "The provider does not respond" : "The provider's response is invalid");
}

/** For work that is tried again later. Any other error, such as that of a store, is thrown on. */
export function expectClientError(error: unknown): ClientError {
  if (error instanceof ClientError) return error;
  throw error;
}
