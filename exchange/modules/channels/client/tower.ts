/** CH7: a watchtower. It gets signed hashes and encrypted contents (CH15), so it learns no amounts. Its only move is to send a newer
 *  state. */

import { bytesEqual, concatBytes } from "../../../../types/bytes.ts";
import type { ChannelRecord } from "../api.ts";
import { isSignedBy, stateSigningBytes } from "../crypto/channel_state.ts";
import { contentSigningBytes, proposalSigningBytes } from "../crypto/encrypted_content.ts";
import {
  type ChannelResponse,
  type ExpectRequest,
  type Refusal,
  response,
  type TowerRequest,
  towerRequest,
  type WatchRequest,
} from "../wire/messages.ts";
import { overrules } from "./dispute.ts";
import { expectClientError } from "./errors.ts";
import type { ChannelChain, ChannelMove, ChannelPorts, ChannelSuite } from "./ports.ts";
import { type Held, recordsOf } from "./records.ts";
import { type ChannelService, refuse, type ServedChannel, ServedChannels, type ServiceErrorEvent } from "./served.ts";

export type TowerEvent =
  { readonly type: "overruled"; readonly channel: number; readonly version: number; readonly replaced: number } | ServiceErrorEvent;

export interface TowerSettings {
  /** Only channels of which one of these accounts is a party. Default: all, although each answer costs the tower a fee. */
  readonly accounts?: readonly string[] | undefined;
  /** Default: 1,000. */
  readonly channelsMax?: number | undefined;
  readonly onEvent?: ((event: TowerEvent) => void) | undefined;
}

type Kept = Pick<Held<"tower">, "signed" | "copies" | "proposed">;

/** CH14: `hasFees` says whether the account can pay the answers in one more channel. */
export async function createTower(options: ChannelPorts & TowerSettings & { hasFees?(): Promise<boolean> }): Promise<ChannelService> {
  const { chain, suite, accounts, onEvent, hasFees } = options;
  const records = recordsOf(options, "tower");
  const channels = new ServedChannels(options, records);
  await channels.load();

  function findRefusal(record: ChannelRecord, signed: WatchRequest | ExpectRequest): Refusal | undefined {
    // Anybody can offer a channel in a provider's name, with both keys its own.
    if (record.phase === "offered" || record.phase === "settled") return "notSeen";
    if (accounts?.some((account) => account === record.client || account === record.provider) === false) return "declined";
    if (signed.type === "expect")
      return isSignedBy(suite.verify, record.clientKey, proposalSigningBytes(signed), signed.signature) ? undefined : "badSignature";
    const message = stateSigningBytes(record.chainId, { ...signed, expiryMs: 0 });
    const isByClient = signed.version % 2 === 0 && isSignedBy(suite.verify, record.clientKey, message, signed.clientSignature);
    const isByBoth = isByClient && isSignedBy(suite.verify, record.providerKey, message, signed.providerSignature);
    return isByBoth && isContentSigned(suite, record, signed) ? undefined : "badSignature";
  }

  async function watch(signed: WatchRequest | ExpectRequest): Promise<ChannelResponse> {
    const check = async (record: ChannelRecord) => findRefusal(record, signed) ?? ((await hasFees?.()) === false ? "declined" : undefined);
    const served = channels.get(signed.channel) ?? (await channels.admit(signed.channel, check));
    if (typeof served === "string") return refuse(served);
    const record = served.view.record ?? (await served.view.refresh());
    const refusal = record === undefined ? "notSeen" : findRefusal(record, signed);
    if (refusal !== undefined) return refuse(refusal);
    await served.enqueue(async () => {
      const entry = await records.read(signed.channel);
      const next = signed.type === "watch" ? withState(entry.value ?? {}, signed) : withProposal(entry.value ?? {}, signed);
      if (next !== undefined) await entry.replace({ ...entry.value, format: 1, height: served.view.height, ...next });
    });
    return { type: "watching" };
  }

  /** Anybody may ask, since only the parties can read the response. */
  async function recall({ channel, hash }: Extract<TowerRequest, { readonly type: "recall" }>): Promise<ChannelResponse> {
    const held = channels.get(channel) && (await records.read(channel)).value;
    return { type: "contents", copies: copiesOf(held ?? {}, hash) };
  }

  async function advance({ view }: ServedChannel): Promise<boolean> {
    const record = await view.look();
    if (record === undefined || record.phase === "settled") return true;
    const held = record.phase === "closing" ? (await records.read(view.channel)).value : undefined;
    if (held?.signed === undefined || !overrules(held.signed, record, await chain.disputeMs())) return false;
    const { version, hash } = held.signed;
    if ((await submit(chain, held.signed, copiesOf(held, hash))) === "ok")
      onEvent?.({ type: "overruled", channel: view.channel, version, replaced: record.version });
    return false;
  }

  return {
    async handle(json) {
      const request = towerRequest.read(json);
      if (request === undefined) return response.write(refuse("malformed"));
      return channels.respond(request.channel, request.type === "recall" ? recall(request) : watch(request));
    },
    tick: () => channels.tick(advance),
  };
}

function isContentSigned({ verify }: ChannelSuite, record: ChannelRecord, { hash, content }: WatchRequest): boolean {
  if (content === undefined) return true;
  return isSignedBy(verify, record[`${content.party}Key`], contentSigningBytes(hash, content.encrypted), content.signature);
}

/** Undefined: the request adds nothing. Each party has one place for its copy, and honest parties send the same bytes. */
function withState(held: Kept, { content, ...signed }: WatchRequest): Kept | undefined {
  const given = content === undefined ? [] : [{ party: content.party, encrypted: content.encrypted }];
  if (signed.version > (held.signed?.version ?? 0)) return { signed, copies: given };
  if (content === undefined || held.signed?.hash !== signed.hash) return undefined;
  const { copies = [] } = held;
  const isKnown = copies.some(({ party, encrypted }) => party === content.party || bytesEqual(encrypted, content.encrypted));
  return isKnown ? undefined : { copies: [...copies, ...given] };
}

/** CH17: the first proposal of a version stays, since a client with a restored store proposes that version again. So does the one before
 *  it, which may be the newest firm state. */
function withProposal({ signed, proposed = [] }: Kept, { version, hash, encrypted }: ExpectRequest): Kept | undefined {
  // The client takes a kept proposal as proof that its store is up to date (CH18).
  if (signed !== undefined && signed.version >= version && signed.hash !== hash) return undefined;
  return version > (proposed.at(-1)?.version ?? 0) ? { proposed: [...proposed.slice(-1), { version, hash, encrypted }] } : undefined;
}

/** The client's copy and the provider's, or one if they are equal. A tower cannot tell which of two is true. */
function copiesOf({ signed, copies = [], proposed = [] }: Kept, hash: string): Uint8Array[] {
  const given = signed?.hash === hash ? copies : [];
  const client = (given.find(({ party }) => party === "client") ?? proposed.find((each) => each.hash === hash))?.encrypted;
  const provider = given.find(({ party }) => party === "provider")?.encrypted;
  const isSame = client !== undefined && provider !== undefined && bytesEqual(client, provider);
  return [client, isSame ? undefined : provider].filter((copy) => copy !== undefined);
}

/** CH16: the content goes with the state if the chain takes it. What a node says of that must not stop the answer. */
async function submit(chain: ChannelChain, { type: _, ...input }: NonNullable<Kept["signed"]>, copies: Uint8Array[]) {
  const send = async (move: ChannelMove) => (await chain.send([move], { isUrgent: true }))[0];
  if (copies.length > 0 && (await chain.takesContent().catch(expectClientError)) === true) {
    const result = await send({ name: "channelSubmitContent", input: { ...input, encrypted: concatBytes(copies) } });
    if (result !== "unknownOperation") return result;
  }
  return send({ name: "channelSubmit", input });
}
