/** What a run does with its markets: opens them, lets traders trade, and looks in the end whether all money is there. */

import { createRpc } from "../../../../client/rpc.ts";
import type { Output } from "../../../../node/command/output.ts";
import { loadSealingSuite } from "../../../../node/machine/sealing_suite.ts";
import { createTrustOf } from "../../../../testnet/chain_trust.ts";
import { type AccountUses, accountRangesOf, FEE_ASSET } from "../../../../testnet/parameters.ts";
import { type SealedTrafficContext, waitForSealingKey } from "../../../../testnet/sealed_traffic.ts";
import type { MarketsSummary } from "../../../../testnet/summary.ts";
import { isConserved } from "./conserved.ts";
import type { MarketOptions } from "./options.ts";
import { baseAssetOf } from "./parameters.ts";
import type { MarketCounters } from "./tally.ts";
import { createMarketTraffic, type MarketTraffic, openMarkets } from "./traffic.ts";

export interface MarketsRun {
  readonly traffic: MarketTraffic;
  readonly counters: Readonly<MarketCounters>;
  /** Call once, when trade has ended. */
  conclude(): Promise<MarketsSummary>;
}

export interface MarketsContext extends Pick<SealedTrafficContext, "files" | "targets" | "finalHeight" | "nowMs" | "pause"> {
  readonly options: MarketOptions & AccountUses;
  readonly output: Pick<Output, "say">;
  /** Nobody will ask what the traders achieved. */
  readonly isUncounted?: true;
}

const REQUEST_DEADLINE_MS = 10_000;

export async function beginMarkets(context: MarketsContext): Promise<MarketsRun> {
  const { options, files, output, targets, finalHeight } = context;
  output.say("waiting for the validators to make their sealing key, with which takers seal their orders");
  const [key, suite] = await Promise.all([waitForSealingKey(context), loadSealingSuite()]);
  const { makers, takers } = tradersOf(context);
  const shared = { files, markets: options.markets, quotes: options.quotes, makers, takers, targets, finalHeight, key, suite };
  await openMarkets(shared);
  output.say(`${options.markets} markets are open; ${makers.length} makers and ${takers.length} takers trade`);
  const traffic = createMarketTraffic(shared);
  traffic.start();
  if (context.isUncounted !== true) traffic.count();
  // Whoever runs the testnet may trade along with any account of it.
  const owners = [files.issuer, ...files.accounts].map(({ account }) => account);
  const assets = [FEE_ASSET, ...Array.from({ length: options.markets }, (_, index) => baseAssetOf(index + 1))];
  return {
    traffic,
    counters: traffic.tally.counters,
    async conclude() {
      const [witness] = targets();
      const rpc = witness && createRpc({ baseUrl: witness.rpc, deadlineMs: REQUEST_DEADLINE_MS });
      const conserved = rpc !== undefined && (await isConserved(rpc, { owners, assets, trustOf: await createTrustOf(rpc, files.genesis) }));
      return { ...traffic.tally.summary(), conserved };
    },
  };
}

function tradersOf({ options, files: { accounts } }: MarketsContext) {
  const { traders } = accountRangesOf(options, accounts.length);
  const own = accounts.slice(traders.from, traders.from + traders.count);
  return { makers: own.slice(0, options.makers), takers: own.slice(options.makers) };
}
