/** The client's side of one channel, in smallest units. CH3 It proposes one state at a time, and syncs each before its signature leaves.
 *  CH4 It takes a quote to the chain if the provider does not countersign. The methods throw ClientError. */

import { generateSeed } from "../../../../client/keys.ts";
import { fromHex, toHex } from "../../../../types/bytes.ts";
import type { ChannelRecord } from "../api.ts";
import {
  accessSigningBytes,
  addAmounts,
  type ChannelAmounts,
  decodeNet,
  encodeNet,
  isCovered,
  isSignedBy,
  type SignedFields,
  stateHashOf,
  stateSigningBytes,
  ZEROS,
} from "../crypto/channel_state.ts";
import { type ChannelResponse, QUOTE_MS } from "../wire/messages.ts";
import { advanceToEnd, closingMovesOf, type FollowOptions } from "./dispute.ts";
import { channelError, expectClientError, providerError } from "./errors.ts";
import { PartyTowers } from "./party_towers.ts";
import type { ChannelLink, ChannelPorts } from "./ports.ts";
import { type Entry, type FirmState, type Held, type Proposal, type Records, recordsOf } from "./records.ts";
import { askProvider, createQueue } from "./requests.ts";
import { ChainView } from "./view.ts";

export interface ClientSideOptions extends ChannelPorts {
  readonly channel: number;
  readonly held: Held<"client">;
  readonly provider: ChannelLink;
  readonly towers: readonly ChannelLink[];
}

export interface RawQuote {
  readonly version: number;
  /** What the client pays, or receives where it is below 0. */
  readonly amounts: ChannelAmounts;
  readonly net: string;
  readonly expiryMs: number;
  readonly signature: Uint8Array;
  readonly receivedMs: number;
}

export interface ChannelUpdate {
  readonly version: number;
  /** The provider did not countersign, so the chain has the trade, and the channel is closing. */
  readonly isOnChain: boolean;
  /** The channel has towers, and all of them have synced this state. */
  readonly isWatched: boolean;
}

type Stored = Entry<Held<"client">> & { readonly value: Held<"client"> };

const [RESPONSE_MS, JOIN_MS, ENFORCE_MS, TOWER_MS, RETRY_MS] = [5_000, 30_000, 30_000, 3_000, 200];
/** CH17: a trade waits only so long for the towers, since its quote must stay enforceable. */
const ANNOUNCE_TRADE_MS = 500;
/** A quote with less time left might not reach the chain. The rest allows for clocks that differ. */
const QUOTE_LEFT_MS_MIN = 3_000;

export class ClientSide {
  readonly view: ChainView;
  readonly #options: ClientSideOptions;
  readonly #records: Records<Held<"client">>;
  readonly #sign: (message: Uint8Array) => Uint8Array;
  readonly #access: Uint8Array;
  readonly #towers: PartyTowers;
  readonly #enqueue = createQueue();
  /** Of a look that nobody has waited for. */
  #bug: { readonly error: unknown } | undefined;

  constructor(options: ClientSideOptions) {
    this.#options = options;
    this.#records = recordsOf(options, "client");
    this.#sign = options.suite.signerOf(fromHex(options.held.seed));
    this.#access = this.#sign(accessSigningBytes(options.chain.chainId, options.channel));
    this.#towers = new PartyTowers({ ...options, party: "client", seed: fromHex(options.held.seed) });
    this.view = new ChainView(options, { channel: options.channel, height: options.held.height });
  }

  /** Asks the provider to join, until that is proven. */
  async join(): Promise<void> {
    const { clock, provider, channel } = this.#options;
    let got: ChannelResponse | undefined;
    for (const untilMs = clock.nowMs() + JOIN_MS; (await this.view.look())?.phase === "offered"; await clock.sleep(RETRY_MS)) {
      if (clock.nowMs() >= untilMs) throw providerError("notJoined", got);
      if (got?.type !== "joined") got = await askProvider(provider, { type: "join", channel }, JOIN_MS);
      const mayYetJoin = got?.type === "joined" || (got?.type === "refused" && ["notSeen", "busy"].includes(got.reason));
      if (!mayYetJoin) throw providerError("notJoined", got);
    }
  }

  pay(amounts: ChannelAmounts): Promise<ChannelUpdate> {
    return this.#enqueue(async () => {
      const stored = await this.#readIdle();
      const net = await this.#covered(addAmounts(netOf(stored), amounts));
      return this.#propose(stored, { net, isFinal: false, quote: null });
    });
  }

  /** The client would pay `amount` of the asset with this index, or receive it if it is below 0. */
  quote(asked: { readonly asset: 0 | 1; readonly amount: bigint }): Promise<RawQuote> {
    const { channel, provider, clock } = this.#options;
    const amountsOf = (other: bigint): ChannelAmounts => (asked.asset === 0 ? [asked.amount, other] : [other, asked.amount]);
    return this.#enqueue(async () => {
      const stored = await this.#readIdle();
      await this.#covered(addAmounts(netOf(stored), amountsOf(0n)));
      const version = versionOf(stored) + 1;
      const got = await askProvider(provider, { type: "quote", channel, access: this.#access, version, ...asked }, RESPONSE_MS);
      const receivedMs = clock.nowMs();
      if (got?.type !== "quote" || got.other * asked.amount > 0n) throw providerError("providerFailed", got);
      const { expiryMs, signature, other } = got;
      const net = await this.#covered(addAmounts(netOf(stored), amountsOf(other)));
      if (!this.#isByProvider(this.#quoteBytes({ version, net, expiryMs }), signature)) throw providerError("providerFailed", got);
      return { version, amounts: amountsOf(other), net, expiryMs, signature, receivedMs };
    });
  }

  accept({ version, net, expiryMs, signature, receivedMs }: RawQuote): Promise<ChannelUpdate> {
    return this.#enqueue(async () => {
      const stored = await this.#readIdle();
      const nowMs = this.#options.clock.nowMs();
      const isLate = nowMs - receivedMs > QUOTE_MS.accept || expiryMs - nowMs < QUOTE_LEFT_MS_MIN;
      if (isLate || version !== versionOf(stored) + 1) throw channelError("quoteLapsed");
      return this.#propose(stored, { net, isFinal: false, quote: { expiryMs, signature } });
    });
  }

  /** Finishes what a failure or a crash has left: the joining, a proposal, and the towers' copies. */
  resume(): Promise<ChannelUpdate> {
    return this.#enqueue(async () => {
      await this.join();
      const stored = await this.read();
      return stored.value.pending === null ? this.#notifyTowers(stored) : this.#confirm(stored, stored.value.pending);
    });
  }

  /** Agrees on a final state if the provider and all towers respond, and begins the period with the newest state. */
  beginClose(): Promise<void> {
    const { chain, channel } = this.#options;
    return this.#enqueue(async () => {
      await this.view.look();
      await this.#agreeOnFinal().catch(expectClientError);
      if (this.view.record?.phase !== "open" && this.view.record?.phase !== "offered") return;
      await chain.send(closingMovesOf(channel, (await this.read()).value.firm));
      await this.view.look();
    });
  }

  /** Answers an older state, settles and collects. Returns false if the signal aborts before that. */
  follow(options: FollowOptions): Promise<boolean> {
    return advanceToEnd({ ...this.#options, towers: this.#towers }, this.view, async () => (await this.read()).value, options);
  }

  /** Other processes may use the same store, so nothing of it is kept in memory. */
  async read(): Promise<Stored> {
    const entry = await this.#records.read(this.#options.channel);
    if (entry.value?.seed !== this.#options.held.seed) throw channelError("unknownChannel");
    return entry as Stored;
  }

  async #agreeOnFinal(): Promise<void> {
    const before = await this.read();
    if (before.value.pending !== null) await this.#confirm(before, before.value.pending);
    const stored = await this.#readIdle();
    await this.#propose(stored, { net: encodeNet(netOf(stored)), isFinal: true, quote: null });
  }

  /** Throws unless the client may sign a new state. */
  async #readIdle(): Promise<Stored> {
    const { view } = this;
    if (this.#bug !== undefined) throw this.#bug.error;
    if (!view.isRecent) await view.look();
    else if (view.isDue) this.#lookLater();
    const stored = await this.read();
    if (view.record?.phase === "offered") throw channelError("notJoined");
    if (view.record?.phase !== "open" || stored.value.firm?.isFinal === true) throw channelError("channelClosing");
    if (!view.isRecent) throw channelError("chainUnseen");
    if (stored.value.pending !== null) throw channelError("proposalPending");
    return stored;
  }

  #lookLater(): void {
    const looking = this.view.look().catch(expectClientError);
    looking.catch((error: unknown) => {
      this.#bug = { error };
    });
  }

  async #covered(net: ChannelAmounts): Promise<string> {
    const isCoveredBy = (record: ChannelRecord | undefined): boolean => record?.phase === "open" && isCovered(record, net);
    if (isCoveredBy(this.view.record) || isCoveredBy(await this.view.look())) return encodeNet(net);
    throw channelError(this.view.record?.phase === "open" ? "overdrawn" : "channelClosing");
  }

  async #propose(stored: Stored, state: Pick<Proposal, "net" | "isFinal" | "quote">): Promise<ChannelUpdate> {
    const pending = { ...state, version: versionOf(stored) + 2, salt: toHex(generateSeed()) };
    const synced = await stored.replace({ ...stored.value, pending });
    return this.#confirm(synced as Stored, pending);
  }

  /** Sends a synced proposal until it is countersigned. */
  async #confirm(stored: Stored, pending: Proposal): Promise<ChannelUpdate> {
    const { channel, clock, provider } = this.#options;
    const { quote, ...state } = pending;
    const { record } = this.view;
    // CH3: a countersignature that comes after the payout moves no money.
    if (record?.phase === "settled" && record.version < state.version - 1) throw channelError("channelClosing");
    // No tower can overrule a final state, so a store from a backup must not sign one (CH18).
    if (!state.isFinal) await this.#towers.announce(this.view, state, quote === null ? TOWER_MS : ANNOUNCE_TRADE_MS);
    else if (!(await this.#towers.confirmNewest(this.view, state, TOWER_MS))) throw channelError("channelClosing");
    const message = this.#signingBytes({ ...state, hash: stateHashOf(state), expiryMs: 0 });
    const signature = this.#sign(message);
    const untilMs = clock.nowMs() + (quote === null && !state.isFinal ? RESPONSE_MS : QUOTE_MS.countersign);
    let got: ChannelResponse | undefined;
    for (let leftMs = untilMs - clock.nowMs(); leftMs > 0; leftMs = untilMs - clock.nowMs()) {
      got = await askProvider(provider, { type: "propose", channel, ...pending, signature }, leftMs);
      if (got?.type === "signed" && this.#isByProvider(message, got.signature)) {
        const firm = { ...state, clientSignature: signature, providerSignature: got.signature };
        return this.#notifyTowers(await this.#keep(stored, firm));
      }
      await clock.sleep(Math.max(0, Math.min(RETRY_MS, untilMs - clock.nowMs())));
    }
    if (await this.#enforce(pending)) return { version: this.view.record?.version ?? state.version, isOnChain: true, isWatched: false };
    throw providerError("unconfirmed", got);
  }

  /** CH3: the signature has left, so another process's write must not pass as a failure, after which the caller would pay again. */
  async #keep(stored: Stored, firm: FirmState): Promise<Stored> {
    if (versionOf(stored) >= firm.version) return stored;
    try {
      return (await stored.replace({ ...stored.value, firm, pending: null })) as Stored;
    } catch (error) {
      if (expectClientError(error).reason !== "storeChanged") throw error;
      return this.#keep(await this.read(), firm);
    }
  }

  /** Returns whether the chain has the trade, as the quote or as the proposal. */
  async #enforce({ quote, net, version: proposed }: Proposal): Promise<boolean> {
    if (quote === null) return false;
    const { chain, channel, clock } = this.#options;
    const fields = { channel, version: proposed - 1, net, expiryMs: quote.expiryMs };
    const input = { ...fields, clientSignature: this.#sign(this.#quoteBytes(fields)), providerSignature: quote.signature };
    // The provider has chosen the expiry.
    for (const untilMs = Math.min(quote.expiryMs, clock.nowMs() + ENFORCE_MS); clock.nowMs() < untilMs;) {
      const results = await chain.send([{ name: "channelSubmitQuote", input }], { isUrgent: true }).catch(expectClientError);
      if (Array.isArray(results)) break;
      await clock.sleep(RETRY_MS);
    }
    await this.view.look().catch(expectClientError);
    return (this.view.record?.version ?? 0) >= fields.version;
  }

  async #notifyTowers({ value: { firm } }: Stored): Promise<ChannelUpdate> {
    const isWatched = firm !== null && (await this.#towers.notify(this.view, firm, TOWER_MS));
    return { version: firm?.version ?? 0, isOnChain: false, isWatched };
  }

  #quoteBytes({ version, net, expiryMs }: Pick<RawQuote, "version" | "net" | "expiryMs">): Uint8Array {
    return this.#signingBytes({ version, hash: stateHashOf({ net, salt: ZEROS }), expiryMs, isFinal: false });
  }

  #signingBytes(fields: Omit<SignedFields, "channel">): Uint8Array {
    const { chain, channel } = this.#options;
    return stateSigningBytes(this.view.record?.chainId ?? chain.chainId, { channel, ...fields });
  }

  #isByProvider(message: Uint8Array, signature: Uint8Array): boolean {
    const key = this.view.record?.providerKey;
    return key !== undefined && isSignedBy(this.#options.suite.verify, key, message, signature);
  }
}

const versionOf = ({ value }: Stored): number => value.firm?.version ?? 0;
const netOf = ({ value }: Stored): ChannelAmounts => decodeNet(value.firm?.net ?? ZEROS);
