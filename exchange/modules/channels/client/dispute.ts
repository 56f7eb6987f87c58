/** CH5, CH6: the moves by which a party or a tower gets the newest state paid out. Each follows from the proven record and the store, so
 *  they go on after any crash. */

import type { ChannelInput, ChannelRecord } from "../api.ts";
import { type StateContent, stateHashOf, takesFirmState, ZEROS } from "../crypto/channel_state.ts";
import { expectClientError } from "./errors.ts";
import type { ChannelMove, ChannelPorts } from "./ports.ts";
import type { FirmState, Proposal } from "./records.ts";
import { type ChainView, lookEveryMs } from "./view.ts";

export type SignedHash = ChannelInput<"channelSubmit">;

/** What a party has signed. */
export interface OwnStates {
  readonly firm: FirmState | null;
  readonly pending?: Proposal | null;
}

export interface DisputePorts extends Pick<ChannelPorts, "chain"> {
  /** CH15: finds a state that the store lacks. Undefined: the party has lost its session key too. */
  readonly towers?: { recover(view: ChainView, record: ChannelRecord): Promise<StateContent | undefined> } | undefined;
}

export function signedHashOf(channel: number, firm: FirmState): SignedHash {
  const { version, isFinal, clientSignature, providerSignature } = firm;
  return { channel, version, hash: stateHashOf(firm), isFinal, clientSignature, providerSignature };
}

/** Whether the chain has an older version, and would take this one. */
export const overrules = (signed: SignedHash, record: ChannelRecord, disputeMs: number): boolean =>
  record.phase === "closing" && signed.version > record.version && takesFirmState(record, disputeMs);

/** Begins the challenge period with the newest state. */
export function closingMovesOf(channel: number, firm: FirmState | null): readonly ChannelMove[] {
  if (firm === null) return [{ name: "channelClose", input: { channel } }];
  return [{ name: "channelSubmit", input: signedHashOf(channel, firm) }, ...(firm.isFinal ? payoutMovesOf(channel, firm) : [])];
}

const payoutMovesOf = (channel: number, { net, salt }: Pick<FirmState, "net" | "salt">): readonly ChannelMove[] => [
  { name: "channelSettle", input: { channel, net, salt } },
  collectMoveOf(channel),
];

const collectMoveOf = (channel: number): ChannelMove => ({ name: "channelCollect", input: { channel } });

/** The content behind the winning hash, if it is stored or public. */
const winnerOf = (record: ChannelRecord, { firm, pending }: OwnStates) =>
  [firm, pending, { net: record.net, salt: ZEROS }].find((state) => state && stateHashOf(state) === record.hash);

/** Looks at the channel, and sends what is due. "done": the party has nothing more to collect. Throws ClientError. */
export async function advance(
  { chain, towers }: DisputePorts,
  view: ChainView,
  own: () => Promise<OwnStates>,
): Promise<"done" | "moved" | "waiting"> {
  const { channel } = view;
  const record = await view.look();
  if (record === undefined) return "done";
  if (record.phase === "settled") {
    const role = record.client === chain.account ? "client" : "provider";
    const opens = ([0, 1] as const).flatMap((at) => (record[`${role}${at}`] > 0n ? [record[`asset${at}`]] : []));
    // The client also tries for its deposit, which waits until the provider can be paid.
    const results = opens.length > 0 || role === "client" ? await chain.send([collectMoveOf(channel)], { opens }) : [];
    return opens.length === 0 ? "done" : progressOf(results);
  }
  if (record.phase !== "closing") return "waiting";
  const disputeMs = await chain.disputeMs();
  const states = await own();
  const signed = states.firm && signedHashOf(channel, states.firm);
  // CH13: it goes alone, since a payout beside it would make the transaction ordinary.
  if (signed !== null && overrules(signed, record, disputeMs))
    return progressOf(await chain.send([{ name: "channelSubmit", input: signed }], { isUrgent: true }));
  if (disputeMs < record.endsAtMs) return "waiting";
  const winner = winnerOf(record, states) ?? (await towers?.recover(view, record));
  return winner === undefined ? "waiting" : progressOf(await chain.send(payoutMovesOf(channel, winner)));
}

/** A move is also in vain if another party was faster. */
const progressOf = (results: readonly string[]) => (results.includes("ok") ? "moved" : "waiting");

export interface FollowOptions {
  readonly signal?: AbortSignal | undefined;
  /** False does what can be done now, and does not wait for the period to end. Unless a tower watches, call again before it does. */
  readonly wait?: boolean | undefined;
  /** Gets each failure that is tried again. */
  readonly onError?: ((error: Error) => void) | undefined;
}

/** Advances until the party has collected, and then returns true. Returns false if it stops before. */
export async function advanceToEnd(
  ports: DisputePorts & Pick<ChannelPorts, "clock">,
  view: ChainView,
  own: () => Promise<OwnStates>,
  { signal, wait, onError }: FollowOptions,
): Promise<boolean> {
  while (signal?.aborted !== true) {
    try {
      const progress = await advance(ports, view, own);
      if (progress === "done" || (progress === "waiting" && wait === false)) return progress === "done";
      if (progress === "moved") continue;
    } catch (error) {
      const failure = expectClientError(error);
      if (wait === false) throw failure;
      onError?.(failure);
    }
    await ports.clock.sleep(lookEveryMs(view.record), signal);
  }
  return false;
}
