/** A provider and a watchtower as running services: the protocol behind a listener, with its rounds on a timer. */

import type { AmountInput } from "../../../../client/modules/amounts.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { checkKeys, inputError, orThrow } from "../../../../client/modules/errors.ts";
import { idOf } from "../../../../client/modules/session.ts";
import { createEd25519Signer, ed25519PublicKeyOf, verifyEd25519 } from "../../../../crypto/ed25519_sodium.ts";
import { useNativeBytes } from "../../../../node/machine/native_bytes.ts";
import { channels } from "../api.ts";
import { chainOf, READ, systemClock } from "../client/adapters.ts";
import { towerUrlsOf } from "../client/opening.ts";
import type { ChannelPorts, ChannelStore, ChannelSuite } from "../client/ports.ts";
import { createProvider, type ProviderEvent, type QuoteQuestion } from "../client/provider.ts";
import { CHANNELS_MAX_DEFAULT, type ChannelService } from "../client/served.ts";
import { createSocketLink } from "../client/socket_link.ts";
import { createTower, type TowerEvent } from "../client/tower.ts";
import { parseAmounts } from "../client/views.ts";
import { listen } from "../node/listener.ts";
import { hasTowerFees, keepingFees } from "./fee_reserve.ts";
import { type ChannelPrices, otherAmountOf } from "./prices.ts";

/** Ed25519 by libsodium, for the option `suite` of a channel. */
export const nativeSuite: ChannelSuite = { verify: verifyEd25519, signerOf: createEd25519Signer, publicKeyOf: ed25519PublicKeyOf };

/** What a provider and a watchtower both take. */
export interface ServiceSettings {
  /** Its account pays the fees of the moves. */
  readonly client: Client;
  readonly store: ChannelStore;
  /** Default: 127.0.0.1. The listener has no TLS, so put a proxy before any other address. */
  readonly host?: string | undefined;
  /** Default: a free one. */
  readonly port?: number | undefined;
  /** Serves only channels of these accounts. */
  readonly accounts?: readonly string[] | undefined;
  /** In place of `accounts`. Anybody can then take up its channels, cost it fees, and lock a provider's deposit. */
  readonly anybody?: boolean | undefined;
  /** Default: 1,000. */
  readonly channelsMax?: number | undefined;
}

/** The terms of a provider. */
export interface ProviderSettings extends ServiceSettings {
  /** Two symbols, such as ["BTC", "USD"], or one for payments alone. */
  readonly assets: readonly (string | number)[];
  /** What it puts into each channel that it joins. Default: nothing. */
  readonly deposit?: AmountInput | readonly AmountInput[] | undefined;
  /** Is asked for each quote, which then binds the provider for five seconds. Undefined declines. */
  readonly prices?: ((question: QuoteQuestion) => ChannelPrices | undefined | Promise<ChannelPrices | undefined>) | undefined;
  /** In place of `prices`: returns what the client pays of the other asset, in smallest units. 0 is a payment to the client. */
  readonly quote?: ((question: QuoteQuestion) => bigint | undefined | Promise<bigint | undefined>) | undefined;
  readonly towers?: readonly string[] | undefined;
  /** It joins no channel with a longer challenge period, for which its deposit could be locked. Default: a day, or the chain's minimum. */
  readonly periodMsMax?: number | undefined;
  readonly onEvent?: ((event: ProviderEvent) => void) | undefined;
}

/** A provider or a watchtower that listens. */
export interface RunningService {
  readonly url: string;
  /** Resolves after `stop`. Rejects if the store or a callback has failed, which ends the service. */
  readonly stopped: Promise<void>;
  stop(): Promise<void>;
}

const SHARED_KEYS = ["client", "store", "host", "port", "accounts", "anybody", "channelsMax", "onEvent"];
const [TICK_MS, DAY_MS] = [100, 86_400_000];

/** Each channel that a provider or a tower takes can cost it fees, so its owner must say whom it serves. */
export const namesClients = ({ accounts, anybody }: Pick<ServiceSettings, "accounts" | "anybody">): boolean =>
  (accounts !== undefined) !== (anybody === true);

/** Joins the channels that clients open, takes their payments, quotes, and overrules old states. Throws ClientError, or the error of the
 *  listener. */
export async function startProvider(settings: ProviderSettings): Promise<RunningService> {
  const keys = [...SHARED_KEYS, "assets", "deposit", "prices", "quote", "towers", "periodMsMax"];
  checkKeys(settings, keys, 'startProvider({ client, store, accounts, assets: ["BTC", "USD"] })');
  const { client, prices, onEvent, channelsMax } = settings;
  const { ports, accounts, periodMsMin } = await prepare(settings);
  const named = Array.isArray(settings.assets) ? (settings.assets as ProviderSettings["assets"]) : [];
  const [first, second = first, ...more] = await Promise.all(named.map((name) => client.asset(name)));
  if (first === undefined || second === undefined || more.length > 0)
    throw inputError('A provider has one or two assets, such as ["BTC", "USD"].');
  if (prices !== undefined && (first.decimals === undefined || second.decimals === undefined || first.asset === second.asset))
    throw inputError("Prices need two assets whose decimals are proven.");
  const deposit = await parseAmounts(client, { asset0: first.asset, asset1: second.asset }, settings.deposit ?? [], "deposit");
  const { periodMsMax = Math.max(DAY_MS, periodMsMin) } = settings;
  const byPrices = async (question: QuoteQuestion): Promise<bigint | undefined> => {
    const quoted = await prices?.(question);
    return quoted && otherAmountOf(question, quoted, [first.decimals ?? 0, second.decimals ?? 0]);
  };
  const towers = towerUrlsOf(settings.towers ?? []).map(createSocketLink);
  const provider = await createProvider({
    ...ports,
    chain: keepingFees(client, ports, [first.asset, second.asset]),
    assets: [first.asset, second.asset],
    towers,
    join: (record) => (record.periodMs <= periodMsMax && accounts?.includes(record.client) !== false ? deposit : undefined),
    quote: settings.quote ?? byPrices,
    channelsMax,
    onEvent,
  });
  return run(provider, settings, () => {
    for (const tower of towers) tower.close();
  });
}

/** Keeps the newest state of each channel that it is told of, encrypted, and overrules older ones. Throws like `startProvider`. */
export async function startTower(
  settings: ServiceSettings & { readonly onEvent?: ((event: TowerEvent) => void) | undefined },
): Promise<RunningService> {
  checkKeys(settings, SHARED_KEYS, "startTower({ client, store, accounts })");
  const { ports, accounts } = await prepare(settings);
  const { client, channelsMax, onEvent } = settings;
  return run(await createTower({ ...ports, accounts, channelsMax, onEvent, hasFees: () => hasTowerFees(client, ports) }), settings);
}

async function prepare({ client, store, accounts, anybody, channelsMax = 1 }: ServiceSettings) {
  if (!namesClients({ accounts, anybody })) throw inputError("Give either the `accounts` that it serves, or `anybody: true`.");
  if (typeof client?.use !== "function" || typeof store?.swap !== "function")
    throw inputError("Give a `client` from createClient, and a `store` from openChannelStore.");
  if (!Number.isSafeInteger(channelsMax) || channelsMax < 1) throw inputError("`channelsMax` is a whole number from 1.");
  useNativeBytes();
  const ids: readonly string[] | undefined = accounts?.map((account) => idOf(account, "accounts"));
  const ports: ChannelPorts = { store, suite: nativeSuite, clock: systemClock, chain: await chainOf(client) };
  const status = orThrow(await client.use(channels).channels.status({}), READ).value;
  // An account that cannot pay fees would acknowledge states and never answer.
  const funds = await client.balance();
  const isFree = (await client.chain()).genesis.parameters.feePerTransaction === 0;
  if (!isFree && funds.units === 0n && funds.cold === undefined)
    throw inputError(`The account ${client.account} has no money for the fees of its moves.`);
  return { ports, accounts: ids, periodMsMin: status?.periodMsMin ?? 0 };
}

async function run(service: ChannelService, settings: ServiceSettings, release?: () => void): Promise<RunningService> {
  const { host = "127.0.0.1", port = 0, channelsMax = CHANNELS_MAX_DEFAULT } = settings;
  const ending = new AbortController();
  const failures: unknown[] = [];
  const onFailure = (error: unknown): void => {
    if (!ending.signal.aborted) failures.push(error);
    ending.abort();
  };
  const listener = await listen({
    host,
    port,
    connectionsMax: 2 * channelsMax + 64,
    handle: (request) => service.handle(request),
    onFailure,
  });
  const stopped = (async () => {
    for (; !ending.signal.aborted; await systemClock.sleep(TICK_MS, ending.signal)) await service.tick().catch(onFailure);
    await listener.close();
    release?.();
    if (failures.length > 0) throw failures[0];
  })();
  return {
    url: listener.url,
    stopped,
    stop() {
      ending.abort();
      return stopped;
    },
  };
}
