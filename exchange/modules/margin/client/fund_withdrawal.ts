/** Finds the insurance fund of a delisted contract, and takes it out (X335). */

import { checkKeys, inputError, orThrow } from "../../../../client/modules/errors.ts";
import type { OperationOptions } from "../../../../client/modules/interface.ts";
import { proveLatestEntry } from "../../../../client/modules/latest_proof.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { findTradedAsset, formatGrains } from "../../../client/catalog.ts";
import { SEND_KEYS } from "../../../client/markets/context.ts";
import { oracles } from "../../oracles/api.ts";
import { FEEDS_MAX } from "../../oracles/wire/feeds.ts";
import { type Governed, govern } from "../../venue/client/govern.ts";
import { margin } from "../api.ts";
import { lacksFundPayments } from "../versions.ts";
import type { MarginContext } from "./context.ts";
import { READ } from "./reads.ts";

const PAGE_ROWS = 100;

export interface FundWithdrawal extends OperationOptions {
  /** The feed of the delisted contract, such as "BTC/USD". It may have been removed. */
  readonly feed: string;
  /** Default: the one that the feed's symbol ends with. */
  readonly asset?: string | number | undefined;
}

export async function withdrawFund(context: MarginContext, request: FundWithdrawal): Promise<Governed & { readonly amount: string }> {
  checkKeys(request, ["feed", "asset", ...SEND_KEYS], 'withdrawFund({ feed: "BTC/USD" })');
  const { feed: name, asset: assetName, ...how } = request;
  const { client, module } = context;
  if (lacksFundPayments(await context.version())) throw inputError("This needs version 2 of margin. See: sealstone upgrade plan --latest");
  const symbol = String(name).trim().toUpperCase();
  const feeds = await numbersOf(context, symbol);
  if (feeds.length === 0) throw inputError(`There has been no feed ${symbol}. Name the contract by its feed, such as BTC/USD.`);
  const quote = await context.lookUp((catalog) => findTradedAsset(catalog, assetName ?? symbol.split("/")[1] ?? ""));
  const { asset } = quote;
  const contracts = await context.contracts();
  for (const feed of feeds) {
    const subaccount = orThrow(await module.funds.get({ feed, asset }), READ).value?.subaccount;
    if (subaccount === undefined) continue;
    if (contracts.some(({ fund }) => fund.subaccount === subaccount))
      throw inputError(`The perpetual on ${symbol} is still listed. Settle it first.`);
    const cash = (await context.health({ owner: moduleAccountOf(margin.id), subaccount }))?.cash ?? 0;
    if (cash <= 0) continue;
    if (client.provesTerms && orThrow(await proveLatestEntry(client.use(oracles).oracles.terms, { feed }), READ).value?.symbol !== symbol)
      throw inputError(`The node lists feed ${feed} as ${symbol}, and the certified state does not. Use another node.`);
    return { ...(await govern(client, module.operations.withdrawFund({ feed, asset }), how)), amount: formatGrains(quote, cash) };
  }
  throw inputError(`No insurance fund of ${symbol} holds any ${quote.symbol}.`);
}

/** Those of removed feeds too, which only the table of terms still has. */
async function numbersOf({ client }: MarginContext, symbol: string): Promise<readonly number[]> {
  const numbers: number[] = [];
  let after: string | undefined;
  for (let read = 0; read < FEEDS_MAX; read += PAGE_ROWS) {
    const { entries, next } = orThrow(await client.use(oracles).oracles.terms.list({ after, count: PAGE_ROWS }), READ).value;
    numbers.push(...entries.flatMap(({ key, value }) => (value.symbol === symbol ? key.feed : [])));
    if (next === undefined) break;
    after = next;
  }
  return numbers;
}
