/** Parties on a simulated chain, also on real processes. They open one channel after another. Each then gets old, new, expired and forged
 *  states from both parties and a tower, in any order, until it is paid out. */

import { actorsFrom, clientsOf } from "../../../../chaos/modules/clients.ts";
import type { WorkloadKeys } from "../../../../chaos/modules/declared.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { Stream } from "../../../../chaos/trace/streams.ts";
import { type Actor, actorOf, FEE_ASSET, SECOND_ASSET } from "../../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import { fromHex, toHex } from "../../../../types/bytes.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { channels } from "../api.ts";
import { encodeNet, type StateContent, stateHashOf, stateSigningBytes, ZEROS } from "../crypto/channel_state.ts";
import { encryptContent } from "../crypto/encrypted_content.ts";

export const PARAMETERS = { deposit: 100n, periodMsMin: 300 };

type Role = "client" | "provider" | "tower";
/** `onDone` gets the result code, or -1 if the operation has not run. */
type Send = (role: Role, slots: readonly Operation[], afterUs: number, onDone: (code: number, atUs: number) => void) => void;

interface Run {
  readonly context: WorkloadContext;
  readonly stream: Stream;
  readonly keys: Readonly<Record<"client" | "provider", Actor>>;
  readonly send: Send;
}

const ROLES = ["client", "provider", "tower"] as const;
const [PAUSE_US_MAX, LIVE_MAX, DEPOSIT_MAX, VERSIONS] = [40_000, 6, 1_000, 9];

export function partiesOf(keys: WorkloadKeys): Readonly<Record<Role, Actor>> {
  const [client, provider, tower] = actorsFrom(keys, "keys of channels' parties", ROLES.length) as readonly [Actor, Actor, Actor];
  return { client, provider, tower };
}

export function startChannelWorkload(context: WorkloadContext): ModuleWorkload {
  const [{ ed25519 }, parties] = [context, partiesOf(context)];
  // The evictions of rent raise congestion fees steeply.
  const clients = clientsOf(context, channels, { actors: Object.values(parties), congestionFactor: 2_000, firstClient: 9_400 });
  const { stream } = clients;
  const send: Send = (role, slots, afterUs, onCode) =>
    clients.after(afterUs, PAUSE_US_MAX, (atUs) =>
      clients.send(parties[role], slots, atUs, (done) => onCode(done.codes[0] ?? -1, done.atUs)),
    );
  const keys = { client: actorOf(ed25519, stream.bytes(32)), provider: actorOf(ed25519, stream.bytes(32)) };
  const run = { context, stream, keys, send };
  const terms = { provider: parties.provider.account, clientKey: keys.client.account, providerKey: keys.provider.account };
  let [live, last, isOpening] = [0, 0, false];

  /** It is repeated until a plan has activated the module. */
  function open(atUs: number): void {
    if (isOpening || live >= LIVE_MAX) return;
    isOpening = true;
    const input = { ...terms, asset0: SECOND_ASSET, asset1: FEE_ASSET, periodMs: stream.between(300, 1_500), ...amountsOf(stream) };
    send("client", slotsOf(channels, "channelOpen", input), atUs, (code, doneUs) => {
      isOpening = code === 0;
      return isOpening ? join(last + 1, doneUs) : open(doneUs);
    });
  }

  /** A simulated client sees only result codes. So the provider finds the channel's number by trying the next ones. */
  function join(channel: number, atUs: number): void {
    send("provider", slotsOf(channels, "channelJoin", { channel, ...amountsOf(stream) }), atUs, (code, doneUs) => {
      if (code !== 0 && code !== channels.errors.alreadyJoined.code) return join(code === -1 ? channel : channel + 1, doneUs);
      [live, last, isOpening] = [live + 1, channel, false];
      dispute(run, channel, doneUs, (endUs) => {
        live--;
        open(endUs);
      });
      open(doneUs);
    });
  }

  open(0);
  return {};
}

const amountsOf = (stream: Stream) => ({
  amount0: BigInt(stream.between(0, DEPOSIT_MAX)),
  amount1: BigInt(stream.between(0, DEPOSIT_MAX)),
});

function dispute(run: Run, channel: number, fromUs: number, onEnd: (atUs: number) => void): void {
  const { stream, send } = run;
  const net = (): bigint => BigInt(stream.between(0, 2 * DEPOSIT_MAX) - DEPOSIT_MAX);
  const states = Array.from({ length: VERSIONS }, (_, version) => ({
    net: version === 0 ? ZEROS : encodeNet([net(), net()]),
    salt: version > 0 && version % 2 === 0 ? toHex(stream.bytes(32)) : ZEROS,
  }));
  let [winner, steps] = [0, 0];
  const settle = (version: number) => slotsOf(channels, "channelSettle", { channel, ...(states[version] as StateContent) });
  const collect = slotsOf(channels, "channelCollect", { channel });
  const step = (atUs: number): void => {
    const version = stream.between(1, Math.min(VERSIONS - 1, 2 + 2 * steps++));
    const state = signedOf(run, { channel, version }, states[version] as StateContent);
    const deposit = slotsOf(channels, "channelDeposit", { channel, ...amountsOf(stream) });
    const early = [state, state, state, state, deposit, slotsOf(channels, "channelClose", { channel }), settle(winner), collect];
    const slots = stream.pick(steps < 6 ? early : [state, state, settle(winner), settle(winner), settle(version), collect]);
    send(stream.pick(ROLES), slots, atUs, (code, doneUs) => {
      if (code === 0 && slots === state) winner = version;
      if (code === channels.errors.channelNotFound.code) onEnd(doneUs);
      else step(doneUs);
    });
  };
  step(fromUs);
}

function signedOf({ context, stream, keys }: Run, named: Readonly<Record<"channel" | "version", number>>, state: StateContent) {
  const isQuote = named.version % 2 === 1;
  const expiryMs = isQuote ? stream.pick([1, 2 ** 50]) : 0;
  const fields = { ...named, hash: stateHashOf(state), expiryMs, isFinal: named.version === VERSIONS - 1 };
  const sign = (actor: Actor): Uint8Array => {
    const signed = stream.chance(0.06) ? { ...fields, channel: named.channel + 1 } : fields;
    return actor.sign(stateSigningBytes(context.workload.chainId, signed));
  };
  const signatures = { clientSignature: sign(keys.client), providerSignature: sign(keys.provider) };
  if (isQuote) return slotsOf(channels, "channelSubmitQuote", { ...named, net: state.net, expiryMs, ...signatures });
  const input = { ...named, hash: fields.hash, isFinal: fields.isFinal, ...signatures };
  if (stream.chance(0.5)) return slotsOf(channels, "channelSubmit", input);
  return slotsOf(channels, "channelSubmitContent", { ...input, encrypted: encryptContent(fromHex(keys.client.account), state) });
}
