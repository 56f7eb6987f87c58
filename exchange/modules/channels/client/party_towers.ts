/** CH15: what a party does with its towers. It gives them each state's encrypted content, and gets that back if its store lacks it. */

import { sharedSecretOf } from "../../../../crypto/ed25519_noble.ts";
import { fromHex } from "../../../../types/bytes.ts";
import type { ChannelRecord } from "../api.ts";
import { type StateContent, stateHashOf } from "../crypto/channel_state.ts";
import { CONTENT_BYTES, contentSigningBytes, decryptContent, encryptContent, proposalSigningBytes } from "../crypto/encrypted_content.ts";
import { type ChannelResponse, type Party, response, type TowerRequest, towerRequest } from "../wire/messages.ts";
import { signedHashOf } from "./dispute.ts";
import type { ChannelLink, ChannelPorts } from "./ports.ts";
import type { FirmState } from "./records.ts";
import { notifyTowers } from "./requests.ts";
import type { ChainView } from "./view.ts";

export interface PartyTowersOptions extends Pick<ChannelPorts, "chain" | "suite"> {
  readonly party: Party;
  /** Of the party's session key. */
  readonly seed: Uint8Array;
  readonly towers: readonly ChannelLink[];
}

type VersionedContent = StateContent & { readonly version: number };

const RECALL_MS = 3_000;

export class PartyTowers {
  readonly #options: PartyTowersOptions;
  readonly #sign: (message: Uint8Array) => Uint8Array;
  /** Each takes milliseconds to derive. */
  readonly #secrets = new WeakMap<ChainView, Uint8Array>();

  constructor(options: PartyTowersOptions) {
    this.#options = options;
    this.#sign = options.suite.signerOf(options.seed);
  }

  /** CH7: returns whether there are towers, and all have synced the state. Throws ClientError only if the view has no record yet. */
  async notify(view: ChainView, firm: FirmState, deadlineMs: number): Promise<boolean> {
    const { towers, party } = this.#options;
    if (towers.length === 0) return false;
    const record = view.record ?? (await view.look());
    const secret = record && this.#secretOf(view, record);
    if (secret === undefined) return false;
    const [signed, encrypted] = [signedHashOf(view.channel, firm), encryptContent(secret, firm)];
    const content = { party, encrypted, signature: this.#sign(contentSigningBytes(signed.hash, encrypted)) };
    return notifyTowers(towers, { ...signed, content }, deadlineMs);
  }

  /** CH17: gives the towers a proposal's content, and returns their responses. A tower that does not respond stops no payment. */
  async announce(view: ChainView, state: VersionedContent, deadlineMs: number): Promise<readonly (ChannelResponse | undefined)[]> {
    const { towers } = this.#options;
    const secret = towers.length === 0 ? undefined : view.record && this.#secretOf(view, view.record);
    if (secret === undefined) return [];
    const proposed = { version: state.version, hash: stateHashOf(state), encrypted: encryptContent(secret, state) };
    const signature = this.#sign(proposalSigningBytes(proposed));
    return Promise.all(towers.map((tower) => ask(tower, { type: "expect", channel: view.channel, ...proposed, signature }, deadlineMs)));
  }

  /** Announces a proposal, and returns whether every tower has kept it. A tower that knows a newer state does not (CH18). */
  async confirmNewest(view: ChainView, state: VersionedContent, deadlineMs: number): Promise<boolean> {
    const responses = await this.announce(view, state, deadlineMs);
    const confirms = async (tower: ChannelLink, at: number): Promise<boolean> => {
      const got = responses[at];
      return got?.type === "watching" && (await recall(tower, view.channel, stateHashOf(state))).length > 0;
    };
    return (await Promise.all(this.#options.towers.map(confirms))).every(Boolean);
  }

  /** The content behind the record's winning hash, from a tower or else from the chain. Throws ClientError. */
  async recover(view: ChainView, record: ChannelRecord): Promise<StateContent | undefined> {
    const [{ towers, chain }, { channel }, { hash }] = [this.#options, view, record];
    const secret = this.#secretOf(view, record);
    if (secret === undefined) return undefined;
    const open = (copies: readonly Uint8Array[]) => copies.flatMap((copy) => decryptContent(secret, hash, copy) ?? [])[0];
    const recalled = open((await Promise.all(towers.map((tower) => recall(tower, channel, hash)))).flat());
    if (recalled !== undefined) return recalled;
    const onChain = await chain.contentOf(channel, view.height);
    return onChain && open([onChain.subarray(0, CONTENT_BYTES), onChain.subarray(CONTENT_BYTES)]);
  }

  #secretOf(view: ChainView, record: ChannelRecord): Uint8Array | undefined {
    const { party, seed } = this.#options;
    const secret = this.#secrets.get(view) ?? sharedSecretOf(seed, fromHex(party === "client" ? record.providerKey : record.clientKey));
    if (secret !== undefined) this.#secrets.set(view, secret);
    return secret;
  }
}

const ask = async (tower: ChannelLink, request: TowerRequest, deadlineMs: number): Promise<ChannelResponse | undefined> =>
  response.read(await tower.request(towerRequest.write(request), deadlineMs));

/** The tower's encrypted copies of the state with this hash. */
async function recall(tower: ChannelLink, channel: number, hash: string): Promise<readonly Uint8Array[]> {
  const got = await ask(tower, { type: "recall", channel, hash }, RECALL_MS);
  return got?.type === "contents" ? got.copies : [];
}
