/** What the gateway needs of a chain, and how the SDK provides it. */

import type { MarketInfo } from "../../client/catalog.ts";
import { envelopeOf } from "../../client/follow.ts";
import type { Client } from "../../client/index.ts";
import type { BookAnswer } from "../../client/market_answers.ts";
import { MarketsContext, orUndefined } from "../../client/markets/context.ts";
import { noteSigned } from "../../client/nonces.ts";
import { assert } from "../../types/assert.ts";
import { MARKET_CODE_DESCRIPTIONS, MARKET_CODES, type MarketCodeName } from "../../types/markets/codes.ts";
import type { SubaccountId } from "../../types/markets/markets.ts";

/** The methods throw ClientError. */
export interface Venue extends Pick<Client, "send" | "resume" | "watch"> {
  readonly chainId: string;
  /** The account that signs, and the one whose orders these are. They differ for an agent. */
  readonly signer: string;
  readonly owner: string;
  /** The last executed block. */
  height(): Promise<number>;
  market(name: string | number): Promise<MarketInfo>;
  bestPrices(market: number): Promise<Pick<BookAnswer, "bids" | "asks">>;
  /** X10: undefined unless the signer is an agent now. */
  served(): Promise<SubaccountId | undefined>;
}

const codes = Object.fromEntries(
  Object.entries(MARKET_CODES).map(([name, code]) => [name, { code, ...MARKET_CODE_DESCRIPTIONS[name as MarketCodeName] }]),
);

export async function connectVenue(client: Client): Promise<Venue> {
  const context = new MarketsContext(client);
  const { account } = context;
  const served = async () => (await client.read(async (rpc) => orUndefined(await rpc.agent(account))))?.serves;
  const [{ chainId }, serving] = await Promise.all([client.chain(), served(), context.readCatalog()]);
  return {
    chainId,
    signer: account,
    owner: serving?.owner ?? account,
    served,
    height: async () => (await client.read((rpc) => rpc.status())).executedHeight,
    market: (name) => context.market(name),
    bestPrices: (market) => client.read((rpc) => rpc.book({ market, depth: 1 })),
    watch: client.watch,
    send: (operations, options = {}) => context.send(operations, options),
    resume(transaction, options) {
      const envelope = envelopeOf(transaction instanceof Uint8Array ? transaction : transaction.bytes);
      assert(envelope !== undefined, "the gateway signed these bytes");
      // After a restart, a new transaction must not take the nonce of this one.
      noteSigned(account, envelope.nonce);
      // The client names the codes of the markets from `codes`, which it has only for what it sent itself.
      const named = { ...options, codes };
      return client.resume(transaction, named);
    },
  };
}
