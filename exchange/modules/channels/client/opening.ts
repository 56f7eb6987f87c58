/** CH1: a client opens a channel on its provider's terms. */

import { generateSeed } from "../../../../client/keys.ts";
import type { AmountInput } from "../../../../client/modules/amounts.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import type { ReadOptions } from "../../../../client/modules/interface.ts";
import { plannedParametersOf } from "../../../../client/modules/planned_parameters.ts";
import { idOf } from "../../../../client/modules/session.ts";
import { toHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { channels as api, PAGE_CHANNELS_MAX } from "../api.ts";
import { READ } from "./adapters.ts";
import { channelError, providerError } from "./errors.ts";
import type { ChannelPorts } from "./ports.ts";
import { type Held, recordsOf, TOWERS_MAX } from "./records.ts";
import { askProvider } from "./requests.ts";
import { createSocketLink, socketUrlOf } from "./socket_link.ts";
import { parseAmounts } from "./views.ts";

export interface NewChannel {
  /** The provider's address, such as "wss://maker.example". It names the two assets. */
  readonly provider: string;
  /** Refuses a provider with another account. */
  readonly providerAccount?: string | undefined;
  /** Such as "100 USD", or one amount of each asset. */
  readonly deposit: AmountInput | readonly AmountInput[];
  /** The addresses of watchtowers, which get each firm state. */
  readonly towers?: readonly string[] | undefined;
  /** The challenge period. Default: the chain's minimum, which a client that proves terms (CL60) takes only from the genesis. */
  readonly periodMs?: number | undefined;
}

const TERMS_MS = 5_000;

export function towerUrlsOf(given: readonly string[]): readonly string[] {
  if (!Array.isArray(given as unknown) || given.length > TOWERS_MAX)
    throw inputError(`\`towers\` is a list of at most ${TOWERS_MAX} addresses.`);
  return given.map((url) => socketUrlOf(url, "tower"));
}

/** Returns once the client's record is stored. Until the provider has joined, the account's key alone gets the deposit back. */
export async function openOnChain(client: Client, ports: ChannelPorts, request: NewChannel) {
  const { chain, suite } = ports;
  const [provider, towers] = [socketUrlOf(request.provider, "provider"), towerUrlsOf(request.towers ?? [])];
  const expected = request.providerAccount === undefined ? undefined : idOf(request.providerAccount, "providerAccount");
  const raw = client.use(api).channels;
  const { opened = 0, periodMsMin = 0 } = orThrow(await raw.status({}), READ).value ?? {};
  const planned = plannedParametersOf((await client.chain()).genesis, api);
  if (request.periodMs === undefined && client.provesTerms && periodMsMin !== planned?.periodMsMin)
    throw inputError(`The node names a least period of ${periodMsMin} ms, which nothing proves. Give \`periodMs\` or --period.`);
  const { periodMs = periodMsMin } = request;
  if (!Number.isSafeInteger(periodMs) || periodMs < periodMsMin)
    throw inputError(`The challenge period on this chain is a whole number of ms from ${periodMsMin}, not ${show(periodMs)}.`);
  const link = createSocketLink(provider);
  const terms = await askProvider(link, { type: "terms" }, TERMS_MS).finally(() => link.close());
  if (terms?.type !== "terms") throw providerError("providerFailed", terms);
  if (terms.chainId !== chain.chainId) throw channelError("providerFailed", "The provider is on another chain");
  if ((expected ?? terms.account) !== terms.account) throw channelError("providerFailed", `The provider's account is ${terms.account}`);
  const [amount0, amount1] = await parseAmounts(client, terms, request.deposit, "deposit");
  const [seed, { asset0, asset1 }] = [generateSeed(), terms];
  const clientKey = toHex(suite.publicKeyOf(seed));
  const input = { provider: terms.account, clientKey, providerKey: terms.key, asset0, asset1, periodMs, amount0, amount1 };
  const { height } = await client.send([raw.operations.channelOpen(input)], { sealed: false, debits: [asset0, asset1] });
  const listed = await listOf(client, { account: chain.account, from: opened + 1, minHeight: height });
  const channel = listed.find((each) => each.clientKey === clientKey)?.channel ?? 0;
  const { record } = await chain.prove(channel, height);
  if (record?.clientKey !== clientKey || record.client !== chain.account)
    throw channelError("unknownChannel", "The channel is open, but the node hides its number. List your channels, and close the new one");
  const held: Held<"client"> = { format: 1, height, seed: toHex(seed), provider, towers, firm: null, pending: null };
  // A record under this number is of an earlier testnet with the same chain id.
  await (await recordsOf(ports, "client").read(channel)).replace(held);
  return { channel, held };
}

/** An account's channels from a number on, as one node reports them. */
export async function listOf(
  client: Client,
  { account, from, ...options }: { readonly account: AccountId; readonly from: number } & ReadOptions,
) {
  const raw = client.use(api).channels;
  const pageFrom = async (first: number) =>
    (orThrow(await raw.channelsOf({ account, from: first }, options), READ).value?.channels ?? []).filter(
      ({ channel }) => channel >= first,
    );
  const found = [...(await pageFrom(from))];
  for (let count = found.length; count === PAGE_CHANNELS_MAX && found.length < LISTED_MAX;) {
    const page = await pageFrom((found.at(-1)?.channel ?? 0) + 1);
    found.push(...page);
    count = page.length;
  }
  return found;
}

const LISTED_MAX = 10_000;
