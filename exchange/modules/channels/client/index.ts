/** `createClient(…).use(channels)`: payments and firm quotes between a client and a provider, off the chain. The methods throw ClientError. */

import "../../../../client/codecs.ts";

import type { AmountInput } from "../../../../client/modules/amounts.ts";
import type { Client, ClientExtension } from "../../../../client/modules/client.ts";
import { checkKeys, inputError, orThrow } from "../../../../client/modules/errors.ts";
import type { OperationOptions, ReadOptions, Receipt } from "../../../../client/modules/interface.ts";
import { idOf } from "../../../../client/modules/session.ts";
import { fromHex } from "../../../../types/bytes.ts";
import { channels as api } from "../api.ts";
import { chainOf, portableSuite, READ, systemClock } from "./adapters.ts";
import { type Channel, connect } from "./connection.ts";
import { advanceToEnd, closingMovesOf, type FollowOptions } from "./dispute.ts";
import { channelError, expectClientError } from "./errors.ts";
import { listOf, type NewChannel, openOnChain, towerUrlsOf } from "./opening.ts";
import { PartyTowers } from "./party_towers.ts";
import type { ChannelPorts, ChannelStore, ChannelSuite } from "./ports.ts";
import { providerSeedKeyOf, recordsOf } from "./records.ts";
import { createSocketLink, socketUrlOf } from "./socket_link.ts";
import { ChainView } from "./view.ts";
import { type ChannelOutcome, type ChannelView, numberOf, outcomeOf, parseAmounts, viewOf } from "./views.ts";

export { openBrowserChannelStore } from "./browser_store.ts";
export type { ChannelUpdate } from "./client_side.ts";
export type { ChannelBalances, ChannelQuote } from "./connection.ts";
export type { ChannelShares } from "./views.ts";
export type { Channel, ChannelOutcome, ChannelStore, ChannelSuite, ChannelView, NewChannel };

export interface ChannelStorage {
  /** `openBrowserChannelStore()`, or `openChannelStore(file)` of "sealstone/channels". */
  readonly store: ChannelStore;
  /** Default: Ed25519 in JavaScript. `nativeSuite` of "sealstone/channels" is many times faster. */
  readonly suite?: ChannelSuite | undefined;
}

export interface ChannelClosing extends FollowOptions {
  readonly store: ChannelStore;
  /** Closes a joined channel although the store has no state of it. The other party can then choose any state that both have signed. */
  readonly force?: boolean | undefined;
}

/** What `use(channels)` adds to a client. */
export interface ChannelsClient {
  /** Opens a channel, and waits until the provider has joined. */
  open(request: NewChannel & ChannelStorage): Promise<Channel>;
  /** A channel that this account has opened with this store. New addresses replace the stored ones. */
  connect(channel: number, options: ChannelStorage & Partial<Pick<NewChannel, "provider" | "towers">>): Promise<Channel>;
  /** Either party adds to its deposits. */
  deposit(channel: number, amounts: AmountInput | readonly AmountInput[], options?: OperationOptions): Promise<Receipt>;
  /** Either party closes, overrules an old state, settles and collects. It goes on where an earlier call has ended. Undefined: it has not
   *  waited, or no node has the event that says how the channel was settled. */
  close(channel: number, options: ChannelClosing): Promise<ChannelOutcome | undefined>;
  /** Proven. Undefined: it was never opened, or all is collected. */
  show(channel: number, options?: ReadOptions): Promise<ChannelView | undefined>;
  /** The first 10,000 channels of an account, as one node reports them. Default: the client's account. */
  list(options?: ReadOptions & { readonly account?: string | undefined }): Promise<readonly ChannelView[]>;
}

/** The extension for state channels: `createClient(options).use(channels)`. */
export const channels: ClientExtension<"channels", ChannelsClient> = {
  name: "channels",
  extend(client) {
    const raw = client.use(api).channels;
    const prove = async (channel: number, options?: ReadOptions) =>
      orThrow(await raw.records.prove({ channel: numberOf(channel) }, options), READ).value;
    return {
      open: (request) => open(client, request),
      async connect(channel, options) {
        checkKeys(options, ["store", "suite", "provider", "towers"], "connect(7, { store })");
        const ports = await portsOf(client, options);
        const entry = await recordsOf(ports, "client").read(numberOf(channel));
        if (entry.value === undefined) throw channelError("unknownChannel");
        const { provider = entry.value.provider, towers = entry.value.towers } = options;
        const held = { ...entry.value, provider: socketUrlOf(provider, "provider"), towers: towerUrlsOf(towers) };
        if (options.provider !== undefined || options.towers !== undefined) await entry.replace(held);
        return connect(client, ports, { channel, held });
      },
      async deposit(channel, amounts, options) {
        const record = await prove(channel, { signal: options?.signal });
        if (record === undefined) throw notFound(channel);
        const [amount0, amount1] = await parseAmounts(client, record, amounts, "amounts");
        const debits = [record.asset0, record.asset1];
        return client.send([raw.operations.channelDeposit({ channel, amount0, amount1 })], { sealed: false, ...options, debits });
      },
      close: async (channel, options) => close(client, numberOf(channel), options),
      async show(channel, options) {
        const record = await prove(channel, options);
        return record && viewOf(client, channel, record);
      },
      async list({ account = client.account, ...options } = {}) {
        if (account === undefined) throw inputError("Name an `account`, or give the client one.");
        const listed = await listOf(client, { account: idOf(account, "account"), from: 1, ...options });
        return Promise.all(listed.map((record) => viewOf(client, record.channel, record)));
      },
    };
  },
};

const notFound = (channel: number) =>
  inputError(`There is no channel ${channel}. It was never opened, or all its money has been collected.`);

async function portsOf(client: Client, { store, suite = portableSuite }: ChannelStorage): Promise<ChannelPorts> {
  if (typeof store?.swap !== "function")
    throw inputError('Give a `store`: await openBrowserChannelStore(), or openChannelStore(file) of "sealstone/channels".');
  return { store, suite, clock: systemClock, chain: await chainOf(client) };
}

async function open(client: Client, request: NewChannel & ChannelStorage): Promise<Channel> {
  const keys = ["provider", "providerAccount", "deposit", "towers", "periodMs", "store", "suite"];
  checkKeys(request, keys, 'open({ provider: "wss://maker.example", deposit: "100 USD", store })');
  const ports = await portsOf(client, request);
  const channel = connect(client, ports, await openOnChain(client, ports, request));
  await channel.resume().catch((error: unknown) => {
    channel.disconnect();
    const { message, advice } = expectClientError(error);
    throw channelError("notJoined", `Channel ${channel.number} has your deposit. ${message.replace(advice, "").replace(/[. ]+$/, "")}`);
  });
  return channel;
}

async function close(client: Client, channel: number, options: ChannelClosing): Promise<ChannelOutcome | undefined> {
  checkKeys(options, ["store", "force", "wait", "signal", "onError"], "close(7, { store })");
  const ports = await portsOf(client, options);
  const held = (await recordsOf(ports, "client").read(channel)).value;
  const provided = async () => (await recordsOf(ports, "provider").read(channel)).value;
  const own = async () => (await recordsOf(ports, "client").read(channel)).value ?? (await provided()) ?? { firm: null };
  const stored = held ?? (await provided());
  const view = new ChainView(ports, { channel, height: stored?.height ?? 0 });
  const record = await view.look();
  if (record === undefined)
    return (await outcomeOf(client, channel, view.height)) ?? (stored ? undefined : Promise.reject(notFound(channel)));
  if (![record.client, record.provider].includes(ports.chain.account)) throw inputError(`This account is no party of channel ${channel}.`);
  const needsState = record.phase === "open" || record.phase === "closing";
  if (needsState && stored === undefined && options.force !== true) throw channelError("unknownChannel");
  if (held !== undefined) await connect(client, ports, { channel, held }).beginClose();
  else if (record.phase === "open" || record.phase === "offered") await ports.chain.send(closingMovesOf(channel, (await own()).firm));
  const seed = held?.seed ?? (await ports.store.get(providerSeedKeyOf(ports.chain)));
  const links = held?.towers.map(createSocketLink) ?? [];
  const party = held === undefined ? "provider" : "client";
  const towers = seed === undefined ? undefined : new PartyTowers({ ...ports, party, seed: fromHex(seed), towers: links });
  const isDone = await advanceToEnd({ ...ports, towers }, view, own, options).finally(() => {
    for (const link of links) link.close();
  });
  return isDone ? outcomeOf(client, channel, view.height) : undefined;
}
