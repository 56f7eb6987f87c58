/** A client's channel in symbols and decimals. */

import { type AmountInput, type AmountView, amountViewOf } from "../../../../client/modules/amounts.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { checkKeys, inputError } from "../../../../client/modules/errors.ts";
import { decodeNet, sharesAfter, ZEROS } from "../crypto/channel_state.ts";
import { type ChannelUpdate, ClientSide } from "./client_side.ts";
import type { FollowOptions } from "./dispute.ts";
import { channelError } from "./errors.ts";
import type { ChannelPorts } from "./ports.ts";
import type { Held } from "./records.ts";
import { createSocketLink } from "./socket_link.ts";
import { type ChannelOutcome, type ChannelShares, outcomeOf, parseAmounts, parseLeg, sharesOf } from "./views.ts";

/** A firm quote, from the client's side. */
export interface ChannelQuote {
  readonly give: AmountView;
  readonly receive: AmountView;
  /** Within a second of the quote. Resolves once the provider has countersigned, or else once the chain has the trade. */
  accept(): Promise<ChannelUpdate>;
}

/** What the parties would get with the newest firm state. */
export interface ChannelBalances extends ChannelShares {
  readonly version: number;
  /** A later state has the client's signature and waits for the provider's. */
  readonly hasPending: boolean;
}

/** The client's side of a channel. Calls run one after another, and throw ClientError. */
export interface Channel {
  readonly number: number;
  /** Pays the provider. After the error "unconfirmed" do not pay again, but call `resume` or `close`. */
  pay(amount: AmountInput): Promise<ChannelUpdate>;
  /** Asks what buying or selling this amount comes to in the other asset. */
  quote(request: { readonly buy: AmountInput } | { readonly sell: AmountInput }): Promise<ChannelQuote>;
  /** Finishes what an error or a crash has left: the joining, a payment or trade, and the towers' copies. */
  resume(): Promise<ChannelUpdate>;
  balances(): Promise<ChannelBalances>;
  /** Closes at once if the provider agrees, and otherwise begins the challenge period. `follow` must come after it. */
  beginClose(): Promise<void>;
  /** Waits until either party closes, overrules an old state, settles and collects. Undefined: it has not waited for that, or no node has the
   *  event that says how it was settled. */
  follow(options?: FollowOptions): Promise<ChannelOutcome | undefined>;
  /** `beginClose` and `follow`. */
  close(options?: FollowOptions): Promise<ChannelOutcome | undefined>;
  /** Ends the connections, which the next call opens again. The channel stays as it is. */
  disconnect(): void;
}

export function connect(
  client: Client,
  ports: ChannelPorts,
  { channel, held }: { readonly channel: number; readonly held: Held<"client"> },
): Channel {
  const [provider, towers] = [createSocketLink(held.provider), held.towers.map(createSocketLink)];
  const side = new ClientSide({ ...ports, channel, held, provider, towers });
  const recordOf = async () => {
    const record = side.view.record ?? (await side.view.look());
    if (record === undefined || record.phase === "settled") throw channelError("channelClosing");
    return record;
  };
  const disconnect = (): void => {
    for (const link of [provider, ...towers]) link.close();
  };
  const follow: Channel["follow"] = async (options = {}) => {
    // CH15: it may have asked the towers, whose connections would keep the process alive.
    const isDone = await side.follow(options).finally(() => side.view.record?.phase === "open" || disconnect());
    return isDone ? outcomeOf(client, channel, side.view.height) : undefined;
  };
  const beginClose = (): Promise<void> => side.beginClose().finally(disconnect);
  return {
    number: channel,
    pay: async (amount) => side.pay(await parseAmounts(client, await recordOf(), amount, "amount")),
    async quote(request) {
      checkKeys(request, ["buy", "sell"], 'quote({ buy: "0.5 BTC" })');
      if ("buy" in request === "sell" in request) throw inputError('Give either `buy` or `sell`, as in quote({ buy: "0.5 BTC" }).');
      const record = await recordOf();
      const [name, given] = "buy" in request ? (["buy", request.buy] as const) : (["sell", request.sell] as const);
      const { at, units } = await parseLeg(client, record, given, name);
      // Both assets are looked up before the quote's second begins.
      await Promise.all([client.asset(record.asset0), client.asset(record.asset1)]);
      const raw = await side.quote({ asset: at, amount: name === "buy" ? -units : units });
      const [paid, got] = (name === "sell") === (at === 0) ? ([0, 1] as const) : ([1, 0] as const);
      const give = await amountViewOf(client, record[`asset${paid}`], raw.amounts[paid]);
      return { give, receive: await amountViewOf(client, record[`asset${got}`], -raw.amounts[got]), accept: () => side.accept(raw) };
    },
    resume: () => side.resume(),
    async balances() {
      await side.view.look();
      const [record, { firm, pending }] = [await recordOf(), (await side.read()).value];
      const shares = await sharesOf(client, { ...record, ...sharesAfter(record, decodeNet(firm?.net ?? ZEROS)) });
      return { version: firm?.version ?? 0, hasPending: pending !== null, ...shares };
    },
    beginClose,
    follow,
    close: (options) => beginClose().then(() => follow(options)),
    disconnect,
  };
}
