/** Opens the markets of a testnet, starts the traders, and checks at the end that all money is conserved. */

import { loadSealingBackend } from "../../../../../node/machine/sealing_backend.ts";
import { waitForSealingKey } from "../../../../../testnet/load/sealed_workload.ts";
import { checkBooks, describeMoney, isHeld, Unreadable } from "../../../../../testnet/modules/checks.ts";
import type { ModuleContext, ModuleRun } from "../../../../../testnet/modules/module_testnet.ts";
import { createTrustOf } from "../../../../../testnet/network/chain_trust.ts";
import { FEE_ASSET } from "../../../../../testnet/network/parameters.ts";
import { createRpc } from "../../../../client/market_rpc.ts";
import { baseAssetOf } from "../../../../testnet/market_parameters.ts";
import { findImbalance, proveSums } from "./conserved.ts";
import { DUST_SUBACCOUNTS } from "./dust.ts";
import type { MarketSettings } from "./options.ts";
import type { MarketsSummary } from "./tally.ts";
import { checkTrading } from "./trading_check.ts";
import { createMarketWorkload, openMarkets } from "./workload.ts";

const REQUEST_DEADLINE_MS = 10_000;

export async function startMarkets(settings: MarketSettings, context: ModuleContext): Promise<ModuleRun> {
  const { markets, quotes, auctionMs } = settings;
  const { files, accounts, say, targets, finalHeight } = context;
  say("waiting for the validators to make their sealing key, with which takers seal their orders");
  const [key, suite] = await Promise.all([waitForSealingKey(context), loadSealingBackend()]);
  const makers = accounts.slice(0, settings.makers);
  const takers = accounts.slice(settings.makers, settings.makers + settings.takers);
  const duster = settings.hasDust === true ? accounts.at(-1) : undefined;
  const options = { files, markets, quotes, auctionMs, makers, takers, duster, targets, finalHeight, key, suite };
  await openMarkets(options);
  say(`${markets} markets are open; ${makers.length} makers and ${takers.length} takers trade`);
  const workload = createMarketWorkload({ ...options, isLight: context.isLight === true && quotes === 0 });
  workload.start();
  const startMs = performance.now();
  let tradedMs = 0;
  if (context.isMeasured) workload.count();
  // Users may trade with any account of the testnet, so the check covers all of them.
  const subaccounts = [files.issuer, ...files.accounts].flatMap(({ account: owner }) =>
    Array.from({ length: owner === duster?.account ? DUST_SUBACCOUNTS : 1 }, (_, number) => ({ owner, number })),
  );
  const assets = [FEE_ASSET, ...Array.from({ length: markets }, (_, index) => baseAssetOf(index + 1))];
  return {
    openTransactions: () => workload.tally.counters.open,
    stop() {
      tradedMs ||= performance.now() - startMs;
      return workload.stop();
    },
    async conclude() {
      const check = await checkBooks({ name: "markets.conserved", count: assets.length, unit: "assets" }, async () => {
        const [witness] = targets();
        if (witness === undefined) throw new Unreadable("no validator serves");
        const rpc = createRpc({ baseUrl: witness.rpc, deadlineMs: REQUEST_DEADLINE_MS });
        const sums = await proveSums(rpc, { subaccounts, assets, trustOf: await createTrustOf(rpc, files.genesis) });
        return findImbalance(sums, { knowsAll: context.isResumed !== true });
      });
      const summary: MarketsSummary = { ...workload.tally.summary(), ...workload.incidents.summary(), conserved: isHeld(check) };
      const { orders, fills, volume, shutOut, auctions, halted } = summary;
      const incidents = [
        duster !== undefined || shutOut > 0 ? `; ${shutOut} orders shut out` : "",
        auctionMs === undefined ? "" : `; ${auctions} auctions`,
        halted > 0 ? `; ${halted} of ${markets} markets halted` : "",
      ].join("");
      return {
        summary,
        text: `${orders} orders, ${fills} fills, volume ${volume}; ${describeMoney(check)}${incidents}`,
        checks: [check, ...(context.isMeasured ? checkTrading(settings, summary, tradedMs) : [])],
      };
    },
  };
}
