/** CH7: a watchtower. It gets signed hashes, so it learns no amounts, and the only move that it makes is to send a newer one. */

import type { ChannelRecord } from "../api.ts";
import { isSignedBy, stateSigningBytes } from "../crypto/channel_state.ts";
import { type ChannelResponse, type Refusal, response, type TowerRequest, towerRequest } from "../wire/messages.ts";
import { overrules } from "./dispute.ts";
import type { ChannelPorts } from "./ports.ts";
import { recordsOf } from "./records.ts";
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

  function findRefusal(record: ChannelRecord, signed: TowerRequest): Refusal | undefined {
    // Anybody can offer a channel in a provider's name, with both keys its own.
    if (record.phase === "offered" || record.phase === "settled") return "notSeen";
    if (accounts?.some((account) => account === record.client || account === record.provider) === false) return "declined";
    const message = stateSigningBytes(record.chainId, { ...signed, expiryMs: 0 });
    const isByClient = signed.version % 2 === 0 && isSignedBy(suite.verify, record.clientKey, message, signed.clientSignature);
    return isByClient && isSignedBy(suite.verify, record.providerKey, message, signed.providerSignature) ? undefined : "badSignature";
  }

  async function watch(signed: TowerRequest): Promise<ChannelResponse> {
    const check = async (record: ChannelRecord) => findRefusal(record, signed) ?? ((await hasFees?.()) === false ? "declined" : undefined);
    const served = channels.get(signed.channel) ?? (await channels.admit(signed.channel, check));
    if (typeof served === "string") return refuse(served);
    const record = served.view.record ?? (await served.view.refresh());
    const refusal = record === undefined ? "notSeen" : findRefusal(record, signed);
    if (refusal !== undefined) return refuse(refusal);
    await served.enqueue(async () => {
      const entry = await records.read(signed.channel);
      if (signed.version > (entry.value?.signed.version ?? 0)) await entry.replace({ format: 1, height: served.view.height, signed });
    });
    return { type: "watching" };
  }

  async function advance({ view }: ServedChannel): Promise<boolean> {
    const record = await view.look();
    if (record === undefined || record.phase === "settled") return true;
    const held = record.phase === "closing" ? (await records.read(view.channel)).value : undefined;
    if (held === undefined || !overrules(held.signed, record, await chain.disputeMs())) return false;
    const { type: _, ...input } = held.signed;
    const [result] = await chain.send([{ name: "channelSubmit", input }], { isUrgent: true });
    if (result === "ok") onEvent?.({ type: "overruled", channel: view.channel, version: input.version, replaced: record.version });
    return false;
  }

  return {
    async handle(json) {
      const request = towerRequest.read(json);
      return request === undefined ? response.write(refuse("malformed")) : channels.respond(request.channel, watch(request));
    },
    tick: () => channels.tick(advance),
  };
}
