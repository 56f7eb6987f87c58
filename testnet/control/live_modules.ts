/** The markets of a testnet that stays up: what its genesis needs for them, traders that go on through all faults, and accounts for people who trade along. */

import { setTimeout as wait } from "node:timers/promises";
import { genesisMarketsOf, type MarketOptions, NO_MARKETS } from "../../modules/markets/sim/testnet/options.ts";
import type { MarketsContext } from "../../modules/markets/sim/testnet/run.ts";
import type { MarketTraffic } from "../../modules/markets/sim/testnet/traffic.ts";
import type { ClusterOptions } from "../cluster.ts";
import type { FundedAccount } from "../network_files.ts";
import { accountRangesOf } from "../parameters.ts";
import { runningMs } from "../running_time.ts";

export interface LiveMarkets {
  readonly genesis: Pick<ClusterOptions, "accounts" | "markets">;
  /** Resolves when the markets are open, if there are any. Throws CommandFailure. */
  begin(chain: Pick<MarketsContext, "files" | "targets" | "finalHeight">): Promise<void>;
  /** Each account once; undefined: none is left. */
  readonly lend: () => FundedAccount | undefined;
  stop(): Promise<void>;
}

interface LiveMarketsOptions {
  readonly trade?: MarketOptions;
  readonly validators: number;
  /** Transfers a second that the testnet may be told to send, from accounts of their own. */
  readonly loadMax: number;
  readonly onProgress: (text: string) => void;
}

export function createLiveMarkets({ trade = NO_MARKETS, validators, loadMax, onProgress }: LiveMarketsOptions): LiveMarkets {
  const options = { ...trade, validators, load: loadMax, sealed: 0, bundles: 0 };
  const { count, guests } = accountRangesOf(options);
  const ending = new AbortController();
  let idle: FundedAccount[] = [];
  let traffic: MarketTraffic | undefined;
  return {
    genesis: { accounts: count, markets: genesisMarketsOf(trade) },
    async begin(chain) {
      if (trade.markets === 0) return;
      const { beginMarkets } = await import("../../modules/markets/sim/testnet/run.ts");
      const pause = (ms: number): Promise<void> => wait(ms, undefined, { signal: ending.signal });
      ({ traffic } = await beginMarkets({ ...chain, options, pause, nowMs: runningMs, output: { say: onProgress }, isUncounted: true }));
      idle = chain.files.accounts.slice(guests.from, guests.from + guests.count);
      if (ending.signal.aborted) await traffic.stop();
    },
    lend: () => idle.pop(),
    async stop() {
      ending.abort();
      await traffic?.stop();
    },
  };
}
