/** CH7: a watchtower. It gets signed hashes and encrypted contents (CH15), so it learns no amounts. Its only move is to send a newer
 *  state. */

import { bytesEqual } from "../../../types/bytes.ts";
import type { ChannelRecord } from "../api.ts";
import { isSignedBy, stateSigningBytes } from "../crypto/channel_state.ts";
import { contentSigningBytes } from "../crypto/encrypted_content.ts";
import { type ChannelResponse, type Refusal, response, type TowerRequest, towerRequest, type WatchRequest } from "../wire/messages.ts";
import { overrules } from "./dispute.ts";
import { expectClientError } from "./errors.ts";
import type { ChannelChain, ChannelMove, ChannelPorts, ChannelSuite } from "./ports.ts";
import { type Held, recordsOf } from "./records.ts";
import { type ChannelService, refuse, type ServedChannel, ServedChannels, type ServiceErrorEvent } from "./served.ts";

export type TowerEvent =
  | { readonly type: "overruled"; readonly channel: number; readonly version: number; readonly replaced: number }
  | ServiceErrorEvent;

export interface TowerSettings {
  /** Only channels of which one of these accounts is a party. Default: all, although each answer costs the tower a fee. */
  readonly accounts?: readonly string[] | undefined;
  /** Default: 1,000. */
  readonly channelsMax?: number | undefined;
  readonly onEvent?: ((event: TowerEvent) => void) | undefined;
}

/** CH14: `hasFees` says whether the account can pay the answers in one more channel. */
export async function createTower(options: ChannelPorts & TowerSettings & { hasFees?(): Promise<boolean> }): Promise<ChannelService> {
  const { chain, suite, accounts, onEvent, hasFees } = options;
  const records = recordsOf(options, "tower");
  const channels = new ServedChannels(options, records);
  await channels.load();

  function findRefusal(record: ChannelRecord, signed: WatchRequest): Refusal | undefined {
    // Anybody can offer a channel in a provider's name, with both keys its own.
    if (record.phase === "offered" || record.phase === "settled") return "notSeen";
    if (accounts?.some((account) => account === record.client || account === record.provider) === false) return "declined";
    const message = stateSigningBytes(record.chainId, { ...signed, expiryMs: 0 });
    const isByClient = signed.version % 2 === 0 && isSignedBy(suite.verify, record.clientKey, message, signed.clientSignature);
    const isByBoth = isByClient && isSignedBy(suite.verify, record.providerKey, message, signed.providerSignature);
    return isByBoth && isContentSigned(suite, record, signed) ? undefined : "badSignature";
  }

  async function watch(signed: WatchRequest): Promise<ChannelResponse> {
    const check = async (record: ChannelRecord) => findRefusal(record, signed) ?? ((await hasFees?.()) === false ? "declined" : undefined);
    const served = channels.get(signed.channel) ?? (await channels.admit(signed.channel, check));
    if (typeof served === "string") return refuse(served);
    const record = served.view.record ?? (await served.view.refresh());
    const refusal = record === undefined ? "notSeen" : findRefusal(record, signed);
    if (refusal !== undefined) return refuse(refusal);
    await served.enqueue(async () => {
      const entry = await records.read(signed.channel);
      const next = heldAfter(entry.value, signed);
      if (next !== undefined) await entry.replace({ format: 1, height: served.view.height, ...next });
    });
    return { type: "watching" };
  }

  /** Anybody may ask, since only the parties can read the response. */
  async function recall({ channel, hash }: Extract<TowerRequest, { readonly type: "recall" }>): Promise<ChannelResponse> {
    const held = channels.get(channel) && (await records.read(channel)).value;
    const copies = held?.signed.hash === hash ? (held.copies ?? []) : [];
    return { type: "contents", copies: copies.map(({ encrypted }) => encrypted) };
  }

  async function advance({ view }: ServedChannel): Promise<boolean> {
    const record = await view.look();
    if (record === undefined || record.phase === "settled") return true;
    const held = record.phase === "closing" ? (await records.read(view.channel)).value : undefined;
    if (held === undefined || !overrules(held.signed, record, await chain.disputeMs())) return false;
    const { version } = held.signed;
    if ((await submit(chain, held)) === "ok") onEvent?.({ type: "overruled", channel: view.channel, version, replaced: record.version });
    return false;
  }

  return {
    async handle(json) {
      const request = towerRequest.read(json);
      if (request === undefined) return response.write(refuse("malformed"));
      return channels.respond(request.channel, request.type === "watch" ? watch(request) : recall(request));
    },
    tick: () => channels.tick(advance),
  };
}

function isContentSigned({ verify }: ChannelSuite, record: ChannelRecord, { hash, content }: WatchRequest): boolean {
  if (content === undefined) return true;
  return isSignedBy(verify, record[`${content.party}Key`], contentSigningBytes(hash, content.encrypted), content.signature);
}

/** Undefined: the request adds nothing. Each party has one place for its copy, and honest parties send the same bytes. */
function heldAfter(
  held: Held<"tower"> | undefined,
  { content, ...signed }: WatchRequest,
): Pick<Held<"tower">, "signed" | "copies"> | undefined {
  const given = content === undefined ? [] : [{ party: content.party, encrypted: content.encrypted }];
  if (signed.version > (held?.signed.version ?? 0)) return { signed, copies: given };
  if (content === undefined || held?.signed.hash !== signed.hash) return undefined;
  const { copies = [] } = held;
  const isKnown = copies.some(({ party, encrypted }) => party === content.party || bytesEqual(encrypted, content.encrypted));
  return isKnown ? undefined : { signed: held.signed, copies: [...copies, ...given] };
}

/** CH16: the content goes with the state if the chain takes it. What a node says of that must not stop the answer. */
async function submit(chain: ChannelChain, { signed: { type: _, ...input }, copies: [copy] = [] }: Held<"tower">) {
  const send = async (move: ChannelMove) => (await chain.send([move], { isUrgent: true }))[0];
  if (copy !== undefined && (await chain.takesContent().catch(expectClientError)) === true) {
    const result = await send({ name: "channelSubmitContent", input: { ...input, encrypted: copy.encrypted } });
    if (result !== "unknownOperation") return result;
  }
  return send({ name: "channelSubmit", input });
}
