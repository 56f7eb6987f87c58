/** The hooks of a real validator between parts that write down what reaches them, and strategies that the test makes up. */

import t from "tap";
import type { ByzantineMachine } from "../../../chaos/byzantine/byzantine_validator.ts";
import type { Durable } from "../../../engine/replica/interface.ts";
import type { Machine } from "../../../node/machine/machine.ts";
import type { Network, NetworkHandlers } from "../../../p2p/interface.ts";
import type { NetworkOptions } from "../../../p2p/options.ts";
import { createHookState } from "../../../testnet/byzantine/hook_state.ts";
import { withMachineHooks } from "../../../testnet/byzantine/machine_hooks.ts";
import { withNetworkHooks } from "../../../testnet/byzantine/network_hooks.ts";
import type { OwnKeys } from "../../../testnet/byzantine/own_keys.ts";
import type { Message } from "../../../types/message.ts";
import type { PeerKey, Sender } from "../../../types/sender.ts";
import type { SignedVote, VotePayload } from "../../../types/votes/vote.ts";

const HONEST: ByzantineMachine = {
  ballots: (payload) => [payload],
  proposals: (proposal) => [proposal],
  outgoing: (message) => [{ message, delayMs: 0 }],
  incoming: (message) => [message],
  persisted: (durable) => durable,
  viewEntered: () => undefined,
  keygenCheat: () => undefined,
};

const payload = (blockHash: string): VotePayload => ({ kind: "vote", epoch: 0, view: 7, height: 3, blockHash }) as unknown as VotePayload;
const voteFor = (signed: VotePayload, by: string): SignedVote => ({ ballot: signed, by }) as unknown as SignedVote;

function createHooked() {
  const hookState = createHookState();
  const events: string[] = [];
  const machine = {
    signer: { signVote: (signed: VotePayload) => voteFor(signed, "guarded") },
    store: { save: async ({ records }: Durable) => void events.push(`saved ${records.length}`) },
    replica: {
      step: ({ type }: { readonly type: string }) => {
        events.push(`step ${type}`);
        return { durable: undefined, effects: [{ type: "enteredView", view: 8 }] };
      },
    },
  } as unknown as Machine;
  const keys = { signVote: (signed: VotePayload) => voteFor(signed, "unguarded") } as unknown as OwnKeys;
  hookState.broadcast = (message) => void events.push(`sent ${message.type === "vote" ? message.vote.ballot.blockHash : message.type}`);
  return { hookState, events, hooked: withMachineHooks(machine, hookState, { keys, standpoint: { enterEpoch: () => undefined } }) };
}

t.test("withMachineHooks: two vote payloads for one, the machine hears of its own alone", async (t) => {
  const { hookState, events, hooked } = createHooked();
  hookState.strategies = { ...HONEST, ballots: (wanted) => [payload("other"), wanted] };
  const vote = hooked.signer?.signVote(payload("own"));
  t.match(vote, { ballot: { blockHash: "own" }, by: "guarded" });
  t.same(events, ["sent other"]);
  hooked.replica.step({ type: "signedVote", vote: vote as SignedVote }, {} as never);
  t.same(events, ["sent other", "step signedVote"]);
});

t.test("withMachineHooks: a vote kept back, the machine does not count it", async (t) => {
  const { hookState, events, hooked } = createHooked();
  hookState.strategies = { ...HONEST, ballots: () => [] };
  const vote = hooked.signer?.signVote(payload("own")) as SignedVote;
  t.same(hooked.replica.step({ type: "signedVote", vote }, {} as never).effects, []);
  t.same(events, []);
});

t.test("withMachineHooks: records that are not to be kept, and views that are entered", async (t) => {
  const { hookState, events, hooked } = createHooked();
  hookState.strategies = {
    ...HONEST,
    persisted: (durable) => ({ ...durable, records: [] }),
    viewEntered: (view) => void events.push(`view ${view}`),
  };
  await hooked.store.save({ records: [{}, {}] } as unknown as Durable);
  hooked.replica.step({ type: "start" }, {} as never);
  await new Promise((resolve) => setImmediate(resolve));
  t.same(events, ["saved 0", "step start", "view 8"]);
  hookState.strategies = undefined;
  await hooked.store.save({ records: [{}, {}] } as unknown as Durable);
  t.equal(events.at(-1), "saved 2", "honest again");
});

const PEERS = ["self", "one", "two", "three"].map((name) => name as PeerKey);

async function openHooked() {
  const hookState = createHookState();
  const events: string[] = [];
  let below: Pick<NetworkOptions, "handlers" | "encodeFrame"> | undefined;
  const network = {
    peers: PEERS.map((peer, validator) => ({ peer, validator, isLinked: validator !== 1 })),
    isBlockedTo: (peer: PeerKey) => peer === PEERS[2],
    broadcast: ({ type }: Message) => void events.push(`all ${type}`),
    send: (to: number, message: Message) => void events.push(`${to} ${below?.encodeFrame?.(message)}`),
  } as unknown as Network;
  const handlers = {
    onMessage: (_: Sender, { type }: Message) => void events.push(`heard ${type}`),
    currentStatus: () => ({ finalHeight: 5 }),
  } as unknown as NetworkHandlers;
  const open = withNetworkHooks(
    async (options) => {
      below = options;
      return network;
    },
    { hookState, view: () => 7, onFailure: (detail) => void events.push(detail) },
  );
  const hooked = await open({ self: 0, handlers, validators: { set: { validators: PEERS } } } as unknown as NetworkOptions);
  return { hookState, events, hooked, below: below?.handlers as NetworkHandlers };
}

const ASKED: Message = { type: "signaturesRequest" };

t.test("withNetworkHooks: each recipient gets what the strategies want, also frames that no codec makes", async (t) => {
  const { hookState, events, hooked } = await openHooked();
  hooked.broadcast(ASKED);
  t.same(events.splice(0), ["all signaturesRequest"], "honest: as it is");
  hookState.strategies = {
    ...HONEST,
    outgoing: (message, { to }) => {
      if (to === 1) return [];
      return to === 2 ? [{ message: { type: "bytes", frame: Uint8Array.of(1, 2) }, delayMs: 0 }] : [{ message, delayMs: 0 }];
    },
  };
  hooked.broadcast(ASKED);
  t.same(events, ["2 1,2", "3 8"]);
});

t.test("EF3: a message counts only on a connection that is open, and that no fault blocks", async (t) => {
  const { hookState, hooked } = await openHooked();
  const delivered: number[] = [];
  hookState.strategies = { ...HONEST, outgoing: (message, { to }) => [{ message, delayMs: 0, onDelivered: () => delivered.push(to) }] };
  hooked.broadcast(ASKED);
  t.same(delivered, [3]);
});

t.test("withNetworkHooks: what arrives may be hidden from the machine, and the status may lie", async (t) => {
  const { hookState, events, below } = await openHooked();
  const status = { finalHeight: 1_000_000 } as never;
  hookState.strategies = { ...HONEST, incoming: () => [], outgoing: () => [{ message: { type: "status", status }, delayMs: 0 }] };
  below.onMessage({ type: "relay", peer: PEERS[2] as PeerKey }, ASKED);
  below.onMessage({ type: "relay", peer: "a full node" as PeerKey }, ASKED);
  t.same(events, ["heard signaturesRequest"], "strategies know only validators");
  t.same(below.currentStatus(), status);
  hookState.strategies = undefined;
  t.match(below.currentStatus(), { finalHeight: 5 });
});
