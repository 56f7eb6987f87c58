/** The provider's side of its channels, in smallest units. CH3 It syncs a state before its countersignature leaves. CH4 It stores no quote,
 *  and knows one by its own signature. */

import { generateSeed } from "../../../../client/keys.ts";
import { concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import type { ChannelRecord } from "../api.ts";
import {
  accessSigningBytes,
  addAmounts,
  type ChannelAmounts,
  decodeNet,
  encodeNet,
  isCovered,
  isSignedBy,
  stateHashOf,
  stateSigningBytes,
  ZEROS,
} from "../crypto/channel_state.ts";
import { type ChannelResponse, type ProviderRequest, providerRequest, QUOTE_MS, type Refusal, response } from "../wire/messages.ts";
import { advance, closingMovesOf } from "./dispute.ts";
import { PartyTowers } from "./party_towers.ts";
import type { ChannelLink, ChannelPorts } from "./ports.ts";
import { type FirmState, type Held, providerSeedKeyOf, type Records, recordsOf } from "./records.ts";
import { type ChannelService, refuse, type ServedChannel, ServedChannels, type ServiceErrorEvent } from "./served.ts";
import type { ChainView } from "./view.ts";

export type ProviderEvent =
  | { readonly type: "joined" | "closed"; readonly channel: number }
  /** `amounts` are what the client has paid with this state, or received where they are below 0. A trade with an odd version is on the
   *  chain, and is reported again after a restart. */
  | {
      readonly type: "payment" | "trade";
      readonly channel: number;
      readonly version: number;
      readonly amounts: ChannelAmounts;
      readonly isWatched: boolean;
    }
  | ServiceErrorEvent;

export interface QuoteQuestion {
  readonly channel: number;
  readonly client: string;
  /** The index of one of the provider's two assets. */
  readonly asset: 0 | 1;
  /** What the client would pay of it, or receive if it is below 0. */
  readonly amount: bigint;
}

export interface ProviderOptions extends ChannelPorts {
  readonly assets: readonly [number, number];
  readonly towers: readonly ChannelLink[];
  /** Returns the provider's deposits, or undefined to decline. */
  readonly join: (record: ChannelRecord) => ChannelAmounts | undefined;
  /** Returns what the client pays of the other asset, or receives if it is below 0. Undefined declines. */
  readonly quote: (question: QuoteQuestion) => bigint | undefined | Promise<bigint | undefined>;
  readonly channelsMax?: number | undefined;
  readonly onEvent?: ((event: ProviderEvent) => void) | undefined;
}

type RequestOf<Type> = Extract<ProviderRequest, { readonly type: Type }>;

/** Half of the time for which a client waits for the countersignature. */
const TOWER_MS = QUOTE_MS.countersign / 2;
/** CH8: requests in one channel's queue. */
const WAITING_MAX = 4;
/** CH4: how old a proof may be once a quote has expired unaccepted. */
const LAPSED_PROOF_MS_MAX = 1_000;

export async function createProvider(options: ProviderOptions): Promise<ChannelService> {
  const { store, chain } = options;
  const name = providerSeedKeyOf(chain);
  if ((await store.get(name)) === undefined) await store.swap(name, { previous: undefined, next: toHex(generateSeed()) });
  const provider = new Provider(options, fromHex((await store.get(name)) ?? ""));
  await provider.channels.load();
  return provider;
}

class Provider implements ChannelService {
  readonly channels: ServedChannels;
  readonly #options: ProviderOptions;
  readonly #records: Records<Held<"provider">>;
  readonly #sign: (message: Uint8Array) => Uint8Array;
  readonly #key: string;
  readonly #towers: PartyTowers;
  /** The client's access signature, once it is verified. */
  readonly #access = new WeakMap<ChainView, Uint8Array>();
  /** Each attempt to join costs a fee, so one that has failed is not repeated. */
  readonly #unjoinable = new WeakSet<ChainView>();
  /** The version that all towers have. */
  readonly #watched = new WeakMap<ChainView, number>();
  /** The expiry of the first quote after the newest firm state. */
  readonly #firstExpiryMs = new WeakMap<ChainView, number>();
  /** The newest quote's signing bytes and signature, so that its acceptance needs no verification. */
  readonly #lastQuote = new WeakMap<ChainView, Uint8Array>();
  /** The trade that the client has sent to the chain is reported. */
  readonly #reported = new WeakSet<ChainView>();
  readonly #waiting = new WeakMap<ChainView, number>();

  constructor(options: ProviderOptions, seed: Uint8Array) {
    this.#options = options;
    this.#records = recordsOf(options, "provider");
    this.channels = new ServedChannels(options, this.#records);
    this.#sign = options.suite.signerOf(seed);
    this.#towers = new PartyTowers({ ...options, party: "provider", seed });
    this.#key = toHex(options.suite.publicKeyOf(seed));
  }

  async handle(json: unknown): Promise<unknown> {
    const request = providerRequest.read(json);
    if (request === undefined) return response.write(refuse("malformed"));
    if (request.type !== "terms") return this.channels.respond(request.channel, this.#respond(request));
    const { chain, assets } = this.#options;
    const { chainId, account } = chain;
    return response.write({ type: "terms", chainId, account, key: this.#key, asset0: assets[0], asset1: assets[1] });
  }

  tick(): Promise<void> {
    return this.channels.tick(async ({ view, enqueue }) => {
      const { chain, onEvent } = this.#options;
      const own = async () => (await this.#records.read(view.channel)).value ?? { firm: null };
      const before = await own();
      if (before.firm !== null) await this.#notifyTowers(view, before.firm);
      const isDone = (await advance({ chain, towers: this.#towers }, view, own)) === "done";
      if ((view.record?.version ?? 0) % 2 === 1) await enqueue(async () => this.#reportQuote(view, (await own()).firm));
      if (isDone) onEvent?.({ type: "closed", channel: view.channel });
      // A client that never sends the final state would keep the provider's money locked.
      else if (before.firm?.isFinal && view.record?.phase === "open") await chain.send(closingMovesOf(view.channel, before.firm));
      return isDone;
    });
  }

  /** CH4: a quote that wins on the chain is a trade that the provider has not countersigned. */
  #reportQuote(view: ChainView, last: FirmState | null): void {
    const { record, channel } = view;
    if (record === undefined || record.version <= (last?.version ?? 0) || this.#reported.has(view)) return;
    this.#reported.add(view);
    const amounts = amountsAfter(last, record.net);
    this.#options.onEvent?.({ type: "trade", channel, version: record.version, amounts, isWatched: false });
  }

  /** CH8: a round waits in the same queue, so a long one would hold up the answers in all other channels. */
  async #enqueue({ view, enqueue }: ServedChannel, task: () => Promise<ChannelResponse>): Promise<ChannelResponse> {
    const count = (): number => this.#waiting.get(view) ?? 0;
    if (count() >= WAITING_MAX) return refuse("busy");
    this.#waiting.set(view, count() + 1);
    return await enqueue(task).finally(() => this.#waiting.set(view, count() - 1));
  }

  async #respond(request: Exclude<ProviderRequest, { readonly type: "terms" }>): Promise<ChannelResponse> {
    if (request.type === "join") return this.#join(request.channel);
    const served = this.channels.get(request.channel);
    const record = served?.view.record ?? (await served?.view.refresh());
    if (served === undefined || record === undefined) return refuse("notSeen");
    return request.type === "quote" ? this.#quote(served.view, record, request) : this.#countersign(served, record, request);
  }

  async #join(channel: number): Promise<ChannelResponse> {
    const { chain, assets, join, onEvent } = this.#options;
    const findRefusal = (record: ChannelRecord): Refusal | undefined => {
      const isOwn = record.provider === chain.account && record.providerKey === this.#key && record.phase === "offered";
      return isOwn && record.asset0 === assets[0] && record.asset1 === assets[1] && join(record) !== undefined ? undefined : "declined";
    };
    const served = this.channels.get(channel) ?? (await this.channels.admit(channel, findRefusal));
    if (typeof served === "string") return refuse(served);
    const { view } = served;
    if (view.record?.phase === "open") return { type: "joined" };
    return this.#enqueue(served, async () => {
      const record = await view.look();
      if (record?.phase !== "offered") return record?.phase === "open" ? { type: "joined" } : refuse("closing");
      const [amount0, amount1] = join(record) ?? [];
      if (amount0 === undefined || amount1 === undefined || this.#unjoinable.has(view)) return refuse("declined");
      // After a crash the provider follows only the channels that it has stored.
      const entry = await this.#records.read(channel);
      if (entry.value === undefined) await entry.replace({ format: 1, height: view.height, firm: null });
      const [result] = await chain.send([{ name: "channelJoin", input: { channel, amount0, amount1 } }], { debits: assets });
      if ((await view.look())?.phase !== "open") {
        this.#unjoinable.add(view);
        onEvent?.({ type: "error", channel, message: `The provider could not join (${result}).` });
        return refuse("declined");
      }
      onEvent?.({ type: "joined", channel });
      return { type: "joined" };
    });
  }

  async #quote(view: ChainView, record: ChannelRecord, request: RequestOf<"quote">): Promise<ChannelResponse> {
    const { chain, clock, suite, quote } = this.#options;
    const { channel, version, asset, amount, access } = request;
    if (!isSameSecret(access, this.#access.get(view))) {
      if (!isSignedBy(suite.verify, record.clientKey, accessSigningBytes(chain.chainId, channel), access)) return refuse("badSignature");
      this.#access.set(view, access);
    }
    const other = amount === 0n ? undefined : await quote({ channel, client: record.client, asset, amount });
    if (other === undefined) return refuse("declined");
    const firm = (await this.#records.read(channel)).value?.firm;
    if (firm === undefined || version !== (firm?.version ?? 0) + 1) return refuse("wrongVersion");
    const net = addAmounts(decodeNet(firm?.net ?? ZEROS), asset === 0 ? [amount, other] : [other, amount]);
    const refusal = await this.#findRefusal(view, firm, net);
    if (refusal !== undefined) return refuse(refusal);
    const expiryMs = Math.floor(clock.nowMs()) + QUOTE_MS.valid;
    if (!this.#firstExpiryMs.has(view)) this.#firstExpiryMs.set(view, expiryMs);
    const message = quoteBytesOf(record, { channel, version, net: encodeNet(net), expiryMs });
    const signature = this.#sign(message);
    this.#lastQuote.set(view, concatBytes([message, signature]));
    return { type: "quote", other, expiryMs, signature };
  }

  async #countersign(served: ServedChannel, record: ChannelRecord, request: RequestOf<"propose">): Promise<ChannelResponse> {
    const { suite, onEvent } = this.#options;
    const { channel, version, net, salt, isFinal, signature: clientSignature } = request;
    const message = stateSigningBytes(record.chainId, { channel, version, hash: stateHashOf(request), expiryMs: 0, isFinal });
    if (!isSignedBy(suite.verify, record.clientKey, message, clientSignature)) return refuse("badSignature");
    return this.#enqueue(served, async () => {
      const entry = await this.#records.read(channel);
      if (entry.value === undefined) return refuse("notSeen");
      const last = entry.value.firm;
      // The client has lost the response.
      if (last?.version === version && last.net === net && last.salt === salt && last.isFinal === isFinal) {
        await this.#notifyTowers(served.view, last);
        return { type: "signed", signature: last.providerSignature };
      }
      if (version !== (last?.version ?? 0) + 2) return refuse("wrongVersion");
      const amounts = amountsAfter(last, net);
      const refusal =
        this.#findTermsRefusal(served.view, record, request, amounts) ?? (await this.#findRefusal(served.view, last, decodeNet(net)));
      if (refusal !== undefined) return refuse(refusal);
      const firm = { version, net, salt, isFinal, clientSignature, providerSignature: this.#sign(message) };
      this.#firstExpiryMs.delete(served.view);
      await entry.replace({ ...entry.value, firm });
      const isWatched = await this.#notifyTowers(served.view, firm);
      if (net !== (last?.net ?? ZEROS)) onEvent?.({ type: request.quote ? "trade" : "payment", channel, version, amounts, isWatched });
      return { type: "signed", signature: firm.providerSignature };
    });
  }

  /** Without a quote, money moves only to the provider. */
  #findTermsRefusal(
    view: ChainView,
    record: ChannelRecord,
    { channel, version, net, quote }: RequestOf<"propose">,
    amounts: ChannelAmounts,
  ): Refusal | undefined {
    if (quote === null) return amounts.some((amount) => amount < 0n) ? "declined" : undefined;
    const message = quoteBytesOf(record, { channel, version: version - 1, net, expiryMs: quote.expiryMs });
    const isLast = isSameSecret(concatBytes([message, quote.signature]), this.#lastQuote.get(view));
    if (!isLast && !isSignedBy(this.#options.suite.verify, this.#key, message, quote.signature)) return "badSignature";
    return this.#options.clock.nowMs() < quote.expiryMs ? undefined : "quoteExpired";
  }

  /** CH3, CH9: why the provider must not sign these net payments. */
  async #findRefusal(view: ChainView, last: FirmState | null, net: ChannelAmounts): Promise<Refusal | undefined> {
    const hasLapsed = this.#options.clock.nowMs() >= (this.#firstExpiryMs.get(view) ?? Number.POSITIVE_INFINITY);
    const isOld = !view.isRecent || (hasLapsed && view.ageMs > LAPSED_PROOF_MS_MAX);
    if (view.record?.phase !== "open" || isOld || !isCovered(view.record, net)) await view.refresh();
    const { record } = view;
    if (record?.phase !== "open" || last?.isFinal === true) return "closing";
    if (!view.isRecent) return "busy";
    return isCovered(record, net) ? undefined : "overdrawn";
  }

  async #notifyTowers(view: ChainView, firm: FirmState): Promise<boolean> {
    if (this.#watched.get(view) === firm.version) return true;
    const isWatched = await this.#towers.notify(view, firm, TOWER_MS);
    if (isWatched) this.#watched.set(view, firm.version);
    return isWatched;
  }
}

function quoteBytesOf(
  { chainId }: ChannelRecord,
  { net, ...fields }: Readonly<Record<"channel" | "version" | "expiryMs", number>> & { readonly net: string },
): Uint8Array {
  return stateSigningBytes(chainId, { ...fields, hash: stateHashOf({ net, salt: ZEROS }), isFinal: false });
}

/** What the client pays between the last firm state and these net payments. */
function amountsAfter(last: FirmState | null, net: string): ChannelAmounts {
  const [before, after] = [decodeNet(last?.net ?? ZEROS), decodeNet(net)];
  return [after[0] - before[0], after[1] - before[1]];
}

/** Compares in a time that does not tell where the bytes differ. */
function isSameSecret(given: Uint8Array, secret: Uint8Array | undefined): boolean {
  return given.length === secret?.length && secret.reduce((difference, byte, at) => difference | (byte ^ (given[at] as number)), 0) === 0;
}
